import { randomUUID } from 'node:crypto';
import type { StatementFormat } from '../../src/contracts/statements';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { groupDifferences } from '../../src/db/reconciliation/difference-groups';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { commandId } from '../../src/domain/content-hash';
import { shownIdOf } from '../../src/domain/content-matching';
import type { Execution } from '../../src/domain/execution';
import type { CommandName } from '../../src/domain/venue-command';
import { DEFAULT_ID_FORMAT, type IdFormat } from '../../src/domain/venue-ids';
import { anAcceptedOrder, anExecutionOf, applyTo, dateBack, keyOf } from '../support/orders';
import { seeded } from '../support/seeded';
import { adoptByTwo, database, loseAdoption, recheck } from './statements';

const HEADER = 'ExecID,ClOrdID,Account,Symbol,Side,LastQty,LastPx,TransactTime,ExecType,ExecRefID';
const MONDAY = '2026-03-16T10:00:00.250Z';
const TUESDAY = '2026-03-17T10:00:00.250Z';
const OMNIBUS = { omnibus: 'FIRM1' };

interface Row {
  readonly execId: string;
  readonly name: string;
  readonly at: string;
  readonly quantity?: string;
  readonly price?: string;
  readonly amends?: readonly [type: 'Bust' | 'Correction', execId: string];
}

/** A FIX venue whose fills have the ids of fix-adapter, with `tradeIds` 17 or derived. */
function setup(ids: '17' | 'derived' = '17', idFormat: IdFormat = DEFAULT_ID_FORMAT) {
  const { pool } = database;
  const source = randomUUID();
  const place = async (client: string, acceptedAt = MONDAY, accountId = `${client}-${source}`) => {
    const command = await anAcceptedOrder(pool, { accountId, quantity: '100' });
    await dateBack(pool, command, acceptedAt);
    const key = keyOf(command);
    const idOf = (kind: CommandName, attempt = 1) => commandId({ ...key, command: kind, attempt }, idFormat);
    const report = (type: Execution['type'], change: Partial<Execution>) =>
      applyTo(pool, command, anExecutionOf(command, type, { source, ...change }));
    let total = 0;
    /** A trade at the venue: its row, and the report that Tekil may get. */
    const trade = (execId: string, at: string, quantity = '10') => {
      total += Number(quantity);
      const day = at.slice(0, 10).replaceAll('-', '');
      const executionId = ids === '17' ? `${day}:${execId}` : `${idOf('NEW_ORDER')}:${total}`;
      const arrive = () => report('FILL', { executionId, quantity, executedAt: at });
      return { execId, name: idOf('NEW_ORDER'), at, quantity, executionId, arrive };
    };
    const fill = async (...terms: Parameters<typeof trade>) => {
      const row = trade(...terms);
      await row.arrive();
      return row;
    };
    const filled = async (): Promise<unknown> => {
      const text =
        'select trim_scale(cumulative_quantity) as n from orders where account_id = $1 and client_order_id = $2';
      return (await pool.query<{ n: string }>(text, [key.accountId, key.clientOrderId])).rows[0]?.n;
    };
    return { key, idOf, report, trade, fill, filled };
  };
  const importText = (text: string, answers: StatementFormat = OMNIBUS) =>
    importStatementFile(pool, {
      source,
      name: 'trades.csv',
      file: () => [Buffer.from(text)],
      answers,
      importedBy: 'test',
    });
  const csvOf = (rows: readonly Row[]): string =>
    [
      HEADER,
      ...rows.map(({ execId, name, at, quantity = '10', price = '1.1', amends = ['Trade', ''] }) =>
        [execId, name, 'FIRM1', 'EURUSD', 'Buy', quantity, price, at, ...amends].join(),
      ),
      '',
    ].join('\n');
  return {
    source,
    place,
    importText,
    csvOf,
    state: (rows: readonly Row[], answers?: StatementFormat) => importText(csvOf(rows), answers),
    breaks: async () =>
      (await recheck(source))
        .map(
          ({ kind, executionId, accountId }) =>
            `${kind} ${shownIdOf(executionId ?? '*')} ${accountId?.split('-')[0] ?? 'all'}`,
        )
        .toSorted(),
    adoptAll: async (): Promise<void> => {
      for (const each of await recheck(source)) {
        if (each.kind === 'POSITION') continue;
        const { adopted } = await adoptByTwo(each);
        await bookExecutions(pool, { ...adopted!.key, executions: adopted!.executions });
      }
    },
  };
}

const withPosition = (csv: string, quantity: number): string =>
  `${csv}\nAccount,Symbol,Position\nFIRM1,EURUSD,${quantity}\n`;

