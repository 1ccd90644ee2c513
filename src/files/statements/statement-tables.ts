import {
  OWN_FIELDS,
  STATEMENT_FIELDS,
  type StatementField,
  type TableKind,
} from '../../contracts/statements';
import type { TableRow } from '../tables/table-rows';
import { proveClosing, proveDocumentedClosing } from './closed-positions';
import { Layout, namedColumns, valueNameIn } from './column-layout';
import {
  completeClock,
  hasClock,
  proveByArithmetic,
  proveByNames,
  proveByPhrases,
  proveByValues,
  proveOrSuggest,
  proveTransactionType,
  suspect,
  suspectContracts,
  suspectFees,
  suspectName,
  suspectOrderIds,
  suspectQuantity,
  suspectValue,
} from './column-proofs';
import { isAmbiguous, isSimilar, RULES, type Column, type ColumnRule } from './column-rules';
import type { Knowledge } from './statement-answers';
import { isCash, meaningOfWord } from './statement-words';

/** A header, and what its columns mean. */
export interface StatementTable {
  readonly kind: TableKind;
  readonly header: TableRow;
  /** The name of its section or sheet, or the line above it. */
  readonly title: string;
  readonly firstRows: readonly TableRow[];
  /** True if it is indented below the rows of another table, as fills are below their orders. */
  readonly isInner: boolean;
  readonly layout: Layout;
  /** True if the columns have the documented names, or those of a format file. Times are then in UTC. */
  readonly isDocumented: boolean;
  /** True if it is documented or its source is established. Only signs of a wrong reading are then asked about. */
  readonly isTrusted: boolean;
  /** The needed fields for which no name makes a suggestion. */
  readonly unnamed: readonly StatementField[];
}

type Shape = Omit<StatementTable, 'header' | 'title' | 'firstRows' | 'isInner'>;

export const NEEDED: Readonly<Record<TableKind, readonly StatementField[]>> = {
  trades: ['symbol', 'executedAt', 'quantity', 'price'],
  closedPositions: ['symbol', 'closedAt', 'quantity', 'closePrice'],
  positions: ['symbol', 'position'],
  cash: ['executedAt', 'amount'],
};

/** Fields that are only read if money is compared. */
export const MONEY_FIELDS: readonly StatementField[] = [
  'fee',
  'feeCurrency',
  'financing',
  'amount',
  'currency',
  'balance',
];

const except = (...fields: readonly StatementField[]): StatementField[] =>
  STATEMENT_FIELDS.filter((field) => !fields.includes(field));

/** The fields that each kind of table can have. The ids of a closed position are not those of its trades. */
export const FIELDS: Readonly<Record<TableKind, readonly StatementField[]>> = {
  trades: except('position', 'closedAt', 'closePrice'),
  closedPositions: except('position', 'executionId', 'clientOrderId', 'cancels', 'timeOfDay'),
  positions: ['accountId', 'symbol', 'side', 'position'],
  cash: ['executionId', 'accountId', 'executedAt', 'timeOfDay', 'kind', 'amount', 'currency', 'balance'],
};

const TRADES_TITLE = /\b(?:trades?|deals|executions|fills)\b/i;
const OPEN_TITLE = /^\W*(?:open|offene) (?:trades?|position(?:s|en)?|deals|transactions)\b/i;
const CLOSED_TITLE = /^closed(?! orders)/i;
const ORDERS_TITLE = /order|auftr|pending/i;
const PENDING_TITLE = /^\W*(?:open|pending|working) orders\b/i;

const rulesOf = (fields: readonly StatementField[]): ColumnRule[] =>
  RULES.filter(({ field }) => fields.includes(field));

/** Decides what a table lists. One that is nothing else is taken for trades, however many fields are unnamed. */
export function shapeOf(columns: readonly Column[], title: string, known: Knowledge): Shape {
  const trades = documentedTrades(columns, known) ?? foreignTrades(columns, known);
  const held = positions(columns, known);
  if (held.unnamed.length === 0 && !hasTickets(held) && !outweighs(trades, held, title)) return held;
  const { layout, unnamed } = trades;
  const moved =
    unnamed.includes('quantity') || unnamed.includes('price') ? cash(columns, title, known) : undefined;
  if (moved !== undefined) return moved;
  if (trades.kind === 'trades' && mayBeHoldings(layout, known))
    layout.doubts.set('position', layout.all('quantity'));
  return trades;
}

