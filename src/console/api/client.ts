import { api, dataOf, useLive, useRead, type Reading } from './api';
import type { Position } from './books';
import { useAwaited } from '../frame/known';
import type { Schemas } from './schemas';

/** What several pages read about one account. */

export const PATIENT = { timeoutMs: 20_000 };
export const SLOWLY = { refetchInterval: 60_000 };

export interface Client {
  readonly accountId: string;
}

export function useAccount(accountId: string): Schemas['Account'] | undefined {
  const read = () => api.GET('/v1/operator/accounts', { params: { query: { accountId } } });
  return useAwaited(useLive(['accounts', accountId], read, SLOWLY))?.accounts[0];
}

/** An account without margin has only its equity, and no level. */
export function useMargin(accountId: string): Schemas['AccountMargin'] | undefined {
  const read = () => api.GET('/v1/operator/margin', { params: { query: { accountId } } });
  return useAwaited(useLive(['margin', accountId], read))?.accounts[0];
}

export function useCloseOutPrice(
  { accountId, symbol, quantity }: Position,
  enabled = true,
): Reading<Schemas['CloseOutPrice']> {
  const params = { query: { accountId, symbol } };
  return useRead({
    queryKey: ['close-out price', params, quantity],
    queryFn: () => dataOf(api.GET('/v1/operator/margin/close-out-price', { params })),
    refetchInterval: 10_000,
    enabled,
  });
}

export function usePlans(): readonly Schemas['Plan'][] {
  return useAwaited(useLive(['plans'], () => api.GET('/v1/operator/plans'), SLOWLY))?.plans ?? [];
}

export async function readPlan(name: string): Promise<Schemas['Plan'] | undefined> {
  return (await dataOf(api.GET('/v1/operator/plans'))).plans.find(({ plan }) => plan === name);
}
