import { lengthText } from './length-text';
import { namesOf } from './names-of';
import { lastDayOf } from './trading-day';

/** Days that close by themselves, in the console and on the command line. */

interface Choice {
  readonly afterMinutes: number;
  readonly awaits: readonly string[];
  readonly firstDay: string;
}

interface Wait {
  readonly day: string;
  readonly reason: string;
  readonly accounts?: { readonly count: number; readonly first: readonly string[] } | undefined;
}

/** The reason of a day that only needs its turn. */
export const THE_SCHEDULE = 'the schedule close-days, which runs every five minutes';

export function choiceText(choice: Choice | undefined): string {
  if (choice === undefined) return 'no day closes by itself';
  const { afterMinutes, awaits, firstDay } = choice;
  const when = afterMinutes === 0 ? 'at' : `${lengthText(afterMinutes * 60_000)} after`;
  const awaited = awaits.length === 0 ? '' : `, once its trades at ${awaits.join(', ')} are in a statement`;
  return `from ${firstDay} on, each day closes ${when} its end${awaited}`;
}

/** Such as `2026-03-13 of acme, birch waits for 1 open break`. */
export function waitText({ day, reason, accounts }: Wait): string {
  const whose = accounts ? ` of ${namesOf(accounts.first, accounts.first.length, accounts.count)}` : '';
  return `${day}${whose} waits for ${reason}`;
}

/** The month whose statement becomes final when `day` is closed. Closing a day also closes those that were skipped before it. */
export function finalMonth(day: string, previousDay: string | undefined): string | undefined {
  const month = day.slice(0, 7);
  if (day === lastDayOf(month)) return month;
  const before = previousDay?.slice(0, 7) ?? month;
  return before < month && previousDay !== lastDayOf(before) ? before : undefined;
}
