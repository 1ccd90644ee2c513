import { randomUUID } from 'node:crypto';
import { KafkaJSNonRetriableError, type Broker as PublicBroker } from 'kafkajs';
import Broker from 'kafkajs/src/broker';
import { GroupMember } from '../../src/kafka/group-member';
import { silentLogger } from '../../src/platform/logger';
import { createTestTopics } from '../support/kafka-topics';
import { waitFor } from '../support/wait-for';

type GroupRequests = Record<
  'joinGroup' | 'leaveGroup',
  (this: PublicBroker, request: object) => Promise<unknown>
>;

afterEach(() => jest.restoreAllMocks());

test('a consumer that could not leave its group is removed before its successor joins', async () => {
  const topics = await createTestTopics(1);
  const groupId = `test-${randomUUID()}`;
  const member = new GroupMember(
    topics.kafka,
    {
      topic: topics.names.executions,
      consumer: { groupId, sessionTimeout: 300_000, maxWaitTimeInMs: 100 },
      eachBatch: () => Promise.reject(new KafkaJSNonRetriableError('the coordinator is lost')),
      onFatal: () => undefined,
    },
    silentLogger(),
  );
  try {
    await member.start();
    await waitFor('the membership', () => member.check().then(() => true));
    const requests = Broker.prototype as unknown as GroupRequests;
    const { joinGroup } = requests;
    const membersBeforeJoins: number[] = [];
    jest.spyOn(requests, 'leaveGroup').mockRejectedValueOnce(new Error('the coordinator is lost'));
    jest.spyOn(requests, 'joinGroup').mockImplementation(async function (this: PublicBroker, request) {
      const { groups } = await topics.admin.describeGroups([groupId]);
      membersBeforeJoins.push(groups[0]!.members.length);
      return joinGroup.call(this, request);
    });
    await topics.publish([{ value: 'any' }]);
    await waitFor('the successor', () => membersBeforeJoins.length > 0);
    expect(membersBeforeJoins[0]).toBe(0);
  } finally {
    await member.stop();
    await topics.drop();
  }
});

test('a consumer that is stopped after it has heard of a rebalance does not join again', async () => {
  const topics = await createTestTopics(1);
  const groupId = `test-${randomUUID()}`;
  const topic = topics.names.executions;
  const sessionTimeout = 299_000;
  const rebalance = Promise.withResolvers<true>();
  const release = Promise.withResolvers<true>();
  const member = new GroupMember(
    topics.kafka,
    {
      topic,
      consumer: { groupId, sessionTimeout, heartbeatInterval: 100, maxWaitTimeInMs: 100 },
      eachBatch: async (payload) => {
        joining = other.run({ eachMessage: () => Promise.resolve() });
        const refusal = await waitFor('the rebalance', () =>
          payload.heartbeat().then(
            () => undefined,
            (error: unknown) => error as Error,
          ),
        );
        rebalance.resolve(true);
        // A fetch from a silent broker holds the consumer in the same way.
        await release.promise;
        throw refusal;
      },
      onFatal: () => undefined,
    },
    silentLogger(),
  );
  const other = topics.kafka.consumer({ groupId, maxWaitTimeInMs: 100 });
  let joining: Promise<void> | undefined;
  try {
    await other.connect();
    await other.subscribe({ topic });
    await member.start();
    await topics.publish([{ value: 'any' }]);
    await rebalance.promise;
    const joins = jest.spyOn(Broker.prototype as unknown as GroupRequests, 'joinGroup');
    const stopping = member.stop();
    release.resolve(true);
    await stopping;
    expect(joins).not.toHaveBeenCalledWith(expect.objectContaining({ sessionTimeout }));
    await joining;
    const { groups } = await topics.admin.describeGroups([groupId]);
    expect(groups[0]!.members).toHaveLength(1);
  } finally {
    release.resolve(true);
    await Promise.all([member.stop(), other.disconnect()]);
    await topics.drop();
  }
});
