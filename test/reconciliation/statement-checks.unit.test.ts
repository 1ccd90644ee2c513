import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { openStatement } from '../../src/files/statements/statement-file';
import { previewStatement } from '../../src/files/statements/statement-preview';
import { fileOf, readExport, type Reading } from './read-exports';

type Case = readonly [name: string, file: string, reading: Reading, lines: readonly string[]];

const check = async (...[, file, reading, lines]: Case): Promise<void> => {
  expect(await readExport(file, reading)).toEqual(lines);
};
const open = (file: string, ...answers: string[]) => openStatement(fileOf(file), formatOfAnswers(answers));

const HEAD = 'Deal,Account,Time (UTC),Symbol,Side,Qty,Price';
const BUY = '1,west,2026-08-03 10:15,ZINC,Buy,30,2.5';
const SELL = '2,west,2026-08-03 11:40,ZINC,Sell,8,2.75';
const MONEY = ['compareMoney=true', 'currency=EUR', 'feeSign=positive'];

describe('the total of a trade', () => {
  test.each([
    ['under unknown names', `Kulut,Vero,Summa\n${BUY},4,0.5,-79.50\n${SELL},4,0,18`, 'Kulut+Vero'],
    [
      'beside a known one',
      `Commission,Levy,Net\n${BUY},4,0.01,79.01\n${SELL},4,0.03,17.97`,
      'Commission+Levy',
    ],
    ['beside a gross amount', `Gross,Levy,Net\n${BUY},75,1,76`, 'Levy'],
    [
      'without the part of another',
      `Brokerage,VAT part,Other fee,Net\n${BUY},11,1,2,88`,
      'Brokerage+Other fee',
    ],
    ['after a multiplier', `Multiplier,Levy,Net\n${BUY},50,1,3751`, 'Levy'],
    ['after a rate of exchange', `FX rate,Levy,Net\n${BUY},1.25,1,61`, 'Levy'],
    ['of an option without a multiplier', `Levy,Net\n${BUY},1.3,7501.3`, 'Levy'],
    ['that only a late row has', `Levy,Net\n${`${BUY},,75\n`.repeat(450)}${SELL},1,21`, 'Levy'],
  ])('proves fees %s', async (_, rest, fees) => {
    const { questions } = await open(`${HEAD},${rest}`, ...MONEY);
    expect(questions.find(({ setting }) => setting === 'columns.fee')?.answers[0]).toBe(fees);
  });

  test.each([
    ['with its fees', `Fee,Net\n${BUY},4,-79\n${SELL},4,18`],
    ['with a rebate', `Fee,Commission,Net\n${BUY},-1,4,78`],
    ['with a fee above the proceeds', `Fee,Net\n${SELL},25,-3`],
    ['with decimal commas', `Fee,Net\n1,west,2026-08-03 10:15,ZINC,Buy,300,"12,5","4,5","3.754,50"`],
    ['up to a rounded price', `Net\n1,west,2026-08-03 10:15,ZINC,Buy,3000,12.33,37000`],
    ['beside a profit', `Net P&L\n${SELL},2`],
    ['in the total of another currency', `Total,Total value in SEK\n${BUY},75,790`],
  ])('fits %s', async (_, rest) => {
    expect(await open(`${HEAD},${rest}`, ...MONEY)).toMatchObject({ questions: [], warnings: [] });
  });

  test.each([
    ['a multiplier', `Value\n${BUY},7500`, '30 × 2.5 is 75, but "Value" is 7500 (line 2)'],
    ['a conversion, under any name', `Summa\n${BUY},69.3`, '"Summa" is 69.3'],
    ['a fee without a column', `Gross,Net\n${BUY},75,79`, '"Net" is 79'],
    ['a few cents', `Net\n1,west,2026-08-03 10:15,ZINC,Sell,2,2110.00,4219.95`, '"Net" is 4219.95'],
    ['a late row', `Value\n${`${BUY},75\n`.repeat(450)}${SELL},44`, '"Value" is 44 (line 452)'],
    ['a column that fits by chance', `Leg no,Net\n${BUY},1,76\n${SELL},2,21\n${SELL},3,21`, '"Net" is 76'],
  ])('is only a warning if it differs by %s, until it is accepted', async (_, rest, text) => {
    expect(await open(`${HEAD},${rest}`, ...MONEY)).toMatchObject({
      questions: [],
      warnings: [{ setting: 'totalsMayDiffer', question: expect.stringContaining(text) as string }],
    });
    expect((await open(`${HEAD},${rest}`, ...MONEY, 'totalsMayDiffer=true')).warnings).toEqual([]);
  });

  test('that is only gross leaves a warning about small amounts that are not used', async () => {
    const file = `${HEAD},Gross,Commission,Leimavero,Limit price\n${BUY},75,4,0.38,2.6`;
    expect(await open(file, ...MONEY)).toMatchObject({
      questions: [],
      warnings: [{ setting: 'columns.fee', answers: ['Commission+Leimavero', 'Commission'] }],
    });
  });

  test('stops no script with accrued interest, a profit, fees that are not compared, or answered ones', async () => {
    const file = (name: string): string => `${HEAD},${name},Net\n${BUY},1,76`;
    expect(await open(file('Accrued'), ...MONEY)).toMatchObject({
      questions: [],
      warnings: [{ setting: 'columns.fee' }],
    });
    expect((await open(`${HEAD},Summa,Hankinta,Tulos\n${SELL},22,20,2`, ...MONEY)).questions).toEqual([]);
    expect(await open(file('Levy'))).toMatchObject({ questions: [], warnings: [] });
    expect(await open(file('Levy'), ...MONEY, 'columns.fee=none')).toMatchObject({
      questions: [],
      warnings: [{ question: expect.stringContaining('It fits with columns.fee=Levy.') as string }],
    });
  });

  test.each<Case>([
    [
      'disproves the name Size',
      `Deal,Account,Time (UTC),Symbol,Side,Base,Price,Size\n${BUY},75`,
      { asked: ['columns.quantity=Base'] },
      ['1 west buy 30 ZINC 2.5 08-03T10:15'],
    ],
    [
      'disproves the name Price',
      `Deal,Account,Time (UTC),Symbol,Side,Qty,Hinta,Price\n${BUY},75`,
      { asked: ['columns.price=Hinta'] },
      ['1 west buy 30 ZINC 2.5 08-03T10:15'],
    ],
    [
      'does not disprove the size of an inverse contract',
      `Deal,Account,Time (UTC),Symbol,Side,Size,Price,Value\n${BUY},12`,
      {},
      ['1 west buy 30 ZINC 2.5 08-03T10:15'],
    ],
    [
      'gives the side by its sign, even if earlier files had only purchases',
      `Account,Time (UTC),Symbol,Qty,Unit cost,Value
      west,2026-08-03 10:15,ZINC,30,2.5,-75
      west,2026-08-03 11:40,ZINC,8,2.75,22`,
      { given: ['signedQuantities=true'], asked: ['columns.side=Value'] },
      ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 8 ZINC 2.75 08-03T11:40'],
    ],
    [
      'can be negative for a sale',
      `Account,Time (UTC),Symbol,Qty,Price,Value\nwest,2026-08-03 10:15,ZINC,30,2.5,-75`,
      { given: ['values.side.-=sell', 'values.side.+=buy'], asked: ['columns.side=Value'] },
      ['- west sell 30 ZINC 2.5 08-03T10:15'],
    ],
  ])('%s', check);
});

