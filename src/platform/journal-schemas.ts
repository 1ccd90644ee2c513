/** SQL for the rows of `pg_namespace` that have the journal of a venue adapter. `reports` is the oid of that table. */
export const JOURNALS = `
  select n.*, c.oid as reports from pg_namespace n join pg_class c on c.relnamespace = n.oid join pg_attribute a on a.attrelid = c.oid
  where c.relname = 'reports' and a.attname = 'digest'`;
