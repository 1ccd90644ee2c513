import type { DuplicateBody } from '../../contracts/operator-views';
import type { ExecutionIdentity } from '../../domain/execution';
import { orderWorkflowId, type OrderKey } from '../../domain/order';
import type { Logger } from '../../platform/logger';
import { repeat, type Repetition } from '../../platform/repeat';
import { recordMark } from '../../platform/tracing';
import { allRows, rfc3339, type Pool, type Queryable } from '../pool';

/** An execution or a client's request that arrived again and changed nothing. */
export type Duplicate = OrderKey & (ExecutionIdentity | { readonly type: 'RETRY' | 'KEY_REUSED' });

const STORE_INTERVAL_MS = 1_000;
/** Further ones in the same interval are only counted by the metrics. A topic that is read again contains little else. */
const MAX_WAITING = 1_000;

/**
 * Counts duplicates in memory and stores them every second, so that a duplicate costs no statement of its own. They only
 * inform operators: what a failed statement or a process that dies would have stored is not repeated.
 */
export class DuplicateLog {
  readonly #pool: Pool;
  readonly #logger: Logger;
  readonly #repetition: Repetition;
  #waiting = new Map<string, { readonly duplicate: Duplicate; count: number }>();

  constructor(pool: Pool, logger: Logger) {
    this.#pool = pool;
    this.#logger = logger;
    this.#repetition = repeat(() => this.#store(), STORE_INTERVAL_MS);
  }

  add(duplicate: Duplicate): void {
    if (duplicate.type !== 'KEY_REUSED') traceDuplicate(duplicate);
    const key = JSON.stringify(columnsOf(duplicate));
    const known = this.#waiting.get(key);
    if (known !== undefined) known.count += 1;
    else if (this.#waiting.size < MAX_WAITING) this.#waiting.set(key, { duplicate, count: 1 });
  }

  async close(): Promise<void> {
    await this.#repetition.stop();
    await this.#store();
  }

  async #store(): Promise<void> {
    if (this.#waiting.size === 0) return;
    const counted = [...this.#waiting.values()];
    this.#waiting = new Map();
    try {
      await insertDuplicates(this.#pool, counted);
    } catch (error) {
      this.#logger.warn({ err: error }, 'duplicates could not be recorded');
    }
  }
}

function traceDuplicate(duplicate: Duplicate): void {
  const isReport = 'executionId' in duplicate;
  recordMark(orderWorkflowId(duplicate), `duplicate ${isReport ? duplicate.type : 'request'}`, {
    'tekil.duplicate': true,
    'tekil.execution': isReport ? duplicate.executionId : undefined,
  });
}

function columnsOf(duplicate: Duplicate): string[] {
  const { accountId, clientOrderId, type } = duplicate;
  const [source, executionId] =
    'executionId' in duplicate ? [duplicate.source, duplicate.executionId] : ['', ''];
  return [accountId, clientOrderId, source, type, executionId];
}

/** Every transaction inserts in the same order, because two could deadlock otherwise. */
async function insertDuplicates(
  queryable: Queryable,
  counted: readonly { readonly duplicate: Duplicate; readonly count: number }[],
): Promise<void> {
  const rows = counted.map(({ duplicate }) => columnsOf(duplicate));
  await queryable.query({
    name: 'insert-duplicates',
    text: `
      insert into duplicates (account_id, client_order_id, minute, source, type, execution_id, count)
      select d.account_id, d.client_order_id, date_bin('1 minute', now(), 'epoch'), d.source, d.type, d.execution_id, d.count
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::integer[])
        as d (account_id, client_order_id, source, type, execution_id, count)
      where exists (
        select from idempotency_keys k where k.account_id = d.account_id and k.client_order_id = d.client_order_id)
      order by d.account_id, d.client_order_id, d.source, d.type, d.execution_id
      on conflict on constraint duplicates_pkey do update
      set count = duplicates.count + excluded.count, last_at = excluded.last_at`,
    values: [
      ...[0, 1, 2, 3, 4].map((column) => rows.map((row) => row[column])),
      counted.map(({ count }) => count),
    ],
  });
}

/** Lists the latest duplicates of an order, oldest first. */
export async function listDuplicates(
  queryable: Queryable,
  { accountId, clientOrderId }: OrderKey,
  limit: number,
): Promise<DuplicateBody[]> {
  const rows = await allRows<DuplicateBody>(queryable, {
    text: `
      select nullif(source, '') as "source", type as "type", nullif(execution_id, '') as "executionId", count as "count",
             ${rfc3339('last_at')} as "lastAt"
      from duplicates where account_id = $1::text and client_order_id = $2::text
      order by minute desc, last_at desc limit $3::integer`,
    values: [accountId, clientOrderId, limit],
  });
  return rows.reverse();
}
