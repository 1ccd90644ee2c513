import { findFunds } from '../../src/db/money/balances';
import { listIncome } from '../../src/db/money/firm-reports';
import { decideTransfer } from '../../src/db/money/transfers';
import { setPlan } from '../../src/db/plans/plans';
import { checkAccountsSince } from '../../src/db/plans/write-offs';
import { allRows, type Pool } from '../../src/db/pool';
import { verifyBalances } from '../../src/db/positions/verify-balances';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { Market } from '../margin/market';
import { aDeposit } from '../money/transfers';
import { at, MON, TUE, tradingDayEnd, type Broker, type Client } from '../nights/broker';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { openProtectedBroker, pay, runTask, testWriteOffStories } from './write-off-model';

let database: TestDatabase;
let pool: Pool;
let broker: Broker;

beforeAll(async () => {
  database = await createTestDatabase();
  ({ pool } = database);
  broker = await openProtectedBroker(pool);
});
afterAll(() => database.drop());

/** It has had 10,000 USD, and has lost 14,000 of the symbol's currency. */
async function aDebtor(symbol = 'US500', price = '860', day = MON, client?: Client) {
  const debtor = client ?? (await broker.client());
  await debtor.trade(symbol, '100', '1000', at(day, '10:00'));
  return { client: debtor, ...(await debtor.trade(symbol, '-100', price, at(day, '11:00'))) };
}

async function settled(client: Client): Promise<Record<string, string>> {
  await runTask(pool);
  return client.balances();
}

const checksOf = ({ accountId }: Client) =>
  allRows(pool, {
    text: 'select waits_for from write_off_checks where account_id = $1',
    values: [accountId],
  });

const withdraw = ({ accountId }: Client, amount: string) =>
  decideTransfer(pool, aDeposit({ accountId, amount, kind: 'WITHDRAWAL' }), 'bank');

testWriteOffStories(4);

test('a deposit pays no debt, and a bust takes the write-off back before anything can be withdrawn', async () => {
  const { client, bust } = await aDebtor();
  await client.deposit('1000', 'USD', at(MON, '12:00'));
  await changeTradingRule(pool, { accountId: client.accountId, plan: 'retail', reason: 'a test' }, 'ann');
  expect(await withdraw(client, '500')).toEqual({ kind: 'unvalued', missing: 'its pending write-off' });
  expect(await settled(client)).toEqual({ USD: '1000' });
  expect((await findFunds(pool, client.accountId, 'USD')).payable).toBe('1000');
  // Without margin, no missing price limits what is payable.
  await changeTradingRule(pool, { accountId: client.accountId, plan: 'unchecked', reason: 'a test' }, 'ann');
  await bust(at(MON, '13:00'));
  expect(await findFunds(pool, client.accountId, 'USD')).toMatchObject({ balance: '15000', payable: '0' });
  expect([await settled(client), await checksOf(client)]).toEqual([{ USD: '11000' }, []]);
  const text = `select trim_scale(amount)::text as amount from money_entries where account_id = $1 and kind = 'CORRECTION' order by sequence`;
  expect(await allRows(pool, { text, values: [client.accountId] })).toEqual([
    { amount: '4000' },
    { amount: '-4000' },
  ]);
  const differences: unknown[] = [];
  await verifyBalances(pool, client.accountId, (found) => differences.push(...found));
  expect(differences).toEqual([]);
});

test('trades in credit leave no work', async () => {
  const { client } = await aDebtor('US500', '950');
  expect(await checksOf(client)).toEqual([]);
});

test('a charge, a chargeback and the withdrawal of a busted profit stay owed', async () => {
  const [charged, reversed, paid] = [await aDebtor(), await aDebtor(), await aDebtor('US500', '1500')];
  await pay(charged.client, 'FEE', -15, at(MON, '12:00'), { source: 'tekil-firm', reference: 'charge:c1' });
  await pay(reversed.client, 'CORRECTION', -10_000, at(MON, '10:30'));
  await pay(paid.client, 'WITHDRAWAL', -60_000, at(MON, '12:00'));
  await paid.bust(at(MON, '13:00'));
  await paid.client.trade('US500', '-100', '990', at(MON, '14:00'));
  await runTask(pool);
  const balances = await Promise.all([charged, reversed, paid].map(({ client }) => client.balances()));
  expect(balances).toEqual([{ USD: '-15' }, { USD: '-10000' }, { USD: '-50000' }]);
});

test.each([true, false])(
  "an operator's write-off doesn't double it (booked before: %s)",
  async (isBooked) => {
    const { client } = await aDebtor();
    if (isBooked) await runTask(pool);
    await pay(client, 'CORRECTION', 4_000, at(MON, '12:00'), { reference: 'write-off-1' });
    expect(await settled(client)).toEqual({});
  },
);

test('the plan at the time of the closing trade counts', async () => {
  const [late, gone] = [await broker.client('pro'), await broker.client()];
  await late.join('retail', at(MON, '12:00'));
  await gone.join('pro', at(MON, '12:00'));
  for (const client of [late, gone]) await aDebtor('US500', '860', MON, client);
  expect([await settled(late), await settled(gone)]).toEqual([{ USD: '-4000' }, {}]);
  await aDebtor('US500', '990', TUE, late);
  expect(await settled(late)).toEqual({ USD: '-4000' });
});

