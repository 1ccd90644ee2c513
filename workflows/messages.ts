import { defineSearchAttributeKey, SearchAttributeType, type SearchAttributePair } from '@temporalio/common';
import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow';
import type {
  AcceptOrderCommand,
  AcceptOrderResult,
  GuardedReplacement,
  OrderRunSettings,
  Sender,
} from '../src/contracts/order-messages';
import type { CommandLedger } from '../src/domain/command-ledger';
import type { Execution } from '../src/domain/execution';
import { orderWorkflowId, type OrderStatus, type OrderTerms } from '../src/domain/order';
import type { Dispatch } from '../src/domain/order-story/dispatch';
import { orderTitle, otherRuns } from '../src/domain/order-story/start';
import { priorityKeyOf } from '../src/domain/urgency';

/** Delivers executions of one order, in the order in which they were consumed. Duplicates are allowed. */
export const executionsSignal = defineSignal<[executions: readonly Execution[]]>('executions');

/** Tells the workflow to pursue a cancel, and to record it if the database lacks it. The update id identifies the attempt. */
export const cancelUpdate = defineUpdate<OrderStatus, [sentBy: Sender | undefined]>('cancel');

/** The update id of a cancel attempt. A repeated request attaches to the first one. */
export function cancelUpdateId(attempt: number): string {
  return `cancel-${attempt}`;
}

/** The inverse of `cancelUpdateId`: the attempt number. Any other update id, e.g. a random one, means attempt 1. */
export function cancelAttemptOf(updateId: string | undefined): number {
  return Number(/^cancel-([1-9]\d{0,8})$/.exec(updateId ?? '')?.[1] ?? 1);
}

/** Requests a replacement. The request and its outcome are stored in PostgreSQL under the `replaceId`. */
export const replaceUpdate = defineUpdate<OrderStatus, [request: SentReplacement]>('replace');

export type SentReplacement = GuardedReplacement & {
  readonly sentBy?: Sender;
  /** The time of a stored replacement is over. `unsent`: its group has certainly not published it. */
  readonly isOverdue?: true | 'unsent';
};

/** The current state of a run, for `tekil recover` and for people who use the Temporal CLI. */
export const orderRunQuery = defineQuery<OrderRunView>('order');

export interface OrderRunView extends Pick<AcceptOrderResult, 'route' | 'commission'> {
  /** Absent until the order is accepted or refused. */
  readonly outcome?: AcceptOrderResult['outcome'];
  readonly status: OrderStatus;
  readonly cumulativeQuantity: string;
  readonly queuedExecutions: number;
  readonly commands: CommandLedger['attempts'];
}

/** Makes an order group plan again, or a submission look at its order. */
export const wakeSignal = defineSignal('wake');

export const accountIdAttribute = defineSearchAttributeKey('TekilAccountId', SearchAttributeType.KEYWORD);
export const symbolAttribute = defineSearchAttributeKey('TekilSymbol', SearchAttributeType.KEYWORD);
/** The status of an order that ended badly or may do so, or ATTENTION if there is a conflict. Other orders don't have it. */
export const attentionAttribute = defineSearchAttributeKey('TekilAttention', SearchAttributeType.KEYWORD);

export interface OrderWorkflowInput {
  /** Why this run was started, unless for a new request. It comes first, so the Temporal UI shows it on a run's first page. */
  readonly startReason?: string;
  readonly command: AcceptOrderCommand;
  /** How long a replacement may take to reach the venue adapter. */
  readonly sendWindowMs: number;
  /** How long the venue may take to answer a command. */
  readonly answerTimeoutMs: number;
  /** The run continues as new after this many signals. The server accepts at most 10,000 per run. */
  readonly maxSignalsPerRun: number;
  /** For the link in the details. */
  readonly consoleUrl?: string | undefined;
  /** The state of the previous run; absent in the first run. */
  readonly carried?: CarriedOrder;
}

export type ChangingInput = Pick<OrderWorkflowInput, 'startReason' | 'command' | 'carried'>;

interface OrderStartOptions {
  readonly workflowId: string;
  readonly workflowTaskTimeout: number;
  readonly priority: { readonly priorityKey: number };
  readonly args: [OrderWorkflowInput];
  readonly memo: Record<string, unknown>;
  readonly staticSummary: string;
  readonly staticDetails?: string;
  readonly typedSearchAttributes: SearchAttributePair[];
}

/** How the workflow of an order is started, by a client of Temporal or by the order's group. */
export function orderStartOptions(settings: OrderRunSettings, input: ChangingInput): OrderStartOptions {
  const { request, acceptBy } = input.command;
  const { workflowTaskTimeoutMs, sendWindowMs, answerTimeoutMs, maxSignalsPerRun, consoleUrl } = settings;
  return {
    workflowId: orderWorkflowId(request),
    workflowTaskTimeout: workflowTaskTimeoutMs,
    priority: { priorityKey: priorityKeyOf(request) },
    args: [{ ...input, sendWindowMs, answerTimeoutMs, maxSignalsPerRun, consoleUrl }],
    memo: { acceptBy },
    staticSummary: orderTitle(request),
    ...(input.startReason !== undefined && {
      staticDetails: `${input.startReason}\n\n${otherRuns(request, settings.workflowListUrl)}`,
    }),
    typedSearchAttributes: [
      { key: accountIdAttribute, value: request.accountId },
      { key: symbolAttribute, value: request.symbol },
    ],
  };
}

/** The state that a run passes on when it continues as new. */
export interface CarriedOrder {
  readonly accepted: AcceptOrderResult;
  readonly status: OrderStatus;
  readonly cumulativeQuantity: string;
  readonly needsAttention: boolean;
  readonly ledger: CommandLedger;
  /** Absent if 0.7.0 or an earlier release has started the run. */
  readonly dispatch?: Dispatch;
  /** The latest cancel that a client requested. */
  readonly cancel: { readonly attempt: number; readonly sentBy?: Sender } | undefined;
  /** The present quantity and limit price; empty if the order was never replaced. */
  readonly terms: Partial<OrderTerms>;
  /** The quantity and limit price of the latest requested replacement. */
  readonly replacement: Partial<OrderTerms>;
  /** Executions that were received but not applied yet. */
  readonly queue: readonly Execution[];
}

/** The status of an order, or UNDECIDED if the run has neither accepted nor refused one. */
export type ShownStatus = OrderStatus | 'UNDECIDED';

export interface OrderWorkflowResult extends Pick<AcceptOrderResult, 'route' | 'commission'> {
  readonly outcome: AcceptOrderResult['outcome'];
  readonly status: ShownStatus;
  /** The refusal's code, if the order was refused. */
  readonly code?: string;
  /** The refusal in one sentence. */
  readonly reason?: string;
  /** The answer that refused the order, as JSON text. */
  readonly refusal?: string;
  readonly cumulativeQuantity: string;
}
