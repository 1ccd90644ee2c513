import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { packageRoot } from '../../src/platform/package-root';

/** Runs a process that logs lines of about 1 kB. `finish` prints how many it has dropped, and exits. */
function startLogging(output: number | 'pipe', lines: number, then: string) {
  const script = `
    const logger = require('./logger').createLogger('test', 'info');
    const { logLinesDropped } = require('./metrics').createMetrics();
    const dropped = async () => (await logLinesDropped.get()).values[0].value;
    const finish = async () => { console.error(String(await dropped())); logger.fatal('last'); process.exit(7); };
    for (let line = 0; line < ${lines}; line += 1) logger.info({ line }, 'é'.repeat(500));
    ${then}`;
  const child = spawn(process.execPath, ['-e', script], {
    cwd: join(packageRoot(), 'dist', 'src', 'platform'),
    stdio: ['ignore', output, 'pipe'],
    timeout: 30_000,
    killSignal: 'SIGKILL',
  });
  const ended = Promise.all([once(child, 'exit'), text(child.stderr!)]);
  return {
    child,
    ended: ended.then(([[code], dropped]) => ({ code: code as number, dropped: Number(dropped) })),
  };
}

jest.setTimeout(40_000);

test('a process whose log cannot be written counts the lines, goes on, and can end', async () => {
  const full = existsSync('/dev/full') ? openSync('/dev/full', 'w') : openSync(__filename, 'r');
  const { ended } = startLogging(
    full,
    30,
    'setInterval(async () => (await dropped()) >= 30 && finish(), 20)',
  );
  closeSync(full);
  expect(await ended).toEqual({ code: 7, dropped: 30 });
});

test('a reader that stalls costs limited memory, and does not keep the process from ending', async () => {
  const { code, dropped } = await startLogging('pipe', 20_000, 'finish()').ended;
  expect([code, Math.round(dropped / 1_000)]).toEqual([7, 5]);
});

test('a reader gets every line, whole and in sequence', async () => {
  const { child } = startLogging('pipe', 1_000, '');
  const lines = (await text(child.stdout!)).trimEnd().split('\n');
  expect(lines.map((line) => (JSON.parse(line) as { line: number }).line)).toEqual([...Array(1_000).keys()]);
});

test('the lines just before an exit are written', async () => {
  const { child } = startLogging('pipe', 5, 'process.exit()');
  expect((await text(child.stdout!)).trimEnd().split('\n')).toHaveLength(5);
});
