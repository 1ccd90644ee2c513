import type { PoolClient } from '../pool';

export interface ComparedSubject {
  readonly subject: string;
  readonly kind: string | null;
  readonly executionId?: string | null;
  readonly accountId: string | null;
  readonly clientOrderId?: string | null;
  readonly symbol: string | null;
  readonly money?: object;
  readonly theirs: object | null;
  readonly ours: object | null;
}

/** Settles the differences that have gone or changed, and adds new ones. A superseded one stays until it is accepted or found anew. */
export async function updateDifferences(
  connection: PoolClient,
  source: string,
  compared: readonly ComparedSubject[],
): Promise<void> {
  if (compared.length === 0) return;
  const values = [source, JSON.stringify(compared)];
  const subjects = `
    jsonb_to_recordset($2::jsonb) as c (subject text, kind text, "executionId" text, "accountId" text, "clientOrderId" text,
                                        symbol text, theirs jsonb, ours jsonb, money jsonb)`;
  await connection.query({
    text: `
      update statement_differences d set settled_at = clock_timestamp()
      from ${subjects}
      where d.source = $1::text and d.subject = c.subject and d.settled_at is null
        and case when d.proposal ? 'superseded' then c.kind is not null
                 else (d.kind, d.theirs, d.ours) is distinct from (c.kind, c.theirs, c.ours) end`,
    values,
  });
  await connection.query({
    text: `
      insert into statement_differences
        (source, subject, kind, execution_id, account_id, client_order_id, symbol, theirs, ours, money)
      select $1::text, c.subject, c.kind, c."executionId", c."accountId", c."clientOrderId", c.symbol, c.theirs, c.ours, c.money
      from ${subjects}
      where c.kind is not null
        -- A conflict would use up an id each time.
        and not exists (select from statement_differences d
                        where d.source = $1::text and d.subject = c.subject and d.settled_at is null)
      on conflict (source, subject) where settled_at is null do nothing`,
    values,
  });
}
