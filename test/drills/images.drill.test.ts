import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { codeBlocks, documentationPages } from '../support/documentation';
import { describeWith } from '../support/outside';
import { waitFor } from '../support/wait-for';
import { COMP_IDS } from '../torture/venue/fix-session';
import { ComposeProject } from './compose-project';
import { Images } from './images';
import { openSandbox, quoted, type Sandbox } from './sandbox';

/** Builds both images, and runs the services of the Compose files from them, without Docker. */

const BUILD_TIMEOUT_MS = 3_600_000;
const [API, CONSOLE] = ['http://127.0.0.1:18080', 'http://127.0.0.1:18060'];
const PORTS = ['TEKIL_API_PORT=18080', 'TEKIL_CONSOLE_PORT=18060'];
const TERMS = { symbol: 'EURUSD', side: 'buy', quantity: '10' };
const MARKET = { type: 'market', timeInForce: 'gtc' };

let images: Images;
let sandbox: Sandbox;
let compose: ComposeProject;

const tekil = async (...words: string[]): Promise<string> =>
  (await compose.exec('order-api', ['node', 'dist/src/cli/main.js', ...words])).trim();

/** Calls a published port, as the user's machine does. */
async function call(url: string, key: string, body?: object): Promise<unknown> {
  const data = body === undefined ? [] : ['--json', JSON.stringify(body)];
  return JSON.parse(await sandbox.run(quoted('curl', '--silent', '--oauth2-bearer', key, ...data, url)));
}

async function followManualLinks(): Promise<Record<string, unknown>> {
  const program = `require('./test/repository/manual-links').followLinks('${CONSOLE}/docs/').then(JSON.stringify).then(console.log)`;
  const node = quoted(process.execPath, '--require', 'tsx/cjs', '--eval', program);
  return JSON.parse(await sandbox.run(`cd ${quoted(packageRoot())}; ${node}`)) as Record<string, unknown>;
}

const awaitAnswer = (url: string, key: string, expected: object) =>
  waitFor(`${url} to have ${JSON.stringify(expected)}`, async () => {
    expect(await call(url, key)).toMatchObject(expected);
    return true;
  });

