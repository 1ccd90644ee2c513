import { cancellationSignal, heartbeat } from '@temporalio/activity';
import type { ClosedPages } from '../src/contracts/maintenance';
import { findChoice } from '../src/db/closing-days/auto-close';
import { closeDueDays } from '../src/db/closing-days/close-due-days';
import { beginRun } from '../src/db/closing-days/due-closings';
import { findAutoClose } from '../src/db/closing-days/waits';
import { waitText } from '../src/domain/closing-days';
import { runNamed } from './failures';
import type { NightDependencies } from './nights';

export interface CloseDaysActivities {
  /** Returns the time of the database, or null if no day closes by itself. */
  readonly beginClosingDays: () => Promise<string | null>;
  readonly closeDueDays: (begunAt: string) => Promise<ClosedPages>;
  readonly findOpenDays: () => Promise<string[]>;
}

/** One call closes for this long, so that the history shows the progress. */
const CALL_MS = 10_000;

export function createCloseDaysActivities({ pool, tradingDayEnd }: NightDependencies): CloseDaysActivities {
  return {
    beginClosingDays: () =>
      runNamed('reading the choice', async () =>
        (await findChoice(pool)) === undefined ? null : beginRun(pool),
      ),
    closeDueDays: (begunAt) => {
      const untilMs = performance.now() + CALL_MS;
      return runNamed('closing days', () =>
        closeDueDays(pool, begunAt, { tradingDayEnd }, (soFar) => {
          heartbeat(soFar);
          return performance.now() < untilMs && !cancellationSignal().aborted;
        }),
      );
    },
    findOpenDays: () =>
      runNamed('finding what waits', async () => {
        const { waits = [] } = (await findAutoClose(pool, { tradingDayEnd })) ?? {};
        // A history keeps no ids of accounts.
        return waits.map(({ day, reason, accounts }) =>
          waitText({ day, reason: accounts ? `${reason} (accounts: ${accounts.count})` : reason }),
        );
      }),
  };
}
