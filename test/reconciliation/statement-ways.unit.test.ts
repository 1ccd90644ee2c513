import writeWorkbook from 'write-excel-file/universal-single-thread';
import { openStatement } from '../../src/files/statements/statement-file';
import type { StatementFormat } from '../../src/contracts/statements';
import { readStatement } from './read-exports';

/** One day's trades, as a clean statement has them. */
const HEADER = [
  'executionId',
  'accountId',
  'clientOrderId',
  'symbol',
  'side',
  'quantity',
  'price',
  'executedAt',
  'busted',
];
const ROWS = [
  ['T-801', 'north', 'o-1', 'EURUSD', 'buy', '12500', '1.0912', '2026-05-19 07:30:15', ''],
  ['T-802', 'north', 'o-2', 'AUDUSD', 'sell', '3200.75', '0.6641', '2026-05-19 08:02:40', ''],
  ['T-803', 'north', 'o-3', 'USDJPY', 'buy', '40', '155.125', '2026-05-19 11:47:02', 'true'],
  ['T-804', 'north', 'o-4', 'XAUUSD', 'sell', '7', '2415.3', '2026-05-19 19:59:59', ''],
];
const TRADES = ROWS.map(
  ([executionId, accountId, clientOrderId, symbol, side, quantity, price, time = '', busted]) => ({
    ...{ executionId, accountId, clientOrderId, symbol, side, quantity, price },
    ...{ executedAt: `${time.replace(' ', 'T')}Z`, busted: busted === 'true' },
  }),
);

type Table = readonly (readonly string[])[];

const read = async (bytes: Uint8Array, format: StatementFormat = {}): Promise<unknown> =>
  (await readStatement(await openStatement(() => [bytes], format))).trades;

const csv = (table: Table, separator = ','): string =>
  table
    .map((cells) => cells.map((cell) => (cell.includes(separator) ? `"${cell}"` : cell)).join(separator))
    .join('\n');
const clean = csv([HEADER, ...ROWS]);
/** The clean table with other cells in one column. */
const withColumn = (name: string, change: (cell: string) => string): Table => {
  const column = HEADER.indexOf(name);
  return [
    HEADER,
    ...ROWS.map((cells) => cells.map((cell, index) => (index === column ? change(cell) : cell))),
  ];
};
const withHeader = (change: (name: string) => string): Table => [HEADER.map(change), ...ROWS];
const withTimes = (write: (parts: Record<'y' | 'm' | 'd' | 'time', string>) => string): Table =>
  withColumn('executedAt', (cell) => {
    const [, y = '', m = '', d = '', time = ''] = /^(\d+)-(\d+)-(\d+) (.*)$/.exec(cell) ?? [];
    return write({ y, m, d, time });
  });
const withNumbers = (write: (whole: string, fraction: string) => string): Table => {
  const writeCell = (cell: string): string => {
    const [whole = '', fraction = ''] = cell.split('.');
    return write(whole, fraction);
  };
  const numbers = ['quantity', 'price'].map((name) => HEADER.indexOf(name));
  return [
    HEADER,
    ...ROWS.map((cells) => cells.map((cell, at) => (numbers.includes(at) ? writeCell(cell) : cell))),
  ];
};
const grouped = (whole: string, separator: string): string => whole.replaceAll(/\B(?=(\d{3})+$)/g, separator);
const utf16 = (text: string): Buffer => Buffer.from(`\uFEFF${text}`, 'utf16le');

