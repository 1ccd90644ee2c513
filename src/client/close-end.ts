import { sleep } from './connection';
import type { Schemas } from './operations';
import { named, OutcomeUnknownError, type Answered } from './outcome';

export type CloseAnswer = Answered<'close', Schemas['PositionClose']>;

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 1_000;

/**
 * Repeats a close until it has ended, or the time is over. An accepted close goes on whatever a later request meets, such as a revoked
 * key. So it is then returned as it was last seen.
 */
export async function repeatUntilEnd(
  send: (timeoutMs: number) => Promise<Answered<'data', Schemas['PositionClose']>>,
  timeoutMs: number,
): Promise<CloseAnswer> {
  const endsAtMs = performance.now() + timeoutMs;
  const leftMs = (): number => endsAtMs - performance.now();
  let answer = await send(timeoutMs);
  // A server that was slow to answer is asked less often.
  let pauseMs = Math.min(Math.max(timeoutMs - leftMs(), FIRST_PAUSE_MS), MAX_PAUSE_MS);
  while (answer.data?.status === 'OPEN' && leftMs() > pauseMs) {
    await sleep(pauseMs);
    pauseMs = Math.min(pauseMs * 2, MAX_PAUSE_MS);
    const next = await send(Math.max(leftMs(), 1)).catch((error: unknown) => {
      if (error instanceof OutcomeUnknownError) return undefined;
      throw error;
    });
    if (next?.data === undefined) break;
    answer = next;
  }
  return named('close', answer);
}
