import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { describeQuestion, openStatement } from '../../src/files/statements/statement-file';
import { textRow, workbookOf } from './workbooks';
import { fileOf, readExport, readStatement } from './read-exports';

const GIVEN = ['accounts=west', 'timeZone=UTC', 'decimalSign=.'];
const MONEY = [...GIVEN, 'compareMoney=true', 'currency=USD', 'feeSign=negative'];

async function doubtsOf(text: string, given: readonly string[]) {
  const { questions, warnings, notes } = await openStatement(fileOf(text), formatOfAnswers(given));
  return { questions: questions.map(describeQuestion), warnings: warnings.map(describeQuestion), notes };
}

describe('open positions', () => {
  const closed = `Ticket,Open Time,Type,Size,Item,Price,Close Time,Price,Profit
    71,2026.08.03 10:15,buy,30,ZINC,2.5,2026.08.03 11:40,2.75,7.50`;
  const open = `Ticket,Open Time,Type,Size,Item,Price,,Price,Profit
    72,2026.08.04 09:00,sell,8,TIN,31.5,,31.25,2.00`;
  const pending = `Working Orders:
    Ticket,Open Time,Type,Size,Item,Price,Market Price
    73,2026.08.04 09:30,buy limit,5,TIN,29,31.25`;
  const closedTrades = ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.75 08-03T11:40'];
  const openTrade = '- west sell 8 TIN 31.5 08-04T09:00';

  test.each([
    ['Closed Transactions:', 'Open Trades:'],
    ['Closed Trades', 'Open Trades'],
    ['Geschlossene Transaktionen:', 'Offene Trades:'],
  ])('complete the closed ones, under "%s" and "%s"', async (first, second) => {
    const reading = { given: GIVEN, asked: ['columns.price=#6', 'columns.executedAt=Open Time'] };
    expect(await readExport([first, closed, second, open, pending].join('\n'), reading)).toEqual([
      ...closedTrades,
      openTrade,
    ]);
    expect(await readExport([second, open, first, closed].join('\n'), reading)).toEqual([
      openTrade,
      ...closedTrades,
    ]);
  });

  test('with unclear columns get a note beside closed trades, and are read once those are named', async () => {
    const text = ['Closed Trades', closed, 'Open Positions', open].join('\n');
    expect(await readExport(text, { given: GIVEN })).toEqual(closedTrades);
    expect((await doubtsOf(text, GIVEN)).notes).toEqual([
      expect.stringContaining('"Open Positions" is not read'),
    ]);
    const given = [...GIVEN, 'columns.price=#6', 'columns.executedAt=Open Time'];
    expect(await readExport(text, { given })).toEqual([...closedTrades, openTrade]);
    expect((await doubtsOf(text, given)).notes).toEqual([]);
  });

  test('that are missing, and pending orders, hide no closed ones', async () => {
    const none = `Open Trades:\n${open.split('\n')[0]}\nNo transactions`;
    expect(await readExport([closed, none, pending].join('\n'), { given: GIVEN })).toEqual(closedTrades);
  });

  test('are read as they are while none is closed', async () => {
    const text = `Closed Transactions:\n${closed.split('\n')[0]}\nNo transactions\nOpen Trades:\n${open}`;
    const asked = ['columns.price=#6', 'columns.executedAt=Open Time'];
    expect(await readExport(text, { given: GIVEN, asked })).toEqual([openTrade.replace('-', '72')]);
  });

  test.each([
    ['a total', ',,,,,,,Closed P/L:,0.00'],
    ['a deposit', '70,2026.08.03 08:00,balance,Deposit,,,,,4000.00'],
    ['a cancelled order', '70,2026.08.03 08:00,buy limit,5,TIN,29,2026.08.03 09:00,31,cancelled'],
  ])('keep their tickets if the closed ones have only %s', async (_, row) => {
    const text = `Closed Transactions:\n${closed.split('\n')[0]}\n${row}\nOpen Trades:\n${open}`;
    const asked = ['columns.price=#6', 'columns.executedAt=Open Time'];
    expect(await readExport(text, { given: GIVEN, asked })).toEqual([openTrade.replace('-', '72')]);
  });

  test.each([
    'Cancelled orders\nOrder,Time,Symbol,Side,Qty,Price\n73,2026.08.04 09:30,TIN,buy,5,29',
    'Orders\nOrder,Time,Symbol,Side,Qty,Price\n73,2026.08.04 09:30,TIN,buy,5,29',
    'History\nOrder,Time,Symbol,Side,Qty,Price',
  ])('give no way to %j', async (other) => {
    const text = `Open Positions\nTicket,Time,Symbol,Side,Qty,Price\n72,2026.08.04 09:00,TIN,sell,8,31.5`;
    expect(await readExport(`${text}\n${other}`, { given: GIVEN })).toEqual([openTrade.replace('-', '72')]);
  });

  test('also complete the closed ones if an answer says that tickets are no ids', async () => {
    const given = [...GIVEN, 'columns.executionId=none'];
    const asked = ['columns.price=#6', 'columns.executedAt=Open Time'];
    const text = `Closed Transactions:\n${closed}\nOpen Trades:\n${open}\n${pending}`;
    expect(await readExport(text, { given, asked })).toEqual([...closedTrades, openTrade]);
  });

  test('are not read twice if the other table has them, too', async () => {
    const all = `Trades\n${closed}\n72,2026.08.04 09:00,sell,8,TIN,31.5,,,2.00`;
    expect(await readExport(`${all}\nOpen Positions\n${open}`, { given: GIVEN })).toEqual([
      ...closedTrades,
      openTrade,
    ]);
  });

  test('that are holdings at an average price complete nothing', async () => {
    const holdings = 'Open Positions\nSymbol,Quantity,Avg price,Date\nTIN,8,31.5,2026-08-31';
    expect(await readExport(`Closed Trades\n${closed}\n${holdings}`, { given: GIVEN })).toEqual(closedTrades);
  });

  test.each([
    ['Price', '31.25', 'columns.price=#6'],
    ['Time,Order price,Mark price', '2026.08.04 09:01,31.4,31.25', 'columns.executedAt=#1'],
  ])('do not become closed ones by a further %s', async (names, cells, answer) => {
    const text = `Time,Ticket,Symbol,Type,Volume,Price,${names}\n2026.08.04 09:00,72,TIN,sell,8,31.5,${cells}`;
    expect(await readExport(text, { given: [...GIVEN, answer] })).toEqual([openTrade.replace('-', '72')]);
  });

  test('give way to a list of all fills, also one without ids', async () => {
    const fills =
      'Time,Symbol,Side,Qty,Price\n2026.08.03 10:15,ZINC,buy,30,2.5\n2026.08.04 09:00,TIN,sell,8,31.5';
    expect(await readExport(`${fills}\nOpen Trades:\n${open}`, { given: GIVEN })).toEqual([
      closedTrades[0],
      openTrade,
    ]);
  });
});

