import { Readable } from 'node:stream';
import { registerFirm } from '../../src/cli/firm';
import { registerStatement } from '../../src/cli/statement';
import type { DayReport } from '../../src/contracts/day-report';
import { printedReport } from '../../src/contracts/printed-report';
import { judgeLevels } from '../../src/db/margin/levels';
import { chargeAccount } from '../../src/db/money/charges';
import { setSchedule } from '../../src/db/money/commission-schedules';
import { nameAccount } from '../../src/db/operators/accounts';
import { firstRow } from '../../src/db/pool';
import { listFeesInKind } from '../../src/db/positions/fees-in-kind';
import { findDayReport } from '../../src/db/reconciliation/day-reports';
import { listDifferences } from '../../src/db/reconciliation/differences';
import { importInstruments } from '../../src/db/trading/instruments';
import { decimal, decimalText } from '../../src/domain/decimal';
import { samplePage } from '../../src/services/tasks/margin-prices';
import { SAMPLING } from '../margin/market';
import { anInstrument, FULL, PROFIT } from '../money/funded-account';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { importStatement } from '../reconciliation/import-statement';
import { aVerdict } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';
import { aCharge } from '../money/transfers';
import { at, Broker, MON, TUE, WED, tradingDayEnd, type Client } from './broker';

const PRICES = { EURUSD: '1.09', UK100: '8000', GBPUSD: '1.25' };

let api: HttpApi;
let broker: Broker;

async function open(firstDay = MON): Promise<void> {
  api = await startHttpApi();
  broker = await Broker.open(api.pool, firstDay);
}

const tekil = (register: typeof registerFirm, line: string) =>
  runTekil(register, [...line.split(' '), '--database-url', api.pool.options.connectionString!]);
const reportOf = ({ accountId }: Client, day = TUE) =>
  findDayReport(api.pool, { accountId, day }, tradingDayEnd);
const runningBalances = ({ balances }: DayReport) =>
  balances?.at(-1)?.entries.map((each) => each.runningBalance);

/** It comes after the trades, so that they need no quotes. */
async function setMargin(
  { accountId }: Client,
  currency = 'USD',
  marginPrice?: string,
  floor?: string,
): Promise<void> {
  await api.pool.query(
    `insert into trading_rules (account_id, symbol, state, reason, changed_by, margin_currency, margin_price, min_margin_rate)
     values ($1, '', 'ACTIVE', 'a test', 'ann', $2, $3, $4)`,
    [accountId, currency, marginPrice, floor],
  );
}

async function aClient(day = TUE): Promise<Client> {
  const client = await broker.client();
  await client.trade('EURUSD', '100000', '1.1', at(day));
  await client.trade('UK100', '10', '8100', at(day));
  return client;
}

function table(report: DayReport, title: string): string[] {
  const { tables } = printedReport(report, { tickSizeOf: () => undefined });
  const { columns, rows } = tables.find((each) => each.title === title)!;
  return [columns.map(({ name }) => name), ...rows].map((row) => row.join('|'));
}

