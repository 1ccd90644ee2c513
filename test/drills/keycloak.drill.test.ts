import { createHmac } from 'node:crypto';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { CLIENT_SECRET, haltTrading, passTime, serveConsole, signOnEnvironment } from '../operators/sign-on';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/programs/chromium';
import { startHttpApi } from '../support/http-api';
import { freeTestPort } from '../support/ports';
import { startKeycloak } from './keycloak';

const PASSWORD = 'password-of-the-drill';
const CODE_SECRET = 'secret-of-the-codes1';

/** RFC 6238. */
function oneTimeCode(): string {
  const counter = Buffer.alloc(8);
  counter.writeUInt32BE(Math.floor(Date.now() / 30_000), 4);
  const digest = createHmac('sha1', CODE_SECRET).update(counter).digest();
  return String((digest.readUInt32BE(digest[19]! % 16) % 2 ** 31) % 1_000_000).padStart(6, '0');
}

const aUser = (name: string, ...credentials: object[]) => ({
  id: name,
  username: name,
  firstName: name,
  lastName: name,
  email: `${name}@firm.example`,
  enabled: true,
  groups: ['/desk'],
  credentials: [{ type: 'password', value: PASSWORD }, ...credentials],
});
const aMapper = (name: string, config = {}) => ({
  name,
  protocol: 'openid-connect',
  protocolMapper: `oidc-${name}-mapper`,
  config: { 'id.token.claim': 'true', ...config },
});
const aFlow = (alias: string, topLevel: boolean, ...steps: object[]) => ({
  alias,
  topLevel,
  providerId: 'basic-flow',
  authenticationExecutions: steps.map((step, priority) => ({ requirement: 'REQUIRED', priority, ...step })),
});

/** Set up as docs/sign-on.md says. It asks only those for a code who have one. */
const realmFor = (port: number) => ({
  realm: 'firm',
  enabled: true,
  revokeRefreshToken: true,
  groups: [{ name: 'desk' }],
  clients: [
    {
      clientId: 'tekil',
      secret: CLIENT_SECRET,
      redirectUris: [`http://127.0.0.1:${port}/sign-on/callback`],
      protocolMappers: [
        aMapper('group-membership', { 'claim.name': 'groups', 'full.path': 'true' }),
        aMapper('amr'),
      ],
    },
    { clientId: 'personnel', secret: PASSWORD, serviceAccountsEnabled: true },
  ],
  users: [
    aUser('careless'),
    aUser('dealer', {
      type: 'otp',
      secretData: JSON.stringify({ value: CODE_SECRET }),
      credentialData: JSON.stringify({
        subType: 'totp',
        digits: 6,
        period: 30,
        counter: 0,
        algorithm: 'HmacSHA1',
      }),
    }),
    {
      username: 'service-account-personnel',
      enabled: true,
      serviceAccountClientId: 'personnel',
      clientRoles: { 'realm-management': ['manage-users'] },
    },
  ],
  browserFlow: 'two factors',
  authenticationFlows: [
    aFlow(
      'two factors',
      true,
      { authenticator: 'auth-username-password-form', authenticatorConfig: 'pwd' },
      { flowAlias: 'code', authenticatorFlow: true, requirement: 'CONDITIONAL' },
    ),
    aFlow(
      'code',
      false,
      { authenticator: 'conditional-user-configured' },
      { authenticator: 'auth-otp-form', authenticatorConfig: 'otp' },
    ),
  ],
  authenticatorConfig: ['pwd', 'otp'].map((alias) => ({
    alias,
    config: { 'default.reference.value': alias, 'default.reference.maxAge': '43200' },
  })),
});

async function disable(issuer: string, user: string): Promise<void> {
  const body = new URLSearchParams({
    grant_type: 'client_credentials',
    client_id: 'personnel',
    client_secret: PASSWORD,
  });
  const granted = await fetch(`${issuer}/protocol/openid-connect/token`, { method: 'POST', body });
  const { access_token: token } = (await granted.json()) as { access_token: string };
  const changed = await fetch(`${issuer.replace('/realms', '/admin/realms')}/users/${user}`, {
    method: 'PUT',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ enabled: false }),
  });
  expect(changed.status).toBe(204);
}

const lifecycle = new Lifecycle(silentLogger());
afterAll(() => lifecycle.stop());

testWithBrowser(
  'a person signs on at Keycloak only with a one-time code, and only until they are disabled',
  async () => {
    const port = await freeTestPort();
    const issuer = await startKeycloak(lifecycle, realmFor(port));
    const env = { ...signOnEnvironment(issuer, port), OIDC_REQUIRED_AMR: 'otp' };
    const api = await startHttpApi();
    lifecycle.started('database', () => api.stop());
    const server = await serveConsole(api, env, port);
    lifecycle.started('console', () => server.close());
    const browser = await launchBrowser();
    lifecycle.started('browser', () => browser.close());
    const enterPassword = async (user: string) => {
      const page = await browser.newPage({ reducedMotion: 'reduce' });
      page.setDefaultTimeout(90_000);
      await page.goto(`${env.CONSOLE_URL}/orders`);
      await page.getByRole('link', { name: 'Use single sign-on' }).click();
      await page.locator('#username').fill(user);
      await page.locator('#password').fill(PASSWORD);
      await page.keyboard.press('Enter');
      return page;
    };
    await (await enterPassword('careless')).getByText('"amr" must have otp').waitFor();

    const page = await enterPassword('dealer');
    await page.locator('#otp').waitFor();
    await page.locator('#otp').fill(oneTimeCode());
    await page.keyboard.press('Enter');
    await haltTrading(page);
    await page.getByText('by dealer at').waitFor();
    const statusLater = async (): Promise<number> => {
      await passTime(api, '6 minutes');
      const headers = { 'x-tekil-console': '1' };
      return (await page.request.get(`${env.CONSOLE_URL}/v1/operator/session`, { headers })).status();
    };
    expect([await statusLater(), await statusLater()]).toEqual([200, 200]);
    expect((await api.deps.metrics.signOnChecks.get()).values).toEqual([
      { labels: { outcome: 'confirmed' }, value: 2 },
    ]);
    await disable(issuer, 'dealer');
    expect(await statusLater()).toBe(401);
    await page.getByText('You were signed out').waitFor();
  },
);
