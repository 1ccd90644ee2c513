import { createHash } from 'node:crypto';
import type { LearnedStyle } from './statement-answers';
import type { OpenStatement } from './statement-file';

/** For each source. The oldest ones have to be confirmed again. */
const MAX_LAYOUTS = 500;
const HASH_CHARACTERS = 16;

type Layouts = Pick<OpenStatement, 'tables' | 'format'>;

/** A layout is the header of a table. With money, more of its columns are read. */
function layoutsOf({ tables, format }: Layouts): string[] {
  return tables.map(({ header }) =>
    createHash('sha256')
      .update(JSON.stringify([header.cells, format.compareMoney === true]))
      .digest('hex')
      .slice(0, HASH_CHARACTERS),
  );
}

/** True if a person has confirmed how each table of a statement is read. */
export function isConfirmed(statement: Layouts, learned: LearnedStyle | undefined): boolean {
  return layoutsOf(statement).every((layout) => learned?.confirmed?.includes(layout) === true);
}

/** The confirmed layouts of a source, with those of a statement. */
export function withConfirmed(statement: Layouts, { confirmed = [] }: LearnedStyle): LearnedStyle {
  return { confirmed: [...new Set([...confirmed, ...layoutsOf(statement)])].slice(-MAX_LAYOUTS) };
}
