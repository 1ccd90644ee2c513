import { api, ApiError, readAll, useRead, type Reading } from './api';
import type { GroupOutline } from './groups';
import type { Order } from './schemas';

/** The open groups and orders of a position: everything that can still change it. */

interface PositionKey {
  readonly accountId: string;
  readonly symbol: string;
}

export interface OpenWork {
  readonly groups: readonly GroupOutline[];
  readonly orders: readonly Order[];
}

const CANCEL_WAIT_MS = 30_000;
const POLL_MS = 500;

async function readOpenWork({ accountId, symbol }: PositionKey): Promise<OpenWork> {
  const filter = { accountId, symbol, status: 'open' } as const;
  const [groups, orders] = await Promise.all([
    readAll(
      (page) => api.GET('/v1/operator/order-groups', { params: { query: { ...filter, ...page } } }),
      (page) => page.groups,
    ),
    readAll(
      (page) => api.GET('/v1/operator/orders', { params: { query: { ...filter, ...page } } }),
      (page) => page.orders,
    ),
  ]);
  return { groups, orders };
}

export function useOpenWork(key: PositionKey): Reading<OpenWork> {
  return useRead({
    queryKey: ['orders', 'open work', key.accountId, key.symbol],
    queryFn: () => readOpenWork(key),
  });
}

/** Cancels groups and orders of a position, and waits for their end. @throws {Error} if one of them may still trade */
export async function cancelAndWait(
  key: PositionKey,
  { groups, orders }: OpenWork,
  reason: string,
): Promise<void> {
  const { accountId } = key;
  const body = { reason };
  const requests = [
    ...groups.map(
      ({ groupId }) =>
        () =>
          api.POST('/v1/operator/order-groups/{accountId}/{groupId}/cancel', {
            params: { path: { accountId, groupId } },
            body,
          }),
    ),
    ...orders.map(
      ({ clientOrderId }) =>
        () =>
          api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/cancel', {
            params: { path: { accountId, clientOrderId } },
            body,
          }),
    ),
  ];
  for (const request of requests) {
    const { refusal } = await request();
    if (refusal !== undefined && refusal.code !== 'ORDER_NOT_CANCELLABLE') throw new ApiError(refusal);
  }
  const endsAtMs = performance.now() + CANCEL_WAIT_MS;
  for (;;) {
    const open = await readOpenWork(key);
    const [left] = [
      ...groups
        .map(({ groupId }) => groupId)
        .filter((id) => open.groups.some(({ groupId }) => groupId === id)),
      ...orders
        .map(({ clientOrderId }) => clientOrderId)
        .filter((id) => open.orders.some(({ clientOrderId }) => clientOrderId === id)),
    ];
    if (left === undefined) return;
    if (performance.now() > endsAtMs)
      throw new Error(`the cancel of ${left} is not confirmed yet, so no closing order was sent`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}
