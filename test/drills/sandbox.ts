import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../src/dev/programs/commands';

const SCRIPT_TIMEOUT_MS = 300_000;
const LOG_TAIL_CHARACTERS = 600;

/** A folder, and namespaces without a way out: fixed ports are free there, and all processes and mounts end with them. */
export interface Sandbox {
  readonly folder: string;
  /** Runs a bash script in the folder, and returns its standard output. @throws {Error} if one of its commands fails */
  readonly run: (script: string) => Promise<string>;
  /** The end of each `*.log` in the folder. */
  readonly logs: () => string;
  readonly close: () => Promise<void>;
}

/** Joins the words of a command for bash. */
export const quoted = (...words: readonly string[]): string =>
  words.map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`).join(' ');

/** Needs root. */
export async function openSandbox(): Promise<Sandbox> {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-sandbox-'));
  // It ends with its standard input, so also if the test is killed.
  const holder = spawn(
    'unshare',
    [
      '--net',
      '--mount',
      '--pid',
      '--fork',
      '--mount-proc',
      'sh',
      '-ec',
      'ip link set lo up; echo; read -r _',
    ],
    { stdio: ['pipe', 'pipe', 'inherit'] },
  );
  const ended = once(holder, 'exit');
  await Promise.race([once(holder.stdout, 'data'), ended]);
  if (holder.exitCode !== null) throw new Error('this machine does not let root create namespaces');
  const own = `/proc/${holder.pid}/ns`;
  const namespaces = [`--net=${own}/net`, `--mount=${own}/mnt`, `--pid=${own}/pid_for_children`];
  return {
    folder,
    run: (script) =>
      run('nsenter', [...namespaces, 'bash', '--norc', '-ec', `cd ${quoted(folder)}\n${script}`], {
        timeoutMs: SCRIPT_TIMEOUT_MS,
      }),
    logs: () =>
      readdirSync(folder)
        .filter((file) => file.endsWith('.log'))
        .map((file) => `${file}:\n${readFileSync(join(folder, file), 'utf8').slice(-LOG_TAIL_CHARACTERS)}`)
        .join('\n'),
    close: async () => {
      holder.stdin.end();
      await ended;
      rmSync(folder, { recursive: true });
    },
  };
}
