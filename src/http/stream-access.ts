import { setTimeout as sleep } from 'node:timers/promises';
import type { RequestHandler, Response } from 'express';
import { listLapsed, type Access } from '../db/operators/lapsed-access';
import type { Queryable } from '../db/pool';
import { batched } from '../platform/limiter';
import type { Logger } from '../platform/logger';
import { whenEnded } from '../platform/request-end';
import { holderOf, MAX_SHARED_LOOKUPS } from './authentication';
import { sessionHashOf } from './console-sessions';
import type { ApiDeps } from './dependencies';
import type { Operations } from './operation';
import { ProblemError } from './responses';
import { hasPath } from './router';

/** A stream must end within two seconds, also if a check is slow. */
const CHECK_PAUSE_MS = 1_000;

interface Stream extends Access {
  readonly response: Response;
}

/** Lets each operation that answers with a stream last only as long as its key and its session. */
export function watchStreams(
  { keyPool, logger }: ApiDeps,
  subjects: readonly Operations<never>[],
): RequestHandler {
  const access = new StreamAccess(keyPool, logger);
  const streams = subjects
    .flatMap((each) => Object.values(each))
    .filter(({ answer }) => answer.isStream === true);
  return async ({ method, path }, response, next) => {
    if (method === 'GET' && streams.some((each) => hasPath(each, path))) await access.watch(response);
    next();
  };
}

/** Cuts off the streams whose key or session has ended. One query checks all streams of the process. */
class StreamAccess {
  readonly #queryable: Queryable;
  readonly #logger: Logger;
  readonly #streams = new Set<Stream>();
  readonly #hasLapsed = batched(async (streams: readonly Stream[]) => {
    const lapsed = new Set(await listLapsed(this.#queryable, streams));
    return streams.map((stream) => lapsed.has(stream));
  }, MAX_SHARED_LOOKUPS);
  #isChecking = false;

  constructor(queryable: Queryable, logger: Logger) {
    this.#queryable = queryable;
    this.#logger = logger;
  }

  /**
   * Watches a response until it ends. The cache of keys must not let a stream back in that was just cut off.
   * @throws {ProblemError} UNAUTHENTICATED
   */
  async watch(response: Response): Promise<void> {
    const stream = { keyId: holderOf(response).keyId, sessionHash: sessionHashOf(response), response };
    if ((await this.#hasLapsed(stream)) === true) {
      const detail = 'the API key or the session has just ended';
      throw new ProblemError('UNAUTHENTICATED', detail, { headers: { 'WWW-Authenticate': 'Bearer' } });
    }
    this.#streams.add(stream);
    whenEnded(response, () => this.#streams.delete(stream));
    if (!this.#isChecking) void this.#checkWhileOpen();
  }

  async #checkWhileOpen(): Promise<void> {
    this.#isChecking = true;
    while (this.#streams.size > 0) {
      await sleep(CHECK_PAUSE_MS, undefined, { ref: false });
      if (this.#streams.size === 0) break;
      try {
        for (const { response } of await listLapsed(this.#queryable, [...this.#streams])) cutOff(response);
      } catch (error) {
        // Nobody can revoke a key without the database, and prices don't need it.
        this.#logger.warn({ err: error }, 'checking the keys of open streams failed; will retry');
      }
    }
    this.#isChecking = false;
  }
}

/** A browser reports a broken connection as an error. But `end` would go on sending what a slow client hasn't read yet. */
function cutOff(response: Response): void {
  if (response.headersSent && response.writableLength === 0) response.end();
  else response.destroy();
}
