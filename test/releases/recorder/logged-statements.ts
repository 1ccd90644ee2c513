import { readFileSync } from 'node:fs';
import { Client } from 'pg';

/**
 * An entry of the log: the application's name, then a statement that can span several lines. Those of a venue adapter are
 * about its journal, which is migrated when the adapter starts, so no older process uses it. Migrations run only once.
 */
const STATEMENT =
  /^tekil (?!venue adapter|readiness of|migrate)[^|]*\|LOG: {2}(?:execute [^:]+|statement): (.*)/s;
/** The processes also read the journals, whose migrations only add. */
const READS_JOURNAL = /\b(from|join) "\w+"\./;
/** Others, like `begin` and `set`, don't depend on the schema. */
const USES_SCHEMA = /^(select|insert|update|delete|with)\b/i;

/** Makes PostgreSQL log all statements from now on. */
export async function logStatements(databaseUrl: string): Promise<void> {
  const client = new Client({ connectionString: databaseUrl });
  await client.connect();
  await client.query(`alter system set log_statement = 'all'`);
  await client.query(`alter system set log_line_prefix = '%a|'`);
  await client.query('select pg_reload_conf()');
  await client.end();
}

/** Returns the different statements of Tekil's processes, one on each line and therefore without comments. */
export function readStatements(logFile: string): string {
  const entries = readFileSync(logFile, 'utf8').split(/^(?=[^\t\n|]*\|)/m);
  const statements = entries
    .map((entry) => STATEMENT.exec(entry)?.[1]?.replaceAll(/-- .*/g, '').replaceAll(/\s+/g, ' ').trim() ?? '')
    .filter((text) => USES_SCHEMA.test(text) && !READS_JOURNAL.test(text));
  return `${[...new Set(statements)].toSorted().join('\n')}\n`;
}
