import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './lib/checkout.mjs';
import { DrillPasses } from './lib/drill-passes.mjs';
import { nameRelease } from './lib/release-files.mjs';
import { execute, run } from './lib/run.mjs';
import { main, setUp } from './lib/set-up.mjs';
import { testFiles } from './lib/test-run.mjs';

// `npm run release 1.2.3` makes a release of the commit that is checked out. It publishes nothing.

const STEP_TIMEOUT_MS = 1_800_000;
/** The system tests that read the records. Nothing else that they run differs from the commit. */
const RECORD_TESTS = ['releases/', 'client-proxies'];

await main(async () => {
  const version = process.argv[2];
  const changes = await run('git', ['status', '--porcelain'], { timeoutMs: STEP_TIMEOUT_MS });
  if (changes !== '') throw new Error(`commit or remove these changes first:\n${changes}`);
  requireDrills();
  nameRelease(ROOT, version, new Date().toISOString().slice(0, 10));
  try {
    await makeRelease(version);
  } catch (error) {
    throw new Error(`${error.message}\n\nTo undo everything: git restore . && git clean -fd test`, {
      cause: error,
    });
  }
});

function requireDrills() {
  const missing = [...new DrillPasses(ROOT).missingForRelease(testFiles(['drills']))];
  if (missing.length === 0) return;
  const lines = missing.map(([name, reason]) => `  ${name}: ${reason}`);
  throw new Error(['run "npm run drills -- --release" first, and commit its passes:', ...lines].join('\n'));
}

async function makeRelease(version) {
  // The records are those of the running version, so it has to be built first.
  await setUp();
  for (const step of ['record:offered', 'record:stored', `histories ${version}`, 'format']) {
    say(step);
    await run('npm', ['run', '--silent', ...step.split(' ')], { timeoutMs: STEP_TIMEOUT_MS });
  }
  deleteEarlierRecords(version);
  say('the journal of a venue adapter');
  const recorder = ['scripts/with-servers.mjs', 'tsx', 'test/releases/recorder/record-journal.ts', version];
  await run('node', recorder, { timeoutMs: STEP_TIMEOUT_MS });
  say('the tests of the new records');
  await runTests(['test']);
  await runTests(['run', 'test:system', '--', ...RECORD_TESTS]);
  say('the durations of the tests');
  await run('npm', ['test', '--', '--save-times'], { timeoutMs: STEP_TIMEOUT_MS });
  const file = await run('npm', ['pack', '--silent'], { timeoutMs: STEP_TIMEOUT_MS });
  say(`the package is ${file.trim().split('\n').at(-1)}`);
  const client = await run('node', ['scripts/pack-client.mjs'], { timeoutMs: STEP_TIMEOUT_MS });
  say(`the client alone is ${client.trim()}`);
  await buildImage(`tekil:${version}`);
  say(`commit everything and tag it v${version}`);
}

/** Only the processes of the latest release run beside the next one. */
function deleteEarlierRecords(version) {
  const folder = join(ROOT, 'test', 'releases');
  for (const file of readdirSync(folder, { recursive: true })) {
    const isOfProcesses = /\/(statements\.sql|histories\/orders)$/.test(file);
    if (isOfProcesses && !file.startsWith(`${version}/`)) rmSync(join(folder, file), { recursive: true });
  }
}

/** Shows the whole output, because its end doesn't say why a test has failed. */
async function runTests(args) {
  const { code } = await execute('npm', args, { timeoutMs: STEP_TIMEOUT_MS, shown: ['stdout', 'stderr'] });
  if (code !== 0) throw new Error(`npm ${args.join(' ')} has failed`);
}

/** Without a Docker engine, the image has to be built elsewhere, from the same commit. */
async function buildImage(name) {
  const { code } = await execute('docker', ['info'], { timeoutMs: STEP_TIMEOUT_MS });
  if (code === 0) {
    await run('docker', ['build', '--tag', name, '.'], { timeoutMs: STEP_TIMEOUT_MS });
    say(`the image is ${name}`);
  } else {
    say(`Docker doesn't run here. Build the image with "docker build --tag ${name} ."`);
  }
}

function say(line) {
  console.log(`release: ${line}`);
}
