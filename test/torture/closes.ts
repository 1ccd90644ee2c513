import { setTimeout as sleep } from 'node:timers/promises';
import { pollUntil } from '../../src/platform/repeat';
import { SYMBOL, type ApiClient } from '../support/system';
import type { ClientAnswer } from './checker/check';
import type { GroupTrader } from './groups';
import { peek, type Desk } from './margin-accounts';
import { openUnchecked } from './night/set-up';

const COPIES = 2;
const PAUSE_MS = 2_000;
/** A position whose entry or stop takes longer is closed as it is. */
const PATIENCE = { timeoutMs: 12_000, intervalMs: 500 };
const PATH = `/v1/positions/${SYMBOL}/close`;
const MARKET = { type: 'market', timeInForce: 'gtc' };

interface Play {
  readonly side: 'buy' | 'sell';
  /** The exits of its bracket. */
  readonly exits?: object;
  /** The terms of a stop that belongs to no group. */
  readonly plainStop?: object;
  /** They are sent at once. */
  readonly closes: readonly { readonly closeId: string }[];
  /** The client then enters again, which no retry may close. */
  readonly entersAgain?: boolean;
}

const once = (terms: object) => [{ closeId: 'web', ...terms }];
const twice = (terms: object = {}) => [...once(terms), { closeId: 'phone', ...terms }];
const stopAt = (stopPrice: string) => ({ stopLoss: { stopPrice } });
const BOTH_EXITS = { ...stopAt('0.9'), takeProfit: { limitPrice: '1.3' } };

/** With a position of 10. The venue trades at 1.08, and soon reaches 1.04. It misses many cancels, so many closes fail. */
const WITH_STOPS: readonly Play[] = [
  { side: 'buy', exits: BOTH_EXITS, closes: once({ quantity: '4' }) },
  { side: 'buy', exits: stopAt('0.9'), closes: twice(), entersAgain: true },
  { side: 'buy', exits: stopAt('1.04'), closes: twice() },
  { side: 'sell', exits: stopAt('1.3'), closes: twice({ quantity: '6' }) },
  { side: 'buy', plainStop: { side: 'sell', stopPrice: '0.9' }, closes: twice({ cancelOrders: true }) },
  { side: 'buy', exits: BOTH_EXITS, closes: twice() },
];
/** These wait for no cancel. On a busy machine, no other close can sell within its time. */
const WITHOUT_STOPS: readonly Play[] = [
  { side: 'buy', closes: twice({ quantity: '4' }) },
  { side: 'sell', closes: twice(), entersAgain: true },
];
/** Each trader takes the next play of its list. It plays one position after the other, so a slow machine gets fewer. */
const TRADERS = [WITH_STOPS, WITH_STOPS, WITHOUT_STOPS];

interface Parts extends Pick<Desk, 'system' | 'enter' | 'submit' | 'signal'> {
  readonly answers: readonly ClientAnswer[];
}

/** Opens positions and closes them. Each has an account of its own, without margin, adjustments or mass cancels. */
export function closePositions(parts: Parts): GroupTrader {
  const { system, enter, signal } = parts;
  const played: { readonly client: ApiClient; readonly play: Play }[] = [];
  const trade = async (plays: readonly Play[]): Promise<void> => {
    while (!signal.aborted) {
      // The database may be down.
      const client = await openUnchecked(system).catch(() => undefined);
      if (client !== undefined) {
        const turn = played.filter(({ play }) => plays.includes(play)).length;
        const play = plays[turn % plays.length]!;
        played.push({ client, play });
        await openPosition(parts, client, play);
        await closePosition(parts, client, play);
      }
      await sleep(PAUSE_MS);
    }
  };
  const run = async (): Promise<void> => {
    await Promise.all(TRADERS.map(trade));
    for (const { client, play } of played) await sendCloses(parts, client, play);
  };
  return {
    finished: run(),
    cancelAll: async () => {
      for (const { client } of played.filter(({ play }) => play.exits !== undefined))
        await enter(client, '/v1/order-groups/held/cancel', {}, [200, 202, 409]);
    },
  };
}

async function openPosition(
  parts: Parts,
  client: ApiClient,
  { side, exits, plainStop }: Play,
): Promise<void> {
  const terms = { symbol: SYMBOL, side, quantity: '10' };
  if (exits === undefined) await parts.submit(client, { clientOrderId: 'entry', ...terms, ...MARKET });
  else
    await parts.enter(
      client,
      '/v1/order-groups',
      { groupId: 'held', ...terms, entry: MARKET, ...exits },
      [201, 409],
    );
  await awaitOrders(parts, client);
  if (plainStop === undefined) return;
  await parts.submit(client, { clientOrderId: 'stop', ...terms, ...MARKET, ...plainStop });
  await awaitOrders(parts, client);
}

/** Waits until the entry has ended and the exits rest. */
export async function awaitOrders(
  parts: Pick<Parts, 'system' | 'signal'>,
  { accountId }: ApiClient,
): Promise<void> {
  const unsettled = `
    select from orders where account_id = $1
      and (status in ('PENDING_NEW', 'UNACKNOWLEDGED') or status in ('NEW', 'PARTIALLY_FILLED') and client_order_id like '%entry%')
    union all
    select from group_wakes where account_id = $1 and cause = 'order'`;
  await pollUntil(async () => {
    const found = await peek(parts, unsettled, accountId);
    return parts.signal.aborted || found?.length === 0 || undefined;
  }, PATIENCE);
}

async function closePosition(parts: Parts, client: ApiClient, play: Play): Promise<void> {
  const { answers, submit, signal } = parts;
  await Promise.all(Array.from({ length: COPIES }, () => sendCloses(parts, client, play)));
  await pollUntil(
    async () => {
      const known = answers.length;
      await sendCloses(parts, client, play);
      const own = answers.slice(known).filter(({ order }) => order.startsWith(`${client.accountId}/`));
      return signal.aborted || !own.some(({ body = '' }) => body.includes('"status":"OPEN"')) || undefined;
    },
    { ...PATIENCE, intervalMs: 1_000 },
  );
  if (play.entersAgain === true)
    await submit(client, {
      clientOrderId: 'again',
      symbol: SYMBOL,
      side: play.side,
      quantity: '3',
      ...MARKET,
    });
}

function sendCloses({ enter }: Parts, client: ApiClient, { closes }: Play): Promise<unknown> {
  return Promise.all(closes.map((body) => enter(client, PATH, body, [201, 409])));
}
