import { movementEvent } from '../../src/contracts/movement-event';
import type { Movement } from '../../src/domain/movement';
import type { VenueReport } from '../../src/venues/kit';
import { applyFees } from '../../src/venues/kit/fees';
import type { OrderRecord } from '../../src/venues/kit/journal';
import { statementOf } from '../../src/venues/kit/report-checks';
import { digestOf, storedReport } from '../../src/venues/kit/venue-report';

/**
 * Returns the movements that the kit publishes for the reports of an order. It leaves out the check of fills against the venue's
 * totals, which sets aside a fill that overtakes the bust that makes room for it. @throws if a fee is set aside
 */
export function publishedFeesOf(
  reports: readonly VenueReport[],
  {
    source = 'TEST',
    accountId = 'acme',
    symbol = 'ACME',
    orderId = 'order',
    receivedAtMs = Date.parse('2026-03-14'),
  } = {},
): Movement[] {
  const order: OrderRecord = {
    ...{ orderId, accountId, clientOrderId: orderId, symbol, side: 'buy', state: 'doubtful' },
    ...{ commands: [], executions: [], statements: [], fees: [], questions: [] },
    ...{ isIncomplete: false, isOpen: true, isForeign: false },
  };
  return reports.flatMap((report, index) => {
    const origin = { source, receivedAt: new Date(receivedAtMs + index).toISOString() };
    const { event, digest } = storedReport(report, order, undefined, origin);
    const statement = statementOf(report, order);
    if (event !== undefined && order.executions.every((each) => digestOf(each) !== digest)) {
      order.executions.push(event);
      if (statement !== undefined) order.statements.push(statement);
    }
    const stored = applyFees(report, event, order, origin);
    return stored.flatMap(({ movement }) => (movement === undefined ? [] : movementEvent.parse(movement)));
  });
}

/** All items in a random order, and some of them twice. */
export function withCopiesInAnyOrder<T>(items: readonly T[], random: () => number): T[] {
  return [...items, ...items.filter(() => random() < 0.3)]
    .map((item) => ({ item, place: random() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
