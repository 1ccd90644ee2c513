import { readExport, type Reading } from './read-exports';

type Case = readonly [name: string, file: string, reading: Reading, lines: readonly string[]];

const ROWS: readonly Case[] = [
  [
    'a file without rows is a quiet day',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price`,
    { asked: ['accounts=west'] },
    [],
  ],
  [
    'deposits, dividends and splits are no trades',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    2,west,2026-08-03 11:40,,Deposit,,
    3,west,2026-08-03 12:05,ZINC,Dividend,30,0.1
    3,west,2026-08-03 12:05,ZINC,Stock Split,30,1.25`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'an unknown word beside a quantity and a price is a question',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Plan,30,2.5
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75
    3,west,2026-08-03 12:05,ZINC,Gift,1,3`,
    { asked: ['values.side.Plan=buy', 'values.side.Gift=ignore'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a sign is not trusted beside unknown row types',
    `Deal,Account,Time (UTC),Symbol,Typ,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Yield,30,0.1
    2,west,2026-08-03 11:40,ZINC,Handel,-8,2.75`,
    { asked: ['columns.kind=Typ', 'values.kind.Yield=dividend', 'values.kind.Handel=trade'] },
    ['2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'orders and lots beside their fills are left out, and equal fills stay two',
    `Trades,Header,DataDiscriminator,Account,Symbol,Time (UTC),Quantity,T. Price
    Trades,Data,Order,west,ZINC,2026-08-03 10:15,-60,2.5
    Trades,Data,Trade,west,ZINC,2026-08-03 10:15,-30,2.5
    Trades,Data,Trade,west,ZINC,2026-08-03 10:15,-30,2.5
    Trades,Data,ClosedLot,,ZINC,2026-01-05,60,2
    Trades,SubTotal,,,ZINC,,-60,`,
    {},
    ['- west sell 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'orders without fills are a question',
    `Trades,Header,DataDiscriminator,Account,Symbol,Time (UTC),Quantity,T. Price
    Trades,Data,Order,west,ZINC,2026-08-03 10:15,-60,2.5`,
    { asked: ['values.kind.Order=trade'] },
    ['- west sell 60 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a cancelled order may have been filled in part',
    `Account,Time (UTC),Symbol,Side,Filled,Price,Status
    west,2026-08-03 10:15,ZINC,Buy,30,2.5,Cancelled
    west,2026-08-03 11:40,ZINC,Sell,0,3,Rejected`,
    { asked: ['values.busted.Cancelled=false'] },
    ['- west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a closed position is two trades',
    `Account:,west
    Positions
    Time,Position,Symbol,Type,Volume,Price,Time,Price
    2026.08.03 10:15,7700,ZINC,buy,30,2.5,2026.08.03 11:40,2.75`,
    { asked: ['timeZone=UTC'] },
    ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 30 ZINC 2.75 08-03T11:40'],
  ],
  [
    'closed positions beside the deals are left out',
    `Account:,west
    Positions
    Time,Position,Symbol,Type,Volume,Price,Time,Price
    2026.08.03 10:15,7700,ZINC,buy,30,2.5,2026.08.03 11:40,2.75
    Deals
    Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'a closing deal has the other side',
    `Account,Symbol,Opening direction,Closing time (UTC),Entry price,Closing price,Closing quantity
    west,ZINC,Buy,2026-08-03 11:40,2.5,2.75,8`,
    {},
    ['- west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a table goes on after an indented one',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    ,Time,Fee,Fee Asset
    ,2026-08-03 10:15,0.2,EUR
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15', '2 west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'indented fills count instead of their order',
    `Account,Time (UTC),Symbol,Side,Qty,Price
    west,2026-08-03 10:00,ZINC,Sell,38,2.55
    ,Time (UTC),Qty,Price
    ,2026-08-03 10:15,30,2.5
    ,2026-08-03 11:40,8,2.75`,
    {},
    ['- west sell 30 ZINC 2.5 08-03T10:15', '- west sell 8 ZINC 2.75 08-03T11:40'],
  ],
  [
    'a date alone is marked',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03,ZINC,Buy,30,2.5`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T00:00 day'],
  ],
  [
    'a cancelling row finds its trade by another id',
    `ExecID,Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type,OrigTradeID
    x9,1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade,
    ,,west,2026-08-03 10:15,ZINC,Buy (Ca.),-30,2.5,TradeCancel,1`,
    {},
    ['x9 west buy 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a cancelling row can come first',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type,OrigTradeID
    ,west,2026-08-03 10:15,ZINC,Buy (Ca.),-30,2.5,TradeCancel,1
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade,
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,Trade,`,
    {},
    ['2 west sell 8 ZINC 2.75 08-03T11:40', '1 west buy 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a later row books a cancelled trade again',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type,OrigTradeID
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade,
    ,west,2026-08-03 10:15,ZINC,Buy (Ca.),-30,2.5,TradeCancel,1
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.55,Trade,`,
    {},
    ['1 west buy 30 ZINC 2.55 08-03T10:15'],
  ],
  [
    'a row can cancel a trade of an earlier file',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type,OrigTradeID
    ,west,2026-08-03 10:15,ZINC,Buy (Ca.),-30,2.5,TradeCancel,1`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15 busted earlier'],
  ],
  [
    'a row without ids cancels one of two equal trades',
    `Account,Time (UTC),Symbol,Side,Qty,Price,Type
    west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade
    west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade
    west,2026-08-03 10:15,ZINC,Buy,30,2.5,Cancel`,
    {},
    ['- west buy 30 ZINC 2.5 08-03T10:15', '- west buy 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a status can cancel the row with the same id',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Status
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Filled
    1,west,2026-08-03 16:00,ZINC,Buy,30,2.5,Void`,
    { given: ['values.busted.Void=cancellation'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15 busted'],
  ],
  [
    'a time in force cancels nothing',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Immediate or Cancel`,
    {},
    ['1 west buy 30 ZINC 2.5 08-03T10:15'],
  ],
  [
    'fees, financing, deposits and balances are read on request',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Commission,Swap,Profit,Balance
    3,west,2026-08-03 12:05,,balance,,,0,0,500,500
    2,west,2026-08-03 11:40,ZINC,Sell,8,2.75,-0.4,-1.1,2,500.5`,
    { given: ['compareMoney=true'], asked: ['feeSign=negative', 'currency=EUR'] },
    [
      'DEPOSIT 500',
      'balance 500',
      '2 west sell 8 ZINC 2.75 08-03T11:40 fee -0.4',
      'FINANCING -1.1',
      'balance 500.5',
    ],
  ],
  [
    'fees can have several columns, currencies and signs',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Fee,Clearing charge (USD)
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,-0.02BNB,$0.30`,
    { given: ['compareMoney=true'], asked: ['columns.fee=Fee+Clearing charge (USD)', 'feeSign=positive'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15 fee 0.02 BNB fee -0.3 USD'],
  ],
  [
    'cash can have a table of its own',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    Cash
    Account,Time (UTC),Type,Currency,Amount
    west,2026-08-03 11:40,Withdrawal,EUR,70
    west,2026-08-03 12:05,Goodwill,EUR,5`,
    { given: ['compareMoney=true'], asked: ['values.kind.Goodwill=other'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15', 'WITHDRAWAL -70 EUR', 'OTHER 5 EUR'],
  ],
];

test.each(ROWS)('%s', async (_, file, reading, lines) => {
  expect(await readExport(file, reading)).toEqual(lines);
});

test.each([
  [
    'a purchase with a minus sign',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,-30,2.5`,
    'signedQuantities=false',
  ],
  [
    'a trade without a price',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    2,west,2026-08-03 11:40,ZINC,Sell,8,`,
    'skipLines=3',
  ],
  [
    'a trade without a symbol',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5
    2,west,2026-08-03 11:40,,Sell,8,2.75`,
    'constants.symbol=TIN',
  ],
  [
    'an account with a space',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,West 1,2026-08-03 10:15,ZINC,Buy,30,2.5`,
    'values.accountId.West 1=west',
  ],
  [
    'a reference that is no order id',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Reference
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,by phone`,
    'columns.clientOrderId=none',
  ],
  [
    'a quantity in the quote currency',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price
    1,west,2026-08-03 10:15,SOLEUR,Buy,75 EUR,2.5`,
    'values.quantity.75 EUR=30',
  ],
  [
    'a cancellation that names no trade',
    `Deal,Account,Time (UTC),Symbol,Side,Qty,Price,Type,Of
    1,west,2026-08-03 10:15,ZINC,Buy,30,2.5,Trade,
    2,west,2026-08-03 11:40,ZINC,Sell,30,2.5,Reversal,1`,
    'columns.cancels=Of',
  ],
])('the refusal of %s names the answer that resolves it', async (_, file, answer) => {
  await expect(readExport(file)).rejects.toThrow(answer.replace(/=.*/, '='));
  expect(await readExport(file, { given: [answer] })).not.toEqual([]);
});
