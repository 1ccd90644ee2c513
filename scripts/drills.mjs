import { parseArgs } from 'node:util';
import { ROOT } from './lib/checkout.mjs';
import { DrillPasses } from './lib/drill-passes.mjs';
import { setUpSystemTests } from './lib/set-up.mjs';
import { jobOf, runJobs } from './lib/test-jobs.mjs';
import { runJob, testFiles, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm run drills` runs the long tests that haven't passed on this commit. CONTRIBUTING.md has the arguments.

const TEST_TIMEOUT_MS = 7_200_000;
const SLOTS = { computing: 1, waiting: 4 };
/** Assumed for a drill that has never passed. */
const USUAL_SECONDS = 300;

const passes = new DrillPasses(ROOT);

await withTotals(async () => {
  const options = { minutes: { type: 'string' }, release: { type: 'boolean' } };
  const { values, positionals: words } = parseArgs({ options, allowPositionals: true });
  const minutes = Number(values.minutes ?? Infinity);
  if (!(minutes > 0)) throw new Error(`--minutes must be a number above 0, not "${values.minutes}"`);
  const names = passes.oldestFirst(chooseDrills(values, words));
  if (names.length === 0) return console.log('no drill is left to run');
  const commit = passes.cleanCommit();
  if (commit === undefined) console.log('the checkout has uncommitted changes, so no pass is recorded');
  const node = await setUpSystemTests('drills');
  const endMs = Date.now() + minutes * 60_000;
  await withTestServers((addresses) =>
    runJobs(names.map(jobOf), SLOTS, async ({ names: [name] }, slot) => {
      const fits = Date.now() + (passes.of(name)?.seconds ?? USUAL_SECONDS) * 1_000 <= endMs;
      if (fits) await runDrill(name, commit, { node, addresses, slot });
    }),
  );
  const left = testFiles(['drills']).filter((name) => !passes.counts(name));
  console.log(`\n${left.length} drills have no pass on this commit`);
});

function chooseDrills({ minutes, release }, words) {
  const names = testFiles(['drills'], words);
  if (release) {
    const missing = passes.missingForRelease(testFiles(['drills']));
    return names.filter((name) => missing.has(name));
  }
  return words.length > 0 || minutes !== undefined ? names : names.filter((name) => !passes.counts(name));
}

/** A failure removes the last pass. A drill with a skipped test has neither passed nor failed. */
async function runDrill(name, commit, options) {
  const startedAtMs = Date.now();
  const { failed, skipped } = await runJob([name], { ...options, testTimeoutMs: TEST_TIMEOUT_MS });
  if (commit === undefined) return;
  const seconds = Math.round((Date.now() - startedAtMs) / 1_000);
  if (failed > 0) passes.set(name, undefined);
  else if (!passes.isUnchangedSince(commit))
    console.log('the code has changed, so this pass is not recorded');
  else if (skipped === 0) passes.set(name, { commit, passedAt: new Date().toISOString(), seconds });
}
