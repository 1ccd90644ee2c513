import { isOpen } from '../../src/db/order-status';
import { pollUntil } from '../../src/platform/repeat';
import { schemaOf } from '../../src/venues/kit/open-journal';
import type { Round } from './cases';
import { functionsOf } from './own-functions';
import type { Rig } from './rig';

const PATIENCE_MS = 300_000;
/** Counting many orders takes processor time, so it is done less often. */
const ORDERS_PER_PAUSE_MS = 2;
const MIN_PAUSE_MS = 100;

/** Reads what has happened since its creation, in Tekil's tables and in the journal of the venue's adapter. */
export interface Watch {
  /** Returns the client order ids of the new orders that meet an SQL condition. */
  readonly ids: (condition: string) => Promise<string[]>;
  readonly orders: (condition: string) => Promise<number>;
  /** Counts the commands that have reached the venue, and meet an SQL condition. */
  readonly commands: (condition: string) => Promise<number>;
  /** Returns the value of an SQL aggregate over the new orders that meet a condition. */
  readonly aggregate: (expression: string, condition: string) => Promise<number>;
  /** Waits until `count` has reached `wanted`, and returns the seconds that this took. */
  readonly until: (what: string, wanted: number, count: () => Promise<number>) => Promise<number>;
  /** Counts the signs of lateness. */
  readonly trouble: () => Promise<Round>;
}

export const TROUBLE = {
  rejected: 'rejected orders',
  attention: 'orders with attention',
  asked: 'status requests',
  unprotected: 'positions reported as unprotected',
} as const;

export async function startWatch(rig: Rig): Promise<Watch> {
  const { pool, env } = rig;
  const { countUnprotectedGroups } = functionsOf(rig);
  const value = async (sql: string, ...values: unknown[]): Promise<number> =>
    Number((await pool.query<{ value: unknown }>(sql, values)).rows[0]?.value);
  const lastId = await value('select coalesce(max(id), 0) as value from orders');
  const since = new Date();
  const journal = schemaOf(env['VENUE_GROUP_ID'] ?? '');
  const aggregate: Watch['aggregate'] = (expression, condition) =>
    value(`select ${expression} as value from orders where id > $1 and ${condition}`, lastId);
  const orders: Watch['orders'] = (condition) => aggregate('count(*)', condition);
  const commands: Watch['commands'] = (condition) =>
    value(
      `select count(*) as value from ${journal}.commands where received_at >= $1 and ${condition}`,
      since,
    );
  // A report ends with its gap, so it is looked for during each wait.
  let unprotected = 0;
  const countUnprotected = async (): Promise<number> =>
    (unprotected = Math.max(unprotected, await countUnprotectedGroups(pool)));
  const trouble: Watch['trouble'] = async () => ({
    [TROUBLE.unprotected]: await countUnprotected(),
    [TROUBLE.rejected]: await orders(`status in ('REJECTED', 'REFUSED')`),
    // The build of `--against` may have `attention` instead.
    [TROUBLE.attention]: await orders(
      `coalesce(to_jsonb(orders) #>> '{reasons,0}', to_jsonb(orders) ->> 'attention') is not null`,
    ),
    [TROUBLE.asked]: await commands(`command = 'STATUS_REQUEST'`),
  });
  return {
    ...{ aggregate, orders, commands, trouble },
    ids: async (condition) => {
      const { rows } = await pool.query<{ id: string }>(
        `select client_order_id as id from orders where id > $1 and ${condition}`,
        [lastId],
      );
      return rows.map(({ id }) => id);
    },
    until: async (what, wanted, count) => {
      const startedAtMs = performance.now();
      const intervalMs = Math.max(MIN_PAUSE_MS, wanted / ORDERS_PER_PAUSE_MS);
      const isDone = async (): Promise<true | undefined> => {
        await countUnprotected();
        return (await count()) >= wanted || undefined;
      };
      if (await pollUntil(isDone, { timeoutMs: PATIENCE_MS, intervalMs }))
        return (performance.now() - startedAtMs) / 1_000;
      const state = JSON.stringify({ 'open orders': await orders(isOpen('orders')), ...(await trouble()) });
      throw new Error(`${await count()} of ${wanted} ${what} after ${PATIENCE_MS / 1_000} s: ${state}`);
    },
  };
}
