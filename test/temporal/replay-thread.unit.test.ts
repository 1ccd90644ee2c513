// runs: system
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { packageRoot } from '../../src/platform/package-root';

/** Runs code in a process of its own, which only ends when all its threads have ended. Returns what it prints. */
async function run(code: string, ...flags: readonly string[]): Promise<string> {
  const program = `
    const { DefaultLogger, Runtime, Worker } = require('@temporalio/worker');
    const { inSandbox } = require('./dist/src/temporal/workflow-thread.js');
    Runtime.install({ logger: new DefaultLogger('ERROR') });
    const bundle = require('node:fs').readFileSync('dist/workflow-bundle.js', 'utf8');
    const history = require('./test/releases/0.10.0/histories/late.json');
    const replay = (code, sandbox) =>
      inSandbox(sandbox, () => Worker.runReplayHistory({ workflowBundle: { code }, debugMode: false }, history)).then(
        () => console.log('replayed'));
    ${code}`;
  // The SDK handles SIGTERM, so a process that hangs would survive it.
  const options = { cwd: packageRoot(), timeout: 120_000, killSignal: 'SIGKILL' } as const;
  return (await promisify(execFile)(process.execPath, [...flags, '--eval', program], options)).stdout;
}

test("a replay has a thread with its sandbox, also with V8 flags, and runs the process's preloads", async () => {
  const preload = `data:text/javascript,
    import { writeSync } from 'node:fs';
    import { basename } from 'node:path';
    import { isMainThread } from 'node:worker_threads';
    if (!isMainThread) writeSync(1, basename(process.argv[1]) + ' ');`;
  const both = `replay(bundle, 'lean'); replay(bundle, 'standard');`;
  const printed = await run(both, '--max-old-space-size=512', `--import=${preload}`);
  expect(printed.split(/\s/).toSorted()).toEqual([
    '',
    'lean-sandbox-thread.js',
    'replayed',
    'replayed',
    'workflow-worker-thread.js',
  ]);
});

test('a thread that other code starts during a replay runs its own program, and outlives the replay', async () => {
  const beside = `
    const threads = require('node:worker_threads');
    const echo = 'const { parentPort } = require("node:worker_threads"); parentPort.once("message", console.log);';
    const replayed = replay(bundle, 'lean');
    process.once('worker', () => {
      const other = new threads.Worker(echo, { eval: true });
      replayed.then(() => other.postMessage('still running'));
    });`;
  expect(await run(beside)).toBe('replayed\nstill running\n');
});
