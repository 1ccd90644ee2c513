import type { Response } from 'express';
import { z } from 'zod';
import {
  accountOpeningBody,
  accountStateBody,
  pendingAccountBody,
  type AccountState,
} from '../../contracts/accounts';
import { accountIdField } from '../../contracts/fields';
import { awaitPublication } from '../../db/operators/account-state';
import { AccountNotEmptyError, closeAccount, reopenAccount } from '../../db/operators/close-account';
import { openAccount, OperatorsOnlyError } from '../../db/operators/open-account';
import { noteWithoutTerms } from '../../db/plans/default-plan';
import { findDayEnd } from '../../db/trading-days';
import { authorOf, holderOf, isBackend } from '../authentication';
import { requireClient } from '../backend-keys';
import { setNotes } from '../notes';
import { REPLAYED, REQUEST_ID, RETRY_AFTER } from '../openapi-responses';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError, RETRY_AFTER_SECONDS, sendJson } from '../responses';
import { markReplay } from '../retries';

const NOT_FINAL = {
  status: 202,
  description: 'The outcome is not final yet. Send the same request again',
  schema: pendingAccountBody,
  headers: { ...REQUEST_ID, ...RETRY_AFTER, ...REPLAYED },
} as const;

const CHANGE = {
  ...OPERATOR_ACTION,
  retry: 'key',
  params: z.object({ accountId: accountIdField }),
  answer: { description: 'The account', schema: accountStateBody },
  otherAnswer: NOT_FINAL,
} as const;

export const ACCOUNT_STATE_OPERATIONS = {
  openAccount: operation({
    route: 'POST /v1/operator/accounts',
    retry: 'id',
    idMember: 'accountId',
    permission: 'operate',
    backend: 'accounts',
    summary: 'Open an account',
    description:
      "An operator's key needs `--funds`. This never changes an account that exists, and creates no key. The same request again, with any reason, gets the first answer, also after closing and after a restore.",
    body: { schema: accountOpeningBody, example: { accountId: 'u1001', plan: 'retail', reason: 'sign-up' } },
    answer: {
      status: 201,
      description: 'The account as it was opened',
      schema: accountStateBody,
      headers: { ...REQUEST_ID, ...REPLAYED },
    },
    otherAnswer: NOT_FINAL,
    errors: ['IDEMPOTENCY_KEY_REUSED', 'ORDERS_MISSING'],
    async respond({ pool, answerDeadlineMs }, { body: { reason, ...opening }, response }) {
      const opener = { ...authorOf(response, reason), isBackend: isBackend(response) };
      const outcome = await openAccount(pool, opening, opener, answerDeadlineMs).catch(throwProblem);
      if (outcome.kind === 'reused') throw openedOtherwise(outcome.fields);
      if (outcome.kind === 'pending') {
        sendPending(response, opening.accountId);
        return;
      }
      if (opening.existing === true) setNotes(response, await noteWithoutTerms(pool, opening.accountId));
      sendJson(response, 201, outcome.account, outcome.replayed ? { 'Idempotency-Replayed': 'true' } : {});
    },
  }),
  closeAccount: operation({
    route: 'POST /v1/operator/accounts/{accountId}/close',
    ...CHANGE,
    backend: 'accounts',
    summary: 'Close an empty account',
    description:
      "An operator's key needs `--funds`. The account then takes no new position, key or deposit, except one that only pays a debt. Late fills and fees are still booked.",
    errors: ['DECISION_IMPOSSIBLE', 'ORDERS_MISSING'],
    async respond(deps, { params: { accountId }, body: { reason }, response, once }) {
      const { pool } = deps;
      if (isBackend(response)) await requireClient(pool, holderOf(response), accountId);
      const calendar = { tradingDayEnd: await findDayEnd(pool, deps.tradingDayEnd) };
      const decision = await closeAccount(pool, accountId, authorOf(response, reason), calendar, once).catch(
        throwProblem,
      );
      markReplay(response, once);
      sendState(response, accountId, await awaitPublication(pool, decision, deps.answerDeadlineMs));
    },
  }),
  reopenAccount: operation({
    route: 'POST /v1/operator/accounts/{accountId}/reopen',
    ...CHANGE,
    summary: 'Reopen a closed account',
    description: "Needs an operator's key with `--funds`.",
    errors: ['ORDERS_MISSING'],
    async respond({ pool, answerDeadlineMs }, { params: { accountId }, body: { reason }, response, once }) {
      const decision = await reopenAccount(pool, accountId, authorOf(response, reason), once);
      markReplay(response, once);
      sendState(response, accountId, await awaitPublication(pool, decision, answerDeadlineMs));
    },
  }),
};

function sendState(response: Response, accountId: string, published: AccountState | undefined): void {
  if (published === undefined) sendPending(response, accountId);
  else sendJson(response, 200, published);
}

function sendPending(response: Response, accountId: string): void {
  const detail = 'the outcome is not final yet; send the same request again to get it';
  const headers = { 'Retry-After': String(RETRY_AFTER_SECONDS) };
  sendJson(response, 202, { accountId, outcome: 'pending', detail }, headers);
}

function openedOtherwise(fields: readonly string[]): ProblemError {
  const detail = `this account exists already, and was opened by a request that differs in ${fields.join(', ')}`;
  const facts = { title: 'The accountId was already used for a different request', fields };
  return new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts });
}

function throwProblem(error: unknown): never {
  if (error instanceof OperatorsOnlyError) throw new ProblemError('NOT_PERMITTED', error.message);
  if (error instanceof AccountNotEmptyError) throw new ProblemError('DECISION_IMPOSSIBLE', error.message);
  throw error;
}
