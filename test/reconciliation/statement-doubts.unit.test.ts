import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { openStatement } from '../../src/files/statements/statement-file';
import { fileOf, readExport } from './read-exports';

const HEADER = 'Account,Time (UTC),Symbol,Side,Qty,Price';
const [BUY, SALE] = ['west,2026-08-03 10:15,ZINC,Buy,30,2.5', 'west,2026-08-03 11:40,ZINC,Sell,20,2.75'];
const [BOUGHT, SOLD] = ['- west buy 30 ZINC 2.5 08-03T10:15', '- west sell 20 ZINC 2.75 08-03T11:40'];

const notesOf = async (file: string, ...answers: string[]) =>
  (await openStatement(fileOf(file), formatOfAnswers(answers))).notes;

describe('equal trades in pairs', () => {
  const rows = [`${BUY},MONEY_OUT`, `${BUY},UNITS_IN`, `${SALE},MONEY_IN`, `${SALE},UNITS_OUT`];
  const meanings = ['MONEY_OUT=ignore', 'MONEY_IN=ignore', 'UNITS_IN=trade', 'UNITS_OUT=trade'];

  test.each([
    ['side by side', rows],
    ['with the cash first', [0, 2, 1, 3].map((index) => rows[index]!)],
  ])('are asked about if an unused column of types tells them apart: %s', async (_, lines) => {
    const asked = ['columns.kind=Posting Type', ...meanings.map((answer) => `values.kind.${answer}`)];
    expect(await readExport([`${HEADER},Posting Type`, ...lines].join('\n'), { asked })).toEqual([
      BOUGHT,
      SOLD,
    ]);
  });

  test('all count if the answer says so', async () => {
    const file = [`${HEADER},Posting Type`, ...rows].join('\n');
    expect(await readExport(file, { asked: ['columns.kind=none'] })).toHaveLength(4);
  });

  test.each([
    ['ignore', [BOUGHT]],
    ['trade', [BOUGHT, BOUGHT]],
  ])('are asked about if their types are known words: %s', async (answer, expected) => {
    const file = `${HEADER},Type\n${BUY},Stock\n${BUY},Cash`;
    expect(await readExport(file, { asked: [`values.kind.Cash=${answer}`] })).toEqual(expected);
  });

  test.each([
    ['Liquidity Type', [`${BUY},Added`, `${BUY},Removed`]],
    ['Fill Type', [`${BUY},Maker`, `${BUY},Taker`]],
    ['Venue', [`${BUY},ARCA`, `${BUY},BATS`]],
    ['Posting Type', [`${BUY},Early`, `${BUY},Late`, `${SALE},Early`]],
  ])('are two trades beside %s %j', async (name, lines) => {
    expect(await readExport([`${HEADER},${name}`, ...lines].join('\n'))).toHaveLength(lines.length);
  });
});

describe('a row with a fee and the quantity 0', () => {
  const file = `Deal,${HEADER},Fee,Fee Currency\n1,${BUY.replace('30', '0.00')},0.01,USD\n2,${SALE},1,USD`;

  test('is no trade, and its fee is named if money is compared', async () => {
    expect(await readExport(file)).toEqual([SOLD.replace('-', '2')]);
    expect(await notesOf(file, 'compareMoney=true', 'feeSign=positive')).toEqual([
      'Amounts are not compared in "Fee" (nothing filled), first 0.01 in line 2',
    ]);
  });

  test('stays a mistake without the fee, because it may cancel a trade', async () => {
    await expect(readExport(file.replace('0.01', '0'))).rejects.toThrow('line 2: quantity');
  });
});

describe('an answer that the file overrules', () => {
  test.each([
    ['Date(UTC)', 'Europe/Madrid', 1],
    ['Time (GMT)', 'Europe/London', 1],
    ['Time (UTC+1)', 'Europe/Madrid', 1],
    ['Time (UTC+2)', 'Europe/Madrid', 0],
    ['Time (UTC)', 'UTC', 0],
    ['Time', 'Europe/Madrid', 0],
  ])('%s with timeZone=%s has %i notes', async (heading, zone, count) => {
    for (const date of ['2026-08-03', '23/08/2026']) {
      const file = `${HEADER}\n${BUY}`.replace('Time (UTC)', heading).replace('2026-08-03', date);
      const note: unknown = expect.stringContaining(
        `timeZone=${zone} is not used for times such as ${date} 10:15 (line 2)`,
      );
      expect(await notesOf(file, `timeZone=${zone}`)).toEqual(Array.from({ length: count }, () => note));
    }
  });

  test('about numbers or dates has a note', async () => {
    const file = `${HEADER}\n${BUY.replace('2026-08-03', '23/08/2026')}`;
    expect(await notesOf(file, 'decimalSign=,', 'dateOrder=month-first')).toEqual([
      "decimalSign=, is not used, because the file's values only fit decimalSign=.",
      "dateOrder=month-first is not used, because the file's values only fit dateOrder=day-first",
    ]);
  });
});
