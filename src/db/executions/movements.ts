import { hash } from 'node:crypto';
import type { ReadMovements } from '../../contracts/movement-event';
import type { MoneyEntry } from '../../domain/money';
import {
  dateOf,
  describeConflict,
  isOtherCharge,
  MOVEMENT_TYPE,
  MovementBook,
  type AdoptedMovement,
  type Movement,
  type MovementVerdict,
  type MovementVersion,
} from '../../domain/movement';
import { awaitsRecovery } from '../books';
import { findCopiedMovements, type CopiedMovement } from './copies';
import { insertQuarantined, type QuarantinedMessage } from './quarantine';
import { allRows, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { bookFeesInKind } from '../positions/adjustments';
import { listLaterChanges } from '../positions/fees-in-kind';
import { lockPosition } from '../positions/positions';
import { lockMovements } from '../money/movement-locks';
import { findObstacles } from '../money/movement-obstacles';
import { recordMovementOffsets } from '../money/movement-offsets';
import { inTransaction } from '../transaction';
import { postEntries } from '../money/entries';

export interface TakenMovements {
  readonly verdicts: readonly MovementVerdict[];
  /** The messages that were not in quarantine before. */
  readonly quarantined: readonly QuarantinedMessage[];
  /** The booked movements that another source has reported, too. They are found again after a retry. */
  readonly copies: readonly CopiedMovement[];
}

/** Books the valid messages of a topic, and quarantines the others. Safe to retry. */
export async function takeMovements(
  pool: Pool,
  { valid, malformed }: ReadMovements,
): Promise<TakenMovements> {
  const movements = valid.map(({ movement }) => movement);
  const verdicts = await inTransaction(pool, (connection) => bookMovements(connection, movements));
  const refused = valid.flatMap((message, index) => quarantinedOf(message, verdicts[index]) ?? []);
  const quarantined = [...(await insertQuarantined(pool, [...malformed, ...refused]))];
  const origins = [...valid, ...malformed].map(({ origin }) => origin);
  await recordMovementOffsets(pool, origins, 'complete');
  const booked = verdicts.flatMap(({ verdict }, index) =>
    verdict === 'applied' || verdict === 'duplicate' ? (movements[index] ?? []) : [],
  );
  return { verdicts, quarantined, copies: await findCopiedMovements(pool, booked) };
}

/**
 * Books each revision once, and returns a verdict for each movement. A revision that arrives after a higher one leaves the
 * balance as it is, but moves its share to its own day.
 * @param isReplay true if an operator has checked the movements
 */
export function bookMovements(
  connection: PoolClient,
  movements: readonly Movement[],
  isReplay = false,
): Promise<MovementVerdict[]> {
  return withBook(connection, movements, async (book) => {
    const obstacles = await findObstacles(connection, movements);
    const earlier = await findQuarantined(connection, movements);
    return movements.map((movement, index) => {
      const obstacle = obstacles[index];
      // A recovery reads a message again, and its obstacle may have gone since.
      if (earlier.get(movement) === 'discard') return book.report(movement, 'an operator has discarded it');
      return book.report(movement, isReplay && obstacle?.isDoubt === true ? undefined : obstacle?.fault);
    });
  });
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

/** Finds the revisions that are neither booked nor quarantined, each once. */
export async function findUnknownMovements(
  queryable: Queryable,
  movements: readonly Movement[],
): Promise<Movement[]> {
  const book = new MovementBook(await findVersions(queryable, movements));
  const earlier = await findQuarantined(queryable, movements);
  return movements.filter(
    (movement) => !earlier.has(movement) && book.report(movement).verdict === 'applied',
  );
}

async function withBook<T>(
  connection: PoolClient,
  movements: readonly AdoptedMovement[],
  work: (book: MovementBook) => T | Promise<T>,
): Promise<T> {
  await lockMovements(
    connection,
    movements.map(({ accountId }) => accountId),
  );
  const book = new MovementBook(await findVersions(connection, movements));
  const result = await work(book);
  if (book.added.length > 0) await insertVersions(connection, book.added);
  await postInTheirUnits(connection, book.entries);
  return result;
}

/** Posts entries. Coins from before a split or symbol change leave their position before it, as if they had been in time. */
async function postInTheirUnits(connection: PoolClient, entries: readonly MoneyEntry[]): Promise<void> {
  if (entries.length === 0) return;
  const changes = await listLaterChanges(connection, entries);
  for (const change of changes) await lockPosition(connection, change);
  await postEntries(connection, entries);
  if (changes.length === 0 || (await awaitsRecovery(connection))) return;
  for (const change of changes) await bookFeesInKind(connection, change, change.cause);
}

/** `offset 0` keeps each lookup on its index, whatever the statistics say. */
async function findVersions(
  queryable: Queryable,
  movements: readonly AdoptedMovement[],
): Promise<MovementVersion[]> {
  const columns = ['accountId', 'source', 'kind', 'movementId', 'executionId'] as const;
  const rows = await allRows<{ version: MovementVersion }>(queryable, {
    name: 'find-movement-versions',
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

/** Finds the movements that an obstacle has put in quarantine, each with the operator's decision. */
async function findQuarantined(
  queryable: Queryable,
  movements: readonly Movement[],
): Promise<Map<Movement | undefined, string | null>> {
  const rows = await allRows<{ index: number; decision: string | null }>(queryable, {
    text: `
      select m.number::integer - 1 as "index", (select d.decision from operator_decisions d where d.id = q.decision_id) as "decision"
      from unnest($1::text[], $2::text[], $3::text[]) with ordinality as m (source, movement_id, content_hash, number), lateral (
        select decision_id from quarantined_events
        where reason = 'malformed' and coalesce(source, '') = m.source and coalesce(event_type, '') = '${MOVEMENT_TYPE}'
          and coalesce(execution_id, '') = m.movement_id and content_hash = decode(m.content_hash, 'hex') offset 0) q`,
    values: [
      movements.map(({ source }) => source),
      movements.map(({ movementId }) => movementId),
      movements.map((movement) => contentHashOf(movement)),
    ],
  });
  return new Map(rows.map(({ index, decision }) => [movements[index], decision]));
}

function quarantinedOf(
  { movement, origin }: ReadMovements['valid'][number],
  result: MovementVerdict | undefined,
): QuarantinedMessage | undefined {
  if (result?.verdict !== 'conflict' && result?.verdict !== 'malformed') return undefined;
  const { isUndated, ...message } = movement;
  const { source, accountId, movementId } = movement;
  return {
    reason: result.verdict,
    detail: 'fault' in result ? result.fault : describeConflict(movement, result.first),
    payload: JSON.stringify(message),
    contentHash: contentHashOf(movement, 'first' in result && isOtherCharge(movement, result.first)),
    fields: { source, type: MOVEMENT_TYPE, executionId: movementId, accountId },
    origin,
  };
}

/** @param isChargeOnly leaves out the symbol and the day, as the stored hashes of other charges do */
function contentHashOf(movement: Movement, isChargeOnly = false): string {
  const { accountId, kind, revision, currency, amount, executionId, symbol } = movement;
  const rest = isChargeOnly ? [] : [symbol, dateOf(movement)];
  return hash('sha256', JSON.stringify([accountId, kind, revision, currency, amount, executionId, ...rest]));
}
