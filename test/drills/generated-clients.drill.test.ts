import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { provide } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import {
  JAVA_GENERATOR_JAR,
  javaClientLibraries,
  javaGenerator,
  pythonGenerator,
} from '../support/programs/client-generators';
import { anEvent } from '../support/execution-events';
import { testWith } from '../support/outside';
import { startSystem, SYMBOL, type TestSystem } from '../support/system';

const DOCUMENT = join(packageRoot(), 'docs', 'openapi.json');
const PROGRAMS = join(__dirname, 'generated-clients');
/** Java's optimising compiler costs more than it gains in so short a run. */
const JAVA_TOOL_OPTIONS = '-XX:TieredStopAtLevel=1';

const folder = mkdtempSync(join(tmpdir(), 'tekil-clients-'));
let system: TestSystem;
beforeAll(async () => {
  system = await startSystem({ services: ['quote-health', 'order-api', 'fill-bridge'] });
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await system.stop();
});

async function run(command: string, args: readonly string[], env = {}): Promise<string> {
  const options = {
    cwd: folder,
    env: { ...process.env, JAVA_TOOL_OPTIONS, ...env },
    timeout: 240_000,
    maxBuffer: 2 ** 26,
  };
  return (await promisify(execFile)(command, args, options)).stdout;
}

/** Runs a program that uses a generated client, and fills its order. */
async function expectTrade(clientOrderId: string, program: (env: object) => Promise<string>): Promise<void> {
  const { accountId, apiKey } = await system.client();
  const operator = await system.client('desk', 'operator');
  const printed = program({ API: system.apiUrl, KEY: apiKey, OPERATOR_KEY: operator.apiKey });
  await Promise.race([printed, system.venue.awaitCommand(clientOrderId, 'NEW_ORDER')]);
  await system.venue.report(
    anEvent({
      accountId,
      clientOrderId,
      executionId: clientOrderId,
      symbol: SYMBOL,
      quantity: '10',
      price: '1.08',
    }),
  );
  const lines = (await printed).trim().split('\n');
  const answersRead = Number(lines.pop());
  expect(lines).toEqual([
    '201 PENDING_NEW false',
    '201 PENDING_NEW true',
    'filled 10 at 1.08',
    'IDEMPOTENCY_KEY_REUSED',
    'IDEMPOTENCY_KEY_REUSED',
    '0 groups',
  ]);
  expect(answersRead).toBeGreaterThan(25);
  const sent = system.venue.newOrders().filter((command) => command.accountId === accountId);
  expect(new Set(sent.map((command) => `${command.clientOrderId} ${command.attempt}`)).size).toBe(1);
}

test('a client from the defaults of openapi-python-client places an order, repeats it and reads its fill', async () => {
  const modules = await provide(pythonGenerator);
  const paths = { PYTHONPATH: `${modules}:tekil-client`, PATH: `${modules}/bin:${process.env['PATH']}` };
  // A warning means that it has left something out.
  await run(
    'python3',
    ['-m', 'openapi_python_client', 'generate', '--path', DOCUMENT, '--fail-on-warning'],
    paths,
  );
  await expectTrade('python', (env) => run('python3', [join(PROGRAMS, 'trade.py')], { ...env, ...paths }));
});

testWith('javac')('a Java client from the defaults of OpenAPI Generator does the same', async () => {
  const generator = join(await provide(javaGenerator), JAVA_GENERATOR_JAR);
  const log = await run('java', ['-jar', generator, 'generate', '-g', 'java', '-i', DOCUMENT, '-o', 'java']);
  expect(log.split('\n').filter((line) => line.includes(' ERROR '))).toEqual([]);
  const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /^java\/src\/main\/.*\.java$/.test(file),
  );
  const classPath = ['-cp', `classes:${await provide(javaClientLibraries)}/*`];
  await run('javac', [
    ...classPath,
    '-encoding',
    'UTF-8',
    '-d',
    'classes',
    ...sources,
    join(PROGRAMS, 'Trade.java'),
  ]);
  await expectTrade('java', (env) => run('java', [...classPath, 'Trade'], env));
});
