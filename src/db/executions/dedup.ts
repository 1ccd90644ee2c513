import type { HashedExecution } from '../../domain/content-hash';
import { executionIdentityText, type Execution, type ExecutionIdentity } from '../../domain/execution';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { isDueParked } from './parked-executions';

/**
 * Deduplication of executions, in three steps:
 *
 * 1. `findAlreadyHandled`: the fill-bridge drops known duplicates before it signals a workflow. This saves work but
 *    guarantees nothing, because two copies can pass at the same time.
 * 2. `claimExecutions`: the transaction that applies an execution inserts its identity into `processed_events`. The
 *    primary key lets exactly one transaction succeed.
 * 3. `findBookedDifferently`: once the cleanup has deleted the dedup row, the unique constraints on fills and
 *    amendments still prevent a second booking. This function tells a duplicate from a conflict in that case.
 */

/** The part of an execution that `findAlreadyHandled` needs. */
interface ExecutionContent {
  readonly execution: ExecutionIdentity & Pick<Execution, 'executedAt'>;
  readonly contentHash: string;
}

/**
 * Finds the executions that were processed or set aside before with the same content. An execution that is not returned
 * is new, its dedup row has been deleted, or it is parked although its order exists by now.
 *
 * Equal content implies an equal `executedAt`, so on a partitioned table each look-up reads a single partition.
 */
export async function findAlreadyHandled<E extends ExecutionContent>(
  queryable: Queryable,
  executions: readonly E[],
): Promise<Set<E>> {
  if (executions.length === 0) return new Set();
  const rows = await allRows<{ number: number }>(queryable, {
    name: 'find-already-handled',
    text: `
      with e as materialized (
        select source, event_type, event_id, event_time, number,
               substring($5::bytea from (number * 32 - 31)::integer for 32) as content_hash
        from unnest($1::text[], $2::text[], $3::text[], $4::timestamptz[]) with ordinality
          as given (source, event_type, event_id, event_time, number)
      )
      select e.number::integer as "number"
      from e join processed_events p using (source, event_type, event_id, event_time)
      where p.content_hash = e.content_hash
      union all
      select e.number::integer
      from e join parked_executions k
        on (k.source, k.event_type, k.execution_id, k.content_hash)
         = (e.source, e.event_type, e.event_id, e.content_hash)
      where not ${isDueParked('k')}
      union all
      select e.number::integer
      from e join quarantined_events q
        on (coalesce(q.source, ''), coalesce(q.event_type, ''), coalesce(q.execution_id, ''), q.content_hash)
         = (e.source, e.event_type, e.event_id, e.content_hash)
      where q.reason in ('conflict', 'wrong_order')`,
    values: [
      ...identityColumns(executions),
      executions.map(({ execution }) => execution.executedAt),
      // All hashes in one value, 32 bytes each: an array of texts would be twice as large and much slower to encode.
      Buffer.from(executions.map(({ contentHash }) => contentHash).join(''), 'hex'),
    ],
  });
  return new Set(rows.map(({ number }) => executions[number - 1]).filter((found) => found !== undefined));
}

export interface ClaimedExecutions {
  /** New executions, claimed by this transaction, which must apply them. */
  readonly claimed: readonly HashedExecution[];
  /** Processed before with the same content, or an operator has decided about them. */
  readonly duplicates: readonly HashedExecution[];
  /** Processed before with different content. */
  readonly conflicts: readonly Conflict[];
}

interface Conflict {
  readonly conflicting: HashedExecution;
  /** The content hash of the execution that was processed first. */
  readonly firstHash: string;
}

/**
 * Claims executions for this transaction with `insert … on conflict do nothing`. Concurrent transactions are safe.
 *
 * An execution from a statement gets no dedup row, because the venue's own report of it has other content. The unique
 * constraints on fills and amendments detect that report if it arrives after all.
 */
export async function claimExecutions(
  connection: PoolClient,
  executions: readonly HashedExecution[],
): Promise<ClaimedExecutions> {
  const adopted = executions.filter(({ execution }) => execution.fromStatement === true);
  const reported = executions.filter((hashed) => !adopted.includes(hashed));
  const firsts = firstsByIdentity(reported);
  const inserted = await insertProcessed(connection, firsts);
  const missing = [...firsts].filter(([identity]) => !inserted.has(identity));
  // A new statement sees rows that other transactions have committed since the insert began.
  const known = await findProcessed(
    connection,
    missing.map(([, { execution }]) => execution),
  );

  const claimed = [...adopted];
  const duplicates: HashedExecution[] = [];
  const conflicts: Conflict[] = [];
  for (const hashed of reported) {
    const identity = executionIdentityText(hashed.execution);
    const first = firsts.get(identity) ?? hashed;
    const firstHash = known.get(identity) ?? first.contentHash;
    if (inserted.has(identity) && first === hashed) claimed.push(hashed);
    else if (firstHash === hashed.contentHash) duplicates.push(hashed);
    else conflicts.push({ conflicting: hashed, firstHash });
  }
  return { claimed, duplicates, conflicts };
}

/**
 * Returns the first execution of each identity, sorted. Every transaction inserts its dedup rows in this sequence; otherwise two
 * with some of the same executions could deadlock.
 */
