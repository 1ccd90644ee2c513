import { decimal, decimalText } from '../../src/domain/decimal';
import type { Execution, ExecutionType } from '../../src/domain/execution';
import {
  advanceOrder,
  withReport,
  type ExecutionEffect,
  type OrderProgress,
} from '../../src/domain/order-progress';

const anOrder = (change: Partial<OrderProgress> = {}): OrderProgress => ({
  status: 'NEW',
  reports: { isKnown: true },
  quantity: decimal('10'),
  limitPrice: null,
  stopPrice: null,
  requestedQuantity: null,
  cumulativeQuantity: decimal('0'),
  cumulativeCost: decimal('0'),
  overfilled: false,
  attention: [],
  unansweredCancels: 0,
  cancelAttempt: 0,
  isCancelPending: false,
  cancelRejections: 0,
  endReason: null,
  venueOrderId: null,
  ...change,
});

const anExecution = (type: ExecutionType, change: Partial<Execution> = {}): Execution => ({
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

const fillOf = (quantity: string, price = '1.1'): ExecutionEffect => ({
  totals: { quantity: decimal(quantity), cost: decimal(quantity).times(price) },
});

const end = (type: ExecutionType): OrderProgress => advanceOrder(anOrder({ reports: {} }), anExecution(type));

describe('an order after an execution', () => {
  test('sums up its fills exactly', () => {
    const partly = advanceOrder(anOrder(), anExecution('FILL'), fillOf('4', '1.1'));
    expect(partly.status).toBe('PARTIALLY_FILLED');
    const filled = advanceOrder(partly, anExecution('FILL', { executionId: 'E2' }), fillOf('6', '1.2'));
    expect(filled.status).toBe('FILLED');
    expect(decimalText(filled.cumulativeQuantity)).toBe('10');
    expect(decimalText(filled.cumulativeCost)).toBe('11.6');
    expect(filled.attention).toEqual([]);
  });

  test('needs attention if more was filled than ordered, and the fill counts', () => {
    const order = advanceOrder(anOrder(), anExecution('FILL'), fillOf('11'));
    expect(order).toMatchObject({
      status: 'FILLED',
      overfilled: true,
      attention: ['more was filled than ordered'],
    });
    expect(decimalText(order.cumulativeQuantity)).toBe('11');
  });

  test.each(['CANCELLED', 'EXPIRED'] as const)(
    'counts a fill, keeps its status and needs attention if it was %s',
    (status) => {
      const order = advanceOrder(end(status), anExecution('FILL'), fillOf('4'));
      expect(order.status).toBe(status);
      expect(decimalText(order.cumulativeQuantity)).toBe('4');
      expect(order.attention).toEqual([`FILL E1 arrived when the order was ${status}`]);
    },
  );

  test('stays refused, whatever a venue says about it', () => {
    const refused = anOrder({ status: 'REFUSED', reports: {} });
    const order = advanceOrder(refused, anExecution('FILL'), fillOf('4'));
    expect(order).toMatchObject({
      status: 'REFUSED',
      attention: ['FILL E1 arrived when the order was REFUSED'],
    });
    expect(decimalText(order.cumulativeQuantity)).toBe('4');
  });

  test('counts the new quantity and price of a corrected fill', () => {
    const filled = advanceOrder(anOrder(), anExecution('FILL'), fillOf('4'));
    const order = advanceOrder(filled, anExecution('CORRECT'), {
      totals: { quantity: decimal('-1.5'), cost: decimal('0.6') },
    });
    expect(decimalText(order.cumulativeQuantity)).toBe('2.5');
    expect(decimalText(order.cumulativeCost)).toBe('5');
    expect(order).toMatchObject({ status: 'PARTIALLY_FILLED', attention: [] });
  });

  test('keeps every reason for attention, the oldest first', () => {
    const order = advanceOrder(anOrder({ attention: ['first'] }), anExecution('FILL'), fillOf('11'));
    expect(order.attention).toEqual(['first', 'more was filled than ordered']);
  });

  test('keeps its status and counts the rejection if the venue rejects a cancel', () => {
    const partly = advanceOrder(anOrder(), anExecution('FILL'), fillOf('4'));
    const order = advanceOrder(partly, anExecution('CANCEL_REJECTED'));
    expect(order).toEqual({ ...partly, cancelRejections: 1 });
    const again = advanceOrder(order, anExecution('CANCEL_REJECTED', { attempt: 2 }));
    expect(again.attention).toEqual(['the venue has rejected more than one cancel']);
  });

  test('needs no attention if a cancel is rejected after it was filled', () => {
    const filled = advanceOrder(anOrder(), anExecution('FILL'), fillOf('10'));
    const order = advanceOrder(filled, anExecution('CANCEL_REJECTED'));
    expect(order).toMatchObject({ status: 'FILLED', attention: [] });
  });
});

describe('a question to the venue', () => {
  const contradiction = 'the venue rejected the order after it had acknowledged it';
  const reopened = 'the order had ended, but the venue may still work it';

  test('is open if the order is rejected and acknowledged, until the venue answers', () => {
    const doubtful = advanceOrder(anOrder(), anExecution('REJECTED', { reason: 'duplicate id' }));
    expect(doubtful).toMatchObject({ status: 'NEW', attention: [contradiction], endReason: null });
    expect(advanceOrder(end('REJECTED'), anExecution('NEW'))).toMatchObject({
      status: 'NEW',
      attention: [contradiction],
    });
    const live = advanceOrder(doubtful, anExecution('STATUS', { orderStatus: 'LIVE' }));
    expect(live).toMatchObject({ status: 'NEW', attention: [] });
    const ended = advanceOrder(
      doubtful,
      anExecution('STATUS', { orderStatus: 'REJECTED', reason: 'unknown' }),
    );
    expect(ended).toMatchObject({ status: 'REJECTED', attention: [], endReason: 'unknown' });
  });

  test('is open if a fill of a filled order is busted, and a new cancel is possible', () => {
    const filled = advanceOrder(anOrder({ isCancelPending: true }), anExecution('FILL'), fillOf('10'));
    expect(filled.isCancelPending).toBe(true);
    const order = advanceOrder(filled, anExecution('BUST', { executionId: 'B1' }), {
      totals: { quantity: decimal('-10'), cost: decimal('-11') },
    });
    expect(order).toMatchObject({ status: 'NEW', attention: [reopened], isCancelPending: false });
    expect(advanceOrder(order, anExecution('STATUS', { orderStatus: 'CANCELLED' }))).toMatchObject({
      status: 'CANCELLED',
      attention: [],
    });
  });

  test('is open if the venue says that it works an order that it had ended', () => {
    const later = { orderStatus: 'LIVE', executedAt: '2026-03-14T09:27:00Z' } as const;
    const order = advanceOrder(end('EXPIRED'), anExecution('STATUS', later));
    expect(order).toMatchObject({ status: 'NEW', attention: [reopened] });
  });

  test('stays open if the venue says that it has filled the order, but fills are missing', () => {
    const attention = 'the venue has filled the order, but fills are missing';
    const order = advanceOrder(anOrder(), anExecution('STATUS', { orderStatus: 'FILLED' }));
    expect(order).toMatchObject({ status: 'NEW', attention: [attention] });
    expect(decimalText(order.cumulativeQuantity)).toBe('0');
    expect(advanceOrder(order, anExecution('FILL'), fillOf('4')).attention).toEqual([attention]);
    expect(advanceOrder(order, anExecution('FILL'), fillOf('10')).attention).toEqual([]);
  });

  test('needs an answer if the order is not acknowledged in time', () => {
    const waiting = anOrder({ status: 'PENDING_NEW', reports: {} });
    const overdue = withReport(waiting, { isOverdue: true });
    expect(overdue.status).toBe('UNACKNOWLEDGED');
    expect(advanceOrder(overdue, anExecution('NEW', { venueOrderId: 'V-9' }))).toMatchObject({
      status: 'NEW',
      venueOrderId: 'V-9',
    });
  });
});
