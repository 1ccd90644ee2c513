import { zipSync, type ZipOptions } from 'fflate';

interface WorkbookParts {
  /** The rows of each sheet, as XML. */
  readonly sheets: Readonly<Record<string, string>>;
  readonly strings?: string;
  readonly styles?: string;
  readonly properties?: string;
  readonly encode?: (xml: string) => Uint8Array;
  readonly level?: ZipOptions['level'];
}

/** Packs an .xlsx file from pieces of XML. */
export function workbookOf({
  sheets,
  strings = '',
  styles = '',
  properties = '',
  encode = (xml) => Buffer.from(xml),
  level = 1,
}: WorkbookParts): Buffer {
  const names = Object.keys(sheets);
  const tabs = names.map((name, index) => `<sheet name="${name}" r:id="r${index}"/>`);
  const links = names.map(
    (_, index) => `<Relationship Id="r${index}" Target="/xl/worksheets/Sheet${index}.xml"/>`,
  );
  const parts = [
    ...names
      .map(
        (name, index) =>
          [
            `xl/worksheets/Sheet${index}.xml`,
            `<x:worksheet><x:sheetData>${sheets[name]}</x:sheetData></x:worksheet>`,
          ] as const,
      )
      .toReversed(),
    ['xl/workbook.xml', `<workbook>${properties}<sheets>${tabs.join('')}</sheets></workbook>`],
    ['xl/_rels/workbook.xml.rels', `<Relationships>${links.join('')}</Relationships>`],
    ['xl/sharedStrings.xml', `<sst>${strings}</sst>`],
    ['xl/styles.xml', `<styleSheet>${styles}</styleSheet>`],
  ] as const;
  const files = parts.map(
    ([path, xml]) => [path, Uint8Array.from(encode(`<?xml version="1.0"?>\n${xml}`))] as const,
  );
  return Buffer.from(zipSync(Object.fromEntries(files), { level }));
}

export function textRow(...cells: readonly string[]): string {
  return `<row>${cells.map((cell) => `<c t="inlineStr"><is><t>${cell}</t></is></c>`).join('')}</row>`;
}
