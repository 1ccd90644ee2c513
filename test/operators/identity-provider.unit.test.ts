import { createServer, type ServerResponse } from 'node:http';
import { text } from 'node:stream/consumers';
import { IdentityProvider } from '../../src/http/operators/identity-provider';
import { serve } from '../../src/platform/http-server';

type Call = 'discovery' | 'code' | 'refresh' | 'userinfo';
type Fault = (response: ServerResponse, request: string) => void;

const CALLS: Call[] = ['discovery', 'code', 'refresh', 'userinfo'];
const PATHS = {
  discovery: '/.well-known/openid-configuration',
  code: '/token',
  refresh: '/token',
  userinfo: '/me',
};
const JSON_TYPE = { 'content-type': 'application/json' };

const answering =
  (status: number, body: unknown, headers = {}): Fault =>
  (response) => {
    response.writeHead(status, { ...JSON_TYPE, ...headers }).end(JSON.stringify(body));
  };

/** The time limits of the calls, which only a test ends. */
let limit: AbortController;
beforeEach(() => {
  jest.spyOn(AbortSignal, 'timeout').mockImplementation(() => {
    limit = new AbortController();
    return limit.signal;
  });
});
afterEach(() => jest.restoreAllMocks());

/** Returns the error of a call to a scripted provider. Each secret contains `hush`. */
async function errorOf(call: Call, fault: Fault): Promise<unknown> {
  const script = createServer((request, response) => {
    const metadata = { issuer, token_endpoint: `${issuer}/token`, userinfo_endpoint: `${issuer}/me` };
    const usual = request.url === '/token' ? { access_token: 'hush-access', token_type: 'Bearer' } : metadata;
    const answer = request.url === PATHS[call] ? fault : answering(200, usual);
    void text(request).then((body) => {
      answer(response, request.headers.authorization ?? body);
    });
  });
  const server = await serve(script, { host: '127.0.0.1', port: 0 }, 0);
  const issuer: string = `http://127.0.0.1:${server.port}`;
  const provider = new IdentityProvider({
    issuer,
    consoleUrl: issuer,
    clientId: 'tekil',
    clientSecret: 'hush~a/b',
    scopes: 'openid',
    groupsClaim: 'groups',
    groups: { observer: [], operator: [], funds: [] },
    required: { amr: [], acr: [] },
  });
  const calling =
    call === 'code'
      ? provider.redeem('?code=hush-code&state=s', { state: 's', nonce: 'n', verifier: 'hush-verifier' })
      : provider.refresh('hush-refresh').then((tokens) => provider.readClaims(tokens, 'subject'));
  const outcome = await calling.catch((error: unknown) => error);
  await server.close();
  return outcome;
}

test.each([
  [400, 'invalid_grant', undefined],
  [403, 'invalid_grant', undefined],
  [400, 'interaction_required', 'a policy asks for a second factor'],
  [400, 'login_required', undefined],
  [400, 'consent_required', undefined],
  [400, 'account_selection_required', undefined],
  [403, 'mfa_required', undefined],
  [400, 'access_denied', 'not assigned'],
  [400, 'invalid_request', 'this Refresh token is unknown'],
  [400, 'invalid_request', undefined],
])('a refresh that gets %i %s (%s) refuses the person', async (status, error, description) => {
  const fault = answering(status, { error, error_description: description });
  expect(await errorOf('refresh', fault)).toMatchObject({ refusesPerson: true });
});

test.each([
  [400, 'invalid_client', undefined],
  [401, 'invalid_client', undefined],
  [400, 'unauthorized_client', undefined],
  [400, 'unsupported_grant_type', undefined],
  [400, 'invalid_scope', undefined],
  [400, 'invalid_request', 'the client has sent no secret'],
  [400, 'temporarily_unavailable', undefined],
  [400, 'server_error', undefined],
  [401, 'access_denied', undefined],
  [403, 'access_denied', 'blocked by the proxy'],
  [403, 'Forbidden', 7],
  [407, 'login_required', undefined],
  [429, 'invalid_grant', undefined],
  [500, 'invalid_request', undefined],
  [503, 'invalid_grant', undefined],
])('a refresh that gets %i %s (%s) says nothing about the person', async (status, error, description) => {
  const fault = answering(status, { error, error_description: description });
  expect(await errorOf('refresh', fault)).toMatchObject({ refusesPerson: false });
});

test.each<[Call, string, object | null, boolean]>([
  ['userinfo', 'Bearer error="invalid_token"', null, true],
  ['userinfo', 'Bearer error="insufficient_scope"', null, false],
  ['userinfo', 'Basic realm="proxy"', null, false],
  ['refresh', 'Basic realm="firm"', { error: 'invalid_grant' }, true],
  ['refresh', 'Basic realm="firm"', { error: 'invalid_client' }, false],
  ['refresh', 'Bearer realm="gateway", error="invalid_token"', null, false],
  ['refresh', 'Bearer error="invalid_token", error_description="the refresh token is old"', null, true],
  ['discovery', 'Basic realm="proxy"', { error: 'login_required' }, false],
])(
  '%s with the challenge %s and the body %j refuses the person: %s',
  async (call, challenge, body, refusesPerson) => {
    const fault = answering(401, body, { 'www-authenticate': challenge });
    expect(await errorOf(call, fault)).toMatchObject({ refusesPerson });
  },
);

const timeOut = (): void => {
  limit.abort(new DOMException('too late', 'TimeoutError'));
};

describe.each(CALLS)('the call for %s', (call) => {
  test.each<[string, Fault]>([
    ['gets no answer', timeOut],
    [
      'gets half an answer',
      (response) => response.writeHead(503, JSON_TYPE).write('{', () => setTimeout(timeOut, 20)),
    ],
    ['loses its connection', (response) => response.destroy()],
    ["gets a proxy's page", (response) => response.writeHead(403).end('<h1>access_denied</h1>')],
    ["is sent to a proxy's login", answering(302, null, { location: '/login' })],
  ])('fails without refusing the person if it %s', async (_, fault) => {
    expect(await errorOf(call, fault)).toMatchObject({ name: 'ProviderError', refusesPerson: false });
  });

  test("keeps the provider's description for the log, without secrets", async () => {
    const error = await errorOf(call, (response, request) => {
      const quoted = [request, decodeURIComponent(request), 'hush'.repeat(10), 'more '.repeat(200)];
      answering(400, { error: 'bad', error_description: `why\r\nnot: ${quoted.join(' ')}` })(
        response,
        request,
      );
    });
    expect(error).toMatchObject({
      message: expect.stringMatching(/bad, 400$/) as string,
      description: expect.stringMatching(/^why not: .{1,500}$/) as string,
    });
    expect(JSON.stringify(error)).not.toContain('hush');
  });
});
