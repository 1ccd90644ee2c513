import { useQueryClient, type QueryClient } from '@tanstack/react-query';
import { useEffect } from 'react';
import { allEvents } from './api';

/** What an event of an order may change; the first part of the keys of the queries. */
const CHANGING = new Set([
  ...['orders', 'order', 'order count', 'events', 'steps', 'positions', 'position', 'fills'],
  'mass cancels',
]);
/** However many events arrive, the pages are read again this often at most. */
const MIN_INTERVAL_MS = 1_000;
const RETRY_MS = 10_000;

/**
 * Reads the page again as soon as something happens to an order. Hidden pages don't listen: a browser has few connections for
 * each server.
 */
export function useLiveUpdates(): void {
  const client = useQueryClient();
  useEffect(() => {
    let stopping = new AbortController();
    const change = (): void => {
      stopping.abort();
      if (document.hidden) return;
      stopping = new AbortController();
      void listen(client, stopping.signal);
    };
    change();
    document.addEventListener('visibilitychange', change);
    return () => {
      document.removeEventListener('visibilitychange', change);
      stopping.abort();
    };
  }, [client]);
}

/** Never rejects. The key may be refused for a while, until somebody signs in again. */
async function listen(client: QueryClient, signal: AbortSignal): Promise<void> {
  let isPlanned = false;
  const refresh = (): void => {
    isPlanned = false;
    void client.invalidateQueries({ predicate: ({ queryKey }) => CHANGING.has(String(queryKey[0])) });
  };
  while (!signal.aborted) {
    try {
      const events = allEvents(signal)[Symbol.asyncIterator]();
      while ((await events.next()).done !== true) {
        if (!isPlanned) setTimeout(refresh, MIN_INTERVAL_MS);
        isPlanned = true;
      }
    } catch {
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}