/** Trading terminals list each position under its ticket, with the time when it was opened. */
function hasTickets({ layout }: Shape): boolean {
  const isWhole = ({ key, values }: Column): boolean =>
    key === 'position' && values.every((value) => /^\d+$/.test(value));
  const isTerminal = layout.columns.some(({ key }) => /^(?:opened|opentime|swap|sl)$/.test(key));
  return isTerminal && layout.proofOf('position') === 'name' && layout.all('position').some(isWhole);
}

/** Beside trades, `Position` is a ticket or a running total. */
function outweighs({ layout, unnamed }: Shape, held: Shape, title: string): boolean {
  if (unnamed.length > 0) return false;
  if (hasId(layout) || TRADES_TITLE.test(title)) return true;
  const hasOwnQuantity = layout.proofOf('quantity') === 'name' || layout.proofOf('quantity') === 'answer';
  return hasOwnQuantity && layout.has('side') && held.layout.proofOf('position') !== 'answer';
}

/** A list of holdings can have the same columns as trades without ids, sides and times. */
function mayBeHoldings(layout: Layout, { format }: Knowledge): boolean {
  const isDetailed =
    hasClock(layout) || (['executionId', 'side', 'kind'] as const).some((field) => layout.has(field));
  const isPossible = layout.has('quantity') && (!isDetailed || !layout.has('executedAt'));
  return isPossible && format.columns?.['position'] === undefined;
}

function hasId(layout: Layout): boolean {
  return layout.has('executionId') && !layout.doubts.has('executionId');
}

function isProved({ kind, layout }: Shape): boolean {
  return NEEDED[kind].every((field) => !layout.doubts.has(field));
}

function foreignTrades(columns: readonly Column[], known: Knowledge): Shape {
  const plain = plainTrades(columns, known);
  return plain.isTrusted && isProved(plain) ? plain : (closedPositions(columns, known) ?? plain);
}

/** A layout with the columns that answers name. */
function answered(
  columns: readonly Column[],
  fields: readonly StatementField[],
  { format }: Knowledge,
): Layout {
  const layout = new Layout(columns);
  for (const field of fields) {
    const answer = format.columns?.[field];
    if (answer === undefined) continue;
    const value = valueNameIn(columns, field, answer);
    const named = namedColumns(columns, value ?? answer);
    if (named === undefined) continue;
    layout.assign(field, named, 'answer');
    layout.derivesPrice ||= value !== undefined;
  }
  return layout;
}

/** Assigns the documented names. Returns true if they, or those of an established source, give all needed fields. */
function proveDocumented(
  layout: Layout,
  fields: readonly StatementField[],
  needed: readonly StatementField[],
  { format, described }: Knowledge,
): boolean {
  const own = fields.filter((field) => format.columns?.[field] === undefined);
  const ownColumns = (field: StatementField): Column[] | undefined =>
    own.includes(field) ? namedColumns(layout.columns, field) : undefined;
  const isGiven = (field: StatementField): boolean =>
    layout.has(field) || format.constants?.[field] !== undefined;
  if (
    !needed.every((field) => ownColumns(field) !== undefined || (described.includes(field) && isGiven(field)))
  )
    return false;
  for (const field of own) {
    const columns = ownColumns(field);
    if (columns !== undefined) layout.assign(field, columns, 'name');
  }
  return true;
}

const withoutConstants = <F extends StatementField>(fields: readonly F[], { format }: Knowledge): F[] =>
  fields.filter((field) => format.constants?.[field] === undefined);

function documentedTrades(columns: readonly Column[], known: Knowledge): Shape | undefined {
  const layout = answered(columns, [...FIELDS.trades, 'position'], known);
  if (!proveDocumented(layout, OWN_FIELDS, ['executionId', ...NEEDED.trades], known)) return undefined;
  const closed = answered(columns, FIELDS.closedPositions, known);
  const own = OWN_FIELDS.filter((field) => FIELDS.closedPositions.includes(field));
  proveDocumented(closed, own, NEEDED.trades, known);
  return proveDocumentedClosing(closed, known.isEstablished)
    ? documented('closedPositions', closed, known)
    : documented('trades', layout, known);
}

