import { keepPreviousData, useQueryClient } from '@tanstack/react-query';
import { useCallback } from 'react';
import { ACCOUNT_ID } from '../../domain/order';
import { personOf } from '../../domain/person-of';
import { api, dataOf, readAll, useLive, useRead, type Answer, type Reading } from './api';
import { boundsOf, useToday } from './clock';
import type { Instrument } from '../format/figures';
import { useAwaited } from '../frame/known';
import { withUnquoted } from '../quotes/market';
import type { Schemas } from './schemas';

/** What several pages read: each is asked for once, however many parts of a page show it. Those that return plain data await it. */

export type Quote = Schemas['GateVerdict'];
export type Position = Schemas['Position'];

const SLOW_REFRESH_MS = 60_000;
const LIST_REFRESH_MS = 5_000;
const MAX_STATES = 100;
const SLOWLY = { refetchInterval: SLOW_REFRESH_MS };

export function useOverview(): Reading<Schemas['Overview']> {
  return useLive(['overview'], () => api.GET('/v1/operator/overview'), { refetchInterval: LIST_REFRESH_MS });
}

export function useRisks(query: RuleScope & { readonly only?: 'levels' } = {}): Reading<Schemas['RiskList']> {
  return useLive(['risks', query], () => api.GET('/v1/operator/risks', { params: { query } }), {
    refetchInterval: LIST_REFRESH_MS,
  });
}

export function useNightState(): Reading<Schemas['NightState']> {
  return useLive(['nights'], () => api.GET('/v1/operator/nights'), { refetchInterval: LIST_REFRESH_MS });
}

export interface RuleScope {
  readonly accountId?: string;
  readonly symbol?: string;
}

/** Reads the rule with exactly this scope, if there is one. Each margin account has a rule, so no page reads them all. */
export function readOwnRules({ accountId, symbol }: RuleScope): Promise<Answer<Schemas['TradingRules']>> {
  const scope = {
    ...(accountId === undefined ? {} : { accountId }),
    ...(symbol === undefined ? {} : { symbol }),
  };
  return api.GET('/v1/operator/trading-rules', { params: { query: { ...scope, only: 'own' } } });
}

export function useOwnRules(scope: RuleScope): Reading<Schemas['TradingRules']> {
  return useLive(['rules', 'own', scope], () => readOwnRules(scope), { refetchInterval: LIST_REFRESH_MS });
}

/**
 * The rules that decide trading states, the more general ones first. Thousands of former clients can be halted, so without an account
 * it reads only the first rules and all exceptions. A `nextCursor` says that others are left out.
 */
export function useStates(typed = ''): Reading<Schemas['TradingRules']> {
  const scope = ACCOUNT_ID.test(typed) ? { accountId: typed } : { limit: MAX_STATES };
  const read = (query: object) => dataOf(api.GET('/v1/operator/trading-rules', { params: { query } }));
  return useRead({
    queryKey: ['rules', 'states', scope],
    queryFn: async () => {
      const first = await read({ only: 'states', ...scope, applied: 'true' });
      if (first.nextCursor == null) return first;
      const { rules, applied = [] } = await read({
        only: 'exceptions',
        cursor: first.nextCursor,
        applied: 'true',
      });
      return { ...first, rules: [...first.rules, ...rules], applied: [...(first.applied ?? []), ...applied] };
    },
    refetchInterval: LIST_REFRESH_MS,
  });
}

export function useSchedules(query: { readonly accountId: string }): Reading<Schemas['CommissionSchedules']> {
  return useLive(
    ['schedules', query],
    () => api.GET('/v1/operator/commissions', { params: { query } }),
    SLOWLY,
  );
}

/** What the installation is known to use. Nothing is shown of the rest. */
export function useFeatures(): { readonly hasMargin: boolean } {
  return { hasMargin: useOverview().data?.margin !== undefined };
}

export function useVenues(): Reading<Schemas['Venues']> {
  return useLive(['venues'], () => api.GET('/v1/operator/venues'));
}

/** The venues to choose from. Empty if there is only one. */
export function useVenueChoice(): readonly string[] {
  const venues = useAwaited(useVenues())?.venues ?? [];
  return venues.length > 1 ? venues.map(({ name }) => name) : [];
}

/** The quotes whose symbol contains the filter. An instrument that the feed lacks is one of them, with a closed gate. */
export function useQuotes(filter = ''): Reading<Schemas['GateBoard']> {
  const client = useQueryClient();
  const query = filter === '' ? {} : { filter };
  return useRead({
    queryKey: ['quotes', filter],
    queryFn: async () => {
      const [board, instruments] = await Promise.all([
        dataOf(api.GET('/v1/operator/quotes', { params: { query } })),
        client.query(INSTRUMENTS),
      ]);
      return withUnquoted(board, [...instruments.keys()], filter);
    },
    refetchInterval: 1_000,
    placeholderData: keepPreviousData,
  });
}