describe('after a night with two swaps and a conversion', () => {
  let client: Client;
  beforeAll(async () => {
    await open();
    client = await aClient();
    await setMargin(client);
    await broker.night(TUE, PRICES);
  });
  afterAll(() => api.stop());

  test('the client fetches its statement with its own key, in each format', async () => {
    const own = await api.client(client.accountId, 'read');
    const report = (await own.get(`/v1/days/${TUE}`)).json as DayReport;
    expect(report.valuation).toEqual({
      currency: 'USD',
      balance: '9973.52',
      unrealisedProfit: '-2250',
      equity: '7723.52',
      initialMargin: '8629.7',
      freeMargin: '-906.18',
    });
    expect(runningBalances(report)).toEqual(['9992.8', '9973.62', '9973.52']);
    expect(table(report, 'Closing exchange rates')).toEqual(['Symbol|Price', 'GBPUSD|1.25']);
    expect(table(report, 'Summary')).toEqual([
      'Balance|Open P&L|Equity|Margin|Free margin|Currency',
      '9,973.52|-2,250.00|7,723.52|8,629.70|-906.18|USD',
    ]);
    expect(table(report, 'Positions').slice(1)).toEqual([
      'EURUSD|0|100,000|1.1|1.09|-1,000.00|0.00|USD|-7.2 points, 1 day',
      'UK100|0|10|8,100|8,000|-1,000.00|0.00|GBP|-7 % a year, 1 day',
    ]);
    expect(table(report, 'Balances')).toEqual([
      'Currency|Opening|Closing|Gross P&L|Fees|Swaps|Other income|Net P&L',
      'GBP|0.00|0.00|0.00|0.00|-15.34|0.00|-15.34',
      'USD|10,000.00|9,973.52|0.00|-0.10|-7.20|0.00|-7.30',
    ]);
    expect(table(report, 'From opening to closing')).toEqual([
      'Currency|Opening|Net P&L|Conversions|Closing',
      'GBP|0.00|-15.34|15.34|0.00',
      'USD|10,000.00|-7.30|-19.18|9,973.52',
    ]);
    expect(table(report, 'Entries').slice(3)).toEqual([
      `${TUE} 21:59:59|Swap|EURUSD|-7.20|9,992.80|USD`,
      `${TUE} 21:59:59|Conversion|GBPUSD|-19.18|9,973.62|USD`,
      `${TUE} 21:59:59|Conversion fee|GBPUSD|-0.10|9,973.52|USD`,
    ]);
    await nameAccount(api.pool, { accountId: client.accountId, displayName: '<b>Oak</b> & Co' }, TESTER);
    const { body: page } = await own.get(`/v1/days/${TUE}?format=page`);
    expect(page).toContain('<p>&lt;b&gt;Oak&lt;/b&gt; &amp; Co</p>');
    expect(/<h2>(\w+)/.exec(page)?.[1]).toBe('Summary');
    expect(page).toContain(report.trades[0]!.executionId);
    const { body: csv } = await own.get(`/v1/days/${TUE}?format=csv`);
    expect(csv).toMatch(/^CLOSING,.*,1\.09,-1000,-7\.2,points,1$/m);
    expect(csv).toMatch(/^CASH_FINANCING,.*,-7\.2,+9992\.8,Swap,/m);
    expect(csv).toMatch(/^EQUITY,.*,USD,.*,7723\.52,/m);
    expect((await (await api.client()).get(`/v1/days/${TUE}`)).json).toMatchObject({ positions: [] });
  });

  test.each([at(TUE, '13:00'), at(WED)])(
    "a venue's balance of %s is compared without the firm's entries",
    async (time) => {
      const { accountId } = client;
      const { source } = (await reportOf(client)).trades[0]!;
      const breaksAt = async (amount: string) => {
        const lines = () => Readable.from([{ balance: { amount, at: time }, place: 'line 1' }]);
        const format = { compareMoney: true, currency: 'USD' };
        await importStatement(api.pool, {
          source,
          name: amount,
          importedBy: 'ann',
          accounts: [accountId],
          format,
          lines,
        });
        return (await listDifferences(api.pool, { closed: false, limit: 9 })).map(
          ({ ours }) => ours?.quantity,
        );
      };
      expect([await breaksAt('9990'), await breaksAt('10000')]).toEqual([['10000'], []]);
    },
  );

  test('the firm sees what it has earned and converted', async () => {
    expect((await tekil(registerFirm, `firm income --from ${MON} --to ${WED}`)).out.split('\n')).toEqual([
      'day,currency,commissions,swaps,conversionFees,charges,total',
      `${TUE},GBP,0,15.34,0,0,15.34`,
      `${TUE},USD,0,7.2,0.1,0,7.3`,
    ]);
    expect((await tekil(registerFirm, 'firm exposure')).out).toMatch(/^GBP .* -15\.34\nUSD .* 19\.18$/m);
  });

  test('a charge counts once, and leaves the valuation of the day as it is', async () => {
    const { valuation } = await reportOf(client);
    const charge = async (debit: string) =>
      (await chargeAccount(api.pool, aCharge({ accountId: client.accountId, debit }), 'ann', 0)).kind;
    expect([await charge('15'), await charge('15'), await charge('16')]).toEqual([
      'booked',
      'booked',
      'reused',
    ]);
    expect([await client.balances(), (await reportOf(client)).valuation]).toEqual([
      { USD: '9958.52' },
      valuation,
    ]);
  });
});

