import { DatabaseError, escapeIdentifier, escapeLiteral, type Client } from 'pg';
import {
  findSharing,
  findUnknownService,
  planMemberships,
  type Membership,
  type MembershipPlan,
} from '../../domain/database-roles';
import { allRows } from '../pool';
import { alignGrants } from './grants';
import { giveJournal } from './journals';
import { scramVerifier, type Login } from './logins';
import { OWNER, readServer, type ServerState } from './server';

export interface RoleOptions {
  readonly logins: readonly Login[];
  /** The schemas that the adapter's user gets for its journals. */
  readonly journals: readonly string[];
  /** True if the settings say who the processes are. Otherwise DATABASE_URL names the owner only for this command. */
  readonly knowsService: boolean;
}

/** A statement about the server's roles, which the owner may lack the right to run. */
interface RoleStatement {
  readonly text: string;
  /** What a DBA gets in its place, if it has a secret. */
  readonly shown?: string;
}

interface Members {
  readonly server: ServerState;
  readonly logins: readonly Login[];
  readonly plan: MembershipPlan;
  readonly adapter: string | undefined;
}

const ANALYST_LIMITS = { statement_timeout: '5min', idle_in_transaction_session_timeout: '1min' };
/** A running adapter waits behind the change of its journal's owner. */
const LOCK_TIMEOUT_MS = 1_500;
const INSUFFICIENT_PRIVILEGE = '42501';
const UNDEFINED_OBJECT = '42704';

/** Finds out whether `setUpRoles` would be refused, and changes nothing. The tables may be those of any release. @throws {Error} with the remedy */
export async function checkRoles(client: Client, options: RoleOptions): Promise<void> {
  await transact(client, 'rollback', () => changeMembers(client, options));
}

/**
 * Creates the installation's users and roles, and aligns their rights. It is one transaction, so running processes never lack a right.
 * @returns notes for the operator
 */
export function setUpRoles(client: Client, options: RoleOptions): Promise<string[]> {
  return transact(client, 'commit', async () => {
    const members = await changeMembers(client, options);
    // PostgreSQL cuts longer names.
    const journals = options.journals.map((name) => name.slice(0, 63));
    return members === undefined ? [] : changeRights(client, members, journals);
  });
}

async function transact<T>(client: Client, end: 'commit' | 'rollback', work: () => Promise<T>): Promise<T> {
  await client.query(`begin; set local lock_timeout = ${LOCK_TIMEOUT_MS}`);
  try {
    const result = await work();
    await client.query(end);
    return result;
  } catch (error) {
    // The connection may be what has failed.
    await client.query('rollback').catch(() => undefined);
    throw error;
  }
}

/** Returns undefined if everything connects as an owner who can't create roles. */
async function changeMembers(client: Client, options: RoleOptions): Promise<Members | undefined> {
  const server = await readServer(client);
  const logins = await withoutOwners(client, options.logins, server);
  const usesRoles = logins.length > 0 || server.roles.some(({ hasRightsHere }) => hasRightsHere);
  if (!usesRoles && !server.mayCreateRoles && !options.knowsService) return undefined;
  const plan = planOrRefuse(server, logins, options.knowsService);
  const adapter = logins.find(({ kind }) => kind === 'adapter')?.name;
  await runAllOrAsk(client, [
    ...createRoles(server, logins),
    ...plan.joins.map((membership) => ({ text: grantOf(membership) })),
    ...(await revokeMemberships(client, plan.leaves)),
    ...(await joinAdapter(client, adapter)),
  ]);
  return { server, logins, plan, adapter };
}

async function changeRights(
  client: Client,
  members: Members,
  journals: readonly string[],
): Promise<string[]> {
  const { server, logins, plan, adapter } = members;
  const notes: string[] = [];
  if (adapter !== undefined)
    for (const journal of journals)
      notes.push(...(await giveJournal(client, journal, { name: adapter, role: server.own.adapter })));
  await alignGrants(client, server.own, journals);
  if (server.isOpen)
    await client.query(`revoke connect on database ${escapeIdentifier(server.database)} from public`);
  const unlimited = await tryEach(client, await limitAnalysts(client, server.own.analyst));
  return [
    ...notes,
    ...plan.joins
      .filter(({ user }) => !logins.some(({ name }) => name === user))
      .map(({ user, role }) => `${user} keeps its access as a member of ${role}`),
    ...plan.undecided.map(
      (membership) =>
        `${membership.user} has lost its access, because it may belong to another installation; if it is this one's, run: ${grantOf(membership)}`,
    ),
    ...unlimited.map((text) => `an analyst lacks a time limit until a DBA runs: ${text}`),
  ];
}

function planOrRefuse(server: ServerState, logins: readonly Login[], knowsService: boolean): MembershipPlan {
  const plan = planMemberships(server, logins);
  const refusal =
    findSharing(server, logins) ??
    findWrongPassword(server, logins) ??
    (knowsService ? undefined : findUnknownService(server, plan));
  if (refusal !== undefined) throw new Error(`nothing was changed: ${refusal}`);
  return plan;
}

