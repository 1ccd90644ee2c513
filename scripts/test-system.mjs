import { setUpSystemTests } from './lib/set-up.mjs';
import { runTests, testFiles, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm run test:system` runs what `npm test` leaves out, but the drills. Arguments choose files: `-- console`.

/** Each file runs a whole system, which needs a core. */
const WORKERS = 2;

await withTotals(async () => {
  const files = testFiles(['system'], process.argv.slice(2));
  const node = await setUpSystemTests();
  await withTestServers((addresses) => runTests(files, { node, workers: WORKERS, addresses }));
});
