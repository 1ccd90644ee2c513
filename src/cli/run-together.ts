import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { loadSettings } from '../config/config';
import { nodeFlagsOf } from '../dev/supervised-service';

/**
 * Runs each process as a child, until a signal comes. If one ends, the others are stopped, so that a supervisor sees the failure.
 * @throws if a process has not ended with 0, or has ended by itself
 */
export async function runTogether(names: readonly string[]): Promise<void> {
  refuseSharedPorts();
  const children = names.map((name) => ({
    name,
    child: spawn(process.execPath, [...nodeFlagsOf(name), join(__dirname, 'main.js'), 'run', name], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    }),
  }));
  let isStopping = false;
  const stopAll = (): void => {
    isStopping = true;
    // A terminal or systemd may have signalled the children, too, and a second signal would end them at once.
    for (const { child } of children) if (child.connected) child.disconnect();
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, stopAll);
  const faults: string[] = [];
  await Promise.all(
    children.map(async ({ name, child }) => {
      const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
      if (!isStopping || code !== 0) faults.push(`${name} has ended with ${signal ?? `exit code ${code}`}`);
      if (!isStopping) stopAll();
    }),
  );
  if (faults.length > 0) throw new Error(`${faults.join(', ')}; all processes are stopped`);
}

function refuseSharedPorts(): void {
  const ports = Object.entries(loadSettings('ADMIN_PORT', 'TEMPORAL_METRICS_PORT'));
  const [name] = ports.find(([, port]) => Boolean(port)) ?? [];
  if (name !== undefined)
    throw new Error(`${name} can serve only one process: unset it, or give each process its own "tekil run"`);
}
