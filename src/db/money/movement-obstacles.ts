import type { AdoptedMovement } from '../../domain/movement';
import { MAX_DAYS_AHEAD } from '../../domain/trading-day';
import { findUnknownAccounts } from '../known-names';
import { allRows, type Queryable } from '../pool';

/** Why a new movement isn't booked, as a sentence for an operator. */
export interface Obstacle {
  readonly fault: string;
  /** True if an operator who has checked it may replay it. */
  readonly isDoubt: boolean;
}

/** Returns for each movement what keeps it out of the books, however it arrives. */
export async function findObstacles(
  queryable: Queryable,
  movements: readonly AdoptedMovement[],
): Promise<(Obstacle | undefined)[]> {
  const accountIds = movements.map(({ accountId }) => accountId);
  const unknown = await findUnknownAccounts(queryable, accountIds);
  const facts = await findFacts(queryable, movements);
  return movements.map(({ accountId }, index) => {
    const { isAhead = false, chargedBy = null } = facts[index] ?? {};
    if (unknown.has(accountId))
      return { fault: `accountId must be an existing account, and ${accountId} is not`, isDoubt: false };
    if (isAhead)
      return { fault: `occurredAt must be at most ${MAX_DAYS_AHEAD} days in the future`, isDoubt: false };
    if (chargedBy === null) return undefined;
    return { fault: `the adjustment ${chargedBy} may have charged this amount already`, isDoubt: true };
  });
}

/** A position's break that was adopted as a `FEE` has charged all that was missing of its base currency up to its time. */
function findFacts(
  queryable: Queryable,
  movements: readonly AdoptedMovement[],
): Promise<{ isAhead: boolean; chargedBy: string | null }[]> {
  const columns = ['accountId', 'source', 'currency', 'symbol', 'executionId', 'occurredAt'] as const;
  return allRows(queryable, {
    name: 'find-movement-facts',
    text: `
      select m.occurred_at > now() + interval '${MAX_DAYS_AHEAD} days' as "isAhead", (
               select a.id from instrument_terms t
               join position_adjustments s on s.account_id = m.account_id and s.symbol = t.symbol and s.effective_at >= m.occurred_at
               join adjustments a on a.id = s.adjustment_id and a.source = m.source and a.kind = 'FEE' and a.id like 'difference-%'
               where t.settlement = 'spot' and t.base_currency = m.currency and t.symbol = coalesce(m.symbol, (
                 select f.symbol from fills f where f.source = m.source and f.execution_id = m.execution_id))
               order by s.effective_at limit 1) as "chargedBy"
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::timestamptz[])
        with ordinality as m (account_id, source, currency, symbol, execution_id, occurred_at, number)
      order by m.number`,
    values: columns.map((column) => movements.map((movement) => movement[column])),
  });
}
