import { foreignDatabases } from '../../domain/database-roles';
import { allRows, type Queryable } from '../pool';
import { findMissingGrants } from './grants';
import { readServer } from './server';

export const GRANT_REMEDY = 'run "tekil bootstrap" with the owner in DATABASE_OWNER_URL';

/**
 * Describes each right that the processes lack, and each way in which another installation can reach this database, with its remedy.
 * @throws {Error} if the user can't read the tables at all
 */
export async function findRoleFaults(queryable: Queryable): Promise<string[]> {
  const server = await readServer(queryable);
  const missing = await findMissingGrants(queryable, server.own.service);
  if (
    missing.some(
      ({ role, privilege, tables }) =>
        role !== server.own.service && privilege === 'select' && tables.includes('pgmigrations'),
    )
  )
    throw new Error(`the user can't read the tables; ${GRANT_REMEDY}`);
  const own = Object.values(server.own);
  const shared = server.roles.filter(({ name, hasRightsHere }) => hasRightsHere && !own.includes(name));
  const faults = [
    ...missing.map(
      ({ role, privilege, tables }) => `${role} lacks the grant of ${privilege} on ${tables.join(', ')}`,
    ),
    ...shared.map(
      ({ name }) => `${name} has rights in this database, but isn't this installation's own role`,
    ),
    ...(server.isOpen
      ? [`every user of the server can connect to ${server.database}, and hold Tekil's locks`]
      : []),
  ].map((fault) => `${fault}; ${GRANT_REMEDY}`);
  if (server.isOpen || shared.length > 0) return faults;
  const foreign = server.users.filter((user) => user.canLogIn && foreignDatabases(server, user).length > 0);
  const admitted = await allRows<{ name: string }>(queryable, {
    text: `
      select rolname as "name" from pg_roles
      where rolname = any ($1::text[]) and has_database_privilege(oid, current_database(), 'connect') order by 1`,
    values: [foreign.map(({ name }) => name)],
  });
  const remedy = `${GRANT_REMEDY}, and revoke what you have granted to that user yourself`;
  return [
    ...faults,
    ...admitted.map(
      ({ name }) => `${name} belongs to another installation, and can connect to this one; ${remedy}`,
    ),
  ];
}
