import { hash } from 'node:crypto';
import { clientReport, type DayReport } from '../../contracts/day-report';
import { allRows, rfc3339, type Queryable } from '../pool';

/** A restore can lose a report that a client has got. The digest in its audit entry shows if the new one says the same. */

/** Members that say when and in which order Tekil has booked something. Every recovery changes them. */
const BOOKING_MEMBERS: ReadonlySet<string> = new Set([
  'acceptedAt',
  'bookedAt',
  'recordedAt',
  'sequence',
  'lastSequence',
  'runningBalance',
]);

/** A trade's cause and P&L follow from its order and the other trades. Without them, the digests of earlier releases still match. */
export function digestOf(report: DayReport): string {
  const derived = {
    cause: undefined,
    groupId: undefined,
    realisedProfit: undefined,
    profitCurrency: undefined,
  };
  const trades = report.trades.map((trade) => ({ ...trade, ...derived }));
  return hash('sha256', sortedText({ ...clientReport(report), trades }), 'hex');
}

function sortedText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const parts = Array.isArray(value)
    ? value.map(sortedText)
    : Object.entries(value)
        .filter(([name, member]) => member !== undefined && !BOOKING_MEMBERS.has(name))
        .map(([name, member]) => `${name}:${sortedText(member)}`);
  return `[${parts.toSorted().join()}]`;
}

export function subjectOfDay({ accountId, day }: Pick<DayReport, 'accountId' | 'day'>): string {
  return `${day} of ${accountId}`;
}

/**
 * Returns a function that names in a report the lost ones of its day that differ, whether their closing was applied, was dismissed or still waits.
 * Of the schedule's closings, a recovery restores the audit entries instead. Releases up to 0.7.0 have published no digest, so theirs count as different.
 */
export async function findReplaced(
  queryable: Queryable,
  reports: readonly DayReport[],
): Promise<(report: DayReport, digest: string) => DayReport> {
  // No day is closed before it has begun, so the index of `done_at` skips earlier restores.
  const lost = await allRows<{ subject: string; digest: string | null; closedAt: string }>(queryable, {
    text: `
      select subject as "subject", digest as "digest", ${rfc3339('done_at')} as "closedAt" from (
        select entry ->> 'subject' as subject, entry -> 'input' ->> 'digest' as digest, done_at from lost_actions
        where done_at >= $1::timestamptz and action = 'close day' and entry ->> 'subject' = any ($2::text[])
        union
        select a.subject, input ->> 'digest', done_at
        from unnest($2::text[]) s (subject), lateral (select * from audit_log where subject = s.subject offset 0) a
        where action = 'close day') lost
      order by done_at`,
    values: [reports.map(({ from }) => from).toSorted()[0], reports.map(subjectOfDay)],
  });
  return (report, digest) => {
    const replaces = lost
      .filter((each) => each.subject === subjectOfDay(report) && each.digest !== digest)
      .map(({ closedAt }) => ({ day: report.day, closedAt }));
    return replaces.length === 0 ? report : { ...report, replaces };
  };
}
