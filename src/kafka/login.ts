/** kafkajs limits each request of a login, but waits forever for a token. All requests to that broker would wait with it. */
import type { OauthbearerProviderResponse, SASLOptions } from 'kafkajs';
import { settleWithin } from '../platform/deadline';
import { LoginTimeoutError } from './errors';

/** Time after which a token is requested again. */
const TOKEN_PATIENCE_MS = 5_000;
const MAX_TOKEN_CALLS = 6;

/** Returns the same login with a time limit. It requests no token after `signal` has fired. */
export function limitLogin(login: SASLOptions, signal: AbortSignal): SASLOptions {
  if (login.mechanism !== 'oauthbearer') return login;
  return { ...login, oauthBearerProvider: () => requestToken(login.oauthBearerProvider, signal) };
}

/** The first answer to any of the calls counts, so a provider that is always slow works, too. */
async function requestToken(
  provide: () => Promise<OauthbearerProviderResponse>,
  signal: AbortSignal,
): Promise<OauthbearerProviderResponse> {
  const calls: Promise<OauthbearerProviderResponse>[] = [];
  while (calls.length < MAX_TOKEN_CALLS) {
    signal.throwIfAborted();
    calls.push(provide());
    const token = await settleWithin(Promise.race(calls), TOKEN_PATIENCE_MS, () => 'late' as const);
    if (token !== 'late') return token;
  }
  throw new LoginTimeoutError(
    `the login to Kafka got no token within ${MAX_TOKEN_CALLS * TOKEN_PATIENCE_MS} ms; check the token's provider`,
  );
}
