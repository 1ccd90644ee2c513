import { setUpSystemTests } from './lib/set-up.mjs';
import { runTests, testFiles, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm run drills` runs the long tests, one after the other. `npm run drills -- kafka` runs those with "kafka" in their name.

const TEST_TIMEOUT_MS = 7_200_000;

await withTotals(async () => {
  const files = testFiles(['drills'], process.argv.slice(2));
  const node = await setUpSystemTests('drills');
  await withTestServers((addresses) =>
    runTests(files, { node, workers: 1, addresses, testTimeoutMs: TEST_TIMEOUT_MS }),
  );
});
