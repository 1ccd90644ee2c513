import {
  createSortedRowModel,
  rowSortingFeature,
  tableFeatures,
  useTable,
  type ColumnDef,
  type Row,
  type SortingState,
} from '@tanstack/react-table';
import { useVirtualizer } from '@tanstack/react-virtual';
import { useEffect, useMemo, useRef, useState, type ReactElement } from 'react';
import { messageOf } from '../api/api';
import { useFilter } from '../frame/address';
import { csvOf } from './csv';
import { compareTexts, quantityText } from '../format/figures';
import { classOf, PHONE, TableRow, useMarks, useShownColumns, type Column, type TableContent } from './rows';
import { countText } from '../format/words';

interface TableProps<R> extends TableContent<R> {
  /** What a row is, e.g. `order`. */
  readonly noun: string;
  /** The rows that exist, if that is known. */
  readonly total?: number | undefined;
  /** True if not all rows have been read yet. */
  readonly hasMore?: boolean;
  /** Reads more rows. It is called when the last one comes into view. */
  readonly onEnd?: (() => void) | undefined;
  /** Reads all rows for a CSV file. Without it, `rows` are all. */
  readonly readRows?: () => Promise<readonly R[]>;
  /** The parameter of the address that contains the order of the rows. */
  readonly sortKey?: string;
  /** True for trades, which people pass on as a file however few they are. */
  readonly isBlotter?: boolean;
  /** True if long texts get several lines. */
  readonly wraps?: boolean;
}

/** So many rows need neither a count nor a file. */
const FEW_ROWS = 10;
/** Rows that haven't been read can't be sorted, so sorting reads up to this many. */
const MAX_READ_TO_SORT = 1_000;

/** A table that sorts, scrolls through any number of rows, and can be copied and downloaded. */
export function DataTable<R extends object>(props: TableProps<R>): ReactElement {
  const { rows, empty, hasMore = false, isBlotter = false } = props;
  if (rows.length === 0) return <p className="empty">{empty}</p>;
  return (
    <>
      <Grid {...props} />
      {rows.length > FEW_ROWS || hasMore || isBlotter ? <Footer {...props} /> : null}
    </>
  );
}

const features = tableFeatures({ rowSortingFeature, sortedRowModel: createSortedRowModel() });
type Features = typeof features;

/** The order of the rows, which the address contains as `Quantity` or `-Quantity`. */
function useSorting(key: string): readonly [SortingState, (next: SortingState) => void] {
  const [filter, change] = useFilter();
  const text = filter[key] ?? '';
  const sorting = useMemo(
    () => (text === '' ? [] : [{ id: text.replace(/^-/, ''), desc: text.startsWith('-') }]),
    [text],
  );
  return [
    sorting,
    ([next]) => {
      change({ [key]: next === undefined ? '' : `${next.desc ? '-' : ''}${next.id}` });
    },
  ];
}

function useSortedRows<R extends object>({ rows, columns, keyOf, sortKey = 'sort' }: TableProps<R>) {
  const [sorting, setSorting] = useSorting(sortKey);
  const latest = useRef(columns);
  latest.current = columns;
  const names = columns.map(({ name }) => name).join('\n');
  const definitions = useMemo(
    () =>
      names.split('\n').map((name, index): ColumnDef<Features, R> => ({
        id: name,
        accessorFn: (row: R) => latest.current[index]?.text(row) ?? '',
        sortFn: (a: Row<Features, R>, b: Row<Features, R>, id: string) =>
          compareTexts(a.getValue<string>(id), b.getValue<string>(id)),
        sortDescFirst: false,
      })),
    [names],
  );
  return useTable({
    features,
    columns: definitions,
    data: rows,
    getRowId: keyOf,
    state: { sorting: sorting.filter(({ id }) => names.split('\n').includes(id)) },
    onSortingChange: (update) => {
      setSorting(typeof update === 'function' ? update(sorting) : update);
    },
  });
}

/** As in tables.css. */
const ROW_PX = 33;
const OVERSCAN = 3;

/** As in tables.css. The first rows can be drawn with it, before the list is measured. */
function maxHeight(): number {
  return Math.max(260, window.innerHeight - 320);
}

/** How far each list was scrolled, by its address, so that "back" returns to the same row. */
const places = new Map<string, number>();

