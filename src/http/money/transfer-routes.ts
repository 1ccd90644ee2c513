import { problemOf } from '../../contracts/error-codes';
import {
  pendingTransferBody,
  transferBody,
  transferRequestBody,
  type TransferRequest,
} from '../../contracts/transfers';
import { transferMoney, type TransferOutcome } from '../../db/money/transfers';
import { operatorOf } from '../authentication';
import { setNotes } from '../notes';
import { REPLAYED, REQUEST_ID, RETRY_AFTER } from '../openapi-responses';
import { operation } from '../operation';
import { booksUnchecked } from '../orders/checked-books';
import { ProblemError, RETRY_AFTER_SECONDS, send, type JsonResponse } from '../responses';

const EXAMPLE_REQUEST = {
  transferId: 'wire-20260314-17',
  kind: 'DEPOSIT',
  accountId: 'acme',
  currency: 'USD',
  amount: '10000',
  reason: 'bank wire',
};

export const TRANSFER_OPERATIONS = {
  transferMoney: operation({
    route: 'POST /v1/operator/transfers',
    permission: 'funds',
    summary: 'Deposit, withdraw, transfer or correct money',
    description:
      'Needs an API key that was created with `--funds`. It is safe to send the same request again: it gets the first answer, also if that was a refusal, and also after a restore. Pay out only after a 201.',
    body: { schema: transferRequestBody, example: EXAMPLE_REQUEST },
    answer: {
      status: 201,
      description: 'The transfer is booked',
      schema: transferBody,
      example: { ...EXAMPLE_REQUEST, by: 'api-key:0123456789abcdef', at: '2026-03-14T09:26:53.589793Z' },
      headers: { ...REQUEST_ID, ...REPLAYED },
    },
    otherAnswer: {
      status: 202,
      description: 'The outcome is not final yet. Send the same request again',
      schema: pendingTransferBody,
      headers: { ...REQUEST_ID, ...RETRY_AFTER },
    },
    errors: ['INSUFFICIENT_FUNDS', 'TRANSFER_ID_REUSED', 'ORDERS_MISSING', 'GATE_UNAVAILABLE'],
    async respond({ pool, answerDeadlineMs }, { body, response }) {
      const outcome = await transferMoney(pool, body, operatorOf(response), answerDeadlineMs, (notes) => {
        setNotes(response, notes);
      });
      send(response, answerOf(body, outcome));
    },
  }),
};

function answerOf(request: TransferRequest, outcome: TransferOutcome): JsonResponse {
  const { transferId } = request;
  const headers = 'replayed' in outcome && outcome.replayed ? { 'Idempotency-Replayed': 'true' } : {};
  switch (outcome.kind) {
    case 'booked':
      return {
        status: 201,
        contentType: 'application/json',
        body: JSON.stringify(outcome.transfer),
        headers,
      };
    case 'refused': {
      const body = JSON.stringify(refusalOf(request, outcome));
      return { status: 409, contentType: 'application/problem+json', body, headers };
    }
    case 'reused': {
      const { fields } = outcome;
      const detail = `this transferId was already used for a request that differs in ${fields.join(', ')}`;
      throw new ProblemError('TRANSFER_ID_REUSED', detail, { facts: { transferId, fields } });
    }
    case 'pending': {
      const detail = 'the outcome is not final yet; send the same request again to get it';
      return {
        status: 202,
        contentType: 'application/json',
        body: JSON.stringify({ transferId, outcome: 'pending', detail }),
        headers: { 'Retry-After': String(RETRY_AFTER_SECONDS) },
      };
    }
    case 'unvalued':
      throw new ProblemError(
        'GATE_UNAVAILABLE',
        `the account's margin can't be calculated without ${outcome.missing}; nothing was stored, so send the same request again`,
      );
    case 'held': {
      const detail =
        'it may have lost this transfer, too; send the same request again, and never under a new transferId';
      throw outcome.books === 'unknown' ? booksUnchecked() : new ProblemError('ORDERS_MISSING', detail);
    }
  }
}

function refusalOf(
  { transferId, currency, amount }: TransferRequest,
  { available, stopped }: Extract<TransferOutcome, { kind: 'refused' }>,
): object {
  const facts = { transferId, currency, required: amount, available };
  return stopped === null
    ? problemOf(
        'INSUFFICIENT_FUNDS',
        `${amount} ${currency} is required, and ${available} is available`,
        facts,
      )
    : problemOf('INSUFFICIENT_FUNDS', stopped, { ...facts, reason: stopped });
}
