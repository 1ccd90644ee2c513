import { recordAnswerTime } from '../../db/closes/answer-times';
import type { TimedAnswer } from '../../domain/execution';
import { perLifecycle } from '../../platform/lifecycle';
import { defineTask } from './task';

/** Enough that a single quick or slow answer decides nothing. */
const KEPT_ANSWERS = 15;

/** The latest answers of each venue, and the venues that have new ones. */
export const answersOf = perLifecycle(() => {
  const latest = new Map<string, readonly TimedAnswer[]>();
  const changed = new Set<string>();
  const note = (venue: string, answer: TimedAnswer): void => {
    latest.set(venue, [...(latest.get(venue) ?? []), answer].slice(-KEPT_ANSWERS));
    changed.add(venue);
  };
  return { latest, changed, note };
});

export const answerTimes = defineTask({
  process: 'fill-bridge at once',
  work: 'record how long venues take to answer',
  pauseMs: 1_000,
  maxPauseMs: 8_000,
  alert: 'ticket',
  run: async (parts) => {
    const { latest, changed } = answersOf(parts);
    for (const [venue, answers] of latest)
      if (changed.delete(venue)) await recordAnswerTime(parts.pool, venue, answers);
  },
});
