import type { VenueCommand } from '../../src/contracts/venue-command';
import type { IdentifiedCommand } from '../../src/venues/kit';
import { commandId, DEFAULT_ID_FORMAT, orderId } from '../../src/venues/kit/order-ids';

/** A valid venue command. Override the fields that matter to the test. */
export function aCommand(overrides: Partial<VenueCommand> = {}): VenueCommand {
  return {
    command: 'NEW_ORDER',
    attempt: 1,
    sendBy: '2100-01-01T00:00:00Z',
    accountId: 'acme',
    clientOrderId: 'order-1',
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '10',
    type: 'limit',
    limitPrice: '1.0845',
    timeInForce: 'day',
    ...overrides,
  };
}

/** The same with the ids that a venue adapter gives it. */
export function anIdentifiedCommand(overrides: Partial<IdentifiedCommand> = {}): IdentifiedCommand {
  const command = aCommand(overrides);
  return {
    ...command,
    id: commandId(command, DEFAULT_ID_FORMAT),
    orderId: orderId(command, DEFAULT_ID_FORMAT),
    sentAt: '2026-03-14T09:26:53.589Z',
    ...overrides,
  };
}

/** The check of an order. It has the type that the tests' publishers take. */
export function aCheck(order: VenueCommand, attempt = 1): VenueCommand {
  return { ...order, command: 'CHECK' as never, attempt };
}
