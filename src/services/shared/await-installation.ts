/**
 * A process joins a consumer group or a task queue only once it has read the pin from its database. Before that, it could take
 * another installation's fills and orders, and could neither work on them nor say whose process it is.
 */
import type { Config, StandaloneConfig } from '../../config/config';
import { databaseFault } from '../../db/errors';
import { findInstallation } from '../../db/installation';
import { markOf } from '../../domain/installation-mark';
import { failureText } from '../../platform/failure-text';
import { Lifecycle, SERVER_WAIT_MS } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { PinError } from '../../platform/pin';
import { showProbeIn } from '../../platform/probe/show-result';
import { startProbe } from '../../platform/probe/watch';
import { pollUntil } from '../../platform/repeat';
import { withDatabase } from '../../platform/stored-pin';
import type { VenueAdapterOptions } from '../../venues/kit';
import { refuseCopiedJournal, schemaOf } from '../../venues/kit/open-journal';
import { findRefusal } from './installation-pin';
import { openAdminServer } from './process-resources';

const LIMITS = { timeoutMs: SERVER_WAIT_MS, intervalMs: 1_000 };

interface Parts<Settings = StandaloneConfig> {
  readonly config: Settings;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

interface Wait {
  readonly databaseUrl: string;
  /** The name under which the process probes its database. */
  readonly program: string;
  /** The check that fails meanwhile. The running process has one of this name, too. */
  readonly check: 'database' | 'journal';
}

/**
 * Waits until Tekil's database answers, and returns the mark of its installation.
 * @throws {PinError} or any other error that is no outage, such as a refused login
 */
export function awaitInstallation(
  lifecycle: Lifecycle,
  parts: Parts<Config>,
  program: string,
): Promise<string> {
  const { config } = parts;
  const { DATABASE_URL: databaseUrl } = config;
  return awaitDatabase(lifecycle, parts, { databaseUrl, program, check: 'database' }, async () => {
    const own = await withDatabase(databaseUrl, async (pool) => {
      const refusal = await findRefusal(pool, config);
      if (refusal !== undefined) throw new PinError(refusal);
      return findInstallation(pool, config.KAFKA_TOPIC_PREFIX);
    });
    if (own === undefined) throw new Error('the database has no schema; run "tekil bootstrap"');
    return markOf(own);
  });
}

/** Waits until the database of an adapter's journal answers. @throws like `awaitInstallation` */
export function awaitJournal(
  lifecycle: Lifecycle,
  parts: Parts,
  { databaseUrl, groupId, kafka }: Pick<VenueAdapterOptions, 'databaseUrl' | 'groupId' | 'kafka'>,
): Promise<void> {
  return awaitDatabase(lifecycle, parts, { databaseUrl, program: schemaOf(groupId), check: 'journal' }, () =>
    refuseCopiedJournal(databaseUrl, groupId, kafka),
  );
}

/** @param read has connections of its own. A pool of the process would hold up a stop until its attempt to connect has failed */
async function awaitDatabase<T>(
  lifecycle: Lifecycle,
  parts: Parts,
  wait: Wait,
  read: () => Promise<T>,
): Promise<T> {
  const waiting = new Lifecycle(parts.logger);
  let reason: Error | undefined;
  const done = await pollUntil(async () => {
    try {
      return { result: await read() };
    } catch (cause) {
      if (databaseFault(cause) === 'permanent') throw cause;
      const isFirst = reason === undefined;
      const text = `it joins no consumer group or task queue until it has read its installation from PostgreSQL: ${failureText(cause)}`;
      reason = new Error(text, { cause });
      if (!isFirst) return undefined;
      lifecycle.started('wait for the database', () => waiting.stop());
      await showWait(waiting, parts, wait, () => Promise.reject(reason ?? new Error(text)));
      return undefined;
    }
  }, LIMITS);
  await waiting.stop();
  if (done === undefined)
    throw new Error(`PostgreSQL did not answer within ${LIMITS.timeoutMs} ms`, { cause: reason });
  return done.result;
}

/** Shows the process as alive and not ready. The check and the probe each log their finding once. */
async function showWait(
  waiting: Lifecycle,
  { config, logger, metrics }: Parts,
  { databaseUrl, program, check }: Wait,
  failing: () => Promise<void>,
): Promise<void> {
  const probe = startProbe(
    { options: { connectionString: databaseUrl } },
    program,
    logger,
    showProbeIn(metrics),
  );
  waiting.started('probe', probe.stop);
  await openAdminServer(waiting, config, { logger, metrics }, { [check]: failing }).catch((err: unknown) => {
    // A standby adapter may share its port with the active one.
    logger.warn({ err }, 'the admin port stays closed while the process waits');
  });
}
