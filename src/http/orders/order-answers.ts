import type { Response } from 'express';
import type { PendingOrderBody } from '../../contracts/order-api';
import type { Arrival, Sender } from '../../contracts/order-messages';
import { orderWorkflowId, type OrderKey, type OrderRequest } from '../../domain/order';
import { whenEnded } from '../../platform/request-end';
import { describeStep, requestStep } from '../../platform/tracing';
import { senderOf } from '../authentication';
import type { OrderDeps } from '../dependencies';
import { contextOf, ProblemError, RETRY_AFTER_SECONDS, type JsonResponse } from '../responses';
import { overloaded } from './admission';
import { submitOrder, type SubmitOutcome } from './submit-order';

/** The request that contains an order, alone or with others. */
export interface SubmittingRequest extends Arrival {
  readonly sentBy: Sender;
  /** Monotonic clock. */
  readonly receivedAtMs: number;
  /** Resolves when nobody waits for the answer any more. */
  readonly disconnected: Promise<void>;
}

export function requestOf(response: Response): SubmittingRequest {
  return {
    sentBy: senderOf(response),
    receivedAtMs: contextOf(response).receivedAtMs,
    disconnected: new Promise((resolve) => {
      whenEnded(response, resolve);
    }),
  };
}

/**
 * Submits an order and returns the answer to it.
 * @throws {ProblemError} if there is no stored answer and none will follow
 */
export function answerOrder(
  deps: OrderDeps,
  order: OrderRequest,
  request: SubmittingRequest,
): Promise<JsonResponse> {
  return requestStep(orderWorkflowId(order), 'submit order', () => submitAndCount(deps, order, request));
}

async function submitAndCount(
  deps: OrderDeps,
  order: OrderRequest,
  { receivedAtMs, disconnected, ...arrival }: SubmittingRequest,
): Promise<JsonResponse> {
  const recordDuration = (outcome: string): void => {
    describeStep({ 'tekil.outcome': outcome });
    deps.metrics.orderAnswerSeconds.observe({ outcome }, (performance.now() - receivedAtMs) / 1_000);
  };
  const outcome = await submitOrder(deps, order, disconnected, arrival).catch((error: unknown) => {
    recordDuration('failed');
    throw error;
  });
  if (outcome.kind !== 'pending' && outcome.kind !== 'overloaded') deps.orderQueue.end(order);
  recordDuration(countOutcome(deps, order, outcome));
  return answerOf(order.clientOrderId, outcome);
}

/** Counts the outcome and returns its name for the metrics. */
function countOutcome({ metrics, duplicates }: OrderDeps, order: OrderKey, outcome: SubmitOutcome): string {
  if (!('replayed' in outcome) && outcome.kind !== 'reused') return outcome.kind;
  if (outcome.kind === 'reused' || outcome.replayed) {
    const name = outcome.kind === 'reused' ? 'reused' : 'replayed';
    metrics.duplicateOrders.inc({ outcome: name });
    const { accountId, clientOrderId } = order;
    duplicates.add({ accountId, clientOrderId, type: name === 'reused' ? 'KEY_REUSED' : 'RETRY' });
    return name;
  }
  const accepted = outcome.statusCode === 201;
  const code = accepted ? '' : (JSON.parse(outcome.body) as { readonly code: string }).code;
  metrics.ordersAnswered.inc({ outcome: accepted ? 'accepted' : 'refused', code });
  return accepted ? 'accepted' : 'refused';
}

function answerOf(clientOrderId: string, outcome: SubmitOutcome): JsonResponse {
  const headers = { Location: `/v1/orders/${encodeURIComponent(clientOrderId)}` };
  switch (outcome.kind) {
    case 'answered':
      return {
        status: outcome.statusCode,
        contentType: outcome.statusCode === 201 ? 'application/json' : 'application/problem+json',
        body: outcome.body,
        headers: outcome.replayed ? { ...headers, 'Idempotency-Replayed': 'true' } : headers,
      };
    case 'reused': {
      const { fields } = outcome;
      const difference = fields.length === 0 ? '' : ` that differs in ${fields.join(', ')}`;
      const detail = `this clientOrderId was already used for a request${difference}; use a new clientOrderId for a new order`;
      throw new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts: { clientOrderId, fields } });
    }
    case 'pending': {
      const detail = 'the outcome is not known yet; send the same request again to get it';
      const body: PendingOrderBody = { clientOrderId, outcome: 'pending', detail };
      return {
        status: 202,
        contentType: 'application/json',
        body: JSON.stringify(body),
        headers: { ...headers, 'Retry-After': String(RETRY_AFTER_SECONDS) },
      };
    }
    case 'overloaded':
      throw overloaded(outcome);
    case 'missing':
      throw ordersMissing();
  }
}

/** The answer about an order that the database may have lost. */
export function ordersMissing(): ProblemError {
  const detail = 'this may be one of them; send the same request again, and never under a new clientOrderId';
  return new ProblemError('ORDERS_MISSING', detail);
}
