import { NO_COLUMN, type ColumnProof, type StatementField } from '../../contracts/statements';
import { columnKey } from '../tables/table-columns';
import type { TableRow } from '../tables/table-rows';
import { offsetInName } from '../tables/written-times';
import { MULTIPLIER, type Column } from './column-rules';

/** Ends an answer that derives the price from a value: `columns.price=Total/quantity`. */
export const PER_QUANTITY = '/quantity';

interface Assignment {
  /** Empty if an answer says that the field has no column. */
  readonly columns: readonly Column[];
  readonly proof: ColumnProof;
}

/** The columns of a table: which field each one has and why, and which fields are in doubt. */
export class Layout {
  readonly columns: readonly Column[];
  readonly multiplier: Column | undefined;
  /** Names the spread that a row begins. */
  readonly spread: Column | undefined;
  readonly assigned = new Map<StatementField, Assignment>();
  /** The candidates of each field that must be asked for, the likeliest first. */
  readonly doubts = new Map<StatementField, readonly Column[]>();
  /** True if an answer says that the column of the price has the value of the whole trade. */
  derivesPrice = false;
  /** True if each row is a purchase and a sale, in either order of time. */
  beginsWithPurchase = false;

  constructor(columns: readonly Column[]) {
    this.columns = columns;
    this.multiplier = columns.find(({ key }) => MULTIPLIER.test(key));
    this.spread = columns.find(({ key }) => /^(?:spread|combo|strategy)$/.test(key));
  }

  column(field: StatementField): Column | undefined {
    return this.assigned.get(field)?.columns[0];
  }

  all(field: StatementField): readonly Column[] {
    return this.assigned.get(field)?.columns ?? [];
  }

  has(field: StatementField): boolean {
    return this.all(field).length > 0;
  }

  proofOf(field: StatementField): ColumnProof | undefined {
    return this.assigned.get(field)?.proof;
  }

  /** True if the side is that of the trade that closed a position. */
  hasClosingSide(): boolean {
    return /^(?:clos|exit)/.test(this.column('side')?.key ?? '');
  }

  fieldsOf(column: Column): StatementField[] {
    return [...this.assigned].flatMap(([field, { columns }]) => (columns.includes(column) ? [field] : []));
  }

  /** The columns that have no field, or only a suggested one. */
  free(): Column[] {
    return this.columns.filter((column) =>
      this.fieldsOf(column).every((field) => this.proofOf(field) === 'suggestion'),
    );
  }

  assign(field: StatementField, columns: readonly Column[], proof: ColumnProof): void {
    this.assigned.set(field, { columns, proof });
    this.doubts.delete(field);
  }

  /** Asks for a field. Until the answer, a preview reads it from the first candidate that has no other field. */
  suggest(field: StatementField, candidates: readonly Column[]): void {
    this.assigned.delete(field);
    const unused = candidates.filter((column) => this.fieldsOf(column).length === 0);
    this.assign(field, unused.slice(0, 1), 'suggestion');
    this.doubts.set(field, [...new Set([...unused, ...candidates])]);
  }
}

export function columnsOf({ cells: names }: TableRow, sample: readonly TableRow[]): Column[] {
  return names.map((name, index) => {
    const cells = sample.map((row) => row.cells[index] ?? '');
    const isUnique = name !== '' && names.indexOf(name) === names.lastIndexOf(name);
    const reference = isUnique && !/[\n\r]/.test(name) ? name : `#${index + 1}`;
    // The marks of a section say nothing about a row.
    const isMark = index < 2 && names.slice(0, 2).some((each) => each.toLowerCase() === 'header');
    const values = cells.filter((cell) => cell !== '' && !isMark);
    return { index, name, key: columnKey(name), reference, offset: offsetInName(name), cells, values };
  });
}

/** The name of the value that an answer derives the price from. A column can also be called `Price / Quantity`. */
export function valueNameIn(
  columns: readonly Column[],
  field: StatementField,
  answer: string,
): string | undefined {
  if (field !== 'price' || !answer.endsWith(PER_QUANTITY)) return undefined;
  const isName = columns.some(({ name, key }) => name.includes('/') && key === columnKey(answer));
  return isName ? undefined : answer.slice(0, -PER_QUANTITY.length);
}

/**
 * Finds the columns that an answer names: `Price`, `#5`, `Fee+Tax` or `none`. If a name occurs twice, the last column counts.
 * Returns undefined if they aren't there.
 */
export function namedColumns(columns: readonly Column[], answer: string): Column[] | undefined {
  const find = (text: string): Column | undefined => {
    const [, number] = /^#(\d{1,4})$/.exec(text) ?? [];
    if (number !== undefined) return columns[Number(number) - 1];
    const wanted = columnKey(text);
    return (
      columns.findLast(({ name }) => name === text) ??
      columns.findLast(({ key }) => key === wanted && key !== '')
    );
  };
  const whole = find(answer);
  if (whole !== undefined) return [whole];
  if (answer === NO_COLUMN) return [];
  const parts = answer.split('+').map((part) => find(part.trim()));
  return parts.every((part) => part !== undefined) ? parts : undefined;
}
