import { invalidRequest } from './parse-request';

/** A cursor is opaque to clients, so the sort order of a list can change. */
function encodeCursor(position: string): string {
  return Buffer.from(position, 'utf8').toString('base64url');
}

/** @throws {ProblemError} INVALID_REQUEST if the cursor doesn't contain a position of this list */
export function decodeCursor(cursor: string, shape: RegExp | ((position: string) => boolean)): string {
  const position = Buffer.from(cursor, 'base64url').toString('utf8');
  const fits = shape instanceof RegExp ? shape.test(position) : shape(position);
  if (fits && encodeCursor(position) === cursor) return position;
  throw invalidRequest([{ field: 'cursor', message: 'must be the nextCursor of the previous page' }]);
}

/** Builds a page from `limit + 1` rows. The extra row shows that there is a next page. */
export function pageOf<R>(
  rows: readonly R[],
  limit: number,
  position: (row: R) => string,
): { readonly items: R[]; readonly nextCursor: string | null } {
  const items = rows.slice(0, limit);
  const last = items.at(-1);
  const more = rows.length > limit && last !== undefined;
  return { items, nextCursor: more ? encodeCursor(position(last)) : null };
}
