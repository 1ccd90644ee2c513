import { randomUUID } from 'node:crypto';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { setPlan } from '../../src/db/plans/plans';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { orderWorkflowId } from '../../src/domain/order';
import { packageRoot } from '../../src/platform/package-root';
import { runTekilOf } from '../cluster/versions';
import { anInstrument, FULL } from '../money/funded-account';
import { backUp } from '../recovery/restores';
import { TESTER } from '../support/author';
import type { ServiceProcess } from '../support/service-process';
import { startSpanReceiver, type SpanReceiver } from '../monitoring/span-receiver';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { aDeposit } from '../money/transfers';
import { waitFor } from '../support/wait-for';
import { INSTRUMENTS } from './market';

/** The test plays the feed and the venue, and judges by what the venue gets. Only order-worker runs workflows. */

const FIRST = 'close-out:EURUSD:1';

let system: TestSystem;
let worker: ServiceProcess;
let bank: ApiClient;
let receiver: SpanReceiver;

beforeAll(async () => {
  receiver = await startSpanReceiver();
  system = await startSystem({
    services: ['order-api', 'fill-bridge', 'quote-health'],
    symbols: { [SYMBOL]: 1.1, ACME: 50 },
    env: {
      ...receiver.env,
      ORDER_API_WORKER: 'off',
      WORKFLOW_TASK_TIMEOUT_MS: '2000',
      KAFKA_PUBLISH_TIMEOUT_MS: '5000',
    },
  });
  worker = await system.start('order-worker');
  await importInstruments(system.database.pool, [INSTRUMENTS[0]!, anInstrument('ACME', FULL)], TESTER);
  bank = await system.client('bank', 'read', { mayMoveMoney: true });
});
afterAll(async () => {
  await system.stop();
  await receiver.close();
});

function quote(price: number, ageMs = 0): void {
  system.feed.setMode('heartbeats');
  system.feed.delaySource(ageMs);
  system.feed.setPrice(SYMBOL, price);
  system.feed.snapshot();
}

/** Waits until the workers have had this many more turns to close an account out. */
async function awaitSamples(count: number): Promise<void> {
  const seen = new Set<string>();
  await waitFor(`${count} samples`, async () => {
    const { rows } = await system.database.pool.query<{ at: string }>(
      'select max(sampled_at)::text as at from margin_prices',
    );
    return seen.add(rows[0]!.at).size > count;
  });
}

function report(order: VenueCommand, type: ExecutionEvent['type'], more: Partial<ExecutionEvent> = {}) {
  const { accountId, clientOrderId, symbol, side } = order;
  return system.venue.report({
    ...{ source: 'TEST', type, executionId: randomUUID(), accountId, clientOrderId, symbol, side },
    ...{ executedAt: new Date().toISOString(), ...more },
  });
}

const fill = (order: VenueCommand, price: string) =>
  report(order, 'FILL', { quantity: order.quantity, price });

async function setup() {
  const client = await system.client();
  const { accountId } = client;
  const sent = () => system.venue.newOrders().filter((order) => order.accountId === accountId);
  const got = (id: string) =>
    waitFor(`the venue to get ${id}`, () => sent().find(({ clientOrderId }) => clientOrderId === id));
  return {
    client,
    accountId,
    got,
    place: async (terms: Record<string, string>) => {
      const body = aBody(terms);
      await waitFor('an answer', async () => (await client.submit(body)).status < 500);
      return got(body.clientOrderId);
    },
    transfer: (kind: 'DEPOSIT' | 'WITHDRAWAL', amount: string) =>
      bank.request(
        'POST',
        '/v1/operator/transfers',
        aDeposit({ transferId: `${accountId}-${kind}`, accountId, kind, amount }),
      ),
    until: (path: string, part: object) =>
      waitFor(`${path} to be ${JSON.stringify(part)}`, async () => {
        expect((await client.request('GET', path)).json).toMatchObject(part);
        return true;
      }),
    /** The sells that the venue has got. It drops a copy with the same content. */
    sells: () =>
      [...new Map(sent().map((order) => [JSON.stringify(order), order])).values()]
        .filter(({ side }) => side === 'sell')
        .map(({ clientOrderId, quantity }) => `${clientOrderId} ${quantity}`),
  };
}

/** It has 10,000, and is long 200,000 EURUSD at 1.1. */
async function setupLong() {
  const account = await setup();
  const rule = { accountId: account.accountId, margin: 'USD', closeOut: true, reason: 'a test' };
  quote(1.1);
  await changeTradingRule(system.database.pool, rule, 'ann');
  await waitFor('the deposit', async () => (await account.transfer('DEPOSIT', '10000')).status < 300);
  await system.awaitGate('open');
  await awaitSamples(2);
  await fill(await account.place({ quantity: '200000' }), '1.1');
  await account.until('/v1/margin', { equity: '10000', initialMargin: '8800', level: 'OK' });
  return account;
}

