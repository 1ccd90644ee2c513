import { orderRequestBody } from '../../src/contracts/order-api';
import { messageOf } from '../../src/contracts/venue-command';
import { recordCancels } from '../../src/db/orders/cancels';
import { findOrder } from '../../src/db/orders/orders';
import { orderRequestOf } from '../../src/db/orders/resumable-orders';
import { importInstruments } from '../../src/db/trading/instruments';
import { requestHash } from '../../src/domain/content-hash';
import { venueOf } from '../../src/domain/venue';
import { kafkaMessageOf, outgoingCommand } from '../../src/kafka/venue-commands';
import { firstCommand, parseSentCommand } from '../../src/recovery/forgotten-orders';
import { anInstrument } from '../money/funded-account';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { anExecutionOf, applyTo } from '../support/orders';
import { claimCancels } from '../support/outbox';
import { aRoutedAccount } from '../venues/routed-account';

type Field = Exclude<keyof typeof orderRequestBody.shape, 'clientOrderId'>;
type Change = Readonly<Record<string, unknown>>;

const ORDER = {
  clientOrderId: 'one',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '10',
  type: 'market',
  timeInForce: 'gtc',
};
const YEAR = new Date().getUTCFullYear() + 2;

/** For each field: a change of `ORDER` that is accepted, and a further one that gives the field another value. */
const SAMPLES: Readonly<Record<Field, readonly [Change, Change]>> = {
  symbol: [{}, { symbol: 'GBPUSD' }],
  side: [{}, { side: 'sell' }],
  quantity: [{}, { quantity: '11' }],
  type: [{}, { type: 'limit', limitPrice: '1.1' }],
  limitPrice: [{ type: 'limit', limitPrice: '1.1' }, { limitPrice: '1.2' }],
  stopPrice: [{ stopPrice: '1.1' }, { stopPrice: '1.2' }],
  timeInForce: [{}, { timeInForce: 'day' }],
  expireAt: [
    { timeInForce: 'gtd', expireAt: `${YEAR}-01-01T00:00:00.12Z` },
    { expireAt: `${YEAR}-01-01T00:00:00Z` },
  ],
  reduceOnly: [{ side: 'sell', reduceOnly: true }, { reduceOnly: false }],
  venue: [{ venue: 'b' }, { venue: 'main' }],
};

const FIELDS = orderRequestBody.keyof().exclude(['clientOrderId']).options;
const NEW_ORDER = { command: 'NEW_ORDER', attempt: 1, sendBy: `${YEAR}-01-01T00:00:00Z` } as const;
const FINDERS = { findInstruments: () => Promise.resolve({}), findTerms: () => Promise.resolve(undefined) };

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
  await importInstruments(api.pool, [anInstrument('EURUSD', { stopOrders: 'stop' })], TESTER);
});
afterAll(() => api.stop());

/** Submits a field's sample for an account with two venues, which holds 10 EURUSD. */
async function setup(field: Field) {
  expect(Object.keys(SAMPLES)).toContain(field);
  const account = await aRoutedAccount(api.pool);
  await account.trade('main', 10);
  const client = await api.client(account.accountId);
  const body: Change = { ...ORDER, ...SAMPLES[field][0] };
  expect(body).toHaveProperty(field);
  const answer = await client.submit(body);
  expect(api.log.filter((line) => 'err' in line)).toEqual([]);
  expect(answer.json).toMatchObject({ status: 'PENDING_NEW' });
  const accepted = api.workflows.starts.at(-1)!;
  return { client, body, answer, accepted, row: (await findOrder(api.pool, accepted.request))! };
}

describe.each(FIELDS)("an order's %s", (field) => {
  let order: Awaited<ReturnType<typeof setup>>;
  beforeAll(async () => {
    order = await setup(field);
  });

  test('is in the first answer and in later ones', async () => {
    const { client, body, answer } = order;
    expect(answer.json).toMatchObject(body);
    expect((await client.get('/v1/orders/one')).json).toMatchObject(body);
  });

  test('tells a retry from another request, whose refusal names it', async () => {
    const { client, body, answer } = order;
    const [, change] = SAMPLES[field];
    expect(change).toHaveProperty(field);
    expect((await client.submit(body)).body).toBe(answer.body);
    expect((await client.submit({ ...body, ...change })).json).toMatchObject({
      status: 422,
      fields: Object.keys(change),
    });
  });

  test('is in the request that is rebuilt from its row', () => {
    const { row, accepted } = order;
    const { route, ...rebuilt } = orderRequestOf(row);
    expect(rebuilt).toEqual(accepted.request);
    expect(requestHash(rebuilt)).toBe(row.requestHash);
  });

  test('is in the request that a recovery rebuilds from its Kafka message', async () => {
    const { request } = order.accepted;
    const { command, ...parts } = await outgoingCommand(FINDERS, {
      ...NEW_ORDER,
      ...request,
      route: order.row.route!,
    });
    const { value, headers = {} } = kafkaMessageOf(command, parts);
    const sent = parseSentCommand({ value: Buffer.from(value!), headers }, venueOf(parts));
    expect(firstCommand(sent!, undefined)).toMatchObject({ request, requestHash: order.row.requestHash });
  });

  test('is in its cancel, if the venue got it with the order', async () => {
    const { row, accepted } = order;
    await applyTo(
      api.pool,
      accepted,
      anExecutionOf(accepted, 'NEW', { source: row.route!.venue.toUpperCase() }),
    );
    await recordCancels(api.pool, [row.id]);
    const [cancel] = await claimCancels(api.pool, { sendableMs: 0, timeoutMs: 3_600_000 });
    expect(messageOf({ ...NEW_ORDER, ...cancel!.order })).toEqual(
      messageOf({ ...NEW_ORDER, ...accepted.request }),
    );
  });
});