/** Adds the columns that change what a row means. */
function documented(kind: TableKind, layout: Layout, known: Knowledge): Shape {
  const open = <F extends StatementField>(...fields: F[]): F[] =>
    withoutConstants(fields, known).filter((field) => FIELDS[kind].includes(field));
  proveByNames(layout, rulesOf(open('side', 'timeOfDay', 'codes', 'cancels', ...MONEY_FIELDS)), true);
  suspect(layout, open('side', 'timeOfDay'));
  // After `columns.busted=none`, a type such as `Reversal` is known to cancel nothing.
  const hasNoStatus = layout.proofOf('busted') === 'answer' && !layout.has('busted');
  const rules = rulesOf(open('kind')).map((rule) => (hasNoStatus ? { ...rule, exact: ['kind'] } : rule));
  proveByNames(layout, rules, true);
  // The column may be empty in all but a few rows.
  const named = layout.free().filter(({ key }) => rules.length > 0 && key === 'kind');
  if (!layout.assigned.has('kind') && named.length > 0) layout.assign('kind', named, 'name');
  proveTransactionType(layout);
  suspectFees(layout);
  return { kind, layout, isDocumented: true, isTrusted: true, unnamed: [] };
}

function plainTrades(columns: readonly Column[], known: Knowledge): Shape {
  const layout = answered(columns, FIELDS.trades, known);
  proveByNames(layout, rulesOf(['executionId']), true);
  const isTrusted = known.isEstablished && layout.has('executionId');
  proveByNames(layout, rulesOf(FIELDS.trades.filter((field) => field !== 'amount')), isTrusted);
  proveByPhrases(layout);
  if (!layout.derivesPrice) proveByArithmetic(layout);
  proveByValues(layout);
  const shape = completed('trades', layout, known, isTrusted);
  suspect(layout, withoutConstants(['side', 'timeOfDay'], known));
  if (!isTrusted) {
    completeClock(layout);
    suspectQuantity(layout);
    suspectValue(layout);
    suspect(layout, withoutConstants(['accountId', 'executionId', 'kind'], known));
    suspectOrderIds(layout);
    suspectName(layout);
    suspectContracts(layout);
  }
  proveTransactionType(layout);
  proveByNames(layout, rulesOf(['amount']), isTrusted);
  suspectFees(layout);
  return shape;
}

/** Each row has the trade that closed a position, and may have the one that opened it. */
function closedPositions(columns: readonly Column[], known: Knowledge): Shape | undefined {
  const layout = answered(columns, FIELDS.closedPositions, known);
  if (!proveClosing(layout)) return undefined;
  proveByNames(layout, rulesOf(FIELDS.closedPositions.filter((field) => field !== 'amount')), false);
  const shape = completed('closedPositions', layout, known, false);
  if (layout.has('executedAt') && known.format.constants?.['price'] === undefined)
    proveOrSuggest(layout, 'price', false);
  suspect(layout, withoutConstants(['side', 'accountId'], known));
  proveByNames(layout, rulesOf(['amount']), false);
  suspectFees(layout);
  return shape;
}

function positions(columns: readonly Column[], known: Knowledge): Shape {
  const layout = answered(columns, FIELDS.positions, known);
  const isDocumented = proveDocumented(layout, FIELDS.positions, NEEDED.positions, known);
  const isTrusted = isDocumented || known.isEstablished;
  proveByNames(
    layout,
    rulesOf(isDocumented ? withoutConstants(FIELDS.positions, known) : FIELDS.positions),
    isTrusted,
  );
  const shape = completed('positions', layout, known, isTrusted);
  suspect(layout, withoutConstants(isTrusted ? ['side'] : ['side', 'accountId'], known));
  return { ...shape, isDocumented };
}

/** Returns undefined unless the title or a column speaks of cash. */
function cash(columns: readonly Column[], title: string, known: Knowledge): Shape | undefined {
  const layout = answered(columns, FIELDS.cash, known);
  proveByNames(layout, rulesOf(FIELDS.cash), false);
  const meanings = layout.all('kind').flatMap(({ values }) => values.map(meaningOfWord));
  const hasTrades = meanings.some(
    (meaning) => meaning === 'buy' || meaning === 'sell' || meaning === 'trade',
  );
  if (hasTrades || ![meaningOfWord(title), ...meanings].some(isCash)) return undefined;
  const shape = completed('cash', layout, known, false);
  return shape.unnamed.length === 0 ? shape : undefined;
}

