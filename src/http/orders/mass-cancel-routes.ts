import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import {
  massCancelBody,
  massCancelIdField,
  massCancelListBody,
  massCancelRequestBody,
} from '../../contracts/mass-cancels';
import { cancelAllRequestBody, openOrderCountBody, openOrderQuery } from '../../contracts/trading';
import { refuseMisspeltNames, refuseMisspeltOwnSymbol } from '../../db/known-names';
import {
  findMassCancelProgress,
  listMassCancels,
  storeClientsCancel,
  sweepMassCancel,
  type MassCancel,
} from '../../db/orders/mass-cancels';
import { countOpenOrders } from '../../db/orders/open-orders';
import { cancelAllOrders, withdrawMassCancel } from '../../db/orders/order-actions';
import { requireVenues } from '../../db/venues/venues';
import { accountOf, authorOf, senderOf } from '../authentication';
import type { OperatorDeps } from '../dependencies';
import { setNotes } from '../notes';
import { operation, OPERATOR_ACTION } from '../operation';
import { ProblemError } from '../responses';

const EXAMPLE_REQUEST = { cancelId: 'stop-2026-03-14-1', symbol: 'EURUSD' };

const EXAMPLE_PROGRESS = {
  accountId: 'acme',
  requested: 12,
  confirmed: 9,
  stillOpen: 3,
  requestedAt: '2026-03-14T09:27:01.204117Z',
};

const EXAMPLE_COUNT = { openOrders: 12, cancelsRequested: 3, protectiveStops: 2 };

export const MASS_CANCEL_OPERATIONS = {
  cancelOwnOrders: operation({
    route: 'POST /v1/cancel-all',
    retry: 'id',
    idMember: 'cancelId',
    permission: 'cancel',
    summary: 'Ask the venues to cancel all open orders, or those of a symbol or a side',
    description:
      'Each order that is open now gets a cancel, as by `POST /v1/orders/{clientOrderId}/cancel`. It is safe to send the same request again: a retry cancels no order that was accepted after the first request, and shows the progress. A `cancelId` that was used for another symbol or side is invalid.',
    body: { schema: massCancelRequestBody, example: EXAMPLE_REQUEST },
    answer: {
      status: 202,
      description: 'The cancels were requested',
      schema: massCancelBody,
      example: { ...EXAMPLE_REQUEST, ...EXAMPLE_PROGRESS },
    },
    errors: ['ORDERS_MISSING'],
    async handle(deps, { body: { cancelId, ...filter }, response }) {
      await refuseMisspeltOwnSymbol(deps.cancelPool, accountOf(response), filter.symbol);
      // The id stays unused while orders are missing, so that its retry cancels them as well.
      const isIncomplete = deps.books.state === 'incomplete';
      const id = isIncomplete ? randomUUID() : cancelId;
      const scope = { accountId: accountOf(response), ...filter };
      const request = await storeClientsCancel(deps.cancelPool, id, scope, senderOf(response));
      const fields = (['symbol', 'side'] as const).filter((name) => request.scope[name] !== filter[name]);
      if (fields.length > 0) {
        const detail = `cancelId was already used with another ${fields.join(' and ')}; use a new one`;
        throw new ProblemError('INVALID_REQUEST', detail);
      }
      await sweep(deps, request);
      if (!isIncomplete) return findMassCancelProgress(deps.cancelPool, request.id);
      const detail = 'the known orders are being cancelled; send the same request again for the others';
      throw new ProblemError('ORDERS_MISSING', detail);
    },
  }),
};

export const OPERATOR_MASS_CANCEL_OPERATIONS = {
  countOpenOrders: operation({
    route: 'GET /v1/operator/cancel-all',
    permission: 'observe',
    summary: 'Count open orders, for example while they are being cancelled',
    query: openOrderQuery,
    answer: { description: 'The orders', schema: openOrderCountBody, example: EXAMPLE_COUNT },
    async handle({ pool }, { query }) {
      await requireVenues(pool, query);
      await refuseMisspeltNames(pool, query);
      return countOpenOrders(pool, query);
    },
  }),
  cancelAll: operation({
    route: 'POST /v1/operator/cancel-all',
    retry: 'key',
    restricts: () => true,
    permission: 'operate',
    summary: 'Cancel all open orders, or those of an account, a symbol or a venue',
    description:
      'Requests cancels until none of the orders that are open now is left, also while Temporal is down. It cancels no later order, so halt trading first. A new request repeats the refused cancels at once.',
    body: {
      schema: cancelAllRequestBody,
      example: { accountId: 'acme', reason: 'asked for by phone' },
    },
    answer: {
      status: 202,
      description: 'The orders that are still open',
      schema: openOrderCountBody,
      example: EXAMPLE_COUNT,
    },
    async handle(deps, { body: { reason, ...scope }, response, once }) {
      const author = authorOf(response, reason);
      const { request, notes } = await cancelAllOrders(
        deps.cancelPool,
        scope,
        author,
        senderOf(response),
        once,
      );
      // By the time of a retry, the request may have ended. If not, a background task sweeps for it.
      if (once.replayed === undefined) await sweep(deps, request);
      setNotes(response, notes);
      return countOpenOrders(deps.cancelPool, scope);
    },
  }),
  listMassCancels: operation({
    route: 'GET /v1/operator/mass-cancels',
    permission: 'observe',
    summary: 'Show the progress of each cancel-all that is running or has ended within a minute',
    answer: {
      description: 'Up to 20, the running ones first',
      schema: massCancelListBody,
      example: { massCancels: [{ massCancelId: '7', ...EXAMPLE_PROGRESS }] },
    },
    handle: async ({ pool }) => ({ massCancels: await listMassCancels(pool) }),
  }),
  withdrawMassCancel: operation({
    route: 'POST /v1/operator/mass-cancels/{massCancelId}/withdraw',
    retry: 'harmless',
    ...OPERATOR_ACTION,
    summary: 'End a running cancel-all',
    description:
      'It requests no further cancel. Those that it has requested stay, and so do cancelled groups. A request that has ended stays as it is.',
    params: z.object({ massCancelId: massCancelIdField }),
    answer: {
      description: 'The request',
      schema: massCancelBody,
      example: {
        massCancelId: '7',
        ...EXAMPLE_PROGRESS,
        endedAt: '2026-03-14T09:31:12.730551Z',
        withdrawnBy: 'ann',
      },
    },
    errors: ['NOT_FOUND'],
    async handle({ cancelPool }, { params: { massCancelId }, body: { reason }, response }) {
      const request = await withdrawMassCancel(cancelPool, massCancelId, authorOf(response, reason));
      if (request === undefined)
        throw new ProblemError('NOT_FOUND', `there is no cancel-all ${massCancelId}`);
      return request;
    },
  }),
};

/** The publisher comes back to cancels that it can't publish now. */
function sweep({ cancelPool, publishCancels }: OperatorDeps, request: MassCancel): Promise<void> {
  return sweepMassCancel(cancelPool, request, () => void publishCancels().catch(() => undefined));
}
