import { escapeIdentifier } from 'pg';
import { allRows, type Queryable } from '../pool';
import { OWNER } from './server';

export interface AdapterUser {
  readonly name: string;
  /** The role of this installation's adapters. */
  readonly role: string;
}

/** A journal stays with another adapter's user of this installation once it has tables. That of the owner, or a copied one, may move. */
const SCHEMA = `
  select pg_get_userbyid(nspowner) as "owner", pg_has_role($2::name, nspowner, 'usage') as "isUsable",
         pg_has_role(nspowner, 'usage') and (
           not exists (select from pg_class where relnamespace = n.oid) or pg_has_role(nspowner, ${OWNER}, 'usage')
           or not pg_has_role(nspowner, $3::name, 'usage') and exists (
             select from pg_roles r where starts_with(rolname, 'tekil_adapter_of_') and pg_has_role(nspowner, r.oid, 'usage'))
         ) as "mayMove"
  from pg_namespace n where nspname = $1::text`;

/** Indexes and sequences follow their tables. */
const HAND_OVER = `
  select format('alter schema %I owner to %I', $1::text, $2::text) as "text"
  union all
  select format('alter table %I.%I owner to %I', nspname, relname, $2::text)
  from pg_class c join pg_namespace n on n.oid = c.relnamespace where nspname = $1::text and relkind = 'r'`;

/**
 * Gives an adapter's user the schema of a journal. The adapter creates the tables itself.
 * @returns a note if the journal remains another user's
 */
export async function giveJournal(
  queryable: Queryable,
  schema: string,
  user: AdapterUser,
): Promise<string[]> {
  const [found] = await allRows<{ owner: string; isUsable: boolean; mayMove: boolean }>(queryable, {
    text: SCHEMA,
    values: [schema, user.name, user.role],
  });
  if (found === undefined) {
    const text = `create schema ${escapeIdentifier(schema)} authorization ${escapeIdentifier(user.name)}`;
    await queryable.query({ text });
    return [];
  }
  if (found.isUsable) return [];
  if (!found.mayMove)
    return [`the journal ${schema} belongs to ${found.owner}, so its adapter can't connect as ${user.name}`];
  const statements = await allRows<{ text: string }>(queryable, {
    text: HAND_OVER,
    values: [schema, user.name],
  });
  for (const statement of statements) await queryable.query(statement);
  return [];
}
