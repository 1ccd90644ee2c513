import type { StatementBody } from '../../contracts/statements';
import { nounFor } from '../../domain/noun-for';
import { namesOf } from '../../domain/names-of';
import type { Author } from '../audit-log';
import { allRows, rfc3339, type PoolClient, type Queryable } from '../pool';
import { compareOpenDifferences } from './compare-statements';

/**
 * One operator can't end a difference by withdrawing or replacing its statement. It stays open as that operator's proposal to accept
 * it, marked as `superseded`, until a second one agrees.
 */

const MAX_NAMED = 10;

interface Undecided {
  readonly id: string;
}

/**
 * Call it before the statements of a locked source are changed, and its result once they are compared again.
 * @returns a function that opens the differences again which the change has ended, and returns notes
 */
export async function watchDifferences(
  connection: PoolClient,
  source: string,
  { by, reason }: Author,
): Promise<() => Promise<string[]>> {
  // What the books have resolved in the meantime needs nobody.
  await compareOpenDifferences(connection, source);
  const open = await allRows<Undecided>(connection, {
    text: `
      select id::text as "id" from statement_differences where source = $1::text and settled_at is null and decision is null`,
    values: [source],
  });
  return async () => {
    const ended = await listEnded(
      connection,
      open.map(({ id }) => id),
    );
    if (ended.length === 0) return [];
    await connection.query({
      text: `
        update statement_differences
        set settled_at = null, proposal = $2::jsonb || jsonb_build_object('at', ${rfc3339('now()')})
        where id = any ($1::bigint[])`,
      values: [
        ended.map(({ id }) => id),
        JSON.stringify({ decision: 'accept', reason, by, superseded: true }),
      ],
    });
    return [
      `a second operator has to accept what this would end, which stays open until then: ${namedBreaks(ended)}`,
    ];
  };
}

/** Leaves out a difference that has only changed, because its successor is open. */
function listEnded(queryable: Queryable, ids: readonly string[]): Promise<Undecided[]> {
  return allRows(queryable, {
    text: `
      select d.id::text as "id" from statement_differences d
      where d.id = any ($1::bigint[]) and d.settled_at is not null and d.decision is null
        and not exists (select from statement_differences n where n.source = d.source and n.subject = d.subject and n.settled_at is null)
      order by d.id`,
    values: [ids],
  });
}

/** Names what was adopted about the trades, positions and amounts of a statement. Its withdrawal undoes none of it. */
export async function noteAdopted(queryable: Queryable, { id, source }: StatementBody): Promise<string[]> {
  const adopted = await allRows<Undecided>(queryable, {
    text: `
      select d.id::text as "id" from statement_differences d
      where d.source = $1::text and d.decision ->> 'decision' = 'adopt'
        and (exists (select from statement_trades t
                     where t.source = d.source and t.statement_id = $2::bigint
                       and t.execution_id = coalesce(d.execution_id, d.money ->> 'executionId'))
          or exists (select from statement_amounts a where a.statement_id = $2::bigint and a.subject = d.subject)
          or exists (select from statement_positions p
                     where p.source = d.source and p.statement_id = $2::bigint and d.kind = 'POSITION'
                       and (p.account_id, p.symbol, p.quantity) = (d.account_id, d.symbol, (d.theirs ->> 'quantity')::numeric)))
      order by d.id`,
    values: [source, id],
  });
  return adopted.length === 0
    ? []
    : [
        `what was adopted from it stays booked, until an adjustment or a correction takes it back: ${namedBreaks(adopted)}`,
      ];
}

function namedBreaks(differences: readonly Undecided[]): string {
  const ids = differences.map(({ id }) => id);
  return `${nounFor(ids.length, 'break')} ${namesOf(ids, MAX_NAMED)}`;
}
