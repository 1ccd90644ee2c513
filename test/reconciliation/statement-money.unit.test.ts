import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { previewStatement } from '../../src/files/statements/statement-preview';
import { fileOf, readExport } from './read-exports';

const GIVEN = ['compareMoney=true', 'accounts=west', 'timeZone=UTC', 'decimalSign=.', 'currency=EUR'];
const preview = (file: string, ...answers: string[]) =>
  previewStatement(fileOf(file), formatOfAnswers([...GIVEN, ...answers]), {});
const read = (file: string, asked: string[] = [], ...given: string[]) =>
  readExport(file, { given: [...GIVEN, ...given], asked });

const HEAD = 'Date,Action,Symbol,Quantity,Price,Amount';
const BUY = '2026-08-03,Buy,ZINC,30,2.5,-75';
const BOUGHT = '- west buy 30 ZINC 2.5 08-03T00:00 day';

describe('an amount that is not compared', () => {
  test('leads to a warning if its word is unknown and its quantity is 0, and counts after the answer', async () => {
    const file = `${HEAD}\n${BUY}\n2026-08-04,Custody,,0,,-17.20\n2026-08-05,Expired,ZINC,0,0,0`;
    expect(await preview(file)).toMatchObject({
      questions: [],
      warnings: [{ setting: 'values.side.Custody', question: expect.stringContaining('-17.20') as string }],
      notes: [],
    });
    expect(await read(file, [], 'values.side.Custody=fee')).toEqual([BOUGHT, 'FEE -17.2']);
    expect(await preview(file, 'values.side.Custody=ignore')).toMatchObject({ warnings: [], notes: [] });
  });

  test.each([
    [
      'the fees of closed positions',
      `Symbol,Type,Size,Open Time,Close Time,Open Price,Close Price,Commission,Profit
       ZINC,Long,3,2026-08-03 10:15,2026-08-03 11:40,2.5,2.75,-0.42,0.75`,
      '"Commission" (a closed position is two trades), first -0.42 in line 2',
    ],
    [
      'a table that is not used',
      `Ledger
       Day,Code,Text,Levy,Sum
       2026-08-03,X1,30 ZINC,-0.35,-75.00
       Fills
       Exec Time,Side,Qty,Symbol,Price
       2026-08-03 10:15,Buy,30,ZINC,2.5`,
      '"Levy", "Sum" (table "Ledger"), first -0.35 in line 3',
    ],
    [
      'a row without a word',
      `${HEAD}\n${BUY}\n2026-08-04,,,,,9.10`,
      '"Amount" (no quantity and no price), first 9.10 in line 3',
    ],
    [
      'a row that changes a holding',
      `${HEAD}\n${BUY}\n2026-08-04,Merger,ZINC,,,6`,
      '"Amount" (Action "Merger"), first 6 in line 3',
    ],
    [
      'cash without a date',
      `${HEAD}\n${BUY}\n,Interest,,,,0.80\nTotal,,,,,-74.20`,
      '"Amount" (title, note or total), first 0.80 in line 3',
    ],
    [
      'cash whose word begins with "Total"',
      `${HEAD}\n${BUY}\n2026-08-04,Total Return Payment,,,,9.10\n2026-08-04,Total,,,,-65.90`,
      '"Amount" (Action "Total Return Payment"), first 9.10 in line 3',
    ],
    [
      'cash without a date whose name begins with "Total"',
      `${HEAD},Description\n${BUY},\nTotal in EUR,,,,,-75,\n,Dividend,BND,,,0.80,Total Bond Fund`,
      '"Amount" (title, note or total), first 0.80 in line 4',
    ],
    [
      'a further column of a cash row',
      `Date,Type,Amount,Charges\n2026-08-04,Dividend,8,-1.20`,
      '"Charges" (beside the amount of a cash row), first -1.20 in line 2',
    ],
  ])('is named without a question: %s', async (_, file, note) => {
    expect(await preview(file, 'feeSign=negative')).toMatchObject({
      questions: [],
      mistakes: [],
      notes: [`Amounts are not compared in ${note}`],
    });
  });

  test('is not named if money is not compared', async () => {
    const file = `${HEAD}\n${BUY}\n2026-08-04,Custody,,0,,-17.20\n2026-08-04,,,,,9.10`;
    expect(await preview(file, 'compareMoney=false')).toMatchObject({ warnings: [], notes: [] });
  });

  test('leaves the fee of a trade unknown if its payment row has it', async () => {
    const file = `Symbol,Time,Type,Amount,Price,Fee,Currency
      ZINC-EUR,2026-08-03 10:15,Sell,30,2.5,0,ZINC
      ZINC-EUR,2026-08-03 10:15,Sell,75,2.5,0.15,EUR`;
    const answers = ['columns.quantity=Amount', 'feeSign=positive'];
    expect(await read(file, [], ...answers)).toEqual(['- west sell 30 ZINC-EUR 2.5 08-03T10:15']);
    expect((await preview(file, ...answers)).notes).toEqual([expect.stringContaining('0.15 in line 3')]);
  });
});