describe.each(['17', 'derived'] as const)("a FIX venue's own file, with tradeIds %s", (ids) => {
  test('names a lost fill with its client and order, and books it once', async () => {
    const { source, place, state, breaks, adoptAll } = setup(ids);
    const [ann, bob] = [await place('ann'), await place('bob')];
    await state([await ann.fill('1', MONDAY)]);
    const lost = bob.trade('1', TUESDAY);
    await state([lost, await ann.fill('2', TUESDAY)]);
    expect(await breaks()).toEqual(['MISSING_HERE 1 bob']);
    expect(await recheck(source)).toMatchObject([bob.key]);

    await adoptAll();
    expect([await breaks(), await bob.filled()]).toEqual([[], '10']);
    await lost.arrive();
    expect([await breaks(), await bob.filled()]).toEqual([[], '10']);
  });

  test('books an adoption that a restore has lost once, beside the report', async () => {
    const { source, place, state, breaks } = setup(ids);
    const ann = await place('ann');
    const lost = ann.trade('1', MONDAY);
    await state([lost]);
    const replay = await loseAdoption((await recheck(source))[0]!);
    await lost.arrive();
    await replay();
    expect([await breaks(), await ann.filled()]).toEqual([[], '10']);
  });

  test('finds the order by the ClOrdID of a replacement or a cancel, and by each OrderID', async () => {
    const { source, place, state, breaks } = setup(ids);
    const ann = await place('ann');
    const key = [ann.key.accountId, ann.key.clientOrderId];
    await ann.report('NEW', { venueOrderId: `${ids}-V1` });
    await database.pool.query(
      `insert into order_replacements (account_id, client_order_id, replace_id, attempt, quantity, sent_quantity, status)
       values ($1, $2, 'a', 1, 100, 100, 'REJECTED'), ($1, $2, 'b', 2, 100, 100, 'PENDING')`,
      key,
    );
    await ann.report('REPLACED', { venueOrderId: `${ids}-V2`, attempt: 2 });
    await database.pool.query(
      'update orders set cancel_attempt = 700 where account_id = $1 and client_order_id = $2',
      key,
    );
    const names = [ann.idOf('REPLACE', 2), ann.idOf('CANCEL', 700), `${ids}-V1`, `${ids}-V2`];
    const rows: Row[] = [];
    for (const [index, name] of names.entries()) {
      rows.push({ ...(await ann.fill(`F${index}`, MONDAY, '1')), name });
      rows.push({ ...ann.trade(`L${index}`, MONDAY, '2'), name });
    }
    await state(rows);
    expect(await breaks()).toEqual(names.map((_, index) => `MISSING_HERE L${index} ann`));
    expect(await recheck(source)).toMatchObject(names.map(() => ann.key));
  });

  test("reads busts and corrections of the same file and of an earlier day's", async () => {
    const { place, state, breaks, adoptAll } = setup(ids);
    const [ann, bob] = [await place('ann'), await place('bob', '2026-03-13T09:00:00Z')];
    await state([await bob.fill('1', '2026-03-13T10:00:00Z'), await bob.fill('2', '2026-03-13T10:00:01Z')]);
    const [one, two] = [await ann.fill('1', MONDAY), await ann.fill('2', MONDAY, '20')];
    const lost = ann.trade('3', MONDAY, '5');
    await state([one, two, lost]);
    const [four, five] = [await bob.fill('4', TUESDAY, '4'), await bob.fill('5', TUESDAY, '5')];
    const at = '2026-03-17T11:00:00Z';
    await state([
      ...[four, five],
      { ...one, execId: '6', at, amends: ['Bust', '1'] },
      { ...two, execId: '7', at, quantity: '18', amends: ['Correction', '2'] },
      { ...lost, execId: '8', at, amends: ['Bust', '3'] },
      { ...four, execId: '9', at, amends: ['Bust', '4'] },
      { ...five, execId: '10', at, price: '1.2', amends: ['Correction', '5'] },
    ]);
    const expected = [
      `BUSTED_THERE ${one.executionId} ann`,
      `BUSTED_THERE ${four.executionId} bob`,
      `DIFFERENT ${two.executionId} ann`,
      `DIFFERENT ${five.executionId} bob`,
    ];
    expect(await breaks()).toEqual(expected.toSorted());
    await adoptAll();
    expect([await breaks(), await ann.filled(), await bob.filled()]).toEqual([[], '18', '25']);
  });

  test('takes no equal fill of the day before for a lost one', async () => {
    const { place, state, breaks } = setup(ids);
    const ann = await place('ann');
    const at = '2026-03-17T00:00:00Z';
    await state([{ ...(await ann.fill('9', '2026-03-16T23:59:59.600Z')), at }]);
    await state([{ ...ann.trade('1', '2026-03-17T00:00:00.200Z'), at }, await ann.fill('2', TUESDAY)]);
    expect(await breaks()).toEqual(['MISSING_HERE 1 ann']);
  });

  test('refuses a row that occurs twice', async () => {
    const { place, state } = setup(ids);
    const ann = await place('ann');
    for (const row of [await ann.fill('1', MONDAY), ann.trade('2', MONDAY)])
      await expect(state([row, row])).rejects.toThrow('occurs twice');
  });

  test.each([1, 2, 3])(
    'shows exactly the lost fills, and ends with the totals of the venue: seed %i',
    async (seed) => {
      const random = seeded(seed);
      const { place, state, breaks, adoptAll } = setup(ids);
      const clients = ['ann', 'bob', 'cem'];
      const orders = await Promise.all(clients.map((client) => place(client)));
      const totals = [0, 0, 0];
      const late: (() => Promise<unknown>)[] = [];
      for (const day of [16, 17, 18]) {
        const rows: Row[] = [];
        const expected: string[] = [];
        const times = ['00:00:00.2', '00:00:00.7', '12:00:00', '23:59:58.1', '23:59:59.4', '23:59:59.6'];
        for (const [number, time] of times.entries()) {
          const index = Math.floor(random() * 3);
          const quantity = 1 + number;
          const row = orders[index]!.trade(String(number + 1), `2026-03-${day}T${time}Z`, String(quantity));
          totals[index]! += quantity;
          // The file rounds its times, also into the next day.
          rows.push({ ...row, at: new Date(Math.round(Date.parse(row.at) / 1_000) * 1_000).toISOString() });
          if (random() > 0.3) await row.arrive();
          else {
            expected.push(`MISSING_HERE ${row.execId} ${clients[index]}`);
            late.push(row.arrive);
          }
        }
        await state(rows);
        expect(await breaks()).toEqual(expected);
        if (random() < 0.5) await adoptAll();
        for (const arrive of late.splice(0)) await arrive();
        expect(await breaks()).toEqual([]);
      }
      expect(await Promise.all(orders.map(({ filled }) => filled()))).toEqual(totals.map(String));
    },
  );
});