describe('at the end of a month', () => {
  const [FIRST, LAST] = ['2026-03-30', '2026-03-31'];
  beforeEach(() => open(FIRST));
  afterEach(() => api.stop());

  test("a closed statement outlasts what is late, the month adds up, and neither shows the firm's notes", async () => {
    await setSchedule(api.pool, { minimum: '2', currency: 'USD', reason: 'a test' }, 'ann');
    const client = await aClient(FIRST);
    await client.adjust({ kind: 'TRANSFER', symbol: 'ACME', quantity: '-1', price: '9', at: at(FIRST) });
    await broker.night(FIRST, { ...PRICES, ACME: '9' });
    const first = await client.close(FIRST);
    const own = await api.client(client.accountId, 'read');
    const texts = (path: string) =>
      Promise.all(
        ['json', 'csv', 'page'].map(async (format) => (await own.get(`/v1/${path}?format=${format}`)).body),
      );
    const before = await texts(`days/${FIRST}`);
    await client.trade('EURUSD', '50000', '1.1', at(FIRST));
    await broker.givePrices(FIRST, { UK100: '8050' });
    await broker.night(LAST, { ...PRICES, ACME: '9' });
    const last = await client.close(LAST);
    expect(await texts(`days/${FIRST}`)).toEqual(before);
    expect(last.balances?.map(({ opening }) => opening)).toEqual(
      first.balances?.map(({ closing }) => closing),
    );

    const month = (await own.get('/v1/months/2026-03')).json as DayReport;
    expect(month).toMatchObject({
      valuation: last.valuation!,
      balances: [{ swaps: '-30.78' }, { swaps: '-21.6' }],
      changes: [{ symbol: 'ACME' }],
    });
    expect(runningBalances(month)).toEqual([first, last].flatMap(runningBalances));
    const shown = [...before, ...(await texts('months/2026-03'))].join();
    expect(shown).not.toMatch(/a test|Closed by|"(by|reason|open|broker)"/);

    expect(
      (await tekil(registerFirm, `firm income --from ${FIRST} --to ${LAST}`)).out.split('\n').slice(1),
    ).toEqual([
      `${FIRST},GBP,0,15.44,0,0,15.44`,
      `${FIRST},USD,6,10.8,0.1,0,16.9`,
      `${LAST},GBP,0,15.34,0,0,15.34`,
      `${LAST},USD,0,10.8,0.1,0,10.9`,
    ]);
  });

  test('an account whose swap waits keeps no other from being closed', async () => {
    const [waiting, other] = [await broker.client(), await broker.client()].toSorted((a, b) =>
      a.accountId < b.accountId ? -1 : 1,
    ) as [Client, Client];
    await waiting.trade('US500', '10', '5000', at(FIRST));
    await other.trade('EURUSD', '1000', '1.1', at(FIRST));
    await broker.night(FIRST);
    expect(
      await tekil(registerStatement, `statement close-day --all-accounts --day ${FIRST} --reason done`),
    ).toEqual({
      out: `closed ${FIRST} of ${other.accountId}`,
      err: expect.stringMatching(`${waiting.accountId} is not closed: .* US500`) as string,
      exitCode: 1,
    });
    expect(await reportOf(other, FIRST)).toMatchObject({
      valuation: { equity: null, missing: 'the closing price of EURUSD' },
      positions: [{ closingPrice: null, unrealisedProfit: null }],
    });
  });
});

