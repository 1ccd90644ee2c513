import { z } from 'zod';
import { accountIdField, clientOrderIdField } from '../../contracts/fields';
import {
  foundOrdersBody,
  operatorOrderBody,
  operatorReplaceBody,
  orderCountBody,
  orderCountQuery,
  orderEventListBody,
  orderEventQuery,
  orderLifeBody,
  orderSearchQuery,
  orderSeenBody,
  runListBody,
  venueMessagesBody,
} from '../../contracts/operator-views';
import { orderBody, orderResource } from '../../contracts/order-api';
import { orderStepListBody } from '../../contracts/order-steps';
import { listActions, subjectOfOrder } from '../../db/audit-log';
import { listCloseActions } from '../../db/closes/close-actions';
import { listSetAside } from '../../db/executions/set-aside-events';
import { listTimeline } from '../../db/operators/timeline';
import { findOrderCheck } from '../../db/order-checks/views';
import { markOrderSeen } from '../../db/orders/attention';
import { listDuplicates } from '../../db/orders/duplicates';
import { endOrder, isUnsettledClosingOrder } from '../../db/executions/end-order';
import {
  askVenueAsOperator,
  cancelOrderAsOperator,
  replaceOrderAsOperator,
  sendOrderAsOperator,
} from '../../db/orders/order-actions';
import { countOrders, findOrderOrigin, listOrders, type OrderFilter } from '../../db/orders/orders';
import { readOrderTime } from '../../db/orders/order-steps';
import { withOrderFees } from '../../db/positions/fill-list';
import { isUnresolved, REASONS, sentenceOf } from '../../domain/attention';
import { isCancellable } from '../../domain/old-reports';
import { LIVE_STATUSES } from '../../domain/order';
import { authorOf, requirePermission, senderOf } from '../authentication';
import { operation, OPERATOR_ACTION } from '../operation';
import { decodeCursor, pageOf } from '../paging';
import { notCancellable, ProblemError, send } from '../responses';
import { cancelOrder, forCancels } from './cancel-order';
import { answerOrder, requestOf } from './order-answers';
import { EXAMPLE_REPLACE, EXAMPLE_REQUEST, REPLACE_ANSWERS, SUBMIT_ANSWERS } from './order-routes';
import { replaceOrder } from './replace-order';
import { requireOrder } from './require-order';

const SHOWN_EVENTS = 500;
const SHOWN_DUPLICATES = 200;
const SHOWN_SET_ASIDE = 100;
const SHOWN_ACTIONS = 100;
const MAX_COUNTED = 10_000;

const EXAMPLE_REASON = OPERATOR_ACTION.body.example;

const orderPath = z.object({ accountId: accountIdField, clientOrderId: clientOrderIdField });

