import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { claimDataDirectory } from '../../src/dev/data-directory';
import { LOCAL_VENUES } from '../../src/dev/home';
import {
  findRunningSystem,
  useLocalSystem,
  writeRunningSystem,
  type RunningSystem,
} from '../../src/dev/running-system';

let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'tekil-project-'));
  jest.replaceProperty(process, 'env', { ...process.env, TEKIL_DATA: undefined });
  mkdirSync(join(project, '.tekil-data'));
});
afterEach(() => {
  jest.restoreAllMocks();
  rmSync(project, { recursive: true });
});

test.each(['.tekil-data', 'new'])('git ignores the data directory %s', async (name) => {
  (await claimDataDirectory(join(project, name))).release();
  expect(readFileSync(join(project, name, '.gitignore'), 'utf8')).toBe('*\n');
});

test("a folder of the user's own is not hidden from git", async () => {
  (await claimDataDirectory(project)).release();
  expect(existsSync(join(project, '.gitignore'))).toBe(false);
});

test('a command in a subfolder finds the system of its project, and of no other', () => {
  const subfolder = join(project, 'src', 'strategies');
  mkdirSync(subfolder, { recursive: true });
  writeRunningSystem(join(project, '.tekil-data'), { pid: 7 } as RunningSystem);
  writeFileSync(join(project, 'package.json'), '{}');
  expect(findRunningSystem(LOCAL_VENUES, subfolder)).toEqual({ pid: 7 });
  writeFileSync(join(project, 'src', 'package.json'), '{}');
  expect(findRunningSystem(LOCAL_VENUES, subfolder)).toBeUndefined();
});

test.each<[string, NodeJS.ProcessEnv, string[], string | undefined]>([
  ['that of the local system', {}, [], '22:00 UTC'],
  ['its own, if it has one', { TRADING_DAY_END: '18:00 UTC' }, [], '18:00 UTC'],
  ['the default with servers of its own', { DATABASE_URL: 'postgres://other' }, [], undefined],
  ['the default with another database', {}, ['--database-url', 'postgres://other'], undefined],
  ['the default with another database in one word', {}, ['--database-url=postgres://other'], undefined],
  [
    'that of the local system if it names its database',
    {},
    ['--database-url', 'postgres://local'],
    '22:00 UTC',
  ],
])("a command's end of the trading day is %s", (_, own, words, expected) => {
  const local = { databaseUrl: 'postgres://local', tradingDayEnd: '22:00 UTC' } as RunningSystem;
  const environment = { ...own };
  useLocalSystem(local, environment, ['statement', 'close-day', ...words]);
  expect(environment['TRADING_DAY_END']).toBe(expected);
});

test("a command takes the firm's name from the local system", () => {
  const environment: NodeJS.ProcessEnv = {};
  useLocalSystem({ databaseUrl: 'postgres://local', firmName: 'Maple' } as RunningSystem, environment, []);
  expect(environment['FIRM_NAME']).toBe('Maple');
});

test.each([
  ['127.0.0.1:1', 'postgres://local'],
  ['elsewhere:1', undefined],
])('a command with the Temporal %s gets the database %s', (address, expected) => {
  const environment: NodeJS.ProcessEnv = { TEMPORAL_ADDRESS: address };
  const local = { databaseUrl: 'postgres://local', temporalAddress: '127.0.0.1:1' } as RunningSystem;
  useLocalSystem(local, environment, []);
  expect(environment['DATABASE_URL']).toBe(expected);
});

test('a local system with the default end of the trading day sets none', () => {
  const environment = {};
  useLocalSystem({ databaseUrl: 'postgres://local' } as RunningSystem, environment, []);
  expect(environment).not.toHaveProperty('TRADING_DAY_END');
});
