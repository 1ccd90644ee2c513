import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { textFile } from '../../src/config/fields';
import { HOLIDAY_LIST, INSTRUMENT_LIST, NAME_LIST } from '../../src/files/reference-data';
import { readList } from '../../src/files/tables/read-list';
import type { TableRow } from '../../src/files/tables/table-rows';
import { workbookRows } from '../../src/files/tables/workbook-rows';
import { textRow, workbookOf } from './workbooks';

const file =
  (text: string, encoding: BufferEncoding = 'utf8') =>
  () => [Buffer.from(text, encoding)];

async function rowsOf(workbook: Buffer): Promise<TableRow[]> {
  const rows: TableRow[] = [];
  for await (const row of (await workbookRows(() => [workbook]))()) rows.push(row);
  return rows;
}

describe('a workbook', () => {
  test.each<[string, (xml: string) => Buffer]>([
    ['UTF-8', (xml) => Buffer.from(xml)],
    ['UTF-16', (xml) => Buffer.from(`\uFEFF${xml}`, 'utf16le')],
    ['big-endian UTF-16', (xml) => Buffer.from(`\uFEFF${xml}`, 'utf16le').swap16()],
  ])('in %s is read with its gaps, strings and formulas, in the order of its tabs', async (_, encode) => {
    const strings = '<si/><si><r><t>Café </t></r><r><t>&amp; 東京_x0021_</t></r><rPh><t>とう</t></rPh></si>';
    const cells =
      '<c r="B3" t="s"><v>1</v></c><c r="D3"><f>A1</f><v>0.30000000000000004</v></c><c t="b"><v>1</v></c><c t="e"><v>#N/A</v></c><c r="AA3"/>';
    const sheets = { Deals: `<row r="1"/><row r="3">${cells}</row>`, 'P&amp;L': textRow(' net ') };
    expect(await rowsOf(workbookOf({ sheets, strings, encode }))).toEqual([
      { sheet: 'Deals', line: 3, cells: ['', 'Café & 東京!', '', '3e-1', 'true', '#N/A'] },
      { sheet: 'P&L', line: 1, cells: ['net'] },
    ]);
  });

  test.each([
    ['dd\\.mm\\.yyyy', '46095', '0', '2026-03-14'],
    ['dd\\.mm\\.yyyy', '44633', '1', '2026-03-14'],
    ['[$-409]m/d/yy h:mm:ss.000;@', '46095.39366898148', '0', '2026-03-14T09:26:53.000'],
    ['[h]:mm', '0.5', '1', '12:00:00.000'],
    ['#,##0 &quot;days&quot;;[Red]-0', '46095', '0', '46095'],
    ['General', '46095', '0', '46095'],
  ])('with the format %s shows %s (date1904=%s) as %s', async (code, value, from1904, shown) => {
    const styles = `<numFmts><numFmt numFmtId="164" formatCode="${code}"/></numFmts><cellStyleXfs><xf/></cellStyleXfs><cellXfs><xf/><xf numFmtId="164"/></cellXfs>`;
    const sheets = { A: `<row><c s="1"><v>${value}</v></c></row>` };
    const properties = `<workbookPr date1904="${from1904}"/>`;
    expect(await rowsOf(workbookOf({ sheets, styles, properties }))).toMatchObject([{ cells: [shown] }]);
  });

  test('gives its first row before the rest is unpacked', async () => {
    const workbook = workbookOf({ sheets: { A: textRow('a trade').repeat(20_000) }, level: 0 });
    workbook.write('x', workbook.lastIndexOf('a trade'));
    const rows = await workbookRows(() => [workbook]);
    expect((await rows().next()).value).toMatchObject({ cells: ['a trade'] });
    await expect(rowsOf(workbook)).rejects.toThrow('it is damaged');
  });

  const sizeAt = (workbook: Buffer): number => workbook.indexOf('PK\u0001\u0002') + 24;

  test.each<[string, 0 | 6, (workbook: Buffer) => unknown, string]>([
    ['a changed digit', 0, (bytes) => bytes.write('7', bytes.indexOf('1234')), 'it is damaged'],
    ['no end', 6, (bytes) => bytes.fill(0, bytes.length - 30), 'file is truncated'],
    ['too much content', 6, (bytes) => bytes.writeUInt32LE(201 * 2 ** 20, sizeAt(bytes)), '200 MiB'],
    ['more content than it declares', 6, (bytes) => bytes.writeUInt32LE(10, sizeAt(bytes)), 'too many bytes'],
  ])('with %s is refused', async (_, level, damage, message) => {
    const workbook = workbookOf({ sheets: { A: textRow('1234') }, level });
    damage(workbook);
    await expect(rowsOf(workbook)).rejects.toThrow(message);
  });
});

