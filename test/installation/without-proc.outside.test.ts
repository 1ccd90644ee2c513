import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { runsWithout, startTimeOf } from '../../src/dev/process-info';
import { isRunning } from '../../src/dev/process-record';
import { describeWith } from '../support/outside';
import { waitFor } from '../support/wait-for';

const { platform, env } = process;
let child: ChildProcess;

/** Runs a script that prints a pid, and returns that. */
async function setup(script = 'echo $$; read line', ...args: readonly string[]): Promise<number> {
  child = spawn('sh', ['-c', script, ...args]);
  return Number(String(await once(child.stdout!, 'data')));
}

describeWith('ps').each([...new Set([platform, 'darwin'])])(
  'a process, as it is looked up on %s,',
  (value) => {
    beforeEach(() => {
      Object.defineProperty(process, 'platform', { value });
      process.env = { ...env, TZ: 'EAST-3', COLUMNS: '20' };
    });
    afterEach(() => {
      Object.defineProperty(process, 'platform', { value: platform });
      process.env = env;
      child.kill('SIGKILL');
    });

    test('is running until it ends, also after a change of the time zone', async () => {
      const pid = await setup();
      const record = { pid, startedAt: startTimeOf(pid)! };
      process.env['TZ'] = 'WEST+5';
      expect(isRunning(record)).toBe(true);
      child.kill('SIGKILL');
      await once(child, 'exit');
      expect([isRunning(record), runsWithout(pid, '/data')]).toEqual([false, false]);
    });

    test('has ended as a zombie', async () => {
      const pid = await setup('sleep 0.2 & echo $!; exec sleep 300');
      expect(await waitFor('its end', () => startTimeOf(pid) === undefined)).toBe(true);
    });

    test.each(['/Users/ann/my data', '/Users/özge/data'])(
      'is known to use %s, and no other folder',
      async (folder) => {
        const pid = await setup(undefined, `${folder}/cluster`);
        expect(runsWithout(pid, `${folder}/cluster`)).toBe(false);
        expect(runsWithout(pid, `${folder}-fix/cluster`)).toBe(true);
      },
    );
  },
);
