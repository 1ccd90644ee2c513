import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { problemOf } from '../../contracts/error-codes';
import {
  exitChangeBody,
  exitChangeRequestBody,
  operatorExitChangeBody,
  type DecidedChange,
} from '../../contracts/exit-changes';
import { accountIdField, groupIdField } from '../../contracts/fields';
import { changeExits, type Asker } from '../../db/order-groups/change-exits';
import { findExitChange, isChangePublished } from '../../db/order-groups/exit-changes';
import { EXIT_ROLES, type ExitsRequest, type GroupKey } from '../../domain/order-groups/group';
import { GATE_CODES } from '../../domain/quote-gate';
import { pollUntil } from '../../platform/repeat';
import { accountOf, authorOf, senderOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { REPLAYED, REQUEST_ID } from '../openapi-responses';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError, send, type JsonResponse } from '../responses';
import { inTurn } from './admission';
import { booksUnchecked } from './checked-books';
import { requireCompleteGroups, requireGroupRow } from './group-answers';

/** An answer waits this long for the events of its change to be published. */
const PUBLICATION_WAIT_MS = 2_000;
const POLL_INTERVAL_MS = 50;

const EXAMPLE_REQUEST = { changeId: 'change-1', stopLoss: { stopPrice: '1.08' }, takeProfit: null };
const EXAMPLE_CHANGE = { groupId: 'bracket-1', ...EXAMPLE_REQUEST };

const ANSWERS = {
  answer: {
    description: 'The change is accepted, and no restore undoes it',
    schema: exitChangeBody,
    example: EXAMPLE_CHANGE,
    headers: { ...REQUEST_ID, ...REPLAYED },
  },
  otherAnswer: {
    status: 202,
    description: 'The change is accepted. Send the same request again until the answer is 200',
    schema: exitChangeBody,
    example: EXAMPLE_CHANGE,
    headers: { ...REQUEST_ID, ...REPLAYED },
  },
  errors: [
    ...GATE_CODES,
    'ORDER_NOT_FOUND',
    'REPLACE_REFUSED',
    'INVALID_FOR_SYMBOL',
    'REDUCE_ONLY',
    'TRADING_HALTED',
    'VENUE_UNAVAILABLE',
    'IDEMPOTENCY_KEY_REUSED',
    'ORDERS_MISSING',
    'GATE_UNAVAILABLE',
    'OVERLOADED',
  ],
} as const;

export const EXIT_OPERATIONS = {
  changeExits: operation({
    route: 'POST /v1/order-groups/{groupId}/exits',
    retry: 'id',
    idMember: 'changeId',
    permission: 'trade',
    summary: 'Add, move or remove the exits of a bracket',
    description:
      'The old stop stays until the venue has moved it. Removing the last exit cancels the group. It is safe to send the same request again: it gets the first decision, and undoes no later change.',
    params: z.object({
      groupId: groupIdField.meta({ description: 'Percent-encode it as one path segment' }),
    }),
    body: { schema: exitChangeRequestBody, example: EXAMPLE_REQUEST },
    ...ANSWERS,
    async respond(deps, { params: { groupId }, body, response }) {
      const key = { accountId: accountOf(response), groupId };
      send(response, await answerChange(deps, key, body, { sentBy: senderOf(response) }));
    },
  }),
};

export const OPERATOR_EXIT_OPERATIONS = {
  changeExitsAsOperator: operation({
    route: 'POST /v1/operator/order-groups/{accountId}/{groupId}/exits',
    retry: 'id',
    idMember: 'changeId',
    permission: 'operate',
    summary: 'Add, move or remove the exits of a bracket of any account',
    description: 'Works as `POST /v1/order-groups/{groupId}/exits`. The reason is recorded in the audit log.',
    params: z.object({ accountId: accountIdField, groupId: groupIdField }),
    body: {
      schema: operatorExitChangeBody,
      example: { ...EXAMPLE_REQUEST, ...OPERATOR_ACTION.body.example },
    },
    ...ANSWERS,
    errors: [...ANSWERS.errors, 'CHANGED_MEANWHILE'],
    async respond(deps, { params, body: { reason, expected, ...request }, response }) {
      const asker = { sentBy: senderOf(response), author: authorOf(response, reason), expected };
      send(response, await answerChange(deps, params, request, asker));
    },
  }),
};

/** @throws {ProblemError} if there is no stored decision about this request */
async function answerChange(
  deps: OperatorDeps,
  key: GroupKey,
  request: ExitsRequest,
  asker: Asker,
): Promise<JsonResponse> {
  await requireGroupRow(deps, key);
  const { changeId } = request;
  const ids = { groupId: key.groupId, changeId };
  const earlier = await findExitChange(deps.pool, key, changeId);
  const { change, replayed } =
    earlier === undefined ? await decide(deps, key, request, asker) : { change: earlier, replayed: true };
  const fields = EXIT_ROLES.filter((role) => !isDeepStrictEqual(change[role], request[role]));
  if (fields.length > 0) {
    const detail = `this changeId was already used for a change that differs in ${fields.join(', ')}; use a new changeId for a new change`;
    throw new ProblemError('IDEMPOTENCY_KEY_REUSED', detail, { facts: { ...ids, fields } });
  }
  const headers = replayed ? { 'Idempotency-Replayed': 'true' } : {};
  const { stopLoss, takeProfit, refusal } = change;
  if (refusal !== undefined) {
    const body = JSON.stringify(problemOf(refusal.code, refusal.detail, { ...ids, ...refusal.facts }));
    return { status: 409, contentType: 'application/problem+json', body, headers };
  }
  const isPublished = await pollUntil(
    async () => (await isChangePublished(deps.pool, key, changeId)) || undefined,
    { timeoutMs: deps.publicationWaitMs ?? PUBLICATION_WAIT_MS, intervalMs: POLL_INTERVAL_MS },
  );
  const body = JSON.stringify({ ...ids, stopLoss, takeProfit });
  return { status: isPublished === true ? 200 : 202, contentType: 'application/json', body, headers };
}

/** Exits only reduce a position, so late fills refuse no change. One that sets a stop waits for no other account. */
async function decide(
  deps: OperatorDeps,
  key: GroupKey,
  request: ExitsRequest,
  asker: Asker,
): Promise<{ readonly change: DecidedChange; readonly replayed: boolean }> {
  await requireCompleteGroups(deps);
  const { changeId, stopLoss } = request;
  const applicant = {
    reducesRisk: true,
    onlyProtects: stopLoss != null,
    wasInQueue: false,
    mayBeLate: false,
  };
  const outcome = await inTurn(deps, { ...key, changeId }, applicant, () =>
    changeExits({ ...deps, rules: deps }, key, request, asker),
  );
  if (outcome.kind === 'decided') return outcome;
  if (outcome.kind === 'books incomplete') throw booksUnchecked();
  const facts = { groupId: key.groupId, changeId };
  throw new ProblemError('GATE_UNAVAILABLE', 'the change was not stored; send the same request again', {
    facts,
  });
}
