import { randomUUID } from 'node:crypto';
import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { applyAcknowledgements } from '../../src/db/executions/acknowledgements';
import { BookingQueue } from '../../src/db/executions/booking-queue';
import { findAlreadyHandled } from '../../src/db/executions/dedup';
import { storeOrder } from '../../src/db/orders/accept-order';
import { findSubmission } from '../../src/db/orders/submissions';
import { createPool, type Pool } from '../../src/db/pool';
import { hashExecution } from '../../src/domain/content-hash';
import { silentLogger } from '../../src/platform/logger';
import type { PoolOptions } from '../../src/platform/postgres-pool';
import { findNamedOrders, readOrders, storeReports } from '../../src/venues/kit/journal';
import { findCollisions } from '../../src/venues/kit/id-collisions';
import { changeStates, readOwnership, storeCommands } from '../../src/venues/kit/journal-commands';
import { openJournal } from '../../src/venues/kit/open-journal';
import { anExecutionOf, anOrderCommand, keyOf } from '../support/orders';
import { rowRanges } from '../support/row-ranges';
import { anIdentifiedCommand } from '../venues/venue-commands';

const JOURNAL = 'grown';
const TIMEOUT_MS = 60_000;

/** One connection for each process, with its settings. */
export type OrderPools = Readonly<Record<'api' | 'bridge' | 'journal', Pool>>;

/** Also creates a journal, and turns off autovacuum, which would sooner or later hide a plan that was made for a small table. */
export async function openOrderPools(databaseUrl: string, checkIntervalMs: number): Promise<OrderPools> {
  const logger = silentLogger();
  const journal = await openJournal({ databaseUrl, schema: JOURNAL, onFatal: () => undefined }, logger);
  await journal.pool.query(`
    do $$ declare "table" regclass; begin
      for "table" in select oid from pg_class where relkind = 'r' and relnamespace::regnamespace::text in ('public', '${JOURNAL}') loop
        execute format('alter table %s set (autovacuum_enabled = false)', "table");
      end loop;
    end $$`);
  await journal.close();
  const limits = { size: 1, statementTimeoutMs: TIMEOUT_MS, connectTimeoutMs: TIMEOUT_MS, checkIntervalMs };
  const open = (options: Partial<PoolOptions>): Pool =>
    createPool({ connectionString: databaseUrl, applicationName: 'grown', ...limits, ...options }, logger);
  return {
    api: open({}),
    bridge: open({ readsByKey: true }),
    journal: open({ readsByKey: true, schema: JOURNAL }),
  };
}

/** What PostgreSQL does for a new order, in this sequence. */
export function stepsOfOrder({ api, bridge, journal }: OrderPools): Record<string, () => Promise<unknown>> {
  const order = anOrderCommand({ accountId: 'a0', quantity: '3' });
  const command = anIdentifiedCommand(keyOf(order));
  const { id } = command;
  const fills = Array.from({ length: 3 }, () => anExecutionOf(order, 'FILL'));
  const bookings = new BookingQueue(api);
  return {
    'look for its answer': () => findSubmission(api, order.request),
    'accept it': () => storeOrder(api, order, {}),
    'journal: store its command': async () => {
      await findCollisions(journal, [command]);
      await readOwnership(journal, [id]);
      await storeCommands(journal, [{ command, state: 'waiting', isForeign: false }]);
      await changeStates(journal, [{ id, from: ['waiting'], to: 'doubtful' }], randomUUID());
    },
    'journal: store its reports': async () => {
      await findNamedOrders(journal, [id]);
      await readOrders(journal, [id]);
      const reports = fills.map((fill) => ({
        orderId: id,
        digest: fill.executionId,
        event: fill as ExecutionEvent,
      }));
      await storeReports(
        journal,
        reports,
        [{ orderId: id, isOpen: false, isForeign: false, isDisputed: false, lacksFills: false }],
        undefined,
      );
    },
    'look for duplicates': () => findAlreadyHandled(bridge, fills.map(hashExecution)),
    'acknowledge it': () => applyAcknowledgements(bridge, [hashExecution(anExecutionOf(order, 'NEW'))]),
    'book three fills': () =>
      Promise.all(fills.map((fill) => bookings.apply({ ...keyOf(order), executions: [fill] }))),
  };
}

/**
 * Adds orders until there are `size`, each with its key, two events, a fill and a dedup row. Every other one belongs to the account
 * of `stepsOfOrder`. No index is rebuilt and nothing is analyzed, because that would make all connections plan again.
 */
export function growOrders(pool: Pool, from: number, size: number): Promise<void> {
  const key = `'a' || n % 2 * (n % 1000), 'o' || n`;
  return insertRanges(
    pool,
    from,
    size,
    (range) => `
      insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force,
                          status, last_event_sequence, accepted_at)
      select ${key}, sha256(n::text::bytea), 'GBPUSD', 'buy', 'market', 1, 'day', 'FILLED', 2, now() from ${range};
      insert into idempotency_keys (account_id, client_order_id, request_hash, request_id, status_code, answer)
      select ${key}, sha256(n::text::bytea), n::text, 201, json_build_object('clientOrderId', n) from ${range};
      insert into order_events (account_id, client_order_id, sequence, type)
      select ${key}, sequence, 'FILL' from ${range}, generate_series(1, 2) sequence;
      insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                         effective_quantity, effective_price, executed_at, position_sequence)
      select 'TEST', 'e' || n, ${key}, 'GBPUSD', 'buy', 1, 1.1, 1, 1.1, now(), n + 1 from ${range};
      insert into processed_events (source, event_type, event_id, content_hash, event_time)
      select 'TEST', 'FILL', 'e' || n, sha256(n::text::bytea), now() from ${range}`,
  );
}

/** The same for the journal of `openOrderPools`. */
export function growJournal(pool: Pool, from: number, size: number): Promise<void> {
  return insertRanges(
    pool,
    from,
    size,
    (range) => `
      insert into ${JOURNAL}.orders (id, account_id, client_order_id, symbol, side, is_open)
      select 'o' || n, 'a0', 'o' || n, 'GBPUSD', 'buy', false from ${range};
      insert into ${JOURNAL}.commands (id, order_id, command, attempt, content)
      select 'o' || n, 'o' || n, 'NEW_ORDER', 1, '{}' from ${range};
      insert into ${JOURNAL}.reports (order_id, digest, event) select 'o' || n, 'e' || n, '{}' from ${range}`,
  );
}

async function insertRanges(
  pool: Pool,
  from: number,
  size: number,
  inserts: (range: string) => string,
): Promise<void> {
  for (const range of rowRanges(from, size - 1)) {
    // Checking the foreign keys would take most of the time.
    await pool.query(
      `set local session_replication_role = replica; ${inserts(range)}; select pg_stat_force_next_flush()`,
    );
  }
}
