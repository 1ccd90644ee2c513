import { attentionInSequence } from '../../src/domain/attention';
import { decimal, decimalText } from '../../src/domain/decimal';
import { OPERATOR_END, type Execution, type ExecutionType } from '../../src/domain/execution';
import { lacksFills, missingQuantity } from '../../src/domain/missing-fills';
import { attentionWithOldReports } from '../../src/domain/old-reports';
import {
  advanceOrder,
  beginCancel,
  giveUpCommand,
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

const EARLIER = '2026-03-14T09:26:00Z';
const LATER = '2026-03-14T09:28:00Z';

const cancelled = (change: Partial<Execution> = {}, order = anOrder()): OrderProgress =>
  advanceOrder(order, anExecution('CANCELLED', change));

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
      attention: ['overfilled'],
    });
    expect(decimalText(order.cumulativeQuantity)).toBe('11');
  });

  test.each(['CANCELLED', 'EXPIRED'] as const)(
    'counts a fill, keeps its status and needs attention if it was %s',
    (status) => {
      const order = advanceOrder(end(status), anExecution('FILL'), fillOf('4'));
      expect(order.status).toBe(status);
      expect(decimalText(order.cumulativeQuantity)).toBe('4');
      expect(order.attention).toEqual([`surprise:${status}:FILL:E1`]);
    },
  );

  test('stays refused, whatever a venue says about it', () => {
    const refused = anOrder({ status: 'REFUSED', reports: {} });
    const order = advanceOrder(refused, anExecution('FILL'), fillOf('4'));
    expect(order).toMatchObject({
      status: 'REFUSED',
      attention: ['surprise:REFUSED:FILL:E1'],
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
    const order = advanceOrder(anOrder({ attention: ['text:first'] }), anExecution('FILL'), fillOf('11'));
    expect(order.attention).toEqual(['text:first', 'overfilled']);
  });

  test('keeps its status and counts the rejection if the venue rejects a cancel', () => {
    const partly = advanceOrder(anOrder(), anExecution('FILL'), fillOf('4'));
    const order = advanceOrder(partly, anExecution('CANCEL_REJECTED'));
    expect(order).toEqual({ ...partly, cancelRejections: 1 });
    const again = advanceOrder(order, anExecution('CANCEL_REJECTED', { attempt: 2 }));
    expect(again.attention).toEqual(['uncancellable']);
  });

  test('needs no attention if a cancel is rejected after it was filled', () => {
    const filled = advanceOrder(anOrder(), anExecution('FILL'), fillOf('10'));
    const order = advanceOrder(filled, anExecution('CANCEL_REJECTED'));
    expect(order).toMatchObject({ status: 'FILLED', attention: [] });
  });

  test('needs attention if it is acknowledged after an operator has ended it', () => {
    const ended = cancelled(OPERATOR_END);
    expect(advanceOrder(ended, anExecution('NEW')).attention).toEqual(['surprise:CANCELLED:NEW:E1']);
    expect(advanceOrder(ended, anExecution('CANCEL_REJECTED')).attention).toEqual([]);
  });

  test('needs no attention if its acknowledgement arrives after the venue has cancelled it', () => {
    expect(advanceOrder(end('CANCELLED'), anExecution('NEW')).attention).toEqual([]);
  });

  test('no longer needs attention for unanswered cancels if the venue answers a new one', () => {
    const order = beginCancel(anOrder({ attention: ['cancel_unanswered'] }), 6);
    expect(advanceOrder(order, anExecution('CANCEL_REJECTED', { attempt: 6 })).attention).toEqual([]);
  });
});

describe('a question to the venue', () => {
  const contradiction = 'contradictory';
  const reopened = 'reopened';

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
    const attention = 'fills_missing';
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

  test('changes the order only the first time that it gets no answer', () => {
    expect(giveUpCommand(anOrder(), 'STATUS_REQUEST', 1)?.attention).toEqual(['silent']);
    expect(giveUpCommand(anOrder({ attention: ['silent'] }), 'STATUS_REQUEST', 2)).toBeUndefined();
  });
});

