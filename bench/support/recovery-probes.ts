import { readFileSync } from 'node:fs';
import { request, type Agent } from 'node:http';
import { cpus } from 'node:os';
import { areReportsBooked } from '../../src/db/executions/booking-heartbeats';
import { MAIN_VENUE } from '../../src/domain/venue';
import { pollUntil } from '../../src/platform/repeat';
import { openAccount, openAccounts, PLAIN, restOrders, restStops, type Timed } from './recovery-traffic';
import type { Rig } from './rig';

/** Tests what must go first during a trigger, another client's stop loss and cancel, and watches the machine. */

const STOP_PRICE = '0.5';
/** They take turns, so that order-api has forgotten each one's key. */
const CANCELLING_ACCOUNTS = 5;
const CANCELLING = { timeoutMs: 30_000, intervalMs: 1_000 };
const PUBLISHING = { timeoutMs: 60_000, intervalMs: 500 };
const REQUEST_TIMEOUT_MS = 30_000;

export interface Probes {
  /** Places orders until there are enough for this number of each probe. */
  readonly stock: (count: number) => Promise<void>;
  /** Lets the venue report the fill of a stop loss. */
  readonly fillStop: (stops: Timed[], dueMs: number) => Promise<void>;
  /** Cancels an order, with a new connection for each attempt. A refusal is no answer. */
  readonly cancel: (cancels: Timed[], dueMs: number) => Promise<void>;
}

/** A sample of the system, once a second. */
export interface Look {
  readonly atMs: number;
  /** True if a close that takes a stop away would be refused. */
  readonly areClosesRefused: boolean;
  /** The machine's processor time so far. */
  readonly busyMs: number;
  /** The connections that wait until order-api accepts them. */
  readonly unaccepted: number;
}

export async function openProbes(rig: Rig): Promise<Probes> {
  const stopped = await openAccount(rig, 'stops');
  const cancelling = await openAccounts(rig, 'cancels', CANCELLING_ACCOUNTS);
  const [restingStops, restingOrders] = [[], []] as [Omit<Timed, 'dueMs'>[], Omit<Timed, 'dueMs'>[]];
  const take = (resting: typeof restingStops, probes: Timed[], dueMs: number): Timed => {
    const order = resting.shift();
    if (order === undefined) throw new Error('no order is left for a probe');
    const probe = { ...order, dueMs };
    probes.push(probe);
    return probe;
  };
  return {
    stock: async (count) => {
      const missing = Math.max(0, count - Math.min(restingStops.length, restingOrders.length));
      restingStops.push(...(await restStops(rig, [stopped], missing, { stopPrice: STOP_PRICE })));
      restingOrders.push(...(await restOrders(rig, cancelling, missing)));
    },
    fillStop: async (stops, dueMs) => reportFill(rig, take(restingStops, stops, dueMs)),
    cancel: async (cancels, dueMs) => {
      const probe = take(restingOrders, cancels, dueMs);
      const apiKey = cancelling.find(({ accountId }) => accountId === probe.accountId)?.apiKey ?? '';
      const attempt = async (): Promise<number | undefined> => {
        const status = await sendOnce(rig, apiKey, false, [`/v1/orders/${probe.clientOrderId}/cancel`, {}]);
        return status === 200 || status === 202 ? Date.now() : undefined;
      };
      probe.answeredMs = (await pollUntil(attempt, CANCELLING)) ?? Infinity;
    },
  };
}

/** A request to the API. Without a body, it is a GET. */
export type Call = readonly [path: string, body?: object];

/** Returns the status code, or 0 if there is no answer. It takes much less processor time than `fetch`. */
export function sendOnce(
  { apiUrl }: Rig,
  apiKey: string,
  agent: Agent | false,
  [path, body]: Call,
): Promise<number> {
  const options = {
    agent,
    method: body === undefined ? 'GET' : 'POST',
    headers: { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' },
    timeout: REQUEST_TIMEOUT_MS,
  };
  return new Promise((resolve) => {
    const sent = request(`${apiUrl}${path}`, options, (response) => {
      resolve(response.resume().statusCode ?? 0);
    });
    sent.on('timeout', () => sent.destroy());
    sent.on('error', () => {
      resolve(0);
    });
    sent.end(body && JSON.stringify(body));
  });
}

async function reportFill({ env }: Rig, { accountId, clientOrderId }: Timed): Promise<void> {
  const execution = {
    ...{ source: 'BENCH', type: 'FILL', executionId: clientOrderId, accountId, clientOrderId },
    ...{ ...PLAIN, side: 'sell', price: STOP_PRICE, executedAt: new Date() },
  };
  const options = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ execution }),
  };
  const url = `http://127.0.0.1:${env['VENUE_CONTROL_PORT']}/v1/executions`;
  const publish = async (): Promise<true | undefined> =>
    (await fetch(url, options).catch(() => undefined))?.ok === true || undefined;
  await pollUntil(publish, PUBLISHING);
}

export async function look({ pool, env }: Rig): Promise<Look> {
  // It fails while PostgreSQL stands still.
  const booked = await pool
    .query(`select where ${areReportsBooked('$1::text')}`, [MAIN_VENUE])
    .catch(() => undefined);
  return {
    atMs: Date.now(),
    areClosesRefused: booked?.rowCount !== 1,
    busyMs: cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0),
    unaccepted: countUnaccepted(Number(env['API_PORT'])),
  };
}

/** For a listening socket, whose state is 0A, Linux shows this number as the receive queue. */
function countUnaccepted(port: number): number {
  const listener = new RegExp(`:${port.toString(16).padStart(4, '0')} 0{8}:0000 0A \\w+:(\\w+)`, 'gi');
  const queues = [...readFileSync('/proc/net/tcp', 'latin1').matchAll(listener)];
  return queues.reduce((sum, [, length = '0']) => sum + Number.parseInt(length, 16), 0);
}
