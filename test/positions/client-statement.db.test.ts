import { parse } from 'csv-parse/sync';
import { registerStatement } from '../../src/cli/statement';
import { Tekil } from '../../src/client/tekil';
import { loadConfig } from '../../src/config/config';
import type { Report } from '../../src/contracts/day-report';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { closeDay } from '../../src/db/reconciliation/day-reports';
import { importInstruments } from '../../src/db/trading/instruments';
import type { Execution } from '../../src/domain/execution';
import type { OrderRequest } from '../../src/domain/order';
import { anInstrument, FULL, FundedAccount, openMarket } from '../money/funded-account';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anExecutionOf, applyTo } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const DAY = '2026-03-31';
const BEFORE = `${DAY}T15:00:00Z`;
const END = `${DAY}T21:00:00Z`;
const AFTER = '2026-04-01T15:00:00Z';
const FIRM = 'Maple & <b>Co</b>';
const PERIODS = [`days/${DAY}`, 'months/2026-03'];

let api: HttpApi;
let database: TestDatabase;
let operator: HttpClient;
beforeAll(async () => {
  database = await createTestDatabase();
  api = await startHttpApi({ firmName: FIRM }, database);
  operator = await api.client('ops', 'operator');
  await openMarket(api.pool);
  const cents = anInstrument('CENTS', { ...FULL, tickSize: '0.01', stopOrders: 'stop stop_limit' });
  await importInstruments(api.pool, [cents], TESTER);
});
afterAll(() => api.stop());

async function setup() {
  const account = await FundedAccount.open(api.pool);
  const { accountId } = account;
  account.quoteAt(50);
  const tell = (order: AcceptOrderCommand, type: Execution['type'], executedAt: string, more = {}) =>
    applyTo(api.pool, order, anExecutionOf(order, type, { executedAt, ...more }));
  const changeOrder = (clientOrderId: string, assignment: string, value: unknown) =>
    api.pool.query(`update orders set ${assignment} = $3 where account_id = $1 and client_order_id = $2`, [
      ...[accountId, clientOrderId, value],
    ]);
  /** A limit order for 10 at 49.5 that the venue has acknowledged. */
  const rest = async (clientOrderId: string, change: Partial<OrderRequest> = {}, at = BEFORE) => {
    const terms = { symbol: 'CENTS', type: 'limit', limitPrice: '49.5' } as const;
    const order = await account.accepted({ clientOrderId, ...terms, ...change });
    await changeOrder(clientOrderId, 'accepted_at', at);
    await tell(order, 'NEW', at);
    return order;
  };
  const read = async (period: string, format: string): Promise<string> => {
    const url = `http://127.0.0.1:${api.port}/v1/operator/${period.replace('/', `/${accountId}/`)}?format=${format}`;
    return (await fetch(url, { headers: { authorization: `Bearer ${operator.key}` } })).text();
  };
  const report = async (period = `days/${DAY}`) => JSON.parse(await read(period, 'json')) as Report;
  /** The heading and the rows of a table of the page. */
  const table = async (title: string, period = `days/${DAY}`): Promise<string[]> => {
    const [, html = ''] = (await read(period, 'page')).split(`<h2>${title}</h2>`);
    const rows = html.split('</table>')[0]!.split('</tr>').slice(0, -1);
    return rows.map((row) =>
      [...row.matchAll(/<t[hd](?: class="\w")?>([^<]*)</g)].map(([, cell]) => cell).join('|'),
    );
  };
  const close = () => closeDay(api.pool, { accountId, day: DAY }, api.deps.tradingDayEnd, TESTER);
  return { account, accountId, tell, changeOrder, rest, read, report, table, close };
}

test('the typed client fetches the statement of a day and of a month, as a page or as CSV', async () => {
  const { account, accountId, read } = await setup();
  await account.trade('CENTS', '10', '50', { executedAt: BEFORE });
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: (await api.client(accountId)).key });
  for (const path of PERIODS) {
    const period = path.split('/')[1]!;
    expect(await tekil.statement(period)).toBe(await read(path, 'page'));
    expect(await tekil.statement(period, { format: 'csv' })).toContain(`TRADE,${DAY},CENTS,buy,10,50`);
  }
  await expect(tekil.statement('March')).rejects.toMatchObject({ problem: { code: 'INVALID_REQUEST' } });
});

test("the P&L of the trades adds up to the day's, and stays after a bust once a later day is closed", async () => {
  const { account, accountId, report } = await setup();
  const first = await account.trade('CENTS', '10', '50', { executedAt: BEFORE });
  await account.trade('CENTS', '10', '52', { executedAt: BEFORE });
  await account.trade('CENTS', '-4', '53', { executedAt: `${DAY}T16:00:00Z` });
  const sale = { cause: 'order', realisedProfit: '8', profitCurrency: 'USD' };
  const expected = { positions: [{ realisedProfit: '8' }], trades: [{}, {}, sale] };
  expect(await report()).toMatchObject(expected);
  await closeDay(api.pool, { accountId, day: '2026-04-01' }, api.deps.tradingDayEnd, TESTER);
  await account.bust(first);
  expect(await report('months/2026-03')).toMatchObject(expected);
});

