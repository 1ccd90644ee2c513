import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

/**
 * The options with which a shell reads its input like pasted lines, without the user's settings. With `-c`, even an interactive zsh
 * would accept comments.
 */
const OPTIONS = {
  bash: ['--norc', '-O', 'expand_aliases'],
  zsh: ['--no-rcs', '--interactive', '--no-zle', '--no-monitor', '--no-prompt-sp', '--no-prompt-cr'],
};

export type Shell = keyof typeof OPTIONS;

interface Place {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly timeout?: number;
}

/** Starts a shell in a process group of its own, as in a terminal, where Ctrl-C reaches all of its processes. */
export function openShell(shell: Shell, { env, ...options }: Place): ChildProcessWithoutNullStreams {
  return spawn(shell, OPTIONS[shell], {
    ...options,
    env: { ...env, PS1: '', PS2: '' },
    detached: true,
    // An interactive shell ignores SIGTERM.
    killSignal: 'SIGHUP',
  });
}

/** Runs lines in a new shell, and returns their standard output. @throws if the last one fails */
export async function pasteInto(shell: Shell, lines: string, place: Place): Promise<string> {
  const child = openShell(shell, place);
  child.stdin.end(`${lines}\n`);
  const [printed, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
  if (child.exitCode !== 0) throw new Error(`${lines}\nfails in ${shell}:\n${printed}${errors}`);
  return printed;
}
