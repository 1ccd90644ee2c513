import type { ExecutionEvent } from '../../src/contracts/execution-event';
import { orderWorkflowId } from '../../src/domain/order';
import { reportTimeOf } from './report-time';

/** A valid event as a venue adapter would publish it. Tests override the fields that matter to them. */
export function anEvent(overrides: Partial<ExecutionEvent> = {}): ExecutionEvent {
  const { accountId = 'acme', clientOrderId = 'order-1' } = overrides;
  return {
    source: 'SIM',
    type: 'FILL',
    executionId: 'E-1',
    accountId,
    clientOrderId,
    symbol: 'EURUSD',
    side: 'buy',
    quantity: '1',
    price: '1.0845',
    executedAt: reportTimeOf({ accountId, clientOrderId }),
    ...overrides,
  };
}

/** A NEW event, without the fields that only trades have. */
export function anAcknowledgement(overrides: Partial<ExecutionEvent> = {}): ExecutionEvent {
  const { quantity, price, ...event } = anEvent({ type: 'NEW', ...overrides });
  return event;
}

/** The Kafka message of an event. Key and value can be overridden. */
export function aMessage(
  event: ExecutionEvent,
  overrides: { readonly key?: Buffer | null; readonly value?: Buffer | null } = {},
): { readonly key: Buffer | null; readonly value: Buffer | null } {
  return {
    key: Buffer.from(orderWorkflowId(event)),
    value: Buffer.from(JSON.stringify(event)),
    ...overrides,
  };
}
