import { setUpSystemTests } from './lib/set-up.mjs';
import { runSuite, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm run test:system` runs what `npm test` leaves out, but the drills. Arguments choose files: `-- console`.

/** A whole system needs a core. With three on two cores, their background work leaves little time for the tests. */
const SLOTS = { computing: 2, waiting: 1 };

await withTotals(() =>
  runSuite(['system'], SLOTS, async (runFiles) => {
    const node = await setUpSystemTests();
    await withTestServers((addresses) => runFiles({ node, addresses }));
  }),
);
