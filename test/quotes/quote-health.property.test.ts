import * as fc from 'fast-check';
import {
  applyEndOfSession,
  applyHeartbeat,
  applyOther,
  applyQuote,
  newFeed,
  suspectSince,
  type Effect,
  type FeedRules,
  type FeedState,
} from '../../src/domain/quote-health';
import { expectEqual } from './expect-equal';
import { QuoteHealthOracle, type OracleInput } from './quote-health-oracle';

const RUNS = 3_000;
/** Runs of the tests that copy the state before each step. */
const RUNS_WITH_COPIES = 1_000;
const PRICE = { bid: 1, ask: 2 };

const feedRules: fc.Arbitrary<FeedRules> = fc.record({
  kind: fc.constantFrom('full' as const, 'delta' as const),
  heartbeatSequence: fc.constantFrom('next' as const, 'last' as const, 'consumes' as const),
});

/** Numbers usually grow by one; some are skipped, repeated or late. Source times usually grow. */
const move = fc.record({
  type: fc.oneof(
    { weight: 6, arbitrary: fc.constant('tick' as const) },
    { weight: 2, arbitrary: fc.constant('snapshot' as const) },
    { weight: 4, arbitrary: fc.constant('heartbeat' as const) },
    { weight: 1, arbitrary: fc.constant('other' as const) },
    { weight: 1, arbitrary: fc.constant('end' as const) },
  ),
  sessionStep: fc.oneof({ weight: 12, arbitrary: fc.constant(0) }, fc.integer({ min: -2, max: 1 })),
  symbol: fc.constantFrom('EURUSD', 'GBPUSD', 'USDJPY'),
  sequenceStep: fc.oneof(
    { weight: 4, arbitrary: fc.constant(1) },
    { weight: 2, arbitrary: fc.integer({ min: -4, max: 5 }) },
  ),
  sourceTimeStep: fc.oneof({ weight: 6, arbitrary: fc.integer({ min: -1, max: 3 }) }, fc.constant(-20)),
  understood: fc.boolean(),
});

const history: fc.Arbitrary<OracleInput[]> = fc.array(move, { maxLength: 40 }).map((moves) => {
  let session = 0;
  let sourceTimeMs = 1_000;
  const reached = new Map<number, number>();
  return moves.map(({ sessionStep, type, symbol, understood, ...steps }): OracleInput => {
    session = Math.max(0, session + sessionStep);
    const sequence = Math.max(0, (reached.get(session) ?? 5) + steps.sequenceStep);
    reached.set(session, Math.max(sequence, reached.get(session) ?? 0));
    sourceTimeMs += steps.sourceTimeStep;
    const numbered = { session: `S${session}`, sequence };
    if (type === 'tick' || type === 'snapshot') return { type, symbol, sourceTimeMs, ...numbered };
    return type === 'other' ? { type, understood, ...numbered } : { type, ...numbered };
  });
});

function apply(feed: FeedState, rules: FeedRules, input: OracleInput, nowMs: number): Effect {
  const numbered = { session: input.session, sequence: BigInt(input.sequence) };
  switch (input.type) {
    case 'heartbeat':
      return applyHeartbeat(feed, rules, numbered, nowMs);
    case 'end':
      return applyEndOfSession(feed, numbered, nowMs);
    case 'other':
      return applyOther(feed, { ...numbered, understood: input.understood }, nowMs);
    case 'tick':
    case 'snapshot': {
      const { type: kind, symbol, sourceTimeMs } = input;
      return applyQuote(feed, rules, { ...numbered, ...PRICE, kind, symbol, sourceTimeMs }, nowMs);
    }
  }
}

const suspectsOf = (feed: FeedState): Record<string, boolean> =>
  Object.fromEntries(
    [...feed.symbols].map(([symbol, state]) => [symbol, suspectSince(feed, state) !== null]),
  );

interface Step {
  readonly input: OracleInput;
  readonly effect: Effect;
  readonly before: FeedState;
  readonly after: FeedState;
}

/** Plays random histories and calls `check` after each input. */
const checkEachStep = async (check: (step: Step, rules: FeedRules) => void): Promise<void> => {
  await fc.assert(
    fc.property(feedRules, history, (rules, inputs) => {
      const feed = newFeed();
      for (const [nowMs, input] of inputs.entries()) {
        const before = structuredClone(feed);
        check({ input, before, effect: apply(feed, rules, input, nowMs), after: feed }, rules);
      }
    }),
    { numRuns: RUNS_WITH_COPIES },
  );
};

