import type { Express, Request, RequestHandler, Response } from 'express';
import type { z } from 'zod';
import {
  operatorActionBody,
  operatorOrderBody,
  operatorReplaceBody,
  orderCountQuery,
  orderEventQuery,
  orderSearchQuery,
  orderSeenBody,
} from '../../contracts/operator-views';
import { orderResource } from '../../contracts/order-api';
import { listSetAside } from '../../db/executions/set-aside-events';
import { listActions, recordAction } from '../../db/audit-log';
import { requireAccount } from '../../db/trading/rule-checks';
import { endAttention, findAttention } from '../../db/orders/attention';
import { listDuplicates } from '../../db/orders/duplicates';
import { endOrder } from '../../db/orders/end-order';
import {
  countOrders,
  findOrder,
  findOrderOrigin,
  listOrderEvents,
  listOrders,
  type OrderFilter,
  type OrderRow,
} from '../../db/orders/orders';
import { findReplacement } from '../../db/orders/replacements';
import { orderRequestOf } from '../../db/orders/resumable-orders';
import { isUnresolved } from '../../domain/attention';
import { ACCOUNT_ID, isClientOrderId, isTerminal, LIVE_STATUSES, type OrderKey } from '../../domain/order';
import { operatorOf, senderOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { answerOrder, requestOf } from './order-answers';
import { replaceOrder } from './replace-order';
import { decodeCursor, pageOf } from '../paging';
import { parseBody, parseQuery, refuseQuery, requireSameKey } from '../parse-request';
import { notCancellable, onlyMethods, ProblemError, send, sendJson } from '../responses';
import { refusingUnknownNames } from '../operators/unknown-names';

const PATH = '/v1/operator/orders';
const ORDER_PATH = `${PATH}/:accountId/:clientOrderId`;
const SHOWN_EVENTS = 500;
const SHOWN_DUPLICATES = 200;
const SHOWN_SET_ASIDE = 100;
const SHOWN_ACTIONS = 100;
const MAX_COUNTED = 10_000;

/** Adds the routes about orders of all accounts. The scope of the key was checked before. */
export function addOperatorOrderRoutes(app: Express, deps: OperatorDeps, readBody: RequestHandler): void {
  app
    .route(PATH)
    .get((request, response) => search(deps, request, response))
    .post(readBody, (request, response) => submit(deps, request, response))
    .all(onlyMethods('GET', 'HEAD', 'POST'));
  app
    .route(ORDER_PATH)
    .get((request, response) => showLife(deps, request, response))
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route('/v1/operator/order-count')
    .get(async (request, response) => {
      const filter = filterOf(parseQuery(orderCountQuery, request));
      sendJson(response, 200, await countOrders(deps.pool, filter, MAX_COUNTED));
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${ORDER_PATH}/events`)
    .get(async (request, response) => {
      const { after, limit } = parseQuery(orderEventQuery, request);
      const order = await requireOrder(deps, request);
      const events = await listOrderEvents(deps.pool, order, { afterSequence: after, limit });
      sendJson(response, 200, { events });
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${ORDER_PATH}/runs`)
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, { runs: await deps.findRuns(await requireOrder(deps, request)) });
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${ORDER_PATH}/messages`)
    .get(async (request, response) => {
      refuseQuery(request);
      sendJson(response, 200, await deps.readVenueMessages(await requireOrder(deps, request)));
    })
    .all(onlyMethods('GET', 'HEAD'));
  app
    .route(`${ORDER_PATH}/cancel`)
    .post(readBody, (request, response) => cancel(deps, request, response))
    .all(onlyMethods('POST'));
  app
    .route(`${ORDER_PATH}/replace`)
    .post(readBody, (request, response) => replace(deps, request, response))
    .all(onlyMethods('POST'));
  app
    .route(`${ORDER_PATH}/ask`)
    .post(readBody, (request, response) => ask(deps, request, response))
    .all(onlyMethods('POST'));
  app
    .route(`${ORDER_PATH}/end`)
    .post(readBody, (request, response) => end(deps, request, response))
    .all(onlyMethods('POST'));
  app
    .route(`${ORDER_PATH}/seen`)
    .post(readBody, (request, response) => markSeen(deps, request, response))
    .all(onlyMethods('POST'));
}

async function search({ pool }: OperatorDeps, request: Request, response: Response): Promise<void> {
  const { cursor, limit, ...filter } = parseQuery(orderSearchQuery, request);
  const rows = await listOrders(pool, {
    ...filterOf(filter),
    ...(cursor === undefined ? {} : { beforeId: decodeCursor(cursor, /^\d{1,18}$/) }),
    limit: limit + 1,
  });
  const { items, nextCursor } = pageOf(rows, limit, (row) => row.id);
  sendJson(response, 200, { orders: items.map(orderResource), nextCursor });
}

/** Sends an order for an account, as the account would. The log is written first, so that it never lacks an order. */
async function submit(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason, ...order } = parseBody(operatorOrderBody, request);
  requireSameKey(request, order);
  await refusingUnknownNames(requireAccount(deps.pool, order.accountId));
  const isNew = (await findOrder(deps.pool, order)) === undefined;
  if (isNew) await record(deps, response, 'send order', order, reason);
  const answer = await answerOrder(deps, order, requestOf(response));
  const location = [PATH, order.accountId, encodeURIComponent(order.clientOrderId)].join('/');
  send(response, { ...answer, headers: { ...answer.headers, Location: location } });
}

function filterOf({ status, attention, ...filter }: z.output<typeof orderCountQuery>): OrderFilter {
  return {
    ...filter,
    needsAttention: attention !== undefined,
    ...(status === undefined ? {} : { statuses: status === 'open' ? LIVE_STATUSES : [status] }),
  };
}

async function showLife(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { pool } = deps;
  const order = await requireOrder(deps, request);
  const { accountId, clientOrderId } = order;
  const [origin, events, duplicates, setAside, actions, attention] = await Promise.all([
    findOrderOrigin(pool, order),
    listOrderEvents(pool, order, { afterSequence: 0, limit: SHOWN_EVENTS }),
    listDuplicates(pool, order, SHOWN_DUPLICATES),
    listSetAside(pool, { accountId, clientOrderId, decided: true, limit: SHOWN_SET_ASIDE }),
    listActions(pool, SHOWN_ACTIONS, { subject: subjectOf(order) }),
    findAttention(pool, order),
  ]);
  const unresolved = isUnresolved({ status: order.status, attention });
  const life = { events, duplicates, setAside, actions, attention, unresolved };
  sendJson(response, 200, { order: orderResource(order), ...origin, ...life });
}

async function cancel(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(operatorActionBody, request);
  const order = await requireOrder(deps, request);
  const attempt = order.cancelRequestedAt === null ? order.cancelAttempt + 1 : order.cancelAttempt;
  const result = isTerminal(order.status)
    ? 'closed'
    : await deps.workflows.requestCancel(order, attempt, senderOf(response));
  if (result === 'closed') throw notCancellable(await requireOrder(deps, request));
  await record(deps, response, 'cancel order', order, reason);
  sendJson(response, 202, orderResource(await requireOrder(deps, request)));
}

async function replace(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason, ...replacement } = parseBody(operatorReplaceBody, request);
  const order = await requireOrder(deps, request);
  const isNew = (await findReplacement(deps.pool, order, replacement.replaceId)) === undefined;
  if (isNew) await record(deps, response, 'replace order', order, reason);
  sendJson(response, 202, await replaceOrder(deps, order, replacement, senderOf(response)));
}

async function ask(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(operatorActionBody, request);
  const order = await requireOrder(deps, request);
  await deps.askVenue(orderRequestOf(order));
  await record(deps, response, 'ask venue', order, reason);
  sendJson(response, 202, orderResource(order));
}

async function markSeen(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason, attention } = parseBody(orderSeenBody, request);
  const order = await requireOrder(deps, request);
  const seen = attention ?? order.attention;
  if (seen !== null) await endAttention(deps.pool, order, seen);
  await record(deps, response, 'mark order as seen', order, reason);
  sendJson(response, 200, orderResource(await requireOrder(deps, request)));
}

async function end(deps: OperatorDeps, request: Request, response: Response): Promise<void> {
  refuseQuery(request);
  const { reason } = parseBody(operatorActionBody, request);
  const { accountId, clientOrderId } = await requireOrder(deps, request);
  const key = { accountId, clientOrderId };
  const action = { action: 'end order', subject: subjectOf(key), reason, by: operatorOf(response) };
  const execution = await endOrder(deps.pool, key, action);
  if ('refusal' in execution) throw new ProblemError('DECISION_IMPOSSIBLE', execution.refusal);
  // If this fails, the order has ended already, and a retry tells its workflow.
  await deps.executions.deliver({ key, executions: [execution] });
  sendJson(response, 200, orderResource(await requireOrder(deps, request)));
}

function record(
  { pool }: OperatorDeps,
  response: Response,
  action: string,
  order: OrderKey,
  reason: string,
): Promise<void> {
  return recordAction(pool, { action, subject: subjectOf(order), reason, by: operatorOf(response) });
}

/** How the log of operators names an order. */
function subjectOf({ accountId, clientOrderId }: OrderKey): string {
  return `${accountId} ${clientOrderId}`;
}

async function requireOrder({ pool }: OperatorDeps, { params }: Request): Promise<OrderRow> {
  const [accountId, clientOrderId] = [String(params['accountId']), String(params['clientOrderId'])];
  const isPossible = ACCOUNT_ID.test(accountId) && isClientOrderId(clientOrderId);
  const order = isPossible ? await findOrder(pool, { accountId, clientOrderId }) : undefined;
  if (order === undefined) {
    throw new ProblemError('ORDER_NOT_FOUND', 'the account has no order with this clientOrderId');
  }
  return order;
}
