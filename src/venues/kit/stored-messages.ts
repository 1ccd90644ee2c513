import { escapeIdentifier, type Pool } from 'pg';
import type { OrderKey } from '../../domain/order';
import type { JournalTimes } from '../../domain/order-steps';
import { JOURNALS } from '../../platform/journal-schemas';

/** A message of a venue, as it came. */
export interface StoredMessage {
  /** RFC 3339. */
  readonly receivedAt: string;
  readonly raw: string;
  /** Why it is set aside; null if it isn't. */
  readonly fault: string | null;
}

/** A command that an adapter has stored before it sent anything to its venue. */
export interface SentCommand {
  /** When Tekil sent it. RFC 3339. */
  readonly sentAt: string;
  readonly content: Readonly<Record<string, unknown>>;
}

/** What an adapter has sent to its venue about an order, and what it has got again. Each is left out if there is none. */
export interface Traffic {
  sent?: { readonly sentAt: string; readonly raw: string }[];
  duplicates?: {
    readonly source: string;
    readonly type: string;
    readonly executionId: string;
    readonly count: number;
    readonly lastAt: string;
  }[];
}

/** An order has more of them only if somebody is testing. */
const MAX_MESSAGES = 1_000;

const rfc3339 = (time: string): string =>
  `to_char(${time} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

const REPORTS = (journal: string): string => `
  select ${rfc3339('r.received_at')} as "receivedAt", r.raw, r.fault
  from ${journal}.orders o join ${journal}.reports r on r.order_id = o.id
  where o.account_id = $1::text and o.client_order_id = $2::text and r.raw is not null
  order by r.number
  limit $3::int`;

const COMMANDS = (journal: string): string => `
  select coalesce(c.content ->> 'sentAt', ${rfc3339('c.received_at')}) as "sentAt", c.content
  from ${journal}.orders o join ${journal}.commands c on c.order_id = o.id
  where o.account_id = $1::text and o.client_order_id = $2::text
  order by c.number
  limit $3::int`;

/** The journal of an earlier kit lacks some columns, so they are read from the row as JSON. Another adapter's orders are left out. */
const COMMAND_TIMES = (journal: string): string => `
  select c.command, c.attempt::float8 as attempt, ${rfc3339('c.received_at')} as "storedAt",
         ${rfc3339(`(to_jsonb(c) ->> 'called_at')::timestamptz`)} as "calledAt",
         -- A cancel stays waiting during its call.
         case to_jsonb(c) ->> 'state' when 'dropped' then true when 'waiting' then c.command <> 'CANCEL' else false end as "isUnsent"
  from ${journal}.orders o join ${journal}.commands c on c.order_id = o.id
  where o.account_id = $1::text and o.client_order_id = $2::text and c.command <> 'STATUS_REQUEST'
    and to_jsonb(o) ->> 'is_foreign' is distinct from 'true'
  order by c.number
  limit $3::int`;

const REPORT_TIMES = (journal: string): string => `
  select r.event ->> 'type' as type, r.event ->> 'executionId' as "executionId", ${rfc3339('r.received_at')} as "storedAt"
  from ${journal}.orders o join ${journal}.reports r on r.order_id = o.id
  where o.account_id = $1::text and o.client_order_id = $2::text and r.event is not null
  order by r.number
  limit $3::int`;

const SENT = (journal: string): string => `
  select ${rfc3339('s.sent_at')} as "sentAt", s.raw
  from ${journal}.orders o join ${journal}.commands c on c.order_id = o.id join ${journal}.sent_messages s on s.command_id = c.id
  where o.account_id = $1::text and o.client_order_id = $2::text
  order by s.sent_at
  limit $3::int`;

const REPEATED = (journal: string): string => `
  select r.event ->> 'source' as source, r.event ->> 'type' as type, r.event ->> 'executionId' as "executionId",
         d.count::float8 as count, ${rfc3339('d.last_at')} as "lastAt"
  from ${journal}.orders o join ${journal}.reports r on r.order_id = o.id join ${journal}.repeated_reports d on d.report_number = r.number
  where o.account_id = $1::text and o.client_order_id = $2::text and r.event is not null
  order by d.last_at
  limit $3::int`;

/** Reads the traffic of an order. The journal of an earlier kit lacks its tables. */
export async function readTraffic(pool: Pool, order: OrderKey): Promise<Traffic> {
  const { rows } = await pool.query<{ journal: string }>(
    `select journal from unnest($1::text[]) journal where has_table_privilege(to_regclass(journal || '.sent_messages'), 'select')`,
    [await findJournals(pool)],
  );
  const journals = rows.map(({ journal }) => journal);
  const sent = await readFrom<NonNullable<Traffic['sent']>[number]>(journals, pool, order, SENT);
  const duplicates = await readFrom<NonNullable<Traffic['duplicates']>[number]>(
    journals,
    pool,
    order,
    REPEATED,
  );
  return { ...(sent.length === 0 ? {} : { sent }), ...(duplicates.length === 0 ? {} : { duplicates }) };
}

/** Reads when adapters have stored and sent the commands of an order, and when they have stored its reports. */
export async function readJournalTimes(pool: Pool, order: OrderKey): Promise<JournalTimes> {
  const journals = await findJournals(pool);
  return {
    commands: await readFrom(journals, pool, order, COMMAND_TIMES),
    reports: await readFrom(journals, pool, order, REPORT_TIMES),
  };
}

/** Reads what venues have sent about an order. */
export async function readStoredMessages(pool: Pool, order: OrderKey): Promise<StoredMessage[]> {
  return readFrom(await findJournals(pool), pool, order, REPORTS);
}

/** Reads what venues were told about an order, and what they have sent. */
export async function readVenueMessages(
  pool: Pool,
  order: OrderKey,
): Promise<{ commands: SentCommand[]; reports: StoredMessage[] } & Traffic> {
  const journals = await findJournals(pool);
  return {
    commands: await readFrom(journals, pool, order, COMMANDS),
    reports: await readFrom(journals, pool, order, REPORTS),
    ...(await readTraffic(pool, order)),
  };
}

/** Lists the journals of all adapters in a database. */
export async function listJournals(pool: Pool): Promise<{ schema: string; isReadable: boolean }[]> {
  const { rows } = await pool.query<{ schema: string; isReadable: boolean }>(`
    select nspname as schema, has_schema_privilege(oid, 'usage') and has_table_privilege(reports, 'select') as "isReadable"
    from (${JOURNALS}) journals order by 1`);
  return rows;
}

/** Finds the journals that the user may read. */
async function findJournals(pool: Pool): Promise<string[]> {
  const journals = await listJournals(pool);
  return journals.filter(({ isReadable }) => isReadable).map(({ schema }) => escapeIdentifier(schema));
}

async function readFrom<Row extends object>(
  journals: readonly string[],
  pool: Pool,
  { accountId, clientOrderId }: OrderKey,
  textOf: (journal: string) => string,
): Promise<Row[]> {
  const found: Row[] = [];
  for (const journal of journals) {
    const { rows } = await pool.query<Row>(textOf(journal), [accountId, clientOrderId, MAX_MESSAGES]);
    found.push(...rows);
  }
  return found;
}
