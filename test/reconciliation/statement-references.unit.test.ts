import { openStatement } from '../../src/files/statements/statement-file';
import { StatementSurvey } from '../../src/files/statements/statement-survey';
import { permutations } from '../support/permutations';
import { fileOf, readExport, readStatement, type Reading } from './read-exports';

const OWN = 'executionId,accountId,symbol,executedAt,side,quantity,price';
const FOREIGN = 'ExecID,Account,Symbol,Time (UTC),Side,Qty,Price';
const FORMS: readonly (readonly [string, Reading])[] = [
  [`${OWN},cancels,kind`, {}],
  [`${FOREIGN},ExecRefID,Type`, {}],
  [`${FOREIGN},ExecRefID,Type`, { background: { format: { timeZone: 'UTC' } } }],
];

/** The row `n` has the id `Tn`, and is from `n` minutes past ten. */
const row = (n: number, rest: string) => `T${n},west,ZINC,2026-08-03 10:0${n},${rest}`;
const table = (header: string, ...rows: string[]) =>
  [header, ...rows.map((rest, index) => row(index + 1, rest))].join('\n');
const trade = (n: number, quantity: number, marks = '') =>
  `T${n} west buy ${quantity} ZINC 2.5 08-03T10:0${n} ${marks}`.trim();
const FIRST = 'buy,30,2.5,,Trade';
const BUSTED = trade(1, 30, 'busted');

test.each<[string, string[], string[]]>([
  ['the same terms cancel', ['buy,30,2.5,T1,'], [BUSTED]],
  ['a fill with the same terms cancels', ['buy,30,2.5,T1,Fill'], [BUSTED]],
  ['a row without terms cancels', [',,,T1,'], [BUSTED]],
  ['the opposite side cancels', ['sell,30,2.5,T1,'], [BUSTED]],
  ['a minus sign cancels', ['buy,-30,2.5,T1,'], [BUSTED]],
  ['another quantity corrects', ['buy,20,2.5,T1,'], [trade(1, 20)]],
  ['another price corrects', ['buy,30,2.6,T1,Trade'], ['T1 west buy 30 ZINC 2.6 08-03T10:01']],
  ['a correction with the same terms cancels nothing', ['buy,30,2.5,T1,Correction'], [trade(1, 30)]],
  ['a cancellation with other terms cancels', ['buy,20,2.5,T1,Bust'], [BUSTED]],
  ['the end of a chain counts', ['buy,10,2.5,T3,', 'buy,20,2.5,T1,'], [trade(1, 10)]],
  ['a chain can lead back to the first terms', ['buy,20,2.5,T1,', 'buy,30,2.5,T2,'], [trade(1, 30)]],
  ['the later of two corrections counts', ['buy,10,2.5,T1,Amend', 'buy,20,2.5,T1,Amend'], [trade(1, 20)]],
  ['the bust of a correction busts the trade', ['buy,20,2.5,T1,Correct', 'buy,20,2.5,T2,Bust'], [BUSTED]],
  ['repeating a correction busts the trade', ['buy,20,2.5,T1,', 'buy,20,2.5,T2,'], [BUSTED]],
  ['repeating the corrected trade busts it', ['buy,20,2.5,T1,', 'buy,20,2.5,T1,'], [BUSTED]],
  ['a corrected trade can be busted', ['buy,20,2.5,T1,Correct', 'buy,30,2.5,T1,Bust'], [BUSTED]],
  [
    'a cancelled trade is booked again',
    ['buy,30,2.5,T1,Cancel', 'buy,30,2.5,T1,Trade'],
    [BUSTED, trade(3, 30)],
  ],
  ['a new booking needs no word', ['buy,30,2.5,T1,', 'buy,20,2.5,T1,'], [BUSTED, trade(3, 20)]],
  [
    'a new booking can name the cancellation',
    ['buy,30,2.5,T1,Cancel', 'buy,20,2.5,T2,Trade'],
    [BUSTED, trade(3, 20)],
  ],
  [
    'a new booking can be corrected',
    ['buy,30,2.5,T1,Cancel', 'buy,20,2.5,T1,Correct', 'buy,10,2.5,T3,Correct'],
    [BUSTED, trade(3, 10)],
  ],
  [
    'a sale can name its purchase',
    ['sell,30,2.6,T1,Trade'],
    [trade(1, 30), 'T2 west sell 30 ZINC 2.6 08-03T10:02'],
  ],
  [
    'a trade that a sale has reversed is booked again',
    ['sell,30,2.5,T1,Trade', 'buy,20,2.5,T1,Trade'],
    [trade(1, 30), 'T2 west sell 30 ZINC 2.5 08-03T10:02', trade(3, 20)],
  ],
  ['a placeholder names nothing', ['buy,30,2.5,N/A,'], [trade(1, 30), trade(2, 30)]],
  [
    'a trade of an earlier file is corrected',
    ['buy,20,2.5,T0,Correct', 'buy,10,2.5,T2,'],
    ['T0 west buy 10 ZINC 2.5 08-03T10:03 earlier', trade(1, 30)],
  ],
  [
    'a trade of an earlier file is corrected and busted',
    ['buy,20,2.5,T0,Correct', 'buy,20,2.5,T2,Bust'],
    ['T0 west buy 20 ZINC 2.5 08-03T10:03 busted earlier', trade(1, 30)],
  ],
])('under any names and in any order, %s', async (_, others, expected) => {
  const rows = [FIRST, ...others].map((rest, index) => row(index + 1, rest));
  for (const [header, reading] of FORMS) {
    for (const order of permutations(rows))
      expect((await readExport([header, ...order].join('\n'), reading)).toSorted()).toEqual(expected);
  }
});

