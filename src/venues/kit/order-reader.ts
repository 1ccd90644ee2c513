import type { Pool } from 'pg';
import { createLimiter } from '../../platform/limiter';
import {
  findByVenueOrderId,
  findNamedOrders,
  isRefusedContent,
  readMessages,
  readOrders,
  type NamedOrder,
  type OrderHistory,
} from './journal';
import { storableId } from './venue-report';

export interface OrderReader {
  readonly historyOf: (id: string) => Promise<OrderHistory>;
  readonly findOrder: (ids: readonly string[], venueOrderId?: string) => Promise<NamedOrder | undefined>;
  /** The `raw` texts that are stored with the reports of an order, the oldest first. */
  readonly messagesOf: (orderId: string) => Promise<readonly string[]>;
}

/** Larger batches would hold up the first reader in them. */
const MAX_BATCH_IDS = 200;

/** Reads single orders. A burst takes a few statements, so it leaves the pool's connections to the writer of reports. */
export function createOrderReader(pool: Pool): OrderReader {
  const recordOf = batched(
    (ids) => readOrders(pool, ids),
    ({ orderId, commands }) => [orderId, ...commands.map(({ id }) => id)],
  );
  const namedBy = batched(
    (ids) => findNamedOrders(pool, ids),
    ({ id }) => [id],
  );
  const storedFor = batched(
    (ids) => readMessages(pool, ids),
    ({ orderId }) => [orderId],
  );
  return {
    historyOf: async (id) => {
      const { commands = [], executions = [] } = (await recordOf(id)) ?? {};
      // Several callers may share the record.
      return structuredClone({ commands, executions });
    },
    findOrder: async (ids, venueOrderId) => {
      const named = (await Promise.all(ids.map((id) => namedBy(id)))).find((each) => each !== undefined);
      if (named !== undefined || venueOrderId === undefined) return named;
      const hasId = ids.some((id) => id !== '');
      const orderId = await findByVenueOrderId(pool, storableId(venueOrderId), hasId);
      return orderId === undefined ? undefined : namedBy(orderId);
    },
    messagesOf: async (orderId) => (await storedFor(orderId))?.messages ?? [],
  };
}

/** Returns a function that finds one row. Calls during a statement share the next one, so none gets a state from before its call. */
function batched<Row>(
  read: (ids: readonly string[]) => Promise<Row[]>,
  idsOf: (row: Row) => readonly string[],
): (id: string) => Promise<Row | undefined> {
  const inTurn = createLimiter(1);
  let next: { readonly ids: Set<string>; readonly rows: Promise<Map<string, Row>> } | undefined;
  const run = async (ids: Set<string>): Promise<Map<string, Row>> => {
    // The calls of this turn of the event loop are read together.
    await Promise.resolve();
    if (next?.ids === ids) next = undefined;
    const rows = await read([...ids]);
    return new Map(rows.flatMap((row) => idsOf(row).map((id) => [id, row] as const)));
  };
  return async (given) => {
    const id = storableId(given);
    if (next === undefined || next.ids.size >= MAX_BATCH_IDS) {
      const ids = new Set<string>();
      next = { ids, rows: inTurn(() => run(ids)) };
    }
    next.ids.add(id);
    try {
      return (await next.rows).get(id);
    } catch (error) {
      if (!isRefusedContent(error)) throw error;
      // Another caller's id may be the cause.
      return (await read([id]))[0];
    }
  };
}
