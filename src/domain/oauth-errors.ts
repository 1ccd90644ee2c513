/** An error answer of the sign-on provider, or of a proxy in front of it. A text that it lacks is empty. */
export interface OAuthError {
  readonly status: number | undefined;
  readonly code: string;
  readonly description: string;
}

/** What a request has sent of a person: a code or a refresh token, an access token, or nothing. */
export type Credential = 'grant' | 'bearer' | 'none';

/** These codes can only mean a person, or that person's token. */
const PERSONAL_CODES: ReadonlySet<string> = new Set([
  'invalid_grant',
  'interaction_required',
  'login_required',
  'consent_required',
  'account_selection_required',
  'mfa_required',
]);

/** A proxy's login, a timeout and a rate limit say nothing about a person, whatever their body has. */
const IMPERSONAL_STATUSES: ReadonlySet<number> = new Set([407, 408, 429]);

function mayBePersonal(status = 0): boolean {
  return status >= 400 && status < 500 && !IMPERSONAL_STATUSES.has(status);
}

/** True if the answer to a refresh or to userinfo refuses the person. Any other fault would end everybody's session at once. */
export function refusesPerson({ status, code, description }: OAuthError, sent: Credential): boolean {
  if (sent === 'none' || !mayBePersonal(status)) return false;
  if (PERSONAL_CODES.has(code)) return true;
  const namesToken = /refresh.token/i.test(description);
  // A gateway that misses a token of its own answers like this, too.
  if (code === 'invalid_token') return sent === 'bearer' || namesToken;
  // Proxies and the client's own login use the next two codes as well, with 401 or 403.
  if (status !== 400) return false;
  if (code === 'access_denied') return true;
  // Dex refuses a token like this. Other providers describe what is wrong with the request.
  return code === 'invalid_request' && (description === '' || namesToken);
}

const MAX_DESCRIPTION_LENGTH = 500;
/** Longer than a word, and than the UUID of a trace. */
const TOKEN_LIKE = /[\w+=~%-]{40,}/g;
const REDACTED = '[redacted]';

/** Makes a description fit for the log. A provider may quote the request in it. */
export function withoutSecrets(description: string, secrets: readonly string[]): string {
  const longestFirst = secrets.filter((each) => each !== '').toSorted((a, b) => b.length - a.length);
  return longestFirst
    .reduce((text, secret) => text.replaceAll(secret, REDACTED), description)
    .replaceAll(TOKEN_LIKE, REDACTED)
    .slice(0, MAX_DESCRIPTION_LENGTH)
    .replaceAll(/\p{C}+/gu, ' ');
}