describe('quote health', () => {
  test('agrees with the simple model after every input', async () => {
    await fc.assert(
      fc.property(feedRules, history, (rules, inputs) => {
        const feed = newFeed();
        const oracle = new QuoteHealthOracle(rules);
        for (const [nowMs, input] of inputs.entries()) {
          const { lost } = apply(feed, rules, input, nowMs);
          expectEqual(Number(lost), oracle.apply(input, nowMs));
          expectEqual(
            {
              session: feed.session,
              last: feed.lastSequence === null || feed.ended ? null : Number(feed.lastSequence),
              lost: Number(feed.lost),
              livenessMs: feed.livenessMs,
              suspectSince: Object.fromEntries(
                [...feed.symbols].map(([symbol, state]) => [symbol, suspectSince(feed, state)]),
              ),
            },
            {
              session: oracle.session,
              last: feed.ended ? null : oracle.last,
              lost: oracle.lost,
              livenessMs: oracle.livenessMs,
              suspectSince: oracle.suspectSince,
            },
          );
        }
      }),
      { numRuns: RUNS },
    );
  });

  test('a loss is never negative, and the total is the sum of the losses', async () => {
    await checkEachStep(({ before, effect, after }) => {
      expectEqual(effect.lost >= 0n, true);
      expectEqual(after.lost, before.lost + effect.lost);
    });
  });

  test('a repeated input shows no new loss', async () => {
    await checkEachStep(({ input, after }, rules) => {
      const copy = structuredClone(after);
      expectEqual(apply(copy, rules, input, 1_000).lost, 0n);
    });
  });

  test('liveness is not refreshed by a heartbeat with a gap or by an ignored message', async () => {
    const lifeless = new Set<Effect['outcome']>([
      'gap',
      'late',
      'repeat',
      'former_session',
      'unread',
      'ended',
    ]);
    await checkEachStep(({ input, before, effect, after }) => {
      const showsGap = input.type !== 'tick' && input.type !== 'snapshot' && effect.lost > 0n;
      if (showsGap || lifeless.has(effect.outcome)) expectEqual(after.livenessMs, before.livenessMs);
    });
  });

  test('the numbers of a session only go back if a newer snapshot restarts them', async () => {
    await checkEachStep(({ before, effect, after }) => {
      if (before.session !== after.session || before.lastSequence === null) return;
      if (effect.outcome !== 'restart') expectEqual(after.lastSequence! >= before.lastSequence, true);
    });
  });

  test('only a full price ends suspicion, and only for its own symbol', async () => {
    await checkEachStep(({ input, before, effect, after }, rules) => {
      const suspects = suspectsOf(after);
      for (const [symbol, wasSuspect] of Object.entries(suspectsOf(before))) {
        if (!wasSuspect || suspects[symbol] === true) continue;
        expect(['taken', 'restart']).toContain(effect.outcome);
        expect(input).toMatchObject({ symbol });
        expect(rules.kind === 'full' || input.type === 'snapshot').toBe(true);
      }
    });
  });

  test('a loss makes every symbol suspect except the one whose price showed it', async () => {
    await checkEachStep(({ input, effect, after }) => {
      if (effect.lost === 0n) return;
      const own = 'symbol' in input ? input.symbol : undefined;
      for (const [symbol, isSuspect] of Object.entries(suspectsOf(after))) {
        if (symbol !== own) expectEqual(isSuspect, true);
      }
    });
  });

  test('messages of a former session change nothing', async () => {
    await checkEachStep(({ effect, before, after, input }) => {
      if (effect.outcome !== 'former_session' || input.type === 'end') return;
      expectEqual(after, before);
    });
  });

  test('exactly the missing messages are counted as lost, even if others are repeated', async () => {
    const stream = fc.array(fc.record({ isLost: fc.boolean(), repeatsEarlier: fc.nat({ max: 5 }) }), {
      minLength: 1,
      maxLength: 60,
    });
    await fc.assert(
      fc.property(feedRules, stream, (rules, messages) => {
        const feed = newFeed();
        const tick = (sequence: number): OracleInput => ({
          type: 'tick',
          session: 'S',
          symbol: 'EURUSD',
          sourceTimeMs: 1,
          sequence,
        });
        apply(feed, rules, tick(0), 0);
        let lost = 0;
        const delivered = [tick(0)];
        for (const [index, { isLost, repeatsEarlier }] of messages.entries()) {
          if (isLost) lost += 1;
          else {
            delivered.push(tick(index + 1));
            apply(feed, rules, tick(index + 1), index);
          }
          apply(feed, rules, delivered.at(-1 - repeatsEarlier) ?? tick(0), index);
        }
        const sent = messages.length;
        apply(feed, rules, heartbeatAfter(rules, sent), sent);
        expect(feed.lost).toBe(BigInt(lost));
      }),
      { numRuns: RUNS },
    );
  });

  /** The heartbeat of an idle feed after message number `sent`. */
  const heartbeatAfter = (rules: FeedRules, sent: number): OracleInput => ({
    type: 'heartbeat',
    session: 'S',
    sequence: rules.heartbeatSequence === 'last' ? sent : sent + 1,
  });
});
