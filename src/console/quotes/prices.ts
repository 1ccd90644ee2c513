import { useEffect, useState } from 'react';
import { api, useLive } from '../api/api';
import { useQuotes } from '../api/books';
import type { Point } from './chart';
import { useToday } from '../api/clock';
import { useAwaited } from '../frame/known';

const MINUTE_MS = 60_000;
/** The API answers for up to 30 days, and the page may stay open until the next one. */
const SHOWN_MS = 28 * 24 * 60 * MINUTE_MS;
const MAX_SAMPLES = 3_600;
/** The prices that this browser has seen, by symbol. */
const samples = new Map<string, readonly Point[]>();

/** The middle of bid and ask since the page was opened, once a second. */
function useSamples(name: string): readonly Point[] {
  const quote = useQuotes().data?.symbols.find(({ symbol }) => symbol === name);
  const [points, setPoints] = useState(samples.get(name) ?? []);
  // A closed gate repeats its last price, which says nothing about the market now.
  const { bid, ask, decidedAt = '' } = (quote?.verdict === 'open' ? quote : undefined) ?? {};
  useEffect(() => {
    if (bid == null || ask == null) return;
    const point = { at: Date.parse(decidedAt), value: (bid + ask) / 2 };
    const next = [...(samples.get(name) ?? []), point].slice(-MAX_SAMPLES);
    samples.set(name, next);
    setPoints(next);
  }, [name, bid, ask, decidedAt]);
  return points;
}

/** The middle of bid and ask since a time, by minute. The present minute is added as this page sees it. */
export function usePrices(symbol: string, sinceMs: number): readonly Point[] {
  const seen = useSamples(symbol);
  const oldestMs = Date.parse(useToday()) - SHOWN_MS;
  const fromMs = Math.floor(Math.max(sinceMs, oldestMs) / MINUTE_MS) * MINUTE_MS;
  const query = { symbol, from: new Date(fromMs).toISOString() };
  const reading = useLive(
    ['prices', query],
    () => api.GET('/v1/operator/quotes/minutes', { params: { query } }),
    { refetchInterval: MINUTE_MS },
  );
  const { minutes = [], stepMinutes = 1 } = useAwaited(reading) ?? {};
  const recorded = minutes
    .flatMap(({ minute, bid, ask }) =>
      bid === null || ask === null
        ? []
        : [{ at: Date.parse(minute) + stepMinutes * MINUTE_MS, value: (Number(bid) + Number(ask)) / 2 }],
    )
    .filter(({ at }) => at >= sinceMs);
  const lastMs = recorded.at(-1)?.at ?? sinceMs;
  return [...recorded, ...seen.filter(({ at }) => at > lastMs)];
}