/** Ways in which people, Windows and spreadsheets save the same statement. */
const WAYS: readonly (readonly [way: string, file: string | Buffer])[] = [
  ['as it is', clean],
  ['with a byte-order mark', `\uFEFF${clean}`],
  ['in UTF-16', utf16(clean)],
  ['in UTF-16 of the other byte order', utf16(clean).swap16()],
  ['with Windows line ends', clean.replaceAll('\n', '\r\n')],
  ['with line ends of old Macs', clean.replaceAll('\n', '\r')],
  ['with two kinds of line ends', clean.replace('\n', '\r\n')],
  ['with empty lines', `\n${clean.replace('\n', '\n\n   \n')}\n\n\n`],
  ['with semicolons', csv([HEADER, ...ROWS], ';')],
  ['with tabs', csv([HEADER, ...ROWS], '\t')],
  ['with vertical bars', csv([HEADER, ...ROWS], '|')],
  ['with a line that names the separator', `sep=;\n${csv([HEADER, ...ROWS], ';')}`],
  ['as Unicode text of a spreadsheet', utf16(csv([HEADER, ...ROWS], '\t').replaceAll('\n', '\r\n'))],
  [
    'with every cell in quotation marks',
    csv([HEADER, ...ROWS].map((cells) => cells.map((cell) => `"${cell}"`))),
  ],
  ['with a space after each comma', clean.replaceAll(',', ', ')],
  ['with a comma at the end of each line', clean.replaceAll(/$/gm, ',')],
  ['with lines of bare commas at the end', `${clean}\n,,,,,,,,\n,,,,,,,,`],
  ['with a title above it', `Trades of 19 May 2026\n\n${clean}`],
  ['with details above it', `# exported by desk 4\n# at 2026-05-20 06:00\n${clean}`],
  ['with a row of groups above the names', `Identity,,,Trade,,,,,\n${clean}`],
  ['with a row of units below the names', clean.replace('\n', '\n,,,,,lots,USD,,\n')],
  ['with a total below it', `${clean}\nTotal,,,,,15747.75,,,`],
  ['with a total of prices below it', `${clean}\nTotal,,,,,15747.75,643.0,,`],
  ['with its names repeated on each page', clean.replace('\nT-803', `\n${HEADER.join(',')}\nT-803`)],
  ['with one more column', csv([[...HEADER, 'Desk'], ...ROWS.map((cells) => [...cells, '4'])])],
  ['with the columns in another order', csv([HEADER, ...ROWS].map((cells) => cells.toReversed()))],
  ['with capital names', csv(withHeader((name) => name.toUpperCase()))],
  ['with names in words', csv(withHeader((name) => name.replaceAll(/[A-Z]/g, (letter) => ` ${letter}`)))],
  [
    'with names_in_snake_case',
    csv(withHeader((name) => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`))),
  ],
  ['copied with the fence of a code block', `\`\`\`csv\n${clean}\n\`\`\``],
  ['with TRUE', csv(withColumn('busted', (cell) => cell.toUpperCase()))],
  ['with BUY and SELL', csv(withColumn('side', (cell) => cell.toUpperCase()))],
  ['with ids protected from being calculated', csv(withColumn('executionId', (cell) => `="${cell}"`))],
  [
    'with thousands commas',
    csv(withNumbers((whole, fraction) => `${grouped(whole, ',')}.${fraction || '0'}`)),
  ],
  [
    'with decimal commas',
    csv(
      withNumbers((whole, fraction) => (fraction ? `${whole},${fraction}` : whole)),
      ';',
    ),
  ],
  [
    'with decimal commas and thousands points',
    csv(
      withNumbers((whole, fraction) => `${grouped(whole, '.')}${fraction && `,${fraction}`}`),
      ';',
    ),
  ],
  [
    'with thousands spaces',
    csv(withNumbers((whole, fraction) => `${grouped(whole, '\u00A0')}.${fraction || '00'}`)),
  ],
  [
    'with thousands apostrophes',
    csv(withNumbers((whole, fraction) => `${grouped(whole, "'")}.${fraction || '00'}`)),
  ],
  ['with decimal places that say nothing', csv(withNumbers((whole, fraction) => `${whole}.${fraction}000`))],
  ['with exponents', csv(withColumn('quantity', (cell) => Number(cell).toExponential().toUpperCase()))],
  ['with currency signs', csv(withColumn('price', (cell) => `$${cell}`))],
  ['with 2026-05-19T07:30:15Z', csv(withTimes(({ y, m, d, time }) => `${y}-${m}-${d}T${time}Z`))],
  ['with 2026/05/19', csv(withTimes(({ y, m, d, time }) => `${y}/${m}/${d} ${time}`))],
  ['with 19.05.2026', csv(withTimes(({ y, m, d, time }) => `${d}.${m}.${y} ${time}`))],
  ['with 19/05/26', csv(withTimes(({ y, m, d, time }) => `${d}/${m}/${y.slice(2)} ${time}`))],
  ['with 5/19/2026', csv(withTimes(({ y, m, d, time }) => `${Number(m)}/${d}/${y} ${time}`))],
  ['with 19 May 2026', csv(withTimes(({ y, d, time }) => `${d} May 2026 ${time}`.replace('2026', y)))],
  ['with Tuesday, May 19, 2026', csv(withTimes(({ y, d, time }) => `Tuesday, May ${d}, ${y} at ${time}`))],
  ['with 20260519;073015', csv(withTimes(({ y, m, d, time }) => `${y}${m}${d};${time.replaceAll(':', '')}`))],
  [
    'with seconds since 1970',
    csv(withTimes(({ y, m, d, time }) => String(Date.parse(`${y}-${m}-${d}T${time}Z`) / 1_000))),
  ],
  ['with AM and PM', csv(withTimes(({ y, m, d, time }) => `${y}-${m}-${d} ${twelveHours(time)}`))],
];

function twelveHours(time: string): string {
  const hour = Number(time.slice(0, 2));
  return `${hour % 12 || 12}${time.slice(2)} ${hour < 12 ? 'AM' : 'PM'}`;
}

describe('a clean statement', () => {
  test.each(WAYS)('is read the same %s', async (_, file) => {
    expect(await read(Buffer.from(file as string))).toEqual(TRADES);
  });

  test('is read the same from a workbook, exactly as the spreadsheet shows its numbers', async () => {
    const cell = (name: string, value: string) => {
      if (value === '') return null;
      if (name === 'executedAt')
        return { value: new Date(`${value.replace(' ', 'T')}Z`), type: Date, format: 'dd.mm.yy hh:mm:ss' };
      return name === 'quantity' || name === 'price'
        ? { value: Number(value), type: Number }
        : { value, type: String };
    };
    const rows = ROWS.map((cells) => cells.map((value, index) => cell(HEADER[index]!, value)));
    const names = HEADER.map((value) => ({ value, type: String }));
    const title = [{ value: 'Trades of 19 May 2026', type: String }];
    const file = await writeWorkbook([title, [], names, ...rows]).toBlob();
    expect(await read(Buffer.from(await file.arrayBuffer()))).toEqual(TRADES);
  });
});

/** Ways in which a statement is damaged or unclear, and what the message says about it. */
const FAULTS: readonly (readonly [fault: string, file: string | Buffer, message: string])[] = [
  [
    'in a code page',
    Buffer.from(csv(withColumn('symbol', () => 'ZÜRICH')), 'latin1'),
    'encoding=windows-1252',
  ],
  ['in UTF-16 without a mark', Buffer.from(clean, 'utf16le'), 'encoding=utf-16le'],
  ['that is cut off', clean.slice(0, -22), 'line 5: is cut off'],
  [
    'with a quotation mark that stays open',
    clean.replace('T-803', '"T-803'),
    'line 4: has a quotation mark that is never closed',
  ],
  [
    'with a thousands comma that separates',
    clean.replace('12500', '12,500'),
    'line 2: has more values than line 1 has names',
  ],
  [
    'with a number in words',
    clean.replace('12500', 'n/a'),
    'line 2: quantity must be a number such as 1500.25, not "n/a"',
  ],
  [
    'with an empty price',
    clean.replace('1.0912', ''),
    'line 2: price must be a number such as 1.0845, but is empty',
  ],
  [
    'with an id that a spreadsheet has shortened',
    clean.replace('T-801', '1.23457E+14'),
    'line 2: executionId is "1.23457E+14". A spreadsheet has shortened it',
  ],
  [
    'with a quantity that a spreadsheet has shortened',
    clean.replace('12500', '1.23457E+14'),
    'line 2: quantity must be a number',
  ],
  [
    'with dates as the numbers of a spreadsheet',
    clean.replace('2026-05-19 07:30:15', '46161.3126736111'),
    'Give the column a date format',
  ],
  [
    'with a date that does not exist',
    clean.replace('2026-05-19 07:30:15', '2026-02-30 07:30:15'),
    'line 2: executedAt must be a date',
  ],
  [
    'without one column',
    csv([HEADER, ...ROWS].map((cells) => cells.toSpliced(3, 1))),
    'line 1: no column has the symbol',
  ],

  ['that is empty', '', 'no line names the columns'],
  ['that is a web page', '<html><table></table></html>', 'is a web page or XML'],
  ['of an old format', Buffer.from('D0CF11E0A1B11AE1', 'hex'), 'is a workbook of an old format'],
  ['that only begins like a workbook', 'PK and more', 'is not a workbook that can be read'],
  [
    'with two prices',
    csv([[...HEADER, 'price'], ...ROWS.map((cells) => [...cells, '1'])]).replace('executionId', 'Ticket'),
    'Several are called "price"',
  ],
];

test.each(FAULTS)('a statement %s is refused with the cause', async (_, file, message) => {
  await expect(read(Buffer.from(file as string))).rejects.toThrow(message);
});

/** What a file can't say by itself, with the answers that help. */
const QUESTIONS: readonly (readonly [
  unclear: string,
  file: string,
  question: string,
  answers: StatementFormat,
])[] = [
  [
    'a date that can be of two months',
    `${HEADER.join(',')}\nT-1,north,o-1,EURUSD,buy,5,1.0912,03-04-2026 07:30:15,`,
    'Is 03-04-2026 07:30:15 (line 2) 2026-04-03 or 2026-03-04?',
    { dateOrder: 'month-first' },
  ],
  [
    'a number that can be a thousand',
    `${HEADER.join(';')}\nT-1;north;o-1;EURUSD;buy;1,500;2;2026-03-04 07:30:15;`,
    'Is 1,500 (line 2) 1500 or 1.5?',
    { decimalSign: '.' },
  ],
  [
    'a time without a zone, in columns with names of their own',
    'Deal;Account;Symbol;Side;Qty;Price;Time\nT-1;north;EURUSD;buy;1500;2;2026-03-04 02:30:15',
    'In which time zone are times such as 2026-03-04 02:30:15 (line 2)?',
    { timeZone: 'America/New_York' },
  ],
  [
    'quantities without a side or a sign',
    'Deal;Account;Symbol;Qty;Price;Time\nT-1;north;EURUSD;1500;2;2026-03-04T07:30:15Z',
    'Was 1500 (line 2) bought, because it has no minus sign?',
    { signedQuantities: true },
  ],
  [
    'a missing account',
    'Deal;Symbol;Side;Qty;Price;Time\nT-1;EURUSD;buy;1500;2;2026-03-04T07:30:15Z',
    'Which account is the statement about?',
    { accounts: ['north'] },
  ],
  [
    'a column with an unusual name',
    'Chit;Account;Symbol;Side;Qty;Price;Time\nT-1;north;EURUSD;buy;1500;2;2026-03-04T07:30:15Z',
    'Which column has the execution id? (line 1) Answer with columns.executionId, e.g. columns.executionId=Chit',
    { columns: { executionId: 'Chit' } },
  ],
];

test.each(QUESTIONS)('%s is asked for, and read with the answer', async (_, file, question, answers) => {
  await expect(read(Buffer.from(file))).rejects.toThrow(question);
  const [trade] = (await read(Buffer.from(file), answers)) as Record<string, string>[];
  expect(trade).toMatchObject({ executionId: 'T-1', accountId: 'north', side: 'buy' });
  expect(['5', '1500']).toContain(trade!['quantity']);
  expect(trade!['executedAt']).toBe('2026-03-04T07:30:15Z');
});