describe('a filled quantity', () => {
  const head = 'Exec id,Time,Symbol,Side,Quantity,Price,Filled quantity';
  const fills = ['X1,2026-08-03 10:15,ZINC,Buy,3,2.5,3', 'X2,2026-08-03 10:16,ZINC,Buy,4,2.5,7'];
  const read = ['X1 west buy 3 ZINC 2.5 08-03T10:15', 'X2 west buy 4 ZINC 2.5 08-03T10:16'];
  const reading = { given: GIVEN, asked: ['columns.quantity=Quantity'] };
  const ofOneOrder = (rows: readonly string[], id = '41'): string =>
    [`${head},InternalOrderID`, ...rows.map((row) => `${row},${id}`)].join('\n');

  test('that is a running total is asked about, in either order of time', async () => {
    expect(await readExport(ofOneOrder(fills), reading)).toEqual(read);
    expect(await readExport(ofOneOrder(fills.toReversed()), reading)).toEqual(read.toReversed());
  });

  test('is also asked about if the first partial fill comes late', async () => {
    const whole = Array.from({ length: 300 }, (_, at) => `W${at},2026-08-03 09:00,TIN,Buy,1,31.5,1`);
    expect((await readExport(ofOneOrder([...whole, ...fills]), reading)).slice(-2)).toEqual(read);
  });

  test.each([
    ['symbols', head, [fills[0], fills[1]!.replace('ZINC', 'TIN')]],
    ['sides', head, [fills[0], fills[1]!.replace('Buy', 'Sell')]],
    ['orders', `${head},InternalOrderID`, [`${fills[0]},41`, `${fills[1]},42`]],
  ])('is no running total of different %s', async (_, names, rows) => {
    expect(await doubtsOf([names, ...rows].join('\n'), GIVEN)).toMatchObject({ questions: [], warnings: [] });
  });

  test.each([[head, ...fills].join('\n'), ofOneOrder(fills, '')])(
    'may add up by chance without an order id, and gets a warning (%#)',
    async (text) => {
      expect(await readExport(text, { given: GIVEN })).toEqual([read[0], read[1]!.replace('buy 4', 'buy 7')]);
      expect((await doubtsOf(text, GIVEN)).warnings).toEqual([expect.stringContaining('running total')]);
      expect(await readExport(text, { given: [...GIVEN, ...reading.asked] })).toEqual(read);
    },
  );

  test('beside lots of several sizes is no running total', async () => {
    const text = [head.replace('Quantity', 'Lots'), ...fills].join('\n');
    expect(await doubtsOf(text, GIVEN)).toMatchObject({ questions: [], warnings: [] });
  });

  test('beside the quantity of its order is that of the fill', async () => {
    const text = `${head}\nX1,2026-08-03 10:15,ZINC,Buy,7,2.5,3\nX2,2026-08-03 10:16,ZINC,Buy,7,2.5,4`;
    expect(await readExport(text, { given: GIVEN })).toEqual(read);
  });
});

