import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { programFolder } from '../../src/dev/home';
import { packageRoot } from '../../src/platform/package-root';
import { waitFor } from '../support/wait-for';

const START_TIMEOUT_MS = 120_000;
const TEKIL = join(packageRoot(), 'dist', 'src', 'cli', 'main.js');

/** Runs `tekil start --venue` during `work`, which gets its output and the command line. Expects a clean end on Ctrl-C. */
export async function withLocalSystem(
  venue: string,
  settings: NodeJS.ProcessEnv,
  work: (output: string, tekil: (...words: readonly string[]) => Promise<string>) => Promise<void>,
): Promise<void> {
  const env = { KAFKA_REPLICATION_FACTOR: '1', ...settings, TEKIL_HOME: programFolder() };
  const child = spawn(process.execPath, [TEKIL, 'start', '--venue', venue], { env });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const exited = once(child, 'exit');
  const tekil = async (...words: readonly string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [TEKIL, ...words], { env })).stdout;
  try {
    await waitFor(
      'the start',
      () => output.includes('Press Ctrl-C') || child.exitCode !== null,
      START_TIMEOUT_MS,
    );
    expect(output).toContain('Press Ctrl-C');
    await work(output, tekil);
  } finally {
    child.kill('SIGINT');
    await exited;
  }
  expect(child.exitCode).toBe(0);
}
