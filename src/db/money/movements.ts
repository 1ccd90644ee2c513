import { hash } from 'node:crypto';
import type { ReadMovements } from '../../contracts/movement-event';
import {
  describeConflict,
  MOVEMENT_TYPE,
  MovementBook,
  type AdoptedMovement,
  type Movement,
  type MovementVerdict,
  type MovementVersion,
} from '../../domain/movement';
import { insertQuarantined, type QuarantinedMessage } from '../executions/quarantine';
import { allRows, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { recordMovementOffsets } from './movement-offsets';
import { inTransaction } from '../transaction';
import { postEntries } from './entries';

/** The first key of the advisory locks. */
const LOCK_CLASS = 702_453_391;
/** Accounts share this many locks, so that a batch can't fill PostgreSQL's lock table. A power of two. */
const LOCKS = 32;

export interface TakenMovements {
  readonly verdicts: readonly MovementVerdict[];
  /** The messages that were not in quarantine before. */
  readonly quarantined: readonly QuarantinedMessage[];
}

/** Books the valid messages of a topic, and quarantines the others. Safe to retry. */
export async function takeMovements(
  pool: Pool,
  { valid, malformed }: ReadMovements,
): Promise<TakenMovements> {
  const movements = valid.map(({ movement }) => movement);
  const verdicts = await inTransaction(pool, (connection) => bookMovements(connection, movements));
  const conflicts = valid.flatMap((message, index) => {
    const result = verdicts[index];
    return result?.verdict === 'conflict' ? [conflictOf(message, result.first)] : [];
  });
  const quarantined = [...(await insertQuarantined(pool, [...malformed, ...conflicts]))];
  const origins = [...valid, ...malformed].map(({ origin }) => origin);
  await recordMovementOffsets(pool, origins, 'complete');
  return { verdicts, quarantined };
}

/** Books each revision once, and returns a verdict for each movement. */
export function bookMovements(
  connection: PoolClient,
  movements: readonly Movement[],
): Promise<MovementVerdict[]> {
  return withBook(connection, movements, (book) => movements.map((movement) => book.report(movement)));
}

/** Books amounts that people have agreed on. Each counts until the venue reports a higher revision. */
export function adoptMovement(
  connection: PoolClient,
  ...movements: readonly AdoptedMovement[]
): Promise<void> {
  return withBook(connection, movements, (book) => {
    for (const movement of movements) book.adopt(movement);
  });
}

/** Finds the revisions that are not booked, each once. */
export async function findUnknownMovements(
  queryable: Queryable,
  movements: readonly Movement[],
): Promise<Movement[]> {
  const book = new MovementBook(await findVersions(queryable, movements));
  return movements.filter((movement) => book.report(movement).verdict === 'applied');
}

async function withBook<T>(
  connection: PoolClient,
  movements: readonly AdoptedMovement[],
  work: (book: MovementBook) => T,
): Promise<T> {
  await lockMovements(
    connection,
    movements.map(({ accountId }) => accountId),
  );
  const book = new MovementBook(await findVersions(connection, movements));
  const result = work(book);
  if (book.added.length > 0) await insertVersions(connection, book.added);
  await postEntries(connection, book.entries);
  return result;
}

/** Keeps the movements of accounts as they are until the transaction ends. A new movement has no row to lock. */
export async function lockMovements(connection: PoolClient, accountIds: readonly string[]): Promise<void> {
  await connection.query({
    text: `
      select pg_advisory_xact_lock(${LOCK_CLASS}, number)
      from (select distinct hashtext(id) & ${LOCKS - 1} as number from unnest($1::text[]) id order by 1) locks`,
    values: [accountIds],
  });
}

/** `offset 0` keeps each lookup on its index, whatever the statistics say. */
async function findVersions(
  queryable: Queryable,
  movements: readonly AdoptedMovement[],
): Promise<MovementVersion[]> {
  const columns = ['accountId', 'source', 'kind', 'movementId', 'executionId'] as const;
  const rows = await allRows<{ version: MovementVersion }>(queryable, {
    text: `
      with given as (
        select distinct * from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[])
          as g (account_id, source, kind, movement_id, execution_id)
      ), own as (
        select m.* from given g, lateral (
          select * from movements
          where (account_id, source, kind, movement_id) = (g.account_id, g.source, g.kind, g.movement_id) offset 0) m
      ), of_fills as (
        select m.* from (select source, execution_id from given union select source, execution_id from own) f, lateral (
          select * from movements where source = f.source and execution_id = f.execution_id offset 0) m
      )
      select json_strip_nulls(json_build_object(
        'source', source, 'accountId', account_id, 'kind', kind, 'movementId', movement_id, 'revision', revision,
        'adoption', adoption, 'currency', currency, 'amount', amount::text, 'executionId', execution_id, 'symbol', symbol,
        'occurredAt', ${rfc3339('occurred_at')})) as "version"
      from (select * from own union select * from of_fills) known`,
    values: columns.map((column) => movements.map((movement) => movement[column])),
  });
  return rows.map(({ version }) => version);
}

async function insertVersions(connection: PoolClient, versions: readonly MovementVersion[]): Promise<void> {
  await connection.query({
    text: `
      insert into movements
        (source, account_id, kind, movement_id, revision, adoption, currency, amount, execution_id, symbol, occurred_at)
      select * from json_to_recordset($1::json) as v (
        source text, "accountId" text, kind text, "movementId" text, revision integer, adoption integer, currency text,
        amount numeric, "executionId" text, symbol text, "occurredAt" timestamptz)`,
    values: [JSON.stringify(versions)],
  });
}

function conflictOf(
  { movement, origin }: ReadMovements['valid'][number],
  first: Movement,
): QuarantinedMessage {
  const { source, accountId, kind, movementId, revision, currency, amount, executionId } = movement;
  return {
    reason: 'conflict',
    detail: describeConflict(movement, first),
    payload: JSON.stringify(movement),
    contentHash: hash('sha256', JSON.stringify([accountId, kind, revision, currency, amount, executionId])),
    fields: { source, type: MOVEMENT_TYPE, executionId: movementId, accountId },
    origin,
  };
}
