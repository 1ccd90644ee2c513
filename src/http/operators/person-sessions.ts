import { randomBytes } from 'node:crypto';
import type { SignOnSettings } from '../../config/sign-on';
import { admitPerson, revokeOtherRights } from '../../db/operators/people';
import {
  claimCheck,
  deletePersonSession,
  findPersonSession,
  finishCheck,
  replaceToken,
  storePersonSession,
  type PersonSession,
} from '../../db/operators/person-sessions';
import { inTransaction } from '../../db/transaction';
import { assert } from '../../domain/assert';
import { areSameRights, explainMissingProof, explainNoRights, nameIn, rightsOf } from '../../domain/sign-on';
import { pollUntil } from '../../platform/repeat';
import { hashOf, KEY_BYTES, NONCE_BYTES, seal, SESSION_MS, unseal } from '../console-sessions';
import type { ApiDeps } from '../dependencies';
import type { Challenge, IdentityProvider } from './identity-provider';
import { ProviderError } from './provider-error';

/** A halt takes at most this much longer while the provider is down. */
const CHECK_WAIT_MS = 3_000;
const POLL_INTERVAL_MS = 50;
const NO_REFRESH_TOKEN =
  'The provider has sent no refresh token. Allow them for this client, or add offline_access to OIDC_SCOPES.';

export interface SignOnDeps extends Pick<ApiDeps, 'pool' | 'logger' | 'metrics'> {
  readonly settings: SignOnSettings;
  readonly checkWaitMs?: number;
}

/**
 * The sessions of people, which last while the provider confirms them. Only the browser has the id of its session.
 *
 * A session outlives a failure of the provider, because the kill switch must not depend on it. It only loses the right to move money.
 */
export class PersonSessions {
  readonly #deps: SignOnDeps;
  readonly #provider: IdentityProvider;

  constructor(deps: SignOnDeps, provider: IdentityProvider) {
    this.#deps = deps;
    this.#provider = provider;
  }

  /** Begins a session for the person of a callback. @throws {ProviderError} */
  async begin(query: string, challenge: Challenge): Promise<{ id: Buffer } | { refusal: string }> {
    const { pool, logger, settings } = this.#deps;
    const tokens = await this.#provider.redeem(query, challenge);
    const [idToken, token] = [tokens.claims(), tokens.refresh_token];
    assert(idToken !== undefined, 'the nonce was found in an ID token');
    const claims = await this.#provider.readClaims(tokens, idToken.sub);
    const person = { issuer: settings.issuer, subject: claims.sub, name: nameIn(claims) };
    const refuse = (refusal: string): { refusal: string } => {
      logger.info({ person, refusal }, 'a person was refused');
      return { refusal };
    };
    const missingProof = explainMissingProof(idToken, settings);
    if (missingProof !== undefined) return refuse(missingProof);
    const rights = rightsOf(claims, settings);
    await revokeOtherRights(pool, person, rights);
    if (rights === undefined) return refuse(explainNoRights(claims, settings));
    if (token === undefined) return refuse(NO_REFRESH_TOKEN);
    const id = randomBytes(KEY_BYTES);
    await inTransaction(pool, async (connection) => {
      const keyId = await admitPerson(connection, person, rights);
      await storePersonSession(connection, hashOf(id), keyId, sealToken(id, token), SESSION_MS);
    });
    logger.info({ person, ...rights }, 'a person has signed on');
    return { id };
  }

  /** Finds a session, and starts its check if one is due. Requests at all consoles wait for the first seconds of a check. */
  async find(id: Buffer): Promise<PersonSession | undefined> {
    const { pool, logger, settings, checkWaitMs = CHECK_WAIT_MS } = this.#deps;
    let session = await findPersonSession(pool, hashOf(id), settings.issuer);
    if (session === undefined || session.isConfirmed) return session;
    const sealed = await claimCheck(pool, hashOf(id));
    if (sealed !== undefined) {
      this.#check(id, session, sealed).catch((error: unknown) => {
        logger.warn({ err: error }, 'storing the check of a session failed; will retry');
      });
    }
    const isWaitOver = async (): Promise<true | undefined> => {
      session = await findPersonSession(pool, hashOf(id), settings.issuer);
      return (session?.askingMs ?? Infinity) >= checkWaitMs || undefined;
    };
    await pollUntil(isWaitOver, { timeoutMs: checkWaitMs, intervalMs: POLL_INTERVAL_MS });
    return session;
  }

  end(id: Buffer): Promise<void> {
    return deletePersonSession(this.#deps.pool, hashOf(id));
  }

  async #check(id: Buffer, session: PersonSession, sealed: Buffer): Promise<void> {
    const { pool, logger, metrics } = this.#deps;
    const { person } = session;
    const outcome = await this.#ask(id, session, unsealToken(id, sealed)).catch((error: unknown) => {
      if (!(error instanceof ProviderError)) throw error;
      const facts = { person, fault: error.message, description: error.description };
      if (error.refusesPerson) {
        logger.info(facts, 'the provider has refused a person');
        return 'ended' as const;
      }
      logger.warn(facts, 'the provider could not confirm a session; will retry');
      return 'failed' as const;
    });
    metrics.signOnChecks.inc({ outcome });
    if (outcome !== 'ended') return finishCheck(pool, hashOf(id), outcome === 'confirmed');
    logger.info({ person }, 'the provider has ended a session');
    return this.end(id);
  }

  async #ask(id: Buffer, session: PersonSession, token: string): Promise<'confirmed' | 'ended'> {
    const { pool, settings } = this.#deps;
    const tokens = await this.#provider.refresh(token);
    // The old token may be spent, so the new one is stored before anything else can fail.
    await replaceToken(pool, hashOf(id), sealToken(id, tokens.refresh_token ?? token));
    const claims = await this.#provider.readClaims(tokens, session.person.subject);
    if (claims.sub !== session.person.subject) return 'ended';
    const rights = rightsOf(claims, settings);
    if (areSameRights(session, rights)) return 'confirmed';
    await revokeOtherRights(pool, session.person, rights);
    return 'ended';
  }
}

/** One id seals many tokens, so each needs a nonce of its own. */
function sealToken(id: Buffer, token: string): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  return Buffer.concat([nonce, seal(id, token, nonce)]);
}

function unsealToken(id: Buffer, sealed: Buffer): string {
  return unseal(id, sealed.subarray(NONCE_BYTES), sealed.subarray(0, NONCE_BYTES));
}
