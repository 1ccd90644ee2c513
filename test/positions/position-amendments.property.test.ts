import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { effectiveTrade, type Amendment } from '../../src/domain/amendment';
import { applyTrade, EMPTY_POSITION, foldTrades } from '../../src/domain/position';
import {
  BEFORE_FIRST_FILL,
  foldWithCheckpoints,
  type NumberedTrade,
  type PositionAt,
} from '../../src/domain/position-steps';
import {
  aDecimal,
  aReportedTrade,
  aTrade,
  LAW_RUNS,
  shown,
  tradeOf,
  type ReportedTrade,
  type ShownPosition,
} from './trades';

// Most of the time would be spent in `expect`, so the laws compare with `node:assert`.

const check = async <T extends [unknown, ...unknown[]]>(
  inputs: { [K in keyof T]: fc.Arbitrary<T[K]> },
  law: (...values: T) => void,
): Promise<void> => {
  await fc.assert(fc.property(...inputs, law), { numRuns: LAW_RUNS });
};

const INTERVAL = 4n;

/** Trades with gaps between their numbers, as if some fills were busted. */
const numberedTrades = fc
  .array(fc.tuple(aTrade, fc.integer({ min: 1, max: 6 })), { maxLength: 30 })
  .map((steps): NumberedTrade[] => {
    let sequence = 0n;
    return steps.map(([{ quantity, price }, gap]) => {
      sequence += BigInt(gap);
      return { quantity, price, sequence };
    });
  });
const endOf = (trades: readonly NumberedTrade[]): bigint => trades.at(-1)?.sequence ?? 0n;
const shownAt = ({ position, sequence }: PositionAt) => ({
  ...shown(position),
  sequence: sequence.toString(),
});

describe('the laws of checkpoints', () => {
  test('there is a checkpoint at every multiple of the interval, with the trades up to there', async () => {
    await check([numberedTrades, fc.nat(9)], (trades, more) => {
      const end = endOf(trades) + BigInt(more);
      const bySequence = new Map(trades.map((trade) => [trade.sequence, trade]));
      const expected: PositionAt[] = [];
      let position = EMPTY_POSITION;
      for (let sequence = 1n; sequence <= end; sequence += 1n) {
        const trade = bySequence.get(sequence);
        if (trade !== undefined) position = applyTrade(position, trade);
        if (sequence % INTERVAL === 0n) expected.push({ position, sequence });
      }
      const { after, checkpoints } = foldWithCheckpoints(BEFORE_FIRST_FILL, trades, end, INTERVAL);
      deepStrictEqual(shown(after.position), shown(foldTrades(trades)));
      deepStrictEqual(checkpoints.map(shownAt), expected.map(shownAt));
    });
  });

  test('trades can be applied in two parts, cut anywhere, with the same checkpoints', async () => {
    await check([numberedTrades, fc.nat()], (trades, at) => {
      const end = endOf(trades);
      const cut = BigInt(at) % (end + 1n);
      const [before, rest] = [
        trades.filter(({ sequence }) => sequence <= cut),
        trades.filter(({ sequence }) => sequence > cut),
      ];
      const first = foldWithCheckpoints(BEFORE_FIRST_FILL, before, cut, INTERVAL);
      const second = foldWithCheckpoints(first.after, rest, end, INTERVAL);
      const whole = foldWithCheckpoints(BEFORE_FIRST_FILL, trades, end, INTERVAL);
      deepStrictEqual(
        [second.after, ...first.checkpoints, ...second.checkpoints].map(shownAt),
        [whole.after, ...whole.checkpoints].map(shownAt),
      );
    });
  });

  test('after a bust, recomputing from the last checkpoint before it gives the same as recomputing everything', async () => {
    await check([numberedTrades, fc.nat()], (trades, at) => {
      if (trades.length === 0) return;
      const end = endOf(trades);
      const busted = trades[at % trades.length]!;
      const left = trades.filter((trade) => trade !== busted);
      const before = foldWithCheckpoints(BEFORE_FIRST_FILL, trades, end, INTERVAL).checkpoints;
      const start = before.findLast(({ sequence }) => sequence < busted.sequence) ?? BEFORE_FIRST_FILL;
      const rest = left.filter(({ sequence }) => sequence > start.sequence);
      const again = foldWithCheckpoints(start, rest, end, INTERVAL);
      const whole = foldWithCheckpoints(BEFORE_FIRST_FILL, left, end, INTERVAL);
      const kept = before.filter(({ sequence }) => sequence <= start.sequence);
      deepStrictEqual(
        [again.after, ...kept, ...again.checkpoints].map(shownAt),
        [whole.after, ...whole.checkpoints].map(shownAt),
      );
    });
  });
});

