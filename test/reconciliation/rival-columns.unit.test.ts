import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { describeQuestion, openStatement } from '../../src/files/statements/statement-file';
import { fileOf, readStatement } from './read-exports';

type Columns = Record<string, string | undefined>;

/** Two trades. A column that is undefined is left out. */
function open(change: Columns, ...answers: string[]) {
  const columns = Object.entries({
    'Trade No': 'D-71 D-72',
    Account: 'west west',
    'Trade Time': '2026-08-03T10:15:00Z 2026-08-03T11:40:00Z',
    Symbol: 'ZINC TIN',
    Side: 'Buy Sell',
    Quantity: '30 8',
    Price: '2.5 31.5',
    ...change,
  } as Columns).flatMap(([name, cells]) => (cells === undefined ? [] : [[name, ...cells.split(' ')]]));
  const text = [0, 1, 2].map((row) => columns.map((cells) => cells[row]).join(',')).join('\n');
  return openStatement(fileOf(text), formatOfAnswers(answers));
}

/** Gives the first answer to each warning. */
async function followWarnings(change: Columns, ...given: string[]) {
  const { questions, warnings } = await open(change, ...given);
  expect(questions).toEqual([]);
  const chosen = warnings.map(({ setting, answers }) => `${setting}=${answers[0]}`);
  const answered = await open(change, ...given, ...chosen);
  expect(answered.warnings).toEqual([]);
  return { chosen, ...(await readStatement(answered)) };
}

test.each([
  'Cust Ref',
  'Ord No',
  'Ext. Ref',
  'Auftragsnummer',
  'Ihre Referenz',
  "N° d'ordre",
  'Número de orden',
  'Rif. cliente',
  'Uw referentie',
])('"%s" is offered as the order id, and only read after the answer', async (name) => {
  const change = { [name]: 'a-1 a-2' };
  expect((await readStatement(await open(change))).trades[0]?.clientOrderId).toBeUndefined();
  expect((await followWarnings(change)).trades.map((each) => each.clientOrderId)).toEqual(['a-1', 'a-2']);
  expect((await open(change, 'columns.clientOrderId=none')).warnings).toEqual([]);
});

test('the warning names the reading, the other column and the answers', async () => {
  expect((await open({ Ticker: 'ZN TN' })).warnings.map(describeQuestion)).toEqual([
    'Which column has the symbol? (line 1) "Symbol" is used, but "Ticker" may have it. Answer with columns.symbol, e.g. columns.symbol=Ticker or Symbol',
  ]);
});

test("a bare reference beside the order's is offered as the execution id", async () => {
  const { trades } = await followWarnings({
    'Trade No': undefined,
    Reference: 'D-71 D-72',
    'Cust Ref': 'a-1 a-1',
  });
  expect(trades).toMatchObject([
    { executionId: 'D-71', clientOrderId: 'a-1' },
    { executionId: 'D-72', clientOrderId: 'a-1' },
  ]);
});

test.each([
  ['STOCK STOCK', []],
  ['Aktie Aktie', ['columns.symbol=Ticker']],
  ['STK ETF', ['columns.symbol=Ticker']],
])('the classes "%s" beside a ticker give way to it, with the answers %j', async (Instrument, chosen) => {
  expect(await followWarnings({ Symbol: undefined, Instrument, Ticker: 'ZINC TIN' })).toMatchObject({
    chosen,
    trades: [{ symbol: 'ZINC' }, { symbol: 'TIN' }],
  });
});

test.each<Columns>([{ Market: 'XLON XLON' }, { Instrument: 'Shareco Shareco' }])(
  'a symbol that is also the name of a class is read beside %j',
  async (change) => {
    expect(await followWarnings({ Symbol: 'SHARE SHARE', ...change })).toMatchObject({
      chosen: [],
      trades: [{ symbol: 'SHARE' }, { symbol: 'SHARE' }],
    });
  },
);

test.each<[Columns, string]>([
  [{ 'Txn No': 'X-1 X-2' }, 'executionId=Txn No'],
  [{ Kontonr: 'east east' }, 'accountId=Kontonr'],
  [{ Units: '3 4' }, 'quantity=Units'],
  [{ Kurs: '2.6 31.7' }, 'price=Kurs'],
  [{ Direction: 'Sell Buy' }, 'side=Direction'],
])('%j is offered beside the chosen column', async (change, answer) => {
  expect((await followWarnings(change)).chosen).toEqual([`columns.${answer}`]);
});

test('a fee under a foreign name is offered only if money is compared', async () => {
  const change = { Provision: '0.4 0.9' };
  expect((await open(change)).warnings).toEqual([]);
  const { questions, warnings } = await open(change, 'compareMoney=true', 'currency=USD');
  expect([...questions, ...warnings]).toMatchObject([
    { setting: 'columns.fee', answers: ['Provision', 'none'] },
  ]);
});

test('a second fee is offered in addition to the first', async () => {
  const change = { Commission: '1.5 2.5', Provision: '0.4 0.9' };
  const { questions, warnings } = await open(change, 'compareMoney=true', 'currency=USD', 'feeSign=positive');
  expect([...questions, ...warnings]).toMatchObject([
    { setting: 'columns.fee', answers: ['Commission+Provision', 'Commission', 'none'] },
  ]);
});

test.each<Columns>([
  { Ticker: 'ZINC TIN' },
  { Ticker: ' ' },
  { Whg: 'USD USD' },
  { Instrument: 'Zinc Tin' },
  { 'Client Order ID': 'a-1 a-2', 'Order ID': '9001 9002' },
  { 'Exec ID': 'X-1 X-2' },
  { 'Order Type': 'Limit Market', 'Order Qty': '50 10' },
  { Client: 'Miller Miller' },
  { Direction: 'in out' },
])('a column that says the same or less gets no warning: %j', async (change) => {
  expect(await open(change)).toMatchObject({ questions: [], warnings: [] });
});

test('the name of a class stays the symbol if no other column has an exact name', async () => {
  const statement = await open({ Symbol: undefined, Instrument: 'SHARE SHARE', Market: 'XLON XLON' });
  expect((await readStatement(statement)).trades[0]?.symbol).toBe('SHARE');
});
