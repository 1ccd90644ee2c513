import type { CommissionTerms } from '../domain/commission-terms';
import type { Execution } from '../domain/execution';
import type { OrderDeadlines } from '../domain/deadlines';
import type { Values } from '../domain/expected-values';
import type { OrderKey, OrderRequest, OrderStatus, OrderTerms, ReplaceRequest } from '../domain/order';
import type { Linked } from '../domain/order-groups/group';
import type { Route } from '../domain/venue';
import type { CommandName, Publication } from '../domain/venue-command';

/**
 * Messages about one order between the API, Temporal and the activities. They are stored in workflow histories as JSON.
 * After a release, a field must never be renamed or change its meaning.
 */

/** Who sent a request, for the order's timeline. */
export interface Sender {
  /** The id of the API key, or `cli`, `temporal` or `close-out`. */
  readonly keyId: string;
  /** The `X-Request-Id` of the request, or the run id of a submission. */
  readonly requestId: string;
  /** The calling workflow, if the request came through Temporal. */
  readonly workflowId?: string;
  /** When a replacement arrived, which is stored only after Temporal and the quote gate. RFC 3339. */
  readonly receivedAt?: string;
}

/** How an order or a group has reached Tekil. */
export interface Arrival {
  readonly sentBy?: Sender;
  /** If its key is new, it is refused after this time, by the database's clock. */
  readonly notAfterMs?: number;
}

/** The first request of an idempotency key, which starts the order's workflow. */
export interface AcceptOrderCommand extends OrderDeadlines {
  readonly request: Linked<OrderRequest>;
  /** SHA-256, hexadecimal. */
  readonly requestHash: string;
  /** A random id of the HTTP request. It identifies the first of several identical requests. */
  readonly requestId: string;
  /** When the API received it, by the database's clock; RFC 3339. Histories of earlier versions don't have it. */
  readonly receivedAt?: string;
  readonly sentBy?: Sender;
}

/** The result of the activity `acceptOrder`. Clients get their answer from PostgreSQL. */
export interface AcceptOrderResult {
  /**
   * - `superseded`: the key belongs to another request, and the workflow must end.
   * - `undecided`: the database was away until it was too late. There is no answer, and a retry starts another workflow.
   */
  readonly outcome: 'accepted' | 'refused' | 'superseded' | 'undecided';
  readonly status: OrderStatus;
  /** The refusal's code, if the order was refused. */
  readonly code?: string;
  /** The refusal in one sentence, e.g. `stale quote: 1240 ms`. Only the attempt that stored the refusal returns it. */
  readonly reason?: string;
  /** The answer that refused the order, as JSON text. PostgreSQL may have to be restored from a backup that doesn't have it. */
  readonly refusal?: string;
  /** True if executions of this order arrived before it and are parked. */
  readonly parkedExecutions: boolean;
  /** What is known about the NEW_ORDER command; absent if Kafka certainly doesn't have it. */
  readonly publication?: Publication;
  /** Absent if the order was refused, or `main` was the only venue. */
  readonly route?: Route | undefined;
  /** Absent if the order was refused or is free. */
  readonly commission?: CommissionTerms | undefined;
}

/** The first answer to an idempotency key. Retries get it byte for byte. */
export interface StoredAnswer {
  readonly requestHash: string;
  readonly requestId: string;
  /** 201 or 409. */
  readonly statusCode: number;
  /** JSON text. */
  readonly body: string;
}

export interface ApplyExecutionsCommand extends OrderKey {
  /** Executions of this order, in the order in which they were consumed. */
  readonly executions: readonly Execution[];
  /** Also applies the parked executions of this order. */
  readonly includeParked?: boolean;
}

/** The order after a batch. It is read from the database, so a retry returns the same. */
export interface ApplyExecutionsResult extends Partial<OrderStatusResult> {
  /** False if the order doesn't exist and the executions were parked. */
  readonly orderExists: boolean;
  /** The number of executions that the activity was given. Absent in histories of 0.3.0 and earlier. */
  readonly batchSize?: number;
  /** Decimal text. */
  readonly cumulativeQuantity?: string;
  /** Present if an operator should look at the order. */
  readonly needsAttention?: true;
  /** The order's quantity and limit price; present only if the batch contains a REPLACED. */
  readonly terms?: OrderTerms;
  /** Sources in the batch that belong to another venue. Their executions are quarantined, and answer no command. */
  readonly foreignSources?: readonly string[];
  /** A text for the Temporal UI, see `quarantinedNames`. */
  readonly quarantined?: string;
  /** See `refusedCancelOf`. */
  readonly refusedCancel?: number;
}

