import { useCallback, useEffect, useState, type ReactElement } from 'react';
import { api, type Answer } from '../api/api';
import { countsText, doEach, type Counts } from '../actions/do-each';
import type { Sender } from '../actions/sender';

/** Closes a day for one account after another, while its dialog is open. */

const PATIENT = { timeoutMs: 60_000 };

/** Returns the `run` of an action, and the progress for its dialog. Each run reads anew which accounts are open. */
export function useClosing(
  day: string,
  readOpen: () => Promise<readonly string[]>,
): {
  readonly run: (reason: string, form: FormData, sender: Sender) => Promise<Answer<number>>;
  readonly progress: ReactElement;
} {
  const [counts, setCounts] = useState<Counts>();
  const forget = useCallback(() => {
    setCounts(undefined);
  }, []);
  const run = async (reason: string, _: FormData, sender: Sender): Promise<Answer<number>> => {
    const { signal } = sender;
    const onProgress = (next: Counts): void => {
      if (!signal.aborted) setCounts(next);
    };
    const close = (accountId: string): Promise<Answer<unknown>> => {
      const request = { params: { path: { accountId, day } }, body: { reason } };
      return sender.send(api.POST('/v1/operator/days/{accountId}/{day}/close', request, PATIENT));
    };
    return doEach(await readOpen(), close, { nameOf: String, signal, onProgress });
  };
  return { run, progress: <Progress counts={counts} onLeave={forget} /> };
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
