import { asyncLocalStorage, type Context } from '@temporalio/activity';
import type { ActivityDependencies } from '../../activities';
import { acceptOrder } from '../../activities/accept-order';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { storeOrder } from '../../src/db/orders/accept-order';
import { KafkaUnavailableError } from '../../src/kafka/producers';
import { createMetrics } from '../../src/platform/metrics';
import { anOrderCommand } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

const KAFKA = {
  acknowledges: () => Promise.resolve(),
  'is away': () => Promise.reject(new KafkaUnavailableError('no broker', { mayBePublished: false })),
  'does not answer': () => Promise.reject(new KafkaUnavailableError('no answer', { mayBePublished: true })),
};

/** Runs one attempt of the activity. Attempts with the same `info` see each other's heartbeats. */
function accept(
  command: AcceptOrderCommand,
  publishCommand: () => Promise<void>,
  change: Partial<ActivityDependencies> = {},
  info = { isLocal: false },
) {
  const deps: Partial<ActivityDependencies> = {
    pool: database.pool,
    metrics: createMetrics(),
    askGate: (symbol) => Promise.resolve(aVerdict(symbol)),
    announceAnswer: () => undefined,
    findInstruments: () => Promise.resolve({}),
    findTerms: () => Promise.resolve(undefined),
    publishCommand,
    ...change,
  };
  const heartbeat = (heartbeatDetails: unknown) => Object.assign(info, { heartbeatDetails });
  const context = { info, heartbeat } as unknown as Context;
  return asyncLocalStorage.run(context, () => acceptOrder(deps as ActivityDependencies, command));
}

test.each([
  ['this attempt', 'acknowledges', 'PUBLISHED'],
  ['this attempt', 'does not answer', 'ACK_LOST'],
  ['this attempt', 'is away', undefined],
  ['an earlier attempt', 'acknowledges', 'PUBLISHED'],
  ['an earlier attempt', 'is away', 'ACK_LOST'],
] as const)(
  'if %s has stored the order and Kafka %s, its publication is %s',
  async (attempt, kafka, expected) => {
    const command = anOrderCommand({}, new Date(Date.now() + 600_000).toISOString());
    if (attempt === 'an earlier attempt') await storeOrder(database.pool, command, {});
    const { outcome, publication } = await accept(command, KAFKA[kafka]);
    expect([outcome, publication]).toEqual(['accepted', expected]);
  },
);

test('an order that an earlier attempt has stored may be live, although its retry comes after sendBy', async () => {
  const command = anOrderCommand({}, new Date(Date.now() + 600_000).toISOString());
  await storeOrder(database.pool, command, {});
  const publish = jest.fn(KAFKA.acknowledges);
  const result = await accept({ ...command, sendBy: new Date(Date.now() - 1).toISOString() }, publish);
  expect(result).toMatchObject({ outcome: 'accepted', publication: 'ACK_LOST' });
  expect(publish).not.toHaveBeenCalled();
});

test.each([
  ['the database', 'undecided'],
  ['the quote gate', 'refused'],
] as const)('an order that is late because %s was away is %s', async (server, outcome) => {
  const command = anOrderCommand({}, new Date(Date.now() + 600_000).toISOString());
  const fail = () => Promise.reject(Object.assign(new Error('no connection'), { code: 'ECONNREFUSED' }));
  const outage =
    server === 'the database'
      ? { pool: { query: fail } as never }
      : { askGate: () => Promise.reject(new Error('no answer')) };
  const info = { isLocal: false };
  await expect(accept(command, KAFKA.acknowledges, outage, info)).rejects.toThrow(/no (connection|answer)/);
  const late = { ...command, acceptBy: new Date(Date.now() - 1_000).toISOString() };
  expect(await accept(late, KAFKA.acknowledges, {}, info)).toMatchObject({ outcome });
});
