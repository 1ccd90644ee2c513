import { openStatement } from '../../src/files/statements/statement-file';
import { readExport } from './read-exports';

type Case = [name: string, file: string, asked: string[], lines: string[]];

async function check(...[, file, asked, lines]: Case): Promise<void> {
  expect(await readExport(file, { asked })).toEqual(lines);
}

test.each<Case>([
  [
    'a closed position is two trades under any names for opening and closing',
    `Ticket,Account,Open,Type,Volume,Symbol,Price,Close,Price
    7700,west,2026-08-03 10:15,buy,30,ZINC,2.5,2026-08-03 11:40,2.75`,
    ['timeZone=UTC'],
    ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'beside an opening and a closing price, the closing time is asked for',
    `Date,Account,Symbol,Open level,Close level,Size,DateUtc,OpenDateUtc
    2026-08-03,west,ZINC,2.5,2.75,-30,2026-08-03T11:40,2026-08-03T10:15`,
    ['columns.closedAt=DateUtc'],
    ['- west sell 30 ZINC 2.5 08-03T10:15', '- west buy 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'the closing price of the day closes no position',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Open price,Close price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,2.4,2.75`,
    [],
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a closed position can have dates and times in separate columns',
    `Account,Open date,Open time,Close date,Close time,Symbol,Side,Qty,Entry price,Exit price
    west,2026-08-03,10:15,2026-08-04,11:40,ZINC,Long,30,2.5,2.75`,
    ['timeZone=UTC'],
    ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.75 08-04T11:40'],
  ],
  [
    'a closing side is that of the closing trade',
    `Account,Symbol,Closing side,Qty,Entry price,Exit price,Closing time (UTC)
    west,ZINC,Sell,30,2.5,2.75,2026-08-03 11:40`,
    [],
    ['- west sell 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a purchase beside its sale needs no side',
    `Account,Symbol,Qty,Buy price,Sell price,Buy time (UTC),Sell time (UTC)
    west,ZINC,30,2.5,2.75,2026-08-03 10:15,2026-08-03 11:40`,
    [],
    ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'the buy price of a short position is that of its purchase',
    `Account,Symbol,Direction,Qty,Buy price,Sell price,Buy time (UTC),Sell time (UTC)
    west,ZINC,Short,30,2.5,2.75,2026-08-03 11:40,2026-08-03 10:15`,
    [],
    ['- west buy 30 ZINC 2.5 08-03T11:40', '- west sell 30 ZINC 2.75 08-03T10:15'],
  ],
])('%s', check);

test.each<Case>([
  [
    'a name is not preferred to a symbol with its exchange',
    `Deal,Account,Time (UTC),Instrument,Instrument Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,Zinco,ZNC:xmil,Buy,30,2.5`,
    ['columns.symbol=Instrument Symbol'],
    ['1 west buy 30 ZNC:xmil 2.5 08-03T10:15'],
  ],
  [
    'an id beside limit prices may be that of the order, and an unfilled order is no trade',
    `Id,Account,Filled at,Symbol,Side,Qty,Limit price,Fill price,Status
    41,west,2026-08-03T10:15Z,ZINC,Buy,30,2.6,2.5,Filled
    42,west,,ZINC,Sell,8,3,,Cancelled`,
    ['columns.executionId=none'],
    ['- west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a status that only says filled is no question, and a row with nothing filled is no trade',
    `Account,Time (UTC),Symbol,Side,Filled qty,Fill price,Order status
    west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled
    west,2026-08-03 11:40,ZINC,Sell,0,,Cancelled`,
    [],
    ['- west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'another status of a trade is still a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Order status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,Withdrawn`,
    ['columns.busted=none'],
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
])('%s', check);

test.each<Case>([
  [
    'the name of a security does not say what its row is',
    `Account,Time (UTC),Action,Symbol,Description,Qty,Price
    west,2026-08-03 10:15,YOU BOUGHT ACME TOTAL MARKET (ATM) (Cash),ATM,ACME TOTAL MARKET,30,2.5
    west,2026-08-03 11:40,YOU SOLD OPENING TRANSACTION PUT (ZINC),ZINC26P,PUT (ZINC),-8,2.75
    west,2026-08-03 12:05,REINVESTMENT ACME DIVIDEND FUND (ADF) (Cash),ADF,ACME DIVIDEND FUND,2,4
    west,2026-08-03 12:05,REINVESTMENT TIN CORP (TIN) (Cash),TIN,TIN CORP,3,5`,
    ['values.kind.REINVESTMENT=buy'],
    [
      '- west buy 30 ATM 2.5 08-03T10:15',
      '- west sell 8 ZINC26P 2.75 08-03T11:40',
      '- west buy 2 ADF 4 08-03T12:05',
      '- west buy 3 TIN 5 08-03T12:05',
    ],
  ],
  [
    'a cancellation counts also behind the name',
    `Account,Time (UTC),Action,Symbol,Description,Qty,Price
    west,2026-08-03 10:15,YOU BOUGHT TIN CORP (TIN),TIN,TIN CORP,30,2.5
    west,2026-08-03 10:15,YOU BOUGHT TIN CORP (TIN) CANCELLED,TIN,TIN CORP,-30,2.5`,
    [],
    ['- west buy 30 TIN 2.5 08-03T10:15 busted'],
  ],
  [
    'opening and closing a long or a short position are sides',
    `Account,Time (UTC),Symbol,Dir,Sz,Px
    west,2026-08-03 10:15,ZINC,Open Long,30,2.5
    west,2026-08-03 10:16,ZINC,Close Long,30,2.5
    west,2026-08-03 10:17,ZINC,Open Short,8,2.5
    west,2026-08-03 10:18,ZINC,Close Short,8,2.5`,
    [],
    [
      '- west buy 30 ZINC 2.5 08-03T10:15',
      '- west sell 30 ZINC 2.5 08-03T10:16',
      '- west sell 8 ZINC 2.5 08-03T10:17',
      '- west buy 8 ZINC 2.5 08-03T10:18',
    ],
  ],
  [
    'the words of an exact name can come in other forms and in either order',
    `Activity type,Account,Time (UTC),Contract name,Side,Qty filled,Execute price
    Fills,west,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    ['columns.symbol=Contract name'],
    ['- west buy 30 ZINC 2.5 08-03T10:15'],
  ],
])('%s', check);

test.each([
  ['Deal,Time,TimeUtc,Symbol,Side,Qty,Price', '1,2026-08-03 12:15,2026-08-03 10:15,ZINC,Buy,30,2.5'],
  ['Deal,Time,Trade account,Symbol,Side,Qty,Price', '1,2026-08-03 12:15,X9,ZINC,Buy,30,2.5'],
])('a source of release 0.3.0 reads %s as before', async (header, row) => {
  const source = { answers: { timeZone: 'Europe/Oslo', accounts: ['west'] }, learned: {} };
  expect(await readExport(`${header}\n${row}`, { background: { source } })).toEqual([
    '1 west buy 30 ZINC 2.5 08-03T10:15',
  ]);
});

test('the question for a closing time says what none means', async () => {
  const file = 'Account,Date (UTC),Symbol,Qty,Open price,Close price\nwest,2026-08-03,ZINC,-30,2.5,2.75\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions).toMatchObject([{ setting: 'columns.closedAt', answers: ['Date (UTC)', 'none'] }]);
  const asked = ['columns.closedAt=none', 'columns.position=Qty'];
  expect(await readExport(file.trim(), { asked, given: ['columns.price=Open price'] })).toEqual([
    'west ZINC -30',
  ]);
});

test('the filled quantity is suggested before that of the order', async () => {
  const file =
    'Account,Time (UTC),Symbol,Side,Qty,Qty filled,Price\nwest,2026-08-03 10:15,ZINC,Buy,30,8,2.5\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions).toMatchObject([{ setting: 'columns.quantity', answers: ['Qty filled', 'Qty'] }]);
});

test.each<Case>([
  [
    'beside an opening and a closing time, the closing price is asked for',
    `Account,Symbol,Quantity,Cost per share,Proceeds per share,Opened date,Closed date
    west,ZINC,30,2.5,2.75,2026-08-03,2026-08-04`,
    [
      'columns.price=Cost per share',
      'columns.closePrice=Proceeds per share',
      'timeZone=UTC',
      'signedQuantities=true',
    ],
    ['- west buy 30 ZINC 2.5 08-03T00:00 day', '- west sell 30 ZINC 2.75 08-04T00:00 day'],
  ],
  [
    'the prices of a closed position can be averages',
    `Account,Symbol,Direction,Opened (UTC),Closed (UTC),Avg. entry price,Avg. close price,Qty
    west,ZINC,Short,2026-08-03 10:15,2026-08-03 11:40,2.5,2.75,30`,
    [],
    ['- west sell 30 ZINC 2.5 08-03T10:15', '- west buy 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'an order that was opened and closed is one trade',
    `Account,Symbol,Side,Open time (UTC),Close time (UTC),Limit price,Fill price,Qty
    west,ZINC,Buy,2026-08-03 10:15,2026-08-03 11:40,2.6,2.5,30`,
    ['columns.executedAt=Close time (UTC)'],
    ['- west buy 30 ZINC 2.5 08-03T11:40'],
  ],
])('%s', check);

test('the time of a trade is no status', async () => {
  const file = 'Account,Filled/Canceled,Symbol,Side,Qty,Price\nwest,2026-08-03T10:15Z,ZINC,Buy,30,2.5\n';
  const { questions } = await openStatement(() => [Buffer.from(file)]);
  expect(questions).toMatchObject([{ setting: 'columns.executedAt' }]);
});