/** Only the visible rows are part of the page, so thousands of them scroll smoothly. */
function Grid<R extends object>(props: TableProps<R>): ReactElement {
  const { name, rows, onEnd, wraps } = props;
  const columns = useShownColumns(props.columns);
  // On a phone, texts wrap. Elsewhere, measuring would only delay the first paint.
  const [isMeasured] = useState(() => PHONE.matches || wraps === true);
  const region = useRef<HTMLDivElement>(null);
  const [place] = useState(() => `${window.location.pathname}${window.location.search} ${name}`);
  const table = useSortedRows(props);
  const markOf = useMarks(props);
  const sorted = table.getRowModel().rows;
  const virtual = useVirtualizer({
    count: sorted.length,
    getScrollElement: () => region.current,
    estimateSize: () => ROW_PX,
    // Each cell delays the first paint, and rows out of view are only needed once somebody scrolls.
    overscan: places.has(place) ? OVERSCAN : 0,
    initialOffset: () => places.get(place) ?? 0,
    initialRect: { width: 0, height: maxHeight() },
  });
  const visible = virtual.getVirtualItems();
  const last = visible.at(-1);
  const readsToSort = table.state.sorting.length > 0 && rows.length < MAX_READ_TO_SORT;
  const needsMore = (last?.index ?? -Infinity) >= sorted.length - OVERSCAN || readsToSort;
  useEffect(() => {
    if (needsMore) onEnd?.();
  }, [needsMore, onEnd]);
  return (
    <div
      className="rows"
      data-wraps={wraps}
      role="region"
      aria-label={name}
      tabIndex={0}
      ref={region}
      onScroll={({ currentTarget }) => places.set(place, currentTarget.scrollTop)}
    >
      <table aria-rowcount={rows.length + 1}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading
                key={column.name}
                column={column}
                className={classOf(column, column.acts !== undefined && rows.some(column.acts))}
                direction={table.getColumn(column.name)?.getIsSorted() ?? false}
                onClick={table.getColumn(column.name)?.getToggleSortingHandler()}
              />
            ))}
          </tr>
        </thead>
        <tbody>
          <Space height={visible[0]?.start ?? 0} />
          {visible.map(({ index }) => {
            const row = sorted[index];
            return row === undefined ? null : (
              <TableRow
                key={row.id}
                row={row.original}
                columns={columns}
                mark={markOf(row.original)}
                index={index}
                measure={isMeasured ? virtual.measureElement : undefined}
              />
            );
          })}
          <Space height={virtual.getTotalSize() - (last?.end ?? 0)} />
        </tbody>
      </table>
    </div>
  );
}

function Space({ height }: { readonly height: number }): ReactElement | null {
  return height <= 0 ? null : <tr aria-hidden="true" style={{ height }} />;
}

const DIRECTIONS = { asc: 'ascending', desc: 'descending' } as const;

function Heading({
  column: { name, shortName },
  className,
  direction,
  onClick,
}: {
  readonly column: Pick<Column<never>, 'name' | 'shortName'>;
  readonly className: string;
  readonly direction: 'asc' | 'desc' | false;
  readonly onClick: ((event: unknown) => void) | undefined;
}): ReactElement {
  const order = direction === false ? {} : { 'aria-sort': DIRECTIONS[direction] };
  return (
    <th scope="col" className={className} {...order}>
      <button type="button" title={shortName === undefined ? undefined : name} onClick={onClick}>
        {shortName ?? name}
        {direction === false ? '' : direction === 'asc' ? ' ↑' : ' ↓'}
      </button>
    </th>
  );
}

function Count<R>({
  noun,
  rows,
  total = rows.length,
  hasMore = false,
  sortKey = 'sort',
}: TableProps<R>): ReactElement {
  const [sorting] = useSorting(sortKey);
  return (
    <span>
      {total > rows.length ? `${quantityText(String(rows.length))} of ` : ''}
      {countText(total, noun)}
      {hasMore && total <= rows.length ? ', and more below' : ''}
      {hasMore && sorting.length > 0 ? <span className="late">. Only these are sorted</span> : null}
    </span>
  );
}

function Footer<R extends object>(props: TableProps<R>): ReactElement {
  const { name, noun, rows } = props;
  const columns = props.columns.toSorted(
    (a, b) =>
      Number(a.isLastInFiles ?? false) - Number(b.isLastInFiles ?? false) ||
      (a.rankInFiles ?? 0) - (b.rankInFiles ?? 0),
  );
  const [message, setMessage] = useState('');
  const read = async (): Promise<string> => {
    setMessage('Reading …');
    const all = (await props.readRows?.()) ?? rows;
    setMessage(countText(all.length, noun));
    return csvOf(
      columns.map((column) => column.name),
      all.map((row) => columns.map(({ text }) => text(row))),
    );
  };
  const use = (handle: (csv: string) => Promise<void> | void) => (): void => {
    read()
      .then(handle)
      .catch((error: unknown) => {
        setMessage(messageOf(error));
      });
  };
  return (
    <p className="foot">
      <Count {...props} />
      <button type="button" className="link" onClick={use((csv) => navigator.clipboard.writeText(csv))}>
        Copy
      </button>
      <button
        type="button"
        className="link"
        onClick={use((csv) => {
          download(`${name.toLowerCase().replaceAll(/\W+/g, '-')}.csv`, csv);
        })}
      >
        Download CSV
      </button>
      <output>{message}</output>
    </p>
  );
}

function download(file: string, text: string): void {
  const url = URL.createObjectURL(new Blob([text], { type: 'text/csv;charset=utf-8' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = file;
  link.click();
  URL.revokeObjectURL(url);
}