describe('a cash row', () => {
  test("is what its words say before a security's name", async () => {
    const file = `Date,Action,Symbol,Description,Quantity,Price,Amount
      2026-08-03,Buy,ZINC,ZINC INC,30,2.5,-75
      2026-08-04,INTEREST ELM CITY FUEL TAX NOTE 2031,ELM31,ELM CITY FUEL TAX NOTE 2031,,,44
      2026-08-05,Dividend Withholding Tax,ZINC,Withholding Tax,,,-3`;
    expect(await read(file)).toEqual([BOUGHT, 'FINANCING 44', 'TAX -3']);
  });

  test('gets a warning if such a name may have decided, and no column has it', async () => {
    const text = 'INTEREST ELM CITY FUEL TAX NOTE 2031';
    const file = `${HEAD}\n${BUY}\n2026-08-04,${text},ELM31,,,44\n2026-08-05,Dividend Withholding Tax,ZINC,,,-3`;
    expect(await preview(file, 'chargeSign=negative')).toMatchObject({
      questions: [],
      warnings: [
        { setting: `values.side.${text}`, question: expect.stringContaining('44 in line 3') as string },
      ],
    });
    expect(await read(file, [], `values.side.${text}=financing`)).toEqual([BOUGHT, 'FINANCING 44', 'TAX -3']);
  });

  test('without a trade date has its other date, but a trade does not', async () => {
    const file = `Trade Date,Value Date,Action,Symbol,Quantity,Price,Amount
      2026-08-03,2026-08-05,Buy,ZINC,30,2.5,-75
      -,2026-08-07,Dividend,ZINC,30,-,4.20`;
    expect(await preview(file)).toMatchObject({
      mistakes: [],
      firstTrades: [{ executedAt: '2026-08-03T00:00:00Z' }],
      firstCash: [{ kind: 'DIVIDEND', amount: '4.2', occurredAt: '2026-08-07T00:00:00Z' }],
    });
    expect((await preview(`${file}\n-,2026-08-07,Sell,ZINC,8,3,24`)).mistakes).toHaveLength(1);
  });

  test('asks for the column of its amount', async () => {
    const file = `Date,Action,Symbol,Quantity,Price,Muutos\n${BUY}\n2026-08-04,Dividend,ZINC,,,4.20`;
    expect((await preview(file)).questions).toMatchObject([
      { setting: 'columns.amount', answers: ['Muutos'] },
    ]);
    expect(await read(file, ['columns.amount=Muutos'])).toEqual([BOUGHT, 'DIVIDEND 4.2']);
    expect(await read(file, [], 'skipLines=3')).toEqual([BOUGHT]);
  });
});

test.each([
  ['Created at 2026-08-09 17:00', []],
  ['Created on August 9, 2026', []],
  ['2026-08-0', [expect.stringContaining('is cut off')]],
  ['2026-08-04,Sell,ZI', [expect.stringContaining('is cut off')]],
])('a last line "%s" without a line break is a note only if it begins with words', async (last, mistakes) => {
  const file = () => [Buffer.from(`${HEAD}\n${BUY}\n\n${last}`)];
  expect(await previewStatement(file, formatOfAnswers(GIVEN), {})).toMatchObject({ trades: 1, mistakes });
});

test.each([
  ['executedAt', 'Settle Day,Booked Day,Price\nZINC,Buy,30,2026-08-05,2026-08-03,2.5', 'Booked Day'],
  ['fee', 'Date,Price,Fee Rate,Fee Paid\nZINC,Buy,30,2026-08-03,2.5,12,0.09', 'Fee Paid'],
  ['price', 'Date,Price,Avg Price\nZINC,Buy,30,2026-08-03,2.6,2.5', 'Avg Price'],
])('the first suggestion for %s is what belongs to the trade', async (field, rest, first) => {
  const { questions } = await preview(`Symbol,Side,Qty,${rest}`);
  expect(questions.find(({ setting }) => setting === `columns.${field}`)?.answers[0]).toBe(first);
});
