import { isCheckOrderId } from '../../domain/check-orders';
import type { HashedExecution } from '../../domain/content-hash';
import type { Execution } from '../../domain/execution';
import { MAX_CLOCK_LAG_MS } from '../../domain/old-reports';
import type { OrderKey } from '../../domain/order';
import { allRows, firstRow, type PoolClient, type Queryable } from '../pool';

/**
 * SQL: true if a parked execution waits for an order that exists. One that is older than the order belongs to an earlier one with this
 * id, so it stays parked for an operator.
 */
export const isDueParked = (parked: string): string => `(${parked}.decision_id is null and exists (
  select from orders due where (due.account_id, due.client_order_id) = (${parked}.account_id, ${parked}.client_order_id)
    and (${parked}.execution ->> 'executedAt')::timestamptz >= due.accepted_at - interval '${MAX_CLOCK_LAG_MS} ms' offset 0))`;

/** Stores executions whose order doesn't exist yet. The caller must hold the lock on the order's key. */
export async function parkExecutions(
  connection: PoolClient,
  executions: readonly HashedExecution[],
): Promise<void> {
  await connection.query({
    text: `
      insert into parked_executions
        (source, event_type, execution_id, account_id, client_order_id, content_hash, execution)
      select e.execution ->> 'source', e.execution ->> 'type', e.execution ->> 'executionId',
             e.execution ->> 'accountId', e.execution ->> 'clientOrderId', decode(e.hash, 'hex'), e.execution
      from unnest($1::jsonb[], $2::text[]) as e (execution, hash)
      on conflict on constraint parked_executions_pkey do nothing`,
    values: [
      executions.map(({ execution }) => JSON.stringify(execution)),
      executions.map(({ contentHash }) => contentHash),
    ],
  });
  const key = executions[0]?.execution;
  if (key !== undefined && isCheckOrderId(key.clientOrderId)) await discardTestExecutions(connection, key);
}

/**
 * Records the decision that nobody needs to take about the executions of a test order. They stay stored. A recovery takes the
 * decision again, so its audit entries are not published.
 */
async function discardTestExecutions(connection: PoolClient, key: OrderKey): Promise<void> {
  await connection.query({
    text: `
      with undecided as (
        select sequence, row_number() over () as place from parked_executions
        where account_id = $1::text and client_order_id = $2::text and decision_id is null
      ), decisions as (
        insert into operator_decisions (decision, reason, decided_by, outcome)
        select 'discard', 'a test order of tekil adapter-check', 'adapter-check', 'discarded' from undecided
        returning id, reason, decided_by
      ), entries as (
        insert into audit_log (action, subject, reason, done_by, input, is_published)
        select 'discard execution', $1::text || ' ' || $2::text, reason, decided_by, '{}', true from decisions
      )
      update parked_executions p set decision_id = d.id
      from undecided u join (select id, row_number() over () as place from decisions) d using (place)
      where p.sequence = u.sequence`,
    values: [key.accountId, key.clientOrderId],
  });
}

/** Removes and returns the executions that wait for an order, in the sequence of their arrival. */
export async function takeParked(connection: PoolClient, key: OrderKey): Promise<Execution[]> {
  const rows = await allRows<{ execution: Execution }>(connection, {
    text: `
      with taken as (
        delete from parked_executions p
        where account_id = $1::text and client_order_id = $2::text and ${isDueParked('p')}
        returning sequence, execution
      )
      select execution as "execution" from taken order by sequence`,
    values: [key.accountId, key.clientOrderId],
  });
  return rows.map((row) => row.execution);
}

/** Returns those of an order's executions that are copies of one which stays parked. */
export async function findStillParked(
  queryable: Queryable,
  key: OrderKey,
  executions: readonly HashedExecution[],
): Promise<HashedExecution[]> {
  if (executions.length === 0) return [];
  const rows = await allRows<{ hash: string }>(queryable, {
    text: `
      select encode(content_hash, 'hex') as "hash" from parked_executions p
      where account_id = $1::text and client_order_id = $2::text and decision_id is null and not ${isDueParked('p')}`,
    values: [key.accountId, key.clientOrderId],
  });
  return executions.filter(({ contentHash }) => rows.some(({ hash }) => hash === contentHash));
}

/** Returns true if executions of this order wait for it, which means that a venue knows it. */
export async function hasParkedExecutions(queryable: Queryable, key: OrderKey): Promise<boolean> {
  const row = await firstRow<{ found: boolean }>(queryable, {
    text: 'select has_parked_executions($1::text, $2::text) as "found"',
    values: [key.accountId, key.clientOrderId],
  });
  return row?.found === true;
}

/** Lists the orders that exist and whose executions are parked nevertheless, as after a restore. */
export function listKnownOrdersWithParked(queryable: Queryable): Promise<OrderKey[]> {
  return allRows<OrderKey>(queryable, {
    text: `
      select distinct account_id as "accountId", client_order_id as "clientOrderId"
      from parked_executions p where ${isDueParked('p')}`,
  });
}
