import type { StatementTrade } from '../../contracts/statement-lines';

/** What a row does that names a trade. As a `trade`, it counts under its own id. */
export type Role = 'cancellation' | 'correction' | 'trade';

export interface Reference {
  /** The row's own word for what it is. */
  readonly says: Role | undefined;
  /** Undefined if the row has no terms that can be read. */
  readonly trade: StatementTrade | undefined;
}

/**
 * Decides the roles of all rows that name one trade: by their words, and else by their terms.
 * @param named undefined if the file doesn't have it
 */
export function rolesOf<R extends Reference>(
  named: StatementTrade | undefined,
  references: readonly R[],
): Map<R, Role> {
  const rows = references.toSorted((a, b) => rankOf(a).localeCompare(rankOf(b), 'en'));
  const cancelling = rows.find(({ says }) => says === 'cancellation') ?? cancellingByTerms(named, rows);
  const isReversed = rows.some((row) => isOtherBusiness(row, named) && haveSameTerms(row.trade, named));
  const isNewBooking = ({ says }: R): boolean => named?.busted === true || (isReversed && says === 'trade');
  const roleOf = (row: R): Role => {
    if (row.says === 'cancellation' || isSameRow(row, cancelling)) return 'cancellation';
    if (isOtherBusiness(row, named)) return 'trade';
    if (cancelling !== undefined) return isUndone(row, cancelling, named) ? 'correction' : 'trade';
    if (named === undefined) return row.says ?? 'cancellation';
    return isNewBooking(row) ? 'trade' : 'correction';
  };
  return new Map(rows.map((row) => [row, roleOf(row)]));
}

export function termsOf({ accountId, symbol, quantity, price }: StatementTrade): string {
  return [accountId, symbol, quantity, price].join('\n');
}

export function areUnrelated(a: StatementTrade, b: StatementTrade): boolean {
  return (['accountId', 'symbol', 'side'] as const).some((field) => a[field] !== b[field]);
}

export function isEarlier(a: StatementTrade | undefined, b: StatementTrade | undefined): boolean {
  return a !== undefined && b !== undefined && Date.parse(a.executedAt) < Date.parse(b.executedAt);
}

/** Orders rows by time and id, so that their place in the file doesn't matter. */
function rankOf({ trade }: Reference): string {
  if (trade === undefined) return '';
  return [new Date(trade.executedAt).toISOString(), trade.executionId, termsOf(trade)].join(' ');
}

function haveSameTerms(a: StatementTrade | undefined, b: StatementTrade | undefined): boolean {
  return a !== undefined && b !== undefined && termsOf(a) === termsOf(b);
}

function isSameRow(row: Reference, other: Reference | undefined): boolean {
  return other !== undefined && row.says === other.says && rankOf(row) === rankOf(other);
}

/** The first row that repeats the trade, also as it was corrected. FIX 4.2 calls such a row a fill. */
function cancellingByTerms(
  named: StatementTrade | undefined,
  rows: readonly Reference[],
): Reference | undefined {
  const repeating = rows.filter((row, index) => {
    if (row.says === 'correction' || isOtherBusiness(row, named)) return false;
    if (named === undefined || row.trade === undefined) return row.says === undefined;
    if (named.busted && row.says === 'trade') return false;
    const previous = rows[index - 1]?.trade;
    const repeatsCorrection = isEarlier(previous, row.trade) && haveSameTerms(previous, row.trade);
    return haveSameTerms(named, row.trade) || repeatsCorrection;
  });
  return repeating.find(({ says }) => says === undefined) ?? repeating[0];
}

/** A sale can name the purchase that it closes, a delivery its option, and an allocation its block. */
function isOtherBusiness({ says, trade }: Reference, named: StatementTrade | undefined): boolean {
  if (says !== 'trade' || trade === undefined || named === undefined) return false;
  return areUnrelated(trade, named);
}

/** True if a row had corrected the trade before that was cancelled. Otherwise it is the trade's new booking. */
function isUndone(
  { says, trade }: Reference,
  { trade: cancelled }: Reference,
  named: StatementTrade | undefined,
): boolean {
  if (named !== undefined && haveSameTerms(trade, cancelled) && !haveSameTerms(named, cancelled)) return true;
  if (says !== 'correction') return false;
  // A new booking may have the time of the first one.
  return cancelled === undefined || (isEarlier(trade, cancelled) && trade?.executedAt !== named?.executedAt);
}
