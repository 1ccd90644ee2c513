import type { Execution } from '../../src/domain/execution';
import { aReport, OrderModel, type SeenOrder } from './order-model';
import { permutations } from '../support/permutations';

const fill = (executionId: string, quantity: string): Execution =>
  aReport('FILL', { executionId, quantity, price: '1.08' });
const correct = (executionId: string, refExecutionId: string, quantity: string): Execution =>
  aReport('CORRECT', { executionId, refExecutionId, quantity, price: '1.08' });
const bust = (refExecutionId: string): Execution =>
  aReport('BUST', { executionId: `B-${refExecutionId}`, refExecutionId });
const replaced = (attempt: number, change: Partial<Execution> = {}): Execution =>
  aReport('REPLACED', { executionId: `R${attempt}`, attempt, ...change });
const status = (orderStatus: NonNullable<Execution['orderStatus']>, second = 53): Execution =>
  aReport('STATUS', { orderStatus, executedAt: `2026-03-14T09:26:${second}Z` });

const to = (quantity: string, limitPrice = '1.08') => ({ quantity, limitPrice });

interface Case {
  readonly sent?: ConstructorParameters<typeof OrderModel>[0];
  readonly messages: readonly Execution[];
  readonly right: Partial<SeenOrder>;
}

/** Every order is "buy 10 limit 1.08". */
const CASES: Readonly<Record<string, Case>> = {
  'a fill overtakes the confirmation of a larger quantity': {
    sent: [to('20')],
    messages: [fill('E1', '10'), replaced(1)],
    right: { status: 'PARTIALLY_FILLED', terms: '20 at 1.08', filled: '10', live: '10' },
  },
  'two replacements and a fill of the first one': {
    sent: [to('6'), to('20')],
    messages: [replaced(1), replaced(2), fill('E1', '6')],
    right: { status: 'PARTIALLY_FILLED', terms: '20 at 1.08', filled: '6', live: '14' },
  },
  'a rejected duplicate of an acknowledged order': {
    messages: [aReport('REJECTED'), aReport('NEW')],
    right: { status: 'NEW', live: '10', endReason: null },
  },
  'a rejected duplicate of a filled order': {
    messages: [aReport('REJECTED'), fill('E1', '4')],
    right: { status: 'PARTIALLY_FILLED', live: '6' },
  },
  'a rejected duplicate of a replaced order': {
    sent: [to('20')],
    messages: [aReport('REJECTED'), replaced(1)],
    right: { status: 'NEW', live: '20' },
  },
  'a rejected duplicate of an order that the venue works': {
    messages: [aReport('REJECTED'), status('LIVE')],
    right: { status: 'NEW', live: '10' },
  },
  'two replacements': {
    sent: [to('20', '1.09'), to('15', '1.1')],
    messages: [replaced(1), replaced(2)],
    right: { terms: '15 at 1.1', live: '15' },
  },
  'a replacement of the price that was sent before the quantity was confirmed': {
    sent: [to('20'), to('10', '1.1')],
    messages: [replaced(1), replaced(2), fill('E1', '10')],
    right: { status: 'FILLED', terms: '10 at 1.1', live: '0' },
  },
  'a fill with the id of a correction': {
    messages: [fill('X', '4'), fill('Y', '3'), correct('Y', 'X', '5'), bust('Y')],
    right: { filled: '5', live: '5' },
  },
  'a busted fill of a filled order': {
    messages: [fill('E1', '10'), bust('E1')],
    right: { status: 'NEW', filled: '0', live: '10' },
  },
  'a corrected fill of a filled order': {
    messages: [fill('E1', '10'), correct('C1', 'E1', '4')],
    right: { status: 'PARTIALLY_FILLED', filled: '4', live: '6' },
  },
  'one of two fills is busted': {
    messages: [fill('E1', '4'), fill('E2', '6'), bust('E2')],
    right: { status: 'PARTIALLY_FILLED', filled: '4', live: '6' },
  },
  'a fill, a larger quantity and a cancel': {
    sent: [to('20')],
    messages: [fill('E1', '10'), replaced(1), aReport('CANCELLED')],
    right: { status: 'CANCELLED', terms: '20 at 1.08', filled: '10', live: '0' },
  },
  'a fill, a larger quantity and an expiry': {
    sent: [to('20')],
    messages: [fill('E1', '10'), replaced(1), aReport('EXPIRED')],
    right: { status: 'EXPIRED', terms: '20 at 1.08', filled: '10', live: '0' },
  },
  'a busted fill and a cancel': {
    messages: [fill('E1', '10'), bust('E1'), aReport('CANCELLED')],
    right: { status: 'CANCELLED', filled: '0', live: '0' },
  },
  'two ids of the venue': {
    sent: [to('20')],
    messages: [
      aReport('NEW', { venueOrderId: 'V1' }),
      replaced(1, { venueOrderId: 'V2' }),
      { ...fill('E1', '4'), venueOrderId: 'V1', executedAt: '2026-03-14T09:27:00Z' },
    ],
    right: { venueOrderId: 'V2' },
  },
  'the older id of the venue in a bust, a rejected cancel and an answer': {
    sent: [to('20')],
    messages: [
      replaced(1, { venueOrderId: 'V2' }),
      ...[bust('E1'), aReport('CANCEL_REJECTED', { attempt: 1 }), status('LIVE')].map((message) => ({
        ...message,
        venueOrderId: 'V1',
        executedAt: '2026-03-14T09:27:00Z',
      })),
    ],
    right: { venueOrderId: 'V2', live: '20' },
  },
  'the older id of the venue in an older replacement': {
    sent: [to('6'), to('20')],
    messages: [replaced(1, { venueOrderId: 'V1' }), replaced(2, { venueOrderId: 'V2' })],
    right: { venueOrderId: 'V2' },
  },
  'a fill of everything and a cancel': {
    messages: [fill('E1', '10'), aReport('CANCELLED')],
    right: { status: 'CANCELLED', filled: '10', live: '0' },
  },
  'a fill of everything and an expiry': {
    messages: [fill('E1', '10'), aReport('EXPIRED', { reason: 'end of the day' })],
    right: { status: 'EXPIRED', live: '0', endReason: 'end of the day' },
  },
  'a fill of everything and the answer that the order was cancelled': {
    messages: [fill('E1', '10'), status('CANCELLED')],
    right: { status: 'CANCELLED', live: '0' },
  },
  'a busted fill of an order without an acknowledgement': {
    messages: [fill('E1', '4'), bust('E1')],
    right: { status: 'NEW', filled: '0', live: '10' },
  },
  'a cancel and a later answer that the venue works the order': {
    messages: [aReport('NEW'), aReport('CANCELLED'), status('LIVE', 54)],
    right: { status: 'NEW', live: '10' },
  },
};

describe('an order is the same in every order of arrival', () => {
  test.each(Object.entries(CASES))('%s', (_, { sent, messages, right }) => {
    const outcomes = permutations(messages).flatMap((arrivals) => {
      const [oneByOne, together] = [new OrderModel(sent), new OrderModel(sent)];
      for (const message of arrivals) oneByOne.apply([message, arrivals[0]!]);
      together.apply(arrivals);
      return [oneByOne.seen, together.seen];
    });
    expect(outcomes[0]).toMatchObject(right);
    for (const outcome of outcomes) expect(outcome).toEqual(outcomes[0]);
  });
});