/** Leaves out the URLs whose user has the owner's rights, or acts as one of Tekil's roles already. */
async function withoutOwners(
  client: Client,
  logins: readonly Login[],
  { users }: ServerState,
): Promise<Login[]> {
  const existing = await allRows<{ name: string }>(client, {
    text: 'select rolname as "name" from pg_roles',
  });
  const isIn = (list: readonly { name: string }[], name: string): boolean =>
    list.some((each) => each.name === name);
  return logins.filter(({ name }) => isIn(users, name) || !isIn(existing, name));
}

/** Whoever doesn't know an existing user's password may have chosen its name by chance. */
function findWrongPassword({ users, own }: ServerState, logins: readonly Login[]): string | undefined {
  const wrong = logins.find(
    ({ name, kind, isRefused }) =>
      isRefused && users.some((user) => user.name === name && !user.roles.includes(own[kind])),
  );
  if (wrong === undefined) return undefined;
  return `${wrong.setting}: the user ${wrong.name} exists, and has another password; put that password or a new user's name into the URL`;
}

function createRoles({ own, roles, users }: ServerState, logins: readonly Login[]): RoleStatement[] {
  const missing = (name: string): boolean => ![...roles, ...users].some((each) => each.name === name);
  const newUsers = new Map(logins.filter(({ name }) => missing(name)).map((login) => [login.name, login]));
  return [
    ...Object.values(own)
      .filter(missing)
      .map((role) => ({ text: `create role ${escapeIdentifier(role)}` })),
    ...[...newUsers.values()].map(({ name, password, setting }) => {
      const text = `create role ${escapeIdentifier(name)} login`;
      if (password === undefined) return { text };
      return {
        text: `${text} password ${escapeLiteral(scramVerifier(password))}`,
        shown: `${text} password 'the password of ${setting}'`,
      };
    }),
  ];
}

function grantOf({ user, role }: Membership): string {
  return `grant ${escapeIdentifier(role)} to ${escapeIdentifier(user)}`;
}

/** From PostgreSQL 16 on, a revoke that doesn't name another grantor leaves its grant in place. */
function revokeMemberships(client: Client, leaves: readonly Membership[]): Promise<RoleStatement[]> {
  return allRows<RoleStatement>(client, {
    text: `
      select format('revoke %I from %I', r.rolname, u.rolname) || coalesce(' granted by ' || quote_ident(g.rolname), '') as "text"
      from jsonb_to_recordset($1::jsonb) as l ("user" text, role text)
      join pg_roles u on u.rolname = l.user join pg_roles r on r.rolname = l.role
      join pg_auth_members m on (m.member, m.roleid) = (u.oid, r.oid)
      left join pg_roles g on g.oid = m.grantor and current_setting('server_version_num')::int >= 160000`,
    values: [JSON.stringify(leaves)],
  });
}

/** Only a member of a user can give it a schema, and grant what it owns. The owner can then also dump the journal. */
async function joinAdapter(client: Client, adapter: string | undefined): Promise<RoleStatement[]> {
  if (adapter === undefined) return [];
  return allRows<RoleStatement>(client, {
    text: `
      select format('grant %I to %s', $1::text, ${OWNER}::regrole) as "text"
      where not exists (select from pg_roles where rolname = $1::text and pg_has_role(${OWNER}, oid, 'usage'))`,
    values: [adapter],
  });
}

/** PostgreSQL keeps time limits for each user. The processes get none, and a limit that a DBA has set stays. */
function limitAnalysts(client: Client, analyst: string): Promise<RoleStatement[]> {
  return allRows<RoleStatement>(client, {
    text: `
      select format('alter role %I in database %I set %s = %L', rolname, datname, key, value) as "text"
      from pg_roles r, pg_database d, jsonb_each_text($2::jsonb)
      where datname = current_database() and rolcanlogin and pg_has_role(r.oid, $1::name, 'usage')
        and not has_table_privilege(r.oid, to_regclass('public.orders'), 'insert')
        and not exists (select from pg_db_role_setting, unnest(setconfig) as setting
                        where (setrole, setdatabase) = (r.oid, d.oid) and starts_with(setting, key || '='))`,
    values: [analyst, JSON.stringify(ANALYST_LIMITS)],
  });
}

async function runAllOrAsk(client: Client, statements: readonly RoleStatement[]): Promise<void> {
  const refused = await tryEach(client, statements);
  if (refused.length === 0) return;
  // The others are rolled back, and these may need them.
  const all = statements.map(({ text, shown = text }) => `  ${shown};`).join('\n');
  throw new Error(
    `nothing was changed: the owner may not manage these roles. Have a DBA run this, and then run the command again:\n${all}`,
  );
}

/** Returns the statements that the user lacks the right to run. */
async function tryEach(client: Client, statements: readonly RoleStatement[]): Promise<string[]> {
  const refused: string[] = [];
  for (const { text, shown = text } of statements) {
    try {
      await client.query(`savepoint statement; ${text}; release statement`);
    } catch (error) {
      const code = error instanceof DatabaseError ? error.code : undefined;
      // A role is undefined if its creation was refused, or if somebody has just dropped it.
      if (code !== INSUFFICIENT_PRIVILEGE && code !== UNDEFINED_OBJECT) throw error;
      await client.query('rollback to statement');
      if (code === INSUFFICIENT_PRIVILEGE) refused.push(shown);
    }
  }
  return refused;
}
