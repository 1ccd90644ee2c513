import { createActivities } from '../../activities';
import { loadConfig } from '../../src/config/config';
import { findOrder } from '../../src/db/orders/orders';
import type { Execution } from '../../src/domain/execution';
import { orderWorkflowId } from '../../src/domain/order';
import { KafkaUnavailableError } from '../../src/kafka/producers';
import type { OutgoingCommand, VenueCommandProducer } from '../../src/kafka/venue-commands';
import { createMetrics } from '../../src/platform/metrics';
import {
  connectExecutionDelivery,
  connectOrderWorkflows,
  orderWorkflowSettings,
} from '../../src/services/shared/order-workflows';
import { createCommandPublisher } from '../../src/services/tasks/outbox';
import { tellWorkflows } from '../../src/services/tasks/group-workflows';
import { isInQueue } from '../../src/temporal/group-workflows';
import { orderRunQuery } from '../../workflows/messages';
import { AMPLE_BUDGET } from '../support/budget';
import { DEADLINE_RULES } from '../support/orders';
import { claimCancels, takeCancelsForWorkflows } from '../support/outbox';
import { secondText } from '../support/report-time';
import { connectHarness, type TemporalHarness } from '../support/temporal-harness';
import { waitFor } from '../support/wait-for';
import { api, BRACKET, quoteAt, setup as setupAccount } from './played-venues';

/** The test runs each background task by hand, and plays Kafka, so that it can stop a publisher between any two steps. */

const FINDERS = {
  findInstruments: () => Promise.resolve({ MAIN: { name: 'ACME.N' } }),
  findTerms: () => Promise.resolve({ baseCurrency: 'ACME', quoteCurrency: 'USD' }),
};

export let temporal: TemporalHarness;
/** What Kafka has got, from groups and from workflows. */
export const topic: (OutgoingCommand & { readonly by: string })[] = [];

beforeAll(async () => {
  temporal = await connectHarness();
  await temporal.startWorker(
    createActivities({
      ...{ pool: api.deps.pool, metrics: createMetrics(), ...FINDERS },
      askGate: () => Promise.resolve(quoteAt(100)),
      publishCommand: (command, instruments, route, terms, origin) =>
        Promise.resolve(void topic.push({ command, instruments, route, terms, origin, by: 'workflow' })),
      announceAnswer: () => undefined,
    }),
  );
});
beforeEach(() => api.pool.query('truncate venue_commands, group_wakes, venue_backlogs'));
afterAll(() => temporal.close());

export const accepts: VenueCommandProducer['publish'] = (command, instruments, route, terms, origin) =>
  Promise.resolve(
    void topic.push({
      command: command as OutgoingCommand['command'],
      instruments,
      route,
      terms,
      origin,
      by: 'group',
    }),
  );
export const fails = (mayBePublished: boolean) => () =>
  Promise.reject(new KafkaUnavailableError('no answer', { mayBePublished }));

export async function setup(body: object = BRACKET) {
  const account = await setupAccount();
  const { accountId } = account;
  const { pool } = api.deps;
  const config = loadConfig({
    ...process.env,
    TEMPORAL_TASK_QUEUE: temporal.taskQueue,
    TEMPORAL_RPC_TIMEOUT_MS: '30000',
    ORDER_ACCEPT_WINDOW_MS: String(DEADLINE_RULES.acceptWindowMs),
    ORDER_SEND_WINDOW_MS: String(DEADLINE_RULES.sendWindowMs),
    VENUE_ANSWER_TIMEOUT_MS: '600000',
  });
  const orders = connectOrderWorkflows(config, temporal.client, pool);
  const keyOf = (clientOrderId: string) => ({ accountId, clientOrderId });
  const handleOf = (id: string) => temporal.client.workflow.getHandle(orderWorkflowId(keyOf(id)));
  const change = (assignments: string) =>
    api.pool.query(`update venue_commands set ${assignments} where lane = 'plans'`);
  const publish = async (send = accepts, isTopicDown = true) => {
    await change('publish_at = publish_at - (publish_at - now())');
    const producer = { publish: send, isTopicDown: () => isTopicDown };
    await createCommandPublisher({ config, pool, ...FINDERS, producer }, 'plans').publish();
  };
  const tell = (given = {}) =>
    tellWorkflows({
      ...{ pool, orders, rules: orderWorkflowSettings(config), wakeGroup: () => Promise.resolve() },
      budget: AMPLE_BUDGET,
      isInQueue: (workflowId) => isInQueue(temporal.client, 30_000, workflowId),
      ...given,
    });
  await account.submit(body);
  return {
    ...account,
    ...{ orders, keyOf, handleOf, change, publish, tell },
    /** Claims the commands and stops before Kafka has them, as a frozen process does. The result lets it go on. */
    freeze: async () => {
      const frozen: (() => void)[] = [];
      const publishing = publish((...all) =>
        new Promise<void>((resolve) => frozen.push(resolve)).then(() => accepts(...all)),
      );
      await waitFor('the claim', () => frozen.length > 0);
      return () => {
        for (const thaw of frozen) thaw();
        return publishing;
      };
    },
    handOver: async () => {
      await api.pool.query('truncate group_wakes');
      await change('hand_over_at = hand_over_at - (hand_over_at - now())');
      await tell()();
    },
    /** Lets the time for sending pass. */
    expire: () => change(`send_by = now() - interval '1 s'`),
    sent: () =>
      topic
        .filter(({ command }) => command.accountId === accountId)
        .map(({ by, command }) => `${by}: ${command.command} ${command.clientOrderId}`),
    until: (id: string, part: object) =>
      waitFor(JSON.stringify(part), async () => {
        expect(await findOrder(pool, keyOf(id))).toMatchObject(part);
        return true;
      }),
    /** Waits until the order's workflow has done what it can, and returns its commands. */
    rest: async (id: string) => {
      await waitFor(
        'the workflow',
        async () => !(await isInQueue(temporal.client, 30_000, handleOf(id).workflowId)),
      );
      return (await handleOf(id).query(orderRunQuery)).commands;
    },
    deliver: (id: string, side: string, fields: Partial<Execution>) =>
      connectExecutionDelivery(config, temporal.client, pool).deliver({
        key: keyOf(id),
        executions: [
          {
            source: 'MAIN',
            executionId: `${accountId} ${id}`,
            executedAt: secondText(Date.now()),
            symbol: 'ACME',
            side,
            ...keyOf(id),
            ...fields,
          } as Execution,
        ],
      }),
    /** The cancels that would be published, and those that would go to their workflows. */
    cancels: async () => {
      const rules = { sendableMs: 600_000, timeoutMs: 600_000 };
      const published = (await claimCancels(pool, rules)).map(({ order }) => order);
      const told = await takeCancelsForWorkflows(pool, 100);
      const own = [...published, ...told].filter((each) => each.accountId === accountId);
      return [...new Set(own.map((each) => each.clientOrderId))];
    },
  };
}
