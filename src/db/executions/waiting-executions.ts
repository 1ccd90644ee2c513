import { hashExecution, type HashedExecution } from '../../domain/content-hash';
import type { Execution } from '../../domain/execution';
import type { OrderKey } from '../../domain/order';
import { inBatches } from '../../platform/repeat';
import { isNoticed } from '../orders/booking-delay';
import { allRows, type Queryable } from '../pool';
import { findAlreadyHandled } from './dedup';

/** The executions that wait in workflows. Without these rows, PostgreSQL wouldn't know that a resting order is overdue. */

/** Maximum number of executions in one statement. */
export const WAITING_PER_BATCH = 1_000;
/** Further rows are compared when those before them are gone, or their order is looked at. */
const MAX_COMPARED_BATCHES = 20;

interface WaitingExecution extends HashedExecution {
  readonly id: string;
}

/** Records those of the executions that are neither booked nor set aside. Returns the ones that weren't recorded before. */
export async function recordWaitingExecutions(
  queryable: Queryable,
  executions: readonly Execution[],
): Promise<Execution[]> {
  const hashed = executions.map(hashExecution);
  const handled = await findAlreadyHandled(queryable, hashed);
  const waiting = hashed.filter((each) => !handled.has(each));
  if (waiting.length === 0) return [];
  const column = (field: keyof Execution): unknown[] => waiting.map(({ execution }) => execution[field]);
  const rows = await allRows<{ execution: string }>(queryable, {
    text: `
      insert into waiting_executions (source, event_type, execution_id, account_id, client_order_id, content_hash, execution)
      select source, event_type, execution_id, account_id, client_order_id, decode(hash, 'hex'), execution
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::text[])
        as e (source, event_type, execution_id, account_id, client_order_id, hash, execution)
      on conflict on constraint waiting_executions_unique do nothing
      returning execution as "execution"`,
    values: [
      ...(['source', 'type', 'executionId', 'accountId', 'clientOrderId'] as const).map(column),
      waiting.map(({ contentHash }) => contentHash),
      waiting.map(({ execution }) => JSON.stringify(execution)),
    ],
  });
  return rows.map(({ execution }) => JSON.parse(execution) as Execution);
}

/** Deletes the rows of executions that have been booked or set aside since. */
export async function forgetHandledExecutions(queryable: Queryable): Promise<void> {
  let afterId = '0';
  await inBatches(MAX_COMPARED_BATCHES, async () => {
    const page = await listWaiting(queryable, 'id > $1::bigint', [afterId]);
    await withoutHandled(queryable, page);
    afterId = page.at(-1)?.id ?? afterId;
    return page.length === WAITING_PER_BATCH;
  });
}

/** The same for the oldest rows that count for the delay of booking. Returns true if some of those may be left. */
export async function forgetRecentlyHandled(queryable: Queryable): Promise<boolean> {
  const listed = await listWaiting(queryable, isNoticed('w'), []);
  return (await withoutHandled(queryable, listed)).length > 0 || listed.length === WAITING_PER_BATCH;
}

/** Finds the executions of an order that were recorded at least `ageMs` ago, and still wait. */
export async function findWaitingExecutions(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
  ageMs: number,
): Promise<Execution[]> {
  const condition = `account_id = $1::text and client_order_id = $2::text and noticed_at < now() - $3::integer * interval '1 ms'`;
  const listed = await listWaiting(queryable, condition, [accountId, clientOrderId, ageMs]);
  return (await withoutHandled(queryable, listed)).map(({ execution }) => execution);
}

async function listWaiting(
  queryable: Queryable,
  condition: string,
  values: unknown[],
): Promise<WaitingExecution[]> {
  const rows = await allRows<{ id: string; execution: string; contentHash: string }>(queryable, {
    text: `
      select w.id::text as "id", execution as "execution", encode(content_hash, 'hex') as "contentHash"
      from waiting_executions w where ${condition} order by w.id limit ${WAITING_PER_BATCH}`,
    values,
  });
  return rows.map((row) => ({ ...row, execution: JSON.parse(row.execution) as Execution }));
}

/** Deletes the rows of those that are handled, and returns the others. */
async function withoutHandled(
  queryable: Queryable,
  rows: readonly WaitingExecution[],
): Promise<WaitingExecution[]> {
  const handled = await findAlreadyHandled(queryable, rows);
  if (handled.size > 0)
    await queryable.query({
      text: `
        delete from waiting_executions
        where id = any (array(select id from waiting_executions where id = any ($1::bigint[]) for update skip locked))`,
      values: [[...handled].map(({ id }) => id)],
    });
  return rows.filter((row) => !handled.has(row));
}
