import { silentLogger } from '../../src/platform/logger';
import { startVenueAdapter, type IdentifiedCommand, type VenueReport } from '../../src/venues/kit';
import type { TestTopics } from '../support/kafka-topics';

/** What the venue itself knows about an order. */
export interface LedgerOrder {
  readonly orderId: string;
  /** The commands that the adapter has passed on, except status requests. */
  readonly commands: IdentifiedCommand['command'][];
  /** The execution ids of its trades, each of quantity 1. */
  readonly fills: string[];
  isCancelled: boolean;
  refusesCancels: boolean;
}

/**
 * A venue behind a real adapter, which trades when it is told to. It answers a replacement only with a trade, and rejects an order's
 * cancels until it is told otherwise.
 */
export interface KitVenue {
  /** By client order id. */
  readonly ledger: ReadonlyMap<string, LedgerOrder>;
  trade(clientOrderId: string): Promise<void>;
  stop(): Promise<void>;
}

export async function startKitVenue(topics: TestTopics, databaseUrl: string): Promise<KitVenue> {
  const ledger = new Map<string, LedgerOrder>();
  const adapter = await startVenueAdapter({
    source: 'LEDGER',
    groupId: `${topics.prefix}adapter`,
    databaseUrl,
    kafka: { brokers: topics.brokers, topicPrefix: topics.prefix },
    logger: silentLogger(),
    remembersEndedOrders: true,
    maxEntryDelayMs: 0,
    send: async (command, report) => {
      const { id, clientOrderId, orderId } = command;
      if (command.command === 'STATUS_REQUEST' && !ledger.has(clientOrderId)) {
        await report([
          { id, type: 'STATUS', orderStatus: 'UNKNOWN', neverReceived: true, askedAtMs: Date.now() },
        ]);
        return;
      }
      const order = ledger.get(clientOrderId) ?? {
        orderId,
        commands: [],
        fills: [],
        isCancelled: false,
        refusesCancels: true,
      };
      ledger.set(clientOrderId, order);
      await report([answer(order, command)]);
    },
  });
  return {
    ledger,
    trade: (clientOrderId) => adapter.report([trade(ledger.get(clientOrderId)!)]),
    stop: () => adapter.stop(),
  };
}

function answer(order: LedgerOrder, { id, command }: IdentifiedCommand): VenueReport {
  if (command !== 'STATUS_REQUEST') order.commands.push(command);
  switch (command) {
    case 'NEW_ORDER':
      return { id, type: 'NEW' };
    case 'REPLACE':
      return trade(order);
    case 'CANCEL':
      if (order.refusesCancels) return { id, type: 'CANCEL_REJECTED', reason: 'not now' };
      order.isCancelled = true;
      return { id, type: 'CANCELLED' };
    case 'STATUS_REQUEST': {
      const orderStatus = order.isCancelled ? 'CANCELLED' : 'LIVE';
      return { id, type: 'STATUS', orderStatus, cumulativeQuantity: String(order.fills.length) };
    }
  }
}

function trade({ orderId, fills }: LedgerOrder): VenueReport {
  const executionId = `${orderId}-${fills.length + 1}`;
  fills.push(executionId);
  return { id: orderId, type: 'FILL', executionId, quantity: '1', price: '1.08' };
}
