import * as oidc from 'openid-client';
import type { SignOnSettings } from '../../config/sign-on';
import type { Claims } from '../../domain/sign-on';

export const CALLBACK_PATH = '/sign-on/callback';
const DISCOVERY_TIMEOUT_SECONDS = 5;
/** Long, because a lost answer loses a rotating token. */
const CALL_TIMEOUT_SECONDS = 20;

/** The random values that tie the provider's answer to the browser that has asked for it. */
export type Challenge = Readonly<Record<'state' | 'nonce' | 'verifier', string>>;

type Tokens = oidc.TokenEndpointResponse & oidc.TokenEndpointResponseHelpers;

/** A call has failed. The message is safe to show and log. There is no `cause`, because the library's errors contain tokens. */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';
}

/** The firm's OpenID Connect provider. It isn't contacted until it is needed. All methods throw `ProviderError`. */
export class IdentityProvider {
  readonly #settings: SignOnSettings;
  #discovered: Promise<oidc.Configuration> | undefined;

  constructor(settings: SignOnSettings) {
    this.#settings = settings;
  }

  /** The address at which a browser signs on. */
  addressFor({ state, nonce, verifier }: Challenge, mustLogIn: boolean): Promise<URL> {
    const { consoleUrl, scopes, required } = this.#settings;
    return this.#call(async (server) =>
      oidc.buildAuthorizationUrl(server, {
        redirect_uri: consoleUrl + CALLBACK_PATH,
        scope: scopes,
        state,
        nonce,
        code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
        ...(required.acr.length > 0 ? { acr_values: required.acr.join(' ') } : {}),
        ...(mustLogIn ? { prompt: 'login' } : {}),
      }),
    );
  }

  /** Exchanges the code in the query of a callback. */
  redeem(query: string, { state, nonce, verifier }: Challenge): Promise<Tokens> {
    const callback = new URL(this.#settings.consoleUrl + CALLBACK_PATH + query);
    const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier };
    return this.#call((server) => oidc.authorizationCodeGrant(server, callback, checks));
  }

  /** Returns undefined if the provider no longer accepts the token. */
  refresh(token: string): Promise<Tokens | undefined> {
    return this.#call((server) =>
      oidc.refreshTokenGrant(server, token).catch((error: unknown) => {
        if (error instanceof oidc.ResponseBodyError && error.error === 'invalid_grant') return undefined;
        throw error;
      }),
    );
  }

  /** The claims of the ID token, and those of userinfo if it lacks the groups. A refresh may bring no ID token. */
  readClaims(tokens: Tokens, subject: string): Promise<Claims> {
    const claims: Claims = tokens.claims() ?? { sub: subject };
    return this.#call(async (server) =>
      this.#settings.groupsClaim in claims || server.serverMetadata().userinfo_endpoint === undefined
        ? claims
        : { ...(await oidc.fetchUserInfo(server, tokens.access_token, claims.sub)), ...claims },
    );
  }

  async #call<T>(work: (server: oidc.Configuration) => Promise<T>): Promise<T> {
    this.#discovered ??= this.#discover().catch((error: unknown) => {
      this.#discovered = undefined;
      throw error;
    });
    return this.#discovered.then(work).catch((error: unknown) => {
      throw new ProviderError(describeFailure(error));
    });
  }

  async #discover(): Promise<oidc.Configuration> {
    const { issuer, clientId, clientSecret } = this.#settings;
    const server = await oidc.discovery(new URL(issuer), clientId, clientSecret, undefined, {
      timeout: DISCOVERY_TIMEOUT_SECONDS,
      // The settings allow HTTP only on loopback.
      // eslint-disable-next-line @typescript-eslint/no-deprecated
      execute: issuer.startsWith('http:') ? [oidc.allowInsecureRequests] : [],
    });
    server.timeout = CALL_TIMEOUT_SECONDS;
    return server;
  }
}

/** Uses only the library's own sentences, and codes such as `invalid_client`, 503 or `ECONNREFUSED`. */
function describeFailure(failure: unknown): string {
  type Facts = Partial<Record<'error' | 'status' | 'code', string | number>>;
  const { error, status, cause } = failure as Facts & { readonly cause?: Facts };
  const codes = [error, status ?? cause?.status, cause?.code].filter((code) =>
    /^([a-z_]{1,40}|\d{3})$/i.test(String(code ?? '')),
  );
  return (
    [...(failure instanceof oidc.ClientError ? [failure.message] : []), ...codes].join(', ') ||
    'no usable answer'
  );
}
