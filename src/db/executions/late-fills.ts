import { AWAITED_TOTAL } from '../../contracts/set-aside-report';
import { isolateInTurn } from '../isolation';
import { allRows, type Pool } from '../pool';
import { isUnpaused, type FailureKey } from '../task-failures';
import { decide, DecisionRefusedError } from './operator-decisions';

const MAX_NOTICES = 100;
/** The member in `raw`, which is JSON within JSON. A cast would fail for the other payloads, which can be any text. */
const TOTAL_IN_PAYLOAD = String.raw`\\"${AWAITED_TOTAL}\\":\\"([0-9]{1,40}(?:\.[0-9]{1,40})?)\\"`;
/**
 * The kit's total includes the busted fills that it knows, which those of another source, such as a relay, are not. And the bust of a
 * provisional fill only makes way for its report.
 */
const TRADED_QUANTITY = `
  case when f.source <> q.source or f.execution_id like 'adopted-%' then f.effective_quantity else f.quantity end`;
const DECISION = {
  decision: 'discard',
  reason: 'the missing fills have arrived',
  decidedBy: 'tekil',
} as const;

/** Discards the adapters' notices of missing fills that are booked by now, which also ends the attention of their orders. */
export async function discardNoticesOfLateFills(pool: Pool): Promise<void> {
  await isolateInTurn(pool, 'late_fills', await findOutdatedNotices(pool), async ({ item: eventId }) => {
    try {
      await decide(pool, { ...DECISION, eventId }, () => ({ fault: 'a notice is never applied' }));
    } catch (error) {
      // An operator was faster.
      if (!(error instanceof DecisionRefusedError)) throw error;
    }
  });
}

/** A trade from after a notice isn't the one that was missing, and neither is a copy from a second source. */
function findOutdatedNotices(pool: Pool): Promise<FailureKey[]> {
  return allRows(pool, {
    text: `
      select 'q' || q.id as "item", q.account_id as "accountId" from quarantined_events q
      where q.decision_id is null and q.event_type = 'SET_ASIDE' and strpos(q.payload, $1::text) > 0
        and substring(q.payload from $2::text)::numeric <= (
          select sum(quantity) from (
            select max(${TRADED_QUANTITY}) as quantity from fills f
            where (f.account_id, f.client_order_id) = (q.account_id, q.client_order_id) and f.executed_at <= q.quarantined_at
            group by f.execution_id, f.quantity, f.price, f.executed_at) trades)
        and ${isUnpaused('late_fills', 'q.account_id', `'q' || q.id`)}
      limit ${MAX_NOTICES}`,
    values: [AWAITED_TOTAL, TOTAL_IN_PAYLOAD],
  });
}
