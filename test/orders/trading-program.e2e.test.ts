import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { OutcomeUnknownError, Tekil } from '../../src/client/tekil';
import { packageRoot } from '../../src/platform/package-root';
import { behaviourSettings } from '../../src/venues/simulated/venue-behaviour';
import { startServedVenue, type ServedVenue } from '../venues/served-venue';
import { startSystem, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { exampleProgram } from '../installation/installation';

const TIMEOUT_MS = 240_000;
const project = mkdtempSync(join(tmpdir(), 'tekil-program-'));

async function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> {
  const options = { cwd: project, env: { ...process.env, ...env }, timeout: TIMEOUT_MS };
  return (await promisify(execFile)(command, args, options)).stdout.trim();
}

beforeAll(async () => {
  writeFileSync(join(project, 'package.json'), '{}');
  const file = await run('node', [join(packageRoot(), 'scripts', 'pack-client.mjs'), project]);
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', file]);
}, TIMEOUT_MS);
afterAll(() => {
  rmSync(project, { recursive: true });
});

test('the client can be installed alone, with its types', async () => {
  expect(readdirSync(join(project, 'node_modules')).filter((name) => !name.startsWith('.'))).toEqual([
    'tekil-client',
  ]);
  expect(await run('node', ['-p', 'typeof require("tekil-client").Tekil'])).toBe('function');
  expect(readdirSync(join(project, 'node_modules', 'tekil-client', 'docs'))).toEqual(
    expect.arrayContaining(['backend.md', 'client.md', 'retries.md']),
  );
  writeFileSync(
    join(project, 'typed.mts'),
    `import { Tekil } from 'tekil-client';
     // @ts-expect-error prices are text
     export const ask: number | null = (await new Tekil().quote('EURUSD')).ask;`,
  );
  const compiler = join(packageRoot(), 'node_modules', 'typescript-7', 'bin', 'tsc');
  expect(await run('node', [compiler, '--noEmit', '--strict', '--module', 'nodenext', 'typed.mts'])).toBe('');
});

test('the package of Tekil has every file that its README links to', async () => {
  const packed = await run('npm', ['pack', '--dry-run', '--json', '--ignore-scripts', packageRoot()]);
  const links =
    readFileSync(join(packageRoot(), 'README.md'), 'utf8').match(/(?<=\]\()(?!http)[^)#]+/g) ?? [];
  expect(links).toContain('docs/client.md');
  expect(links.filter((path) => !packed.includes(`"${path}`))).toEqual([]);
});

// The first test starts the quote gate, which the others need.
describe('a trading program', () => {
  let system: TestSystem;
  let served: ServedVenue;
  let client: ApiClient;
  beforeAll(async () => {
    system = await startSystem({
      services: ['order-api', 'fill-bridge'],
      env: { ORDER_ACCEPT_WINDOW_MS: '240000' },
    });
    served = await startServedVenue(system.topics);
    client = await system.client();
  }, TIMEOUT_MS);
  afterAll(async () => {
    await served.stop();
    await system.stop();
  });

  test(
    'is never told that an order which waits for the quote gate does not exist',
    async () => {
      const tekil = new Tekil({ url: system.apiUrl, apiKey: client.apiKey, timeoutMs: TIMEOUT_MS });
      expect(await tekil.order('slow')).toBeUndefined();
      const order = {
        clientOrderId: 'slow',
        symbol: 'EURUSD',
        side: 'buy',
        quantity: '10',
        type: 'market',
        timeInForce: 'gtc',
      } as const;
      await waitFor('the order to wait for the gate', async () => {
        await expect(tekil.submit(order, { timeoutMs: 3_000 })).rejects.toThrow(OutcomeUnknownError);
        return (await client.request('GET', '/v1/orders/slow')).body.includes('waits for the quote gate');
      });
      await expect(tekil.order('slow', { timeoutMs: 500 })).rejects.toThrow(OutcomeUnknownError);
      const ended = tekil.waitForEnd('slow');
      await system.start('quote-health');
      // The gate may be asked before its first quote.
      expect(['FILLED', 'REFUSED']).toContain((await ended).status);
      await system.awaitGate('open');
    },
    TIMEOUT_MS,
  );

  test.each([
    ['filled in pieces', { pieces: 3 }, '120_000', /\nFILLED 10 at 1.08\nEURUSD 10 unrealised P&L -?\d/],
    ['rejected', { order: 'reject' }, '120_000', /\nREJECTED 0 /],
    ['never filled', { order: 'rest' }, '5_000', /\nCANCELLED 0 /],
  ])('from the README ends if its order is %s', async (_, behaviour, waitMs, expected) => {
    served.venue.behaviours = behaviourSettings.parse({ default: behaviour });
    const program = exampleProgram().replace('tekil/client', 'tekil-client').replace('30_000', waitMs);
    writeFileSync(join(project, 'trade.mjs'), program);
    const { apiKey } = await system.client();
    const output = await run('node', ['trade.mjs'], { TEKIL_URL: system.apiUrl, TEKIL_API_KEY: apiKey });
    expect(output).toMatch(/^bid 1\.\d{1,5}, ask 1\.\d{1,5}\n/);
    expect(output).toMatch(expected);
  });

  test('can be followed from the command line', async () => {
    const tekil = (line: string) =>
      run('node', [join(packageRoot(), 'dist/src/cli/main.js'), ...line.split(' ')], system.env);
    expect(await tekil('order show slow --summary')).toMatch(/^market +bid 1\.\d+, ask 1\.\d+$/m);
    expect(await tekil('order show slow --steps')).toMatch(/ s {2}Tekil +Publishing the order/m);
    const explained = await tekil(
      `trading explain --account ${client.accountId} --symbol EURUSD --side buy --json`,
    );
    expect(JSON.parse(explained)).toMatchObject({ side: 'buy', allowedQuantity: '100000000' });
    expect(JSON.parse(await tekil('order verify --repair --json'))).toEqual({
      orders: 4,
      differences: [],
      repaired: true,
    });
  });
});
