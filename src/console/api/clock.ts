import { useSyncExternalStore } from 'react';
import type { TradingDayEnd } from '../../domain/deadlines';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../domain/trading-day';

/** The time of the server, and when it last answered. Everything that shows an age or an outage reads it here. */

const TICK_MS = 1_000;
/** The server names its time in whole seconds, and the answer takes a moment. */
const MIN_OFFSET_MS = 2_000;

let offsetMs = 0;
let answeredAtMs = Date.now();
let nowMs = Date.now();
let dayEnd: TradingDayEnd = { minuteOfDay: 0, timeZone: 'UTC' };
let today = '';
let timer: ReturnType<typeof setInterval> | undefined;
const listeners = new Set<() => void>();

function tick(): void {
  nowMs = Date.now() + offsetMs;
  today = tradingDayOf(nowMs, dayEnd);
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(tick, TICK_MS);
  return () => {
    listeners.delete(listener);
  };
}

/** The present time in ms. The component is rendered again every second. */
export function useNow(): number {
  return useSyncExternalStore(subscribe, () => nowMs);
}

/** The present time of the server in ms, accurate to a few seconds. */
export function serverTimeMs(): number {
  return Date.now() + offsetMs;
}

/** The present trading day. The component is only rendered again when it ends. */
export function useToday(): string {
  return useSyncExternalStore(subscribe, () => today);
}

/** The beginning and the end of a trading day, as the API expects them. */
export function boundsOf(day: string): { readonly from: string; readonly to: string } {
  const startOf = (each: string): string => new Date(startOfTradingDay(each, dayEnd)).toISOString();
  return { from: startOf(day), to: startOf(nextDay(day)) };
}

/** Takes the server's `TRADING_DAY_END`, which comes with the session, before any page is shown. */
export function recordDayEnd(end: TradingDayEnd): void {
  dayEnd = end;
  tick();
}

/** The server has answered something. */
export function recordAnswer(): void {
  answeredAtMs = Date.now();
}

/** Reads the clock of the server from an answer. */
export function recordTime(response: Response): void {
  recordAnswer();
  const date = Date.parse(response.headers.get('date') ?? '');
  if (Number.isNaN(date)) return;
  const difference = date - answeredAtMs;
  offsetMs = Math.abs(difference) > MIN_OFFSET_MS ? difference : 0;
}

/** How long the server has been silent, in ms. */
export function useSilence(): number {
  useNow();
  return Date.now() - answeredAtMs;
}

// A hidden page asks for nothing, so its silence says nothing about the server.
document.addEventListener('visibilitychange', () => {
  answeredAtMs = Date.now();
  tick();
});
