import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { ROOT } from './lib/checkout.mjs';
import { DrillPasses, RELEASE_COMMANDS } from './lib/drill-passes.mjs';
import { setUpSystemTests } from './lib/set-up.mjs';
import { takesSeed } from './lib/suites.cjs';
import { jobOf, runJobs } from './lib/test-jobs.mjs';
import { runCommand, runJob, testFiles, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm run drills` runs the long tests that haven't passed on this code. docs/testing.md has the arguments.

const TEST_TIMEOUT_MS = 7_200_000;
const SLOTS = { computing: 1, waiting: 4 };
/** Assumed for a drill that has no pass. */
const USUAL_SECONDS = 300;
const MAX_SEED = 1_000_000;
const OPTIONS = { minutes: { type: 'string' }, release: { type: 'boolean' }, seed: { type: 'string' } };

const passes = new DrillPasses(ROOT);

await withTotals(async () => {
  const { values, positionals: words } = parseArgs({ options: OPTIONS, allowPositionals: true });
  const { minutes, seed } = readNumbers(values);
  const { drills, commands } = choose(values, words);
  if (drills.length + commands.length === 0) return console.log('no drill is left to run');
  const commit = passes.cleanCommit();
  if (commit === undefined) console.log('the code has uncommitted changes, so no pass is recorded');
  await setUpSystemTests('drills');
  const endMs = Date.now() + minutes * 60_000;
  const fits = (name) => {
    const seconds = passes.of(name)?.seconds ?? USUAL_SECONDS;
    if (seconds >= minutes * 60) console.log(`${name} needs more than ${minutes} minutes`);
    return Date.now() + seconds * 1_000 <= endMs;
  };
  await withTestServers((addresses) =>
    runJobs(drills.map(jobOf), SLOTS, async ({ names: [name] }, slot) => {
      if (fits(name)) await runDrill(name, commit, { addresses, slot, seed });
    }),
  );
  for (const command of commands)
    if (fits(command)) await record(command, { commit }, () => runCommand(command));
  const left = testFiles(['drills']).filter((name) => !passes.counts(name));
  console.log(`\n${left.length} drills have no pass on this code`);
});

function readNumbers(values) {
  const minutes = Number(values.minutes ?? Infinity);
  if (!(minutes > 0)) throw new Error(`--minutes must be a number above 0, not "${values.minutes}"`);
  if (values.seed === undefined) return { minutes };
  const seed = Number(values.seed);
  if (Number.isInteger(seed) && seed >= 1 && seed <= MAX_SEED) return { minutes, seed };
  throw new Error(`--seed must be a whole number from 1 to ${MAX_SEED}, not "${values.seed}"`);
}

function choose({ minutes, release }, words) {
  if (release) return chooseForRelease(words);
  const names = passes.oldestFirst(testFiles(['drills'], words));
  const isChosen = words.length > 0 || minutes !== undefined;
  return { drills: isChosen ? names : names.filter((name) => !passes.counts(name)), commands: [] };
}

function chooseForRelease(words) {
  const missing = [...passes.missingForRelease(testFiles(['drills'])).keys()];
  const names = missing.filter((name) => words.length === 0 || words.some((word) => name.includes(word)));
  if (names.length === 0 && missing.length > 0)
    throw new Error(`the release needs no check named "${words.join(' ')}", but:\n${missing.join('\n')}`);
  return {
    drills: passes.oldestFirst(names.filter((name) => !RELEASE_COMMANDS.includes(name))),
    commands: names.filter((name) => RELEASE_COMMANDS.includes(name)),
  };
}

function runDrill(name, commit, options) {
  const seed = takesSeed(name)
    ? (options.seed ?? passes.of(name)?.failedSeed ?? randomInt(1, MAX_SEED))
    : undefined;
  if (seed !== undefined) console.log(`${name} begins with --seed ${seed}`);
  return record(name, { commit, seed }, () =>
    runJob([name], { ...options, seed, testTimeoutMs: TEST_TIMEOUT_MS }),
  );
}

/**
 * A failure removes the last pass, and keeps its seed: with another one, the drill could pass although the fault is still there.
 * A drill with a skipped test has neither passed nor failed.
 */
async function record(name, { commit, seed }, run) {
  const startedAtMs = Date.now();
  const { failed, skipped } = await run();
  if (commit === undefined) return;
  const seconds = Math.round((Date.now() - startedAtMs) / 1_000);
  const { failedSeed = seed } = passes.of(name) ?? {};
  if (failed > 0) passes.set(name, { failedSeed: seed });
  else if (seed !== failedSeed) console.log(`${name} still has to pass with --seed ${failedSeed}`);
  else if (!passes.isUnchangedSince(commit, name))
    console.log('the code has changed, so this pass is not recorded');
  else if (skipped === 0) passes.set(name, { commit, passedAt: new Date().toISOString(), seconds });
}
