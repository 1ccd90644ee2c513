import { cancellationSignal, heartbeat } from '@temporalio/activity';
import type { BookedPages, NightOutcome, OpenedNights } from '../src/contracts/maintenance';
import { findNightState } from '../src/db/nights/night-state';
import { openNights } from '../src/db/nights/nights';
import { findProgress } from '../src/db/nights/revisions';
import { bookPages } from '../src/db/nights/run-night';
import type { Pool } from '../src/db/pool';
import type { TradingDayEnd } from '../src/domain/deadlines';
import { runNamed } from './failures';

export interface NightDependencies {
  readonly pool: Pool;
  readonly tradingDayEnd: TradingDayEnd;
}

export interface NightActivities {
  readonly storeClosingPrices: () => Promise<OpenedNights>;
  readonly bookSwapsAndConversions: () => Promise<BookedPages>;
  readonly findWhatWaits: () => Promise<NightOutcome>;
}

/** One call books for this long, so that the history shows the progress. */
const CALL_MS = 10_000;

export function createNightActivities({ pool, tradingDayEnd }: NightDependencies): NightActivities {
  return {
    storeClosingPrices: () =>
      runNamed('storing closing prices', async () => ({
        days: await openNights(pool, { tradingDayEnd }),
        isDue: (await findProgress(pool)).bookedTo !== null,
      })),
    bookSwapsAndConversions: () => {
      const untilMs = performance.now() + CALL_MS;
      return runNamed('booking the night', () =>
        bookPages(pool, (soFar) => {
          heartbeat(soFar);
          return performance.now() < untilMs && !cancellationSignal().aborted;
        }),
      );
    },
    findWhatWaits: () =>
      runNamed('finding what waits', async () => {
        const { lastDay, obstacle, missingPrices } = await findNightState(pool, { tradingDayEnd });
        const prices = missingPrices.map(({ symbol, day }) => `${symbol} has no closing price on ${day}`);
        return { lastDay, waits: obstacle === null ? prices : [obstacle, ...prices] };
      }),
  };
}
