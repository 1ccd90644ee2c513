import { answerTimes } from './answer-times';
import { bookingHeartbeats } from './booking-heartbeats';
import { dayEvents, dedupWindow, lateFills, moneyEvents, planChanges, settings } from './bookkeeping';
import { expiries, massCancels } from './cancels';
import { operatorActions, orderEvents } from './event-publisher';
import { fillPrices } from './fill-prices';
import { groupWorkflows } from './group-workflows';
import { cancelFollowUps, cancelledOrders } from './hand-overs';
import { marginLevels, marginPrices } from './margin';
import { orderChecks } from './order-checks';
import { closeOuts, closes, groupMarkets, groupSlices, groupWakes } from './order-groups';
import { cancels, groupCommands } from './outbox';
import { protection } from './protection';
import { quoteMinutes } from './quote-recorder';
import { overdueOrders, repairs, workflowFailures } from './repairs';
import { submissionWakes } from './submission-wakes';
import { venueBacklogs } from './venue-backlogs';
import { venueHealth } from './venue-health';
import { waitingExecutions } from './waiting-executions';
import { writeOffs } from './write-offs';

/** The background work of order-api, order-worker and fill-bridge. A name is the label `sample` of the metrics, and never changes. */
export const TASKS = {
  cancels,
  mass_cancels: massCancels,
  expiries,
  cancel_follow_ups: cancelFollowUps,
  cancelled_orders: cancelledOrders,
  group_wakes: groupWakes,
  group_slices: groupSlices,
  group_commands: groupCommands,
  group_workflows: groupWorkflows,
  group_markets: groupMarkets,
  protection,
  margin_prices: marginPrices,
  margin_levels: marginLevels,
  plan_changes: planChanges,
  close_outs: closeOuts,
  closes,
  submission_wakes: submissionWakes,
  'order-events': orderEvents,
  'operator-actions': operatorActions,
  money_events: moneyEvents,
  day_events: dayEvents,
  workflow_failures: workflowFailures,
  repairs,
  // It handles all overdue orders. Users' dashboards and alerts have this name as a label.
  overdue_replacements: overdueOrders,
  waiting_executions: waitingExecutions,
  answer_times: answerTimes,
  booking_heartbeats: bookingHeartbeats,
  settings,
  late_fills: lateFills,
  fill_prices: fillPrices,
  order_checks: orderChecks,
  venue_backlogs: venueBacklogs,
  venue_health: venueHealth,
  quote_minutes: quoteMinutes,
  dedup_window: dedupWindow,
  write_offs: writeOffs,
};

export type TaskName = keyof typeof TASKS;
