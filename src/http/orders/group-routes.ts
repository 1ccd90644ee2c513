import { z } from 'zod';
import { REFUSAL_CODES } from '../../contracts/error-codes';
import { accountIdField, groupIdField } from '../../contracts/fields';
import {
  groupBody,
  groupListQuery,
  groupOutline,
  groupPageBody,
  groupRequestBody,
  groupSearchQuery,
  operatorGroupBody,
} from '../../contracts/order-groups';
import { recordOnce } from '../../db/audit-log';
import { requireAccount } from '../../db/known-names';
import { findGroup, listGroups, subjectOfGroup } from '../../db/order-groups/groups';
import type { Pool } from '../../db/pool';
import { LIVE_GROUP_STATUSES } from '../../domain/order-groups/group';
import { accountOf, authorOf, senderOf } from '../authentication';
import { ANSWER_HEADERS } from '../openapi-responses';
import { operation, OPERATOR_ACTION } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { send } from '../responses';
import { answerCancel, answerGroup, requireGroup } from './group-answers';

const EXAMPLE_REQUEST = {
  groupId: 'bracket-1',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '1000',
  entry: { type: 'limit', limitPrice: '1.0845', timeInForce: 'day' },
  stopLoss: { stopPrice: '1.07' },
  takeProfit: { limitPrice: '1.1' },
};

const EXAMPLE_OUTLINE = {
  accountId: 'acme',
  ...EXAMPLE_REQUEST,
  status: 'WAITING',
  filledQuantity: '0',
  openQuantity: '0',
  protectedQuantity: '0',
  attention: null,
  acceptedAt: '2026-03-14T09:26:53.589000Z',
  updatedAt: '2026-03-14T09:26:53.589000Z',
};

const EXAMPLE_ENTRY = {
  accountId: 'acme',
  clientOrderId: 'bracket-1:entry:1',
  symbol: 'EURUSD',
  side: 'buy',
  quantity: '1000',
  ...EXAMPLE_REQUEST.entry,
  groupId: 'bracket-1',
  role: 'entry',
  status: 'PENDING_NEW',
  cumulativeQuantity: '0',
  averagePrice: null,
  overfilled: false,
  attention: null,
  acceptedAt: '2026-03-14T09:26:53.589793Z',
  updatedAt: '2026-03-14T09:26:53.589793Z',
};

const EXAMPLE_GROUP = { ...EXAMPLE_OUTLINE, orders: [EXAMPLE_ENTRY] };

const EXAMPLE_CANCELLED = { ...EXAMPLE_GROUP, cancelRequestedAt: '2026-03-14T09:27:01.204117Z' };

const groupPath = z.object({
  groupId: groupIdField.meta({ description: 'Percent-encode it as one path segment' }),
});
const operatorPath = z.object({ accountId: accountIdField, groupId: groupIdField });

const SUBMIT_ANSWERS = {
  answer: {
    status: 201,
    description: 'The group was accepted',
    schema: groupBody,
    example: EXAMPLE_GROUP,
    headers: ANSWER_HEADERS,
  },
  errors: [
    ...REFUSAL_CODES,
    'IDEMPOTENCY_KEY_REUSED',
    'ORDERS_MISSING',
    'GATE_UNAVAILABLE',
    'TEMPORAL_UNAVAILABLE',
    'OVERLOADED',
  ],
} as const;

const CANCEL_ANSWERS = {
  answer: {
    description: 'The group is cancelled, and its orders have ended',
    schema: groupBody,
    example: {
      ...EXAMPLE_CANCELLED,
      status: 'CANCELLED',
      orders: [{ ...EXAMPLE_ENTRY, status: 'CANCELLED' }],
    },
  },
  otherAnswer: {
    status: 202,
    description: 'The cancel was requested',
    schema: groupBody,
    example: EXAMPLE_CANCELLED,
  },
  errors: ['ORDER_NOT_FOUND', 'ORDER_NOT_CANCELLABLE', 'ORDERS_MISSING'],
} as const;

