import * as oidc from 'openid-client';
import type { SignOnSettings } from '../../config/sign-on';
import type { Credential } from '../../domain/oauth-errors';
import type { Claims } from '../../domain/sign-on';
import { providerErrorOf } from './provider-error';

export const CALLBACK_PATH = '/sign-on/callback';
const DISCOVERY_TIMEOUT_SECONDS = 5;
/** Long, because a lost answer loses a rotating token. */
const CALL_TIMEOUT_SECONDS = 20;

/** The random values that tie the provider's answer to the browser that has asked for it. */
export type Challenge = Readonly<Record<'state' | 'nonce' | 'verifier', string>>;

type Tokens = oidc.TokenEndpointResponse & oidc.TokenEndpointResponseHelpers;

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
    return this.#call('none', [], async (server) =>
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
    const secrets = [verifier, ...callback.searchParams.getAll('code')];
    return this.#call('grant', secrets, (server) => oidc.authorizationCodeGrant(server, callback, checks));
  }

  refresh(token: string): Promise<Tokens> {
    return this.#call('grant', [token], (server) => oidc.refreshTokenGrant(server, token));
  }

  /** The claims of the ID token, and those of userinfo if it lacks the groups. A refresh may bring no ID token. */
  readClaims(tokens: Tokens, subject: string): Promise<Claims> {
    const claims: Claims = tokens.claims() ?? { sub: subject };
    return this.#call('bearer', [tokens.access_token], async (server) =>
      this.#settings.groupsClaim in claims || server.serverMetadata().userinfo_endpoint === undefined
        ? claims
        : { ...(await oidc.fetchUserInfo(server, tokens.access_token, claims.sub)), ...claims },
    );
  }

  /** @param tokens the person's secrets that the call sends */
  async #call<T>(
    sent: Credential,
    tokens: readonly string[],
    work: (server: oidc.Configuration) => Promise<T>,
  ): Promise<T> {
    const secrets = [this.#settings.clientSecret, ...tokens];
    this.#discovered ??= this.#discover().catch(async (error: unknown) => {
      this.#discovered = undefined;
      throw await providerErrorOf(error, { secrets, sent: 'none' });
    });
    return work(await this.#discovered).catch(async (error: unknown) => {
      throw await providerErrorOf(error, { secrets, sent });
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
