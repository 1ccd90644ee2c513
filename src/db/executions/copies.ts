import type { Execution } from '../../domain/execution';
import type { Movement } from '../../domain/movement';
import type { OrderKey } from '../../domain/order';
import { allRows, firstRow, type Queryable } from '../pool';
import type { BookedFills } from '../positions/book-fills';

/** A copy differs from a booked fill or movement only in its source, as that of a drop copy session does. Both are booked. */

/** Returns true if one of the fills that were just booked is a copy. A plain fill needs no query. */
export async function hasCopiedFill(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
  executions: readonly Execution[],
  { possibleCopies }: BookedFills,
): Promise<boolean> {
  if (!executions.some((execution) => possibleCopies.has(execution))) return false;
  const fills = executions.filter(({ type, fromStatement }) => type === 'FILL' && fromStatement !== true);
  const row = await firstRow(queryable, {
    text: `
      select from fills where account_id = $1::text and client_order_id = $2::text and execution_id = any ($3::text[])
      group by execution_id, quantity, price, executed_at having count(*) > 1 limit 1`,
    values: [accountId, clientOrderId, fills.map(({ executionId }) => executionId)],
  });
  return row !== undefined;
}

export interface CopiedMovement extends Pick<Movement, 'source' | 'accountId' | 'kind' | 'movementId'> {
  readonly otherSource: string;
}

/** Finds the copies among booked movements. The time isn't compared if it is only that of the report. */
export async function findCopiedMovements(
  queryable: Queryable,
  movements: readonly Movement[],
): Promise<CopiedMovement[]> {
  if (movements.length === 0) return [];
  return allRows<CopiedMovement>(queryable, {
    name: 'find-copied-movements',
    text: `
      with recursive sources (source) as (
        select min(source) from movements
        union all
        select (select min(source) from movements where source > s.source) from sources s where s.source is not null
      )
      select g.source as "source", g."accountId", g.kind as "kind", g."movementId", s.source as "otherSource"
      from json_to_recordset($1::json) as g (
        source text, "accountId" text, kind text, "movementId" text, revision integer, currency text, amount numeric,
        "executionId" text, "occurredAt" timestamptz, "isUndated" boolean)
      join sources s on s.source <> g.source, lateral (
        select revision, currency, amount, execution_id, occurred_at from movements
        where (account_id, source, kind, movement_id) = (g."accountId", s.source, g.kind, g."movementId") offset 0) m
      where (m.revision, m.currency, m.amount, m.execution_id) is not distinct from (g.revision, g.currency, g.amount, g."executionId")
        and m.amount <> 0 and (m.occurred_at = g."occurredAt" or g."isUndated")`,
    values: [JSON.stringify(movements)],
  });
}
