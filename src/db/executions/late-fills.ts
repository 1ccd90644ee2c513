import { AWAITED_TOTAL, CHECKED_TOTAL } from '../../contracts/set-aside-report';
import { isolateInTurn } from '../isolation';
import { awaitsCheck } from '../order-checks/checked-orders';
import { allRows, type Pool } from '../pool';
import { isUnpaused, type FailureKey } from '../task-failures';
import { decide, DecisionRefusedError } from './operator-decisions';

const MAX_NOTICES = 100;
/** The member in `raw`, which is JSON within JSON. A cast would fail for the other payloads, which can be any text. */
const totalInPayload = (member: string): string =>
  String.raw`\\"${member}\\":\\"([0-9]{1,40}(?:\.[0-9]{1,40})?)\\"`;
/**
 * The kit's total includes the busted fills that it knows, which those of another source, such as a relay, are not. And the bust of a
 * provisional fill only makes way for its report.
 */
const TRADED_QUANTITY = `
  case when f.source <> q.source or f.execution_id like 'adopted-%' then f.effective_quantity else f.quantity end`;
const DECISION = { decision: 'discard', decidedBy: 'tekil' } as const;

/**
 * Discards the adapters' notices that are outdated, which also ends the attention of their orders: the missing fills are booked by now,
 * or the venue has confirmed the order since.
 */
export async function discardNoticesOfLateFills(pool: Pool): Promise<void> {
  const notices = await findOutdatedNotices(pool);
  const confirmed = new Set(notices.filter(({ isConfirmed }) => isConfirmed).map(({ item }) => item));
  await isolateInTurn(pool, 'late_fills', notices, async ({ item: eventId }) => {
    const reason = confirmed.has(eventId)
      ? 'the venue agrees with the books again'
      : 'the missing fills have arrived';
    try {
      await decide(pool, { ...DECISION, reason, eventId }, () => ({ fault: 'a notice is never applied' }));
    } catch (error) {
      // An operator was faster.
      if (!(error instanceof DecisionRefusedError)) throw error;
    }
  });
}

/** A trade from after a notice isn't the one that was missing, and neither is a copy from a second source. */
function findOutdatedNotices(pool: Pool): Promise<(FailureKey & { readonly isConfirmed: boolean })[]> {
  return allRows(pool, {
    text: `
      select 'q' || q.id as "item", q.account_id as "accountId", n.is_confirmed as "isConfirmed"
      from quarantined_events q, lateral (
        select ${awaitsCheck('q')} and exists (
          select from order_checks
          where order_id = (select id from orders where (account_id, client_order_id) = (q.account_id, q.client_order_id))
            and confirmed_at > q.quarantined_at) as is_confirmed offset 0) n
      where q.decision_id is null and q.event_type = 'SET_ASIDE' and (n.is_confirmed or strpos(q.payload, $1::text) > 0)
        and substring(q.payload from case when n.is_confirmed then $3::text else $2::text end)::numeric <= (
          select coalesce(sum(quantity), 0) from (
            select max(${TRADED_QUANTITY}) as quantity from fills f
            where (f.account_id, f.client_order_id) = (q.account_id, q.client_order_id) and f.executed_at <= q.quarantined_at
            group by f.execution_id, f.quantity, f.price, f.executed_at) trades)
        and ${isUnpaused('late_fills', 'q.account_id', `'q' || q.id`)}
      limit ${MAX_NOTICES}`,
    values: [AWAITED_TOTAL, totalInPayload(AWAITED_TOTAL), totalInPayload(CHECKED_TOTAL)],
  });
}
