import { ok } from 'node:assert';
import * as fc from 'fast-check';
import { Tape } from './tape';

/** True quotes are between 99 and 101. A lone tick has two of them before it, and is seen for up to two seconds. */
const aTrueQuote = fc.integer({ min: 9_900, max: 10_100 }).map((cents) => String(cents / 100));

const anEpisode = fc.record({
  quotes: fc.array(aTrueQuote, { minLength: 2, maxLength: 4 }),
  tick: fc.integer({ min: -1_000, max: 1_000 }).map(String),
  ageMs: fc.integer({ min: 0, max: 999 }),
  isSeenAgain: fc.boolean(),
  sequel: fc.constantFrom('nothing', 'closed gate', 'halt', 'night', 'halt at night'),
  seconds: fc.integer({ min: 0, max: 90 }),
});

test('no lone tick becomes a price that counts, whatever follows it', async () => {
  await fc.assert(
    fc.property(fc.array(anEpisode, { maxLength: 12 }), (episodes) => {
      const tape = new Tape().read('100');
      const check = ({ price }: Tape): void => {
        ok(price !== undefined);
        ok(price.isDoubtful || Math.abs(Number(price.price) - 100) <= 1, JSON.stringify(price));
      };
      for (const { quotes, tick, ageMs, isSeenAgain, sequel, seconds } of episodes) {
        tape.set({ isClosed: false, isHalted: false });
        for (const quote of [...quotes, '100']) check(tape.read(quote));
        check(tape.aged(tick, ageMs));
        if (isSeenAgain) check(tape.aged(tick, ageMs + 1_000));
        if (sequel === 'nothing') continue;
        check(
          tape
            .set({ isHalted: sequel === 'halt' })
            .wait(seconds)
            .read(null),
        );
        check(tape.set({ isClosed: sequel.endsWith('night') }).read(null));
        if (sequel.startsWith('halt')) check(tape.set({ isHalted: true }).read(tick, tick, tick));
      }
    }),
    { numRuns: 300 },
  );
});