describe('the missing fills of an ended order', () => {
  const calledFilled = anExecution('STATUS', { orderStatus: 'FILLED', executedAt: LATER });

  /** Fills of 4 and 2, and a cancel with this total. Then the fill of 4 is amended, with a time before the cancel. */
  function amendedAfter(total: string, type: 'BUST' | 'CORRECT', left: string): OrderProgress {
    const order = cancelled({ cumulativeQuantity: total }, anOrder({ cumulativeQuantity: decimal('6') }));
    expect(order.attention).toEqual([]);
    const fill = { executionId: 'E1', quantity: decimal('4'), price: decimal('1.1') };
    const report = { type, executionId: 'A1', refExecutionId: 'E1', executedAt: EARLIER };
    const amendment = type === 'BUST' ? report : { ...report, quantity: decimal(left), price: fill.price };
    const amended = { tradedQuantity: decimal('6'), at: EARLIER, fills: [{ fill, amendments: [amendment] }] };
    const change = decimalText(decimal(left).minus(fill.quantity));
    return advanceOrder({ ...order, amended }, anExecution(type, report), fillOf(change));
  }

  test.each([
    ['BUST', '0', '3'],
    ['CORRECT', '1', '2'],
  ] as const)('show when a %s from before the total arrives', (type, left, missing) => {
    const order = amendedAfter('5', type, left);
    expect(decimalText(missingQuantity(order))).toBe(missing);
    expect(order.attention).toContain('fills_missing');
  });

  test('are possible, but have no quantity, if the total still contains a busted fill', () => {
    const order = amendedAfter('6', 'BUST', '0');
    expect(decimalText(missingQuantity(order))).toBe('0');
    expect(lacksFills(order)).toBe(true);
  });

  test('are its whole quantity if the venue calls it filled after a cancel without a total', () => {
    const order = advanceOrder(cancelled(), calledFilled);
    expect(decimalText(missingQuantity(order))).toBe('10');
    expect(order.attention).toEqual(['fills_missing']);
  });

  test.each<[string, Partial<Execution>]>([
    ['an end with a total', { cumulativeQuantity: '0' }],
    ['an end by an operator', OPERATOR_END],
  ])('are none if the venue calls it filled after %s', (_, change) => {
    const order = advanceOrder(cancelled(change), calledFilled);
    expect(decimalText(missingQuantity(order))).toBe('0');
    expect(order.attention).toEqual([]);
  });
});

describe('a fill that was applied after the end of its order, as after a restore,', () => {
  const fill = anExecution('FILL', { executedAt: EARLIER });

  test('is no surprise if the venue made it before the end', () => {
    const order = advanceOrder(cancelled(), fill, fillOf('4'));
    expect(order.attention).toHaveLength(1);
    expect(attentionInSequence(order, [fill])).toEqual([]);
  });

  test.each([
    ['was refused', anOrder({ status: 'REFUSED', reports: {} })],
    ['was rejected', advanceOrder(anOrder(), anExecution('STATUS', { orderStatus: 'REJECTED' }))],
    ['was ended by an operator', cancelled(OPERATOR_END)],
  ])('stays a surprise if the order %s', (_, ended) => {
    const order = advanceOrder(ended, fill, fillOf('4'));
    expect(attentionInSequence(order, [fill])).toEqual([`surprise:${ended.status}:FILL:E1`]);
  });

  test('is not listed again after an operator has seen it', () => {
    const late = anExecution('FILL', { executedAt: LATER });
    const seen = { ...advanceOrder(cancelled(), late, fillOf('4')), attention: [] };
    expect(attentionInSequence(seen, [late])).toEqual([]);
  });
});

describe('an order that old fills have filled', () => {
  const doubtful = advanceOrder(anOrder({ attention: ['may_be_live'] }), anExecution('FILL'), fillOf('10'));

  const attentionAfter = (...executions: Execution[]) => {
    const order = executions.reduce((before, each) => advanceOrder(before, each), doubtful);
    return attentionWithOldReports({ ...order, acceptedAtMs: Date.parse(EARLIER) }, executions.at(-1));
  };

  test('is no longer in doubt when the venue confirms its end', () => {
    expect(attentionAfter(anExecution('CANCELLED'))).toEqual([]);
  });

  test('may still be live if the venue says so after that end', () => {
    const live = anExecution('STATUS', { orderStatus: 'LIVE', executedAt: LATER });
    expect(attentionAfter(live, anExecution('CANCELLED'))).toContain('may_be_live');
  });
});
