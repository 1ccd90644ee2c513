import { randomUUID } from 'node:crypto';
import type { StatementTrade, TradeEntry } from '../../src/contracts/statement-lines';
import { firstRow } from '../../src/db/pool';
import { recheckDifferences } from '../../src/db/reconciliation/compare-statements';
import { decideDifference } from '../../src/db/reconciliation/differences';
import { changeInstrumentNames } from '../../src/db/trading/instrument-names';
import { inTransaction } from '../../src/db/transaction';
import type { Execution } from '../../src/domain/execution';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo, keyOf } from '../support/orders';
import { countLockWaits } from '../support/test-database';
import { waitFor } from '../support/wait-for';
import {
  adoptByTwo,
  database,
  importLines,
  loseAdoption,
  openDifferences,
  PERIOD,
  recheck,
  withdrawByTwo,
} from './statements';

/** Some seconds after 14:31. */
const at = (seconds: number): string =>
  new Date(Date.parse('2026-03-16T14:31:00Z') + seconds * 1_000).toISOString().replace(/\.?0*Z/, 'Z');

async function setup(quantity = '100') {
  const source = randomUUID();
  const order = await anAcceptedOrder(database.pool, { quantity });
  const key = keyOf(order);
  const content = {
    accountId: key.accountId,
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '10',
    price: '1.1',
  } as const;
  const fill = (seconds: number, change: Partial<Execution> = {}) =>
    applyTo(
      database.pool,
      order,
      anExecutionOf(order, 'FILL', {
        ...content,
        source,
        executionId: `F${seconds}`,
        executedAt: at(seconds),
        ...change,
      }),
    );
  const line = (seconds: number, change: Partial<StatementTrade> = {}): TradeEntry => ({
    trade: { ...content, executedAt: at(seconds), busted: false, ...change },
  });
  return {
    ...{ source, order, key, fill, line },
    state: (times: readonly number[], period = {}) =>
      importLines(
        source,
        times.map((time) => line(time)),
        period,
      ),
    open: async () =>
      (await recheck(source))
        .map(
          ({ kind, executionId, theirs, ours }) =>
            `${kind} ${ours === null ? theirs?.executedAt?.slice(17, 19) : executionId}`,
        )
        .toSorted(),
    latest: async () => (await recheck(source)).findLast(({ kind }) => kind === 'MISSING_HERE')!,
    held: async () => {
      const row = await firstRow<{ position: string; filled: string }>(database.pool, {
        text: `select trim_scale(p.quantity) as position, trim_scale(cumulative_quantity) as filled
               from positions p join orders using (account_id) where account_id = $1`,
        values: [key.accountId],
      });
      expect(row?.filled).toBe(row?.position);
      return row?.position;
    },
  };
}

