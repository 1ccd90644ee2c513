import { setTimeout as sleep } from 'node:timers/promises';
import { listStopVenues, readVenueLoads } from '../../db/closes/admission';
import type { Pool } from '../../db/pool';
import { inTransaction } from '../../db/transaction';
import { judgeAdmission } from '../../domain/closes/admission';
import type { CloseRequest } from '../../domain/closes/close';
import { createLimiter, type Limiter } from '../../platform/limiter';
import type { KeyLookups } from '../orders/key-lookups';
import { ProblemError, RETRY_AFTER_SECONDS } from '../responses';

const LOOK_PAUSE_MS = 100;
/** Refused requests are asked to come back at this rate at least. All at once, they would take the time that the closes need. */
const MIN_RETRIES_PER_SECOND = 8;
const MAX_RETRY_AFTER_SECONDS = 60;

export interface CloseQueueParts {
  readonly pool: Pool;
  readonly maxWaitMs: number;
  /** @throws {TemporalUnavailableError} */
  readonly checkTemporal: () => Promise<void>;
}

/** The requests that need places at the same venues. */
interface Line {
  readonly venues: readonly string[];
  readonly inTurn: Limiter;
  /** The account of each request that is being accepted. */
  readonly unstored: string[];
  admitted: number;
  /** The latest time at which a refused request was asked to come back. */
  lastRetryAtMs: number;
}

/** Lets the closes that take a stop away wait for a place. The places are counted in the database, for all processes. */
export class CloseQueue {
  readonly #parts: CloseQueueParts;
  readonly #lines = new Map<string, Line>();

  constructor(parts: CloseQueueParts) {
    this.#parts = parts;
  }

  /** Runs `accept` once the close may begin. @throws {ProblemError} OVERLOADED */
  async admit<T>(request: CloseRequest, lookups: KeyLookups, accept: () => Promise<T>): Promise<T> {
    const { pool, maxWaitMs } = this.#parts;
    const { accountId } = request;
    const endsAtMs = performance.now() + maxWaitMs;
    const venues = await lookups(accountId, () =>
      inTransaction(pool, (connection) => listStopVenues(connection, request), { readsByKey: true }),
    );
    if (venues.length === 0) return accept();
    const line = this.#lineOf(venues);
    const admittedBefore = line.admitted;
    while (performance.now() < endsAtMs) {
      const turn = await line.inTurn(() => this.#takeTurn(line, accountId, endsAtMs, accept));
      if (turn !== undefined) return turn.accepting;
      await sleep(LOOK_PAUSE_MS);
    }
    const perSecond = ((line.admitted - admittedBefore) * 1_000) / maxWaitMs;
    throw refusal('too many closes are under way', scheduleRetry(line, perSecond));
  }

  #lineOf(venues: readonly string[]): Line {
    const empty = {
      venues,
      inTurn: createLimiter(1),
      unstored: [],
      admitted: 0,
      lastRetryAtMs: 0,
    };
    const line = this.#lines.get(venues.join()) ?? empty;
    this.#lines.set(venues.join(), line);
    return line;
  }

  /** Returns undefined if the time is over, or the account has to let others pass. */
  async #takeTurn<T>(
    line: Line,
    accountId: string,
    endsAtMs: number,
    accept: () => Promise<T>,
  ): Promise<{ readonly accepting: Promise<T> } | undefined> {
    const { pool, checkTemporal } = this.#parts;
    const { venues, unstored } = line;
    while (performance.now() < endsAtMs) {
      const loads = await readVenueLoads(pool, accountId, venues);
      const own = unstored.filter((each) => each === accountId).length;
      const admission = judgeAdmission(loads, { all: unstored.length, own });
      if (admission === 'not booking') throw refusal('the reports of the venue are not being booked');
      if (admission === 'account full') return undefined;
      if (admission === 'free') {
        line.admitted += 1;
        unstored.push(accountId);
        const accepting = checkTemporal()
          .then(accept)
          .finally(() => unstored.splice(unstored.indexOf(accountId), 1));
        return { accepting };
      }
      await sleep(LOOK_PAUSE_MS);
    }
    return undefined;
  }
}

/** Gives a refused request the next free time to come back, in seconds from now. Retries then come at twice the pace of admissions. */
function scheduleRetry(line: Line, admittedPerSecond: number): number {
  const nowMs = performance.now();
  const gapMs = 1_000 / Math.max(2 * admittedPerSecond, MIN_RETRIES_PER_SECOND);
  const waitMs = Math.min(Math.max(line.lastRetryAtMs - nowMs, 0) + gapMs, MAX_RETRY_AFTER_SECONDS * 1_000);
  line.lastRetryAtMs = nowMs + waitMs;
  return Math.floor(waitMs / 1_000);
}

function refusal(cause: string, furtherSeconds = 0): ProblemError {
  const seconds = Math.min(RETRY_AFTER_SECONDS + furtherSeconds, MAX_RETRY_AFTER_SECONDS);
  return new ProblemError('OVERLOADED', `${cause}, so the stop stays; send the same request again`, {
    headers: { 'Retry-After': String(seconds) },
  });
}
