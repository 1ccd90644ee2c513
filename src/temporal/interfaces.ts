import type { OrderWorkflowResult, SentReplacement } from '../../workflows/messages';
import type { AcceptOrderCommand, Sender } from '../contracts/order-messages';
import type { Execution, ExecutionBatch } from '../domain/execution';
import type { OrderKey } from '../domain/order';
import type { ResumeCause } from '../domain/order-story/start';

/** Temporal didn't accept a call in time. It may or may not have taken effect; repeating it is safe. */
export class TemporalUnavailableError extends Error {
  override readonly name: string = 'TemporalUnavailableError';
}

/** Temporal answers, but an operator has to do something first. The message says what. */
export class TemporalNotReadyError extends TemporalUnavailableError {
  override readonly name = 'TemporalNotReadyError';
}

/** The workflows of orders, as the HTTP API uses them. */
export interface OrderWorkflows {
  /**
   * Starts the order's workflow or attaches to the running one.
   * - `here`: its first task runs in this process, which will announce the answer.
   * - `elsewhere`: another process may announce the answer.
   * - `closed`: the workflow has ended.
   * @param isRepeated starts another workflow after one that has ended without a decision
   * @throws {TemporalUnavailableError}
   */
  start(command: AcceptOrderCommand, isRepeated?: boolean): Promise<'here' | 'elsewhere' | 'closed'>;
  /**
   * Starts the workflow of an order that has none, because it had ended, was terminated or got lost. It continues with the order as
   * it is in the database, applies the executions and, if the order is open, asks the venue about it. Without executions, nothing
   * is started for an order that has ended. The first workflow of a group's order doesn't ask. Safe to repeat.
   * @param cause is shown in the Temporal UI. After a `repair` the venue isn't asked, because nothing was lost
   * @throws {TemporalUnavailableError}
   */
  resume(
    key: OrderKey,
    executions?: readonly Execution[],
    cause?: ResumeCause,
  ): Promise<'started' | 'running' | 'ended' | 'unknown'>;
  /**
   * What is known about an order from its closed workflow. Undefined if there is none with a valid input.
   * @throws {TemporalUnavailableError}
   */
  findClosedRun(key: OrderKey): Promise<ClosedRun | undefined>;
  /**
   * Makes the workflow pursue a cancel. Requests with the same attempt are one request. `closed`: the order has ended.
   * @throws {TemporalUnavailableError}
   */
  requestCancel(key: OrderKey, attempt: number, sentBy: Sender | undefined): Promise<'requested' | 'closed'>;
  /**
   * Requests a replacement. Its outcome is stored in the database. `closed`: the order has ended.
   * @throws {TemporalUnavailableError}
   */
  requestReplacement(
    key: OrderKey,
    request: Omit<SentReplacement, 'sentBy'>,
    sentBy: Sender | undefined,
  ): Promise<'requested' | 'closed'>;
}

export interface ClosedRun {
  /** After this time, the order can no longer be accepted; RFC 3339. */
  readonly acceptBy: string | undefined;
  /** The result of the workflow; undefined if it was ended by force. */
  readonly result: OrderWorkflowResult | undefined;
}

/** Delivers executions to workflows, for the fill-bridge and for operators' decisions. */
export interface ExecutionDelivery {
  /**
   * Signals executions of one order to its workflow, or starts that again (`late`). Those of an unknown order go to a
   * late-executions workflow. Resolves when Temporal has accepted them.
   * @throws {TemporalUnavailableError}
   */
  deliver(batch: ExecutionBatch): Promise<'order' | 'late'>;
}

/**
 * The number of unanswered orders for which the worker in order-api has slots. Without a free one, a start isn't eager: it costs
 * Temporal another commit, and the API has to poll for the answer.
 */
export const MAX_EAGER_STARTS = 8;

/** Maximum number of requests that the public workflows of one account have in progress in a process. As many cancels come on top. */
export const MAX_SUBMISSION_REQUESTS = 8;
