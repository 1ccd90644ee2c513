import type { Pool } from 'pg';
import type { CheckResult } from '../check-result';
import type { Logger } from '../logger';
import { repeat, type Repetition } from '../repeat';
import { findingsOf, type ProbeResult } from './findings';
import { processName } from './notices';
import { Probe, probeOnce } from './probe';

const CALM_PAUSE_MS = 15_000;
const FAULT_PAUSE_MS = 5_000;
const TIMEOUT_MS = 5_000;
/** For a person who waits for the result. */
const SHORT_TIMEOUT_MS = 3_000;
const HELD_UP_AFTER_MS = 1_000;

/** The probes of this process, by the connection string that they watch. */
const watches = new Map<
  string | undefined,
  { readonly latest: () => ProbeResult | undefined; readonly hurry: () => void }
>();

/** Probes the database of a pool again and again, and logs each change. */
export function startProbe(
  pool: { readonly options: Pick<Pool['options'], 'connectionString'> },
  program: string,
  logger: Logger,
  onResult?: (result: ProbeResult) => void,
): Repetition {
  const { connectionString } = pool.options;
  const probe = new Probe({ connectionString, timeoutMs: TIMEOUT_MS, process: processName(program) });
  let latest: ProbeResult | undefined;
  const run = async (signal: AbortSignal): Promise<void> => {
    const result = await probe.run();
    if (signal.aborted) return probe.close();
    logChanges(causesOf(latest), result, logger);
    latest = result;
    try {
      onResult?.(result);
    } catch (error) {
      logger.error({ err: error }, 'the result of the probe could not be passed on');
    }
  };
  const { hurry, stop } = repeat(run, () => (causesOf(latest).length === 0 ? CALM_PAUSE_MS : FAULT_PAUSE_MS));
  watches.set(connectionString, { latest: () => latest, hurry });
  return {
    stop: () => {
      watches.delete(connectionString);
      // pg never settles a connection attempt that is ended, so the run in progress isn't awaited.
      void stop();
      return probe.close();
    },
  };
}

function causesOf(result: ProbeResult | undefined): string[] {
  return result === undefined ? [] : findingsOf(result).map(({ cause }) => cause);
}

function logChanges(before: readonly string[], result: ProbeResult, logger: Logger): void {
  const findings = findingsOf(result);
  for (const finding of findings.filter(({ cause }) => !before.includes(cause)))
    logger.warn(finding, 'the probe has found a fault');
  if (findings.length === 0 && before.length > 0) logger.info('the probe succeeds again');
}

/** Describes the latest result for a pool's database. A command has none, so it probes now. */
export async function checkProbe(pool: Pool, timeoutMs = SHORT_TIMEOUT_MS): Promise<CheckResult> {
  const options = { connectionString: pool.options.connectionString, timeoutMs };
  const findings = findingsOf(watches.get(options.connectionString)?.latest() ?? (await probeOnce(options)));
  if (findings.length === 0)
    return { state: 'ok', detail: 'a new connection commits; no blocking session, no wrong clock' };
  return {
    state: 'FAILED',
    detail: findings.map(({ cause, detail }) => `${cause}: ${detail}`).join('; '),
    headline: `Trading at risk: ${findings.map(({ cause }) => cause.replaceAll('_', ' ')).join(', ')}`,
  };
}

/**
 * Looks for the cause while urgent work takes long, because afterwards PostgreSQL no longer shows what it has waited for.
 * @returns a function that ends this, and returns the last fault
 */
export function watchDelay(pool: Pool): () => ProbeResult['fault'] {
  const { connectionString } = pool.options;
  const probe = new Probe({ connectionString, timeoutMs: SHORT_TIMEOUT_MS, ownBlockerAgeMs: 0 });
  let fault: ProbeResult['fault'];
  let looks: Repetition | undefined;
  const look = async (signal: AbortSignal): Promise<void> => {
    fault = (await probe.run()).fault;
    if (signal.aborted) await probe.close();
    else if (fault !== undefined) watches.get(connectionString)?.hurry();
  };
  const timer = setTimeout(() => {
    looks = repeat(look, HELD_UP_AFTER_MS);
  }, HELD_UP_AFTER_MS);
  return () => {
    clearTimeout(timer);
    void looks?.stop();
    // A command ends now. Its wait may have fallen between two probes of the processes, and only those can page.
    void (watches.has(connectionString) ? probe.close() : probe.handOver());
    return fault;
  };
}