describe('trades without an execution id', () => {
  test.each<[string, number[], number[], string[]]>([
    ['two equal ones in a second', [5, 5], [5.1, 5.7], []],
    ['one more than fills', [5, 5], [5.1], ['MISSING_HERE 05']],
    ['one fewer than fills', [5], [5.1, 5.7], ['MISSING_THERE F5.7']],
    ['the exact second first', [5, 6], [6.2], ['MISSING_HERE 05']],
    ['a rounded series', [5, 6, 7, 8, 9], [4.6, 5.6, 6.6, 7.6, 8.6], []],
    ['at another time', [5], [15], ['MISSING_HERE 05', 'MISSING_THERE F15']],
    ['with minutes only', [0, 120], [45, 179], []],
  ])('are matched once: %s', async (_, trades, fills, expected) => {
    const { fill, state, open } = await setup();
    for (const time of fills) await fill(time);
    const first = await state(trades, PERIOD);
    expect(await open()).toEqual(expected);
    expect(await state(trades, PERIOD)).toMatchObject({ id: first.id, trades: trades.length });
    expect(await open()).toEqual(expected);
  });

  test('need the same account, symbol, side, quantity and price', async () => {
    const { source, fill, line, open } = await setup();
    await fill(5);
    const changes = [
      { accountId: 'other' },
      { symbol: 'GBPUSD' },
      { side: 'sell' },
      { quantity: '11' },
      { price: '1.2' },
    ] as const;
    await importLines(
      source,
      changes.map((change) => line(5, change)),
      PERIOD,
    );
    expect(await open()).toEqual([...changes.map(() => 'MISSING_HERE 05'), 'MISSING_THERE F5']);
  });

  test('with a date only are matched within their day', async () => {
    const { source, fill, line, open } = await setup();
    for (const time of [5, 86_405]) await fill(time);
    const dated = { ...line(0, { executedAt: '2026-03-16T04:00:00Z' }), isDateOnly: true } as const;
    await importLines(source, [dated, dated]);
    expect(await open()).toEqual(['MISSING_HERE 00']);
  });

  test('that were stored at midnight count once when they are imported again as dates', async () => {
    const { source, key, fill, line, open, latest, held } = await setup();
    const lines = ['10', '7'].map((quantity) => line(0, { quantity, executedAt: '2026-03-16T04:00:00Z' }));
    const dated = lines.map((each) => ({ ...each, isDateOnly: true }) as const);
    const { id } = await importLines(source, lines);
    await adoptByTwo(await latest(), key);
    const adopted = await held();
    await fill(5, { quantity: adopted === '10' ? '7' : '10' });
    expect(await open()).toEqual(['MISSING_HERE 00']);
    expect(await importLines(source, dated)).toMatchObject({ id, trades: 2 });
    expect([await open(), await held()]).toEqual([[], '17']);
  });

  test('count once in overlapping files, and find fills that arrive later', async () => {
    const { fill, state, open } = await setup();
    for (const time of [5, 15.5, 25]) await fill(time);
    await state([5, 15, 15]);
    const { id } = await state([15, 15, 25, 35]);
    expect(await open()).toEqual(['MISSING_HERE 15', 'MISSING_HERE 35']);
    await fill(15.1);
    expect(await open()).toEqual(['MISSING_HERE 35']);
    await withdrawByTwo(id);
    expect(await open()).toEqual([]);
  });

  test.each<[string, number[], number[]]>([
    ['the only row of the first file', [], []],
    ['the first row of the first file', [], [15]],
    ['the only row of a later file', [1], []],
  ])('are replaced by a corrected file until it is withdrawn: %s', async (_, before, after) => {
    const { source, fill, line, state, open } = await setup();
    for (const time of [...before, 5.2, ...after]) await fill(time);
    if (before.length > 0) await state(before);
    await importLines(source, [line(5, { price: '1.5' }), ...after.map((time) => line(time))]);
    const wrong = await open();
    expect(wrong).toContain('MISSING_HERE 05');
    const { id } = await state([5, ...after]);
    expect(await openDifferences(source)).toEqual([]);
    await withdrawByTwo(id);
    expect(await open()).toEqual(wrong);
  });

  test('are replaced by a corrected file that has their ids', async () => {
    const { source, fill, line, open } = await setup();
    await fill(5);
    await importLines(source, [line(5, { price: '1.5' })]);
    await importLines(source, [line(5, { executionId: 'F5' })]);
    expect(await open()).toEqual([]);
  });

  test.each([
    [[1, 5], [5]],
    [[5], [5, 15]],
    [[5], [15]],
  ])('at %j stay if the next file continues at %j', async (first, next) => {
    const { source, line, state, open } = await setup();
    await importLines(
      source,
      first.map((time) => line(time, { price: '1.5' })),
    );
    await state(next);
    expect(await open()).toHaveLength(first.length + next.length);
  });

  test('are compared for another period if a second import names one', async () => {
    const { fill, state, open } = await setup();
    for (const time of [1, 5.2, 5.4]) await fill(time);
    await state([5]);
    expect(await open()).toEqual([]);
    await state([5], { to: at(30) });
    await state([5]);
    expect(await open()).toEqual(['MISSING_THERE F5.4']);
    await state([5], { from: at(0), to: at(5) });
    expect(await open()).toEqual(['MISSING_THERE F1']);
  });

  test('do not take the fill of the file before', async () => {
    const { fill, state, open } = await setup();
    await fill(5.5);
    await state([5]);
    await state([6]);
    expect(await open()).toEqual(['MISSING_HERE 06']);
  });

  test('can be cancelled and booked again, or cancelled by a later file', async () => {
    const { source, fill, line, open } = await setup();
    await fill(5);
    await importLines(source, [line(5, { busted: true }), line(5)]);
    expect(await open()).toEqual([]);
    const later = await importLines(source, [{ ...line(86_401, { busted: true }), isCancellation: true }]);
    expect([later.coversTo, await open()]).toEqual([null, ['BUSTED_THERE F5']]);
  });

  test('with a name that has spaces need that name, and are then translated', async () => {
    const { source, fill, line, open } = await setup();
    await fill(5);
    const lines = [line(5, { symbol: 'FUT 06-26', quantity: '2' })];
    await expect(importLines(source, lines)).rejects.toThrow('values.symbol.FUT 06-26=');
    await changeInstrumentNames(
      database.pool,
      { names: [{ source, name: 'FUT 06-26', symbol: 'EURUSD', unit: '5' }] },
      TESTER,
    );
    await importLines(source, lines, PERIOD);
    expect(await open()).toEqual([]);
  });
});

