import { Zip, ZipDeflate } from 'fflate';

/**
 * Converts CSV to a workbook without holding it unpacked. Each text is a shared string of its own, which needs the most memory.
 * @param csv pieces of whole lines, without quotation marks
 */
export function workbookOfCsv(csv: Iterable<Buffer>): Uint8Array[] {
  const packed: Uint8Array[] = [];
  const zip = new Zip((_, bytes) => packed.push(bytes));
  const part = (path: string, start: string, isWhole = false): ZipDeflate => {
    const file = new ZipDeflate(`xl/${path}`, { level: 1 });
    zip.add(file);
    file.push(Buffer.from(start), isWhole);
    return file;
  };
  part('workbook.xml', '<workbook><sheets><sheet name="Trades" r:id="1"/></sheets></workbook>', true);
  part(
    '_rels/workbook.xml.rels',
    '<Relationships><Relationship Id="1" Target="sheet.xml"/></Relationships>',
    true,
  );
  const [sheet, shared] = [part('sheet.xml', '<worksheet><sheetData>'), part('sharedStrings.xml', '<sst>')];
  let count = 0;
  for (const lines of csv) {
    const [first, strings] = [count, [] as string[]];
    const cellOf = (text: string): string =>
      /^[\d.]+$/.test(text)
        ? `<c><v>${text}</v></c>`
        : `<c t="s"><v>${first + strings.push(`<si><t>${text}</t></si>`) - 1}</v></c>`;
    const rows = lines.toString().trimEnd().split('\n');
    sheet.push(Buffer.from(rows.map((row) => `<row>${row.split(',').map(cellOf).join('')}</row>`).join('')));
    shared.push(Buffer.from(strings.join('')));
    count += strings.length;
  }
  sheet.push(Buffer.from('</sheetData></worksheet>'), true);
  shared.push(Buffer.from('</sst>'), true);
  zip.end();
  return packed;
}
