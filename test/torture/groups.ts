import { setTimeout as sleep } from 'node:timers/promises';
import { seeded } from '../support/seeded';
import { SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { openUnchecked } from './night/set-up';
import type { Enter } from './operators';

const PAUSE_MS = 2_500;
const COPIES = 2;
const MAX_CANCEL_AFTER_MS = 4_000;

const entry = { type: 'market', timeInForce: 'gtc' };
/** It outlasts most faults, so its slices are placed among them. The run doesn't wait for its end. */
const LONG_TWAP = { twap: { slices: 10, intervalSeconds: 12 } };
/** In turns. The venue trades at 1.08, and soon reaches 1.04 and 1.12. */
const PARTS = [
  { entry, stopLoss: { stopPrice: '0.9' }, takeProfit: { limitPrice: '1.3' } },
  { twap: { slices: 3, intervalSeconds: 2 } },
  { entry, stopLoss: { stopPrice: '0.9' }, takeProfit: { limitPrice: '1.12' } },
  LONG_TWAP,
  { entry, stopLoss: { stopPrice: '0.9', trailingDistance: '0.1' } },
  // On a busy machine, one slice can outlast the whole of the short TWAP.
  { twap: { slices: 3, intervalSeconds: 10 }, side: 'sell' },
  { entry, stopLoss: { stopPrice: '1.04' }, takeProfit: { limitPrice: '1.3' } },
  { entry, stopLoss: { stopPrice: '1.12' }, takeProfit: { limitPrice: '1.04' }, side: 'sell' },
  LONG_TWAP,
];

export interface GroupTrader {
  /** Resolves when no further group is sent, and each has got its answer again. */
  readonly finished: Promise<void>;
  /** Also those without a live order, because they may be about to place one. */
  readonly cancelAll: () => Promise<void>;
}

interface Parts {
  readonly seed: number;
  readonly isImpatient: boolean;
  readonly enter: Enter;
  readonly isFinishing: () => boolean;
  readonly onAnswer: (workflowId: string) => void;
}

/** Sends brackets and TWAPs, and cancels some. Each has an account of its own, so the ledger shows what it has to protect. */
export function tradeGroups(
  system: TestSystem,
  { seed, isImpatient, enter, isFinishing, onAnswer }: Parts,
): GroupTrader {
  const random = seeded(seed);
  const sent: { readonly client: ApiClient; readonly body: object; readonly isLong: boolean }[] = [];
  const submit = (client: ApiClient, body: object) => enter(client, '/v1/order-groups', body, [201, 409]);
  const cancel = (client: ApiClient) => enter(client, '/v1/order-groups/g/cancel', {}, [200, 202, 409]);

  const open = async (parts: object | undefined): Promise<ApiClient | undefined> => {
    // The database may be down.
    const client = await openUnchecked(system).catch(() => undefined);
    if (client === undefined) return undefined;
    const body = { groupId: 'g', symbol: SYMBOL, side: 'buy', quantity: '10', ...parts };
    sent.push({ client, body, isLong: parts === LONG_TWAP });
    await Promise.all(Array.from({ length: COPIES }, () => submit(client, body)));
    onAnswer(`group:${client.accountId}:g`);
    return client;
  };

  /** Each request can be another cancel at the venue, so it isn't repeated until it is confirmed. */
  const cancelLater = async (client: ApiClient | undefined, afterMs: number | undefined): Promise<void> => {
    if (client === undefined || afterMs === undefined) return;
    for (const pauseMs of [afterMs, PAUSE_MS]) await sleep(pauseMs).then(() => cancel(client));
  };

  const run = async (): Promise<void> => {
    const played: Promise<void>[] = [];
    for (let count = 0; !isFinishing(); count += 1) {
      const cancelAfterMs = random() < 0.25 ? random() * MAX_CANCEL_AFTER_MS : undefined;
      const opening = open(PARTS[count % PARTS.length]);
      played.push(opening.then((client) => cancelLater(client, cancelAfterMs)));
      if (!isImpatient) await opening;
      await sleep(PAUSE_MS);
    }
    await Promise.all(played);
    for (const { client, isLong } of sent) if (isLong) await cancel(client);
    for (const { client, body } of sent) await submit(client, body);
  };

  return {
    finished: run(),
    cancelAll: async () => {
      for (const { client } of sent) await cancel(client);
    },
  };
}
