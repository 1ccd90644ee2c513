import { assert } from '../domain/assert';
import { BOOKS_STATE } from './books';
import { IS_UNSETTLED } from './close-status';
import { IS_LIVE } from './order-groups/groups';
import { IS_OPEN } from './orders/open-orders';
import { firstRow, type Queryable } from './pool';
import { failedAccounts } from './task-failures';

/**
 * What a background task may have to work on, as SQL. Each condition reads one entry of an index, and must be true for every row that its
 * tasks would take. It may also be true for others.
 */
const CONDITIONS = {
  cancels: 'exists (select from pending_cancels)',
  earlyCancels: 'exists (select from early_cancels)',
  cancelledOrders: 'exists (select from cancelled_orders)',
  massCancels: 'exists (select from mass_cancels where ended_at is null)',
  expiries: `exists (select from orders where expire_at <= now() and cancel_requested_at is null and ${IS_OPEN})`,
  wakes: 'exists (select from group_wakes where due_at <= now())',
  commands: 'exists (select from group_commands)',
  liveGroups: `exists (select from order_groups where ${IS_LIVE})`,
  brackets:
    'exists (select from open_brackets) or exists (select from protection_gaps) or exists (select from corrected_accounts)',
  closeOuts: `exists (select from margin_levels where level = 'CLOSE_OUT') or exists (select from margin_levels where has_uncovered_orders)
    or exists (select from margin_levels where obstacle is not null) or exists (select from close_out_claims)`,
  closes: `exists (select from position_closes where ${IS_UNSETTLED})`,
  planChanges: `exists (select from plans where copied_to is not null) or exists (${failedAccounts('plan_changes')})`,
  aftermath: `exists (select from close_out_watches where state <> 'settled')`,
  events: `exists (select from order_events where number is null) or (select max(number) from order_events) > last_number`,
  moneyEvents: 'exists (select from money_entries where number = 0)',
  actions: 'actions_end is null or exists (select from audit_log where not is_published)',
  doubtfulBooks: `${BOOKS_STATE} <> 'complete'`,
} as const;

export type Work = keyof typeof CONDITIONS;

/** Only tasks of order-worker await these. */
const OF_ORDER_WORKER: ReadonlySet<string> = new Set<Work>([
  'brackets',
  'planChanges',
  'aftermath',
  'events',
  'moneyEvents',
  'actions',
  'doubtfulBooks',
]);

function selectDue(isAsked: (work: string) => boolean): string {
  const due = Object.entries(CONDITIONS)
    .filter(([name]) => isAsked(name))
    .map(([name, condition]) => `case when ${condition} then '${name}' end`);
  return `select array_remove(array[${due.join(', ')}], null) as "due"`;
}

const STATEMENTS = {
  'order-worker': {
    name: 'find-due-work',
    text: `${selectDue(() => true)} from event_publication where only_row`,
  },
  'order-api': { name: 'find-due-work-of-api', text: selectDue((work) => !OF_ORDER_WORKER.has(work)) },
};

export type WatchingProgram = keyof typeof STATEMENTS;

/** Call it on a pool that reads by key. */
export async function findDueWork(
  queryable: Queryable,
  program: WatchingProgram = 'order-worker',
): Promise<Work[]> {
  const row = await firstRow<{ due: Work[] }>(queryable, STATEMENTS[program]);
  assert(row !== undefined, 'event_publication has one row');
  return row.due;
}