describe('a reading that may be right', () => {
  test.each([
    [
      'an exchange as the symbol',
      'Deal,Time (UTC),Code,Market,Side,Qty,Price\n1,2026-08-03 10:15,ZINC,XASX,Buy,30,2.5',
      ['columns.symbol=Code'],
      '1 west buy 30 ZINC 2.5 08-03T10:15',
    ],
    [
      'a reference as the order id',
      'Reference,Time (UTC),Symbol,Side,Qty,Price,Your Order\nE-1,2026-08-03 10:15,ZINC,Buy,30,2.5,o-1',
      ['columns.executionId=Reference', 'columns.clientOrderId=Your Order'],
      'E-1 west buy 30 ZINC 2.5 08-03T10:15',
    ],
    [
      'a valid trade with the date of its cancellation',
      'Deal,Time (UTC),Symbol,Side,Qty,Price,Peruttu\n1,2026-08-03 10:15,ZINC,Buy,30,2.5,2026-08-04\n2,2026-08-03 10:15,ZINC,Buy,3,2.5,',
      ['columns.busted=Peruttu', 'values.busted.2026-08-04=true'],
      '1 west buy 30 ZINC 2.5 08-03T10:15 busted',
    ],
    [
      'CST as Chicago',
      'Deal,Time,Symbol,Side,Qty,Price\n1,2026-08-03 18:15 CST,ZINC,Buy,30,2.5',
      ['timeZone=Asia/Shanghai'],
      '1 west buy 30 ZINC 2.5 08-03T10:15',
    ],
  ])('is asked about with other questions, and is otherwise a warning: %s', async (_, file, asked, line) => {
    expect((await readExport(file, { asked: [...asked, 'accounts=west'] }))[0]).toBe(line);
    const { questions, warnings } = await open(file, 'accounts=west');
    expect([questions, warnings[0]?.setting]).toEqual([[], asked[0]!.split('=')[0]]);
    expect((await open(file, 'accounts=west', ...asked)).warnings).toEqual([]);
  });

  test('is not doubted for an earlier time that only some trades have', async () => {
    expect((await open(`${HEAD},Placed\n${BUY},2026-08-03 10:14\n${SELL},`)).warnings).toEqual([]);
  });

  test('is not doubted beside flags, and CST stays Chicago in a zone with another name', async () => {
    const file =
      'Deal,Account,Time,Code,Market,Side,Qty,Price\n1,west,2026-08-03 04:15 CST,O;P,ZINC,Buy,30,2.5';
    expect((await open(file, 'timeZone=Europe/Oslo')).warnings).toEqual([]);
    expect(await readExport(file, { given: ['timeZone=Europe/Oslo'] })).toEqual([
      '1 west buy 30 ZINC 2.5 08-03T10:15',
    ]);
  });
});

