import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { z } from 'zod';
import { pollUntil } from '../platform/repeat';
import { startTimeOf } from './process-info';

/** `kill` takes a pid of zero or below as a process group, which could include the caller. */
const recordSchema = z.object({ pid: z.number().int().positive(), startedAt: z.string().min(1) });

/** Identifies a process. The start time is needed because the system reuses pids. */
export type ProcessRecord = Readonly<z.output<typeof recordSchema>>;

const POLL_INTERVAL_MS = 25;

/** Returns true if the recorded process is still running. */
export function isRunning({ pid, startedAt }: ProcessRecord): boolean {
  return startTimeOf(pid) === startedAt;
}

/** Writes the identity of a running process to `file`, so that a later start can find and stop it. */
export function recordProcess(file: string, pid: number): void {
  const startedAt = startTimeOf(pid);
  if (startedAt === undefined) return;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify({ pid, startedAt }));
}

export function deleteRecord(file: string): void {
  rmSync(file, { force: true });
}

/** The process recorded in `file` if it is still running. */
export function findRecordedProcess(file: string): ProcessRecord | undefined {
  try {
    const record = recordSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    return isRunning(record) ? record : undefined;
  } catch {
    // The file is missing or incomplete.
    return undefined;
  }
}

/**
 * Stops the process recorded in `file`, if it is still running. Sends SIGKILL if it ignores `signal` for `timeoutMs`.
 * @throws {Error} if the process survives SIGKILL.
 */
export async function stopRecordedProcess(
  file: string,
  signal: NodeJS.Signals,
  timeoutMs: number,
): Promise<void> {
  const found = findRecordedProcess(file);
  if (found !== undefined) {
    sendSignal(found, signal);
    if (!(await endsWithin(found, timeoutMs))) {
      sendSignal(found, 'SIGKILL');
      if (!(await endsWithin(found, timeoutMs))) {
        throw new Error(`process ${found.pid} is left over from an earlier start and cannot be stopped`);
      }
    }
  }
  deleteRecord(file);
}

function sendSignal({ pid }: ProcessRecord, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // ESRCH: the process has just ended.
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}

/** Waits for the process to end. Returns false if it is still running after `timeoutMs`. */
export async function endsWithin(record: ProcessRecord, timeoutMs: number): Promise<boolean> {
  const hasEnded = (): true | undefined => (isRunning(record) ? undefined : true);
  return (await pollUntil(hasEnded, { timeoutMs, intervalMs: POLL_INTERVAL_MS })) ?? false;
}
