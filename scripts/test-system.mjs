import { setUpSystemTests } from './lib/set-up.mjs';
import { systemCapacityOf } from './lib/test-jobs.mjs';
import { runSuite, withTotals } from './lib/test-run.mjs';
import { externalServers, withTestServers } from './lib/test-servers.mjs';

// `npm run test:system` runs what `npm test` leaves out, but the drills. Arguments choose files: `-- console`.

/** A PostgreSQL that runs already may have connections only for three jobs. */
const FEW_JOBS = { slots: { computing: 2, waiting: 1 } };
const { slots, connections } = 'DATABASE_URL' in externalServers() ? FEW_JOBS : systemCapacityOf();

await withTotals(() =>
  runSuite(['system'], slots, async (runFiles) => {
    await setUpSystemTests();
    await withTestServers((addresses) => runFiles({ addresses }), connections);
  }),
);
