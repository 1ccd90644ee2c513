import { randomUUID } from 'node:crypto';
import type { Browser, Page } from 'playwright-core';
import { listActions } from '../../src/db/audit-log';
import { listApiKeys, revokeApiKey, rotateApiKey } from '../../src/db/operators/api-keys';
import { TESTER } from '../support/author';
import { launchBrowser } from '../support/programs/chromium';
import { send, startHttpApi, type HttpApi } from '../support/http-api';
import { describeWith } from '../support/outside';
import { freeTestPort } from '../support/ports';
import { aDeposit, publishAtOnce } from '../money/transfers';
import { waitFor } from '../support/wait-for';
import { CLIENT_SECRET, haltTrading, logIn, passTime, serveConsole, startProvider } from './sign-on';

let api: HttpApi;
let provider: Awaited<ReturnType<typeof startProvider>>;
let browser: Browser;
let page: Page;
let port: number;
let consoles: Awaited<ReturnType<typeof serveConsole>>[] = [];
const shown: string[] = [];
const sessionIds: string[] = [];

const TREASURER = { groups: ['desk', 'treasury'] };
const HALT = { accountId: 'acme', state: 'HALTED', reason: 'bad prices' };
const newDeposit = (accountId = 'acme') => aDeposit({ transferId: randomUUID(), accountId });
const keysOf = async (user: string) =>
  (await listApiKeys(api.pool)).filter(({ person }) => person?.subject === user);
const see = (text: string | RegExp) => page.getByText(text).first().waitFor();

/** Starts two consoles. Browsers return to the first. */
async function setup(env = {}, limits?: object): Promise<void> {
  consoles = await Promise.all(
    [port, 0].map((each) => serveConsole(api, { ...provider.env, ...env }, each, limits)),
  );
}

/** What the browser shows, and requests with the cookies that it has now. */
async function readBrowser() {
  const cookies = await page.context().cookies(provider.env.CONSOLE_URL);
  const cookie = cookies.map(({ name, value }) => `${name}=${value}`).join('; ');
  sessionIds.push(...cookies.map(({ value }) => value));
  const html = await page.content();
  shown.push(html);
  const call = async (method: string, path: string, body?: object, at = port) => {
    const headers = {
      cookie,
      'x-tekil-console': '1',
      'content-type': 'application/json',
      connection: 'close',
    };
    const answer = await send(at, method, `/v1/operator/${path}`, {
      headers,
      body: body === undefined ? '' : JSON.stringify(body),
    });
    shown.push(answer.body);
    return answer;
  };
  const status = async (at = port) => (await call('GET', 'session', undefined, at)).status;
  return { html, cookie, call, status };
}

/** Signs on in a browser without cookies. It ends on a page that sends no requests. */
async function signOn(user: string, claims: Record<string, unknown> | null) {
  await provider.state({ people: { [user]: claims }, nextUser: user });
  await page.context().clearCookies();
  await page.goto('/sign-on?to=/sign-on/done');
  return readBrowser();
}

async function expectRefusal(why: string): Promise<void> {
  expect(await page.getByRole('alert').textContent()).toContain(why);
  await page.getByRole('link', { name: 'Try again' }).waitFor();
  expect(await (await readBrowser()).status()).toBe(401);
}

