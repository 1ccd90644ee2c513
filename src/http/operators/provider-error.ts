import * as oidc from 'openid-client';
import { refusesPerson, withoutSecrets, type Credential, type OAuthError } from '../../domain/oauth-errors';

/** A call has failed. The message is safe to show and log. There is no `cause`, because the library's errors contain tokens. */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';
  /** The provider's own words, for the log only. */
  readonly description: string;
  readonly refusesPerson: boolean;

  constructor(message: string, facts: Pick<ProviderError, 'description' | 'refusesPerson'>) {
    super(message);
    this.description = facts.description;
    this.refusesPerson = facts.refusesPerson;
  }
}

interface Call {
  /** All that the request has contained. */
  readonly secrets: readonly string[];
  readonly sent: Credential;
}

/** Translates an error of the library. */
export async function providerErrorOf(failure: unknown, call: Call): Promise<ProviderError> {
  const answer = await readAnswer(failure);
  return new ProviderError(describeFailure(failure, answer), {
    description: withoutSecrets(answer.description, call.secrets.flatMap(spellingsOf)),
    refusesPerson: refusesPerson(answer, call.sent),
  });
}

function spellingsOf(secret: string): string[] {
  const inForm = new URLSearchParams({ secret }).toString().slice('secret='.length);
  return [secret, inForm];
}

/** An OAuth error comes in a callback's query, in a body, or in the header `WWW-Authenticate`. */
async function readAnswer(failure: unknown): Promise<OAuthError> {
  if (failure instanceof oidc.AuthorizationResponseError) return answerOf(undefined, failure);
  if (failure instanceof oidc.ResponseBodyError) return answerOf(failure.status, failure);
  if (failure instanceof oidc.WWWAuthenticateChallengeError) {
    const challenge = failure.cause.find(({ parameters }) => parameters.error !== undefined);
    return challenge ? answerOf(failure.status, challenge.parameters) : readBody(failure.response);
  }
  const { cause } = failure as Error;
  return cause instanceof Response ? readBody(cause) : answerOf(undefined, undefined);
}

/** The call's time limit also ends this. */
async function readBody(response: Response): Promise<OAuthError> {
  return answerOf(response.status, await response.json().catch(() => undefined));
}

function answerOf(status: number | undefined, fields: unknown): OAuthError {
  const { error, error_description: description } = (fields ?? {}) as Record<string, unknown>;
  return {
    status,
    code: typeof error === 'string' ? error : '',
    description: typeof description === 'string' ? description : '',
  };
}

/** Uses only the library's own sentences, and codes such as `invalid_client`, 503 or `ECONNREFUSED`. */
function describeFailure(failure: unknown, answer: OAuthError): string {
  const { cause } = failure as { readonly cause?: { readonly code?: string | number } };
  const codes = [answer.code, answer.status, cause?.code].filter((code) =>
    /^([a-z_]{1,40}|\d{3})$/i.test(String(code ?? '')),
  );
  return (
    [...(failure instanceof oidc.ClientError ? [failure.message] : []), ...codes].join(', ') ||
    'no usable answer'
  );
}
