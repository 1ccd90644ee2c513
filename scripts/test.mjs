import { buildIfStale } from './lib/build.mjs';
import { installPackages, providePrograms, requireDownloadTools } from './lib/set-up.mjs';
import { runCheck, runTests, testFiles, withTotals } from './lib/test-run.mjs';
import { withTestServers } from './lib/test-servers.mjs';

// `npm test` needs only what `npm start` needs. `npm run check` is the part of it that needs no server.

/** The build checks the types. */
const CHECKS = ['lint', 'format:check', 'arch', 'dead'];
/** Tests with servers wait much, so there is one more worker than a small machine has cores. */
const WORKERS = 3;

const withServers = !process.argv.includes('--without-servers');

await withTotals(async () => {
  if (withServers) await requireDownloadTools();
  await installPackages();
  await buildIfStale();
  // Downloads take little work, so the checks run meanwhile.
  const work = [providePrograms({ withServers }), runChecks()];
  await Promise.allSettled(work);
  const [node] = await Promise.all(work);
  const files = testFiles(withServers ? ['promises', 'servers', 'units'] : ['units']);
  const run = (addresses) => runTests(files, { node, workers: WORKERS, addresses });
  await (withServers ? withTestServers(run) : run({}));
});

async function runChecks() {
  for (const script of CHECKS) await runCheck(script);
}