export const OPERATOR_ORDER_OPERATIONS = {
  searchOrders: operation({
    route: 'GET /v1/operator/orders',
    permission: 'observe',
    summary: 'Search the orders of all accounts, newest first',
    query: orderSearchQuery,
    answer: { schema: foundOrdersBody },
    async handle({ pool }, { query: { cursor, limit, ...filter } }) {
      const rows = await listOrders(pool, {
        ...filterOf(filter),
        ...(cursor === undefined ? {} : { beforeId: decodeCursor(cursor, /^\d{1,18}$/) }),
        limit: limit + 1,
      });
      const { items, nextCursor } = pageOf(rows, limit, (row) => row.id);
      return { orders: await withOrderFees(pool, items.map(orderResource)), nextCursor };
    },
  }),
  submitOrderAsOperator: operation({
    route: 'POST /v1/operator/orders',
    retry: 'id',
    idMember: 'clientOrderId',
    permission: 'operate',
    summary: 'Submit an order for an account',
    description:
      'The order is the same as if the account had sent it: the same quote gate and limits apply, and the same `clientOrderId` is the same order. It is safe to send the same request again. The reason is recorded in the audit log.',
    body: {
      schema: operatorOrderBody,
      example: { accountId: 'acme', ...EXAMPLE_REQUEST, ...EXAMPLE_REASON },
    },
    ...SUBMIT_ANSWERS,
    async respond(deps, { body: { reason, ...order }, response }) {
      const answer = await sendOrderAsOperator(deps.pool, order, authorOf(response, reason), () =>
        answerOrder(deps, order, requestOf(response)),
      );
      const location = `/v1/operator/orders/${order.accountId}/${encodeURIComponent(order.clientOrderId)}`;
      send(response, { ...answer, headers: { ...answer.headers, Location: location } });
    },
  }),
  getOrderLife: operation({
    route: 'GET /v1/operator/orders/{accountId}/{clientOrderId}',
    permission: 'observe',
    summary: 'Everything about an order',
    params: orderPath,
    answer: { schema: orderLifeBody },
    errors: ['ORDER_NOT_FOUND'],
    async handle(deps, { params }) {
      const { pool } = deps;
      const order = await requireOrder(deps, params);
      const { accountId, clientOrderId } = order;
      const [origin, events, duplicates, setAside, ownActions, closeActions] = await Promise.all([
        findOrderOrigin(pool, order),
        listTimeline(pool, order, { afterSequence: 0, limit: SHOWN_EVENTS }),
        listDuplicates(pool, order, SHOWN_DUPLICATES),
        listSetAside(pool, { accountId, clientOrderId, decided: true, limit: SHOWN_SET_ASIDE }),
        listActions(pool, SHOWN_ACTIONS, { subject: subjectOfOrder(order) }),
        listCloseActions(pool, order),
      ]);
      const check = await findOrderCheck(pool, order.id);
      const unresolved =
        isUnresolved({ status: order.status, attention: order.reasons }) ||
        (await isUnsettledClosingOrder(pool, order));
      const actions = [...ownActions, ...closeActions];
      const attention = order.reasons.map(sentenceOf);
      const life = { events, duplicates, setAside, actions, attention, unresolved, ...(check && { check }) };
      return { order: orderResource(order), answer: null, quote: null, ...origin, ...life };
    },
  }),
  countOrders: operation({
    route: 'GET /v1/operator/order-count',
    permission: 'observe',
    summary: 'Count the orders that a search would find',
    query: orderCountQuery,
    answer: { schema: orderCountBody },
    handle: ({ pool }, { query }) => countOrders(pool, filterOf(query), MAX_COUNTED),
  }),
  listOrderTimeline: operation({
    route: 'GET /v1/operator/orders/{accountId}/{clientOrderId}/events',
    permission: 'observe',
    summary: 'List the events of an order, oldest first',
    params: orderPath,
    query: orderEventQuery,
    answer: { schema: orderEventListBody },
    errors: ['ORDER_NOT_FOUND'],
    async handle(deps, { params, query: { after, limit } }) {
      const order = await requireOrder(deps, params);
      return { events: await listTimeline(deps.pool, order, { afterSequence: after, limit }) };
    },
  }),
  listOrderSteps: operation({
    route: 'GET /v1/operator/orders/{accountId}/{clientOrderId}/steps',
    permission: 'observe',
    summary: 'Who took the time of an order: Tekil, the adapter or the venue',
    params: orderPath,
    answer: { schema: orderStepListBody },
    errors: ['ORDER_NOT_FOUND'],
    async handle(deps, { params }) {
      const order = await requireOrder(deps, params);
      const journal = await deps.readJournalTimes(order).catch((error: unknown) => {
        deps.logger.warn({ err: error }, 'the steps of an order lack the times of its adapter');
        return { commands: [], reports: [] };
      });
      return { ...(await readOrderTime(deps.pool, order, journal)), traceId: deps.traceIdOf(order) };
    },
  }),
  listOrderRuns: operation({
    route: 'GET /v1/operator/orders/{accountId}/{clientOrderId}/runs',
    permission: 'observe',
    summary: 'The workflows of an order, and what they wait for',
    params: orderPath,
    answer: { schema: runListBody },
    errors: ['ORDER_NOT_FOUND', 'TEMPORAL_UNAVAILABLE'],
    handle: async (deps, { params }) => ({ runs: await deps.findRuns(await requireOrder(deps, params)) }),
  }),
  listVenueMessages: operation({
    route: 'GET /v1/operator/orders/{accountId}/{clientOrderId}/messages',
    permission: 'observe',
    summary: 'What was sent to the venue about an order, and what the venue has sent',
    params: orderPath,
    answer: { schema: venueMessagesBody },
    errors: ['ORDER_NOT_FOUND'],
    handle: async (deps, { params }) => deps.readVenueMessages(await requireOrder(deps, params)),
  }),
  cancelOrderAsOperator: operation({
    route: 'POST /v1/operator/orders/{accountId}/{clientOrderId}/cancel',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'Ask the venue to cancel an order',
    params: orderPath,
    answer: { status: 202, schema: orderBody },
    errors: ['ORDER_NOT_FOUND', 'ORDER_NOT_CANCELLABLE'],
    async handle(all, { params, body: { reason }, response }) {
      const deps = forCancels(all);
      const order = await requireOrder(deps, params);
      if (!isCancellable(order)) throw notCancellable(order);
      await cancelOrderAsOperator(deps.pool, order, authorOf(response, reason), () =>
        cancelOrder(deps, order, senderOf(response)),
      );
      return orderResource(await requireOrder(deps, params));
    },
  }),
  replaceOrderAsOperator: operation({
    route: 'POST /v1/operator/orders/{accountId}/{clientOrderId}/replace',
    retry: 'id',
    idMember: 'replaceId',
    permission: 'operate',
    summary: 'Ask the venue to replace an order',
    description:
      'Works as `POST /v1/orders/{clientOrderId}/replace`. The reason is recorded in the audit log.',
    params: orderPath,
    body: { schema: operatorReplaceBody, example: { ...EXAMPLE_REPLACE, ...EXAMPLE_REASON } },
    ...REPLACE_ANSWERS,
    errors: [...REPLACE_ANSWERS.errors, 'CHANGED_MEANWHILE'],
    async handle(deps, { params, body: { reason, expected, ...replacement }, response }) {
      const order = await requireOrder(deps, params);
      return replaceOrderAsOperator(deps.pool, { order, replacement }, authorOf(response, reason), () =>
        replaceOrder(deps, order, { ...replacement, expected }, senderOf(response)),
      );
    },
  }),
  askVenue: operation({
    route: 'POST /v1/operator/orders/{accountId}/{clientOrderId}/ask',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'Ask the venue to report everything about an order again',
    params: orderPath,
    answer: { status: 202, schema: orderBody },
    errors: ['ORDER_NOT_FOUND', 'TEMPORAL_UNAVAILABLE'],
    async handle(deps, { params, body: { reason }, response }) {
      const order = await requireOrder(deps, params);
      await askVenueAsOperator(deps.pool, order, authorOf(response, reason));
      return orderResource(order);
    },
  }),
  endOrder: operation({
    route: 'POST /v1/operator/orders/{accountId}/{clientOrderId}/end',
    retry: 'key',
    ...OPERATOR_ACTION,
    summary: 'End an order that the venue has failed to resolve; nothing is sent to the venue',
    params: orderPath,
    answer: { schema: orderBody },
    errors: ['ORDER_NOT_FOUND', 'DECISION_IMPOSSIBLE', 'ORDERS_MISSING', 'TEMPORAL_UNAVAILABLE'],
    async handle(deps, { params, body: { reason }, response, once }) {
      const { accountId, clientOrderId } = await requireOrder(deps, params);
      const key = { accountId, clientOrderId };
      const execution = await once.run(deps.pool, async (connection) => {
        const ended = await endOrder(connection, key, authorOf(response, reason));
        if ('refusal' in ended) throw new ProblemError('DECISION_IMPOSSIBLE', ended.refusal);
        return ended;
      });
      // If this fails, the order has ended already, and a retry tells its workflow. After a restore, that would end it anew.
      if (once.replayed?.wasLost !== true) await deps.executions.deliver({ key, executions: [execution] });
      return orderResource(await requireOrder(deps, params));
    },
  }),
  markOrderSeen: operation({
    route: 'POST /v1/operator/orders/{accountId}/{clientOrderId}/seen',
    retry: 'key',
    ...OPERATOR_ACTION,
    summary: 'Say that the reason why an order needs attention was seen',
    description:
      'For an impossible price, this needs an API key with `--funds`. The reason is recorded in the audit log.',
    params: orderPath,
    body: { schema: orderSeenBody, example: EXAMPLE_REASON },
    answer: { schema: orderBody },
    errors: ['ORDER_NOT_FOUND'],
    async handle(deps, { params, body: { reason, attention }, response, once }) {
      const order = await requireOrder(deps, params);
      const seen = attention ?? order.attention;
      // The price then counts, and the account pays out again.
      if (seen === REASONS.impossible_price) requirePermission(response, 'funds');
      await once.run(deps.pool, (connection) =>
        markOrderSeen(connection, order, seen, authorOf(response, reason)),
      );
      return orderResource(await requireOrder(deps, params));
    },
  }),
};

function filterOf({ status, attention, ...filter }: z.output<typeof orderCountQuery>): OrderFilter {
  return {
    ...filter,
    needsAttention: attention !== undefined,
    ...(status === undefined ? {} : { statuses: status === 'open' ? LIVE_STATUSES : [status] }),
  };
}