/** Finds the needed fields that are still open: as in earlier files of the source, or by elimination, or as a suggestion. */
function completed(kind: TableKind, layout: Layout, known: Knowledge, isTrusted: boolean): Shape {
  // A constant only stands in for a column that isn't there.
  const hasColumn = (field: StatementField): boolean =>
    !layout.assigned.has(field) && layout.free().some((column) => isAmbiguous(field, column));
  const needed = NEEDED[kind].filter(
    (field) => known.format.constants?.[field] === undefined || hasColumn(field),
  );
  for (const field of needed) {
    const earlier = layout.columns.filter(({ reference }) => reference === known.learned.columns?.[field]);
    const isOpen = !layout.assigned.has(field) || layout.doubts.has(field);
    if (isOpen && earlier.length > 0) layout.assign(field, earlier, 'earlier');
  }
  const open = needed.filter((field) => !layout.has(field));
  for (const field of open) proveOrSuggest(layout, field, isTrusted);
  const unnamed = open.filter((field) => !layout.all(field).some((column) => isSimilar(field, column)));
  return { kind, layout, isDocumented: false, isTrusted, unnamed };
}

/** True if a table can be read, at least with suggestions. One unnamed field leaves no doubt that it is a table of trades. */
export function isUsable({ layout, unnamed }: Shape): boolean {
  return unnamed.length <= 1 && unnamed.every((field) => layout.has(field));
}

function listsTrades({ kind }: Shape): boolean {
  return kind === 'trades' || kind === 'closedPositions';
}

type AllClosed = ReadonlyMap<StatementTable, boolean>;
type Choice = Readonly<{ superseded: StatementTable[]; note: string | undefined }>;

const listsOpen = ({ kind, title }: StatementTable): boolean => kind === 'trades' && OPEN_TITLE.test(title);
const hasOrders = ({ kind, title }: StatementTable): boolean => kind === 'trades' && ORDERS_TITLE.test(title);

/** Removes the ids of open positions beside closed ones, because they are tickets. Returns true if there were any. */
export function dropTickets(tables: readonly StatementTable[], allClosed: AllClosed): boolean {
  if (!tables.some((table) => allClosed.get(table) === true)) return false;
  const open = tables.filter(listsOpen).filter(({ layout }) => layout.proofOf('executionId') === 'name');
  for (const { layout } of open) layout.assign('executionId', [], 'name');
  return open.length > 0;
}

function mostExact(tables: readonly StatementTable[]): StatementTable[] {
  const rankOf = (table: StatementTable): number => {
    if (isProved(table) && hasId(table.layout)) return Infinity;
    const merits = [table.isInner, TRADES_TITLE.test(table.title), hasId(table.layout), isProved(table)];
    return merits.reduce((rank, holds) => rank * 2 + Number(holds), 0);
  };
  const best = Math.max(...tables.map(rankOf));
  return tables.filter((table) => rankOf(table) === best);
}

/**
 * A report can list the same business as orders, as closed positions and as trades. Returns the tables that say it less exactly
 * than another one. Open positions and pending orders hide no other trades, and open positions that are as exact complete closed ones.
 */
export function supersededTables(tables: readonly StatementTable[], allClosed: AllClosed): Choice {
  const competing = tables.filter(listsTrades);
  const best = mostExact(competing);
  const whole = competing.filter((table) => allClosed.has(table) && !listsOpen(table) && !hasOrders(table));
  const isPart = best.every((table) => listsOpen(table) || PENDING_TITLE.test(table.title));
  const kept = isPart && whole.length > 0 ? mostExact(whole) : best;
  const lacksOpen = kept.every((table) => allClosed.get(table) === true || CLOSED_TITLE.test(table.title));
  const open = competing.filter((table) => lacksOpen && listsOpen(table) && table.unnamed.length === 0);
  const used = [...kept, ...open.filter((table) => best.includes(table))];
  const unread = open.find((table) => !used.includes(table) && hasId(table.layout) && allClosed.has(table));
  const note = unread && `"${unread.title}" is not read. If it has trades, name its price and time columns`;
  return { superseded: competing.filter((table) => !used.includes(table)), note };
}
