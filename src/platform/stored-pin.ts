/** Tekil's schema and each adapter's journal have the table `installation_pin`. */
import { escapeIdentifier, type ClientBase, type Pool } from 'pg';
import { silentLogger } from './logger';
import { addressOf, PinError, refusalOf, type Pin, type Servers } from './pin';
import { createPool } from './postgres-pool';

type Queryable = Pool | ClientBase;

const LIMITS = { size: 1, statementTimeoutMs: 10_000, connectTimeoutMs: 10_000 };

/** Lists the schemas in which the user has this right on the pin. A database that isn't migrated yet has none. */
export async function listPinSchemas(queryable: Queryable, right: 'select' | 'update'): Promise<string[]> {
  const { rows } = await queryable.query<{ schema: string }>(
    `select n.nspname as "schema" from pg_class c join pg_namespace n on n.oid = c.relnamespace
     where c.relname = 'installation_pin' and has_schema_privilege(n.oid, 'usage') and has_table_privilege(c.oid, $1::text)
     order by 1`,
    [right],
  );
  return rows.map(({ schema }) => schema);
}

/** Reads the pin of a database. Tekil's own comes before that of `journal`, which its last change may not have reached. */
export async function findPin(queryable: Queryable, journal?: string): Promise<Pin | undefined> {
  const readable = await listPinSchemas(queryable, 'select');
  for (const schema of ['public', journal]) {
    if (schema === undefined || !readable.includes(schema)) continue;
    const { rows } = await queryable.query<{ pin: Pin | null }>(
      `select pin from ${escapeIdentifier(schema)}.installation_pin where only_row`,
    );
    if (rows[0] !== undefined) return rows[0].pin ?? undefined;
  }
  return undefined;
}

export async function storePin(queryable: Queryable, schema: string, pin: Pin | undefined): Promise<void> {
  await queryable.query(
    `insert into ${escapeIdentifier(schema)}.installation_pin (pin) values ($1::jsonb)
     on conflict (only_row) do update set pin = excluded.pin`,
    [pin],
  );
}

/** True if Tekil's schema has neither a pin nor the record that it shall have none. */
export async function awaitsPin(queryable: Queryable): Promise<boolean> {
  if (!(await listPinSchemas(queryable, 'select')).includes('public')) return false;
  return (await queryable.query('select from public.installation_pin where only_row')).rowCount === 0;
}

/** Lets processes start without a pin, as after `tekil installation unpin`. A pin that exists stays. */
export async function waivePin(queryable: Queryable): Promise<void> {
  await queryable.query(
    'insert into public.installation_pin (pin) values (null) on conflict (only_row) do nothing',
  );
}

/** Identifies a database while its server runs. A copy differs, even one that was made from the server's files. */
export async function identifyDatabase(queryable: Queryable): Promise<string | undefined> {
  const { rows } = await queryable.query<{ identity: string }>(
    `select extract(epoch from pg_postmaster_start_time()) || '/' || current_database() as "identity"`,
  );
  return rows[0]?.identity;
}

/** Runs `work` on a connection of its own, before a program has opened its pools. */
export async function withDatabase<T>(databaseUrl: string, work: (pool: Pool) => Promise<T>): Promise<T> {
  const options = { ...LIMITS, connectionString: databaseUrl, applicationName: 'tekil installation' };
  const pool = createPool(options, silentLogger());
  try {
    return await work(pool);
  } finally {
    await pool.end();
  }
}

/** @throws {PinError} if the database may be a copy of the one that these servers belong to */
export async function refuseCopy(databaseUrl: string, servers: Servers, journal?: string): Promise<void> {
  const pin = await withDatabase(databaseUrl, (pool) => findPin(pool, journal));
  const refusal = refusalOf(pin, addressOf(databaseUrl), servers);
  if (refusal !== undefined) throw new PinError(refusal);
}
