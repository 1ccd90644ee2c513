import { chargeBody, chargeRequestBody, pendingChargeBody } from '../../contracts/charges';
import { problemOf } from '../../contracts/error-codes';
import {
  pendingTransferBody,
  transferBody,
  transferRequestBody,
  type TransferRequest,
} from '../../contracts/transfers';
import { chargeAccount } from '../../db/money/charges';
import type { NoDecision } from '../../db/money/published-decision';
import { transferMoney, type TransferOutcome } from '../../db/money/transfers';
import { describeDoubt } from '../../domain/trading-rules';
import { holderOf, isBackend, operatorOf } from '../authentication';
import { requireClient } from '../backend-keys';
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

const EXAMPLE_CHARGE = {
  chargeId: 'data-2026-03',
  kind: 'FEE',
  accountId: 'acme',
  currency: 'USD',
  debit: '15',
  reason: 'market data',
};

const NOT_FINAL = {
  status: 202,
  description: 'The outcome is not final yet. Send the same request again',
  headers: { ...REQUEST_ID, ...RETRY_AFTER },
} as const;

export const TRANSFER_OPERATIONS = {
  transferMoney: operation({
    route: 'POST /v1/operator/transfers',
    retry: 'id',
    idMember: 'transferId',
    permission: 'funds',
    backend: 'payments',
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
    otherAnswer: { ...NOT_FINAL, schema: pendingTransferBody },
    errors: [
      'INSUFFICIENT_FUNDS',
      'DECISION_IMPOSSIBLE',
      'TRANSFER_ID_REUSED',
      'ORDERS_MISSING',
      'GATE_UNAVAILABLE',
    ],
    async respond({ pool, answerDeadlineMs }, { body, response, once }) {
      if (isBackend(response)) {
        if (body.kind !== 'DEPOSIT' && body.kind !== 'WITHDRAWAL')
          throw new ProblemError('NOT_PERMITTED', "a backend's key can only send a DEPOSIT or a WITHDRAWAL");
        await requireClient(pool, holderOf(response), body.accountId);
      }
      const outcome = await transferMoney(pool, body, operatorOf(response), answerDeadlineMs, {
        once,
        onNotes: (notes) => {
          setNotes(response, notes);
        },
      });
      send(response, answerOf(body, outcome));
    },
  }),
  chargeAccount: operation({
    route: 'POST /v1/operator/charges',
    retry: 'id',
    idMember: 'chargeId',
    permission: 'funds',
    summary: 'Book a fee, a credit or another amount between the firm and an account',
    description:
      'Needs an API key that was created with `--funds`. It is safe to send the same request again, also after a restore. A debit is booked even if the account lacks the money.',
    body: { schema: chargeRequestBody, example: EXAMPLE_CHARGE },
    answer: {
      status: 201,
      description: 'The charge is booked',
      schema: chargeBody,
      example: { ...EXAMPLE_CHARGE, by: 'api-key:0123456789abcdef', at: '2026-03-14T09:26:53.589793Z' },
      headers: { ...REQUEST_ID, ...REPLAYED },
    },
    otherAnswer: { ...NOT_FINAL, schema: pendingChargeBody },
    errors: ['TRANSFER_ID_REUSED', 'ORDERS_MISSING'],
    async respond({ pool, answerDeadlineMs }, { body, response, once }) {
      const outcome = await chargeAccount(pool, body, operatorOf(response), answerDeadlineMs, {
        once,
        onNotes: (notes) => {
          setNotes(response, notes);
        },
      });
      send(
        response,
        outcome.kind === 'booked'
          ? decided(201, outcome.charge, outcome.replayed)
          : undecided('charge', body.chargeId, outcome),
      );
    },
  }),
};

function answerOf(request: TransferRequest, outcome: TransferOutcome): JsonResponse {
  if (outcome.kind === 'booked') return decided(201, outcome.transfer, outcome.replayed);
  if ('stopped' in outcome) return decided(409, refusalOf(request, outcome), outcome.replayed);
  if (outcome.kind !== 'unvalued') return undecided('transfer', request.transferId, outcome);
  throw new ProblemError(
    'GATE_UNAVAILABLE',
    `the account's margin can't be calculated without ${outcome.missing}; nothing was stored, so send the same request again`,
  );
}

function decided(status: 201 | 409, body: object, replayed: boolean): JsonResponse {
  return {
    status,
    contentType: status === 201 ? 'application/json' : 'application/problem+json',
    body: JSON.stringify(body),
    headers: replayed ? { 'Idempotency-Replayed': 'true' } : {},
  };
}

function undecided(noun: 'transfer' | 'charge', id: string, outcome: NoDecision): JsonResponse {
  const idName = `${noun}Id`;
  switch (outcome.kind) {
    case 'reused': {
      const { fields, wasRefused } = outcome;
      const detail = `this ${idName} was already used for a request that differs in ${fields.join(', ')}`;
      throw new ProblemError('TRANSFER_ID_REUSED', detail, { facts: { [idName]: id, fields, wasRefused } });
    }
    case 'pending': {
      const detail = 'the outcome is not final yet; send the same request again to get it';
      return {
        status: 202,
        contentType: 'application/json',
        body: JSON.stringify({ [idName]: id, outcome: 'pending', detail }),
        headers: { 'Retry-After': String(RETRY_AFTER_SECONDS) },
      };
    }
    case 'held': {
      const detail = `it may have lost this ${noun}, too; send the same request again, and never under a new ${idName}`;
      throw outcome.books === 'unknown' ? booksUnchecked() : new ProblemError('ORDERS_MISSING', detail);
    }
  }
}

function refusalOf(
  { transferId, currency, amount }: TransferRequest,
  { kind, available, stopped, doubtful }: Extract<TransferOutcome, { stopped: unknown }>,
): object {
  if (kind === 'closed') return problemOf('DECISION_IMPOSSIBLE', String(stopped), { transferId });
  const facts = { transferId, currency, required: amount, available };
  return stopped === null
    ? problemOf(
        'INSUFFICIENT_FUNDS',
        `${amount} ${currency} is required, and ${available} is available${describeDoubt(doubtful)}`,
        facts,
      )
    : problemOf('INSUFFICIENT_FUNDS', stopped, { ...facts, reason: stopped });
}
