import { memo, useMemo, useRef, useSyncExternalStore, type ReactElement, type ReactNode } from 'react';

export interface Column<R> {
  readonly name: string;
  /** What the page shows instead of a long name. */
  readonly shortName?: string;
  /** For sorting and CSV files. Decimals are exact and sort by value. */
  readonly text: (row: R) => string;
  /** What the page shows, if that is more than the text. */
  readonly cell?: (row: R) => ReactNode;
  readonly isNumber?: boolean;
  /** Only in CSV files, e.g. the currency of amounts that show it on the page. */
  readonly isOnlyInFiles?: boolean;
  /** Comes last in CSV files, wherever the page shows it: the columns of a release keep their places. */
  readonly isLastInFiles?: boolean;
  /** Among those, it follows the columns of earlier releases, which have a lower number or none. */
  readonly rankInFiles?: number;
  /** True for a row that has buttons here. They stay in sight, however narrow the window is. */
  readonly acts?: (row: R) => boolean;
  /** Left out on a phone, where there is only room for a few columns. */
  readonly isMinor?: boolean;
  /** On a phone, it is a further line in the column of this name, if the table has that. */
  readonly under?: string;
}

/** As in the styles. */
export const PHONE = window.matchMedia('(width <= 720px)');

function watchWidth(onChange: () => void): () => void {
  PHONE.addEventListener('change', onChange);
  return () => {
    PHONE.removeEventListener('change', onChange);
  };
}

/** The columns that the page shows at its present width. */
export function useShownColumns<R>(columns: readonly Column<R>[]): readonly Column<R>[] {
  const isPhone = useSyncExternalStore(watchWidth, () => PHONE.matches);
  return useMemo(() => {
    const shown = columns.filter(({ isOnlyInFiles = false }) => !isOnlyInFiles);
    return isPhone ? stacked(shown) : shown;
  }, [columns, isPhone]);
}

function stacked<R>(columns: readonly Column<R>[]): Column<R>[] {
  return columns
    .filter(({ under }) => !columns.some(({ name }) => name === under))
    .map((upper) => {
      const lower = columns.filter(({ under }) => under === upper.name);
      if (lower.length === 0) return upper;
      const lines = [upper, ...lower];
      return {
        ...upper,
        shortName: lines.map(({ name, shortName }) => shortName ?? name).join('\n'),
        cell: (row) => lines.map(({ name, cell, text }) => <div key={name}>{(cell ?? text)(row)}</div>),
      };
    });
}

export interface TableContent<R> {
  readonly name: string;
  readonly rows: readonly R[];
  readonly columns: readonly Column<R>[];
  readonly keyOf: (row: R) => string;
  /** Changes with the row, which is then marked for a moment. */
  readonly versionOf?: (row: R) => string;
  readonly empty: string;
}

/** A few rows of a card. */
export function ShortTable<R extends object>({
  name,
  rows,
  columns: all,
  keyOf,
  versionOf,
  empty,
}: TableContent<R>): ReactElement {
  const columns = useShownColumns(all);
  const markOf = useMarks({ rows, keyOf, ...(versionOf === undefined ? {} : { versionOf }) });
  if (rows.length === 0) return <p className="empty">{empty}</p>;
  return (
    <div className="scrolls" role="region" aria-label={name} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.name} scope="col" className={classOf(column)}>
                {column.shortName ?? column.name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <TableRow key={keyOf(row)} row={row} columns={columns} mark={markOf(row)} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface RowProps<R> {
  readonly row: R;
  readonly columns: readonly Column<R>[];
  readonly mark: string;
  /** Its place in a long table, from 0. */
  readonly index?: number;
  /** Gets the element, if rows can differ in height. */
  readonly measure?: ((element: HTMLTableRowElement | null) => void) | undefined;
}

/** It is only rendered again if something about it has changed. */
export const TableRow = memo(function TableRow<R>({
  row,
  columns,
  mark,
  index,
  measure,
}: RowProps<R>): ReactElement {
  return (
    <tr
      ref={measure}
      data-index={index}
      aria-rowindex={index === undefined ? undefined : index + 2}
      className={mark}
    >
      {columns.map((column) => (
        <td key={column.name} className={classOf(column, column.acts?.(row))}>
          {(column.cell ?? column.text)(row)}
        </td>
      ))}
    </tr>
  );
}) as <R>(props: RowProps<R>) => ReactElement;

export function classOf<R>({ isNumber = false, isMinor = false }: Column<R>, acts = false): string {
  return [isNumber ? 'num' : '', acts ? 'acts' : '', isMinor ? 'minor' : ''].join(' ').trim();
}

/** Returns a function that marks the rows that have changed since they were first shown. */
export function useMarks<R>({
  rows,
  keyOf,
  versionOf,
}: Pick<TableContent<R>, 'rows' | 'keyOf' | 'versionOf'>): (row: R) => string {
  const known = useRef<ReadonlyMap<string, { readonly version: string; readonly changes: number }>>(
    new Map(),
  );
  useMemo(() => {
    if (versionOf === undefined) return;
    known.current = new Map(
      rows.map((row) => {
        const [key, version] = [keyOf(row), versionOf(row)];
        const before = known.current.get(key) ?? { version, changes: 0 };
        return [key, { version, changes: before.changes + (before.version === version ? 0 : 1) }];
      }),
    );
    // The functions are the same for all rows of a table.
    // eslint-disable-next-line react-hooks/exhaustive-deps
  }, [rows]);
  // Two classes with the same animation, because an animation only starts again when its class changes.
  return (row: R): string => {
    const changes = known.current.get(keyOf(row))?.changes ?? 0;
    return changes === 0 ? '' : `changed${changes % 2}`;
  };
}
