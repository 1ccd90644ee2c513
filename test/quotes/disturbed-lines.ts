import { seeded } from '../support/seeded';

/** One packet that arrives on one of two lines. `index` is its position in the original stream. */
export interface Delivery {
  readonly line: 0 | 1;
  readonly index: number;
}

export interface DisturbedLines {
  readonly deliveries: readonly Delivery[];
  readonly lostOnBoth: number;
  readonly lostOnFirst: number;
}

const LOSS_RATE = 0.05;
const REPEAT_RATE = 0.05;
const REORDER_RATE = 0.05;
/** How many packets one line may be ahead of the other. */
const MAX_SKEW = 8;

/**
 * Sends `count` packets on two lines. Both lose and repeat some, and the first also reorders some. Reordered packets are
 * never lost on the second line, so a packet is lost exactly if both lines lose it. The first and the last packet always
 * arrive, because a loss outside of them cannot be noticed.
 */
export function disturbedLines(count: number, seed: number): DisturbedLines {
  const random = seeded(seed);
  const lose = (): boolean[] =>
    Array.from({ length: count }, (_, index) => index > 0 && index < count - 1 && random() < LOSS_RATE);
  const [lostA, lostB] = [lose(), lose()];
  const a = withRepeats(lostA, random);
  for (let at = 0; at + 1 < a.length; at += 1) {
    const [one, next] = [a[at], a[at + 1]];
    if (one === undefined || next !== one + 1 || one === 0 || next === count - 1) continue;
    if (lostB[one] === true || lostB[next] === true || random() > REORDER_RATE) continue;
    [a[at], a[at + 1]] = [next, one];
    at += 1;
  }
  const deliveries = merge(a, withRepeats(lostB, random), random);
  const lostOnBoth = lostA.filter((lost, index) => lost && lostB[index]).length;
  return { deliveries, lostOnBoth, lostOnFirst: lostA.filter(Boolean).length };
}

function withRepeats(lost: readonly boolean[], random: () => number): number[] {
  return lost.flatMap((isLost, index) => {
    if (isLost) return [];
    return random() < REPEAT_RATE ? [index, index] : [index];
  });
}

/** Picks the next packet from a random line, or from the one that is too far behind. */
function merge(a: readonly number[], b: readonly number[], random: () => number): Delivery[] {
  const deliveries: Delivery[] = [];
  const waiting = { a: [...a], b: [...b] };
  while (waiting.a.length > 0 || waiting.b.length > 0) {
    const ahead = (waiting.a[0] ?? Infinity) - (waiting.b[0] ?? Infinity);
    const line = (Math.abs(ahead) > MAX_SKEW ? ahead < 0 : random() < 0.5) ? 0 : 1;
    const index = (line === 0 ? waiting.a : waiting.b).shift();
    if (index !== undefined) deliveries.push({ line, index });
  }
  return deliveries;
}
