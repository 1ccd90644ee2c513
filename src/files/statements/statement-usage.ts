import type { StatementField, StatementFormat, StatementUsage } from '../../contracts/statements';
import { placeOf, type TableRow } from '../tables/table-rows';
import type { Column } from './column-rules';
import { MONEY_FIELDS, type StatementTable } from './statement-tables';

const MAX_REASONS = 40;
const MAX_FIRST_ROWS = 3;
const MAX_SHOWN_CHARACTERS = 160;

type Counts = StatementUsage['rows'];

/** Counts what each row of a file is. */
export class RowTally {
  private readonly rows: Counts = {
    trades: 0,
    cancellations: 0,
    positions: 0,
    cash: 0,
    headers: 0,
    unused: 0,
  };
  private readonly reasons = new Map<string, StatementUsage['unusedRows'][number]>();
  readonly firstUnused: string[] = [];

  count(kind: Exclude<keyof Counts, 'unused'>): void {
    this.rows[kind] += 1;
  }

  leaveOut(row: TableRow, cause: string): void {
    this.rows.unused += 1;
    const text = (): string => `${placeOf(row)}: ${row.cells.filter((cell) => cell !== '').join(', ')}`;
    if (this.firstUnused.length < MAX_FIRST_ROWS) this.firstUnused.push(text());
    const short = cause.slice(0, MAX_SHOWN_CHARACTERS);
    const reason = this.reasons.has(short) || this.reasons.size < MAX_REASONS ? short : 'other reasons';
    const group = this.reasons.get(reason) ?? {
      reason,
      count: 0,
      first: text().slice(0, MAX_SHOWN_CHARACTERS),
    };
    group.count += 1;
    this.reasons.set(reason, group);
  }

  usage({
    tables,
    format,
  }: {
    readonly tables: readonly StatementTable[];
    readonly format: StatementFormat;
  }): StatementUsage {
    const unusedColumns = tables.flatMap((table) =>
      table.layout.columns
        .filter((column) => column.name !== '' || column.values.length > 0)
        .filter((column) => fieldsRead(table, column, format).length === 0)
        .map(({ reference }) => reference),
    );
    return {
      rows: this.rows,
      unusedRows: [...this.reasons.values()],
      unusedColumns: [...new Set(unusedColumns)],
    };
  }
}

export function fieldsRead(
  { layout }: StatementTable,
  column: Column,
  { compareMoney }: StatementFormat,
): StatementField[] {
  return layout.fieldsOf(column).filter((field) => compareMoney === true || !MONEY_FIELDS.includes(field));
}

/** Warns of a new source's table in which neither an exact name nor arithmetic shows the quantity or the price. */
export function noteAmbiguousColumns(tables: readonly StatementTable[]): string[] {
  return tables
    .filter(({ isTrusted }) => !isTrusted)
    .filter(
      ({ layout }) =>
        layout.proofOf('quantity') === 'elimination' && layout.proofOf('price') === 'elimination',
    )
    .map(
      ({ header, layout }) =>
        `${placeOf(header)}: "${layout.column('quantity')?.name}" was read as the quantity and ` +
        `"${layout.column('price')?.name}" as the price, because no other column fits. If that is wrong, withdraw the statement`,
    );
}

/** Describes what a file has besides trades and positions. Empty if it has nothing else. */
export function describeUsage({ rows, unusedRows, unusedColumns }: StatementUsage): string[] {
  const { trades, cancellations, positions, cash, headers, unused } = rows;
  const counts = Object.entries({
    trades,
    cancellations,
    positions,
    'cash movements': cash,
    headers,
    'not used': unused,
  })
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${name} ${count}`);
  return [
    ...(cancellations + cash + unused === 0 ? [] : [`Rows: ${counts.join(', ')}`]),
    ...unusedRows.map(({ reason, count, first }) => `  ${count} not used (${reason}), first ${first}`),
    ...(unusedColumns.length === 0 ? [] : [`Columns not used: ${unusedColumns.join(', ')}`]),
  ];
}
