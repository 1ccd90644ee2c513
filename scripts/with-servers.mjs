import { execute } from './lib/run.mjs';
import { main, setUp } from './lib/set-up.mjs';
import { allServersAreExternal, withTestServers } from './lib/test-servers.mjs';

const COMMAND_TIMEOUT_MS = 3_600_000;
/** Shorter than the limit in lib/run.mjs, which applies to this script when another one runs it. */
const END_TIMEOUT_MS = 15_000;

await main(async () => {
  const [command, ...args] = process.argv.slice(2);
  if (command === undefined) throw new Error('usage: node scripts/with-servers.mjs COMMAND [ARGUMENTS…]');
  if (!allServersAreExternal()) await setUp();
  return withTestServers(async (addresses) => {
    const env = { ...process.env, ...addresses };
    const { code, trouble } = await execute(command, args, {
      timeoutMs: COMMAND_TIMEOUT_MS,
      endTimeoutMs: END_TIMEOUT_MS,
      shown: ['stdout', 'stderr'],
      env,
    });
    if (trouble !== undefined) console.error(`${command}: ${trouble}`);
    return code;
  });
});
