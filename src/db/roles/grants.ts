/** The rights of an installation's roles. `tekil bootstrap` grants exactly these, and `tekil status` compares with them. */
import { escapeIdentifier } from 'pg';
import { ROLE_NAME, type RoleKind } from '../../domain/database-roles';
import { JOURNALS } from '../../platform/journal-schemas';
import { allRows, type Queryable } from '../pool';
import { OWNER } from './server';

/** The processes may read, insert and update in every table, and also delete in these. */
const DELETABLE: readonly string[] = [
  'account_limits',
  'close_out_claims',
  'commission_schedules',
  'console_sessions',
  'content_trades',
  'corrected_accounts',
  'currency_pairs',
  'due_closings',
  'duplicates',
  'early_cancels',
  'fill_blocks',
  'group_wakes',
  'holidays',
  'idempotency_keys',
  'impossible_fills',
  'instrument_names',
  'instruments',
  'margin_corridors',
  'margin_levels',
  'margin_marks',
  'open_brackets',
  'order_checks',
  'order_repairs',
  'overdue_orders',
  'parked_executions',
  'person_sessions',
  'plan_commissions',
  'plan_limits',
  'plan_margin_rates',
  'processed_events',
  'protection_gaps',
  'publications',
  'quote_minutes',
  'statement_amounts',
  'statement_positions',
  'statement_trades',
  'task_failures',
  'venue_backlogs',
  'venue_commands',
  'venues',
  'waiting_executions',
  'write_off_checks',
];

/** They may do less in these, so that no entry of the audit log or the ledger can be changed. */
const RESTRICTED: Readonly<Record<string, readonly string[]>> = {
  pgmigrations: ['select'],
  audit_log: ['select', 'insert', 'update (is_published)'],
  money_entries: ['select', 'insert', 'update (number)'],
  transfers: ['select', 'insert'],
  charges: ['select', 'insert'],
  plan_members: ['select', 'insert'],
  plan_conversions: ['select', 'insert'],
  plan_write_offs: ['select', 'insert'],
  movements: ['select', 'insert'],
  current_movements: ['select', 'insert'],
  nights: ['select', 'insert'],
};

/** Analysts may read every table, but only these columns of those with sessions and the hashes of keys. */
const CONFIDENTIAL: Readonly<Record<string, readonly string[]>> = {
  api_keys: [
    'key_id',
    'account_id',
    'scope',
    'person',
    'backend',
    'may_move_money',
    'created_at',
    'expires_at',
    'revoked_at',
  ],
  console_sessions: [],
  person_sessions: [],
};

interface Target {
  /** Follows `grant … on`. */
  readonly target: string;
  /** Precedes `grant`, for objects that don't exist yet. */
  readonly prefix: string;
  readonly type: 'database' | 'schema' | 'table' | 'partition' | 'sequence' | 'future';
  readonly name: string;
  readonly place: 'tekil' | 'journal';
  /** What Tekil's roles have on it, those of other installations included. */
  readonly granted: readonly { readonly role: string; readonly privilege: string }[];
}

const CONNECT = { 'tekil database': () => ['connect'] };
const ENTER = { ...CONNECT, 'tekil schema': () => ['usage'] };
const select = (): string[] => ['select'];

/** The privileges of each role on each kind of object, by the object's name. Partitions are reached through their table. */
const PRIVILEGES: Readonly<
  Record<
    RoleKind,
    Partial<Record<`${Target['place']} ${Target['type']}`, (name: string) => readonly string[]>>
  >
> = {
  service: {
    ...ENTER,
    'tekil table': (name) =>
      RESTRICTED[name] ?? ['select', 'insert', 'update', ...(DELETABLE.includes(name) ? ['delete'] : [])],
    // `tekil status` compares sequences with their tables.
    'tekil sequence': select,
    // The API and the console show the messages about an order.
    'journal schema': () => ['usage'],
    'journal table': select,
    'journal sequence': select,
    'journal future': select,
  },
  adapter: { ...ENTER, 'tekil table': (name) => (name === 'installation_pin' ? select() : []) },
  analyst: {
    ...ENTER,
    'tekil table': (name) => CONFIDENTIAL[name]?.map((column) => `select (${column})`) ?? select(),
  },
  guest: CONNECT,
};

function privilegesOf(
  kind: RoleKind,
  { type, name, place }: Pick<Target, 'type' | 'name' | 'place'>,
): readonly string[] {
  return PRIVILEGES[kind][`${place} ${type}`]?.(name) ?? [];
}

const grantsIn = (acl: string, column = `''`): string => `
  select r.rolname as role, lower(a.privilege_type) || ${column} as privilege
  from aclexplode(${acl}) a join pg_roles r on r.oid = a.grantee where r.rolname ~ $1::text`;

