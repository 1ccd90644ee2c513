import { recordAnswerTime } from '../../db/closes/answer-times';
import type { Pool } from '../../db/pool';
import type { TimedAnswer } from '../../domain/execution';
import type { Lifecycle } from '../../platform/lifecycle';
import { startTask, type TaskParts } from './start-task';

/** Enough that a single quick or slow answer decides nothing. */
const KEPT_ANSWERS = 15;

/** Starts to store how long each venue takes for its answers. Returns the function that is told about them. */
export function watchAnswerTimes(
  lifecycle: Lifecycle,
  parts: TaskParts & { readonly pool: Pool },
): (venue: string, answer: TimedAnswer) => void {
  const latest = new Map<string, readonly TimedAnswer[]>();
  const changed = new Set<string>();
  startTask(lifecycle, parts, 'answer_times', async () => {
    for (const [venue, answers] of latest)
      if (changed.delete(venue)) await recordAnswerTime(parts.pool, venue, answers);
  });
  return (venue, answer) => {
    latest.set(venue, [...(latest.get(venue) ?? []), answer].slice(-KEPT_ANSWERS));
    changed.add(venue);
  };
}