test.each([
  ['ExecType', 'F', 'G', 'H', []],
  ['ExecType', 'F', 'G', 'H', ['values.kind.G=trade']],
  ['ExecType,ExecTransType', 'Fill,0', 'Fill,2', 'Fill,1', []],
  [
    'ExecType,ExecTransType',
    '2,0',
    '1,2',
    '2,1',
    ['columns.kind=ExecType', 'values.kind.0=ignore', 'values.kind.1=trade', 'values.kind.2=trade'],
  ],
])(
  'the codes in %s decide: %s, %s and %s with the answers %j',
  async (names, fill, correction, bust, given) => {
    const rows = [
      `buy,30,2.5,,${fill}`,
      `buy,8,2.5,,${fill}`,
      `buy,8,2.5,T2,${correction}`,
      `buy,7,2.5,T1,${bust}`,
    ];
    expect(await readExport(table(`${FOREIGN},ExecRefID,${names}`, ...rows), { given })).toEqual([
      trade(2, 8),
      BUSTED,
    ]);
  },
);

test.each([
  ['-2', 'fee -2'],
  ['', ''],
])('a corrected trade has the fee "%s" of its correction', async (fee, marks) => {
  const file = table(`${OWN},cancels,fee`, 'buy,30,2.5,,-3', `buy,20,2.5,T1,${fee}`);
  const given = ['compareMoney=true', 'feeSign=negative', 'currency=USD'];
  expect(await readExport(file, { given })).toEqual([trade(1, 20, marks)]);
});

test('a reference and a code can be saved with a decimal place', async () => {
  const file = table(`${OWN},ExecRefID,ExecTransType`, 'buy,30,2.5,,0.0', 'buy,20,2.5,1.0,1.0');
  expect(await readExport(file.replaceAll(/^T/gm, ''))).toEqual([BUSTED.slice(1)]);
});

test('a row that names a busted trade is its new booking', async () => {
  const file = table(`${OWN},cancels,busted`, 'buy,30,2.5,,true', 'buy,20,2.5,T1,false');
  expect(await readExport(file)).toEqual([BUSTED, trade(2, 20)]);
});