describeWith('chromium')('sign-on', () => {
  beforeAll(async () => {
    port = await freeTestPort();
    [api, provider, browser] = await Promise.all([startHttpApi(), startProvider(port), launchBrowser()]);
    page = await (
      await browser.newContext({ baseURL: provider.env.CONSOLE_URL, reducedMotion: 'reduce' })
    ).newPage();
    await api.client('acme');
    await publishAtOnce(api.pool);
  });
  afterEach(async () => {
    await page.goto('/sign-on/done');
    await page.context().clearCookies();
    await Promise.all(consoles.splice(0).map((each) => each.close()));
    const { secrets } = await provider.state({ fault: 'none', refusal: null, refreshes: 0 });
    const { rows } = await api.pool.query(`
      select t::text from person_sessions t union all select t::text from api_keys t union all select t::text from audit_log t`);
    const kept = JSON.stringify([rows, api.log, shown]);
    const forms = [CLIENT_SECRET, ...secrets, ...sessionIds].flatMap((secret) => [
      secret,
      Buffer.from(secret).toString('hex'),
      Buffer.from(secret, 'base64url').toString('hex'),
    ]);
    expect(forms.filter((form) => kept.includes(form))).toEqual([]);
  });
  afterAll(() => Promise.all([browser.close(), provider.stop(), api.stop()]));

  test('begins at one console and ends at another, and a halt names the person', async () => {
    await setup();
    const name = 'Dealer@<img src=x>';
    const claims = { groups: ['desk'], preferred_username: name };
    await signOn('s1', claims);
    await signOn('s1', claims);
    await page.context().clearCookies();
    await page.goto(`http://127.0.0.1:${consoles[1]!.port}/sign-on?to=/orders`);
    await logIn(page, 's1');
    expect(page.url()).toBe(`${provider.env.CONSOLE_URL}/orders`);
    await haltTrading(page);
    await see(/“bad prices” by dealer at/);
    expect(await page.getByRole('button', { name: 'Sign out' }).getAttribute('title')).toBe(name);
    const [key] = await keysOf('s1');
    expect(await listActions(api.pool, 9)).toMatchObject([
      { action: 'change trading rule', by: `api-key:${key!.keyId}` },
      { action: 'admit person', after: { name, subject: 's1', scope: 'operator', mayMoveMoney: false } },
    ]);
    const observer = await api.client('reader', 'observer');
    expect((await observer.get('/v1/operator/api-keys')).body).toContain(name);
  });

  test('is repeated in a second tab to stay signed in, and asks who is there after a sign-out', async () => {
    await setup();
    const first = await signOn('late-shift', TREASURER);
    expect((await first.call('POST', 'session')).status).toBe(403);
    await passTime(api, '11 hours 55 minutes');
    await page.goto('/orders');
    const comeBack = () => page.evaluate('window.dispatchEvent(new Event("visibilitychange"))');
    const follow = async (name: string) => {
      const link = page.getByRole('link', { name });
      await waitFor(name, () => comeBack().then(() => link.isVisible()));
      const [tab] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
      await tab.getByText('Close this tab').waitFor();
      await tab.close();
      await waitFor('the new session', () => comeBack().then(() => link.isHidden()));
    };
    await follow('Stay signed in');
    expect(await first.status()).toBe(401);
    await passTime(api, '12 hours');
    await follow('Use single sign-on');
    const last = await readBrowser();
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.waitForURL('/');
    await page.getByRole('link', { name: 'Use single sign-on' }).click();
    await page.getByLabel('User').waitFor();
    expect([await first.status(), await last.status()]).toEqual([401, 401]);
    expect((await keysOf('late-shift'))[0]!.expiresAt!.getTime()).toBeLessThanOrEqual(Date.now());
  });

  test('lets an observer only read, and gives no key to anybody else', async () => {
    await setup();
    const observer = await signOn('auditor', { groups: 'audit' });
    expect((await observer.call('GET', 'trading-rules')).status).toBe(200);
    expect((await observer.call('PATCH', 'trading-rules', HALT)).status).toBe(403);
    for (const groups of [['treasury'], []]) {
      await signOn('outsider', { groups });
      await expectRefusal('You are in no group');
    }
    await signOn('outsider', { ...TREASURER, refreshes: false });
    await expectRefusal('no refresh token');
    expect(await keysOf('outsider')).toEqual([]);
  });

  test('finds groups in userinfo, and advises roles if there are too many', async () => {
    await setup();
    expect(await (await signOn('few', { userinfo: TREASURER })).status()).toBe(200);
    await signOn('many', { _claim_names: { groups: 'a' }, _claim_sources: { a: { JWT: 'none' } } });
    await expectRefusal('Use app roles');
  });

  test('can require a second factor, which a refresh need not show again', async () => {
    await setup({ OIDC_REQUIRED_AMR: 'otp,mfa', OIDC_REQUIRED_ACR: 'gold,<b>' });
    for (const login of [{ amr: ['pwd'] }, {}]) {
      await signOn('careful', { ...TREASURER, login });
      await expectRefusal('"amr" must have otp or mfa');
    }
    await signOn('careful', { ...TREASURER, login: { amr: ['otp'] } });
    await expectRefusal('"acr" must have gold or <b>');
    const person = await signOn('careful', { ...TREASURER, login: { amr: ['pwd', 'otp'], acr: 'gold' } });
    await passTime(api, '6 minutes');
    expect((await person.call('POST', 'transfers', newDeposit())).status).toBe(201);
  });

  test('refuses a callback with an error, with another state, without its cookie, or a second time', async () => {
    await setup();
    await signOn('nobody', null);
    await expectRefusal('access_denied');
    expect(JSON.stringify(api.log)).toContain('not assigned to this application');
    await provider.state({ people: { twice: TREASURER } });
    await page.getByRole('link', { name: 'Try again' }).click();
    await page.getByLabel('User').waitFor();
    const attempt = await page.context().cookies(`${provider.env.CONSOLE_URL}/sign-on`);
    const [callback] = await Promise.all([page.waitForRequest(/callback\?code/), logIn(page, 'twice')]);
    await page.context().clearCookies();
    await page.goto(callback.url());
    await expectRefusal('not begun in this browser');
    await page.context().addCookies(attempt);
    await page.goto(callback.url().replace('state=', 'state=x'));
    await expectRefusal('not begun in this browser');
    await page.goto(callback.url());
    await expectRefusal('invalid_grant');
  });

  test('returns only to the console', async () => {
    await setup();
    await signOn('guided', TREASURER);
    const { host } = new URL(provider.env.OIDC_ISSUER);
    for (const prefix of ['http://', '//', '/\\', '@', '/\t/']) {
      const answer = await page.request.get('/sign-on', { params: { to: `${prefix}${host}/readyz` } });
      expect(answer.url()).toBe(`${provider.env.CONSOLE_URL}/`);
    }
  });

  test('keeps one person through a new name and new rights, and tells namesakes apart', async () => {
    await setup();
    const before = await signOn('s2', { groups: ['desk'], preferred_username: 'acme' });
    const adjustment = {
      id: 'a',
      accountId: 'acme',
      symbol: 'EURUSD',
      kind: 'TRANSFER',
      quantity: '6',
      price: '1',
      reason: 'moved',
    };
    expect((await before.call('POST', 'adjustments', adjustment)).status).toBe(200);
    const after = await signOn('s2', { ...TREASURER, preferred_username: 'renamed' });
    const book = ['POST', 'adjustments/a/book', { reason: 'checked' }] as const;
    expect(await before.status()).toBe(401);
    expect((await after.call(...book)).body).toContain('somebody else has to book');
    const colleague = await signOn('s3', { ...TREASURER, preferred_username: 'acme' });
    expect((await colleague.call(...book)).status).toBe(200);
    const keys = [...(await keysOf('s2')), ...(await keysOf('s3'))];
    expect(keys.map(({ accountId }) => accountId)).toEqual(['acme-2', 'acme-2', 'acme-3']);
  });

  test.each([
    ['is disabled', null],
    ['has lost a right', { groups: ['desk'] }],
    ['has left all groups', {}],
  ])('ends before any request of somebody who %s', async (user, claims) => {
    await setup();
    const leaver = await signOn(user, TREASURER);
    await provider.state({ people: { [user]: claims } });
    await passTime(api, '1 hour');
    const deposit = newDeposit();
    const reads = Array.from({ length: 5 }, () => leaver.call('GET', 'trading-rules'));
    const answers = await Promise.all([leaver.call('POST', 'transfers', deposit), ...reads]);
    expect(answers.map(({ status }) => status)).toEqual(Array(6).fill(401));
    expect(
      (await api.pool.query('select from transfers where transfer_id = $1', [deposit.transferId])).rowCount,
    ).toBe(0);
  });

  test.each([
    ['/token', 400, 'interaction_required', 401],
    ['/token', 400, 'invalid_request', 401],
    ['/me', 401, 'invalid_token', 401],
    ['/token', 403, 'access_denied', 200],
  ])('after %s has answered %i %s, lifting a halt gets %i', async (path, status, error, expected) => {
    await setup();
    const person = await signOn('doubtful', { userinfo: TREASURER });
    const description = `refresh token: ${error}`;
    await provider.state({ refusal: { path, status, body: { error, error_description: description } } });
    await passTime(api, '11 hours');
    expect((await person.call('PATCH', 'trading-rules', { ...HALT, state: 'ACTIVE' })).status).toBe(expected);
    expect(JSON.stringify(api.log)).toContain(description);
  });

  test('needs neither the keys of the provider, nor its answer for a sign-out', async () => {
    await setup({}, {});
    await provider.state({ refusal: { path: '/jwks', status: 503, body: {} } });
    const person = await signOn('going-home', TREASURER);
    expect(await person.status()).toBe(200);
    await provider.state({ fault: 'hangs' });
    await passTime(api, '6 minutes');
    await person.call('DELETE', 'session');
    expect(await person.status()).toBe(401);
  });

  test.each(['hangs', 'answers 503', 'refuses the secret', 'fails at userinfo'] as const)(
    'allows a halt and no transfer while the provider %s',
    async (fault) => {
      await setup({}, fault === 'hangs' ? {} : undefined);
      const person = await signOn('on-duty', { userinfo: TREASURER });
      const { signOnChecks } = api.deps.metrics;
      signOnChecks.reset();
      await provider.state({ fault });
      await passTime(api, '6 minutes');
      expect((await person.call('PATCH', 'trading-rules', HALT)).status).toBe(200);
      const refused = await person.call('POST', 'transfers', newDeposit());
      expect([refused.status, refused.body]).toEqual([
        403,
        expect.stringContaining("provider can't confirm"),
      ]);
      // Both were answered during or after a single check.
      expect((await signOnChecks.get()).values).toEqual(
        fault === 'hangs' ? [] : [{ labels: { outcome: 'failed' }, value: 1 }],
      );
      await provider.state({ fault: 'none' });
      if (fault !== 'hangs') await passTime(api, '30 seconds');
      await waitFor(
        'a transfer',
        async () => (await person.call('POST', 'transfers', newDeposit())).status === 201,
      );
    },
  );

  test('refreshes a rotating token once for twenty requests at two consoles', async () => {
    await setup();
    const person = await signOn('busy', TREASURER);
    for (const [minutes, refreshes] of [
      [1, 0],
      [5, 1],
      [5, 2],
    ]) {
      await passTime(api, `${minutes} minutes`);
      const requests = Array.from({ length: 20 }, (_, index) => person.status(consoles[index % 2]!.port));
      expect(await Promise.all(requests)).toEqual(Array(20).fill(200));
      expect(await provider.state()).toMatchObject({ refreshes });
    }
  });

  test('gives a person no secret and no account for money, and ends with the key', async () => {
    await setup();
    const person = await signOn('cashier', TREASURER);
    const { keyId } = (await keysOf('cashier'))[0]!;
    await expect(rotateApiKey(api.pool, keyId, 1, TESTER)).rejects.toThrow('no secret to rotate');
    expect(
      (await person.call('POST', 'api-keys', { accountId: 'spare', scope: 'observer', reason: 'later' }))
        .status,
    ).toBe(403);
    expect((await person.call('POST', 'transfers', newDeposit('cashier'))).body).toContain('does not exist');
    expect(
      (await person.call('POST', 'api-keys', { accountId: 'cashier', scope: 'trade', reason: 'a client' }))
        .body,
    ).toContain('belongs to a person');
    const headers = { cookie: person.cookie, connection: 'close' };
    expect((await send(port, 'GET', '/v1/operator/session', { headers })).status).toBe(403);
    consoles.push(
      await serveConsole(api, { ...provider.env, OIDC_ISSUER: `${provider.env.OIDC_ISSUER}/other` }),
    );
    expect([await person.status(), await person.status(consoles[2]!.port)]).toEqual([200, 401]);
    await revokeApiKey(api.pool, keyId, TESTER);
    expect(await person.status()).toBe(401);
  });
});
