import type { DifferenceGroupBody } from '../../contracts/differences';
import { CORRECTABLE_FIELDS } from '../../domain/trade-differences';
import { allRows, rfc3339, type Queryable } from '../pool';
import type { DifferenceSubjects } from './differences';

/** How many differences are grouped at most. When these are decided, the next ones follow. */
const MAX_GROUPED = 10_000;

const IS_CORRECTABLE = CORRECTABLE_FIELDS.map(
  (field) => `d.theirs -> '${field}' is distinct from d.ours -> '${field}'`,
).join(' or ');

/** Groups the differences that nobody has decided yet by their cause, and by what was proposed. */
export async function groupDifferences(
  queryable: Queryable,
  { source, accountId, kind }: DifferenceSubjects,
): Promise<DifferenceGroupBody[]> {
  return allRows<DifferenceGroupBody>(queryable, {
    text: `
      select source as "source", kind as "kind", booked_as as "bookedAs", is_adoptable as "isAdoptable", money_kind as "moneyKind",
             proposal as "proposal", ${rfc3339('min(found_at)')} as "foundAt", array_agg(id::text order by id desc) as "ids"
      from (
        select d.id, d.source, d.kind, d.found_at, d.ours ->> 'source' as booked_as, d.money ->> 'kind' as money_kind,
               (d.proposal ? 'superseded') is not true and d.account_id is not null
                 and (d.kind = 'POSITION' or d.kind <> 'MISSING_THERE' and d.ours ->> 'source' is null
                 and coalesce(d.money ->> 'kind' <> 'BALANCE', d.client_order_id is not null)
                 and (d.kind <> 'DIFFERENT' or ${IS_CORRECTABLE})) as is_adoptable,
               case when d.proposal is not null then jsonb_strip_nulls(jsonb_build_object(
                 'decision', d.proposal -> 'decision', 'by', d.proposal -> 'by', 'superseded', d.proposal -> 'superseded')) end as proposal
        from statement_differences d
        where d.settled_at is null and d.decision is null
          and ($1::text is null or d.source = $1::text)
          and ($2::text is null or d.account_id = $2::text)
          and ($3::text is null or d.kind = $3::text)
        order by d.id desc limit $4::integer) latest
      group by source, kind, booked_as, is_adoptable, money_kind, proposal
      order by count(*) desc, source, kind`,
    values: [source, accountId, kind, MAX_GROUPED],
  });
}