describe('an adopted trade without an execution id', () => {
  test.each<[string, string, [number, string][], string]>([
    [
      'gives way to the same fill',
      '100',
      [
        [5.3, '10'],
        [5.3, '10'],
      ],
      '10',
    ],
    [
      'gives way to its parts',
      '100',
      [
        [5.1, '3'],
        [5.2, '3'],
        [5.3, '4'],
      ],
      '10',
    ],
    [
      'gives way once',
      '100',
      [
        [5.3, '10'],
        [5.4, '10'],
      ],
      '20',
    ],
    ['stays beside a later fill', '100', [[65, '10']], '20'],
    ['gives way to any fill that would overfill the order', '10', [[3_605, '10']], '10'],
  ])('%s', async (_, ordered, fills, expected) => {
    const { order, key, fill, state, open, latest, held } = await setup(ordered);
    await state([5]);
    const difference = await latest();
    const { adopted } = await adoptByTwo(difference, key);
    expect([await held(), await open()]).toEqual(['10', []]);
    for (const [time, quantity] of fills) await fill(time, { quantity });
    // A retry delivers it to the workflow again, however late.
    expect((await adoptByTwo(difference, key)).adopted).toEqual(adopted);
    await applyTo(database.pool, order, ...adopted!.executions);
    expect(await held()).toBe(expected);
  });

  test('settles its own difference, and not that of an equal trade', async () => {
    const { source, key, fill, state, open, held } = await setup();
    await state([5, 5, 5]);
    await fill(5.1);
    for (const difference of (await recheck(source)).toReversed()) await adoptByTwo(difference, key);
    await fill(5.2);
    await state([5, 5, 5, 15]);
    expect([await held(), await open()]).toEqual(['30', ['MISSING_HERE 15']]);
  });

  test('is missing again if another fill has replaced it', async () => {
    const { source, key, fill, state, latest } = await setup();
    await state([5]);
    await adoptByTwo(await latest(), key);
    await fill(5.2, { price: '1.3' });
    await recheckDifferences(database.pool);
    expect(await openDifferences(source)).toEqual([['MISSING_HERE', expect.stringMatching(/^content-/)]]);
  });

  test('counts once if the report arrives while it is decided', async () => {
    const { key, fill, state, latest, held } = await setup();
    await state([5]);
    const command = { id: (await latest()).id, decision: 'adopt', reason: 'a test', order: key } as const;
    await decideDifference(database.pool, { ...command, by: 'ann' });
    let reported: Promise<unknown> | undefined;
    await inTransaction(database.pool, async (connection) => {
      await decideDifference(connection, { ...command, by: 'bob' });
      reported = fill(5.2);
      await waitFor(
        'the report to wait for the order',
        async () => (await countLockWaits(database.pool)) > 0,
      );
    });
    await reported;
    expect(await held()).toBe('10');
  });

  test.each<[string, number, Partial<Execution>, string]>([
    ['has arrived', 5.2, {}, 'was settled'],
    ['has another price', 5.2, { price: '1.2' }, 'has the price 1.2 instead of 1.1 and may be this trade'],
    ['has another quantity', 5.2, { quantity: '4' }, 'has the quantity 4 instead of 10 and may be'],
    ['differs in both', 5.2, { quantity: '4', price: '1.2' }, 'a column executionId with F5.2 in this row'],
    ['is in another time zone', 3_605, {}, 'Check the source and the time zone'],
    ['has another time and price', 3_605, { price: '1.2' }, 'Check the source and the time zone'],
    ['has another source', 5, { source: 'MISTYPED' }, 'Check the source and the time zone'],
    ['leaves no room', 900_000, { quantity: '95' }, 'would overfill'],
  ])('is refused if a fill %s', async (_, time, change, message) => {
    const { key, fill, state, latest } = await setup();
    await state([5]);
    const difference = await latest();
    await fill(time, change);
    await expect(adoptByTwo(difference, key)).rejects.toThrow(message);
  });

  test('with another price differs from its fill after the steps that the refusal names', async () => {
    const { source, key, fill, line, open, latest, held } = await setup();
    for (const time of [1, 5.2]) await fill(time);
    const { id } = await importLines(source, [line(5, { price: '1.2' })]);
    await expect(adoptByTwo(await latest(), key)).rejects.toThrow('executionId with F5.2 in');
    await withdrawByTwo(id);
    await importLines(source, [line(5, { price: '1.2', executionId: 'F5.2' })]);
    expect([await held(), await open()]).toEqual(['20', ['DIFFERENT F5.2']]);
  });

  test.each(['before', 'after', 'never'])(
    'counts once after a restore, if the report arrives %s',
    async (when) => {
      const { key, fill, state, open, latest, held } = await setup();
      await fill(5.1);
      await state([5, 5]);
      const recover = await loseAdoption(await latest(), key);
      if (when === 'before') await fill(5.2);
      await recover();
      if (when === 'after') await fill(5.2);
      await recover();
      expect([await held(), await open()]).toEqual(['20', []]);
    },
  );
});

test('each day without trades is a statement of its own, and misses the fills of its time', async () => {
  const { fill, state, open } = await setup();
  for (const time of [5, 15, 25]) await fill(time);
  expect(await state([])).toMatchObject({
    coversTo: null,
    notes: [expect.stringContaining('covers no time')],
  });
  await state([], { from: at(0), to: at(10) });
  expect(await open()).toEqual(['MISSING_THERE F5']);
  await state([], { to: at(20) });
  expect(await open()).toEqual(['MISSING_THERE F15', 'MISSING_THERE F5']);
});
