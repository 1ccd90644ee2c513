import type { FixSessionBody } from '../../contracts/system-state';
import { okIf, type CheckResult } from '../../platform/check-result';

const TIMEOUT_MS = 3_000;

/** The adapter has answered, but it isn't a fix-adapter. */
export class NoFixAdapterError extends Error {
  override readonly name = 'NoFixAdapterError';
}

/**
 * Reads the state of a FIX session from the metrics of its adapter.
 * @param adapter the URL of its admin server
 * @throws {NoFixAdapterError}
 * @throws {Error} if nothing answers
 */
export async function readFixSession(adapter: string): Promise<FixSessionBody> {
  const response = await fetch(new URL('/metrics', adapter), { signal: AbortSignal.timeout(TIMEOUT_MS) });
  const metrics = await response.text();
  const find = (pattern: string): string | null => new RegExp(`^${pattern}$`, 'm').exec(metrics)?.[1] ?? null;
  const numberOf = (name: string): number | null => {
    const text = find(`${name}.*} (\\S+)`);
    return text === null ? null : Number(text);
  };
  const isUp = numberOf('tekil_fix_line_up{');
  if (isUp === null) throw new NoFixAdapterError(`${adapter} is not the admin server of fix-adapter`);
  const lastMessage = numberOf('tekil_fix_last_message_timestamp_seconds{');
  return {
    adapter,
    state: numberOf('tekil_fix_halted{') === 1 ? 'numbers_lost' : isUp === 1 ? 'up' : 'down',
    ...(numberOf('tekil_fix_outside_schedule{') === 1 && { isOutsideSchedule: true }),
    source: find('tekil_fix_line_up{.*source="([^"]*)".*'),
    nextNumberToReceive: numberOf('tekil_fix_next_number{.*direction="incoming"'),
    nextNumberToSend: numberOf('tekil_fix_next_number{.*direction="outgoing"'),
    logons: numberOf('tekil_fix_logons{'),
    lastMessageAt: lastMessage === null ? null : new Date(lastMessage * 1_000).toISOString(),
    executionsWaiting: numberOf('tekil_venue_outgoing_executions{'),
    reportsSetAside: numberOf('tekil_venue_reports_set_aside{'),
  };
}

const UNKNOWN: Omit<FixSessionBody, 'adapter'> = {
  state: 'no_answer',
  source: null,
  nextNumberToReceive: null,
  nextNumberToSend: null,
  logons: null,
  lastMessageAt: null,
  executionsWaiting: null,
  reportsSetAside: null,
};

/** Reads the sessions of several adapters. One that doesn't answer has no other values. */
export async function readFixSessions(adapters: readonly string[]): Promise<FixSessionBody[]> {
  return Promise.all(
    adapters.map((adapter) => readFixSession(adapter).catch(() => ({ adapter, ...UNKNOWN }))),
  );
}

/** A line that its schedule has closed is no fault. */
export async function checkFixSessions(adapters: readonly string[]): Promise<CheckResult> {
  const notUp = (await readFixSessions(adapters)).filter(({ state }) => state !== 'up');
  const faulty = notUp.filter(({ state, isOutsideSchedule }) => state !== 'down' || !isOutsideSchedule);
  const namesOf = (sessions: readonly FixSessionBody[]): string =>
    sessions.map(({ source, adapter }) => source ?? adapter).join(', ');
  if (faulty.length > 0) return okIf(false, `not up: ${namesOf(faulty)}`, 'FIX session down');
  return okIf(true, notUp.length === 0 ? 'all lines are up' : `closed by the schedule: ${namesOf(notUp)}`);
}