describe('the comment of a transfer', () => {
  const statement = (type: string, amount: string, comment: string): string =>
    `Time,Deal,Symbol,Type,Volume,Price,Profit,Comment
    2026.08.03 10:15,1,ZINC,buy,30,2.5,0.00,
    2026.08.04 00:02,2,,${type},,,${amount},${comment}`;

  test.each([
    ['balance', '-3.1', 'Dividend ZINC', 'DIVIDEND', 0],
    ['balance', '-15', 'Monthly data fee', 'FEE', 0],
    ['balance', '1.2', 'Interest July', 'FINANCING', 0],
    ['balance', '400', 'Deposit', 'DEPOSIT', 0],
    ['balance', '-400', 'to card 1234', 'WITHDRAWAL', 0],
    ['balance', '400', 'Account funding', 'DEPOSIT', 1],
    ['balance', '400', 'Tax id 1234', 'DEPOSIT', 1],
    ['balance', '-5', 'Withdrawal fee', 'WITHDRAWAL', 1],
    ['balance', '-500', 'Payout less fee', 'WITHDRAWAL', 1],
    ['balance', '-500', 'Skrill 4711 fee: 3.9%', 'WITHDRAWAL', 1],
    ['balance', '-500', 'For taxes', 'WITHDRAWAL', 1],
    ['balance', '-900', 'To swap account 1234', 'WITHDRAWAL', 1],
    ['balance', '9000', 'IRA rollover', 'DEPOSIT', 1],
    ['Deposits/Withdrawals', '-500', 'Estimated tax 2026', 'WITHDRAWAL', 1],
    ['withdrawal', '-15', 'Monthly data fee', 'WITHDRAWAL', 1],
  ])('%s of %s, "%s", gives %s with %i warnings', async (type, amount, comment, kind, count) => {
    const text = statement(type, amount, comment);
    expect((await readExport(text, { given: MONEY })).at(-1)).toBe(`${kind} ${amount}`);
    expect((await doubtsOf(text, MONEY)).warnings).toHaveLength(count);
  });

  test('can be answered', async () => {
    const [text, given] = [
      statement('balance', '-5', 'Withdrawal fee'),
      [...MONEY, 'values.kind.Withdrawal fee=fee'],
    ];
    expect((await readExport(text, { given })).at(-1)).toBe('FEE -5');
    expect((await doubtsOf(text, given)).warnings).toEqual([]);
  });

  test.each(['ignore', 'fee'])('is not changed by the answer %s to an unknown row type', async (answer) => {
    const given = [...MONEY, `values.kind.Bonus=${answer}`];
    expect((await readExport(statement('deposit', '400', 'Bonus'), { given })).at(-1)).toBe('DEPOSIT 400');
  });

  test('is unclear beside a fee in its own column', async () => {
    const text = statement('balance', '-500', 'Skrill and fee,-2').replace('Comment', 'Comment,Fee');
    expect((await readExport(text, { given: MONEY })).slice(-2)).toEqual(['WITHDRAWAL -500', 'FEE -2']);
  });

  test('turns no charge into a refund where other charges are positive', async () => {
    const given = [...MONEY, 'chargeSign=positive'];
    const text = statement('balance', '-15', 'Monthly data fee');
    expect((await readExport(text, { given })).at(-1)).toBe('WITHDRAWAL -15');
  });

  test('can stand in place of the quantity', async () => {
    const text = statement('balance', '-15', '').replace('balance,', 'balance,Data fee');
    expect((await readExport(text, { given: MONEY })).at(-1)).toBe('FEE -15');
  });
});

