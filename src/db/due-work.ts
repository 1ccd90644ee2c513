import { hash } from 'node:crypto';
import { booksState } from './books';
import { isLive } from './order-groups/groups';
import { isOpen } from './order-status';
import { firstRow, type Queryable } from './pool';
import { failedAccounts } from './task-failures';

/**
 * What a background task without a queue may have to work on, as SQL. Each condition reads one entry of an index, and must be true for
 * every row that its tasks would take. It may also be true for others.
 */
export const WORK = {
  earlyCancels: 'exists (select from early_cancels)',
  expiries: `exists (select from orders where expire_at <= now() and cancel_requested_at is null and ${isOpen('orders')})`,
  liveGroups: `exists (select from order_groups where ${isLive('order_groups')})`,
  brackets:
    'exists (select from open_brackets) or exists (select from protection_gaps) or exists (select from corrected_accounts)',
  planChanges: `exists (select from plans where copied_to is not null) or exists (${failedAccounts('plan_changes')})`,
  aftermath: `exists (select from close_out_watches where state <> 'settled')`,
  events: `exists (select from order_events where number is null)
    or (select max(number) from order_events) > (select last_number from publication)`,
  moneyEvents: 'exists (select from money_entries where number = 0)',
  dayEvents: 'exists (select from day_events where number = 0)',
  actions:
    '(select actions_end is null from publication) or exists (select from audit_log where not is_published)',
  repairs: `exists (select from order_repairs where state <> 'done')`,
  doubtfulBooks: `(select books from publication) <> 'complete'`,
} as const;

/**
 * Returns those of the conditions that are true. Call it on a pool that reads by key.
 *
 * Background tasks poll, with this one statement for all of them. Notifications would miss deadlines, and the work that an earlier
 * release has stored.
 */
export async function findDueWork(queryable: Queryable, conditions: readonly string[]): Promise<string[]> {
  const text = `
    with publication as materialized (select last_number, actions_end, ${booksState('event_publication')} as books from event_publication where only_row)
    select array[${conditions.join(', ')}] as "areDue"`;
  const row = await firstRow<{ areDue: boolean[] }>(queryable, {
    name: `find-due-work-${hash('md5', text)}`,
    text,
  });
  return conditions.filter((_, index) => row?.areDue[index] === true);
}