test.each([
  ['line 3: names T3, which leads to no single trade', ['buy,20,2.5,T3,Correct', 'buy,10,2.5,T2,Correct']],
  ['line 3: names T1, which has another account, symbol or side', ['sell,20,2.5,T1,']],
  ['values.kind.Modify=', ['buy,30,2.5,T1,Modify']],
  ['values.kind.Allocation=', ['buy,10,2.5,T1,Allocation']],
  ['values.kind.Commission=', ['buy,1,0.4,T1,Commission']],
  ['line 3: cancels a trade, but differs', ['buy,20,2.5,T1,Cancel/Correct']],
  ['line 3: price must be a number', ['buy,20,2.5x,T1,']],
  ['line 3: corrects a trade, but names none', ['buy,20,2.5,,Change']],
])('a file is refused with "%s"', async (message, rows) => {
  const file = table(`${OWN},cancels,kind`, FIRST, ...rows);
  await expect(readExport(file, { given: ['values.kind.Change=correction'] })).rejects.toThrow(message);
});

test.each([
  ['', 'its cancellation'],
  ['Correct', 'its correction'],
  ['Trade', 'a further trade'],
])('a note says that a row "%s" whose trade is not in the file is %s', async (word, reading) => {
  const { notes } = await openStatement(fileOf(table(`${OWN},cancels,kind`, `buy,20,2.5,T0,${word}`)));
  expect(notes.join()).toContain(`line 2 names T0, which is not in the file, and is read as ${reading}`);
});

test.each([
  ['buy,30,2.5,T1,Trade', 'its cancellation'],
  ['buy,20,2.5,T1,', 'its correction'],
  ['sell,30,2.6,T1,Trade', 'a further trade'],
])('a note says that the terms make "%s" %s', async (rest, reading) => {
  const { notes } = await openStatement(fileOf(table(`${OWN},cancels,kind`, FIRST, rest)));
  expect(notes.join()).toContain(`line 3 names T1, and is read as ${reading}`);
});

test('an unknown type that the named trade has as well says nothing', async () => {
  const file = table(`${OWN},cancels,kind`, 'buy,30,2.5,,block', 'buy,20,2.5,T1,block');
  expect(await readExport(file)).toEqual([trade(1, 20)]);
});

test('a row without terms cancels despite an unknown type', async () => {
  expect(await readExport(table(`${FOREIGN},ExecRefID,Type`, FIRST, ',,,T1,CXL'))).toEqual([BUSTED]);
});

test('trades that name an id are not held, and only rows that cancel count towards the limit', async () => {
  const open = (survey: StatementSurvey, column: string, type = '') => {
    const look = survey.look.bind(survey);
    jest.spyOn(StatementSurvey.prototype, 'look').mockImplementationOnce(look);
    const rows = Array.from({ length: 9 }, (_, index) => `${index}${row(1, `buy,1,2.5,X${index}${type}`)}`);
    return openStatement(fileOf([`${OWN},${column}`, ...rows].join('\n')));
  };
  const survey = new StatementSurvey(8);
  const { trades } = await readStatement(await open(survey, 'Original Trade ID'));
  expect(trades.filter(({ busted }) => !busted)).toHaveLength(9);
  expect(survey.referringRows).toHaveLength(0);
  await expect(open(new StatementSurvey(8), 'cancels,kind', ',Cancel')).rejects.toThrow('8 cancelling rows');
});

test('a trade can name one of another account', async () => {
  const file = table(`${OWN},cancels,kind`, FIRST, 'buy,30,2.5,T1,Trade').replace('T2,west', 'T2,east');
  expect(await readExport(file)).toEqual([trade(1, 30), trade(2, 30).replace('west', 'east')]);
});

test('the digits of ExecType for a new and a rejected order are asked about', async () => {
  const file = table(`${FOREIGN},ExecType`, 'buy,30,2.5,0', 'buy,30,2.5,2', 'buy,8,2.5,8');
  const asked = ['values.kind.0=ignore', 'values.kind.8=ignore'];
  expect(await readExport(file, { asked })).toEqual([trade(2, 30)]);
});

