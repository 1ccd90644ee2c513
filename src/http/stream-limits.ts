import { tooManyAtOnce } from './request-limits';

/** The limits of one process. The streams of events and those of quotes are counted apart. */

const MAX_STREAMS = 2_000;
const MAX_STREAMS_OF_ACCOUNT = 1_000;
/** A client that doesn't read for this long is disconnected. */
export const MAX_STALL_MS = 10_000;
/** The client then connects again with its API key, which may have been revoked. */
export const MAX_STREAM_MS = 10 * 60_000;

/** @throws {ProblemError} RATE_LIMITED if there is no place for another stream of the account */
export function requirePlace(
  what: string,
  streams: ReadonlySet<{ readonly accountId: string | undefined }>,
  accountId: string | undefined,
): void {
  const own = [...streams].filter((stream) => stream.accountId === accountId);
  if (streams.size < MAX_STREAMS && own.length < MAX_STREAMS_OF_ACCOUNT) return;
  throw tooManyAtOnce(what, own.length);
}