describe('a time zone', () => {
  const text = 'Time,Symbol,Side,Qty,Price\n2026.03.06 11:00,ZINC,buy,1,2.5\n2026.03.10 11:00,ZINC,buy,1,2.5';

  test.each([
    ['America/New_York+7', '09:00', '08:00'],
    ['Europe/London-2', '13:00', '13:00'],
    ['Etc/GMT+7', '18:00', '18:00'],
  ])('%s has 11:00 at %s UTC, and at %s once New York has summer time', async (zone, ...times) => {
    const trades = await readExport(text, { given: [...GIVEN, `timeZone=${zone}`] });
    expect(trades.map((trade) => trade.slice(-5))).toEqual(times);
  });

  test.each(['America/New_York+24', 'Asia/Nowhere+7', 'Etc/GMT+13', 'EST+5'])('%s is refused', (zone) => {
    expect(() => formatOfAnswers([`timeZone=${zone}`])).toThrow('must be an IANA time zone');
  });
});

test('symbols in headings are named as the cause, also once a constant is given', async () => {
  const table = 'Order,Side,Price,Time,Qty\n88,B,2.5,2026-08-03 10:15,2';
  const cause = 'The headings "ZNM6" and "TNM6" may be symbols';
  const [two, constant] = [`ZNM6\n${table}\nTNM6\n${table}`, [...GIVEN, 'constants.symbol=ZNM6']];
  await expect(doubtsOf(two, GIVEN)).rejects.toThrow(cause);
  expect(await doubtsOf(two, constant)).toMatchObject({
    questions: [],
    notes: [expect.stringContaining(cause)],
  });
  expect((await doubtsOf(`ZNM6\n${table}\nZNM6\n${table}`, constant)).notes).toEqual([]);
});

test('a rate of commission is named as one, in the question and if it is read', async () => {
  const text = (name: string): string =>
    `Time,Symbol,Side,Qty,Price,${name}\n2026-08-03 10:15,ZINC,B,4,2.5,-0.45`;
  const cause = [expect.stringContaining('may be a rate, but would count as the whole fee')];
  expect((await doubtsOf(text('Commission Fill Rate'), MONEY)).questions).toEqual(cause);
  expect((await doubtsOf(text('Commission Rate'), [...MONEY, 'columns.fee=#6'])).notes).toEqual(cause);
  expect(await doubtsOf(text('Commission (per lot)'), MONEY)).toMatchObject({ questions: [], notes: cause });
  expect((await doubtsOf(text('Commission'), MONEY)).notes).toEqual([]);
});

test.each(['SPREAD COST,STOP LOSS', 'Half spread cost,S / L', 'Slippage cost,T / P'])(
  '%s are neither a total nor a fee',
  async (names) => {
    const text = `Ticket,Time,Symbol,Side,Units,Price,Commission,${names}\n1,2026-08-03 10:15,ZINC,Buy,6000,0.66,0,-0.36,0.65`;
    expect(await doubtsOf(text, MONEY)).toEqual({ questions: [], warnings: [], notes: [] });
  },
);

test('a transaction cost can be the total that proves a fee', async () => {
  const text = `Deal,Time,Symbol,Side,Qty,Price,Stamp duty,Transaction cost
    1,2026-08-03 10:15,ZINC,Buy,1000,4.5,22.50,4522.50`;
  expect((await doubtsOf(text, MONEY)).questions).toEqual([expect.stringContaining('with Stamp duty')]);
});

test('a price with a percent format keeps its value, and gets a note', async () => {
  const row = textRow('2026-08-03 10:15', 'BOND', 'buy', '1000').replace(
    '</row>',
    '<c s="1"><v>0.995</v></c></row>',
  );
  const bytes = workbookOf({
    sheets: { Deals: textRow('Time', 'Symbol', 'Side', 'Qty', 'Price') + row },
    styles: '<cellXfs><xf/><xf numFmtId="10"/></cellXfs>',
  });
  const statement = await openStatement(() => [bytes], formatOfAnswers(GIVEN));
  expect((await readStatement(statement)).trades).toMatchObject([{ price: '0.995' }]);
  expect(statement.notes).toEqual([
    expect.stringContaining('Deals, line 2: price is shown as 99.5% and read as 0.995'),
  ]);
});
