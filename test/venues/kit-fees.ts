import { movementEvent } from '../../src/contracts/movement-event';
import type { Movement } from '../../src/domain/movement';
import type { VenueReport } from '../../src/venues/kit';
import { declarationsOf } from '../../src/venues/kit/adapter-options';
import type { OrderRecord } from '../../src/venues/kit/journal';
import { ReportBatch } from '../../src/venues/kit/report-batch';

/** Gives the reports of an order to the kit, without a journal. */
export function reportToKit(
  reports: readonly VenueReport[],
  {
    source = 'TEST',
    accountId = 'acme',
    symbol = 'ACME',
    orderId = 'order',
    receivedAtMs = Date.parse('2026-03-14T12:00:00Z'),
    commands = [] as OrderRecord['commands'],
  } = {},
): { order: OrderRecord; batch: ReportBatch } {
  const order: OrderRecord = {
    ...{ orderId, accountId, clientOrderId: orderId, symbol, side: 'buy', state: 'doubtful' },
    ...{ commands, executions: [], statements: [], fees: [], questions: [] },
    ...{ isIncomplete: false, isOpen: true, isForeign: false },
  };
  const batch = new ReportBatch(declarationsOf({ source, reportsFees: true }), () => 0);
  for (const [index, report] of reports.entries())
    batch.add(report, order, new Date(receivedAtMs + index).toISOString());
  return { order, batch };
}

/** Returns the movements that the kit publishes for the reports of an order. @throws if a fee is set aside */
export function publishedFeesOf(...given: Parameters<typeof reportToKit>): Movement[] {
  const { reports } = reportToKit(...given).batch;
  return reports.flatMap(({ movement }) => (movement === undefined ? [] : movementEvent.parse(movement)));
}

/** All items in a random order, and some of them twice. */
export function withCopiesInAnyOrder<T>(items: readonly T[], random: () => number): T[] {
  return [...items, ...items.filter(() => random() < 0.3)]
    .map((item) => ({ item, place: random() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
}
