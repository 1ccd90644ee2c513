import { createHash } from 'node:crypto';
import { ROLE_KINDS, ROLE_NAME, type RoleKind, type Server, type User } from '../../domain/database-roles';
import { JOURNALS } from '../../platform/journal-schemas';
import { allRows, type Queryable } from '../pool';

/** What remains of PostgreSQL's 63 bytes after `tekil_service_of_`. */
const MAX_SUFFIX_BYTES = 46;

/** SQL for the owner of Tekil's tables. Before the first migration, that is the user who runs it. */
export const OWNER = `coalesce(
  (select relowner from pg_class where relname = 'pgmigrations' and relnamespace = 'public'::regnamespace),
  (select oid from pg_roles where rolname = current_user))`;

/** SQL for the databases in which a role has a right or owns something. Every user may read that about all databases. */
const USES = `
  select distinct s.refobjid as role, s.deptype = 'o' as is_owned, d.datname::text as database, d.datname = current_database() as is_here
  from pg_shdepend s join pg_database d on d.oid = case s.classid when 'pg_database'::regclass then s.objid else s.dbid end
  where s.refclassid = 'pg_authid'::regclass`;

/** The names of an installation's roles. */
export function rolesOf(database: string): Record<RoleKind, string> {
  const suffix =
    Buffer.byteLength(database) <= MAX_SUFFIX_BYTES
      ? database
      : createHash('sha256').update(database).digest('hex').slice(0, 16);
  const names = ROLE_KINDS.map((kind) => [kind, `tekil_${kind}_of_${suffix}`]);
  return Object.fromEntries(names) as Record<RoleKind, string>;
}

export interface ServerState extends Server {
  readonly database: string;
  readonly mayCreateRoles: boolean;
}

/** Reads the roles and users of the whole server. It needs no rights. */
export async function readServer(queryable: Queryable): Promise<ServerState> {
  const [state] = await allRows<Omit<ServerState, 'own' | 'roles' | 'users'> & { databases: string[] }>(
    queryable,
    {
      text: `
      select current_database() as "database", array(select datname::text from pg_database) as "databases",
             has_database_privilege('public', current_database(), 'connect') as "isOpen",
             to_regclass('public.pgmigrations') is null as "isNew", rolsuper or rolcreaterole as "mayCreateRoles"
      from pg_roles where rolname = current_user`,
    },
  );
  if (state === undefined) throw new Error("the session's user has been dropped");
  const roles = await allRows<{ name: string; hasRightsHere: boolean; elsewhere: string[] }>(queryable, {
    text: `
      with uses as materialized (${USES})
      select rolname as "name",
             exists (select from pg_class c, aclexplode(c.relacl) a
                     where c.relname = 'orders' and c.relnamespace = 'public'::regnamespace and a.grantee = r.oid)
             or exists (select from pg_database d, aclexplode(d.datacl) a
                        where d.datname = current_database() and a.grantee = r.oid) as "hasRightsHere",
             array(select distinct database from uses where role = r.oid and not is_here order by 1) as "elsewhere"
      from pg_roles r where rolname ~ $1::text order by 1`,
    values: [ROLE_NAME],
  });
  const namesakes = new Map(
    state.databases.flatMap((database) => Object.values(rolesOf(database)).map((role) => [role, database])),
  );
  return {
    ...state,
    own: rolesOf(state.database),
    roles: roles.map((role) => ({ ...role, database: namesakes.get(role.name) })),
    users: await listUsers(queryable),
  };
}

/** From PostgreSQL 16 on, whoever creates a role becomes its administrator, which shows as a membership without its rights. */
function listUsers(queryable: Queryable): Promise<User[]> {
  return allRows<User>(queryable, {
    text: `
      with recursive uses as materialized (${USES}), grants as materialized (
        select member, roleid from pg_auth_members m join pg_roles r on r.oid = m.member
        where not (m.admin_option and r.rolcreaterole) or pg_has_role(member, roleid, 'usage')
      ), memberships (member, role) as (
        select oid, oid from pg_roles
        union
        select m.member, g.roleid from memberships m join grants g on g.member = m.role
      )
      select u.rolname as "name", u.rolcanlogin as "canLogIn",
             coalesce(array_agg(r.rolname::text) filter (where r.rolname ~ $1::text), '{}') as "roles",
             u.oid in (select nspowner from (${JOURNALS}) journals) as "ownsJournal",
             bool_or(r.oid in (select role from uses where is_owned and not is_here)) as "ownsElsewhere",
             u.rolreplication or bool_or(r.rolname in ('pg_read_all_data', 'pg_read_all_stats')
               or r.rolname !~ $1::text and r.oid in (select role from uses where is_here)) as "hasBusinessHere",
             array(select distinct datname::text from pg_stat_activity
                   where usesysid = u.oid and datname <> current_database() and application_name like 'tekil %') as "worksIn"
      from pg_roles u join memberships m on m.member = u.oid join pg_roles r on r.oid = m.role
      where u.rolname !~ $1::text and u.rolname !~ '^pg_' and not pg_has_role(u.oid, ${OWNER}, 'usage')
      group by u.oid, u.rolname, u.rolcanlogin, u.rolreplication order by 1`,
    values: [ROLE_NAME],
  });
}
