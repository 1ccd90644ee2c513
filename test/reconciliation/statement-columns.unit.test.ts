import { readExport, type Reading } from './read-exports';

type Case = readonly [name: string, file: string, reading: Reading, lines: readonly string[]];

const PROOFS: readonly Case[] = [
  [
    'Amount and Rate are the quantity and the price if no other column can be',
    `Deal ID,Account,Symbol,Side,Amount,Rate,Time
    1,west,EURUSD,Buy,1000,1.08,2026-08-03T10:15:00Z`,
    {},
    ['1 west buy 1000 EURUSD 1.08 08-03T10:15'],
  ],
  [
    'they are asked for beside a value that is not their product',
    `Deal ID,Account,Symbol,Side,Amount,Rate,Value,Time
    1,west,EURUSD,Buy,1000,1.08,70,2026-08-03T10:15:00Z`,
    { asked: ['columns.quantity=Amount', 'columns.price=Rate'] },
    ['1 west buy 1000 EURUSD 1.08 08-03T10:15'],
  ],
  [
    'Amount is no quantity if another column times Rate gives it',
    `Deal ID,Account,Symbol,Side,Antal,Amount,Rate,Time
    1,west,EURUSD,Buy,1000,1080,1.08,2026-08-03T10:15:00Z`,
    {},
    ['1 west buy 1000 EURUSD 1.08 08-03T10:15'],
  ],
  [
    'arithmetic proves the price beside a rate of exchange',
    `Deal,Account,Time (UTC),Symbol,Side,Share count,Unit price,Exchange rate,Total
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,1.25,60`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a rate of exchange is no price without an answer',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Cena,Exchange rate
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,1.25`,
    { asked: ['columns.price=Cena'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'an amount that is quantity times price and a fee is no quantity',
    `Deal,Account,Time (UTC),Symbol,Side,Antal,Price,Fee,Amount
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,4,79`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'arithmetic disproves the name Volume',
    `Deal,Account,Time (UTC),Symbol,Side,Amount,Price,Volume
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,75`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'arithmetic disproves the name Price',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Rate,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,75`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a limit beside an average price is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Avg Price,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,2.6`,
    { asked: ['columns.price=Avg Price'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a product beside a contract is a question',
    `Deal,Account,Time (UTC),Contract,Side,Qty,Price,Product
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,ZN`,
    { asked: ['columns.symbol=Contract'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'an underlying beside an expiry is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Expiry
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,DEC26`,
    { asked: ['columns.symbol=Symbol+Expiry'] },
    ['1 west buy 30 ZINC/DEC26 2.5 08-03T10:15'],
  ],
  [
    'unused columns that may change the meaning are questions',
    `Slip No,Fund,Date,Done at,Symbol,Our side,Qty,Price,Voided
    1,west,2026-08-03,12:15,ZINC,S,30,2.5,Y`,
    {
      asked: [
        'columns.executionId=Slip No',
        'columns.accountId=Fund',
        'columns.timeOfDay=Done at',
        'columns.side=Our side',
        'columns.busted=Voided',
        'timeZone=Europe/Oslo',
      ],
    },
    ['1 west sell 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a cancelled trade is noticed under any name',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Status,Memo
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,ok,
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,ok,Storno`,
    { asked: ['columns.busted=Status+Memo', 'values.busted.Storno=true'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40 busted'],
  ],
  [
    'names that are all unknown can be assigned',
    `Päivä;Kohde;Määrä;Hinta
    2026-08-03T10:15Z;ZINC;-30;2,5`,
    {
      asked: [
        'columns.executedAt=Päivä',
        'columns.symbol=Kohde',
        'columns.quantity=Määrä',
        'columns.price=#4',
        'accounts=west',
      ],
    },
    ['- west sell 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'an answer that names no column is asked for again',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    { given: ['columns.price=Prize'], asked: ['columns.price=Price'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'the offset in a name counts, whatever zone the source has',
    `Deal,Account,Time (UTC-3:30),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    { given: ['timeZone=Asia/Tokyo'] },
    ['1 west buy 30 ZINC 2.5 08-03T13:45'],
  ],
  [
    'a zone with several meanings is a question',
    `Deal,Account,Time,Symbol,Side,Qty,Price
    1,west,2026-08-03 15:45 IST,ZINC,Buy,30,2.5`,
    { asked: ['timeZone=Asia/Kolkata'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'cells can have units, and symbols spaces',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC DEC26,Buy,30 lots,$2.50`,
    {},
    ['1 west buy 30 ZINC DEC26 2.5 08-03T10:15'],
  ],
  [
    'the units of quantity and price are a pair',
    `Deal,Account,Time (UTC),Side,Qty,Price
    1,west,2026-08-03 10:15,Buy,30SOL,2.5 EUR`,
    {},
    ['1 west buy 30 SOL/EUR 2.5 08-03T10:15'],
  ],
  [
    'one cell can have side, quantity and price',
    `Deal,Account,Time (UTC),Symbol,Event
    1,west,2026-08-03 10:15,ZINC,Buy 30 @ 2.5 EUR
    2,west,2026-08-03 11:40,,Deposit`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a short position is negative',
    `Account,Symbol,Side,Position
    west,ZINC,Short,30
    west,TIN,Short,-4
    west,LEAD,Long,8`,
    {},
    ['west ZINC -30', 'west TIN -4', 'west LEAD 8'],
  ],
  [
    'holdings are not taken for trades',
    `Account,Date (UTC),Symbol,Quantity,Price
    west,2026-08-03,ZINC,-30,2.5`,
    { asked: ['columns.position=Quantity'] },
    ['west ZINC -30'],
  ],
  [
    'positions with a value stay positions',
    `Account,Time,Symbol,Position,Price,Amount
    west,2026-08-03 22:00,ZINC,-30,2.5,75`,
    {},
    ['west ZINC -30'],
  ],
];

test.each(PROOFS)('%s', async (_, file, reading, lines) => {
  expect(await readExport(file, reading)).toEqual(lines);
});

const SOURCES: readonly Case[] = [
  [
    'new answers hide no column and assume no zone',
    `Slip,Account,Done,Symbol,Side,Quantity,Price,Status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,Cancelled`,
    { given: ['columns.executionId=Slip', 'columns.executedAt=Done'], asked: ['timeZone=UTC'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40 busted'],
  ],
  [
    'a format file names all that is read, in UTC',
    `Slip,Account,Done,Symbol,Side,Quantity,Price,Status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled`,
    { background: { format: { columns: { executionId: 'Slip', executedAt: 'Done' } } } },
    ['1 buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'so do the answers that release 0.3.0 kept',
    `Slip,Account,Done,Symbol,Side,Quantity,Price,Status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled`,
    {
      background: {
        source: {
          answers: { columns: { executionId: 'Slip', executedAt: 'Done' } },
          learned: { decimalSign: '.' },
        },
      },
    },
    ['1 buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a format file does not hide a cancelled trade',
    `Slip,Account,Done,Symbol,Side,Quantity,Price,Status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Cancelled`,
    {
      background: { format: { columns: { executionId: 'Slip', executedAt: 'Done' } } },
      asked: ['columns.busted=Status'],
    },
    ['1 buy 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a source of release 0.3.0 keeps its ambiguous names',
    `Deal,Account,Time (UTC),Product,Side,Amount,Rate,Market Price,Type
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,7,Outright`,
    { background: { source: { answers: {}, learned: { decimalSign: '.' } } } },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'it does not keep a wrong one',
    `Deal,Account,Time (UTC),Symbol,Side,Share count,Price,Amount
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,75`,
    { background: { source: { answers: {}, learned: { decimalSign: '.' } } } },
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
];

test.each(SOURCES)('%s', async (_, file, reading, lines) => {
  expect(await readExport(file, reading)).toEqual(lines);
});