describe('reference data', () => {
  test('is read as a spreadsheet saves it, and what is not used is named', async () => {
    const text =
      'Holidays 2026\r\nCalendar;Date;Trading Hours;Remark\r\nNYSE;24.12.2026;09:30-13:00;half day\r\nNYSE;03.04.2026;;closed\r\n\r\nChecked in May\r\n';
    expect(await readList(file(text), HOLIDAY_LIST)).toEqual({
      items: [
        { calendar: 'NYSE', date: '2026-12-24', tradingHours: '09:30-13:00' },
        { calendar: 'NYSE', date: '2026-04-03' },
      ],
      unusedColumns: ['Remark'],
      unusedRows: ['line 1', 'line 6'],
      warnings: [],
    });
  });

  test('is read from a workbook with a sheet of notes', async () => {
    const workbook = workbookOf({
      sheets: {
        Names: textRow('Name', 'Symbol', 'Unit') + textRow('FUT 06-26', 'FUTM6'),
        Notes: textRow('draft'),
      },
    });
    expect(await readList(() => [workbook], NAME_LIST)).toMatchObject({
      items: [{ name: 'FUT 06-26', symbol: 'FUTM6' }],
      unusedRows: ['Notes, line 1'],
    });
  });

  test.each(['\n', ''])('in a code page needs its encoding, also in the last byte: %j', async (end) => {
    const names = file(`Source;Symbol;Unit;Price Step;Name\nBROKER;COFFEE;37.500;0,05;Café${end}`, 'latin1');
    await expect(readList(names, NAME_LIST)).rejects.toThrow('encoding=windows-1252');
    expect((await readList(names, NAME_LIST, { encoding: 'windows-1252' })).items).toEqual([
      { source: 'BROKER', name: 'Café', symbol: 'COFFEE', unit: '37500', priceStep: '0.05' },
    ]);
  });

  test.each([
    ['windows-1252', Buffer.from('Name;Symbol\n\x80 bond;B', 'latin1')],
    ['utf-16le', Buffer.from('Name;Symbol\n€ bond;B', 'utf16le')],
    // The mark counts, so one source may send both kinds.
    ['windows-1252', Buffer.from('\uFEFFName;Symbol\n€ bond;B', 'utf16le')],
  ])('with encoding=%s keeps its euro sign', async (encoding, bytes) => {
    const { items } = await readList(() => [bytes], NAME_LIST, { encoding });
    expect(items).toEqual([{ name: '€ bond', symbol: 'B' }]);
  });

  test('says why it does not use an answer', async () => {
    const answers = { dateOrder: 'month-first', timeZone: 'Asia/Tokyo' } as const;
    expect((await readList(file('calendar,date\nNYSE,24/12/2026'), HOLIDAY_LIST, answers)).warnings).toEqual([
      expect.stringContaining('timeZone is not used'),
      "dateOrder=month-first is not used, because the file's values only fit dateOrder=day-first",
    ]);
  });

  test('with a date that can be two needs an answer', async () => {
    const days = file('calendar,date\nNYSE,04/03/2026\n');
    await expect(readList(days, HOLIDAY_LIST)).rejects.toThrow(
      'dateOrder=day-first or dateOrder=month-first',
    );
    expect((await readList(days, HOLIDAY_LIST, { dateOrder: 'month-first' })).items).toMatchObject([
      { date: '2026-04-03' },
    ]);
  });

  test.each([
    ['name;symbol;unit\nA;B;1.000', 'line 2: is 1.000 1 or 1000? Answer with decimalSign=.'],
    ['name,symbol,unit\nA,B,1,5', 'line 2: has more values than line 1 has names'],
    ['name,symbol\nA,B\nFUT June,', 'line 3: symbol must be'],
    ['name,symbol\nA,B\n\nA,C', 'line 4: A occurs twice'],
    ['A,B', 'no line names the columns name, symbol'],
  ])('%j is refused: %s', async (text, message) => {
    await expect(readList(file(text), NAME_LIST)).rejects.toThrow(message);
  });

  test.each(['+05:30', 'CET', 'IST', 'Asia/Nowhere'])('has no time zone %s', async (zone) => {
    const text = `symbol,base,quote,lot,tick,minqty,maxqty,tz\nUSDINR,USD,INR,1,1,1,1,${zone}`;
    await expect(readList(file(text), INSTRUMENT_LIST)).rejects.toThrow('timeZone must be an IANA time zone');
  });
});

