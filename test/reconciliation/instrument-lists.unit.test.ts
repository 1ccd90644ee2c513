import { Command } from 'commander';
import { registerCommission } from '../../src/cli/commission';
import { registerTrading } from '../../src/cli/trading';
import { HOLIDAY_LIST, INSTRUMENT_LIST, NAME_LIST } from '../../src/files/reference-data';
import { readList } from '../../src/files/tables/read-list';
import { textRow, workbookOf } from './workbooks';
import { fileOf } from './read-exports';

const HEAD = 'symbol,base,quote,lot,tick,minQty,maxQty,settlement,moneyDecimals';
const ZINC = 'ZINC,ZINC,USD,1,0.5,1,90,profit,2';

const readInstruments = (text: string) => readList(fileOf(text), INSTRUMENT_LIST);

/** Reads a workbook whose last column has these numbers, each with a built-in format or the code of its own. */
function readCells(name: string, cells: readonly (readonly [stored: string, format: number | string])[]) {
  const codes = cells.map(([, format], at) => `<numFmt numFmtId="${164 + at}" formatCode="${format}"/>`);
  const uses = cells.map(
    ([, format], at) => `<xf numFmtId="${typeof format === 'number' ? format : 164 + at}"/>`,
  );
  const rows = cells.map(([stored], at) =>
    textRow(...`A${at}${ZINC}`.split(',')).replace('</row>', `<c s="${at}"><v>${stored}</v></c></row>`),
  );
  const bytes = workbookOf({
    sheets: { List: textRow(...HEAD.split(','), name) + rows.join('') },
    styles: `<numFmts>${codes.join('')}</numFmts><cellXfs>${uses.join('')}</cellXfs>`,
  });
  return readList(() => [bytes], INSTRUMENT_LIST);
}

describe('a percent format', () => {
  test.each<[string, string, [string, number | string][], string[]]>([
    [
      'beside a typed number',
      'Margin rate (%)',
      [
        ['3.3300000000000003E-2', 10],
        ['20', 0],
      ],
      ['0.0333', '0.2'],
    ],
    [
      'in every cell',
      'Margin rate (%)',
      [
        ['0.05', 9],
        ['1', '0.0%;[Red]-0.0%'],
      ],
      ['0.05', '1'],
    ],
    [
      'under a plain name',
      'Margin rate',
      [
        ['0.05', 10],
        ['0.04', '0.00_%'],
      ],
      ['0.05', '0.04'],
    ],
    [
      'that only appends its sign',
      'Margin rate',
      [
        ['0.5', '0.0&quot;%&quot;'],
        ['0.25', '0.00\\%'],
      ],
      ['0.005', '0.0025'],
    ],
    [
      'whose sections differ',
      'Margin rate (%)',
      [
        ['0.0333', '[&lt;1]0.00%;0.00'],
        ['20', '[&lt;1]0.00%;0.00'],
        ['0.04', '[&gt;=1]0.0&quot;%&quot;;0.0%'],
        ['4', '[&gt;=1]0.0&quot;%&quot;;0.0%'],
        ['5', '0.00;-0.00;0%'],
      ],
      ['0.0333', '0.2', '0.04', '0.04', '0.05'],
    ],
  ])('%s gives the rate that the cell shows', async (_, name, cells, rates) => {
    const { items, warnings } = await readCells(name, cells);
    expect([items.map(({ marginRate }) => marginRate), warnings]).toEqual([rates, []]);
  });

  test('decides nothing about a typed fraction beside it', async () => {
    await expect(
      readCells('Margin rate (%)', [
        ['0.05', 10],
        ['0.5', 0],
      ]),
    ).rejects.toThrow('line 3: is marginRate 0.5 a percentage?');
  });

  test('that appends its sign to a number above 1 makes a typed fraction a percentage', async () => {
    const { items } = await readCells('Margin rate (%)', [
      ['5', '0.0&quot;%&quot;'],
      ['0.5', 0],
    ]);
    expect(items.map(({ marginRate }) => marginRate)).toEqual(['0.05', '0.005']);
  });

  test('of another number keeps its value, with a warning', async () => {
    expect(await readCells('Multiplier', [['0.01', 9]])).toMatchObject({
      items: [{ multiplier: '0.01' }],
      warnings: [expect.stringContaining('List, line 2: multiplier is shown as 1% and read as 0.01')],
    });
  });
});

test('a fraction that another row makes a percentage gets a warning', async () => {
  expect(await readInstruments(`${HEAD},Margin rate %\n${ZINC},0.05\nX${ZINC},20`)).toMatchObject({
    items: [{ marginRate: '0.0005' }, { marginRate: '0.2' }],
    warnings: [expect.stringContaining('line 2: marginRate 0.05 is read as 0.05%')],
  });
});

