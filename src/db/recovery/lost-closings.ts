import { autoCloseChoice, type AutoCloseChoice } from '../../contracts/closing-days';
import type { PublishedAction } from '../../contracts/published';
import { findChoice, lockChoice, SCHEDULE_AUTHOR, storeChoice } from '../closing-days/auto-close';
import { firstRow, type Queryable } from '../pool';
import type { DayKey } from '../reconciliation/day-reports';
import { LostActionRefusedError } from './lost-actions';
import type { Setting } from './setting';

/** The schedule repeats its own lost closings. Only their audit entries are restored, whose digests show if a report has changed. */

/** It comes back with its first day, which says what the schedule has to repeat. */
export function autoClose({ after }: PublishedAction): Setting<AutoCloseChoice> {
  return {
    name: 'auto-close',
    values: new Map([['', autoCloseChoice.nullish().parse(after) ?? undefined]]),
    read: async (connection) => new Map([['', await lockChoice(connection)]]),
    write: (connection, changes, author) => storeChoice(connection, changes.get(''), author),
    restrict: (_, lost) => lost,
  };
}

/** Returns the closings that the schedule will repeat. If it has been turned off since, they are left to the operators. */
export async function scheduledClosingsIn(
  queryable: Queryable,
  entries: readonly PublishedAction[],
): Promise<PublishedAction[]> {
  const lostChoice = entries.findLast(({ action }) => action === 'set auto-close');
  const choice = lostChoice ? autoCloseChoice.safeParse(lostChoice.after).data : await findChoice(queryable);
  if (choice === undefined) return [];
  return entries.filter(
    ({ action, by, subject }) =>
      action === 'close day' && by === SCHEDULE_AUTHOR.by && subject.slice(0, 10) >= choice.firstDay,
  );
}

/** An operator's lost closing would otherwise swallow the earlier days, whose statements the client has got. */
export async function requireEarlierClosings(
  queryable: Queryable,
  { accountId, day }: DayKey,
): Promise<void> {
  const earlier = await firstRow<{ day: string }>(queryable, {
    text: `
      select (start + later)::text as "day"
      from auto_close, greatest(first_day, (select max(day) + 1 from day_reports where account_id = $1::text)) start,
           generate_series(0, $2::date - start - 1) later
      where first_day is not null and exists (
        select from audit_log where subject = (start + later)::text || ' of ' || $1::text and action = 'close day' offset 0)
      order by later limit 1`,
    values: [accountId, day],
  });
  if (earlier !== undefined)
    throw new LostActionRefusedError(
      `the schedule has to close ${earlier.day} again first; "tekil night show" says what that waits for`,
    );
}