/** The result of an activity that reads or changes an order's status. */
export interface OrderStatusResult {
  readonly status: OrderStatus;
}

export interface RequestCancelCommand extends OrderKey {
  readonly attempt: number;
  /** Absent if Tekil cancels the order by itself. */
  readonly sentBy?: Sender;
}

/** The state of an order's cancels after a request. */
export interface RequestCancelResult extends OrderStatusResult {
  /** The latest attempt, which may be newer than the requested one. */
  readonly attempt: number;
  /** False if the venue has answered that attempt. */
  readonly isPending: boolean;
  /** When its answer is overdue, if it is pending and was published without the workflow. RFC 3339. */
  readonly answerBy?: string;
  /** Present if the order is a stop loss that may have moved without the workflow. */
  readonly terms?: OrderTerms;
}

/** `expected` has the terms that the sender has read. */
export type GuardedReplacement = ReplaceRequest & { readonly expected?: Values | undefined };

export type ReplaceOrderCommand = OrderKey & GuardedReplacement & { readonly sentBy?: Sender };

export interface ReplaceOrderResult {
  /** Present if the replacement is to be sent to the venue. */
  readonly pending?: { readonly attempt: number; readonly terms: Partial<OrderTerms> };
  /** The attempt, if it was given up without an answer. A workflow task that was lost may have done that, and asked nobody. */
  readonly unanswered?: number;
}

/** A venue command that was never sent or got no answer. */
export interface GivenUpCommand extends OrderKey {
  readonly command: CommandName;
  readonly attempt: number;
  /** False if the command certainly never left Tekil. */
  readonly sent: boolean;
  /** Present if the workflow can wait for an answer that is overdue. Those of 0.5.0 and earlier can't. */
  readonly overdue?: {
    /** When the answer was due. */
    readonly sinceMs: number;
    /** True if the workflow has executions that it hasn't applied yet. */
    readonly hasExecutions: boolean;
  };
}

export interface GivenUpResult extends Pick<RequestCancelResult, 'status' | 'terms'> {
  /** Present if nothing was recorded, because the answer may be in Tekil's own backlog. The workflow waits this long. */
  readonly waitMs?: number;
  /** The attempt that follows a cancel that was given up. It is recorded already, and must be sent. */
  readonly nextCancel?: number;
}

/** An order that ends without having reached the venue. */
export interface UnsentOrder extends OrderKey {
  readonly status: 'CANCELLED' | 'EXPIRED';
  readonly reason: string;
}

/** The input of the workflow for executions of a closed or unknown order. */
export interface LateExecutionsCommand extends OrderKey {
  /** Executions that the previous run received but didn't apply. */
  readonly queue?: readonly Execution[];
}

/** What the workflow of a group passes on, because a process of 0.5.0 has stored it. It may be delivered again. */
export type GroupDelivery =
  | { readonly do: 'start'; readonly command: AcceptOrderCommand; readonly isRefused: boolean }
  | ChildRequest;

/** A request to an order of a group that has been started. */
export type ChildRequest =
  | { readonly do: 'replace'; readonly order: OrderKey; readonly request: ReplaceRequest }
  | { readonly do: 'ask'; readonly order: OrderKey };

/** The result of the activity `advanceGroup`. */
export interface GroupRound {
  readonly deliveries: readonly GroupDelivery[];
  /** The group's progress and its next step, as Markdown. */
  readonly details: string;
  /** What the group waits for, in words. */
  readonly nextStep?: string | undefined;
  /** Present if the group has to plan again after a time, even if nothing happens. */
  readonly timer?: { readonly afterMs: number; readonly summary: string };
  /** True if nothing is left to wait for. */
  readonly isOver: boolean;
}

/** The settings with which the workflow of an order is started. */
export interface OrderRunSettings {
  readonly workflowTaskTimeoutMs: number;
  readonly sendWindowMs: number;
  readonly answerTimeoutMs: number;
  readonly maxSignalsPerRun: number;
  /** The console as browsers see it, without a slash at its end. */
  readonly consoleUrl?: string | undefined;
  /** The Temporal UI's list of the workflows in Tekil's namespace. */
  readonly workflowListUrl?: string | undefined;
}
