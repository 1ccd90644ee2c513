import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

export let root: string;
let writes = 0;
let env = process.env;

export function setCommitTime(time: Date): void {
  env = { ...process.env, GIT_COMMITTER_DATE: time.toISOString() };
}

export const git = (...args: string[]): string =>
  execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@example.com', ...args], {
    cwd: root,
    env,
  })
    .toString()
    .trim();

/** Without a text, the file gets one that it has never had. */
export function write(file: string, text = String((writes += 1))): void {
  mkdirSync(dirname(join(root, file)), { recursive: true });
  writeFileSync(join(root, file), text);
}

export function commit(file: string, text?: string): void {
  write(file, text);
  git('add', '--all');
  git('commit', '--no-gpg-sign', '--message', file);
}

/** Gives each test a new git repository in `root`. */
export function useScratchRepository(): void {
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'tekil-repository-'));
    git('init', '--quiet');
  });
  afterEach(() => {
    rmSync(root, { recursive: true });
  });
}