interface Fill extends ReportedTrade {
  readonly id: string;
}
type Event = Fill | Amendment;

/** The position after some events: duplicates are dropped, and fills are applied in order with their amendments. */
function positionOf(events: readonly Event[]): ShownPosition {
  const seen = new Set<string>();
  const fills: Fill[] = [];
  const amendments = new Map<string, Amendment[]>();
  for (const event of events) {
    const identity = 'id' in event ? `FILL ${event.id}` : `${event.type} ${event.executionId}`;
    if (seen.has(identity)) continue;
    seen.add(identity);
    if ('id' in event) fills.push(event);
    else amendments.set(event.refExecutionId, [...(amendments.get(event.refExecutionId) ?? []), event]);
  }
  const trades = fills.map(({ id, side, quantity, price }) => {
    const own = amendments.get(id) ?? [];
    const effective = effectiveTrade({ executionId: id, quantity, price }, own);
    return tradeOf({ side, quantity: effective.quantity, price: effective.price });
  });
  return shown(foldTrades(trades.filter(({ quantity }) => quantity !== 0n)));
}

const fills = fc
  .array(aReportedTrade, { maxLength: 30 })
  .map((trades) =>
    trades.map(({ side, quantity, price }, index): Fill => ({ id: `E${index}`, side, quantity, price })),
  );
const bustOf = ({ id }: Fill): Amendment => ({
  executionId: `B-${id}`,
  refExecutionId: id,
  type: 'BUST',
  executedAt: '2026-03-14T10:00:00Z',
});

const anAmendment = fc.record({
  of: fc.nat(29),
  type: fc.constantFrom('BUST' as const, 'CORRECT' as const),
  quantity: aDecimal(1n, 10n ** 6n),
  price: aDecimal(1n, 10n ** 6n),
  minute: fc.integer({ min: 10, max: 12 }),
  /** The amendment has the execution id of its fill. */
  sameId: fc.boolean(),
});
const amendments = fc.array(anAmendment, { maxLength: 8 }).map((list) => {
  const made = list.map(({ of, type, quantity, price, minute, sameId }, index): Amendment => {
    const content = type === 'CORRECT' ? { quantity, price } : {};
    const executedAt = `2026-03-14T10:${minute}:00Z`;
    const executionId = sameId ? `E${of}` : `A${index}`;
    return { executionId, refExecutionId: `E${of}`, type, executedAt, ...content };
  });
  // Two amendments with the same identity would be a conflict.
  return [...new Map(made.map((each) => [`${each.type} ${each.executionId}`, each])).values()];
});

const numbers = fc.iterator(fc.nat(), { minLength: Infinity });
const nextOf = (stream: Iterator<number>): number => stream.next().value as number;

describe('the laws of amendments and duplicates', () => {
  test('if every fill is busted, in any order, the position is empty', async () => {
    await check([fills, numbers], (reported, stream) => {
      const busts = reported.map(bustOf).toSorted(() => (nextOf(stream) % 3) - 1);
      deepStrictEqual(positionOf([...reported, ...busts]), shown(EMPTY_POSITION));
      deepStrictEqual(positionOf([...busts, ...reported]), shown(EMPTY_POSITION));
    });
  });

  test('duplicates have no effect', async () => {
    await check([fills, amendments, numbers], (reported, amended, stream) => {
      const events: Event[] = [...reported, ...amended];
      const delivered = events.flatMap((event, index) => {
        const pick = (): Event => events[nextOf(stream) % (index + 1)]!;
        return [event, pick(), pick()];
      });
      deepStrictEqual(positionOf(delivered), positionOf(events));
    });
  });

  test('amendments have the same effect in any order and anywhere among the fills', async () => {
    await check([fills, amendments, numbers], (reported, amended, stream) => {
      const delivered: Event[] = [...reported];
      for (const one of amended) delivered.splice(nextOf(stream) % (delivered.length + 1), 0, one);
      deepStrictEqual(positionOf(delivered), positionOf([...reported, ...amended]));
    });
  });

  test('a corrected fill has the same effect as a fill that was reported correctly', async () => {
    await check([fills, fc.nat(), aReportedTrade], (reported, at, { quantity, price }) => {
      if (reported.length === 0) return;
      const fill = reported[at % reported.length]!;
      const correction: Amendment = { ...bustOf(fill), type: 'CORRECT', quantity, price };
      const correct = reported.map((each) => (each === fill ? { ...each, quantity, price } : each));
      deepStrictEqual(positionOf([...reported, correction]), positionOf(correct));
    });
  });
});
