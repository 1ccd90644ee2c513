import { failureText } from '../../platform/failure-text';
import type { Logger } from '../../platform/logger';
import { withDatabase } from '../../platform/stored-pin';
import { migrate } from '../migrations';
import { allRows, type Queryable } from '../pool';
import type { DedupLayout } from '../retention/dedup-layout';
import { findLogins, type DatabaseUrls } from './logins';
import { OWNER } from './server';
import { checkRoles, setUpRoles } from './set-up-roles';

export interface DatabaseOptions {
  /** See `migrate`. */
  readonly dedupLayout?: DedupLayout | undefined;
  /** The schemas of the journals that the user of VENUE_DATABASE_URL keeps. */
  readonly journals?: readonly string[] | undefined;
  /** Gets what the operator should know, at once, because a later run wouldn't say it again. */
  readonly onNotes?: ((notes: readonly string[]) => void) | undefined;
}

/**
 * Migrates the database, and creates its users, roles and grants. Repeated and concurrent calls are safe, also beside running processes.
 * @returns the names of the migrations that this call applied.
 */
export async function prepareDatabase(
  urls: DatabaseUrls,
  { dedupLayout, journals = [], onNotes = () => undefined }: DatabaseOptions,
  logger: Logger,
): Promise<readonly string[]> {
  const connectionString = urls.DATABASE_OWNER_URL ?? urls.DATABASE_URL;
  const knowsService = urls.DATABASE_OWNER_URL !== undefined;
  await withDatabase(connectionString, requireOwner);
  const options = { logins: await findLogins(urls), journals, knowsService };
  const migrated = await migrate(
    {
      connectionString,
      dedupLayout,
      // A refusal must come before the migrations, which can stop the processes.
      before: (client) => checkRoles(client, options),
      after: async (client) => {
        onNotes(await setUpRoles(client, options));
      },
    },
    logger,
  );
  for (const { setting } of options.logins) {
    const url = urls[setting as keyof DatabaseUrls] ?? connectionString;
    await withDatabase(url, (pool) => pool.query('select')).catch((error: unknown) => {
      onNotes([
        `${setting} can't log in (${failureText(error)}); check its password, pg_hba.conf and the users of your pooler`,
      ]);
    });
  }
  return migrated;
}

async function requireOwner(queryable: Queryable): Promise<void> {
  const [other] = await allRows<{ user: string }>(queryable, {
    text: `select current_user as "user" where not (pg_has_role(${OWNER}, 'usage') and has_schema_privilege('public', 'create'))`,
  });
  if (other === undefined) return;
  throw new Error(
    `nothing was changed: ${other.user} doesn't own the database and its tables; put their owner into DATABASE_OWNER_URL`,
  );
}
