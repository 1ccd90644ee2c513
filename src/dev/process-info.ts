import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Asks the operating system about a process: Linux through /proc, others through `ps`. */

const PS_TIMEOUT_MS = 60_000;
/** The output of `ps` would otherwise change with the user's language and time zone. */
const FIXED_FORMAT = { LC_ALL: 'C', TZ: 'UTC' };

/** Undefined if there is no process with this pid, or only a zombie. */
export function startTimeOf(pid: number): string | undefined {
  return process.platform === 'linux' ? startTimeFromProc(pid) : startTimeFromPs(pid);
}

/** Returns true only if the process is running, and its command line is known not to contain the path. */
export function runsWithout(pid: number, path: string): boolean {
  if (process.platform === 'linux') return readProc(pid, 'cmdline')?.includes(path) === false;
  // `ps` escapes other characters, so only the part after the last of them can be compared.
  const plainEnd = path.split(/[^\w ./-]/).at(-1) ?? '';
  return askPs(pid, ['args'])?.includes(plainEnd) === false;
}

/**
 * Reads fields 3 (state) and 22 (start time in ticks since boot) of /proc/PID/stat. Field 2 is the program's name in
 * parentheses and may contain spaces.
 */
function startTimeFromProc(pid: number): string | undefined {
  const stat = readProc(pid, 'stat') ?? '';
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' ? undefined : fields[19];
}

function startTimeFromPs(pid: number): string | undefined {
  const [, state, startedAt] = /^(\S)\S* +(.+)$/.exec(askPs(pid, ['stat', 'lstart']) ?? '') ?? [];
  return state === 'Z' ? undefined : startedAt;
}

function readProc(pid: number, file: string): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return undefined;
  }
}

function askPs(pid: number, columns: readonly string[]): string | undefined {
  const args = ['-ww', '-p', String(pid), ...columns.flatMap((column) => ['-o', `${column}=`])];
  const env = { ...process.env, ...FIXED_FORMAT };
  try {
    return execFileSync('ps', args, { env, encoding: 'utf8', stdio: 'pipe', timeout: PS_TIMEOUT_MS }).trim();
  } catch {
    return undefined;
  }
}
