import { useCallback, useEffect, useRef, useState, type ReactElement } from 'react';
import { api, type Answer } from '../api/api';
import { countsText, doEach, type Counts } from '../actions/do-each';
import { recordNotes } from '../api/notes';

/** Closes a day for one account after another, while its dialog is open. */

export const CLOSE_ALL = 'Close for all accounts';

const PATIENT = { timeoutMs: 60_000 };

/** Returns the `run` of an action, and the progress for its dialog. Each run reads anew which accounts are open. */
export function useClosing(
  day: string,
  readOpen: () => Promise<readonly string[]>,
): { readonly run: (reason: string) => Promise<Answer<number>>; readonly progress: ReactElement } {
  const [counts, setCounts] = useState<Counts>();
  const running = useRef<AbortController>(undefined);
  const stop = useCallback(() => {
    running.current?.abort();
    setCounts(undefined);
  }, []);
  const run = async (reason: string): Promise<Answer<number>> => {
    stop();
    // The note of a run that was stopped is outdated now.
    recordNotes([], { request: CLOSE_ALL, page: undefined });
    running.current = new AbortController();
    const { signal } = running.current;
    const onProgress = (next: Counts): void => {
      if (!signal.aborted) setCounts(next);
    };
    const close = (accountId: string): Promise<Answer<unknown>> => {
      const request = { params: { path: { accountId, day } }, body: { reason } };
      return api.POST('/v1/operator/days/{accountId}/{day}/close', request, PATIENT);
    };
    return doEach(await readOpen(), close, { nameOf: String, signal, onProgress });
  };
  return { run, progress: <Progress counts={counts} onLeave={stop} /> };
}

function Progress({
  counts,
  onLeave,
}: {
  readonly counts: Counts | undefined;
  readonly onLeave: () => void;
}): ReactElement | null {
  useEffect(() => onLeave, [onLeave]);
  if (counts === undefined) return null;
  return (
    <p>
      <progress className="wide" aria-label="Closed accounts" value={counts.done} max={counts.total} />
      {countsText(counts)}
    </p>
  );
}
