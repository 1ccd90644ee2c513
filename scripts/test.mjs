import { buildIfStale } from './lib/build.mjs';
import { installPackages, provideServers, requireDownloadTools } from './lib/set-up.mjs';
import { capacityOf } from './lib/test-jobs.mjs';
import { runCheck, runSuite, withTotals } from './lib/test-run.mjs';
import { externalServers, withTestServers } from './lib/test-servers.mjs';

// `npm test` needs only what `npm start` needs. `npm run check` is the part of it that needs no server.

/** The build checks the types of the source. */
const CHECKS = ['lint', 'format:check', 'arch', 'dead'];
/** A PostgreSQL that runs already may have connections only for the jobs of two cores. */
const { jobs, connections } = 'DATABASE_URL' in externalServers() ? capacityOf(2) : capacityOf();
const SLOTS = { computing: jobs };

const args = process.argv.slice(2).filter((arg) => arg !== '--without-servers');
const withServers = !process.argv.includes('--without-servers');

await withTotals(() => runSuite(withServers ? ['servers', 'units'] : ['units'], SLOTS, withSetUp, args));

async function withSetUp(runFiles, hasChecks) {
  if (withServers) await requireDownloadTools();
  await installPackages();
  await buildIfStale();
  // The checks use the cores while the servers are downloaded and started.
  const work = [runTests(runFiles), runChecks(hasChecks ? CHECKS : [])];
  await Promise.allSettled(work);
  await Promise.all(work);
}

async function runTests(runFiles) {
  if (!withServers) return runFiles({ addresses: {} });
  await provideServers();
  return withTestServers((addresses) => runFiles({ addresses }), connections);
}

async function runChecks(scripts) {
  for (const script of scripts) await runCheck(script);
}
