import { keepPreviousData, useQuery, type UseQueryResult } from '@tanstack/react-query';
import { useCallback } from 'react';
import { api, dataOf, readAll, useLive } from './api';
import { boundsOf, useToday } from './clock';
import type { Instrument } from './figures';
import type { Schemas } from './schemas';

/** What several pages read: each is asked for once, however many parts of a page show it. */

export type Quote = Schemas['GateVerdict'];
export type Position = Schemas['Position'];

const SLOW_REFRESH_MS = 60_000;
const LIST_REFRESH_MS = 5_000;

export function useOverview(): UseQueryResult<Schemas['Overview']> {
  return useLive(['overview'], () => api.GET('/v1/operator/overview'), { refetchInterval: LIST_REFRESH_MS });
}

export const RULES = {
  queryKey: ['rules'],
  queryFn: (): Promise<Schemas['TradingRules']> => dataOf(api.GET('/v1/operator/trading-rules')),
};

export function useRules(): UseQueryResult<Schemas['TradingRules']> {
  return useQuery({ ...RULES, refetchInterval: LIST_REFRESH_MS });
}

export function useVenues(): UseQueryResult<Schemas['Venues']> {
  return useLive(['venues'], () => api.GET('/v1/operator/venues'));
}

/** The venues to choose from. Empty if there is only one. */
export function useVenueChoice(): readonly string[] {
  const venues = useVenues().data?.venues ?? [];
  return venues.length > 1 ? venues.map(({ name }) => name) : [];
}

export function useAccounts(): readonly Schemas['Account'][] {
  const accounts = useLive(['accounts'], () => api.GET('/v1/operator/accounts'), {
    refetchInterval: SLOW_REFRESH_MS,
  });
  return accounts.data?.accounts ?? [];
}

export function useQuotes(filter = ''): UseQueryResult<Schemas['GateBoard']> {
  const query = filter === '' ? {} : { filter };
  return useLive(['quotes', filter], () => api.GET('/v1/operator/quotes', { params: { query } }), {
    refetchInterval: 1_000,
    placeholderData: keepPreviousData,
  });
}

/** How many orders are open, of everybody or in one position. */
export function useOpenCount(
  scope: { readonly accountId?: string; readonly symbol?: string } = {},
): Schemas['OrderCount'] | undefined {
  const query = { ...scope, status: 'open' } as const;
  return useLive(['order count', query], () => api.GET('/v1/operator/order-count', { params: { query } }))
    .data;
}

/** The sources that have reported fills. */
export function useSources(): readonly string[] {
  const sources = useLive(['sources'], () => api.GET('/v1/operator/sources'), {
    refetchInterval: SLOW_REFRESH_MS,
  });
  return sources.data?.sources ?? [];
}

export type Closure = Schemas['QuoteClosures']['closures'][number];

/** When the quote gate was closed, the latest first. */
export function useClosures(
  since: 'an hour ago' | 'today' = 'an hour ago',
): UseQueryResult<Schemas['QuoteClosures']> {
  const today = useToday();
  const query = since === 'today' ? { from: boundsOf(today).from } : {};
  return useLive(['closures', query], () => api.GET('/v1/operator/quotes/closures', { params: { query } }), {
    refetchInterval: LIST_REFRESH_MS,
  });
}

/** The symbols that have quotes. */
export function useSymbols(): readonly string[] {
  return useQuotes().data?.symbols.map(({ symbol }) => symbol) ?? [];
}

/** The positions of all accounts that have ever traded. */
export function usePositions(): UseQueryResult<readonly Position[]> {
  return useQuery({
    queryKey: ['positions'],
    queryFn: () =>
      readAll(
        (page) => api.GET('/v1/operator/positions', { params: { query: page } }),
        ({ positions }) => positions,
      ),
    refetchInterval: LIST_REFRESH_MS,
  });
}

/** The realised P&L of each position on a trading day, by the time of the trades. */
export function useProfits(day: string): UseQueryResult<readonly Schemas['PeriodProfit'][]> {
  const { from, to } = boundsOf(day);
  const isToday = day === useToday();
  const period = { by: 'trade', from, ...(isToday ? {} : { to }) } as const;
  return useQuery({
    queryKey: ['profits', period],
    queryFn: () =>
      readAll(
        (page) => api.GET('/v1/operator/profits', { params: { query: { ...period, ...page } } }),
        ({ profits }) => profits,
      ),
    refetchInterval: isToday ? LIST_REFRESH_MS : SLOW_REFRESH_MS,
  });
}

/** The instruments by their symbols. */
export function useInstrumentList(): UseQueryResult<
  ReadonlyMap<string, Schemas['InstrumentList']['instruments'][number]>
> {
  return useQuery({
    queryKey: ['instruments'],
    queryFn: async () => {
      const { instruments } = await dataOf(api.GET('/v1/operator/instruments'));
      return new Map(instruments.map((instrument) => [instrument.symbol, instrument]));
    },
    staleTime: SLOW_REFRESH_MS,
  });
}

export function useCurrencies(): readonly string[] {
  const instruments = [...(useInstrumentList().data?.values() ?? [])];
  return [
    ...new Set(instruments.flatMap(({ baseCurrency, quoteCurrency }) => [baseCurrency, quoteCurrency])),
  ].toSorted();
}

/** Returns a function that finds the instrument of a symbol. */
export function useInstruments(): (symbol: string) => Instrument | undefined {
  const { data } = useInstrumentList();
  return useCallback((symbol) => data?.get(symbol), [data]);
}

/** Returns a function that names who has done something: the account of the API key instead of its id. */
export function usePeople(): (by: string) => string {
  const { data } = useLive(['keys'], () => api.GET('/v1/operator/api-keys'), {
    refetchInterval: SLOW_REFRESH_MS,
  });
  return (by) => {
    const keys = data?.keys ?? [];
    const key = keys.find(({ keyId }) => by === `api-key:${keyId}`);
    if (key === undefined) return by;
    const isOnly = keys.filter(({ accountId }) => accountId === key.accountId).length === 1;
    return isOnly ? key.accountId : `${key.accountId} (key ${key.keyId.slice(0, 4)})`;
  };
}
