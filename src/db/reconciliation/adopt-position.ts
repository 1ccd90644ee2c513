import type { AdjustmentRequest } from '../../contracts/adjustments';
import type { DifferenceBody } from '../../contracts/differences';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import { firstRow, rfc3339, type PoolClient } from '../pool';
import { bookAgreedAdjustment } from '../positions/adjustments';
import { compareSubjects } from './compare-statements';

/** The adjustments that make a position agree with its statement. */
export interface AdoptedPosition {
  readonly request: AdjustmentRequest;
  /** Takes out what movements have charged to the base currency already, so it posts nothing. */
  readonly inKind?: AdjustmentRequest;
}

/**
 * Books the difference of a position with the two operators who have decided it. The account's movements must be locked.
 * @throws {AdjustmentRefusedError} if it needs a price
 */
export async function adoptPosition(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<AdoptedPosition> {
  const { id, source, accountId, symbol, theirs, ours, decision } = difference;
  assert(
    theirs !== null && ours !== null && accountId !== null && decision !== null,
    'a decided difference of a position is complete',
  );
  const { by, consentBy = '', reason, kind = 'OTHER', price } = decision;
  const { at, moved } = await findStated(connection, difference);
  const common = { accountId, symbol, source, reason, at };
  const request: AdjustmentRequest = {
    ...{ ...common, id: `difference-${id}`, kind },
    quantity: decimalText(decimal(theirs.quantity).minus(ours.quantity).minus(moved)),
    ...(price === undefined ? {} : { price }),
  };
  const inKind = {
    ...common,
    id: `${request.id}-in-kind`,
    kind: 'TRANSFER',
    quantity: moved,
    price: '0',
  } as const;
  const adopted = moved === '0' ? { request } : { request, inKind };
  for (const each of Object.values(adopted)) await bookAgreedAdjustment(connection, each, [by, consentBy]);
  await compareSubjects(connection, source, [], [{ accountId, symbol }]);
  return adopted;
}

/**
 * Finds the time of the position in the statement that counts, and its `moved_in_kind`. A statement of today can name the end of the
 * day, but what it shows has happened.
 */
async function findStated(
  connection: PoolClient,
  { source, accountId, symbol }: DifferenceBody,
): Promise<{ readonly at: string; readonly moved: string }> {
  const row = await firstRow<{ at: string; moved: string }>(connection, {
    text: `
      select ${rfc3339('least(at, now())')} as "at", trim_scale(moved_in_kind($1::text, $2::text, $3::text, at))::text as "moved"
      from (select p.at from statement_positions p join statements s on s.id = p.statement_id
            where p.source = $1::text and p.account_id = $2::text and p.symbol = $3::text and s.withdrawal is null
            order by s.imported_at desc, s.id desc limit 1) latest`,
    values: [source, accountId, symbol],
  });
  assert(row !== undefined, 'an open difference of a position has a statement');
  return row;
}
