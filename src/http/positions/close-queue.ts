import { setTimeout as sleep } from 'node:timers/promises';
import { listStopVenues, readVenueLoads } from '../../db/closes/admission';
import type { Pool } from '../../db/pool';
import { inTransaction } from '../../db/transaction';
import { judgeAdmission } from '../../domain/closes/admission';
import type { CloseRequest } from '../../domain/closes/close';
import { scheduleRetry } from '../../domain/retry-after';
import { createLimiter, type Limiter } from '../../platform/limiter';
import type { KeyLookups } from '../orders/key-lookups';
import { ProblemError, retryAfterHeader } from '../responses';

const LOOK_PAUSE_MS = 100;
/** Refused closes come back at twice the pace of admissions, so that no place stays empty. */
const RETRIES_PER_ADMISSION = 2;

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

  /**
   * Runs `accept` once the close may begin.
   * @param withoutStop runs instead if the close takes no stop away
   * @throws {ProblemError} OVERLOADED
   */
  async admit<T>(
    request: CloseRequest,
    lookups: KeyLookups,
    accept: () => Promise<T>,
    withoutStop = accept,
  ): Promise<T> {
    const { pool, maxWaitMs } = this.#parts;
    const { accountId } = request;
    const endsAtMs = performance.now() + maxWaitMs;
    const venues = await lookups(accountId, () =>
      inTransaction(pool, (connection) => listStopVenues(connection, request), { readsByKey: true }),
    );
    if (venues.length === 0) return withoutStop();
    const line = this.#lineOf(venues);
    const admittedBefore = line.admitted;
    let isAtOwnLimit = false;
    while (performance.now() < endsAtMs) {
      const turn = await line.inTurn(() => this.#takeTurn(line, accountId, endsAtMs, accept));
      if (typeof turn === 'object') return turn.accepting;
      isAtOwnLimit ||= turn === 'account full';
      await sleep(LOOK_PAUSE_MS);
    }
    const perSecond = (RETRIES_PER_ADMISSION * (line.admitted - admittedBefore) * 1_000) / maxWaitMs;
    const nowMs = performance.now();
    const { waitMs, bookedMs } = scheduleRetry(line.lastRetryAtMs - nowMs, perSecond, Math.random());
    // An account's own limit must not make others wait longer.
    if (!isAtOwnLimit) line.lastRetryAtMs = nowMs + bookedMs;
    throw refusal('too many closes are under way', waitMs);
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

  /** With `account full`, the account has to let others pass. */
  async #takeTurn<T>(
    line: Line,
    accountId: string,
    endsAtMs: number,
    accept: () => Promise<T>,
  ): Promise<{ readonly accepting: Promise<T> } | 'account full' | 'late'> {
    const { pool, checkTemporal } = this.#parts;
    const { venues, unstored } = line;
    while (performance.now() < endsAtMs) {
      const loads = await readVenueLoads(pool, accountId, venues);
      const own = unstored.filter((each) => each === accountId).length;
      const admission = judgeAdmission(loads, { all: unstored.length, own });
      if (admission === 'not booking') throw refusal('the reports of the venue are not being booked');
      if (admission === 'account full') return admission;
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
    return 'late';
  }
}

function refusal(cause: string, waitMs = 0): ProblemError {
  return new ProblemError('OVERLOADED', `${cause}, so the stop stays; send the same request again`, {
    headers: retryAfterHeader(waitMs),
  });
}
