import { spawnSync } from 'node:child_process';

/** Signals a process and its children, as if their machine had failed. Returns a function that sends the same ones another signal. */
export function signalFamily(pid: number, how: 'freeze' | 'kill'): (signal: NodeJS.Signals) => void {
  // Now it starts no more children.
  process.kill(pid, 'SIGSTOP');
  const { stdout, error } = spawnSync('pgrep', ['-P', String(pid)], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  const family = [...stdout.split('\n').filter(Boolean).map(Number), pid];
  const send = (signal: NodeJS.Signals): void => {
    for (const each of family) {
      try {
        process.kill(each, signal);
      } catch {
        // It has ended meanwhile.
      }
    }
  };
  send(how === 'freeze' ? 'SIGSTOP' : 'SIGKILL');
  return how === 'freeze' ? send : () => undefined;
}