const OPEN_AT_END = 'Orders that were open at the end';

test("a day that is closed late lists the orders of its end, and none of the next day's", async () => {
  const { tell, rest, report, table, close } = await setup();
  await rest('rests', { stopPrice: '49', limitPrice: '51' });
  await rest('next-day', {}, AFTER);
  await tell(await rest('cancelled-later'), 'CANCELLED', AFTER);
  await tell(await rest('cancelled-before'), 'CANCELLED', BEFORE);
  await tell(await rest('filled-before'), 'FILL', BEFORE, { quantity: '10', price: '49.5' });
  const filled = await rest('filled-later');
  await tell(filled, 'FILL', BEFORE, { quantity: '4', price: '49.5' });
  await tell(filled, 'FILL', END, { quantity: '6', price: '49.5' });
  await close();
  for (const period of PERIODS) {
    expect(await table(OPEN_AT_END, period)).toEqual([
      'Accepted|Symbol|Side|Quantity|Filled|Limit|Stop|Valid|Status|Order',
      `${DAY} 15:00:00|CENTS|buy|10|0|51.00|49.00|GTC|New|rests`,
      `${DAY} 15:00:00|CENTS|buy|10|0|49.50||GTC|New|cancelled-later`,
      `${DAY} 15:00:00|CENTS|buy|10|4|49.50||GTC|Partially filled|filled-later`,
    ]);
  }
  const stillOpen = [{ clientOrderId: 'next-day' }, { clientOrderId: 'rests' }];
  expect((await report()).open.orders).toMatchObject(stillOpen);
  expect((await report('days/2999-01-01')).openOrders).toMatchObject(stillOpen.toReversed());
});

test('an open order has the terms that the venue had confirmed by the end', async () => {
  const { account, tell, rest, report } = await setup();
  const replace = async (order: AcceptOrderCommand, terms: object, at: string, attempt = 1) => {
    await account.replace(order, terms);
    await tell(order, 'REPLACED', at, { attempt });
  };
  await replace(await rest('before'), { limitPrice: '49.6' }, BEFORE);
  await replace(await rest('after'), { limitPrice: '49.7', quantity: '20' }, AFTER);
  const twice = await rest('twice');
  await replace(twice, { quantity: '30' }, BEFORE);
  await replace(twice, { limitPrice: '49.8' }, AFTER, 2);
  expect((await report()).openOrders).toMatchObject([
    { clientOrderId: 'before', quantity: '10', limitPrice: '49.6' },
    { clientOrderId: 'after', quantity: '10', limitPrice: '49.5' },
    { clientOrderId: 'twice', quantity: '30', limitPrice: '49.5' },
  ]);
});

test('an order that expires with the day is not open at its end, nor one that a later bust opens again', async () => {
  const { tell, changeOrder, rest, report } = await setup();
  const good = { timeInForce: 'gtd', expireAt: '2999-01-01T00:00:00Z' } as const;
  await tell(await rest('day', { timeInForce: 'day' }), 'EXPIRED', `${DAY}T21:00:01Z`);
  await tell(await rest('until-end', good), 'CANCELLED', `${DAY}T21:00:01Z`);
  await changeOrder('until-end', 'expire_at', END);
  await tell(await rest('until-later', good), 'EXPIRED', AFTER);
  for (const [id, at] of Object.entries({ 'busted-before': BEFORE, 'busted-later': AFTER })) {
    const order = await rest(id);
    await tell(order, 'FILL', BEFORE, { quantity: '10', executionId: id });
    await tell(order, 'BUST', at, { refExecutionId: id });
  }
  expect((await report()).openOrders).toMatchObject([
    { clientOrderId: 'until-later', status: 'NEW', ...good },
    { clientOrderId: 'busted-before', cumulativeQuantity: '0' },
  ]);
});

test('a report of an earlier release stays as it is, and prints no order of a later day', async () => {
  const { accountId, rest, report, table, close } = await setup();
  await rest('rests');
  await rest('next-day', {}, AFTER);
  await close();
  await api.pool.query(`update day_reports set report = report - 'openOrders' where account_id = $1`, [
    accountId,
  ]);
  for (const period of PERIODS) {
    expect(await report(period)).not.toHaveProperty('openOrders');
    expect((await table('Orders that were open when the day was closed', period)).slice(1)).toEqual([
      `${DAY} 15:00:00|CENTS|buy|10|0|49.50|GTC|New|rests`,
    ]);
  }
});

