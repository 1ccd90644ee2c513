import type { Logger } from '../../platform/logger';
import { NotSentError, startVenueAdapter, type AdapterKit, type VenueAdapterOptions } from '../kit';
import { CancelTurns } from './cancel-turns';
import { sendCommand, type CommandParts } from './commands';
import { Comparison } from './comparison';
import { toWholeSeconds, watchFees, type FeeProgress } from './fees';
import { OrderWatch } from './order-watch';
import { keepPolling } from './polling';
import type { AlpacaSettings } from './settings';
import type { TradingApi } from './trading-api';

/** The adapter for a paper account at Alpaca. commands.ts sends, order-watch.ts polls, and comparison.ts reports what both learn. */

export const ALPACA_SOURCE = 'ALPACA';

type KitOptions = Pick<
  VenueAdapterOptions,
  'groupId' | 'databaseUrl' | 'kafka' | 'keepEndedOrdersMs' | 'onFatal' | 'onProbe'
>;

export interface AlpacaAdapterOptions extends KitOptions {
  readonly settings: AlpacaSettings;
  readonly api: TradingApi;
  /** Alpaca's id of the account that the keys belong to. */
  readonly alpacaAccountId: string;
  readonly logger: Logger;
}

/** @throws if the journal is that of another account at Alpaca */
export async function startAlpacaAdapter(options: AlpacaAdapterOptions): Promise<AdapterKit> {
  const { settings, api, alpacaAccountId, ...kitOptions } = options;
  const { logger } = options;
  // The kit sends waiting commands at once, but none may leave before the account is known to be the journal's.
  let send: VenueAdapterOptions['send'] = () => Promise.reject(new NotSentError('the adapter is starting'));
  const kit = await startVenueAdapter({
    ...kitOptions,
    source: ALPACA_SOURCE,
    orderTypes: ['market', 'limit'],
    remembersEndedOrders: true,
    // Alpaca promises that only while the first order is active.
    refusesRepeatedIds: false,
    maxEntryDelayMs: settings.ALPACA_MAX_ENTRY_DELAY_MS,
    send: (command, report) => send(command, report),
  });
  const progress = await claimJournal(kit, alpacaAccountId);

  const comparison = new Comparison(api, kit);
  const watch = new OrderWatch(api, kit, comparison);
  const turns = new CancelTurns();
  const parts: CommandParts = { accountId: settings.ALPACA_ACCOUNT, api, kit, comparison, watch, turns };
  send = (command) => sendCommand(command, parts);
  const polls = [keepPolling('the orders', () => watch.poll(), logger), watchFees(parts, progress, logger)];
  return {
    ...kit,
    stop: async () => {
      await Promise.all(polls.map((poll) => poll.stop()));
      await kit.stop();
    },
  };
}

/**
 * Ties the journal to one account, because another one's "not found" would end orders that still work. Its position is that
 * account's id, the time of the first start, and that of the last complete reading of the fees.
 */
async function claimJournal(kit: AdapterKit, accountId: string): Promise<FeeProgress> {
  const now = toWholeSeconds(Date.now());
  const [owner = accountId, beganAt = now, readAt = beganAt] = kit.position?.split(' ') ?? [];
  if (owner !== accountId) {
    await kit.stop();
    throw new Error(
      `the keys belong to another Alpaca account than the journal ${kit.schema}; use the earlier keys, or begin with a new database and new topics`,
    );
  }
  const save = (at: string): Promise<void> => kit.report([], `${owner} ${beganAt} ${at}`);
  await save(readAt);
  return { beganAt, readAt, save };
}