export const GROUP_OPERATIONS = {
  submitOrderGroup: operation({
    route: 'POST /v1/order-groups',
    retry: 'id',
    idMember: 'groupId',
    permission: 'trade',
    summary: 'Submit a bracket or a TWAP',
    description:
      'A group places ordinary orders in one symbol. A bracket has a `stopLoss`, a `takeProfit` or both, and may have an `entry`. A TWAP has only `twap`. It is safe to send the same request again: each retry gets the first answer.',
    body: { schema: groupRequestBody, example: EXAMPLE_REQUEST },
    ...SUBMIT_ANSWERS,
    async respond(deps, { body, response }) {
      const location = `/v1/order-groups/${encodeURIComponent(body.groupId)}`;
      send(
        response,
        await answerGroup(
          deps,
          { accountId: accountOf(response), ...body },
          { sentBy: senderOf(response) },
          location,
        ),
      );
    },
  }),
  listOrderGroups: operation({
    route: 'GET /v1/order-groups',
    permission: 'read',
    summary: 'List order groups, newest first',
    query: groupListQuery,
    answer: {
      description: 'A page of groups',
      schema: groupPageBody,
      example: { groups: [EXAMPLE_OUTLINE], nextCursor: null },
    },
    handle: ({ pool }, { query, response }) => readPage(pool, { ...query, accountId: accountOf(response) }),
  }),
  getOrderGroup: operation({
    route: 'GET /v1/order-groups/{groupId}',
    permission: 'read',
    summary: 'Get an order group with its orders',
    params: groupPath,
    answer: { description: 'The group', schema: groupBody, example: EXAMPLE_GROUP },
    errors: ['ORDER_NOT_FOUND', 'ORDERS_MISSING'],
    handle: (deps, { params, response }) =>
      requireGroup(deps, { accountId: accountOf(response), groupId: params.groupId }),
  }),
  cancelOrderGroup: operation({
    route: 'POST /v1/order-groups/{groupId}/cancel',
    retry: 'harmless',
    permission: 'cancel',
    summary: 'Cancel an order group',
    description:
      'The group places no further order, and its open orders are cancelled. The position stays, without its exits. Send the same request again until the answer is 200.',
    params: groupPath,
    ...CANCEL_ANSWERS,
    async respond(deps, { params: { groupId }, response }) {
      send(
        response,
        await answerCancel(deps, { accountId: accountOf(response), groupId }, senderOf(response)),
      );
    },
  }),
};

export const OPERATOR_GROUP_OPERATIONS = {
  searchOrderGroups: operation({
    route: 'GET /v1/operator/order-groups',
    permission: 'observe',
    summary: 'Search the order groups of all accounts, newest first',
    query: groupSearchQuery,
    answer: { schema: groupPageBody },
    handle: ({ pool }, { query }) => readPage(pool, query),
  }),
  submitOrderGroupAsOperator: operation({
    route: 'POST /v1/operator/order-groups',
    retry: 'id',
    idMember: 'groupId',
    permission: 'operate',
    summary: 'Submit a bracket or a TWAP for an account',
    description: 'Works as `POST /v1/order-groups`. The reason is recorded in the audit log.',
    body: {
      schema: operatorGroupBody,
      example: { accountId: 'acme', ...EXAMPLE_REQUEST, ...OPERATOR_ACTION.body.example },
    },
    ...SUBMIT_ANSWERS,
    async respond(deps, { body: { reason, ...request }, response }) {
      const { pool } = deps;
      await requireAccount(pool, request.accountId);
      const entry = {
        action: 'send order group',
        subject: subjectOfGroup(request),
        after: request,
        input: request,
      } as const;
      if ((await findGroup(pool, request)) === undefined)
        await recordOnce(pool, { ...authorOf(response, reason), ...entry });
      const location = `/v1/operator/order-groups/${request.accountId}/${encodeURIComponent(request.groupId)}`;
      send(response, await answerGroup(deps, request, { sentBy: senderOf(response) }, location));
    },
  }),
  getOrderGroupAsOperator: operation({
    route: 'GET /v1/operator/order-groups/{accountId}/{groupId}',
    permission: 'observe',
    summary: 'Get an order group of any account',
    params: operatorPath,
    answer: { schema: groupBody },
    errors: ['ORDER_NOT_FOUND', 'ORDERS_MISSING'],
    handle: (deps, { params }) => requireGroup(deps, params),
  }),
  cancelOrderGroupAsOperator: operation({
    route: 'POST /v1/operator/order-groups/{accountId}/{groupId}/cancel',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'Cancel an order group of any account',
    params: operatorPath,
    ...CANCEL_ANSWERS,
    async respond(deps, { params, body: { reason }, response }) {
      send(response, await answerCancel(deps, params, senderOf(response), authorOf(response, reason)));
    },
  }),
};

async function readPage(
  pool: Pool,
  { status, cursor, limit, ...filter }: z.output<typeof groupSearchQuery>,
): Promise<z.output<typeof groupPageBody>> {
  const rows = await listGroups(pool, {
    ...filter,
    statuses: status === 'open' ? LIVE_GROUP_STATUSES : status && [status],
    beforeId: cursor && decodeCursor(cursor, /^\d{1,18}$/),
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, ({ id }) => id);
  return { groups: items.map(groupOutline), nextCursor };
}