/** Lists what the user may grant in Tekil's schemas. An adapter's tables get their grants from default privileges when it creates them. */
const TARGETS = `
  with schemas as (
    select oid, nspname, nspowner, nspacl, case nspname when 'public' then 'tekil' else 'journal' end as place
    from pg_namespace where nspname = 'public' or nspname = any ($2::text[]) or oid in (select oid from (${JOURNALS}) journals)
  )
  select format('database %I', datname) as "target", '' as "prefix", 'database' as "type", datname::text as "name", 'tekil' as "place",
         array(select to_jsonb(g) from (${grantsIn('datacl')}) g) as "granted"
  from pg_database where datname = current_database() and pg_has_role(datdba, 'usage')
  union all
  select format('schema %I', nspname), '', 'schema', nspname, place, array(select to_jsonb(g) from (${grantsIn('nspacl')}) g)
  from schemas where pg_has_role(nspowner, 'usage')
  union all
  select format('%s %I.%I', case relkind when 'S' then 'sequence' else 'table' end, nspname, relname), '',
         case when relkind = 'S' then 'sequence' when relispartition then 'partition' else 'table' end, relname, place,
         array(select to_jsonb(g) from (${grantsIn('relacl')}) g
               union all
               select to_jsonb(g) from pg_attribute, lateral (${grantsIn('attacl', `format(' (%I)', attname)`)}) g
               where attrelid = c.oid and attacl is not null and not attisdropped)
  from schemas s join pg_class c on c.relnamespace = s.oid
  where relkind in ('r', 'p', 'v', 'm', 'f', 'S') and pg_has_role(relowner, 'usage')
  union all
  select objects, format('alter default privileges for role %s in schema %I ', nspowner::regrole, nspname), 'future', nspname, place,
         array(select to_jsonb(g) from pg_default_acl, lateral (${grantsIn('defaclacl')}) g
               where (defaclrole, defaclnamespace, defaclobjtype) = (nspowner, s.oid, code::"char"))
  from schemas s, (values ('r', 'tables'), ('S', 'sequences')) as kinds (code, objects)
  where place = 'journal' and pg_has_role(nspowner, 'usage')`;

/**
 * Gives the installation's roles their rights, and takes all others from them and from the roles of other installations.
 * @param journals schemas in which an adapter has yet to create its tables
 */
export async function alignGrants(
  queryable: Queryable,
  own: Readonly<Partial<Record<RoleKind, string>>>,
  journals: readonly string[],
): Promise<void> {
  const wantedOn = (target: Target): Target['granted'] =>
    Object.entries(own).flatMap(([kind, role]) =>
      privilegesOf(kind as RoleKind, target).map((privilege) => ({ role, privilege })),
    );
  const apply = async (statementsFor: (target: Target) => string[]): Promise<void> => {
    const targets = await allRows<Target>(queryable, { text: TARGETS, values: [ROLE_NAME, journals] });
    await queryable.query({ text: targets.flatMap(statementsFor).join(';') });
  };
  const lacking = (all: Target['granted'], some: Target['granted']): Target['granted'] =>
    all.filter(
      (each) => !some.some(({ role, privilege }) => role === each.role && privilege === each.privilege),
    );
  // Revoking a privilege on a table also revokes it on the columns, so the grants are read again.
  await apply((on) =>
    lacking(on.granted, wantedOn(on)).map(
      ({ role, privilege }) =>
        `${on.prefix}revoke ${privilege} on ${on.target} from ${escapeIdentifier(role)}`,
    ),
  );
  await apply((on) =>
    lacking(wantedOn(on), on.granted).map(
      ({ role, privilege }) => `${on.prefix}grant ${privilege} on ${on.target} to ${escapeIdentifier(role)}`,
    ),
  );
}

export interface MissingGrant {
  readonly role: string;
  readonly privilege: string;
  readonly tables: readonly string[];
}

/** Lists the rights of the processes that the current user lacks. The owner, who lacks none, gets the list for the role `service`. */
export async function findMissingGrants(queryable: Queryable, service: string): Promise<MissingGrant[]> {
  const privileges = new Set(['select', 'insert', 'update', 'delete', ...Object.values(RESTRICTED).flat()]);
  const lacking = await allRows<MissingGrant>(queryable, {
    text: `
      select r.rolname as "role", privilege, array_agg(c.relname::text order by c.relname) as "tables"
      from pg_roles r, pg_class c, unnest($1::text[]) as privilege
      where (r.rolname = current_user or r.rolname = $2::text and pg_has_role(c.relowner, 'usage'))
        and c.relnamespace = 'public'::regnamespace and c.relkind in ('r', 'p') and not c.relispartition
        and pg_has_role(${OWNER}, c.relowner, 'usage')
        and not has_table_privilege(r.oid, c.oid, split_part(privilege, ' ', 1))
        and not exists (select from pg_attribute a
                        where a.attrelid = c.oid and case when split_part(privilege, ' ', 2) = '(' || a.attname || ')'
                          then has_column_privilege(r.oid, c.oid, a.attnum, split_part(privilege, ' ', 1)) end)
      group by 1, 2 order by 1, 2`,
    values: [[...privileges], service],
  });
  const isWanted = (privilege: string, name: string): boolean =>
    privilegesOf('service', { type: 'table', name, place: 'tekil' }).includes(privilege);
  return lacking
    .map((row) => ({ ...row, tables: row.tables.filter((table) => isWanted(row.privilege, table)) }))
    .filter(({ tables }) => tables.length > 0);
}
