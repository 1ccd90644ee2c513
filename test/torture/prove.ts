import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { packageRoot } from '../../src/platform/package-root';
import { BREAKS, editsOf, type Break } from './breaks';

/**
 * `npm run torture:prove`: breaks copies of Tekil on purpose and expects the checker to notice each time.
 *
 * `-- --only WORD` selects faults by their description, and options after a second `--` go to each run.
 */

const SHARED = ['node_modules', '.tekil'];
const LEFT_OUT = new Set([...SHARED, '.git', '.tekil-data']);
/** The steps of the build that a deliberate fault can change. */
const BUILD = [
  ['node_modules/typescript-7/bin/tsc', '-p', 'tsconfig.build.json', '--noCheck'],
  ['dist/src/temporal/build-workflow-bundle.js'],
];
const RUN_TIMEOUT_MS = 900_000;
/** Transient differences are over by then, and the real ones stay. */
const REST_SECONDS = '40';

function copyWith(broken: Break): string {
  const root = packageRoot();
  const copy = mkdtempSync(join(tmpdir(), 'tekil-broken-'));
  cpSync(root, copy, { recursive: true, filter: (path) => !LEFT_OUT.has(relative(root, path)) });
  for (const name of SHARED.filter((each) => existsSync(join(root, each))))
    symlinkSync(join(root, name), join(copy, name));
  for (const { file, from, to } of editsOf(broken)) {
    const source = readFileSync(join(copy, file), 'utf8');
    writeFileSync(
      join(copy, file),
      source.replace(from, () => to),
    );
  }
  return copy;
}

/** Returns the broken rules that a run in the folder reports. */
function tortureIn(folder: string, runOptions: readonly string[]): string[] {
  const options = { cwd: folder, encoding: 'utf8', timeout: RUN_TIMEOUT_MS } as const;
  for (const step of BUILD) {
    const build = spawnSync(process.execPath, step, options);
    if (build.status !== 0)
      throw new Error(`the broken copy can't be built:\n${build.stdout}${build.stderr}`);
  }
  const args = ['test/torture/main.ts', '--rest-seconds', REST_SECONDS, ...runOptions];
  const { status, stdout, stderr } = spawnSync(join('node_modules', '.bin', 'tsx'), args, options);
  if (status !== 0 && status !== 1) return [`no verdict (${stderr.trim().split('\n', 1)[0]})`];
  return [...new Set([...stdout.matchAll(/^✗ (.+?)(?: \(.*\))?$/gm)].map(([, rule = '']) => rule))];
}

function main(): void {
  const { values, positionals } = parseArgs({
    // Options for each run, after another `--`.
    allowPositionals: true,
    options: {
      // Its faults concern every process and server.
      seed: { type: 'string', default: '319' },
      minutes: { type: 'string', default: '1' },
      only: { type: 'string', default: '' },
    },
  });
  let missed = 0;
  console.log('| deliberate fault | noticed by | seed |\n| --- | --- | --- |');
  for (const broken of BREAKS.filter(({ name }) => name.includes(values.only))) {
    const folder = copyWith(broken);
    const rules = tortureIn(folder, [
      '--seed',
      values.seed,
      '--minutes',
      values.minutes,
      ...positionals,
      ...(broken.options ?? []),
    ]);
    rmSync(folder, { recursive: true, force: true });
    const isNoticed = rules.includes(broken.rule);
    if (!isNoticed) missed += 1;
    const found = isNoticed ? broken.rule : `**missed**; found: ${rules.join('; ')}`;
    console.log(`| ${broken.name} | ${found} | ${values.seed} |`);
  }
  process.exit(missed === 0 ? 0 : 1);
}

main();