test('it waits for the total of an order and asks for it, and then for the missing fill', async () => {
  const { client } = await aDebtor();
  const order = await anAcceptedOrder(pool, {
    accountId: client.accountId,
    clientOrderId: 'o',
    symbol: 'ACME',
    quantity: '2',
  });
  await applyTo(pool, order, anExecutionOf(order, 'CANCELLED'));
  expect([await settled(client), await checksOf(client)]).toEqual([
    { USD: '-4000' },
    [{ waits_for: 'the total of the order o' }],
  ]);
  const asked = `select total_requests from orders where account_id = $1 and client_order_id = 'o'`;
  expect(await allRows(pool, { text: asked, values: [client.accountId] })).toEqual([{ total_requests: 1 }]);
  await applyTo(
    pool,
    order,
    anExecutionOf(order, 'STATUS', { orderStatus: 'CANCELLED', cumulativeQuantity: '1' }),
  );
  await pool.query('update write_off_checks set tries = 20');
  expect(await settled(client)).toEqual({ USD: '-4000' });
  expect(await allRows(pool, { text: 'select cause from task_failures' })).toEqual([
    { cause: 'Error: its write-off waits for the missing fills of the order o' },
  ]);
  await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '1', price: '10' }));
  expect([await settled(client), await allRows(pool, { text: 'select from task_failures' })]).toEqual([
    {},
    [],
  ]);
});

test.each([
  [
    `impossible_fills (source, execution_id, price, account_id, client_order_id) values ('T', 'e', 1, $1, 'o')`,
  ],
  [
    `quarantined_events (reason, detail, content_hash, payload, account_id) values ('conflict', '', sha256(''), '', $1)`,
  ],
  [`parked_executions values ('T', 'FILL', 'e', $1, 'o', sha256(''), '{}')`],
])('it waits beside a row in %s, but shrinks at once', async (row) => {
  const { client, bust } = await aDebtor();
  const doubt = () => pool.query(`insert into ${row}`, [client.accountId]);
  const clear = () => pool.query(`delete from ${row.split(' ')[0]}`);
  await doubt();
  expect(await settled(client)).toEqual({ USD: '-4000' });
  await clear();
  expect(await settled(client)).toEqual({});
  await doubt();
  await bust(at(MON, '13:00'));
  expect(await settled(client)).toEqual({ USD: '10000' });
  await clear();
});

test('a plan that is restored after the fills still protects', async () => {
  const { client } = await aDebtor('US500', '860', MON, await broker.client('pro'));
  await client.join('retail', at(MON, '09:00'));
  await checkAccountsSince(pool, at(MON, '09:00'));
  expect(await settled(client)).toEqual({});
});

test('nothing is booked during a recovery', async () => {
  const { client } = await aDebtor();
  await pool.query('update event_publication set recovery_from = now()');
  expect(await settled(client)).toEqual({ USD: '-4000' });
  await pool.query('update event_publication set recovery_from = null');
  expect(await settled(client)).toEqual({});
});

test('a loss in another currency ends the same, whether the night or the write-off comes first', async () => {
  const [early, late] = [(await aDebtor('UK100', '930')).client, await broker.client()];
  await runTask(pool);
  await aDebtor('UK100', '930', MON, late);
  for (let round = 0; round < 2; round += 1) {
    for (const client of [early, late]) await broker.run(client.accountId);
    await runTask(pool);
  }
  for (const client of [early, late])
    expect([await client.amounts(), await client.balances()]).toEqual([['7000', '-10000'], {}]);
});

test('the present price decides until the day has its closing price', async () => {
  const { client } = await aDebtor('UK100', '930', TUE);
  expect([await settled(client), await checksOf(client)]).toEqual([
    { GBP: '-7000', USD: '10000' },
    [{ waits_for: 'a price of GBP in USD' }],
  ]);
  await (await Market.open(pool)).hold({ GBPUSD: '1.5' }, 4);
  expect([await settled(client), await checksOf(client)]).toEqual([{}, [{ waits_for: null }]]);
  await broker.endDay(TUE, { GBPUSD: '1.25' });
  expect([await settled(client), await checksOf(client)]).toEqual([{ GBP: '-7000', USD: '10000' }, []]);
});

test("a statement has it on its trade's day, or in the next one, and the firm sees it", async () => {
  const sum = async () =>
    Number(
      (await listIncome(pool, { from: MON, to: MON }, tradingDayEnd)).find(
        ({ currency }) => currency === 'USD',
      )?.writeOffs ?? 0,
    );
  const [before, prompt] = [await sum(), (await aDebtor()).client];
  await runTask(pool);
  const late = (await aDebtor()).client;
  const closing = async (client: Client, day: string) => {
    await broker.run(client.accountId);
    await client.close(day);
    const text = `select report #>> '{balances,0,closing}' as closing from day_reports where account_id = $1 and day = $2`;
    return (await allRows<{ closing: string }>(pool, { text, values: [client.accountId, day] }))[0]?.closing;
  };
  expect([await closing(prompt, MON), await closing(late, MON)]).toEqual(['0', '-4000']);
  await runTask(pool);
  expect([await closing(late, TUE), (await sum()) - before]).toEqual(['0', -8000]);
});

test('turning it off keeps what was due before', async () => {
  const { client } = await aDebtor();
  const { negativeBalance } = await setPlan(
    pool,
    { plan: 'retail', negativeBalance: null, reason: 'a test' },
    'ann',
  );
  const soon = (seconds: number) => new Date(Date.now() + seconds * 1_000).toISOString();
  await client.trade('US500', '1', '1000', soon(1));
  await client.trade('US500', '-1', '900', soon(2));
  expect([negativeBalance, await settled(client)]).toEqual([undefined, { USD: '-100' }]);
});
