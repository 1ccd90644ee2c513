import { existsSync, readdirSync, statSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './checkout.mjs';
import { run } from './run.mjs';

const SOURCES = ['src', 'workflows', 'activities', 'docs', 'deploy/prometheus'];
const SETTINGS = ['package.json', 'package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];
/** The files at the root that are part of the manual. */
const MANUAL = /\.(md|example)$/;
/** The last file that `npm run build` writes. */
const LAST_OUTPUT = join(ROOT, 'dist', 'client', 'tekil.js');
const BUILD_TIMEOUT_MS = 1_200_000;

/** Runs `npm run build` if a source has changed since the last build. */
export async function buildIfStale() {
  if (existsSync(LAST_OUTPUT) && newestSourceMs() < statSync(LAST_OUTPUT).mtimeMs) return;
  console.log('set-up: building');
  const startedAt = new Date();
  await run('npm', ['run', '--silent', 'build'], { timeoutMs: BUILD_TIMEOUT_MS });
  // A source that was changed during the build counts as newer.
  utimesSync(LAST_OUTPUT, startedAt, startedAt);
}

/** Includes the folders: their modification time changes when a file is added, renamed or removed. */
function newestSourceMs() {
  const files = SOURCES.flatMap((folder) => [
    folder,
    ...readdirSync(join(ROOT, folder), { recursive: true }).map((file) => join(folder, file)),
  ]);
  const pages = readdirSync(ROOT).filter((file) => MANUAL.test(file));
  return Math.max(...[...files, ...pages, ...SETTINGS].map((file) => statSync(join(ROOT, file)).mtimeMs));
}
