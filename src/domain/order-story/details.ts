import { orderPath } from '../console-paths';
import { markdownCode, markdownLink } from '../markdown';
import { isTerminal, type OrderRequest, type OrderStatus } from '../order';
import type { Linked } from '../order-groups/group';
import { venueOf, type Routed } from '../venue';
import type { Dispatch } from './dispatch';
import { orderTitle } from './start';

type Decision = Routed<{
  readonly outcome: 'accepted' | 'refused' | 'superseded' | 'undecided';
  readonly code?: string;
  readonly reason?: string;
}>;

export interface ShownOrder {
  /** With its present terms. */
  readonly request: Linked<OrderRequest>;
  readonly accepted: Decision | undefined;
  readonly status: OrderStatus | 'UNDECIDED';
  readonly cumulativeQuantity: string;
  readonly needsAttention: boolean;
  /** The result of `quarantinedNames` for the run's latest batch that had any. */
  readonly quarantined: string | undefined;
  readonly dispatch: Dispatch;
  readonly consoleUrl: string | undefined;
}

const WITHOUT_ACCEPTANCE = {
  refused: 'Not sent to any venue.',
  superseded: 'This request was not sent: its id belongs to another one.',
  undecided: 'This run has neither accepted nor refused the order. A retry can still trade.',
} as const;

/** The paragraphs of an order's current details in the Temporal UI, as Markdown. */
export function orderDetails(order: ShownOrder): string[] {
  return [stateText(order), ...warnings(order), dispatchText(order), consoleText(order)];
}

/** The summary of a step is written before it, so it says "book" even if nothing is booked. */
function warnings({ quarantined, needsAttention }: ShownOrder): string[] {
  return [
    ...(quarantined === undefined ? [] : [`**Quarantined instead of booked:** ${quarantined}.`]),
    ...(needsAttention
      ? ['**The order needs attention**, as far as this run knows. The console says why.']
      : []),
  ];
}

function stateText({ request, accepted, status, cumulativeQuantity }: ShownOrder): string {
  if (accepted === undefined) return `${orderTitle(request)}: being checked`;
  return `${orderTitle(request)}: **${status}**${refusalText(accepted)}, filled ${cumulativeQuantity} of ${request.quantity}`;
}

/** A reason can quote what the client has sent. */
function refusalText({ code, reason }: Decision): string {
  if (code === undefined) return '';
  return reason === undefined ? ` (${code})` : ` (${code}: ${markdownCode(reason)})`;
}

function dispatchText({ accepted, status, dispatch }: ShownOrder): string {
  // An attempt that has timed out may have sent it.
  if (accepted === undefined) return 'It is sent as soon as it is accepted. This run has no result yet.';
  if (accepted.outcome !== 'accepted') return WITHOUT_ACCEPTANCE[accepted.outcome];
  const venue = `venue ${markdownCode(venueOf(accepted))}`;
  if (dispatch === 'sent' && status === 'PENDING_NEW')
    return `Sent to ${venue}. It may be acknowledged already: this run checks that when its timer ends.`;
  if (dispatch === 'sent') return `Sent to ${venue}.`;
  if (dispatch === 'unknown') return `Possibly sent to ${venue}: this run has no confirmation.`;
  return status !== 'UNDECIDED' && isTerminal(status) ? `Not sent to ${venue}.` : `Being sent to ${venue}.`;
}

function consoleText({ request, consoleUrl }: ShownOrder): string {
  const name = "The order's page in the console";
  const page = consoleUrl === undefined ? name : markdownLink(name, consoleUrl + orderPath(request));
  return `${page} has its whole life, including any retries and cancel requests.`;
}
