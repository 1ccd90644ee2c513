import { KafkaJSProtocolError, type Admin } from 'kafkajs';
import { adapterAssigner, listOtherGroups, readCommitted } from '../../src/venues/kit/consumer-groups';

const TOPIC = 'venue-commands';

/** A real broker loads its groups for a moment that a test can't choose. This one refuses the first request of each kind. */
function aBrokerThatFirstAnswers(type: string): Admin {
  const failsOnce = (answer: unknown) =>
    jest
      .fn()
      .mockRejectedValueOnce(Object.assign(new KafkaJSProtocolError(type), { type }))
      .mockResolvedValue(answer);
  const { metadata } = adapterAssigner({} as never).protocol({ topics: [TOPIC] });
  return {
    listGroups: failsOnce({ groups: [{ groupId: 'rival' }] }),
    describeGroups: failsOnce({ groups: [{ members: [{ memberMetadata: metadata }] }] }),
    fetchOffsets: failsOnce([{ topic: TOPIC, partitions: [{ partition: 0, offset: '7' }] }]),
  } as unknown as Admin;
}

test.each(['GROUP_LOAD_IN_PROGRESS', 'GROUP_COORDINATOR_NOT_AVAILABLE', 'NOT_COORDINATOR_FOR_GROUP'])(
  'an adapter finds its rival although the broker first answers %s',
  async (type) => {
    const admin = aBrokerThatFirstAnswers(type);
    const groups = await listOtherGroups(admin, TOPIC, 'own');
    expect(groups).toMatchObject([{ groupId: 'rival', kind: 'adapter' }]);
    expect(await readCommitted(admin, groups, TOPIC)).toEqual(new Map([[0, 7n]]));
  },
);

test('an adapter that may not list groups sees none', async () => {
  expect(
    await listOtherGroups(aBrokerThatFirstAnswers('CLUSTER_AUTHORIZATION_FAILED'), TOPIC, 'own'),
  ).toEqual([]);
});

test('another error of the broker is not taken for the absence of rivals', async () => {
  await expect(listOtherGroups(aBrokerThatFirstAnswers('UNKNOWN'), TOPIC, 'own')).rejects.toThrow('UNKNOWN');
});
