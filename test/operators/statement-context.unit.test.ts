import { openStatement } from '../../src/files/statements/statement-file';
import { readExport } from './read-exports';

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
