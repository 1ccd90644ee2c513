import { printable } from './shared';

/** The cells of a row, by the name of their column. `realisedProfit` gets the heading `REALISED PROFIT`. */
export type Cells = Readonly<Record<string, unknown>>;

const NUMBER = /^-?\d+(?:\.\d+)?$/;

/** Aligns rows under their headings, numbers to the right. A column that is empty in all rows is left out. */
export function tableLines(rows: readonly Cells[]): string[] {
  const names = new Set(rows.flatMap((row) => Object.keys(row)));
  const columns = [...names].flatMap((name) => {
    const cells = rows.map((row) => textOf(row[name]));
    if (cells.every((cell) => cell === '')) return [];
    const isNumeric = cells.every((cell) => cell === '' || NUMBER.test(cell));
    const texts = [name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ').toUpperCase(), ...cells];
    const width = Math.max(...texts.map(({ length }) => length));
    return [texts.map((text) => (isNumeric ? text.padStart(width) : text.padEnd(width)))];
  });
  return (columns[0] ?? []).map((_, line) =>
    columns
      .map((texts) => texts[line])
      .join('  ')
      .trimEnd(),
  );
}

function textOf(value: unknown): string {
  if (value === null || value === undefined) return '';
  if (Array.isArray(value)) return value.map(textOf).join(', ');
  if (value instanceof Date) return value.toISOString();
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return printable(typeof value === 'string' ? value : JSON.stringify(value)).replaceAll('\n', ' ');
}
