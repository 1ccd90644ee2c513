import { registerBalances } from '../../src/cli/balances';
import { registerInstruments } from '../../src/cli/instruments';
import { registerTrading } from '../../src/cli/trading';
import { Tekil } from '../../src/client/tekil';
import { closeDay, findDayReport } from '../../src/db/reconciliation/day-reports';
import { importInstruments } from '../../src/db/trading/instruments';
import { dayReportCsv, dayReportPage } from '../../src/http/reconciliation/day-report-formats';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { fixReportTime } from '../support/report-time';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase } from '../support/test-database';
import { anInstrument, FundedAccount, openMarket } from './funded-account';

fixReportTime('2026-03-14T09:26:53Z');

let api: HttpApi;
let url: string;
beforeAll(async () => {
  const database = await createTestDatabase();
  ({ url } = database);
  api = await startHttpApi({}, database);
});
afterAll(() => api.stop());

const run = (register: typeof registerBalances, words: string) =>
  runTekil(register, [...words.split(' '), '--database-url', url]);

async function setup(symbol: string) {
  const account = await FundedAccount.open(api.deps.pool);
  const { accountId } = account;
  const [client, observer] = [await api.client(accountId), await api.client('desk', 'observer')];
  await account.trade(symbol, '2', '4.1');
  const { fill } = await account.trade(symbol, '-2', '4.35');
  const get = async (path: string) =>
    (await (path.startsWith('operator') ? observer : client).get(`/v1/${path}`)).json;
  const report = (day: string) => findDayReport(api.pool, { accountId, day }, api.deps.tradingDayEnd);
  return { account, accountId, fill, get, report, apiKey: client.key };
}

test('an installation that sets no terms has no money in any answer', async () => {
  await importInstruments(api.pool, [anInstrument('PLAIN')], TESTER);
  const { get, report } = await setup('PLAIN');
  const day = await report('2026-03-14');
  const answers = [
    ...(await Promise.all(['positions', 'operator/instruments', 'operator/trading-rules'].map(get))),
    ...[day, dayReportCsv(day), dayReportPage(day), await run(registerInstruments, 'instruments list')],
  ];
  expect(JSON.stringify(answers)).not.toMatch(/multiplier|settlement|funds|reserve|balance|amount/i);
  expect(await get('positions/PLAIN')).toMatchObject({ realisedProfit: '0.5' });
  expect(await get('balances')).toEqual({ balances: [], nextCursor: null });
});

describe('with terms', () => {
  beforeAll(() => openMarket(api.deps.pool));

  test('every profit includes the multiplier', async () => {
    const { accountId, fill, get } = await setup('CALL');
    for (const path of [
      ...[
        'positions',
        'positions?day=2026-03-14&by=trade',
        'positions?at=9000-01-01T00:00:00Z',
        'positions/CALL',
      ],
      ...['positions/CALL/history', 'profits', 'profits?by=trade&to=2026-03-14', 'balances'],
      `orders/${fill.clientOrderId}/events`,
      `operator/positions?accountId=${accountId}`,
      `operator/profits?accountId=${accountId}&from=2020-01-01T00:00:00Z`,
      `operator/profits?accountId=${accountId}&from=2020-01-01T00:00:00Z&by=trade`,
      `operator/days/${accountId}/2026-03-14`,
    ]) {
      const profits = JSON.stringify(await get(path)).match(/(?<="realisedProfit":")(?!0")[^"]+/g);
      expect([path, ...new Set(profits)]).toEqual([path, '50']);
    }
  });

  test('balances and entries are paged, and a client sees only its own', async () => {
    const { account, accountId, fill, get } = await setup('CALL');
    await account.report('-2.69');
    await account.report('3', { kind: 'DIVIDEND' });
    await account.report('-0.0075', { currency: 'BNB' });
    await account.accepted({ symbol: 'ACME', quantity: '2' });
    const funds = { balance: '50.31', reserved: '8.7', available: '41.61' };
    const profit = { realisedProfit: '50', fees: '-2.69', income: '3', netProfit: '50.31' };
    const secondPage = async (path: string) =>
      get(`${path}&cursor=${String((await get(path))['nextCursor'])}`);
    for (const path of ['balances?limit=1', `operator/balances?accountId=${accountId}&limit=1`])
      expect(await secondPage(path)).toEqual({
        balances: [{ accountId, currency: 'USD', ...funds, ...profit }],
        nextCursor: null,
      });
    for (const path of ['balances', `operator/balances/${accountId}`]) {
      expect(await secondPage(`${path}/USD/entries?limit=2`)).toMatchObject({
        entries: [
          { sequence: 2, amount: '870', balance: '50', reference: fill.executionId },
          { amount: '-820' },
        ],
        nextCursor: null,
      });
      expect(await get(`${path}/usd/entries`)).toMatchObject({ errors: [{ field: 'currency' }] });
      expect(await get(`${path}/USD/entries?cursor=x`)).toMatchObject({ errors: [{ field: 'cursor' }] });
    }
  });

  test('tekil/client reads balances and entries', async () => {
    const { apiKey } = await setup('CALL');
    const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey });
    const balances: string[] = [];
    for (const list of [tekil.balances(), tekil.entries('USD')])
      for await (const { balance } of list) balances.push(balance);
    expect(balances).toEqual(['50', '50', '-820']);
  });

  test('the command line shows balances, entries, terms and the cash check', async () => {
    const { accountId } = await setup('CALL');
    const own = `--account ${accountId}`;
    expect((await run(registerBalances, `balances list ${own}`)).out).toContain(
      `netProfit\n${accountId},USD,50,0,50,50,0,0,50`,
    );
    const { out } = await run(registerBalances, `balances entries ${own} --currency USD --json`);
    expect(JSON.parse(out)).toMatchObject([{ amount: '870' }, { amount: '-820' }]);
    expect((await run(registerInstruments, 'instruments list')).out).toMatch(/^ES,.*,50,profit,2$/m);
    const set = `trading set ${own} --gate-url http://127.0.0.1:${api.port} --reason agreed --funds`;
    const checked = await run(registerTrading, `${set} cash --reserve-percent 1.50`);
    expect(checked.out).toContain('funds cash  reservePercent 1.5');
    expect(checked.err).toContain('refuses orders in ES');
    expect((await run(registerTrading, `${set} none`)).out).not.toContain('funds');
  });

  test('a closed day keeps its balance, and a late fee is in the next report only', async () => {
    const { account, accountId, report } = await setup('CALL');
    const close = (day: string) => closeDay(api.pool, { accountId, day }, api.deps.tradingDayEnd, TESTER);
    await account.report('-1');
    await account.report('-2.5', { kind: 'FINANCING', occurredAt: '2026-03-15T09:00:00Z' });
    await close('2026-03-14');
    await account.report('-0.2');
    await close('2026-03-15');
    const days = await Promise.all(['2026-03-14', '2026-03-15', '2026-03-16'].map(report));
    expect(days.flatMap(({ balances }) => balances)).toMatchObject([
      { opening: '0', closing: '49', realisedProfit: '50', fees: '-1', income: '0', netProfit: '49' },
      {
        opening: '49',
        closing: '46.3',
        realisedProfit: '0',
        fees: '-0.2',
        income: '-2.5',
        netProfit: '-2.7',
      },
      { opening: '46.3', closing: '46.3', entries: [] },
    ]);
    expect(dayReportCsv(days[1]!)).toMatch(/^CASH_FINANCING,.*,USD,.*,-2.5\nCASH_CLOSING,.*,46.3$/m);
    expect(dayReportPage(days[1]!)).toMatch(/Net P&amp;L.*>-2.7/);
  });
});
