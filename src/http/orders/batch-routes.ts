import type { Response } from 'express';
import { orderRequestBody } from '../../contracts/order-api';
import { orderBatchBody, orderResultsBody } from '../../contracts/order-batch';
import { accountOf, holderOf } from '../authentication';
import type { AppDeps } from '../dependencies';
import { operation } from '../operation';
import { parseValue } from '../parse-request';
import { retryAfterHeader, send, type JsonResponse } from '../responses';
import { answerOrder, requestOf } from './order-answers';
import { EXAMPLE_REQUEST, SUBMIT_ANSWERS } from './order-routes';

const EXAMPLE_RESULT = {
  status: 201,
  headers: { Location: `/v1/orders/${EXAMPLE_REQUEST.clientOrderId}` },
  body: SUBMIT_ANSWERS.answer.example,
};

export const BATCH_OPERATIONS = {
  submitOrders: operation({
    route: 'POST /v1/orders/batch',
    retry: 'id',
    permission: 'trade',
    summary: 'Submit up to 100 orders',
    description:
      'Each result is what `POST /v1/orders` would answer to the order, and an order that is refused stops no other. Send the orders whose result has a `Retry-After` again, alone or with others, until none has one. Each order counts as a request for the limits per second.',
    body: {
      schema: orderBatchBody,
      example: { orders: [EXAMPLE_REQUEST] },
      limitBytes: (deps: AppDeps) => deps.batchBodyLimitBytes,
    },
    answer: {
      description: 'One result for each order, in the order of the request',
      schema: orderResultsBody,
      example: { results: [EXAMPLE_RESULT] },
    },
    errors: ['IDEMPOTENCY_KEY_MISMATCH'],
    async respond(deps, { body: { orders }, request, response, answerError }) {
      const answers = answerOrders(deps, orders, response).map((answer) =>
        answer.catch((error: unknown) => answerError(error, request, response)),
      );
      const results = withPromptRetries(await Promise.all(answers))
        .map(resultText)
        .join(',');
      send(response, { status: 200, contentType: 'application/json', body: `{"results":[${results}]}` });
    },
  }),
};

/** Answers all orders at the same time. Those that are new wait for their account's turn. */
function answerOrders(
  deps: AppDeps,
  orders: readonly unknown[],
  response: Response,
): readonly Promise<JsonResponse>[] {
  const accountId = accountOf(response);
  const holder = holderOf(response);
  const submittingRequest = requestOf(response);
  // The request itself has been counted, for the first order.
  let counted = Promise.resolve();
  return orders.map(async (order, index) => {
    if (index > 0) {
      counted = counted.then(() => deps.requestLimits.countOrder(holder));
      await counted;
    }
    return answerOrder(deps, { accountId, ...parseValue(orderRequestBody, order) }, submittingRequest);
  });
}

/** A client waits for the longest `Retry-After` of a batch. An order whose outcome is unknown must not wait for one that was refused. */
function withPromptRetries(answers: readonly JsonResponse[]): readonly JsonResponse[] {
  const isOverloaded = ({ status, body }: JsonResponse): boolean =>
    status === 503 && (JSON.parse(body) as { readonly code: string }).code === 'OVERLOADED';
  const isUndecided = (answer: JsonResponse): boolean =>
    answer.status === 202 || (answer.status >= 500 && !isOverloaded(answer));
  if (!answers.some(isUndecided)) return answers;
  const prompt = retryAfterHeader(0);
  return answers.map((answer) =>
    isOverloaded(answer) ? { ...answer, headers: { ...answer.headers, ...prompt } } : answer,
  );
}

/** The body is inserted as it is, because a retry gets the first answer byte for byte. */
function resultText({ status, headers = {}, body }: JsonResponse): string {
  return `{"status":${status},"headers":${JSON.stringify(headers)},"body":${body}}`;
}