test('a settings file may begin with a byte-order mark', () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-settings-'));
  writeFileSync(join(folder, 'fix.json'), '\uFEFF{}');
  const text = textFile.parse(join(folder, 'fix.json'));
  rmSync(folder, { recursive: true });
  expect(text).toBe('{}');
});

test.each([
  ['Multiplier,Settlement', '100000,T+2', undefined, ['Multiplier', 'Settlement']],
  ['Multiplier,Money decimals', '50,', '50', []],
])(
  'instruments with the columns %s have terms only if they ask for them',
  async (names, cells, multiplier, unused) => {
    const text = `symbol,base,quote,lot,tick,minQty,maxQty,${names}\nES,ESF,USD,1,0.25,1,9,${cells}`;
    const { items, unusedColumns } = await readList(file(text), INSTRUMENT_LIST);
    expect([items[0]!.multiplier, unusedColumns]).toEqual([multiplier, unused]);
  },
);

test('an exponent can follow a decimal comma, unless digits were dropped', async () => {
  const read = (step: string) =>
    readList(file(`source;name;symbol;priceStep\nB;Euro;EURUSD;${step}\n`), NAME_LIST);
  expect((await read('5,00E-05')).items).toMatchObject([{ priceStep: '0.00005' }]);
  await expect(read('1,23457E-05')).rejects.toThrow('priceStep');
});

test('hours can have one digit', async () => {
  const { items } = await readList(file('calendar,date,hours\nLME,2026-12-24,8:05-9:30\n'), HOLIDAY_LIST);
  expect(items).toMatchObject([{ tradingHours: '08:05-09:30' }]);
});

test('a list can have no-break spaces and a total', async () => {
  const list =
    'symbol;base;quote;lot;tick;min\u00A0qty;max qty;hours\nZINC\u00A0;ZINC;\u00A0USD;1;0,5;1;20\u202F000;Mon\u00A08:00-Fri 17:00\n';
  expect(await readList(file(`${list}Total;;;;;1;20000\n`), INSTRUMENT_LIST)).toMatchObject({
    items: [
      { symbol: 'ZINC', quoteCurrency: 'USD', maxQuantity: '20000', tradingHours: 'Mon 08:00-Fri 17:00' },
    ],
    unusedRows: ['line 3'],
  });
  await expect(readList(file(`${list}TOTAL;TTE;EUR;1;;1;500\n`), INSTRUMENT_LIST)).rejects.toThrow(
    'line 3: tickSize',
  );
});
