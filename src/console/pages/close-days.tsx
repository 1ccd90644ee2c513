import { useCallback, useEffect, useRef, useState, type ReactElement } from 'react';
import { api, dataOf, messageOf, type Answer } from '../api';
import { quantityText } from '../figures';
import { recordNotes } from '../notes';
import { countText, namesText } from '../words';

/** Closes a day for one account after another, while its dialog is open. */

export const CLOSE_ALL = 'Close for all accounts';

const PATIENT = { timeoutMs: 60_000 };

type Counts = Readonly<Record<'total' | 'closed' | 'failed', number>>;

interface Closing {
  readonly day: string;
  readonly reason: string;
  readonly signal: AbortSignal;
  readonly onProgress: (counts: Counts) => void;
}

/** @throws {Error} unless all are closed */
async function closeEach(
  accountIds: readonly string[],
  { day, reason, signal, onProgress }: Closing,
): Promise<void> {
  const faults = new Map<string, string>();
  let closed = 0;
  const counts = (): Counts => ({ total: accountIds.length, closed, failed: faults.size });
  onProgress(counts());
  for (const accountId of accountIds) {
    if (signal.aborted)
      throw new Error(`stopped with ${countsText(counts())}. Run it again for the rest of ${day}.`);
    const request = { params: { path: { accountId, day } }, body: { reason } };
    try {
      await dataOf(api.POST('/v1/operator/days/{accountId}/{day}/close', request, PATIENT));
      closed += 1;
    } catch (error) {
      faults.set(accountId, messageOf(error));
    }
    onProgress(counts());
  }
  const [first] = faults;
  if (first === undefined) return;
  const others = faults.size === 1 ? '' : ` It also failed for ${namesText([...faults.keys()].slice(1))}.`;
  throw new Error(`it failed for ${first.join(': ')}.${others} Run it again for what is still open.`);
}

function countsText({ total, closed, failed }: Counts): string {
  const failures = failed === 0 ? '' : `, ${quantityText(String(failed))} failed`;
  return `${quantityText(String(closed))} of ${countText(total, 'account')} closed${failures}`;
}

/** Returns the `run` of an action, and the progress for its dialog. Each run reads anew which accounts are open. */
export function useClosing(
  day: string,
  readOpen: () => Promise<readonly string[]>,
): { readonly run: (reason: string) => Promise<Answer<undefined>>; readonly progress: ReactElement } {
  const [counts, setCounts] = useState<Counts>();
  const running = useRef<AbortController>(undefined);
  const stop = useCallback(() => {
    running.current?.abort();
    setCounts(undefined);
  }, []);
  const run = async (reason: string): Promise<Answer<undefined>> => {
    stop();
    // The note of a run that was stopped is outdated now.
    recordNotes([], { request: CLOSE_ALL, page: undefined });
    running.current = new AbortController();
    const { signal } = running.current;
    const onProgress = (next: Counts): void => {
      if (!signal.aborted) setCounts(next);
    };
    await closeEach(await readOpen(), { day, reason, signal, onProgress });
    return { data: undefined };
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
      <progress className="wide" aria-label="Closed accounts" value={counts.closed} max={counts.total} />
      {countsText(counts)}
    </p>
  );
}
