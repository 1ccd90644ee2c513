// runs: system, waiting
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { startTimeOf } from '../../src/dev/process-info';
import { packageRoot } from '../../src/platform/package-root';
import { waitFor } from '../support/wait-for';

const RUN = pathToFileURL(join(packageRoot(), 'scripts', 'lib', 'run.mjs')).href;

const scripts: ChildProcess[] = [];
const pids: string[] = [];
afterEach(() => {
  for (const child of scripts.splice(0)) child.kill('SIGKILL');
  for (const pid of pids.splice(0).filter(isRunning)) process.kill(Number(pid), 'SIGKILL');
});

/** Starts a script that runs `command` in a shell and then prints the outcome. */
function startScript(command: string, timeoutMs = 60_000, printed = "shown: ['stdout']"): ChildProcess {
  const options = `{ timeoutMs: ${timeoutMs}, endTimeoutMs: 500, ${printed} }`;
  const source = `
    import { execute } from ${JSON.stringify(RUN)};
    const outcome = await execute('bash', ['-c', ${JSON.stringify(command)}], ${options});
    console.log(JSON.stringify(outcome));`;
  const args = ['--input-type=module', '--eval', source];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  scripts.push(child);
  return child;
}

/** Returns false for a zombie, too. */
function isRunning(pid: string): boolean {
  return startTimeOf(Number(pid)) !== undefined;
}

/** Returns a function that returns the output lines so far. */
function linesOf(child: ChildProcess): () => string[] {
  let output = '';
  child.stdout?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  return () => output.split('\n').filter(Boolean);
}

describe('a command that a script runs', () => {
  test('ends on a signal together with its suspended child process', async () => {
    const child = startScript('sleep 300 & kill -STOP $!; echo $!; wait');
    const lines = linesOf(child);
    await waitFor('the suspended process', () => lines().length === 1);
    const suspended = lines()[0] ?? '';
    pids.push(suspended);
    expect(isRunning(suspended)).toBe(true);
    const ended = once(child, 'close');
    child.kill('SIGTERM');
    await ended;
    expect(isRunning(suspended)).toBe(false);
    expect(JSON.parse(lines()[1] ?? '')).toMatchObject({ trouble: 'ended with SIGTERM' });
  });

  test('ends on a signal together with a suspended server in a process group of its own', async () => {
    const program = `
      const server = require('node:child_process').spawn('sleep', ['300'], { detached: true, stdio: 'ignore' });
      server.kill('SIGSTOP');
      console.log(String(server.pid));`;
    const child = startScript(`"${process.execPath}" --eval "${program}"`);
    const lines = linesOf(child);
    const server = await waitFor('the server', () => lines()[0]);
    pids.push(server);
    const ended = once(child, 'close');
    child.kill('SIGTERM');
    await ended;
    expect(isRunning(server)).toBe(false);
  });

  test.each([
    [
      'may run beyond its time limit while it makes progress',
      'for n in {1..25}; do echo $n; sleep 0.2; done',
      0,
    ],
    ['is ended if it makes no progress', 'sleep 300', 124],
  ])('%s', async (_, command, code) => {
    const child = startScript(command, code === 0 ? 4_000 : 100);
    const lines = linesOf(child);
    await once(child, 'close');
    expect(JSON.parse(lines().at(-1) ?? '')).toMatchObject({ code });
  });

  test('shows only the progress that it reports, and its other output is kept', async () => {
    const child = startScript('echo warning; echo passed >&3', 60_000, 'onProgress: console.log');
    const lines = linesOf(child);
    await once(child, 'close');
    expect(lines().slice(0, -1)).toEqual(['passed']);
    expect(JSON.parse(lines().at(-1) ?? '')).toMatchObject({ code: 0, output: 'warning\n' });
  });

  test('leaves no child process behind when it succeeds', async () => {
    const child = startScript('sleep 300 >/dev/null & echo $!');
    const lines = linesOf(child);
    await once(child, 'close');
    const [background = '', outcome = ''] = lines();
    pids.push(background);
    expect(JSON.parse(outcome)).toMatchObject({ code: 0 });
    expect(isRunning(background)).toBe(false);
  });
});
