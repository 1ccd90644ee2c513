import { randomUUID } from 'node:crypto';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { instrumentLine } from '../../src/contracts/instruments';
import { orderBody } from '../../src/contracts/order-api';
import { groupBody } from '../../src/contracts/order-groups';
import { venueCommand, type VenueCommand } from '../../src/contracts/venue-command';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { orderWorkflowId } from '../../src/domain/order';
import { readFixSettings } from '../../src/venues/fix';
import { messageOf } from '../../src/venues/fix/outgoing';
import { TESTER } from '../support/author';
import { seeded } from '../support/seeded';
import type { ApiClient, TestSystem } from '../support/system';
import type { OperatorClient } from '../support/temporal-client';
import { anIdentifiedCommand } from '../venues/venue-commands';
import { waitFor } from '../support/wait-for';

/** The extremes of the fields that releases have accepted. Never take a value out: a client may be sending it. */

const MOST = '99999999999999999999.999999999999999999';
const LEAST = '0.000000000000000001';
const PRINTABLE = String.fromCodePoint(...Array.from({ length: 94 }, (_, index) => 0x21 + index));
const SYMBOLS = ['0', 'z._/#-'.padEnd(32, 'Z')];
const FIELDS = {
  symbol: SYMBOLS,
  accountId: ['a', '0-_'.padEnd(64, 'Z'), 'Z'],
  id: ["'", PRINTABLE.repeat(2), '\\"%2F:...'],
  side: ['buy', 'sell'],
  quantity: [MOST, '0.000000000000000003', '10000000000000000000'],
  price: [MOST, `-${MOST}`, LEAST, '0'],
  expireAt: ['9999-12-31T23:59:59Z', '9999-12-31T23:59:59.999Z', '9999-12-31T00:00:59.999000000-23:59'],
  executedAt: ['1970-01-01T00:00:00Z', '2026-03-14T09:26:53.999999999+23:59'],
};
const FIX = readFixSettings({ host: 'venue.test', port: 1, senderCompId: 'US', targetCompId: 'VENUE' });
/** Every value is in one of these cases. */
const CASES = 4;

export const EXTREME_SYMBOLS = Object.fromEntries(SYMBOLS.map((symbol) => [symbol, 1.08]));

type Values = Record<keyof typeof FIELDS, string>;

function casesOf(seed: number): Values[] {
  const random = seeded(seed);
  const columns = Object.entries(FIELDS).map(([name, values]) => ({
    name,
    values,
    first: Math.floor(random() * CASES),
  }));
  return Array.from(
    { length: CASES },
    (_, index) =>
      Object.fromEntries(
        columns.map(({ name, values, first }) => [name, values[(first + index) % values.length]]),
      ) as Values,
  );
}

/** Plays the client and the venue of one case. */
function play(system: TestSystem, client: ApiClient, { executedAt }: Values) {
  return {
    post: async (path: string, expected: number, body?: object) => {
      const { status, json } = await client.request('POST', path, body);
      expect({ status, json }).toEqual({ status: expected, json });
    },
    /** Adapters can read the command, and FIX can express it. */
    got: async (id: string, name: VenueCommand['command']) => {
      const command = venueCommand.parse(await system.venue.awaitCommand(id, name));
      const identified = anIdentifiedCommand(command);
      const history = { commands: [identified], executions: [] };
      const expiry = messageOf(identified, history, { name: command.symbol }, FIX, executedAt).get(126);
      if (expiry !== undefined) expect(expiry).toMatch(/^99991231-23:59:59\.\d{3}$/);
      return command;
    },
    report: async (order: VenueCommand, type: ExecutionEvent['type'], more: Partial<ExecutionEvent> = {}) => {
      const { accountId, clientOrderId, symbol, side } = order;
      const executionId = randomUUID().padEnd(256, 'ğ');
      const texts = {
        source: 'ş'.repeat(256),
        executionId,
        venueOrderId: executionId,
        reason: '€'.repeat(1_000),
      };
      await system.venue.report({
        type,
        accountId,
        clientOrderId,
        symbol,
        side,
        executedAt,
        ...texts,
        ...more,
      });
      return executionId;
    },
    until: (path: string, schema: typeof orderBody | typeof groupBody, part: object) =>
      waitFor(JSON.stringify(part), async () => {
        expect(schema.parse((await client.request('GET', path)).json)).toMatchObject(part);
        return true;
      }),
  };
}

/** Takes the extremes through the lives of orders and groups. The system needs fill-bridge, and quotes for `EXTREME_SYMBOLS`. */
export function testExtremes(running: () => { system: TestSystem; operator: OperatorClient }): void {
  beforeAll(async () => {
    const steps = { lotSize: LEAST, tickSize: LEAST, minQuantity: LEAST, maxQuantity: MOST };
    const terms = {
      baseCurrency: 'B'.repeat(10),
      quoteCurrency: 'Q1',
      settlement: 'spot',
      moneyDecimals: '18',
    };
    const lines = SYMBOLS.map((symbol) =>
      instrumentLine.parse({ symbol, ...steps, ...terms, stopOrders: 'stop stop_limit' }),
    );
    const { pool } = running().system.database;
    await importInstruments(pool, lines, TESTER);
    await changeTradingRule(
      pool,
      { maxOrderQuantity: null, maxPriceDistance: null, reason: 'a test' },
      'tester',
    );
  });

  test('an order is placed, replaced, filled, cancelled and amended, also without its workflow', async () => {
    const { system, operator } = running();
    await Promise.all(casesOf(1).map((values, index) => liveOrder(system, operator, values, index)));
  });

  test('a bracket enters and leaves, and a TWAP begins and is cancelled', async () => {
    const { system } = running();
    for (const live of [liveBracket, liveTwap])
      await Promise.all(casesOf(2).map((values, index) => live(system, values, index)));
  });
}

