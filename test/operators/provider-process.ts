import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';

/** oidc-provider as a process. A test reads and changes its state at `/state`. */

export interface ProviderState {
  /** The claims of people by their subject. Null for somebody who is disabled. */
  people: Record<string, Record<string, unknown> | null>;
  fault: 'none' | 'hangs' | 'answers 503' | 'refuses the secret' | 'fails at userinfo';
  /** An answer that another provider, or a proxy, gives at one path. */
  refusal: { path: string; status: number; body: object } | null;
  /** Who logs in next, without the form. */
  nextUser: string | null;
  refreshes: number;
  /** Each code and token that was issued. */
  secrets: string[];
}

const state: ProviderState = {
  people: {},
  fault: 'none',
  refusal: null,
  nextUser: null,
  refreshes: 0,
  secrets: [],
};
const { ADMIN_PORT: port = '', CALLBACK: callback = '', SECRET: secret = '' } = process.env;

async function createProvider() {
  const { Provider } = await import('oidc-provider');
  const provider = new Provider(`http://localhost:${port}`, {
    clients: [
      {
        client_id: 'tekil',
        client_secret: secret,
        redirect_uris: [callback],
        grant_types: ['authorization_code', 'refresh_token'],
        token_endpoint_auth_method: 'client_secret_post',
      },
    ],
    acrValues: ['gold'],
    claims: { openid: ['sub', 'amr', 'acr'], profile: ['preferred_username', 'groups'], email: ['email'] },
    conformIdTokenClaims: false,
    features: { devInteractions: { enabled: false } },
    pkce: { required: () => true },
    rotateRefreshToken: true,
    expiresWithSession: () => false,
    issueRefreshToken: (_context, _client, { accountId }) =>
      state.people[accountId!]?.['refreshes'] !== false,
    findAccount(_context, sub, token) {
      const person = state.people[sub];
      if (person == null) return undefined;
      // Like Keycloak, it forgets how somebody has signed on.
      if (token?.kind === 'RefreshToken') Object.assign(token, { amr: undefined });
      return { accountId: sub, claims: (use) => ({ sub, ...person, ...(person[use] as object) }) };
    },
    async loadExistingGrant({ oidc }) {
      const grant = new oidc.provider.Grant({ clientId: 'tekil', accountId: oidc.session!.accountId });
      grant.addOIDCScope('openid profile email');
      await grant.save();
      return grant;
    },
  });
  provider.on('authorization_code.saved', ({ jti }) => state.secrets.push(jti));
  provider.on('grant.success', ({ body, oidc }) => {
    if (oidc.params?.['grant_type'] === 'refresh_token') state.refreshes += 1;
    for (const [name, value] of Object.entries(body as object))
      if (name.endsWith('_token') && typeof value === 'string') state.secrets.push(value);
  });
  return provider;
}

const created = createProvider();
const hanging: (() => void)[] = [];

async function answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const provider = await created;
  const { pathname } = new URL(request.url!, provider.issuer);
  const send = (status: number, type: string, text: string) =>
    response.writeHead(status, { 'content-type': type }).end(text);
  if (pathname === '/readyz') return response.end();
  if (pathname === '/state') {
    const change = (await json(request)) as Partial<ProviderState>;
    Object.assign(state, change, { people: { ...state.people, ...change.people } });
    if (state.fault !== 'hangs') for (const resume of hanging.splice(0)) resume();
    return response.end(JSON.stringify(state));
  }
  if (state.fault === 'hangs') await new Promise<void>((resolve) => hanging.push(resolve));
  if (state.fault === 'answers 503' || (state.fault === 'fails at userinfo' && pathname === '/me'))
    return send(503, 'text/plain', 'down');
  if (state.fault === 'refuses the secret')
    return send(
      401,
      'application/json',
      JSON.stringify({ error: 'invalid_client', error_description: secret }),
    );
  return serveProtocol(request, response);
}

async function serveProtocol(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
  const provider = await created;
  const { pathname, searchParams } = new URL(request.url!, provider.issuer);
  if (state.refusal?.path === pathname)
    return response
      .writeHead(state.refusal.status, { 'content-type': 'application/json' })
      .end(JSON.stringify(state.refusal.body));
  if (!pathname.startsWith('/interaction/')) return provider.callback()(request, response);
  const accountId = searchParams.get('user') ?? state.nextUser;
  state.nextUser = null;
  if (accountId === null)
    return response
      .setHeader('content-type', 'text/html')
      .end('<form><input name="user" aria-label="User"></form>');
  const person = state.people[accountId];
  const result =
    person == null
      ? { error: 'access_denied', error_description: 'not assigned to this application' }
      : { login: { accountId, ...(person['login'] as object) } };
  return provider.interactionFinished(request, response, result);
}

createServer((request, response) => void answer(request, response)).listen(Number(port), '127.0.0.1');
