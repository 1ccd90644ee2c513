import { executionEvent } from '../../src/contracts/execution-event';
import {
  cutIntoPieces,
  planOrder,
  trade,
  venueBehaviour,
  type OrderPlan,
  type VenueBehaviour,
} from '../../src/venues/simulated/venue-behaviour';
import { aCommand } from './venue-commands';

const receivedAtMs = Date.UTC(2026, 2, 14, 9, 26, 53, 589);

function plan(behaviour: Partial<VenueBehaviour> = {}, hasPrice = true): OrderPlan {
  const input = { command: aCommand(), source: 'SIM', hasPrice, receivedAtMs };
  return planOrder({ ...input, behaviour: { ...venueBehaviour.parse({}), ...behaviour } });
}

const eventsOf = ({ steps }: OrderPlan) =>
  steps.flatMap(({ executions }) => trade(executions, '1.0845', receivedAtMs).map(({ event }) => event));
const typesOf = (planned: OrderPlan) => eventsOf(planned).map(({ type }) => type);

describe('the plan of an order', () => {
  test('acknowledges an order and fills it in pieces that add up to its quantity', () => {
    const planned = plan({ pieces: 3 });
    expect(typesOf(planned)).toEqual(['NEW', 'FILL', 'FILL', 'FILL']);
    expect(eventsOf(planned).map(({ quantity }) => quantity)).toEqual([undefined, '3.33', '3.33', '3.34']);
    expect(planned.end).toBe('FILLED');
  });

  test('withholds only the fills if they are not to be reported', () => {
    const plans = [plan({ reportFills: false, pieces: 2 }), plan({ reportFills: false, order: 'reject' })];
    const executions = plans.flatMap(({ steps }) => steps).flatMap((step) => step.executions);
    expect(executions.map(({ event, published }) => [event.type, published])).toEqual([
      ['NEW', true],
      ['FILL', false],
      ['FILL', false],
      ['REJECTED', true],
    ]);
  });

  test('contains valid executions', () => {
    for (const planned of [plan({ pieces: 3 }), plan({ order: 'reject' }), plan({}, false)]) {
      for (const event of eventsOf(planned)) expect(executionEvent.safeParse(event).error).toBeUndefined();
    }
  });

  test('is the same for a repeated command', () => {
    expect(plan({ pieces: 3 })).toEqual(plan({ pieces: 3 }));
    expect(new Set(eventsOf(plan({ pieces: 3 })).map(({ executionId }) => executionId)).size).toBe(4);
  });

  test('leaves a partially filled order live', () => {
    const planned = plan({ pieces: 4, filledPieces: 1 });
    expect([typesOf(planned), planned.end]).toEqual([['NEW', 'FILL'], 'LIVE']);
  });

  test('only acknowledges a resting order', () => {
    expect([typesOf(plan({ order: 'rest' })), plan({ order: 'rest' }).end]).toEqual([['NEW'], 'LIVE']);
  });

  test('can contain an unpublished acknowledgement', () => {
    const [acknowledgement, fill] = plan({ acknowledge: false }).steps.flatMap(
      ({ executions }) => executions,
    );
    expect([acknowledgement?.published, fill?.published]).toEqual([false, true]);
  });

  test('can publish all executions at the end, in reverse order', () => {
    const planned = plan({ pieces: 2, reverse: true, acknowledgeAfterMs: 10, fillAfterMs: 20 });
    expect(planned.steps.map(({ afterMs }) => afterMs)).toEqual([50]);
    expect(typesOf(planned)).toEqual(['FILL', 'FILL', 'NEW']);
    expect(eventsOf(planned).map(({ executedAt }) => executedAt.slice(-4))).toEqual(['639Z', '619Z', '599Z']);
  });

  test('rejects an order without a price', () => {
    const input = { command: aCommand(), source: 'SIM', hasPrice: false, receivedAtMs };
    const planned = planOrder({ ...input, behaviour: venueBehaviour.parse({}) });
    expect(eventsOf(planned)).toEqual([
      expect.objectContaining({ type: 'REJECTED', reason: 'there is no price for EURUSD' }),
    ]);
  });
});

describe('cutIntoPieces', () => {
  test.each([
    ['10', 1, ['10']],
    ['10', 4, ['2.5', '2.5', '2.5', '2.5']],
    ['1', 3, ['0.33', '0.33', '0.34']],
    ['0.001', 2, ['0.0005', '0.0005']],
    ['0.000000000000000002', 5, ['0.000000000000000001', '0.000000000000000001']],
    ['99999999999999999999', 2, ['49999999999999999999.5', '49999999999999999999.5']],
  ])('cuts %s into %i', (quantity, pieces, expected) => {
    expect(cutIntoPieces(quantity, pieces)).toEqual(expected);
  });

  test('returns fewer pieces if the quantity is too small', () => {
    expect(cutIntoPieces('1', 1_000).length).toBe(100);
  });
});
