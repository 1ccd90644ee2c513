import { randomUUID } from 'node:crypto';
import type { AdjustmentRequest } from '../../contracts/adjustments';
import type { MoneyEntry } from '../../domain/money';
import { FIRM_SOURCE } from '../../domain/money';
import { allRows, rfc3339, type Queryable } from '../pool';
import type { PositionKey } from './positions';

/** The beginning of the ids of these adjustments. */
export const FEES_IN_KIND = 'fees-in-kind-';

/** A position at a moment at which it has to agree with its base currency. */
export interface DuePosition extends PositionKey {
  /** RFC 3339; default: now. */
  readonly at?: string | undefined;
  /** Default: all sources. */
  readonly source?: string | undefined;
  /** True before a split or symbol change, which has to take along the fees up to its time, whenever they were taken out. */
  readonly isExact?: boolean;
}

/**
 * Lists the adjustments that take reported fees in the base currency out of a spot position, one for each source. They post nothing,
 * because the balance has paid. A source with a later adopted break gets none. Nor does one with a later such adjustment, unless the
 * time is exact.
 */
export async function listFeesInKind(
  queryable: Queryable,
  { accountId, symbol, at, source, isExact = false }: DuePosition,
): Promise<AdjustmentRequest[]> {
  const rows = await allRows<{ source: string; quantity: string; at: string }>(queryable, {
    text: `
      select m.source as "source", trim_scale(moved)::text as "quantity", ${rfc3339('due')} as "at"
      from (select distinct m.source from instrument_terms t
            join movements m on m.account_id = $1::text and m.currency = t.base_currency
            where t.symbol = $2::text and t.settlement = 'spot' and m.source = coalesce($4::text, m.source)
              and m.source <> '${FIRM_SOURCE}') m,
           coalesce($3::timestamptz, now()) as due, moved_in_kind(m.source, $1::text, $2::text, due) as moved
      where moved <> 0 and not exists (
        select from position_adjustments s join adjustments a on a.id = s.adjustment_id
        where s.account_id = $1::text and s.symbol = $2::text and s.effective_at > due and a.source = m.source
          and (a.id like 'difference-%' or a.id like '${FEES_IN_KIND}%' and not $5::boolean))
      order by m.source`,
    values: [accountId, symbol, at, source, isExact],
  });
  return rows.map((row) => ({
    ...{ id: `${FEES_IN_KIND}${randomUUID()}`, accountId, symbol, kind: 'TRANSFER', price: '0', ...row },
    reason: 'fees that were paid in the base currency',
  }));
}

/** Lists the times of the later such adjustments of a position, oldest first. */
export async function listLaterFeesInKind(
  queryable: Queryable,
  { accountId, symbol, at, isExact = false }: DuePosition,
): Promise<string[]> {
  if (!isExact) return [];
  const rows = await allRows<{ at: string }>(queryable, {
    text: `
      select distinct ${rfc3339('effective_at')} as "at" from position_adjustments
      where account_id = $1::text and symbol = $2::text and effective_at > $3::timestamptz
        and adjustment_id like '${FEES_IN_KIND}%'
      order by "at"`,
    values: [accountId, symbol, at],
  });
  return rows.map((row) => row.at);
}

/** Lists the booked splits and symbol changes that have to take along entries in the base currency of their position, oldest first. */
export function listLaterChanges(
  queryable: Queryable,
  entries: readonly MoneyEntry[],
): Promise<(DuePosition & { readonly cause: string })[]> {
  const columns = ['accountId', 'source', 'currency', 'occurredAt'] as const;
  return allRows(queryable, {
    name: 'list-later-changes',
    text: `
      select distinct e.account_id as "accountId", s.symbol as "symbol", e.source as "source",
             ${rfc3339('s.effective_at')} as "at", true as "isExact", s.cause as "cause"
      from unnest($1::text[], $2::text[], $3::text[], $4::timestamptz[]) as e (account_id, source, currency, occurred_at)
      join lateral (
        select symbol, effective_at, 'split ' || adjustment_id as cause from position_adjustments
        where account_id = e.account_id and new_units is not null and splits_base
        union all
        select symbol, effective_at, 'renaming ' || id from renamings(e.account_id) offset 0) s on s.effective_at >= e.occurred_at
      join lateral (select * from instrument_terms where symbol = s.symbol offset 0) t
        on t.settlement = 'spot' and t.base_currency = e.currency
      order by "at"`,
    values: columns.map((column) => entries.map((entry) => entry[column])),
  });
}
