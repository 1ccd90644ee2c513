import { bookExecutions } from '../../src/db/executions/apply-executions';
import { storeOrder } from '../../src/db/orders/accept-order';
import type { Pool } from '../../src/db/pool';
import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import { anExecutionOf, anOrderCommand } from '../../test/support/orders';
import { giveUncheckedTerms } from '../../test/support/unchecked';

const ORDERS = 100;
const SYMBOLS = 25;
/** Maximum batches at a time. If the database is too slow for the rate, further ones are skipped and counted. */
const MAX_IN_FLIGHT = 64;

export interface FillLoad {
  readonly batchesPerSecond: number;
  readonly fillsPerBatch: number;
}

/** Fills that are booked at a fixed rate, even if earlier ones are still in progress. */
export interface SteadyFills {
  /** Waits and returns the latencies in that time in milliseconds, measured from when each batch was due. */
  readonly window: (seconds: number) => Promise<readonly number[]>;
  /** Returns the number of batches that were skipped because too many were in progress. */
  readonly skipped: () => number;
  readonly stop: () => Promise<void>;
}

export async function startSteadyFills(pool: Pool, load: FillLoad): Promise<SteadyFills> {
  const orders = await acceptOrders(pool);
  const intervalMs = 1_000 / load.batchesPerSecond;
  const inFlight = new Set<Promise<void>>();
  let latenciesMs: number[] = [];
  let skipped = 0;
  let next = 0;
  let failure: unknown;
  const startedAt = performance.now();
  const book = async (dueAt: number, order: AcceptOrderCommand): Promise<void> => {
    const executedAt = new Date().toISOString();
    const executions = Array.from({ length: load.fillsPerBatch }, () =>
      anExecutionOf(order, 'FILL', { executedAt }),
    );
    const { accountId, clientOrderId } = order.request;
    try {
      await bookExecutions(pool, { accountId, clientOrderId, executions });
      latenciesMs.push(performance.now() - dueAt);
    } catch (error) {
      failure ??= error;
    }
  };
  const timer = setInterval(() => {
    for (; startedAt + next * intervalMs <= performance.now(); next += 1) {
      const order = orders[next % ORDERS];
      if (order === undefined || inFlight.size >= MAX_IN_FLIGHT) {
        skipped += 1;
        continue;
      }
      const booking = book(startedAt + next * intervalMs, order);
      inFlight.add(booking);
      void booking.then(() => inFlight.delete(booking));
    }
  }, 1);
  return {
    window: async (seconds) => {
      latenciesMs = [];
      await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
      if (failure !== undefined) throw new Error('a fill could not be booked', { cause: failure });
      return latenciesMs;
    },
    skipped: () => skipped,
    stop: async () => {
      clearInterval(timer);
      await Promise.all(inFlight);
    },
  };
}

async function acceptOrders(pool: Pool): Promise<AcceptOrderCommand[]> {
  const orders = Array.from({ length: ORDERS }, (_, index) =>
    anOrderCommand({ accountId: 'bench', symbol: `S${index % SYMBOLS}`, quantity: '100000000' }),
  );
  await giveUncheckedTerms(pool, 'bench');
  for (const order of orders) await storeOrder(pool, order, {});
  return orders;
}