test('an ExecID of the evening before hides no lost fill', async () => {
  const { place, state, breaks } = setup();
  const ann = await place('ann');
  await state([await ann.fill('1', '2026-03-16T23:50:00Z')]);
  await state([ann.trade('1', '2026-03-17T00:10:00Z')]);
  expect(await breaks()).toEqual(['MISSING_HERE 1 ann']);
});

test('one file can have an ExecID on two days, and a trade date that begins on the evening before', async () => {
  const { place, state, breaks } = setup();
  const [ann, bob] = [await place('ann'), await place('bob')];
  const rows = [await ann.fill('1', '2026-03-15T22:30:00Z'), await bob.fill('1', '2026-03-16T22:30:00Z')];
  await state(
    rows.map((row, index) => ({ ...row, at: `2026-03-${16 + index}` })),
    { ...OMNIBUS, timeZone: 'UTC', columns: { executedAt: 'TransactTime' } },
  );
  expect(await breaks()).toEqual([]);
});

test("a report replaces the adopted fill with its ExecID, whatever the file's clock says", async () => {
  const { place, state, breaks, adoptAll } = setup();
  const ann = await place('ann');
  const [first, lost] = [await ann.fill('1', MONDAY), ann.trade('2', '2026-03-16T23:59:50Z')];
  await state([first, { ...lost, at: '2026-03-17T00:00:20Z' }]);
  // The order goes on after the end of the file.
  await ann.fill('1', TUESDAY);
  await adoptAll();
  await lost.arrive();
  expect([await breaks(), await ann.filled()]).toEqual([[], '30']);
});

test("a trade under another order's ClOrdID differs", async () => {
  const { place, state, breaks } = setup();
  const [ann, bob] = [await place('ann'), await place('bob')];
  await state([{ ...(await ann.fill('1', MONDAY)), name: bob.idOf('NEW_ORDER') }]);
  expect(await breaks()).toEqual(['DIFFERENT 20260316:1 ann']);
});

test('an OrderID names no order that had ended before the trade', async () => {
  const { place, state, breaks } = setup();
  const ann = await place('ann');
  await ann.report('NEW', { venueOrderId: 'V7' });
  const row = { ...(await ann.fill('1', MONDAY, '100')), name: 'V7' };
  await database.pool.query('update orders set updated_at = $2 where account_id = $1', [
    ann.key.accountId,
    MONDAY,
  ]);
  await state([row, { ...row, at: TUESDAY }]);
  expect(await breaks()).toEqual(['MISSING_HERE 1 all']);
});

