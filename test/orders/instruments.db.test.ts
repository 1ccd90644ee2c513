import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { registerHolidays } from '../../src/cli/holidays';
import { registerInstruments } from '../../src/cli/instruments';
import { storeOrder } from '../../src/db/orders/accept-order';
import { allRows } from '../../src/db/pool';
import type { OrderRequest } from '../../src/domain/order';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo } from '../support/orders';
import { aVerdict } from '../support/quote-source';
import { runTekil } from '../support/run-tekil';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

const HEAD = 'symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity';

describe('instruments', () => {
  let database: TestDatabase;
  const folder = mkdtempSync(join(tmpdir(), 'tekil-instruments-'));
  beforeAll(async () => {
    database = await createTestDatabase();
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true });
    await database.drop();
  });

  const run = (...words: readonly string[]) =>
    runTekil(registerInstruments, ['instruments', ...words, '--database-url', database.url]);
  const tekil = async (...words: readonly string[]): Promise<string> => (await run(...words)).out;
  const importLines = (...lines: readonly string[]): Promise<string> => {
    const file = join(folder, 'instruments.csv');
    writeFileSync(file, [HEAD, ...lines].join('\r\n'));
    return tekil('import', file);
  };
  const submit = async (change: Partial<OrderRequest>): Promise<unknown> => {
    const { answer } = await storeOrder(database.pool, anOrderCommand(change), {});
    return JSON.parse(answer?.body ?? '') as unknown;
  };

  test('are not needed: without any, every symbol is accepted', async () => {
    expect(await submit({ symbol: 'ANY' })).toMatchObject({ status: 'PENDING_NEW' });
  });

  test('decide which orders are possible', async () => {
    expect(await importLines('EURUSDm,EUR,USD,0.01,0.00001,0.01,50', 'US30_cash,US30,USD,1,0.5,1,100')).toBe(
      'imported 2 instruments',
    );
    const symbol = 'EURUSDm';
    expect(await submit({ symbol, quantity: '0.03', type: 'limit', limitPrice: '1.08451' })).toMatchObject({
      status: 'PENDING_NEW',
    });
    const refusals: readonly [Partial<OrderRequest>, string][] = [
      [{ symbol, quantity: '0.015' }, 'quantity must be a multiple of 0.01'],
      [{ symbol, quantity: '50.01' }, 'quantity must be at most 50'],
      [{ symbol: 'US30_cash', quantity: '0.5' }, 'quantity must be a multiple of 1'],
      [{ symbol, type: 'limit', limitPrice: '1.084515' }, 'limitPrice must be a multiple of 0.00001'],
      [{ symbol: 'EURUSD' }, "this symbol can't be traded; did you mean EURUSDm?"],
      [{ symbol: 'XAUUSD' }, "this symbol can't be traded"],
    ];
    for (const [change, detail] of refusals)
      expect(await submit(change)).toMatchObject({ code: 'INVALID_FOR_SYMBOL', detail });
  });

  test('say at their import that a file without the column stopOrders allows no stop loss', async () => {
    const file = join(folder, 'instruments.csv');
    await tekil('remove', 'US30_cash');
    const { err } = await run('import', file);
    expect(err).toContain('refuse stop orders and stop losses, because the file has no column stopOrders');
    expect((await run('import', file)).err).not.toContain('stop orders');
  });

  test('explain an order without a quote if its symbol is misspelt', async () => {
    const submitUnquoted = async (symbol: string, accountId = 'acme'): Promise<unknown> => {
      const evidence = aVerdict(symbol, { verdict: 'closed', code: 'NO_QUOTE' });
      const refusal = { code: 'NO_QUOTE', detail: 'no quote', facts: { quote: evidence } } as const;
      const { answer } = await storeOrder(database.pool, anOrderCommand({ accountId, symbol }), {
        evidence,
        refusal,
      });
      return JSON.parse(answer?.body ?? '') as unknown;
    };
    expect(await submitUnquoted('us30_cash')).toMatchObject({
      ...{ code: 'INVALID_FOR_SYMBOL', rule: 'symbol', quote: { code: 'NO_QUOTE' } },
      detail: "this symbol can't be traded; did you mean US30_cash?",
    });
    expect(await submitUnquoted('US30_cash')).toMatchObject({ code: 'NO_QUOTE', detail: 'no quote' });
    // Samples refuse nothing, and a position can be closed without an instrument.
    await database.pool.query('update instruments set is_sample = true');
    expect(await submitUnquoted('us30_cash')).toMatchObject({
      code: 'NO_QUOTE',
      detail: 'no quote; did you mean US30_cash?',
    });
    const held = await anAcceptedOrder(database.pool, { accountId: 'holder', symbol: 'ANY' });
    await applyTo(database.pool, held, anExecutionOf(held, 'FILL'));
    await database.pool.query('update instruments set is_sample = false');
    expect(await submitUnquoted('ANY', 'holder')).toMatchObject({ code: 'NO_QUOTE' });
    expect(await submitUnquoted('ANY')).toMatchObject({ code: 'INVALID_FOR_SYMBOL' });
  });

  test('do not change a refusal that has nothing to do with the quote', async () => {
    const refusal = { code: 'ABANDONED', detail: 'a test' } as const;
    const { result } = await storeOrder(database.pool, anOrderCommand({ symbol: 'XAUUSD' }), { refusal });
    expect(result).toMatchObject({ code: 'ABANDONED' });
  });

  test('can only be traded during their trading hours', async () => {
    const day = new Intl.DateTimeFormat('en-GB', { weekday: 'short', timeZone: 'UTC' });
    const today = day.format(Date.now());
    const other = day.format(Date.now() + 3 * 86_400_000);
    const head = `${HEAD},tradingHours,timeZone`;
    const file = join(folder, 'hours.csv');
    const line = (symbol: string, weekday: string) =>
      `${symbol},EUR,USD,1,0.1,1,100,${weekday} 00:00-${weekday} 24:00,UTC`;
    writeFileSync(file, [head, line('OPEN', today), line('CLOSED', other)].join('\n'));
    await tekil('import', file);
    expect(await submit({ symbol: 'OPEN' })).toMatchObject({ status: 'PENDING_NEW' });
    expect(await submit({ symbol: 'OPEN', quantity: '101' })).toMatchObject({ rule: 'maxQuantity' });
    expect(await submit({ symbol: 'CLOSED' })).toMatchObject({
      code: 'INVALID_FOR_SYMBOL',
      detail: `the symbol can be traded ${other} 00:00-${other} 24:00 UTC`,
    });
  });

  test('are closed on holidays, and shorter on some days', async () => {
    const file = join(folder, 'nyse.csv');
    writeFileSync(
      file,
      `${HEAD},tradingHours,timeZone,calendar\nAAPL,AAPL,USD,1,0.01,1,100,Mon 09:30-Fri 16:00,America/New_York,NYSE`,
    );
    await tekil('import', file);
    const days = ['calendar,date,tradingHours', 'NYSE,2026-12-24,09:30-13:00', 'NYSE,2026-12-25,'];
    writeFileSync(file, days.join('\n'));
    const holidays = (...words: readonly string[]) =>
      runTekil(registerHolidays, ['holidays', ...words, '--database-url', database.url]);
    expect(await holidays('import', file)).toMatchObject({ out: 'imported 2 days' });
    expect(await holidays('list')).toMatchObject({ out: days.join('\n') });
    const closedAt = (time: string) =>
      allRows(database.pool, { text: `select * from closed_hours('AAPL', $1)`, values: [time] });
    expect(await closedAt('2026-12-23T18:30:00Z')).toEqual([]);
    expect(await closedAt('2026-12-24T17:59:00Z')).toEqual([]);
    expect(await closedAt('2026-12-24T18:00:00Z')).toEqual([
      { rule: 'tradingHours', expected: '09:30-13:00 on 2026-12-24 America/New_York' },
    ]);
    expect(await closedAt('2026-12-25T15:00:00Z')).toEqual([
      { rule: 'holiday', expected: 'on 2026-12-25 America/New_York' },
    ]);
    expect(await closedAt('2026-12-26T15:00:00Z')).toMatchObject([{ rule: 'tradingHours' }]);
    for (const empty of ['', 'calendar,date\n']) {
      writeFileSync(file, empty);
      await expect(holidays('import', file)).rejects.toThrow('it has no rows to import');
    }
    writeFileSync(file, 'calendar,date\nnyse,2027-01-01');
    expect((await holidays('import', file)).err).toMatch(
      /no instrument follows the calendar nyse.*did you mean NYSE/,
    );
  });

  test.each([
    ['Asia/Kolkata', '03:30'],
    ['Etc/UTC', '09:00'],
    ['US/Eastern', '13:00'],
    ['us/eastern', '13:00'],
  ])('in %s open at %s UTC', async (zone, time) => {
    const file = join(folder, 'zone.csv');
    writeFileSync(file, `${HEAD},tradingHours,timeZone\nZONED,EUR,USD,1,1,1,9,Mon 09:00-09:01,${zone}`);
    await tekil('import', file);
    const text = `select * from closed_hours('ZONED', '2026-03-16T${time}Z')`;
    expect(await allRows(database.pool, { text })).toEqual([]);
    await tekil('remove', 'ZONED');
  });

  test('that are missing are named if there are positions or open orders, and can be removed', async () => {
    await submit({ symbol: 'ANY' });
    const { err } = await run('remove', 'AAPL');
    expect(err).toMatch(/^warning: there are positions or open orders in ANY, which/);
    const symbols = (await tekil('list'))
      .split('\n')
      .slice(1)
      .map((line) => line.split(',')[0] ?? '');
    expect(await run('remove', ...symbols)).toEqual({
      out: `removed ${symbols.toSorted().join(', ')}`,
      err: '',
      exitCode: 0,
    });
    await expect(run('remove', 'AAPL')).rejects.toThrow('there is no instrument AAPL');
    expect(await submit({ symbol: 'OTHER' })).toMatchObject({ status: 'PENDING_NEW' });
  });

  test('are imported completely or not at all, and can be listed', async () => {
    await importLines('XAUUSD#,XAU,USD,0.01,0.01,0.01,10.0');
    const broken = importLines('XAUUSD#,XAU,USD,0.01,0.01,0.01,20', 'NEW,XAU,usd,0,0.01,0.01,20');
    await expect(broken).rejects.toThrow(
      /line 3: quoteCurrency must be 2 to 10 upper-case letters or digits, such as "USD"\nline 3: lotSize must be above zero/,
    );
    const lines = (await tekil('list')).split('\n');
    expect(lines[0]).toBe(`${HEAD},tradingHours,timeZone,venueSymbol,calendar,stopOrders`);
    expect(lines).toContain('XAUUSD#,XAU,USD,0.01,0.01,0.01,10,,,,,');
  });

  test('lose their stop orders with a warning if the file lacks the column', async () => {
    const file = join(folder, 'stops.csv');
    const warningsOf = async (head: string, ...rows: readonly (readonly string[])[]) => {
      const lines = rows.map(([symbol, ...stops]) => [symbol, 'EUR,USD,1,0.1,1,100', ...stops].join(','));
      writeFileSync(file, [head, ...lines].join('\n'));
      const { out, err, exitCode } = await run('import', file);
      expect([out, exitCode]).toEqual([`imported ${rows.length} instruments`, 0]);
      return err.split('\n').filter((line) => /^warning: .*stop orders/.test(line));
    };
    const withColumn = `${HEAD},stopOrders`;
    await warningsOf(withColumn, ['LOST', 'stop'], ['KEPT', 'stop'], ['EMPTIED', 'stop']);
    expect(await warningsOf(withColumn, ['EMPTIED', ''])).toEqual([]);
    expect(await warningsOf(HEAD, ['LOST'], ['EMPTIED'], ['ADDED'])).toEqual([
      expect.stringMatching(/^warning: stop orders are now off for LOST, because .* no column stopOrders/),
    ]);
    expect(await warningsOf(HEAD, ['LOST'])).toEqual([]);
  });
});
