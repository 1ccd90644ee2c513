import { decimal, decimalText } from '../../src/domain/decimal';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import {
  liveQuantity,
  mergeReports,
  reportOf,
  stateOf,
  type OrderFacts,
  type VenueReports,
} from '../../src/domain/order-state';
import { summariseTimeline } from '../../src/domain/order-timeline';

const report = (type: ExecutionType, change: Partial<Execution> = {}): VenueReports =>
  reportOf({
    source: 'SIM',
    type,
    executionId: 'E1',
    accountId: 'acme',
    clientOrderId: 'A-1',
    symbol: 'EURUSD',
    side: 'buy',
    executedAt: '2026-03-14T09:26:53Z',
    ...change,
  });

const status = (orderStatus: NonNullable<Execution['orderStatus']>, executedAt?: string): VenueReports =>
  report('STATUS', { orderStatus, ...(executedAt === undefined ? {} : { executedAt }) });

const LATER = '2026-03-14T09:26:53.000001Z';

/** The state of an order of 10 as `status filled/live`. */
function stateAfter(reports: readonly VenueReports[], filled = '0', requested?: string): string {
  const facts: OrderFacts = {
    reports: reports.reduce(mergeReports, {}),
    quantity: decimal('10'),
    limitPrice: null,
    stopPrice: null,
    requestedQuantity: requested === undefined ? null : decimal(requested),
    cumulativeQuantity: decimal(filled),
  };
  const state = stateOf(facts);
  return `${state.status} ${filled}/${decimalText(liveQuantity({ ...facts, ...state }))}`;
}

describe('the state of an order', () => {
  test.each<[string, readonly VenueReports[], string]>([
    ['PENDING_NEW 0/10', [], '0'],
    ['UNACKNOWLEDGED 0/10', [{ isOverdue: true }], '0'],
    ['UNACKNOWLEDGED 0/10', [{ isOverdue: true }, report('CANCEL_REJECTED')], '0'],
    ['NEW 0/10', [{ isOverdue: true }, report('NEW')], '0'],
    ['NEW 0/10', [report('REJECTED'), status('FILLED')], '0'],
    // A trade that was busted shows that the venue has the order.
    ['NEW 0/10', [report('FILL'), report('BUST')], '0'],
    ['PARTIALLY_FILLED 4/6', [report('FILL')], '4'],
    ['FILLED 10/0', [report('FILL')], '10'],
    ['REJECTED 0/0', [report('REJECTED')], '0'],
    ['NEW 0/10', [report('REJECTED'), report('NEW')], '0'],
    ['PARTIALLY_FILLED 4/6', [report('REJECTED'), report('FILL')], '4'],
    ['REJECTED 4/0', [report('REJECTED'), report('FILL'), status('REJECTED')], '4'],
    ['FILLED 10/0', [report('FILL'), status('REJECTED')], '10'],
    ['CANCELLED 10/0', [report('FILL'), report('CANCELLED')], '10'],
    ['EXPIRED 4/0', [report('FILL'), status('EXPIRED')], '4'],
    ['CANCELLED 0/0', [report('CANCELLED'), report('REJECTED')], '0'],
    ['EXPIRED 0/0', [report('CANCELLED'), report('EXPIRED', { executedAt: LATER })], '0'],
    ['CANCELLED 0/0', [report('CANCELLED'), status('LIVE')], '0'],
    ['NEW 0/10', [report('CANCELLED'), status('LIVE', LATER)], '0'],
    ['PARTIALLY_FILLED 4/6', [report('FILL'), status('FILLED')], '4'],
  ])('is %s', (state, reports, filled) => {
    expect(stateAfter(reports, filled)).toBe(state);
    expect(stateAfter(reports.toReversed(), filled)).toBe(state);
  });

  test('is open while the venue may still carry out a larger replacement', () => {
    expect(stateAfter([report('FILL')], '10', '20')).toBe('PARTIALLY_FILLED 10/10');
    expect(stateAfter([report('FILL')], '4', '5')).toBe('PARTIALLY_FILLED 4/6');
  });
});

describe('the timeline of an order of version 0.1.0', () => {
  const event = (
    type: string,
    detail: Record<string, unknown> = {},
  ): Parameters<typeof summariseTimeline>[0][number] => ({
    type,
    detail: { executedAt: '2026-03-14T09:26:53Z', ...detail },
  });

  test('has the terms that each REPLACE command contained', () => {
    const { reports, sentTerms } = summariseTimeline(
      [
        { type: 'ACCEPTED', detail: {} },
        { type: 'REPLACE_REQUESTED', detail: { replaceId: 'R1', quantity: '20' } },
        { type: 'REPLACE_UNANSWERED', detail: { attempt: 1 } },
        { type: 'REPLACE_REQUESTED', detail: { replaceId: 'R2', limitPrice: '1.1' } },
        event('REPLACED', { attempt: 2 }),
        event('REPLACED', { attempt: 1 }),
      ],
      { quantity: '10', limitPrice: '1.08' },
    );
    expect(sentTerms).toEqual([
      { attempt: 1, quantity: '20', limitPrice: '1.08' },
      { attempt: 2, quantity: '10', limitPrice: '1.1' },
    ]);
    expect(reports).toEqual({ isKnown: true, replacement: sentTerms[1] });
  });

  test('has the end of an order that was never sent', () => {
    const { reports } = summariseTimeline(
      [
        { type: 'UNACKNOWLEDGED', detail: { attempt: 1 } },
        { type: 'CANCELLED', detail: { reason: 'cancelled before it was sent to the venue' } },
      ],
      { quantity: '10', limitPrice: null },
    );
    expect(stateAfter([reports])).toBe('CANCELLED 0/0');
  });
});