test.each([
  [{ length: 16, alphabet: DEFAULT_ID_FORMAT.alphabet }, {}],
  [{ length: 12, alphabet: '0123456789' }, {}],
  [{ length: 32, alphabet: '0123456789abcdef' }, { orderIdAlphabet: '0123456789abcdef' }],
])('ClOrdIDs can have the format %j', async (format, answers) => {
  const { place, state, breaks } = setup('derived', format);
  const ann = await place('ann');
  await state([await ann.fill('1', MONDAY), ann.trade('2', TUESDAY)], { ...OMNIBUS, ...answers });
  expect(await breaks()).toEqual(['MISSING_HERE 2 ann']);
});

test("a file with Tekil's own ids is read as before", async () => {
  const { place, importText, breaks } = setup();
  const ann = await place('ann');
  const rows = [await ann.fill('1', MONDAY), ann.trade('2', MONDAY)];
  const lines = rows.map(
    ({ executionId, at }) =>
      `${executionId},${ann.key.accountId},${ann.key.clientOrderId},EURUSD,buy,10,1.1,${at}\n`,
  );
  await importText(
    `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt\n${lines.join('')}`,
    {},
  );
  expect(await breaks()).toEqual(['MISSING_HERE 20260316:2 ann']);
});

describe('the position of the omnibus account', () => {
  test('is suggested, and then compared with the sum of the clients at that source', async () => {
    const { source, place, importText, csvOf, breaks } = setup();
    const [ann, bob] = [await place('ann'), await place('bob')];
    await ann.report('FILL', { source: `other-${source}`, quantity: '7', executedAt: MONDAY });
    const rows = [await ann.fill('1', MONDAY), await bob.fill('2', '2026-03-16T10:00:05.800Z', '20')];
    await bob.fill('1', TUESDAY);
    const csv = csvOf(rows.map((row) => ({ ...row, at: row.at.replace(/\.\d+/, '') })));
    expect((await importText(withPosition(csv, 30), {})).notes).toEqual([
      expect.stringContaining('omnibus=FIRM1'),
    ]);
    expect(await breaks()).toHaveLength(3);

    expect(await importText(withPosition(csv, 30))).toMatchObject({ accounts: null, positions: 1 });
    expect(await breaks()).toEqual([]);

    await importText(withPosition(csv, 31), {});
    const [position] = await recheck(source);
    expect(position).toMatchObject({ accountId: null, theirs: { quantity: '31' }, ours: { quantity: '30' } });
    await expect(adoptByTwo(position!)).rejects.toThrow('that of all clients');
    expect(await groupDifferences(database.pool, { source })).toMatchObject([{ isAdoptable: false }]);
  });

  test("includes a client's adjustment, and agrees once the lost fill is adopted", async () => {
    const { source, place, importText, csvOf, breaks, adoptAll } = setup();
    const [ann, bob] = [await place('ann'), await place('bob')];
    const first = csvOf([await ann.fill('1', MONDAY)]);
    await importText(`${first}\nAccount,Symbol,Position\n${ann.key.accountId},EURUSD,15\n`);
    await adoptByTwo((await recheck(source))[0]!);
    await importText(withPosition(csvOf([bob.trade('1', TUESDAY)]), 25));
    expect(await breaks()).toEqual(['MISSING_HERE 1 bob', 'POSITION * all']);
    await adoptAll();
    expect(await breaks()).toEqual([]);
  });

  test('is that of its own venue', async () => {
    const [main, second] = [setup(), setup()];
    const ann = await main.place('ann');
    const other = await second.place('ann', MONDAY, ann.key.accountId);
    await database.pool.query(`
      insert into venues (name) values ('second'); insert into venue_sources values ('${second.source}', 'second');
      update orders set venue = 'second' where client_order_id = '${other.key.clientOrderId}'`);
    const rows = [await other.fill('1', MONDAY, '3'), other.trade('2', MONDAY, '4')];
    await main.importText(withPosition(main.csvOf([await ann.fill('1', MONDAY)]), 10));
    await second.importText(withPosition(second.csvOf(rows), 7));
    expect(await second.breaks()).toEqual(['MISSING_HERE 2 ann', 'POSITION * all']);
    await second.adoptAll();
    expect([await main.breaks(), await second.breaks()]).toEqual([[], []]);
  });

  test('needs no column, and no FIX venue', async () => {
    const { place, importText, breaks } = setup();
    const ann = await place('ann');
    await ann.report('FILL', { executionId: 'T1', executedAt: MONDAY });
    const rows = ['T1', 'T2'].map((id) => `${id},${ann.idOf('NEW_ORDER')},EURUSD,Buy,1,1.1,${MONDAY}\n`);
    await importText(`Deal,Order,Symbol,Side,Qty,Price,Time\n${rows.join('')}\nSymbol,Position\nEURUSD,1\n`);
    expect(await breaks()).toEqual(['MISSING_HERE T2 ann']);
  });
});