describe('beside the documented names', () => {
  const withWord = (name: string, word: string) =>
    table(`${OWN},${name}`, 'buy,30,2.5,', `buy,8,2.5,${word}`);

  test.each([
    ['kind', 'ignore', []],
    ['kind', 'deposit', []],
    ['Type', 'REJECTED', ['values.kind.REJECTED=ignore']],
    ['Status', 'Rejected', ['columns.busted=Status', 'values.busted.Rejected=ignore']],
  ])('%s "%s" is no trade', async (name, word, asked) => {
    expect(await readExport(withWord(name, word), { asked })).toEqual([trade(1, 30)]);
  });

  test.each([
    ['kind', 'spot', []],
    ['kind', 'block', []],
    ['Type', 'Market order', []],
    ['Type', 'One cancels other', []],
    ['Type', 'Position reversal', []],
    ['Type', 'Partially filled - rest cancelled', []],
    ['Status', 'Partially filled', []],
    ['State', 'CA', []],
    ['Settlement Status', 'Failed', []],
    ['Type', 'Swap', ['values.kind.Swap']],
    ['Type', 'Corrected', ['values.kind.Corrected']],
    ['Type', 'Expired', ['values.kind.Expired']],
    ['ExecType', '8', ['values.kind.8']],
    ['ExecType', 'Replaced', ['values.kind.Replaced']],
    ['Status', 'Expired', ['columns.busted']],
    ['Status', 'Pending', ['columns.busted']],
  ])('%s "%s" stays a trade, with the warnings %j', async (name, word, settings) => {
    expect(await readExport(withWord(name, word))).toEqual([trade(1, 30), trade(2, 8)]);
    const { warnings } = await openStatement(fileOf(withWord(name, word)));
    expect(warnings.map(({ setting }) => setting)).toEqual(settings);
  });

  test.each([
    ['closedAt,closePrice', []],
    ['Exit Time,Exit Price', []],
    ['Until,At', ['columns.closedAt=Until', 'columns.closePrice=At']],
  ])('%s are a closing trade', async (names, given) => {
    expect(await readExport(table(`${OWN},${names}`, 'buy,30,2.5,2026-08-03 12:00,2.75'), { given })).toEqual(
      ['- west buy 30 ZINC 2.5 08-03T10:01', '- west sell 30 ZINC 2.75 08-03T12:00'],
    );
  });

  test('the status "Corrected" keeps a row with the same terms from cancelling', async () => {
    const file = table(`${OWN},cancels,Status`, 'buy,30,2.5,,Filled', 'buy,30,2.5,T1,Corrected');
    expect(await readExport(file)).toEqual([trade(1, 30)]);
  });

  test('a rejected row is asked about although the first rows have no type', async () => {
    const plain = Array.from({ length: 300 }, (_, index) => `U${index}${row(1, 'buy,1,2.5,')}`);
    const file = [`${OWN},Type`, ...plain, row(2, 'buy,30,2.5,Rejected')].join('\n');
    const asked = ['columns.busted=Type', 'values.busted.Rejected=ignore'];
    expect(await readExport(file, { asked })).toHaveLength(300);
  });

  test('a closing trade that the first rows do not show gets a warning', async () => {
    const open = Array.from({ length: 300 }, (_, index) => `U${index}${row(1, 'buy,1,2.5,,')}`);
    const rows = [`${OWN},closedAt,closePrice`, ...open, row(2, 'buy,30,2.5,2026-08-03 12:00,2.75')];
    const { warnings } = await openStatement(fileOf(rows.join('\n')));
    expect(warnings).toMatchObject([{ setting: 'columns.closedAt', answers: ['closedAt', 'none'] }]);
  });

  test.each([
    ['Original Trade ID', 'X7', 'X8'],
    ['Original Trade ID', '', 'T1'],
    ['Close Time,Close Price', '2026-08-03 16:00,2.6', '2026-08-03 16:00,2.6'],
  ])('%s with "%s" and "%s" change no trade', async (names, first, second) => {
    const file = table(`${OWN},${names}`, `buy,30,2.5,${first}`, `sell,30,2.75,${second}`);
    expect(await readExport(file)).toEqual([trade(1, 30), 'T2 west sell 30 ZINC 2.75 08-03T10:02']);
  });

  test.each([',', '2026-08-03 10:02,2.75', '2026-08-03 10:02:01,2.75'])(
    'a closing trade with its own row counts once: "%s"',
    async (closing) => {
      const file = table(`${OWN},closedAt,closePrice`, `buy,30,2.5,${closing}`, 'sell,30,2.75,,');
      expect(await readExport(file)).toEqual([trade(1, 30), 'T2 west sell 30 ZINC 2.75 08-03T10:02']);
    },
  );
});
