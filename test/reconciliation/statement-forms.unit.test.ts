import { openStatement } from '../../src/files/statements/statement-file';
import type { StatementFormat } from '../../src/contracts/statements';
import { readStatement } from './read-exports';

/** The same two trades, as programs of different kinds export them. */
const TRADES = [
  {
    ...{ executionId: '90017', accountId: 'south', clientOrderId: 'k-31', symbol: 'EURGBP', side: 'sell' },
    ...{ quantity: '1250.5', price: '0.8517', executedAt: '2026-06-30T13:05:09Z', busted: false },
  },
  {
    ...{ executionId: '90018', accountId: 'south', clientOrderId: 'k-32', symbol: 'EURCHF', side: 'buy' },
    ...{ quantity: '9000', price: '0.9561', executedAt: '2026-06-30T13:05:10Z', busted: true },
  },
];

const FORMS: readonly (readonly [form: string, text: string, format: StatementFormat])[] = [
  [
    'a FIX engine, with its own names and codes',
    `ExecID|ClOrdID|Account|Symbol|Side|LastQty|LastPx|TransactTime|Status
90017|k-31|south|EURGBP|2|1250.5|0.8517|20260630-13:05:09|Filled
90018|k-32|south|EURCHF|1|9000|0.9561|20260630-13:05:10|Busted`,
    { timeZone: 'UTC' },
  ],
  [
    'a crypto exchange, with order types beside sides',
    `"txid","ordertxid","pair","time (UTC)","type","ordertype","price","cost","vol","login","state"
"90017","k-31","EURGBP","2026-06-30 13:05:09.0000","sell","limit",0.85170,1065.05,1250.50000000,"south","done"
"90018","k-32","EURCHF","2026-06-30 13:05:10.0000","buy","market",0.95610,8604.90,9000.00000000,"south","cancelled"`,
    {},
  ],
  [
    'a trading terminal, whose times are those of the server and whose first table is another one',
    `Trade History Report\t\t\t\t\t\t\t\t
Account:\tsouth\t\t\t\t\t\t\t
Positions\t\t\t\t\t\t\t\t
Opened\tPosition\tItem\tKind\tSwap\tResult\t\t\t
2026.06.30 12:00:00\t3\tEURGBP\tlong\t0.00\t17.20\t\t\t
Deals\t\t\t\t\t\t\t\t
Time\tDeal\tSymbol\tType\tDirection\tVolume\tPrice\tOrder\tState
2026.06.30 16:05:09\t90017\tEURGBP\tsell\tin\t1 250.5\t0.8517\tk-31\tfilled
2026.06.30 16:05:10\t90018\tEURCHF\tbuy\tout\t9 000\t0.9561\tk-32\tcanceled
Balance:\t\t\t\t\t\t17.20\t\t`,
    { timeZone: 'Europe/Helsinki' },
  ],
  [
    'a German bank, with a time of day in a column of its own',
    `Umsätze vom 30.06.2026;;;;;;;;
Transaktionsnummer;Referenz;Konto;Symbol;Kauf/Verkauf;Anzahl;Kurs;Datum;Uhrzeit;Status
90017;k-31;south (Devisen);EURGBP;Verkauf;1.250,5;0,8517;30.06.2026;15:05:09;ok
90018;k-32;south (Devisen);EURCHF;Kauf;9.000;0,9561;30.06.2026;15:05:10;void`,
    { timeZone: 'Europe/Berlin', columns: { executionId: 'Transaktionsnummer', clientOrderId: 'Referenz' } },
  ],
  [
    'a prime broker, in sections with signed quantities',
    `H,FILE,2026-06-30,south
Trades,Header,Account,Trade No,Client Ref,Security,Quantity,Trade Price,Trade Date/Time,Code
Trades,Data,south,90017,k-31,EURGBP,"-1,250.5",0.8517,"2026-06-30, 09:05:09",P;O
Trades,Data,south,90018,k-32,EURCHF,"9,000",0.9561,"2026-06-30, 09:05:10",O;Ca
Trades,SubTotal,,,,EURGBP,"-1,250.5",,,
Fees,Header,Account,Fee No,Text,Security,Amount,Rate,Date,Code
Fees,Data,south,1,ticket,EURGBP,2.50,1,2026-06-30,`,
    { timeZone: 'America/New_York' },
  ],
];

test.each(FORMS)('a statement of %s is read as it comes', async (_, text, format) => {
  const { trades } = await readStatement(await openStatement(() => [Buffer.from(text)], format));
  expect(trades).toEqual(TRADES);
});

test('the positions of a statement are read in the words of brokers', async () => {
  const text = `Account;Instrument;Net position\nsouth;EURGBP;-1.250,5\nsouth;EURCHF;9.000`;
  const { positions } = await readStatement(await openStatement(() => [Buffer.from(text)], {}));
  expect(positions).toEqual([
    { accountId: 'south', symbol: 'EURGBP', position: '-1250.5' },
    { accountId: 'south', symbol: 'EURCHF', position: '9000' },
  ]);
});
