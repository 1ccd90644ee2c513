import { randomUUID } from 'node:crypto';
import type { AdjustmentRequest } from '../../contracts/adjustments';
import { allRows, rfc3339, type Queryable } from '../pool';
import type { PositionKey } from './positions';

/** A position at a moment at which it has to agree with its base currency. */
export interface DuePosition extends PositionKey {
  /** RFC 3339; default: now. */
  readonly at?: string | undefined;
  /** Default: all sources. */
  readonly source?: string | undefined;
}

/**
 * Lists the adjustments that take reported fees in the base currency out of a spot position, one for each source. They post nothing,
 * because the balance has paid. A source with a later one, or a later adopted break, gets none.
 */
export async function listFeesInKind(
  queryable: Queryable,
  { accountId, symbol, at, source }: DuePosition,
): Promise<AdjustmentRequest[]> {
  const rows = await allRows<{ source: string; quantity: string; at: string }>(queryable, {
    text: `
      select m.source as "source", trim_scale(moved)::text as "quantity", ${rfc3339('due')} as "at"
      from (select distinct m.source from instrument_terms t
            join movements m on m.account_id = $1::text and m.currency = t.base_currency
            where t.symbol = $2::text and t.settlement = 'spot' and m.source = coalesce($4::text, m.source)) m,
           coalesce($3::timestamptz, now()) as due, moved_in_kind(m.source, $1::text, $2::text, due) as moved
      where moved <> 0 and not exists (
        select from position_adjustments s join adjustments a on a.id = s.adjustment_id
        where s.account_id = $1::text and s.symbol = $2::text and s.effective_at > due and a.source = m.source
          and (a.id like 'difference-%' or a.id like 'fees-in-kind-%'))
      order by m.source`,
    values: [accountId, symbol, at, source],
  });
  return rows.map((row) => ({
    ...{ id: `fees-in-kind-${randomUUID()}`, accountId, symbol, kind: 'TRANSFER', price: '0', ...row },
    reason: 'fees that were paid in the base currency',
  }));
}
