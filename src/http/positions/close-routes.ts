import { z } from 'zod';
import { GATE_CODES } from '../../domain/quote-gate';
import { accountIdField, symbolField } from '../../contracts/fields';
import type { Sender } from '../../contracts/order-messages';
import { closeBody, closeRequestBody, operatorCloseBody } from '../../contracts/position-closes';
import type { Author } from '../../db/audit-log';
import { acceptClose, findCloseOutcome, type CloseOutcome } from '../../db/closes/accept-close';
import { requireAccount } from '../../db/known-names';
import { closingOrderPrefix, type CloseRequest } from '../../domain/closes/close';
import { accountOf, authorOf, senderOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { ANSWER_HEADERS } from '../openapi-responses';
import { operation, OPERATOR_ACTION } from '../operation';
import { inTurn } from '../orders/admission';
import { areBooksComplete, booksUnchecked } from '../orders/checked-books';
import { requireRequestedVenue } from '../orders/submit-order';
import { ProblemError, send, type JsonResponse } from '../responses';

const EXAMPLE_REQUEST = { closeId: 'close-1' };

const { Location, ...HEADERS } = ANSWER_HEADERS;

const ANSWERS = {
  answer: {
    status: 201,
    description: 'The close was accepted. This is its progress',
    schema: closeBody,
    example: {
      ...EXAMPLE_REQUEST,
      symbol: 'EURUSD',
      side: 'sell',
      status: 'OPEN',
      quantity: '10000',
      filledQuantity: '0',
      orders: [],
      cancelled: [],
    },
    headers: HEADERS,
  },
  errors: [
    ...GATE_CODES,
    'INVALID_FOR_SYMBOL',
    'REDUCE_ONLY',
    'TRADING_HALTED',
    'VENUE_UNAVAILABLE',
    'VENUE_REQUIRED',
    'DECISION_IMPOSSIBLE',
    'IDEMPOTENCY_KEY_REUSED',
    'ORDERS_MISSING',
    'GATE_UNAVAILABLE',
    'OVERLOADED',
    'TEMPORAL_UNAVAILABLE',
  ],
} as const;

export const CLOSE_OPERATIONS = {
  closePosition: operation({
    route: 'POST /v1/positions/{symbol}/close',
    retry: 'id',
    idMember: 'closeId',
    permission: 'trade',
    summary: 'Close a position, or a part of it',
    description:
      'Brackets shrink or cancel their exits, and a market order then closes the quantity. A stop goes last, and only if that order can follow. A close never reverses the position, and what stays gets the exits of its bracket back. Send the same request again until `status` is not `OPEN`.',
    params: z.object({ symbol: symbolField }),
    body: { schema: closeRequestBody, example: EXAMPLE_REQUEST },
    ...ANSWERS,
    async respond(deps, { params: { symbol }, body, response }) {
      const request = { accountId: accountOf(response), symbol, ...body };
      send(response, answerOf(request, await submitClose(deps, request, senderOf(response))));
    },
  }),
};

export const OPERATOR_CLOSE_OPERATIONS = {
  closePositionAsOperator: operation({
    route: 'POST /v1/operator/positions/{accountId}/{symbol}/close',
    retry: 'id',
    idMember: 'closeId',
    permission: 'operate',
    summary: 'Close a position of any account',
    description: 'Works as `POST /v1/positions/{symbol}/close`. The reason is recorded in the audit log.',
    params: z.object({ accountId: accountIdField, symbol: symbolField }),
    body: { schema: operatorCloseBody, example: { ...EXAMPLE_REQUEST, ...OPERATOR_ACTION.body.example } },
    ...ANSWERS,
    async respond(deps, { params: { accountId, symbol }, body: { reason, ...body }, response }) {
      const request = { accountId, symbol, ...body };
      const outcome = await submitClose(deps, request, senderOf(response), authorOf(response, reason));
      send(response, answerOf(request, outcome));
    },
  }),
};

async function submitClose(
  deps: OperatorDeps,
  request: CloseRequest,
  sentBy: Sender,
  author?: Author,
): Promise<CloseOutcome> {
  const { pool, books, answerDeadlineMs } = deps;
  const earlier = await deps.keyLookups(request.accountId, () => findCloseOutcome(pool, request));
  if (earlier !== undefined) return earlier;
  if (books.state === 'incomplete' || !(await areBooksComplete(pool, answerDeadlineMs))) {
    const detail =
      'this close may have some of them; send the same request again, and never under a new closeId';
    throw new ProblemError('ORDERS_MISSING', detail);
  }
  if (author !== undefined) await requireAccount(pool, request.accountId);
  await requireRequestedVenue(pool, request);
  const accept = (): Promise<CloseOutcome> => acceptClose({ ...deps, rules: deps }, request, sentBy, author);
  const applicant = { reducesRisk: true, onlyProtects: true, wasInQueue: false, mayBeLate: false };
  return deps.closeQueue.admit(request, deps.keyLookups, accept, () =>
    inTurn(deps, request, applicant, accept),
  );
}

/** @throws {ProblemError} if nothing is stored for this request */
function answerOf({ closeId }: CloseRequest, outcome: CloseOutcome): JsonResponse {
  switch (outcome.kind) {
    case 'accepted':
    case 'refused':
      return {
        status: outcome.kind === 'accepted' ? 201 : 409,
        contentType: outcome.kind === 'accepted' ? 'application/json' : 'application/problem+json',
        body: JSON.stringify(outcome.body),
        headers: outcome.replayed ? { 'Idempotency-Replayed': 'true' } : {},
      };
    case 'reused': {
      const { fields } = outcome;
      const detail = `this closeId was already used for a request that differs in ${fields.join(', ')}; use a new closeId for a new close`;
      throw new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts: { fields } });
    }
    case 'taken': {
      const clientOrderId = `${closingOrderPrefix(closeId)}1`;
      const detail = `this closeId was already used for the order ${clientOrderId}; read that order before you close anything more`;
      throw new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts: { clientOrderId } });
    }
    case 'no gate':
      throw new ProblemError('GATE_UNAVAILABLE', 'send the same request again');
    case 'books incomplete':
      throw booksUnchecked();
  }
}
