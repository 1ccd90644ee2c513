import { deepStrictEqual, ok } from 'node:assert';
import * as fc from 'fast-check';
import { mergeReports, reportOf } from '../../src/domain/order-state';
import { aReport, OrderModel } from './order-model';
import { arrivalsOf, RandomVenue, type Chance } from './random-venue';

const RUNS = 2_000;
const check = async <T>(law: fc.Property<T>): Promise<void> => {
  await fc.assert(law, { numRuns: RUNS, seed: 31 });
};

const chances = fc.iterator(fc.nat(), { minLength: Infinity }).map(
  (numbers): Chance =>
    (choices) =>
      (numbers.next().value as number) % choices,
);

describe('the messages of an order', () => {
  const reports = chances.map((chance) => {
    const venue = new RandomVenue();
    for (let step = 0; step < 12; step += 1) venue.act(chance);
    return Array.from({ length: 3 }, () => {
      const execution = venue.messages[chance(Math.max(venue.messages.length, 1))] ?? aReport('NEW');
      const terms = { ...venue.sent[0], attempt: execution.attempt ?? 0, quantity: '20', limitPrice: null };
      return reportOf(execution, execution.type === 'REPLACED' ? terms : undefined);
    });
  });

  test('are summarised without regard to their order, grouping and repetition', async () => {
    await check(
      fc.property(reports, ([a = {}, b = {}, c = {}]) => {
        deepStrictEqual(mergeReports(a, b), mergeReports(b, a));
        deepStrictEqual(mergeReports(mergeReports(a, b), c), mergeReports(a, mergeReports(b, c)));
        deepStrictEqual(mergeReports(mergeReports(a, b), b), mergeReports(a, b));
      }),
    );
  });

  test('give the same order in every order of arrival, and what the venue works is open', async () => {
    await check(
      fc.property(chances, fc.integer({ min: 1, max: 9 }), (chance, steps) => {
        const venue = new RandomVenue();
        for (let step = 0; step < steps; step += 1) venue.act(chance);
        const inSequence = new OrderModel(venue.sent);
        for (const message of venue.messages) inSequence.apply([message]);
        for (let delivery = 0; delivery < 3; delivery += 1) {
          const model = new OrderModel(venue.sent);
          for (const batch of arrivalsOf(venue, chance)) model.apply(batch);
          deepStrictEqual(model.seen, inSequence.seen);
        }
        ok(Number(inSequence.seen.live) >= venue.live, `${inSequence.seen.live} of ${venue.live}`);
      }),
    );
  });
});
