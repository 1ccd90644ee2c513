import type { Execution } from '../execution';
import { markdownCode, markdownLink } from '../markdown';
import { isTerminal, orderSummary, orderWorkflowId, type OrderKey, type OrderRequest } from '../order';
import type { Linked, Role } from '../order-groups/group';
import type { ResumableOrder } from '../resumed-order';
import { reportNames } from './steps';

/** How the Temporal UI introduces a run: whose order it has, and why it was started. */

export const START_REASONS = {
  missing: 'The order is open, but had no running workflow.',
  repair: 'A repair has replaced the previous run, which had stopped.',
  'repair in doubt':
    'A repair has replaced the previous run, which had stopped before the venue had answered.',
  recovery: 'A recovery has found the open order without a running workflow.',
  undecided: 'The previous run ended before it had accepted or refused the order.',
  long: "The previous run's history was long, or the order changed as that run ended.",
} as const;

/** Why an open order gets another run. */
export type ResumeCause = 'missing' | 'repair' | 'repair in doubt' | 'recovery';

const ROLE_NAMES: Readonly<Record<Role, string>> = {
  entry: 'bracket entry',
  stopLoss: 'stop loss',
  takeProfit: 'take profit',
  slice: 'TWAP slice',
};

/** Markdown: the order's terms, and its purpose if Tekil has placed it. */
export function orderTitle(request: Linked<OrderRequest>): string {
  const purpose = purposeOf(request);
  const terms = markdownCode(orderSummary(request));
  return purpose === undefined ? terms : `${purpose} ${terms}`;
}

function purposeOf({ group, close, closeOut }: Linked<object>): string | undefined {
  if (close !== undefined) return 'closing order';
  return closeOut === true ? 'close-out' : group && ROLE_NAMES[group.role];
}

/** Says why a run begins with an order that is stored already. */
export function resumeReason(
  order: ResumableOrder,
  reports: readonly Execution[],
  cause: ResumeCause,
): string {
  if (order.publication !== undefined && order.close !== undefined)
    return 'A request to close the position placed this order, before this first run.';
  if (order.publication !== undefined)
    return `Tekil placed this ${purposeOf(order) ?? 'order'} itself, before this first run.`;
  if (!isTerminal(order.status)) return START_REASONS[cause];
  return `The order was already ${order.status} when this arrived: ${reportNames(reports)}.`;
}

/**
 * Markdown that leads to an order's other runs, which Temporal only links after a continue-as-new.
 * @param listUrl is the Temporal UI's list of workflows. A relative link would open inside the frame of the details
 */
export function otherRuns(key: OrderKey, listUrl: string | undefined): string {
  if (listUrl === undefined) return 'Search for this workflow id to see all runs of the order.';
  const workflowId = orderWorkflowId(key);
  // The UI's search doesn't understand an escaped quote, so such an id is cut short.
  const prefix = workflowId.replace(/["'\\%].*/, '');
  const query = prefix === workflowId ? `WorkflowId="${workflowId}"` : `WorkflowId STARTS_WITH "${prefix}"`;
  const label = prefix === workflowId ? 'All runs of this order' : 'All runs of orders with a similar id';
  return markdownLink(label, `${listUrl}?query=${encodeURIComponent(query)}`);
}
