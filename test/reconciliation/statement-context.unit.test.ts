import { openStatement } from '../../src/files/statements/statement-file';
import { readExport, readStatement } from './read-exports';

test.each<[name: string, file: string, asked: string[], lines: string[]]>([
  [
    'rows belong to the account above them',
    `Account: west
    Deal,Time (UTC),Symbol,Side,Qty,Price
    1,2026-08-03 10:15,ZINC,Buy,30,2.5
    Account: east
    Deal,Time (UTC),Symbol,Side,Qty,Price
    2,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 east sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'accounts can share a header',
    `Deal,Time (UTC),Symbol,Side,Qty,Price
    Account: west
    1,2026-08-03 10:15,ZINC,Buy,30,2.5
    Account:,east
    2,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 east sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a total names no account',
    `Account: west
    Deal,Time (UTC),Symbol,Side,Qty,Price
    1,2026-08-03 10:15,ZINC,Buy,30,2.5
    Account total
    2,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a heading of cancelled trades is a question, also on the next page',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    Cancelled trades (1)
    Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    Page 2
    Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    ['values.busted.Cancelled trades=true'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40 busted'],
  ],
  [
    'a heading of orders counts until the next heading',
    `Pending orders
    Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    Trades
    Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    ['values.busted.Pending orders=ignore'],
    ['2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'the payment for a trade is no second trade',
    `Account,Time (UTC),Symbol,Side,Qty,Price,Currency
    west,2026-08-03 10:15,SOLEUR,Buy,-75,2.5,EUR
    west,2026-08-03 10:15,SOLEUR,Buy,30,2.5,SOL
    west,2026-08-03 10:15,SOLEUR,Buy,4,2.5,EUR`,
    [],
    ['- west buy 30 SOLEUR 2.5 08-03T10:15', '- west buy 4 SOLEUR 2.5 08-03T10:15'],
  ],
  [
    'the sign of a price may show a payment',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,-2.5
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    ['priceSign=payment'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a price may be negative',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,-2.5`,
    ['priceSign=price'],
    ['1 west buy 30 ZINC -2.5 08-03T10:15'],
  ],
  [
    'sales with both signs are a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Sell,-30,2.5
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    ['signedQuantities=false'],
    ['1 west sell 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a quantity that the value contradicts is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Done,Value
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,12,30`,
    ['columns.quantity=Done'],
    ['1 west buy 12 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a quantity in thousands is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty (000s),Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    ['columns.quantity=Qty (000s)'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'AM, PM and the zone can have their own columns',
    `Deal,Account,Time,Symbol,Side,Qty,Price,Time zone,AM/PM
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,JST,PM
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,EDT,AM`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T13:15', '2 west sell 8 ZINC 2.75 08-03T15:40'],
  ],
  [
    'a log of orders is asked for its fills',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Update type
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,New
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,Fill`,
    ['columns.kind=Update type', 'values.kind.New=ignore'],
    ['2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a sentence gives the side, whatever the fund is called',
    `Deal,Account,Time (UTC),Symbol,Activity,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Bought 30 Total Metals,30,2.5
    2,west,2026-08-03 11:40,ZINC,Sold 8 Dividend Metals,8,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a price may include the multiplier',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Multiplier,Total
    1,west,2026-08-03 10:15,ZINC,Buy,30,125,50,-3771
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,,22`,
    ['pricePer=contract'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a quantity may include the multiplier',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Multiplier,Value
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,10,75`,
    ['pricePer=unit'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a multiplied value proves the price of a unit',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Multiplier,Value
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,50,3750`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a price that is the value of the trade is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Limit
    1,west,2026-08-03 10:15,ZINC,Buy,30,75,2.5`,
    ['columns.price=Limit'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a partial fill in a log of orders is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Order,Event
    1,west,2026-08-03 10:15,ZINC,Sell,30,2.75,A7,New
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,A7,Fill`,
    ['values.kind.New=ignore', 'columns.quantity=Qty'],
    ['2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a whole fill in a log of orders is none',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Order,Event
    1,west,2026-08-03 10:15,ZINC,Sell,8,2.75,A7,New
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,A7,Fill`,
    ['values.kind.New=ignore'],
    ['2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'the legs of a spread share its time',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Spread,Strike,Type
    1,west,2026-08-03 10:15,ZINC,Buy,3,2.5,CUSTOM,40,CALL
    2,west,,ZINC,Sell,6,1.5,,40,PUT
    3,west,,ZINC,Buy,2,0.5,,35,PUT`,
    ['columns.symbol=Symbol+Strike+Type'],
    [
      '1 west buy 3 ZINC/40/CALL 2.5 08-03T10:15',
      '2 west sell 6 ZINC/40/PUT 1.5 08-03T10:15',
      '3 west buy 2 ZINC/35/PUT 0.5 08-03T10:15',
    ],
  ],
  [
    'a side can name the asset class',
    `Deal,Account,Time (UTC),Symbol,Typ av post,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Köp,30,2.5
    2,west,2026-08-03 11:40,ZINC,Sell fund,8,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a derived price has 18 places, ties to even',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Total
    1,west,2026-08-03 10:15,ZINC,Buy,3,-20
    2,west,2026-08-03 11:40,ZINC,Sell,-2,1.000000000000000001`,
    ['columns.price=Total/quantity', 'priceSign=payment'],
    ['1 west buy 3 ZINC 6.666666666666666667 08-03T10:15', '2 west sell 2 ZINC 0.5 08-03T11:40'],
  ],
  [
    'a derived price may include the multiplier',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Total,Multiplier
    1,west,2026-08-03 10:15,ZINC,Buy,30,3750,50`,
    ['columns.price=Total/quantity', 'pricePer=contract'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'the side of a phrase that opens or closes a position is a question',
    `Deal,Account,Time (UTC),Symbol,Comment
    1,west,2026-08-03 10:15,ZINC,OPEN BUY 30/45 @ 2.5
    2,west,2026-08-03 11:40,ZINC,CLOSE BUY 8 @ 2.75`,
    ['values.side.OPEN BUY=buy', 'values.side.CLOSE BUY=sell'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
])('%s', async (_, file, asked, lines) => {
  expect(await readExport(file, { asked })).toEqual(lines);
});

test('accounts below their rows are refused', async () => {
  const file = `Deal,Time (UTC),Symbol,Side,Qty,Price
    1,2026-08-03 10:15,ZINC,Buy,30,2.5
    Account: west
    2,2026-08-03 11:40,ZINC,Sell,8,2.75
    Account: east`;
  await expect(readExport(file)).rejects.toThrow('line 2: the file names several accounts');
  expect(await readExport(file, { given: ['columns.accountId=none'], asked: ['accounts=all'] })).toHaveLength(
    2,
  );
});

test('a column of codes is offered as the symbol', async () => {
  const file = 'Market,Code,Name,Date,Side,Qty,Price\nLME,ZINC,Zinc,2026-08-03,Buy,30,2.5\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions[0]?.answers).toContain('Code');
});

test.each([
  ['positive', 'FEE -3 EUR'],
  ['negative', 'FEE 3 EUR'],
])('if charges are %s, a fee row without a sign is %s', async (sign, line) => {
  const file = `Account,Time (UTC),Type,Currency,Amount
    west,2026-08-03 11:40,Fee,EUR,3`;
  expect(await readExport(file, { given: ['compareMoney=true'], asked: [`chargeSign=${sign}`] })).toEqual([
    line,
  ]);
});

test('the last line may lack the separator that ends the header, unless it ends within a value', async () => {
  const file =
    'Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Note,\n1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,';
  const read = async (note: string) => readStatement(await openStatement(() => [Buffer.from(file + note)]));
  expect((await read('')).trades).toMatchObject([{ price: '2.5' }]);
  await expect(read('by ph')).rejects.toThrow('is cut off');
});

test('the question for a price warns of totals', async () => {
  const file = 'Symbol,Date,Side,Qty,Total\nZINC,2026-08-03,Buy,30,75\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions[0]?.question).toContain('only totals');
  expect(questions[0]?.answers).toContain('Total/quantity');
});

test('no derived price is offered without a side', async () => {
  const file = 'Symbol,Date,Qty,Total\nZINC,2026-08-03 10:15,30,75\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions[0]?.answers).toEqual(['Total']);
});

test.each(['0,75', '30,0', '30,'])('quantity and value %s give no price', async (cells) => {
  const file = `Deal,Account,Time (UTC),Symbol,Side,Qty,Total
    1,west,2026-08-03 10:15,ZINC,Buy,${cells}`;
  await expect(readExport(file, { given: ['columns.price=Total/quantity'] })).rejects.toThrow(
    'must be a number other than 0',
  );
});

test('a column that is named like a quotient is not divided', async () => {
  const file = `Deal,Account,Time (UTC),Symbol,Side,Qty,Cost / Quantity,Cost
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,78`;
  expect(await readExport(file, { given: ['columns.price=Cost/quantity'] })).toEqual([
    '1 west buy 30 ZINC 2.5 08-03T10:15',
  ]);
});

test('a pair with the name of a coin needs an answer', async () => {
  const file = `Deal,Account,Time (UTC),Base,Quote,Side,Qty,Price
    1,west,2026-08-03 10:15,ONE (Harmony),EUR,Buy,30,2.5`;
  const [columns, value] = ['columns.symbol=Base+Quote', 'values.symbol.ONE (Harmony)/EUR='];
  await expect(readExport(file, { given: [columns] })).rejects.toThrow(value);
  expect(await readExport(file, { given: [columns, `${value}ONE/EUR`] })).toEqual([
    '1 west buy 30 ONE/EUR 2.5 08-03T10:15',
  ]);
});

test('a short year can be before 2020', async () => {
  const open = (date: string) =>
    openStatement(() => [
      Buffer.from(`Deal,Account,Time (UTC),Symbol,Side,Qty,Price\n1,west,${date} 10:15,ZINC,Buy,30,2.5\n`),
    ]);
  expect((await readStatement(await open('8/23/18'))).trades).toMatchObject([
    { executedAt: '2018-08-23T10:15:00Z' },
  ]);
  expect((await open('23/08/18')).questions).toMatchObject([{ answers: ['day-first', 'year-first'] }]);
});