test.each<Case>([
  [
    'a fee for a conversion is asked for without a total',
    `${HEAD},Currency conversion fee\n${BUY},0.75`,
    { given: MONEY, asked: ['columns.fee=Currency conversion fee'] },
    ['1 west buy 30 ZINC 2.5 08-03T10:15 fee -0.75'],
  ],
  [
    "fees can be in each pair's quote currency",
    `${HEAD},Fee\n${BUY.replace('ZINC', 'ETH/EUR')},0.5\n${SELL.replace('ZINC', 'ETH-BTC')},0.01`,
    { given: ['compareMoney=true', 'feeSign=positive'], asked: ['currency=QUOTE'] },
    [
      '1 west buy 30 ETH/EUR 2.5 08-03T10:15 fee -0.5 EUR',
      '2 west sell 8 ETH-BTC 2.75 08-03T11:40 fee -0.01 BTC',
    ],
  ],
  [
    'further fills have the symbol and the side of their order, but a payment does not',
    `Account,Side,Symbol,Type,Fill qty,Fill price,Fill time (UTC)
    west,Sell,ZINC,Limit,30,2.5,2026-08-03 10:15
    ,,,,8,2.75,2026-08-03 10:16
    ,,,,1,2.75,2026-08-03 10:17
    west,,,Deposit,1,500,2026-08-03 11:40`,
    {},
    [
      '- west sell 30 ZINC 2.5 08-03T10:15',
      '- west sell 8 ZINC 2.75 08-03T10:16',
      '- west sell 1 ZINC 2.75 08-03T10:17',
    ],
  ],
  [
    'brackets can enclose a unit',
    `${HEAD}\n1,west,2026-08-03 10:15,BTCUSD,Sell,(0.1 BTC),$2.50`,
    {},
    ['1 west sell 0.1 BTCUSD 2.5 08-03T10:15'],
  ],
])('%s', check);

test.each([
  [
    'a contract under an unknown name',
    'Deal,Time (UTC),Company,Strike,Expiry,Side,Qty,Price\n1,2026-08-03 10:15,ZINC,2400,2026-09-26,Buy,30,2.5',
    'Company+Strike+Expiry',
  ],
  [
    'a price that most rows lack',
    `Time (UTC),Symbol,Side,Qty,Hinta,Kulut\n${'2026-08-03 10:15,ZINC,Buy,30,n/a,1\n'.repeat(2)}2026-08-03 10:15,ZINC,Buy,30,2.5,1`,
    'Hinta',
  ],
])('the answers offer %s', async (_, file, answer) => {
  expect((await open(file)).questions.flatMap(({ answers }) => answers)).toContain(answer);
});

test('a file that cannot be read is refused with the reason', async () => {
  const sentences =
    'Date,Reference,Details,Debit,Credit,Balance\n2026-08-03,C1,B 80 ZINC @ 12.50,1009.95,,-1009.95';
  await expect(open(sentences)).rejects.toThrow('the price is only part of the text in "Details"');
  await expect(open(`${HEAD},Note\n${BUY},${'x'.repeat(1_000_100)}`)).rejects.toThrow(
    'line 2: is longer than',
  );
  await expect(readExport(`${HEAD},Fee\n${BUY},1`, { given: [...MONEY, 'currency=QUOTE'] })).rejects.toThrow(
    'must be a pair',
  );
});

test('the preview has fees, cash, balances, and a sample of each column', async () => {
  const file = `${HEAD},Fee,Amount,Balance,Points\n${BUY},4,-79,21,0\n2,west,2026-08-03 11:40,,Deposit,,,,500,521,7`;
  const preview = await previewStatement(fileOf(file), formatOfAnswers(MONEY), {});
  expect(preview).toMatchObject({
    isConfirmed: false,
    firstTrades: [{ fees: [{ amount: '-4', currency: 'EUR' }] }],
    firstCash: [{ kind: 'DEPOSIT', amount: '500', currency: 'EUR' }],
    firstBalances: [{ amount: '21' }, { amount: '521' }],
  });
  expect(preview.tables[0]?.columns.at(-1)).toMatchObject({ name: 'Points', sample: '7', fields: [] });
});
