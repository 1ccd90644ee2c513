import type { AdjustmentRequest } from '../../contracts/adjustments';
import type { DifferenceBody } from '../../contracts/differences';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import { firstRow, rfc3339, type PoolClient } from '../pool';
import { bookAgreedAdjustment } from '../positions/adjustments';
import { compareSubjects } from './compare-statements';

/**
 * Books the difference of a position as an adjustment, with the two operators who have decided it.
 * @throws {AdjustmentRefusedError} if it needs a price
 */
export async function adoptPosition(
  connection: PoolClient,
  difference: DifferenceBody,
): Promise<AdjustmentRequest> {
  const { id, source, accountId, symbol, theirs, ours, decision } = difference;
  assert(
    theirs !== null && ours !== null && accountId !== null && decision !== null,
    'a decided difference of a position is complete',
  );
  const { by, consentBy = '', reason, kind = 'OTHER', price } = decision;
  const request: AdjustmentRequest = {
    ...{ id: `difference-${id}`, accountId, symbol, kind, source, reason },
    quantity: decimalText(decimal(theirs.quantity).minus(decimal(ours.quantity))),
    ...(price === undefined ? {} : { price }),
    at: await findStatementTime(connection, difference),
  };
  await bookAgreedAdjustment(connection, request, [by, consentBy]);
  await compareSubjects(connection, source, [], [{ accountId, symbol }]);
  return request;
}

/** The time of the position in the statement that counts. */
async function findStatementTime(
  connection: PoolClient,
  { source, accountId, symbol }: DifferenceBody,
): Promise<string> {
  const row = await firstRow<{ at: string }>(connection, {
    text: `
      select ${rfc3339('p.at')} as "at" from statement_positions p join statements s on s.id = p.statement_id
      where p.source = $1::text and p.account_id = $2::text and p.symbol = $3::text and s.withdrawal is null
      order by s.imported_at desc, s.id desc limit 1`,
    values: [source, accountId, symbol],
  });
  assert(row !== undefined, 'an open difference of a position has a statement');
  return row.at;
}