describe('with all kinds of instruments', () => {
  const CLOSE = {
    ...PRICES,
    USDJPY: '153.517',
    BTCUSD: '60000',
    SHARE: '41.5',
    OIL: '-3',
    SMI: '100',
    BARE: '7',
  };
  beforeAll(async () => {
    await open(TUE);
    const instruments = [
      anInstrument('SHARE', { ...FULL, quoteCurrency: 'JPY', multiplier: '100' }),
      anInstrument('OIL', { ...PROFIT, multiplier: '50', marginRate: '0.1', minMargin: '40' }),
      anInstrument('SMI', { ...PROFIT, quoteCurrency: 'CHF', marginRate: '0.1' }),
      anInstrument('BARE', PROFIT),
    ];
    await importInstruments(api.pool, instruments, TESTER);
    await broker.endDay(TUE, CLOSE);
  });
  afterAll(() => api.stop());

  const SEVERAL = 'EURUSD 1000 1.1, USDJPY -3000 154.114, UK100 2 7900, OIL 1 20, SHARE 3 40, BTCUSD 1 59000';
  test.each<[string, string, string | undefined]>([
    [SEVERAL, 'USD', undefined],
    [SEVERAL, 'USD higher 0.2', undefined],
    [SEVERAL, '', undefined],
    ['EURUSD -1000 1.1, EUR 77', 'EUR', undefined],
    ['CHF 5', 'USD', undefined],
    ['BARE 1 6', '', undefined],
    ['CHF 5', '', 'an instrument that pairs CHF with USD'],
    ['SMI 1 90', 'USD', 'an instrument that pairs CHF with USD'],
    ['SMI 1 90, SMI -1 80', 'USD', 'an instrument that pairs CHF with USD'],
    ['BARE 1 6', 'USD', 'the margin rate of BARE'],
    ['US500 1 5000', 'USD', 'the closing price of US500'],
  ])('%s with the margin "%s" has the figures of value_account', async (holdings, margin, missing) => {
    const client = await broker.client('unchecked');
    for (const [name, amount, price] of holdings.split(', ').map((each) => each.split(' ')))
      await (price === undefined
        ? client.deposit(amount!, name!, at(TUE))
        : client.trade(name!, amount!, price, at(TUE)));
    if (margin !== '') await setMargin(client, ...margin.split(' '));
    const live = await firstRow<object>(api.pool, {
      text: `
        select currency, trim_scale(equity)::text as equity, trim_scale(initial_margin)::text as "initialMargin"
        from value_account($1, false, prices => $2)`,
      values: [
        client.accountId,
        Object.fromEntries(Object.entries(CLOSE).map(([symbol, price]) => [symbol, { price }])),
      ],
    });
    const valuation = (await reportOf(client)).valuation!;
    const { balance, positionCost = '0', unrealisedProfit } = valuation;
    const sum = balance && decimalText(decimal(balance).plus(positionCost).plus(unrealisedProfit!));
    expect(valuation).toMatchObject(live!);
    expect([valuation.missing, valuation.equity]).toEqual([missing, sum]);
  });

  test('converted coins are no fee that a later position has to pay', async () => {
    const client = await broker.client();
    await client.deposit('1', 'BTC', at(TUE));
    await broker.run(client.accountId);
    expect(await client.balances()).toEqual({ USD: '69700' });
    expect(
      await listFeesInKind(api.pool, { accountId: client.accountId, symbol: 'BTCUSD', at: at(WED) }),
    ).toEqual([]);
  });

  test("the exposure has each venue's share of a position, and the debts of margin accounts", async () => {
    const [long, short] = [await broker.client(), await broker.client()];
    await long.trade('ACME', '100', '400', at(WED));
    await short.trade('ACME', '-30', '400', at(WED));
    await api.pool.query(`insert into venues (name) values ('second')`);
    await api.pool.query(`insert into venue_positions values ($1, 'ACME', 'second', 120)`, [long.accountId]);
    await setMargin(long);
    for (const second of [0, 1, 2]) {
      const quote = {
        ...aVerdict('ACME'),
        bid: 250,
        ask: 250,
        decidedAt: new Date(Date.now() + second * 1_000).toISOString(),
      };
      await samplePage(api.pool, ['ACME'], () => Promise.resolve(new Map([['ACME', quote]])), SAMPLING);
    }
    await judgeLevels(api.pool);
    const observer = await api.client('desk', 'observer');
    const { json } = await observer.get('/v1/operator/exposure');
    expect((json['symbols'] as object[]).slice(0, 2)).toEqual([
      {
        symbol: 'ACME',
        venue: 'main',
        long: '0',
        short: '50',
        net: '-50',
        notional: '-12500',
        currency: 'USD',
      },
      {
        symbol: 'ACME',
        venue: 'second',
        long: '120',
        short: '0',
        net: '120',
        notional: '30000',
        currency: 'USD',
      },
    ]);
    expect(json['currencies']).toContainEqual(
      expect.objectContaining({ currency: 'USD', negativeEquities: '-5000' }),
    );
    await api.pool.query('delete from margin_prices');
    expect((await observer.get('/v1/operator/exposure')).json['unvaluedAccounts']).toBe(
      Number(json['unvaluedAccounts']) + [long, short].length,
    );
  });
});