test.each([
  [
    'Contract size',
    '100000',
    {},
    '"Contract size" is not used: a symbol keeps its multiplier, and a new one has 1',
  ],
  [
    'Margin rate (pro),Margin rate (retail)',
    '1%,4%',
    { marginRate: '0.01' },
    '"Margin rate (retail)" is not used: marginRate is read from "Margin rate (pro)"',
  ],
  [
    'Margin rate,Maintenance margin rate',
    '5%,4.5%',
    { marginRate: '0.05' },
    '"Maintenance margin rate" is not used: maintenanceRate is half',
  ],
  ['Margin %', '5', {}, '"Margin %" is not used: a symbol keeps its marginRate'],
  ['Initial margin', '5%', {}, '"Initial margin" is not used: a symbol keeps its marginRate'],
  ['Max. leverage', '1:30', {}, '"Max. leverage" is not used: a symbol keeps its marginRate'],
  ['Lot step', '0.01', {}, '"Lot step" is not used: lotSize is read from "lot"'],
  ['Tick (spreads)', '0.1', {}, '"Tick (spreads)" is not used: tickSize is read from "tick"'],
])(
  'instruments with %s are read without it, and a warning says what applies',
  async (names, cells, read, warning) => {
    const { items, warnings } = await readInstruments(`${HEAD},${names},Remark\n${ZINC},${cells},new`);
    const [plain] = (await readInstruments(`${HEAD}\n${ZINC}`)).items;
    expect([items, warnings]).toEqual([[{ ...plain, ...read }], [expect.stringContaining(warning)]]);
  },
);

test('other lists warn of a second column for a field, too', async () => {
  const text = 'calendar,Date (trading),Date (settlement)\nLME,2026-12-24,2026-12-28';
  expect((await readList(fileOf(text), HOLIDAY_LIST)).warnings).toEqual([
    expect.stringContaining('"Date (settlement)" is not used: date is read from "Date (trading)"'),
  ]);
});

test.each([
  ['1,0.5,9,5', 'line 2: minQuantity 9 is above maxQuantity 5'],
  ['0,0.5,1,5', /^line 2: lotSize must be above zero$/],
  ['many,0.5,1,5', /^line 2: lotSize must be/],
  ['1,0.5,1,', /^line 2: maxQuantity must be/],
])('the sizes %s allow no order, and are refused', async (sizes, message) => {
  await expect(readInstruments(`${HEAD}\nZINC,ZINC,USD,${sizes},profit,2`)).rejects.toThrow(message);
});

test('a lot above the maximum only allows closing, and gets a warning', async () => {
  expect(await readInstruments(`${HEAD}\nZINC,ZINC,USD,100000,0.5,0.01,50,profit,2`)).toMatchObject({
    items: [{ lotSize: '100000', maxQuantity: '50' }],
    warnings: [expect.stringMatching(/line 2: no multiple of lotSize 100000 .* "Lot step"/)],
  });
});

test('limits between two lots only allow closing, and get a warning', async () => {
  expect(await readInstruments(`${HEAD}\nZINC,ZINC,USD,10,0.5,11,19,profit,2`)).toMatchObject({
    items: [{ lotSize: '10' }],
    warnings: [expect.stringContaining('line 2: no multiple of lotSize 10 lies between 11 and 19')],
  });
});

test.each([',', ';', '\t'])(
  'a list with the separator %j is told which column it lacks',
  async (separator) => {
    const text = 'Metals\nsymbol,base,quote,lot,minQty,maxQty\nZINC,ZINC,USD,1,1,9'.replaceAll(
      ',',
      separator,
    );
    await expect(readInstruments(text)).rejects.toThrow('line 2: no column is called tickSize.');
    await expect(readList(fileOf(text), NAME_LIST)).rejects.toThrow('line 2: no column is called name.');
  },
);

test.each(['1:30', '30:1', '30'])('the leverage %s is refused with its rate', async (leverage) => {
  await expect(readInstruments(`${HEAD},marginRate\n${ZINC},${leverage}`)).rejects.toThrow(
    'A leverage of 30 is "3.33%"',
  );
});

test.each([
  ['commission', '--percent', 'percent', '0.1'],
  ['trading', '--reserve-percent', 'reservePercent', '0.1'],
  ['trading', '--max-price-distance', 'maxPriceDistance', '0.1'],
  ['trading', '--max-price-difference', 'maxPriceDifference', '0.1%'],
])('%s set %s drops a percent sign only if it counts in percent', (group, flag, name, value) => {
  const program = new Command();
  registerCommission(program);
  registerTrading(program);
  const set = program.commands
    .find((each) => each.name() === group)!
    .commands.find((each) => each.name() === 'set')!;
  set.parseOptions([flag, '0.1%']);
  expect(set.getOptionValue(name)).toBe(value);
});
