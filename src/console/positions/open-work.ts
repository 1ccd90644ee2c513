import { api, readAll, useRead, type Reading } from '../api/api';
import type { GroupOutline } from '../orders/groups';
import type { Order } from '../api/schemas';

/** The open groups and orders of a position: everything that can still change it. */

interface PositionKey {
  readonly accountId: string;
  readonly symbol: string;
}

export interface OpenWork {
  readonly groups: readonly GroupOutline[];
  readonly orders: readonly Order[];
}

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