describeWith(
  'root',
  'ip',
  'curl',
  'buildah',
  'debootstrap',
  'docker-compose',
)('the images', () => {
  beforeAll(async () => {
    images = new Images();
    await images.build();
  }, BUILD_TIMEOUT_MS);
  afterAll(() => images.remove());
  beforeEach(async () => {
    sandbox = await openSandbox();
  });
  afterEach(() => sandbox.close());

  test('docker-compose.yml gives a newcomer keys, an order that fills, and what the first bracket of the manual needs', async () => {
    compose = await ComposeProject.create(sandbox, images, ['docker-compose.yml'], PORTS);
    await compose.up();
    const welcome = compose.logs('bootstrap');
    const printed = (label: string): string =>
      new RegExp(`^  ${label} +(\\S+)$`, 'm').exec(welcome)?.[1] ?? '';
    expect([printed('API'), printed('Console')]).toEqual([API, CONSOLE]);
    const apiKey = printed('API key');
    await awaitAnswer(`${API}/v1/quotes/EURUSD`, apiKey, { bid: expect.any(String) as string });
    expect(await sandbox.run(/^curl -i[^]*?}'$/m.exec(welcome)![0])).toContain('201 Created');
    await awaitAnswer(`${API}/v1/positions/EURUSD`, apiKey, { quantity: '10' });

    const { text } = codeBlocks().find(({ place }) => place.startsWith('docs/order-groups.md'))!;
    const variables = ['TEKIL_URL=http://order-api:8080', `TEKIL_API_KEY=${apiKey}`];
    await compose.exec('console', ['env', ...variables, 'node', '--input-type=module', '--eval', text]);
    await awaitAnswer(`${API}/v1/order-groups`, apiKey, {
      groups: [{ status: 'OPEN', protectedQuantity: '100' }],
    });
    expect(await call(`${CONSOLE}/v1/operator/session`, printed('Sign in with'))).toMatchObject({
      mayMoveMoney: true,
    });
    expect(await sandbox.run(`curl --silent --fail ${CONSOLE}`)).toContain('<script');
    expect(await sandbox.run(`curl --silent --fail ${CONSOLE}/docs/settings`)).toContain('DATABASE_URL');
    const { files, broken } = await followManualLinks();
    expect(broken).toEqual([]);
    expect(files).toBeGreaterThan(documentationPages().length);
    const status = await compose.exec('order-api', ['sh', '-c', 'node dist/src/cli/main.js status || true']);
    expect(status).toMatch(/^ok +PostgreSQL/m);
    expect(status).not.toContain("connect as the database's owner");
    expect(await compose.exec('order-api', ['id', '-u'])).toBe('1000\n');

    const readBooks = () => Promise.all([tekil('api-key', 'list'), tekil('balances', 'list')]);
    const before = await readBooks();
    for (const name of ['postgres-owner', 'temporal-schema', 'temporal-indexes']) await compose.exec(name);
    expect(await compose.exec('bootstrap')).toContain('nothing was changed');
    expect(await readBooks()).toEqual(before);
  });

  test('docker-compose.fix.yml fills an order and closes a bracket over FIX, without samples, and the console shows the session', async () => {
    const folder = join(sandbox.folder, 'fix');
    mkdirSync(folder);
    const session = { host: '127.0.0.1', port: 9878, tls: false, reconnectSeconds: 1 };
    writeFileSync(
      join(folder, 'orders.json'),
      JSON.stringify({ ...session, senderCompId: COMP_IDS.client, targetCompId: COMP_IDS.venue }),
    );
    writeFileSync(
      join(folder, 'instruments.csv'),
      'symbol,baseCurrency,quoteCurrency,lotSize,tickSize,minQuantity,maxQuantity,stopOrders\nEURUSD,EUR,USD,1,0.00001,1,1000,stop\n',
    );
    const variables = [...PORTS, `TEKIL_FIX_FOLDER=${folder}`, 'QUOTE_SOURCE=udp'];
    compose = await ComposeProject.create(
      sandbox,
      images,
      ['docker-compose.yml', 'docker-compose.fix.yml'],
      variables,
    );
    // The test venue listens on 127.0.0.1, so it shares the adapter's network. The POST ends its bad habits.
    const beside = 'nsenter --net=/run/netns/fix-adapter';
    await sandbox.run(`
      (cd ${quoted(packageRoot())}; sleep infinity |
        ${beside} ${quoted(process.execPath)} --require tsx/cjs test/torture/venue/main.ts fix 0 9878 9879) > venue.log 2>&1 &
      ${beside} curl --silent --retry 8 --retry-connrefused --request POST http://127.0.0.1:9879`);
    await compose.up();
    expect([await tekil('api-key', 'list'), await tekil('balances', 'list', '--json')]).toEqual(['', '[]']);

    await compose.exec('fix-adapter', [
      'node',
      'dist/src/cli/main.js',
      'instruments',
      'import',
      '/etc/tekil/fix/instruments.csv',
    ]);
    const apiKey = await tekil('api-key', 'create', '--account', 'desk', '--operator', '--plan', 'unchecked');
    await awaitAnswer(`${CONSOLE}/v1/operator/fix-sessions`, apiKey, { sessions: [{ state: 'up' }] });
    await awaitAnswer(`${API}/v1/quotes/EURUSD`, apiKey, { bid: expect.any(String) as string });
    await call(`${API}/v1/orders`, apiKey, { clientOrderId: 'first', ...TERMS, ...MARKET });
    await awaitAnswer(`${API}/v1/orders/first`, apiKey, { status: 'FILLED' });
    const exits = { stopLoss: { stopPrice: '0.9' }, takeProfit: { limitPrice: '1.12' } };
    await call(`${API}/v1/order-groups`, apiKey, { groupId: 'g', ...TERMS, entry: MARKET, ...exits });
    await awaitAnswer(`${API}/v1/order-groups/g`, apiKey, { status: 'DONE', filledQuantity: '10' });
  });
});
