import { setTimeout as sleep } from 'node:timers/promises';
import { listStopVenues, readVenueLoads } from '../../db/closes/admission';
import type { Pool } from '../../db/pool';
import { judgeAdmission } from '../../domain/closes/admission';
import type { CloseRequest } from '../../domain/closes/close';
import { createLimiter, type Limiter } from '../../platform/limiter';
import type { KeyLookups } from '../orders/key-lookups';
import { ProblemError, RETRY_AFTER_SECONDS } from '../responses';

/** This many requests of a line look for a place at once. */
const PARALLEL_ADMISSIONS = 3;
const LOOK_PAUSE_MS = 100;
/** Refused requests are asked to come back at this rate at least. All at once, they would take the time that the closes need. */
const MIN_RETRIES_PER_SECOND = 25;
const MAX_RETRY_AFTER_SECONDS = 20;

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
  length: number;
  admitted: number;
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
    const venues = await lookups(accountId, () => listStopVenues(pool, request));
    if (venues.length === 0) return accept();
    const line = this.#lineOf(venues);
    const before = { ...line };
    line.length += 1;
    try {
      while (performance.now() < endsAtMs) {
        const turn = await line.inTurn(() => this.#takeTurn(line, accountId, endsAtMs, accept));
        if (turn !== undefined) return await turn.accepting;
        await sleep(LOOK_PAUSE_MS);
      }
    } finally {
      line.length -= 1;
    }
    const perSecond = ((line.admitted - before.admitted) * 1_000) / maxWaitMs;
    const seconds = Math.floor(before.length / Math.max(2 * perSecond, MIN_RETRIES_PER_SECOND));
    throw refusal('too many closes are under way', seconds);
  }

  #lineOf(venues: readonly string[]): Line {
    const empty = {
      venues,
      inTurn: createLimiter(PARALLEL_ADMISSIONS),
      unstored: [],
      length: 0,
      admitted: 0,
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

function refusal(cause: string, furtherSeconds = 0): ProblemError {
  const seconds = Math.min(RETRY_AFTER_SECONDS + furtherSeconds, MAX_RETRY_AFTER_SECONDS);
  return new ProblemError('OVERLOADED', `${cause}, so the stop stays; send the same request again`, {
    headers: { 'Retry-After': String(seconds) },
  });
}
