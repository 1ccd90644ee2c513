import * as fc from 'fast-check';
import {
  DepthBook,
  type DepthEffect,
  type DepthEvent,
  type DepthLevel,
  type DepthSnapshot,
} from '../../src/quotes/binance/depth-book';

const RUNS = 2_000;
/** Bids are below this price, asks are not, so the venue's book is never crossed. */
const MIDDLE = 20;
const PRICES = 40;

type Rules = 'spot' | 'futures';

/** A change of one price level. `skip` is the number of unrelated update ids before it. */
interface Update {
  readonly price: number;
  readonly quantity: number;
  readonly skip: number;
}
/** An event, its delivery, and perhaps a snapshot. */
interface Move {
  readonly updates: readonly Update[];
  readonly delivery: 'once' | 'lost' | 'twice' | 'after an old one';
  /** The snapshot is taken after this many of the event's updates; null if there is none. */
  readonly snapshotAfter: number | null;
  /** The snapshot arrives this many moves later. */
  readonly delay: number;
}

const update: fc.Arbitrary<Update> = fc.record({
  price: fc.integer({ min: 1, max: PRICES - 1 }),
  quantity: fc.oneof(fc.constant(0), fc.integer({ min: 1, max: 9 })),
  skip: fc.integer({ min: 0, max: 3 }),
});
const move: fc.Arbitrary<Move> = fc.record({
  updates: fc.array(update, { minLength: 1, maxLength: 4 }),
  delivery: fc.oneof(
    { weight: 8, arbitrary: fc.constant('once' as const) },
    { weight: 2, arbitrary: fc.constant('lost' as const) },
    { weight: 1, arbitrary: fc.constant('twice' as const) },
    { weight: 1, arbitrary: fc.constant('after an old one' as const) },
  ),
  snapshotAfter: fc.option(fc.integer({ min: 0, max: 4 }), { freq: 2 }),
  delay: fc.integer({ min: 0, max: 5 }),
});

/** A model of the venue that remembers its best prices after every update id. */
class Venue {
  readonly #rules: Rules;
  readonly #quantities = new Map<number, number>([
    [0, 1],
    [PRICES, 1],
  ]);
  readonly bestAfter = new Map<number, { readonly bid: number; readonly ask: number }>();
  lastId = 100;

  constructor(rules: Rules) {
    this.#rules = rules;
    this.#recordBest();
  }

  /** Applies the updates and returns their event. `onProgress` is called with the number of applied updates. */
  event(updates: readonly Update[], onProgress: (applied: number) => void): DepthEvent {
    const previousId = this.lastId;
    const bids: DepthLevel[] = [];
    const asks: DepthLevel[] = [];
    onProgress(0);
    for (const [index, { price, quantity, skip }] of updates.entries()) {
      // On the futures market other symbols use update ids in between.
      for (let id = 0; id < (this.#rules === 'futures' ? skip : 0) + 1; id += 1) {
        this.lastId += 1;
        this.#recordBest();
      }
      this.#quantities.set(price, quantity);
      this.#recordBest();
      (price < MIDDLE ? bids : asks).push([price, quantity]);
      onProgress(index + 1);
    }
    return { previousId, lastId: this.lastId, eventTimeMs: this.lastId, bids, asks };
  }

  snapshot(): DepthSnapshot {
    const levels = [...this.#quantities].filter(([, quantity]) => quantity > 0);
    return {
      lastUpdateId: this.lastId,
      bids: levels.filter(([price]) => price < MIDDLE),
      asks: levels.filter(([price]) => price >= MIDDLE),
    };
  }

  #recordBest(): void {
    const prices = [...this.#quantities].filter(([, quantity]) => quantity > 0).map(([price]) => price);
    this.bestAfter.set(this.lastId, {
      bid: Math.max(...prices.filter((price) => price < MIDDLE)),
      ask: Math.min(...prices.filter((price) => price >= MIDDLE)),
    });
  }
}

/** Plays the moves and calls `check` with each effect and the event that caused it; null for a snapshot. */
function play(
  rules: Rules,
  moves: readonly Move[],
  check: (effect: DepthEffect, event: DepthEvent | null, venue: Venue, book: DepthBook) => void,
): void {
  const venue = new Venue(rules);
  const book = new DepthBook();
  const earlier: DepthEvent[] = [];
  const inTransit: { readonly at: number; readonly snapshot: DepthSnapshot }[] = [];
  for (const [at, { updates, delivery, snapshotAfter, delay }] of moves.entries()) {
    const event = venue.event(updates, (applied) => {
      if (applied === snapshotAfter) inTransit.push({ at: at + delay, snapshot: venue.snapshot() });
    });
    const deliver = (delivered: DepthEvent): void => {
      check(book.apply(delivered), delivered, venue, book);
    };
    if (delivery === 'after an old one' && earlier[0] !== undefined) deliver(earlier[0]);
    if (delivery !== 'lost') deliver(event);
    if (delivery === 'twice') deliver(event);
    earlier.push(event);
    for (const { snapshot } of inTransit.filter((arriving) => arriving.at === at)) {
      check(book.load(snapshot), null, venue, book);
    }
  }
}

const moves = fc.array(move, { minLength: 1, maxLength: 40 });
const rules = fc.constantFrom<Rules>('spot', 'futures');

describe('a depth book with lost, repeated and late events', () => {
  test('never returns a price that the venue did not have', async () => {
    let prices = 0;
    await fc.assert(
      fc.property(rules, moves, (chosen, played) => {
        play(chosen, played, (effect, _, venue) => {
          if (effect.kind !== 'price') return;
          prices += 1;
          expect({ bid: effect.bid, ask: effect.ask }).toEqual(venue.bestAfter.get(effect.lastId));
          expect(effect.eventTimeMs).toBeLessThanOrEqual(effect.lastId);
        });
      }),
      { numRuns: RUNS },
    );
    expect(prices).toBeGreaterThan(RUNS);
  });

  test('notices a missing event as soon as the next one arrives', async () => {
    let gaps = 0;
    await fc.assert(
      fc.property(rules, moves, (chosen, played) => {
        /** The highest update id of an event or snapshot that the book did not reject as stale. */
        let reached: number | null = null;
        play(chosen, played, (effect, event, _, book) => {
          if (event === null) {
            if (effect.kind === 'price') reached = Math.max(reached ?? 0, effect.lastId);
            return;
          }
          const isMissing = reached !== null && event.previousId > reached;
          expect(effect.kind === 'broken').toBe(isMissing);
          if (isMissing) {
            gaps += 1;
            expect([effect, book.isSynced]).toEqual([{ kind: 'broken', cause: 'gap' }, false]);
          }
          expect(effect.kind === 'stale').toBe(reached !== null && event.lastId <= reached);
          if (effect.kind !== 'stale') reached = event.lastId;
        });
      }),
      { numRuns: RUNS },
    );
    expect(gaps).toBeGreaterThan(RUNS / 4);
  });

  test('is synced again after an event and a snapshot with the same update id', async () => {
    await fc.assert(
      fc.property(rules, moves, (chosen, played) => {
        let last: [Venue, DepthBook] | undefined;
        play(chosen, played, (_, __, venue, book) => (last = [venue, book]));
        if (last === undefined) return;
        const [venue, book] = last;
        book.apply(venue.event([{ price: 1, quantity: 1, skip: 0 }], () => undefined));
        if (!book.isSynced) expect(book.load(venue.snapshot()).kind).toBe('price');
        expect(book.isSynced).toBe(true);
      }),
      { numRuns: RUNS },
    );
  });
});
