import { randomBytes } from 'node:crypto';
import { Router, type Request, type RequestHandler, type Response } from 'express';
import { deleteSession } from '../../db/operators/console-sessions';
import { deletePersonSession } from '../../db/operators/person-sessions';
import { LineBudget } from '../../platform/line-budget';
import { setHolder } from '../authentication';
import { cookieOf, forgetKey, hashOf, idOf, KEY_BYTES, SESSION_MS, acceptSession } from '../console-sessions';
import { CALLBACK_PATH, IdentityProvider, type Challenge } from './identity-provider';
import { PersonSessions, type SignOnDeps } from './person-sessions';
import { ProviderError } from './provider-error';
import { signOnPage } from './sign-on-page';

const SESSION = { name: 'tekil-person', path: '/', sameSite: 'strict', maxAge: SESSION_MS } as const;
/** A sign-on in progress. The callback comes from another site, and would lack a strict cookie. */
const ATTEMPT = { name: 'tekil-sign-on', path: '/sign-on', sameSite: 'lax', maxAge: 15 * 60_000 } as const;
/** After a sign-out or a refusal, the provider must ask who is there. */
const MUST_LOG_IN = { ...ATTEMPT, name: 'tekil-signed-out', maxAge: 365 * 86_400_000 } as const;
type Cookie = typeof SESSION | typeof ATTEMPT | typeof MUST_LOG_IN;

/** Short enough for a cookie. After the console's own address, no such text can lead to another site. */
const RETURN_PATH = /^\/(?![/\\])[!-~]{0,2000}$/;
const UNKNOWN_ATTEMPT = 'This sign-on was not begun in this browser, has expired, or was already used.';

type Outcome = { readonly address: string } | { readonly status: number; readonly message: string };

/** The routes and cookies with which people sign on to the console. */
export class SignOn {
  readonly #deps: SignOnDeps;
  readonly #provider: IdentityProvider;
  readonly #sessions: PersonSessions;
  readonly #lines = new LineBudget();

  constructor(deps: SignOnDeps) {
    this.#deps = deps;
    this.#provider = new IdentityProvider(deps.settings);
    this.#sessions = new PersonSessions(deps, this.#provider);
  }

  routes(pages: string, headers: Readonly<Record<string, string>>): Router {
    const answer = async (response: Response, to: string, step: Promise<Outcome>): Promise<void> => {
      const outcome = await step.catch((error: unknown) => this.#explain(error));
      response.set(headers).set('Cache-Control', 'no-store');
      const retryUrl = `${this.#deps.settings.consoleUrl}/sign-on?to=${encodeURIComponent(to)}`;
      if ('address' in outcome) response.status(303).location(outcome.address).end();
      else response.status(outcome.status).send(await signOnPage(pages, outcome.message, retryUrl));
    };
    return Router()
      .get('/sign-on', (request, response) => {
        const to = returnPathOf(request.query['to']);
        return answer(response, to, this.#begin(request, response, to));
      })
      .get(CALLBACK_PATH, (request, response) =>
        answer(response, attemptOf(request).to, this.#finish(request, response)),
      )
      .get('/sign-on/done', async (_request, response) => {
        response.set(headers).send(await signOnPage(pages, 'Close this tab to continue where you were.'));
      });
  }

  /** Gives a request without a key the rights of its person, and tells the page where to sign on. */
  readonly restore: RequestHandler = async (request, response, next) => {
    response.set('Tekil-Sign-On', `${this.#deps.settings.consoleUrl}/sign-on`);
    const id = request.headers.authorization === undefined ? idOf(request, SESSION.name) : undefined;
    const session = id === undefined ? undefined : await this.#sessions.find(id);
    if (id !== undefined && session !== undefined) {
      const { mayMoveMoney, isConfirmed } = session;
      acceptSession(request, response, id, session.endsAt);
      const person = { name: session.person.name, areFundsSuspended: mayMoveMoney && !isConfirmed };
      setHolder(response, { ...session, mayMoveMoney: mayMoveMoney && isConfirmed, person });
    }
    next();
  };

  async signOut(request: Request, response: Response): Promise<void> {
    const id = idOf(request, SESSION.name);
    if (id === undefined) return;
    await this.#sessions.end(id);
    this.#setCookie(response, SESSION, '');
    this.#setCookie(response, MUST_LOG_IN, '1');
  }

  /** The attempt waits in a cookie, so any console can take the callback, and strangers store nothing. */
  async #begin(request: Request, response: Response, to: string): Promise<Outcome> {
    const random = (): string => randomBytes(KEY_BYTES).toString('base64url');
    const [state, nonce, verifier] = [random(), random(), random()];
    // The callback can't see the cookies of the sessions that it replaces.
    const earlier = [idOf(request), idOf(request, SESSION.name)].map((id) => id && hashOf(id));
    const mustLogIn = cookieOf(request, MUST_LOG_IN.name) !== undefined;
    const { href } = await this.#provider.addressFor({ state, nonce, verifier }, mustLogIn);
    this.#setCookie(
      response,
      ATTEMPT,
      [
        state,
        nonce,
        verifier,
        ...[Buffer.from(to), ...earlier].map((part) => part?.toString('base64url')),
      ].join('.'),
    );
    return { address: href };
  }

  async #finish(request: Request, response: Response): Promise<Outcome> {
    const { consoleUrl } = this.#deps.settings;
    const { to, earlier, ...challenge } = attemptOf(request);
    if (challenge.verifier === '' || request.query['state'] !== challenge.state)
      return { status: 400, message: UNKNOWN_ATTEMPT };
    this.#setCookie(response, ATTEMPT, '');
    const begun = await this.#sessions.begin(new URL(request.url, consoleUrl).search, challenge);
    this.#setCookie(response, MUST_LOG_IN, 'refusal' in begun ? '1' : '');
    if ('refusal' in begun) return { status: 403, message: begun.refusal };
    for (const idHash of earlier) {
      await deleteSession(this.#deps.pool, idHash);
      await deletePersonSession(this.#deps.pool, idHash);
    }
    forgetKey(request, response);
    this.#setCookie(response, SESSION, begun.id.toString('base64url'));
    return { address: consoleUrl + to };
  }

  #explain(error: unknown): Outcome {
    if (this.#lines.take('failure')) this.#deps.logger.warn({ err: error }, 'a sign-on failed');
    return error instanceof ProviderError
      ? { status: 502, message: `The provider has not signed you on: ${error.message}.` }
      : { status: 503, message: "Your session could not be stored. The console's log says why." };
  }

  /** An empty value deletes the cookie. */
  #setCookie(response: Response, { name, maxAge, ...scope }: Cookie, value: string): void {
    const secure = this.#deps.settings.consoleUrl.startsWith('https:');
    response.cookie(name, value, { ...scope, httpOnly: true, secure, maxAge: value === '' ? 0 : maxAge });
  }
}

function attemptOf(request: Request): Challenge & { readonly to: string; readonly earlier: Buffer[] } {
  const [state = '', nonce = '', verifier = '', to = '', ...hashes] =
    cookieOf(request, ATTEMPT.name)?.split('.') ?? [];
  const earlier = hashes.slice(0, 2).map((hash) => Buffer.from(hash, 'base64url'));
  return { state, nonce, verifier, earlier, to: returnPathOf(Buffer.from(to, 'base64url').toString()) };
}

function returnPathOf(given: unknown): string {
  return typeof given === 'string' && RETURN_PATH.test(given) ? given : '/';
}
