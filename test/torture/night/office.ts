import { execFile } from 'node:child_process';
import { runNight } from '../../../src/db/nights/run-night';
import { packageRoot } from '../../../src/platform/package-root';
import { pollUntil } from '../../../src/platform/repeat';
import { newKeyFor } from '../../support/idempotency-keys';
import type { ApiAnswer, ApiClient, TestSystem } from '../../support/system';
import { POSTING_LOCK } from '../checker/night-evidence';
import type { RunLog } from '../log';
import type { TradingDay } from './set-up';

/** Longer than any series of faults. */
const STEP = { timeoutMs: 240_000, intervalMs: 500 };
/** An overload lasts until its clients have all their answers, long after the last fault. */
const OVERLOADED_STEP = { ...STEP, timeoutMs: 900_000 };
const FIRST_RUN = { timeoutMs: 60_000, intervalMs: 100 };
/** Fills wait for the balances that the first run has locked. */
const SECOND_RUN = { timeoutMs: 10_000, intervalMs: 50 };
const COMMAND_TIMEOUT_MS = 400_000;

/** The means of the operator who looks after the night. */
export interface Office {
  readonly system: TestSystem;
  readonly today: TradingDay;
  /** Its key may move money. */
  readonly operator: ApiClient;
  readonly log: Pick<RunLog, 'write'>;
  readonly isOverloaded: boolean;
  /** Aborts when the system stops. */
  readonly signal: AbortSignal;
}

/** Repeats a step while it throws or returns false. */
export async function insist<T>(
  { signal, isOverloaded }: Office,
  what: string,
  step: () => Promise<T | false>,
): Promise<T> {
  const limits = isOverloaded ? OVERLOADED_STEP : STEP;
  let cause: unknown;
  const done = await pollUntil(async () => {
    signal.throwIfAborted();
    const result = await step().catch((error: unknown) => {
      cause = error;
      return false as const;
    });
    return result === false ? undefined : { result };
  }, limits);
  if (done === undefined) throw new Error(`gave up on ${what}`, { cause });
  return done.result;
}

/** Sends an operator's request until it succeeds. With a body, it is a POST. */
export function ask(office: Office, path: string, body?: object): Promise<ApiAnswer> {
  const route = [body ? 'POST' : 'GET', `/v1/operator/${path}`] as const;
  const key = newKeyFor(...route);
  return insist(office, path, async () => {
    const answer = await office.operator.request(...route, body && { ...body, reason: 'a test' }, key);
    if (answer.status === 200 || answer.status === 201) return answer;
    office.log.write('answer', `${path}: ${answer.status} ${answer.body}`);
    throw new Error(answer.body);
  });
}

/** Runs `tekil`, and returns true if it succeeds. `kill` ends it with SIGKILL. */
export function tekil(
  { system, today, log, signal }: Office,
  command: string,
  kill = signal,
): Promise<boolean> {
  const env = { PATH: process.env['PATH'], ...system.env, ...today.env };
  const args = ['dist/src/cli/main.js', ...command.split(' ')];
  const ending = AbortSignal.any([signal, kill]);
  return new Promise((resolve) => {
    const child = execFile(
      process.execPath,
      args,
      { cwd: packageRoot(), env, timeout: COMMAND_TIMEOUT_MS },
      (error, out, err) => {
        ending.removeEventListener('abort', end);
        log.write(
          'process',
          `tekil ${command} ended with ${error?.signal ?? error?.code ?? 0}: ${out}${err}`,
        );
        resolve(error === null);
      },
    );
    const end = (): void => void child.kill('SIGKILL');
    ending.addEventListener('abort', end);
  });
}

/** The function behind `tekil night run`, which saves the start of a process. */
export function runHere({ system, today }: Office): ReturnType<typeof runNight> {
  return runNight(system.database.pool, {}, today);
}

/**
 * Holds `tekil night run` before its commit until a second run has calculated the same entries, and then kills it or lets it commit.
 * @returns false if nothing was due, or a fault came between
 */
export async function raceRuns(office: Office, end: 'kill' | 'commit'): Promise<boolean> {
  const holder = await office.system.database.pool.connect();
  const killing = new AbortController();
  const runs: Promise<unknown>[] = [];
  /** Returns the backend of a run once it waits for another one, by default the holder. */
  const awaitBlocked = async (run: Promise<unknown>, name: string, limits: typeof STEP, by?: number) => {
    let hasEnded = false;
    runs.push(run.catch(() => undefined).then(() => (hasEnded = true)));
    const found = await pollUntil(async () => {
      const { rows } = await holder.query<{ pid?: number }>(
        `select pid from pg_stat_activity
         where application_name = $1 and wait_event_type = 'Lock' and coalesce($2, pg_backend_pid()) = any (pg_blocking_pids(pid))`,
        [name, by],
      );
      return hasEnded ? {} : rows[0];
    }, limits);
    return found?.pid;
  };
  try {
    await holder.query(`select pg_advisory_lock(${POSTING_LOCK})`);
    const first = await awaitBlocked(tekil(office, 'night run', killing.signal), 'tekil night', FIRST_RUN);
    if (first === undefined) return false;
    const second = await awaitBlocked(runHere(office), 'tekil test', SECOND_RUN, first);
    if (end === 'commit') return second !== undefined;
    killing.abort();
    return true;
  } finally {
    holder.release(true);
    await Promise.all(runs);
  }
}