test('fees and commissions are beside their trades, and a close-out is marked', async () => {
  const { account, tell, changeOrder, rest, read, report, table, close } = await setup();
  const terms = {
    perUnit: '0.25',
    percent: '0',
    minimum: '1',
    multiplier: '1',
    currency: 'USD',
    decimals: 2,
  };
  const fee = (amount: string, executionId: string, currency = 'USD') =>
    account.report(amount, { executionId, currency, occurredAt: BEFORE });
  const bought = await rest('bought');
  await changeOrder('bought', 'commission', terms);
  await tell(bought, 'FILL', BEFORE, { quantity: '10', price: '49.5', executionId: 'F-1' });
  await fee('-0.4', 'F-1');
  const closing = await rest('closing', { side: 'sell' });
  await changeOrder('closing', 'closes_out', true);
  await tell(closing, 'FILL', BEFORE, { quantity: '10', price: '49.5', executionId: 'F-2' });
  await fee('-1', 'F-2');
  await fee('-0.0075', 'F-2', 'BNB');
  await close();
  const closed = await report();
  await fee('-9', 'F-1');
  expect(await report()).toEqual(closed);
  for (const period of PERIODS) {
    expect(await table('Trades', period)).toEqual([
      'Time|Symbol|Side|Quantity|Price|P&amp;L|Fees|Commission|Order|Execution',
      `${DAY} 15:00:00|CENTS|buy|10|49.50||-0.40 USD|-2.50 USD|bought|F-1`,
      `${DAY} 15:00:00|CENTS|sell (close-out)|10|49.50|0.00 USD|-0.0075 BNB, -1.00 USD||closing|F-2`,
    ]);
    expect(await table('Balances', period)).toEqual([
      'Currency|Opening|Closing|Gross P&amp;L|Fees|Commissions|Other income|Net P&amp;L',
      'BNB|0.00|-0.0075|0.00|-0.0075|0.00|0.00|-0.0075',
      'USD|0.00|-3.90|0.00|-1.40|-2.50|0.00|-3.90',
    ]);
    expect(await table('Entries', period)).toContain(
      `${DAY} 15:00:00|Commission|CENTS|-2.50|-497.50|USD|F-1`,
    );
    const rows: string[][] = parse(await read(period, 'csv'));
    expect([0, 2, 3].map((row) => rows[row]!.slice(13).join('|'))).toEqual([
      'amount|refExecutionId|fee|feeCurrency|commission|commissionCurrency|closeOut',
      '||-0.4|USD|-2.5|USD|',
      "||'-0.0075 -1|BNB USD|||true",
    ]);
  }
});

test("an average has the instrument's decimals, and a traded price is never rounded", async () => {
  const { account, read, report, table } = await setup();
  await account.trade('CENTS', '1', '50', { executedAt: BEFORE, executionId: 'P-1' });
  await account.trade('CENTS', '2', '49.8', { executedAt: BEFORE, executionId: 'P-2' });
  await account.trade('ACME', '1', '7.00005', { executedAt: BEFORE, executionId: 'P-3' });
  for (const period of PERIODS) {
    const column = async (title: string, index: number) =>
      (await table(title, period)).map((row) => row.split('|')[index]);
    expect(await column('Positions', 3)).toEqual(['Average price', '7.000', '49.87']);
    expect(await column('Trades', 4)).toEqual(['Price', '50.00', '49.80', '7.00005']);
    expect((await report(period)).positions[1]!.closing.averagePrice).toMatch(/^49\.86666666/);
    expect(await read(period, 'page')).not.toMatch(/Commission|close-out/);
    expect(await read(period, 'csv')).toMatch(/^entry,.*,reason,amount\n/);
  }
});

test("the page has the firm's name as text, from the API and from each command", async () => {
  const { accountId, rest, read } = await setup();
  await rest('rests');
  const heading = '<header>Maple &amp; &lt;b&gt;Co&lt;/b&gt;</header>';
  for (const period of PERIODS) expect(await read(period, 'page')).toContain(heading);
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const run = (command: string) =>
    runTekil(
      registerStatement,
      `statement ${command} --account ${accountId} --database-url ${database.url} --format page`.split(' '),
    );
  await run(`day --day ${DAY}`);
  const environment = jest.replaceProperty(process, 'env', { ...process.env, FIRM_NAME: FIRM });
  for (const command of [`day --day ${DAY}`, 'month --month 2026-03', `close-day --day ${DAY} --reason done`])
    await run(command);
  const [plain, ...named] = write.mock.calls.flat();
  environment.restore();
  write.mockRestore();
  expect(plain).toContain('<body>\n<h1>Statement of');
  expect(named).toEqual(Array.from({ length: 3 }, () => expect.stringContaining(heading) as unknown));
});

test.each([' ', 'x'.repeat(201)])("a firm's name that is blank or too long is refused", (FIRM_NAME) => {
  expect(() => loadConfig({ ...process.env, FIRM_NAME })).toThrow(/FIRM_NAME: must/);
});
