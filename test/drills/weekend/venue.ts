import type { KafkaMessage } from 'kafkajs';
import type { ExecutionEvent } from '../../../src/contracts/execution-event';
import type { CheckCommand } from '../../../src/contracts/order-check';
import type { VenueCommand } from '../../../src/contracts/venue-command';
import { repeat } from '../../../src/platform/repeat';
import { LedgerVenue } from '../../recovery/ledger-venue';
import type { TestTopics } from '../../support/kafka-topics';

const PAUSE_MS = 50;
const FILL_PRICE = 1;

/**
 * A venue with a ledger. While it is closed, it answers nothing, and its commands wait as they do for an adapter that is stopped.
 * @param isSlow true for an order that it acknowledges only when it is asked. Up to 0.10.0, that leaves a marker in the order's history
 */
export async function startVenue(topics: TestTopics, isSlow: (clientOrderId: string) => boolean) {
  const listener = await topics.listen(topics.names.venueCommands);
  const received: VenueCommand[] = [];
  const waiting: KafkaMessage[] = [];
  const ledger = new LedgerVenue(waiting, () => 1);
  const state = { isOpen: true, read: 0 };
  const withTotal = (report: ExecutionEvent): ExecutionEvent => {
    const cumulativeQuantity = String(ledger.orders.get(report.clientOrderId)!.filled);
    return report.type === 'CANCELLED' ? { ...report, cumulativeQuantity } : report;
  };
  const withheld = new Set<string>();
  const isTold = ({ type, clientOrderId }: ExecutionEvent): boolean => {
    if (type !== 'NEW' || !isSlow(clientOrderId) || withheld.has(clientOrderId)) return true;
    withheld.add(clientOrderId);
    return false;
  };
  const turn = async (): Promise<void> => {
    for (const message of listener.messages.slice(state.read)) {
      state.read += 1;
      const command = JSON.parse(String(message.value)) as VenueCommand | CheckCommand;
      // Checks have a rate of their own, with or without an upgrade.
      if (command.command === 'CHECK') continue;
      received.push(command);
      waiting.push(message);
    }
    if (!state.isOpen) return;
    const reports = ledger.answer();
    waiting.length = 0;
    await topics.publishEvents(reports.filter(isTold).map(withTotal));
  };
  const { stop } = repeat(turn, PAUSE_MS);
  return {
    orders: ledger.orders,
    /** Every command but the checks, including copies. */
    received: received as readonly VenueCommand[],
    setOpen: (isOpen: boolean): void => {
      state.isOpen = isOpen;
    },
    /** Fills these orders completely. */
    fill: (clientOrderIds: readonly string[]): Promise<void> =>
      topics.publishEvents(
        clientOrderIds.map((id) => {
          const order = ledger.orders.get(id)!;
          return ledger.fill(order, Number(order.terms.quantity), FILL_PRICE);
        }),
      ),
    stop: async (): Promise<void> => {
      await stop();
      await listener.stop();
    },
  };
}

export type Venue = Awaited<ReturnType<typeof startVenue>>;
