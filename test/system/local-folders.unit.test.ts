import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { claimDataDirectory } from '../../src/dev/data-directory';
import { LOCAL_VENUES } from '../../src/dev/home';
import { findRunningSystem, writeRunningSystem, type RunningSystem } from '../../src/dev/running-system';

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
