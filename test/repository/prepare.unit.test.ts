import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** Records its first argument. A build leaves its last file. */
const NPM = `#!/bin/sh
echo "$1" >> calls
[ "$1" = ci ] || { mkdir -p dist/client && : > dist/client/tekil.js; }
`;

test.each([
  ['pack', 'ci'],
  ['run', 'ci'],
  ['install', 'run'],
])('in a fresh clone, "npm %s" first calls "npm %s"', (command, first) => {
  const clone = mkdtempSync(join(tmpdir(), 'tekil-clone-'));
  try {
    cpSync(join(packageRoot(), 'scripts'), join(clone, 'scripts'), { recursive: true });
    cpSync(join(packageRoot(), 'package.json'), join(clone, 'package.json'));
    writeFileSync(join(clone, 'npm'), NPM, { mode: 0o755 });
    const env = { npm_command: command, PATH: `${clone}${delimiter}${process.env['PATH']}` };
    execFileSync(process.execPath, [join(clone, 'scripts', 'prepare.mjs')], { env });
    expect(readFileSync(join(clone, 'calls'), 'utf8').split('\n')[0]).toBe(first);
  } finally {
    rmSync(clone, { recursive: true });
  }
});
