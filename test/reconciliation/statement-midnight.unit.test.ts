import { StatementDigest } from '../../src/db/reconciliation/statement-digest';
import { formatOfAnswers } from '../../src/files/statements/statement-answers';
import { openStatement } from '../../src/files/statements/statement-file';
import { fileOf, readExport } from './read-exports';

const GIVEN = ['accounts=west', 'timeZone=America/New_York', 'dateOrder=month-first'];
const read = (file: string, ...given: string[]) => readExport(file, { given: [...GIVEN, ...given] });
const fileWith = (...times: string[]): string =>
  ['Trade Date,Action,Symbol,Quantity,Price', ...times.map((time) => `${time},Buy,ZINC,30,2.5`)].join('\n');
const bought = (time: string): string => `- west buy 30 ZINC 2.5 ${time}`;

describe('a trade at exactly midnight', () => {
  test.each([
    ['2026-08-03 12:00:00 AM', '08-03T04:00'],
    ['8/3/2026 12:00 a.m.', '08-03T04:00'],
    ['8/3/2026 0:00', '08-03T04:00'],
    ['2026-08-03 00:00:00.000', '08-03T04:00'],
    ['2026-08-03T00:00:00', '08-03T04:00'],
    ['20260803 000000', '08-03T04:00'],
    ['2026-08-03T00:00:00Z', '08-03T00:00'],
    ['2026-08-03T00:00:00.000000+02:00', '08-02T22:00'],
  ])('has only a date, whose day begins in the written zone: %s', async (time, start) => {
    expect(await read(fileWith(time))).toEqual([bought(`${start} day`)]);
  });

  test.each([
    ['2026-08-03 12:00:00', '08-03T16:00'],
    ['2026-08-03 12:00:00 PM', '08-03T16:00'],
    ['2026-08-03 00:00:00.001', '08-03T04:00'],
    ['2026-08-03T04:00:00Z', '08-03T04:00'],
  ])('is not one at %s', async (time, instant) => {
    expect(await read(fileWith(time))).toEqual([bought(instant)]);
  });

  test('keeps its time if another trade has one, even a later row', async () => {
    expect(await read(fileWith('2026-08-03 00:00:00', '2026-08-03 09:15:07', '2026-08-04'))).toEqual(
      ['08-03T04:00', '08-03T13:15', '08-04T04:00 day'].map(bought),
    );
  });

  test('keeps its time if its position was closed at another', async () => {
    const file = `Symbol,Type,Size,Open Time,Close Time,Open Price,Close Price
      ZINC,Long,30,2026-08-03 00:00,2026-08-03 11:40,2.5,2.75`;
    expect(await read(file)).toEqual([bought('08-03T04:00'), '- west sell 30 ZINC 2.75 08-03T15:40']);
  });

  test('has only a date beside cash that has a time', async () => {
    const file = `${fileWith('2026-08-03 00:00')}\n2026-08-03 09:15,Deposit,,,`;
    expect(await read(file)).toEqual([bought('08-03T04:00 day')]);
  });

  test.each([
    ['2026-08-03', '00:00:00', [], '08-03T04:00 day'],
    ['2026-08-03 12:00:00 AM', '09:15:07', [], '08-03T04:00 day'],
    ['2026-08-03 12:00:00 AM', '09:15:07', ['columns.timeOfDay=Time'], '08-03T13:15'],
  ])('with a column for the time: %s, %s, %j', async (date, time, given, expected) => {
    const file = `Trade Date,Time,Action,Symbol,Quantity,Price\n${date},${time},Buy,ZINC,30,2.5`;
    expect(await read(file, ...given)).toEqual([bought(expected)]);
  });

  test('does not lose its zone to a column for the time', async () => {
    const file = `Trade Date,Time,Action,Symbol,Quantity,Price\n2026-08-03T00:00:00Z,09:15,Buy,ZINC,30,2.5`;
    await expect(read(file, 'columns.timeOfDay=Time')).rejects.toThrow('line 2');
  });

  test.each([
    ['2026-08-03 12:00:00 AM', '355495565149c8d6f16f2aa76b1bee0031962a5a5380389dd72bcef0ddbc1f2c'],
    ['2026-08-03T00:00:00.000Z', 'e197f78d0af68c80386f840501648a44005d7b0d859da7b52838d4d20349ec08'],
  ])('leaves its statement the hash that release 0.9.0 stored: %s', async (time, hash) => {
    const statement = await openStatement(fileOf(fileWith(time)), formatOfAnswers(GIVEN));
    const digest = new StatementDigest(false);
    for await (const line of statement.lines()) digest.add(line);
    expect(digest.hash('')).toBe(hash);
  });
});