/** The quotes for a page that also works without the gate: there are none then, or old ones that show their age. */
export function useKnownQuotes(filter = ''): readonly Quote[] {
  const { data, error } = useQuotes(filter);
  return useAwaited({ data: data?.symbols ?? (error === null ? undefined : []), error: null }) ?? [];
}

/** How many orders are open, of everybody or in one position. */
export function useOpenCount(
  scope: { readonly accountId?: string; readonly symbol?: string } = {},
): Schemas['OrderCount'] | undefined {
  const query = { ...scope, status: 'open' } as const;
  return useAwaited(
    useLive(['order count', query], () => api.GET('/v1/operator/order-count', { params: { query } })),
  );
}

/** The sources that have reported fills. */
export function useSources(): readonly string[] {
  const sources = useLive(['sources'], () => api.GET('/v1/operator/sources'), SLOWLY);
  return useAwaited(sources)?.sources ?? [];
}

export type Closure = Schemas['QuoteClosures']['closures'][number];

/** When the quote gate was closed, the latest first. */
export function useClosures(
  since: 'an hour ago' | 'today' = 'an hour ago',
): Reading<Schemas['QuoteClosures']> {
  const today = useToday();
  const query = since === 'today' ? { from: boundsOf(today).from } : {};
  return useLive(['closures', query], () => api.GET('/v1/operator/quotes/closures', { params: { query } }), {
    refetchInterval: LIST_REFRESH_MS,
  });
}

/** The symbols that have quotes or an instrument. */
export function useSymbols(): readonly string[] {
  const defined = useAwaited(useInstrumentList())?.keys() ?? [];
  return [...new Set([...useKnownQuotes().map(({ symbol }) => symbol), ...defined])].toSorted();
}

/** The positions that an account has ever had, or else those of all accounts. */
export function usePositions(accountId: string | undefined): Reading<readonly Position[]> {
  const scope = accountId === undefined ? {} : { accountId };
  return useRead({
    queryKey: ['positions', 'whole', scope],
    // A ticket asks while its account is being typed.
    queryFn: () =>
      accountId !== undefined && !ACCOUNT_ID.test(accountId)
        ? []
        : readAll(
            (page) => api.GET('/v1/operator/positions', { params: { query: { ...scope, ...page } } }),
            ({ positions }) => positions,
          ),
    refetchInterval: LIST_REFRESH_MS,
  });
}

/** The realised P&L of each position on a trading day, by the time of the trades. */
export function useProfits(day: string, accountId?: string): Reading<readonly Schemas['PeriodProfit'][]> {
  const { from, to } = boundsOf(day);
  const isToday = day === useToday();
  const period = {
    by: 'trade',
    from,
    ...(isToday ? {} : { to }),
    ...(accountId === undefined ? {} : { accountId }),
  } as const;
  return useRead({
    queryKey: ['profits', period],
    queryFn: () =>
      readAll(
        (page) => api.GET('/v1/operator/profits', { params: { query: { ...period, ...page } } }),
        ({ profits }) => profits,
      ),
    refetchInterval: isToday ? LIST_REFRESH_MS : SLOW_REFRESH_MS,
  });
}

type Instruments = ReadonlyMap<string, Schemas['InstrumentList']['instruments'][number]>;

const INSTRUMENTS = {
  queryKey: ['instruments'],
  queryFn: async (): Promise<Instruments> => {
    const { instruments } = await dataOf(api.GET('/v1/operator/instruments'));
    return new Map(instruments.map((instrument) => [instrument.symbol, instrument]));
  },
  staleTime: SLOW_REFRESH_MS,
};

/** The instruments by their symbols. */
export function useInstrumentList(): Reading<Instruments> {
  return useRead({ ...INSTRUMENTS, ...SLOWLY });
}

export function useCurrencies(): readonly string[] {
  const instruments = [...(useAwaited(useInstrumentList())?.values() ?? [])];
  return [
    ...new Set(instruments.flatMap(({ baseCurrency, quoteCurrency }) => [baseCurrency, quoteCurrency])),
  ].toSorted();
}

/** Returns a function that finds the instrument of a symbol. */
export function useInstruments(): (symbol: string) => Instrument | undefined {
  const data = useAwaited(useInstrumentList());
  return useCallback((symbol) => data?.get(symbol), [data]);
}

/** Returns a function that names who has done something: the account of the API key instead of its id. */
export function usePeople(): (by: string) => string {
  const read = () => api.GET('/v1/operator/api-keys', { params: { query: { only: 'staff' } } });
  const keys = useAwaited(useLive(['people'], read, SLOWLY))?.keys ?? [];
  return (by) => personOf(by, keys);
}

/** True if an instrument has a margin rate. Until then, the pages leave out what only margin needs. */
export function useHasRates(): boolean {
  return [...(useAwaited(useInstrumentList())?.values() ?? [])].some(
    ({ marginRate }) => marginRate !== undefined,
  );
}