/** The test venue finds commands by their id alone, so only the first three cases have the ids as they are. */
function idOf({ id }: Values, index: number, length: number): string {
  return (index < FIELDS.id.length ? id : `${index}${id}`).slice(0, length);
}

async function liveOrder(
  system: TestSystem,
  operator: OperatorClient,
  values: Values,
  index: number,
): Promise<void> {
  const { accountId, symbol, side, quantity, price, expireAt } = values;
  const { post, got, report, until } = play(system, await system.client(accountId), values);
  const clientOrderId = idOf(values, index, 128);
  const path = `/v1/orders/${encodeURIComponent(clientOrderId)}`;
  const body = {
    clientOrderId,
    symbol,
    side,
    quantity,
    type: 'limit',
    limitPrice: price,
    timeInForce: 'gtd',
    expireAt,
  };
  await post('/v1/orders', 201, body);
  const order = await got(clientOrderId, 'NEW_ORDER');
  expect(order).toMatchObject({ quantity, limitPrice: price });
  await report(order, 'NEW');
  await until(path, orderBody, { status: 'NEW' });

  await post(`${path}/replace`, 202, { replaceId: clientOrderId, quantity: MOST, limitPrice: '1' });
  await report(await got(clientOrderId, 'REPLACE'), 'REPLACED', { attempt: 1 });
  await until(path, orderBody, { quantity: MOST, limitPrice: '1' });

  await operator.client.workflow.getHandle(orderWorkflowId(order)).terminate('a mistake');
  const refExecutionId = await report(order, 'FILL', { quantity: LEAST, price });
  await until(path, orderBody, { status: 'PARTIALLY_FILLED', cumulativeQuantity: LEAST });
  await post(`${path}/cancel`, 202);
  await report(await got(clientOrderId, 'CANCEL'), 'CANCELLED', { cumulativeQuantity: LEAST });
  await until(path, orderBody, { status: 'CANCELLED' });

  await operator.client.workflow.getHandle(orderWorkflowId(order)).result();
  await report(order, 'BUST', { refExecutionId });
  await until(path, orderBody, { cumulativeQuantity: '0' });
  await report(order, 'FILL', { quantity, price });
  await until(path, orderBody, { cumulativeQuantity: quantity, attention: expect.any(String) as string });
  await post('/v1/orders', 201, body);
}

async function liveBracket(system: TestSystem, values: Values, index: number): Promise<void> {
  const { symbol, side, quantity, price, expireAt } = values;
  const { post, got, report, until } = play(
    system,
    await system.client(`${index}${values.accountId}`.slice(0, 64)),
    values,
  );
  const groupId = idOf(values, index, 100);
  const path = `/v1/order-groups/${encodeURIComponent(groupId)}`;
  const [losing, winning] = side === 'buy' ? [`-${MOST}`, MOST] : [MOST, `-${MOST}`];
  await post('/v1/order-groups', 201, {
    ...{ groupId, symbol, side, quantity },
    entry: { type: 'limit', limitPrice: '1', timeInForce: 'gtd', expireAt },
    ...{ stopLoss: { stopPrice: losing, limitPrice: losing }, takeProfit: { limitPrice: winning } },
  });
  await report(await got(`${groupId}:entry:1`, 'NEW_ORDER'), 'FILL', { quantity, price });
  const stop = await got(`${groupId}:sl:1`, 'NEW_ORDER');
  await report(stop, 'NEW');
  const target = await got(`${groupId}:tp:1`, 'NEW_ORDER');
  expect([stop.quantity, target.quantity]).toEqual([quantity, quantity]);
  await report(target, 'FILL', { quantity, price: winning });
  await report(await got(stop.clientOrderId, 'CANCEL'), 'CANCELLED', { cumulativeQuantity: '0' });
  await until(path, groupBody, { status: 'DONE', filledQuantity: quantity, openQuantity: '0' });
}

/** It has its own account, which no impossible price holds yet. */
async function liveTwap(system: TestSystem, values: Values, index: number): Promise<void> {
  const { symbol, side, price } = values;
  const client = await system.client(`t${index}${values.accountId}`.slice(0, 64));
  const { post, got, report, until } = play(system, client, values);
  const twapId = `t${idOf(values, index, 100)}`.slice(0, 100);
  const twapPath = `/v1/order-groups/${encodeURIComponent(twapId)}`;
  const twap = { slices: 1_000, intervalSeconds: 86_400, limitPrice: price };
  await post('/v1/order-groups', 201, { groupId: twapId, symbol, side, quantity: MOST, twap });
  const slice = await got(`${twapId}:slice:1`, 'NEW_ORDER');
  await report(slice, 'FILL', { quantity: slice.quantity, price });
  await until(twapPath, groupBody, { filledQuantity: slice.quantity });
  await post(`${twapPath}/cancel`, 202);
  await until(twapPath, groupBody, { status: 'CANCELLED' });
}