export function firstsByIdentity(executions: readonly HashedExecution[]): Map<string, HashedExecution> {
  const firsts = new Map<string, HashedExecution>();
  for (const hashed of executions) {
    const identity = executionIdentityText(hashed.execution);
    if (!firsts.has(identity)) firsts.set(identity, hashed);
  }
  return new Map([...firsts].toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/**
 * SQL that inserts the dedup rows of new executions.
 *
 * Parked executions that an operator has decided about are left out. A copy may still arrive when the order appears,
 * and applying it would override the decision.
 * @param rows SQL for the rows `e`, whose `number` follows `firstsByIdentity`
 */
export function insertClaims(rows: string): string {
  return `
    insert into processed_events (source, event_type, event_id, content_hash, event_time)
    select e.source, e.event_type, e.event_id, decode(e.hash, 'hex'), e.event_time
    from ${rows}
    where not exists (
      select from parked_executions k
      where k.source = e.source and k.event_type = e.event_type and k.execution_id = e.event_id
        and k.content_hash = decode(e.hash, 'hex') and k.decision_id is not null)
    order by e.number
    on conflict on constraint processed_events_pkey do nothing`;
}

/** Inserts dedup rows and returns the identities that were new. */
async function insertProcessed(
  connection: PoolClient,
  firsts: ReadonlyMap<string, HashedExecution>,
): Promise<Set<string>> {
  const sorted = [...firsts.values()];
  const given = `
    unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::timestamptz[]) with ordinality
      as e (source, event_type, event_id, hash, event_time, number)`;
  const rows = await allRows<ExecutionIdentity>(connection, {
    name: 'claim-executions',
    text: `${insertClaims(given)} returning source as "source", event_type as "type", event_id as "executionId"`,
    values: [
      ...identityColumns(sorted),
      sorted.map(({ contentHash }) => contentHash),
      sorted.map(({ execution }) => execution.executedAt),
    ],
  });
  return new Set(rows.map(executionIdentityText));
}

/** Deletes the dedup rows of executions that this transaction has claimed but doesn't apply. */
export async function releaseClaims(
  connection: PoolClient,
  executions: readonly HashedExecution[],
): Promise<void> {
  if (executions.length === 0) return;
  await connection.query({
    text: `
      delete from processed_events p
      using unnest($1::text[], $2::text[], $3::text[]) as e (source, event_type, event_id)
      where p.source = e.source and p.event_type = e.event_type and p.event_id = e.event_id`,
    values: identityColumns(executions),
  });
}

/**
 * Looks up the content hashes of processed executions, by identity text (see `executionIdentityText`). An identity is
 * missing if it was never processed or its dedup row has been deleted.
 */
export async function findProcessed(
  queryable: Queryable,
  identities: readonly ExecutionIdentity[],
): Promise<ReadonlyMap<string, string>> {
  if (identities.length === 0) return new Map();
  const rows = await allRows<ExecutionIdentity & { hash: string }>(queryable, {
    name: 'find-processed',
    text: `
      select p.source as "source", p.event_type as "type", p.event_id as "executionId",
             encode(p.content_hash, 'hex') as "hash"
      from unnest($1::text[], $2::text[], $3::text[]) as e (source, event_type, event_id)
      join processed_events p using (source, event_type, event_id)`,
    values: identityColumns(identities.map((execution) => ({ execution }))),
  });
  return new Map(rows.map((row) => [executionIdentityText(row), row.hash]));
}

/**
 * Compares executions whose dedup row has been deleted with what was booked under their identity. Returns those that
 * were booked with another order, quantity, price or reference, with the booked values as JSON.
 */
export async function findBookedDifferently(
  connection: PoolClient,
  executions: readonly HashedExecution[],
): Promise<Map<HashedExecution, string>> {
  if (executions.length === 0) return new Map();
  const rows = await allRows<{ number: number; booked: string }>(connection, {
    text: `
      with booked as (
        select source, 'FILL' as event_type, execution_id, account_id, client_order_id, quantity, price,
               null as ref_execution_id
        from fills where (source, execution_id) in (select s, i from unnest($1::text[], $3::text[]) as k (s, i))
        union all
        select source, event_type, execution_id, account_id, client_order_id, quantity, price, ref_execution_id
        from fill_amendments
        where (source, event_type, execution_id) in
              (select s, t, i from unnest($1::text[], $2::text[], $3::text[]) as k (s, t, i))
      )
      select e.number::integer as "number",
             jsonb_strip_nulls(jsonb_build_object(
               'accountId', b.account_id, 'clientOrderId', b.client_order_id, 'refExecutionId', b.ref_execution_id,
               'quantity', trim_scale(b.quantity)::text, 'price', trim_scale(b.price)::text))::text as "booked"
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::numeric[], $7::numeric[], $8::text[])
        with ordinality as e (source, event_type, execution_id, account_id, client_order_id, quantity, price,
                              ref_execution_id, number)
      join booked b using (source, event_type, execution_id)
      where (b.account_id, b.client_order_id, b.quantity, b.price, b.ref_execution_id)
        is distinct from (e.account_id, e.client_order_id, e.quantity, e.price, e.ref_execution_id)`,
    values: [
      ...identityColumns(executions),
      executions.map(({ execution }) => execution.accountId),
      executions.map(({ execution }) => execution.clientOrderId),
      executions.map(({ execution }) => execution.quantity ?? null),
      executions.map(({ execution }) => execution.price ?? null),
      executions.map(({ execution }) => execution.refExecutionId ?? null),
    ],
  });
  return new Map(
    rows.flatMap(({ number, booked }) => {
      const hashed = executions[number - 1];
      return hashed === undefined ? [] : [[hashed, booked]];
    }),
  );
}

/** Sources, types and execution ids as one array each, for `unnest`. */
function identityColumns(
  executions: readonly { readonly execution: ExecutionIdentity }[],
): [string[], string[], string[]] {
  return [
    executions.map(({ execution }) => execution.source),
    executions.map(({ execution }) => execution.type),
    executions.map(({ execution }) => execution.executionId),
  ];
}