test('a position is sold once, although workers die or freeze and the venue is silent', async () => {
  const account = await setupLong();
  await worker.stop();
  const doomed = await system.start('order-worker', {}, 'test/support/crashing/killed-group-publisher.ts');
  quote(1.07);
  expect([await doomed.exited, account.sells()]).toEqual(['SIGKILL', []]);
  const sender = await system.start('order-worker');
  const closing = await account.got(FIRST);
  await sender.kill();
  const sleeper = await system.start('order-worker');
  await awaitSamples(2);
  sleeper.freeze();
  worker = await system.start('order-worker');
  await awaitSamples(3);
  await account.until('/v1/margin', { equity: '4000', maintenanceMargin: '4280', level: 'CLOSE_OUT' });
  const cancel = await account.client.request('POST', `/v1/orders/${FIRST}/cancel`);
  expect([cancel.status, cancel.json['code']]).toEqual([409, 'ORDER_NOT_CANCELLABLE']);

  await fill(closing, '1.04');
  sleeper.thaw();
  await account.until('/v1/margin', { equity: '-2000', initialMargin: '0', level: 'OK' });
  await waitFor(
    'the metric of the alert',
    async () => (await worker.metric('tekil_negative_equities')) === 1,
  );
  await awaitSamples(2);
  await sleeper.stop();
  expect(account.sells()).toEqual([`${FIRST} 200000`]);
  expect(system.venue.commands(FIRST)).not.toContain('CANCEL');
});

test('a stale price closes nothing out, and a withdrawal waits for a good one', async () => {
  const account = await setupLong();
  quote(1.07, 600_000);
  await account.until('/v1/margin', { equity: null, level: 'UNKNOWN' });
  const refused = await account.transfer('WITHDRAWAL', '1');
  expect([refused.status, refused.json['code']]).toEqual([503, 'GATE_UNAVAILABLE']);
  await awaitSamples(4);
  quote(1.1);
  await waitFor('the withdrawal', async () => (await account.transfer('WITHDRAWAL', '1')).status < 300);
  await account.until('/v1/margin', { equity: '9999', level: 'OK' });
  expect(account.sells()).toEqual([]);
  await changeTradingRule(
    system.database.pool,
    { accountId: account.accountId, closeOut: false, reason: 'the end of the test' },
    'ann',
  );
});

test('after a restore, a closing order is not placed again, and an order keeps the commission of its acceptance', async () => {
  const [long, cash] = [await setupLong(), await setup()];
  const charge = (perUnit: string, percent: string) =>
    setSchedule(
      system.database.pool,
      { accountId: cash.accountId, perUnit, percent, reason: 'a list' },
      'ann',
    );
  await charge('0.005', '0.01');
  const backup = await backUp(system.database);
  const resting = await cash.place({ symbol: 'ACME', quantity: '1000', type: 'limit', limitPrice: '50' });
  await charge('0.01', '0.02');
  await fill(resting, '50');
  const charged = { balances: [{ currency: 'USD', commissions: '-10' }] };
  await cash.until('/v1/balances', charged);
  quote(1.07);
  const closing = await long.got(FIRST);
  const root = await waitFor("the root of the order's trace", () =>
    receiver.spans.find(
      ({ name, attributes }) => name === 'order' && attributes['tekil.order'] === orderWorkflowId(closing),
    ),
  );
  expect(root.attributes['tekil.placed_by']).toBe('close-out');

  await backup.restore();
  await backup.drop();
  await waitFor('the loss to be noticed', async () => {
    const { json } = await long.client.request('GET', `/v1/orders/${FIRST}`);
    return json['code'] === 'ORDERS_MISSING';
  });
  await awaitSamples(3);
  expect(await runTekilOf(packageRoot(), system.env, 'recover')).toContain('done');
  await long.until(`/v1/orders/${FIRST}`, { closeOut: true, quantity: '200000' });
  await long.until('/v1/margin', { level: 'CLOSE_OUT' });
  await awaitSamples(3);
  await fill(closing, '1.07');
  await long.until('/v1/margin', { equity: '4000', initialMargin: '0', level: 'OK' });
  await cash.until('/v1/balances', charged);
  expect(long.sells()).toEqual([`${FIRST} 200000`]);
});

test('a jump beyond the largest one pages and sells nothing', async () => {
  const account = await setupLong();
  await worker.stop();
  worker = await system.start('order-worker', {
    MARGIN_MAX_JUMP_PERCENT: '1',
  });
  // For ten seconds, the last test's fill at this price would confirm the jump.
  await awaitSamples(12);
  quote(1.07);
  await waitFor('the metric of the alert', async () => (await worker.metric('tekil_jumped_prices')) === 1);
  await awaitSamples(3);
  quote(1.1);
  await account.until('/v1/margin', { equity: '10000', level: 'OK' });
  expect(account.sells()).toEqual([]);
});

test('without a setting, a gap of 15 % closes out as soon as a stop has filled in it', async () => {
  await worker.stop();
  worker = await system.start('order-worker');
  const [account, other] = [await setupLong(), await setup()];
  const stop = await other.place({ side: 'sell', quantity: '1000', stopPrice: '1.05' });
  quote(0.935);
  await awaitSamples(5);
  expect(account.sells()).toEqual([]);
  await fill(stop, '0.934');
  await account.got(FIRST);
  expect(account.sells()).toEqual([`${FIRST} 200000`]);
});

test("a protected client's debt is written off, although order-worker is killed at its fill", async () => {
  const { pool } = system.database;
  const { accountId, place, until } = await setupLong();
  await setPlan(
    pool,
    { plan: 'protected', margin: 'USD', negativeBalance: 'write-off', reason: 'a test' },
    'ann',
  );
  await changeTradingRule(pool, { accountId, plan: 'protected', reason: 'a test' }, 'ann');
  await fill(await place({ side: 'sell', quantity: '200000' }), '1.03');
  await until('/v1/balances', { balances: [{ realisedProfit: '-14000' }] });
  await worker.kill();
  worker = await system.start('order-worker');
  await until('/v1/margin', { equity: '0' });
  const text = `select amount::integer from money_entries where account_id = $1 and kind = 'CORRECTION'`;
  expect((await pool.query(text, [accountId])).rows).toEqual([{ amount: 4000 }]);
});
