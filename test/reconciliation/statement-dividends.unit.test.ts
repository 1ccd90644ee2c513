import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { previewStatement } from '../../src/files/statements/statement-preview';
import { fileOf, readExport } from './read-exports';

const GIVEN = ['compareMoney=true', 'accounts=west', 'timeZone=UTC', 'decimalSign=.', 'currency=EUR'];
const preview = (file: string, ...answers: string[]) =>
  previewStatement(fileOf(file), formatOfAnswers([...GIVEN, ...answers]), {});

/** A purchase, and a row of 2 at 4. */
function fileWith(action: string, type: string, amount: string, { paid = '-75', name = 'Net Amount' } = {}) {
  return `Trade Date,Action,Symbol,Quantity,Price,${name},Activity Type
    2026-08-03,Buy,ZINC,30,2.5,${paid},Trades
    2026-08-04,${action},ZINC,2,4,${amount},${type}`;
}

const BOUGHT = '- west buy 30 ZINC 2.5 08-03T00:00 day';
const REINVESTED = '- west buy 2 ZINC 4 08-04T00:00 day';
const UNSIGNED = { paid: '75' };

describe('a dividend with a quantity and a price', () => {
  test.each<[string, string, string[], string]>([
    ['money comes in', fileWith('CDV', 'Dividends', '8'), [], 'DIVIDEND 8'],
    ['a reinvestment', fileWith('REI', 'Dividend reinvestment', '-8'), ['side.REI=buy'], REINVESTED],
    ['a payment in brackets', fileWith('REI', 'Dividends', '(8.00)'), ['side.REI=buy'], REINVESTED],
    [
      'no other word',
      fileWith('', 'Dividend reinvestment', '-8'),
      ['kind.Dividend reinvestment=buy'],
      REINVESTED,
    ],
    [
      'an amount that is not read',
      fileWith('Dividend', '', '-8', { name: 'Value' }),
      ['side.Dividend=buy'],
      REINVESTED,
    ],
    ['a short position', fileWith('DIV', 'Dividends', '-8'), ['side.DIV=dividend'], 'DIVIDEND -8'],
    ['a reversal', fileWith('Reversal', 'Dividends', '-8'), ['kind.Dividends=dividend'], 'DIVIDEND -8'],
    [
      'a reversal in one word',
      fileWith('Dividend Reversal', '', '-8'),
      ['side.Dividend Reversal=dividend'],
      'DIVIDEND -8',
    ],
    ['a tax under a code', fileWith('NRT', 'Dividends', '-8'), ['side.NRT=tax'], 'TAX -8'],
    ['a word for a tax', fileWith('Withholding', 'Dividends', '-8'), [], 'DIVIDEND -8'],
    ['no signs', fileWith('Cash Dividend', '', '8', UNSIGNED), [], 'DIVIDEND 8'],
    [
      'no signs and an unknown word',
      fileWith('REI', 'Dividends', '8', UNSIGNED),
      ['side.REI=buy', 'kind.Dividends=trade'],
      REINVESTED,
    ],
    [
      'no amount and an unknown word',
      fileWith('REI', 'Dividends', ''),
      ['side.REI=buy', 'kind.Dividends=trade'],
      REINVESTED,
    ],
  ])('is cash or a question: %s', async (_, file, answers, line) => {
    const asked = answers.map((answer) => `values.${answer}`);
    expect(await readExport(file, { given: GIVEN, asked })).toEqual([BOUGHT, line]);
    expect(await preview(file, ...asked)).toMatchObject({ warnings: [] });
  });

  test('is asked about with answers for both a purchase and cash', async () => {
    expect(await preview(fileWith('REI', 'Dividends', '-8'), 'compareMoney=false')).toMatchObject({
      questions: [
        { setting: 'values.side.REI', answers: ['buy', 'dividend', 'tax', 'cancellation', 'ignore'] },
      ],
    });
  });

  test.each([
    [
      'purchases are positive',
      `${fileWith('REI', 'Dividends', '8', UNSIGNED)}\n2026-08-05,Sell,ZINC,1,3,-3,Trades`,
    ],
    ['no amount is negative', fileWith('REI', 'Dividends', '8', UNSIGNED).replace('Buy', 'Sell')],
  ])('is not proved by a positive amount if %s', async (_, file) => {
    expect(await preview(file)).toMatchObject({ questions: [{ setting: 'values.side.REI' }] });
  });

  test('is asked about if a known side makes it a purchase', async () => {
    expect(await preview(fileWith('Buy', 'Dividends', '-8'))).toMatchObject({
      questions: [{ setting: 'values.kind.Dividends' }],
    });
  });

  test('has a warning if amounts have no signs and its word says more', async () => {
    const file = fileWith('Dividend reinvestment', '', '8', UNSIGNED);
    const setting = 'values.side.Dividend reinvestment';
    expect(await preview(file)).toMatchObject({ trades: 1, questions: [], warnings: [{ setting }] });
    expect(await preview(file, `${setting}=buy`)).toMatchObject({ trades: 2, questions: [], warnings: [] });
  });

  test('is cash under the documented word, and no trade under another', async () => {
    const file = `executionId,executedAt,kind,side,symbol,quantity,price,amount
      D-1,2026-08-04,dividend,,ZINC,-2,4,-8`;
    expect(await readExport(file, { given: GIVEN })).toEqual(['DIVIDEND -8']);
    expect(await preview(file.replace('dividend', 'Short dividend'))).toMatchObject({
      questions: [{ setting: 'values.kind.Short dividend' }],
    });
  });
});
