/** An adapter stores in its journal whether it can send, and its address, so that commands need no setting to ask it. */
import { escapeIdentifier, type Pool } from 'pg';
import { failureOf, type Checks } from '../../platform/admin-server';
import type { CheckResult } from '../../platform/check-result';
import type { Logger } from '../../platform/logger';
import { createPool } from '../../platform/postgres-pool';
import { repeat } from '../../platform/repeat';
import { listJournals } from './stored-messages';

const INTERVAL_MS = 2_000;
const TIMEOUT_MS = 2_000;
/** Several turns, each of which can wait for its checks, a connection and its statement. */
const MAX_AGE_SECONDS = 15;

interface Place {
  readonly databaseUrl: string;
  readonly schema: string;
  readonly commandTopic: string;
  /** Empty unless the checks include the line to the venue. */
  readonly adminUrl: () => string;
}

interface Report {
  readonly schema: string;
  readonly adminUrl: string;
  readonly fault: string | null;
  readonly ageSeconds: number;
}

/** Stores the first fault of these checks again and again. Only the process that has the journal may call it. */
export function keepReportingReadiness(
  { databaseUrl, schema, commandTopic, adminUrl }: Place,
  checks: Checks,
  logger: Logger,
): { readonly stop: () => Promise<void> } {
  const pool = createPool(
    {
      connectionString: databaseUrl,
      schema,
      size: 1,
      statementTimeoutMs: TIMEOUT_MS,
      connectTimeoutMs: TIMEOUT_MS,
      applicationName: `tekil readiness of ${schema}`,
    },
    logger,
  );
  const store = async (fault: string | undefined): Promise<void> => {
    try {
      await pool.query(
        `insert into readiness (command_topic, admin_url, fault, reported_at) values ($1::text, $2::text, $3::text, now())
         on conflict (only_row) do update
         set command_topic = excluded.command_topic, admin_url = excluded.admin_url, fault = excluded.fault, reported_at = excluded.reported_at`,
        [commandTopic, adminUrl(), fault],
      );
    } catch (error) {
      logger.warn({ err: error }, 'could not store whether the adapter is ready');
    }
  };
  const reports = repeat(async () => {
    const faults = await Promise.all(Object.values(checks).map(failureOf));
    await store(faults.find((fault) => fault !== undefined));
  }, INTERVAL_MS);
  return {
    stop: async () => {
      await reports.stop();
      await store('it has stopped');
      await pool.end();
    },
  };
}

/** Judges the adapter that has last reported for this topic. Returns undefined if none has, in the journals that the user may read. */
export async function checkReadiness(journals: Pool, commandTopic: string): Promise<CheckResult | undefined> {
  const latest = await findLatestReport(journals, commandTopic);
  if (latest === undefined) return undefined;
  const { schema, fault, ageSeconds } = latest;
  const reason = ageSeconds > MAX_AGE_SECONDS ? `it has not reported for ${Math.round(ageSeconds)} s` : fault;
  return reason === null
    ? { state: 'ok', detail: `${schema} is ready` }
    : { state: 'FAILED', detail: `${schema} is not ready: ${reason}; read its log` };
}

/** Returns the admin server of the adapter that reports for this topic. The port of a silent one may be another program's by now. */
export async function findAdminUrl(journals: Pool, commandTopic: string): Promise<string | undefined> {
  const latest = await findLatestReport(journals, commandTopic);
  const isCurrent = latest !== undefined && latest.ageSeconds <= MAX_AGE_SECONDS;
  return isCurrent && latest.adminUrl !== '' ? latest.adminUrl : undefined;
}

/** Returns true if the reports for this topic cover the line to the venue, and not only the kit's own parts. */
export async function isLineReported(journals: Pool, commandTopic: string): Promise<boolean> {
  return ((await findLatestReport(journals, commandTopic))?.adminUrl ?? '') !== '';
}

async function findLatestReport(journals: Pool, commandTopic: string): Promise<Report | undefined> {
  const reports: Report[] = [];
  for (const { schema, isReadable } of await listJournals(journals)) {
    const table = `${escapeIdentifier(schema)}.readiness`;
    if (!isReadable || !(await mayRead(journals, table))) continue;
    const { rows } = await journals.query<Report>(
      `select $1::text as "schema", admin_url as "adminUrl", fault, extract(epoch from now() - reported_at)::float8 as "ageSeconds"
       from ${table} where command_topic = $2::text`,
      [schema, commandTopic],
    );
    reports.push(...rows);
  }
  return reports.toSorted((a, b) => a.ageSeconds - b.ageSeconds)[0];
}

/** Only its adapter migrates a journal. So one that a retired adapter has left behind may lack the table for good. */
async function mayRead(journals: Pool, table: string): Promise<boolean> {
  const { rowCount } = await journals.query(
    `select where has_table_privilege(to_regclass($1::text), 'select')`,
    [table],
  );
  return rowCount === 1;
}
