import { didYouMean, FieldRefusedError, listKnown } from '../known-names';
import type { Queryable } from '../pool';

/** Refusals of a list of rates or prices, which name its rows by their symbols. */

const MAX_NAMED = 20;

interface Row {
  readonly symbol?: string | undefined;
}

/** @throws {FieldRefusedError} if a row has a fault */
export function refuseRows<T extends Row>(
  field: string,
  message: string,
  rows: readonly T[],
  faultOf: (row: T) => string | undefined,
): void {
  const faults = rows.flatMap((row) => {
    const fault = faultOf(row);
    return fault === undefined ? [] : `${row.symbol} ${fault}`;
  });
  if (faults.length === 0) return;
  const more = faults.length > MAX_NAMED ? [`and ${faults.length - MAX_NAMED} more`] : [];
  throw new FieldRefusedError(field, `${message}: ${[...faults.slice(0, MAX_NAMED), ...more].join('; ')}`);
}

/** @throws {FieldRefusedError} */
export async function refuseUnknownSymbols(
  queryable: Queryable,
  field: string,
  rows: readonly Row[],
  found: ReadonlyMap<string, unknown>,
): Promise<void> {
  const unknown = rows.filter(({ symbol }) => symbol !== undefined && !found.has(symbol));
  if (unknown.length === 0) return;
  const known = await listKnown(queryable, 'symbol');
  const named = new Set(unknown.slice(0, MAX_NAMED));
  refuseRows(
    field,
    'cannot be used',
    unknown,
    (row) => `has no instrument${named.has(row) ? didYouMean(row.symbol ?? '', known) : ''}`,
  );
}
