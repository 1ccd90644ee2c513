/** Decimals are integers here, in units of the 18th decimal place. */
const PLACES = 18;
/** A profit is a product of two decimals, so it has twice as many. */
export const PROFIT_PLACES = 2 * PLACES;

export function unitsOf(text: string, places = PLACES): bigint {
  const [, sign = '', whole = '0', fraction = ''] = /^(-?)(\d+)(?:\.(\d+))?$/.exec(text) ?? [];
  return BigInt(`${sign}${whole}${fraction.padEnd(places, '0')}`);
}

/** When something has happened, and its place in the order of booking. An adjustment follows the fill with the same number. */
interface Placed {
  /** As PostgreSQL writes it, so that the order of the texts is that of the times. */
  readonly at: string;
  readonly sequence: string;
}

export interface Trade extends Placed {
  readonly side: string;
  readonly quantity: string;
  readonly price: string;
}

export interface Position {
  readonly quantity: bigint;
  /** Undefined while there is no position. */
  readonly average: bigint | undefined;
  readonly profit: bigint;
}

const sizeOf = (value: bigint): bigint => (value < 0n ? -value : value);

/** Divides two positive integers and rounds to the nearest integer, ties to the even one. */
export function divide(dividend: bigint, divisor: bigint): bigint {
  const quotient = dividend / divisor;
  const twice = (dividend % divisor) * 2n;
  const roundsUp = twice > divisor || (twice === divisor && quotient % 2n === 1n);
  return roundsUp ? quotient + 1n : quotient;
}

/** A position that changes without a trade, as its row shows it. What doesn't apply is empty. */
export interface Adjustment extends Placed {
  readonly quantity: string;
  readonly price: string;
  readonly isTrade: string;
  readonly newUnits: string;
  readonly oldUnits: string;
  readonly lotSize: string;
}

interface Held {
  readonly quantity: bigint;
  readonly average: bigint;
  readonly profit: bigint;
}

/** Puts the trades and adjustments of a position into the order in which they count, as docs/positions.md describes it. */
export function inOrder(
  trades: readonly Trade[],
  adjustments: readonly Adjustment[],
): readonly (Trade | Adjustment)[] {
  const splits = adjustments.filter(({ newUnits }) => newUnits !== '');
  const steps = [
    // A time only matters between two fills.
    ...adjustments.map((step) => ({ step, place: BigInt(step.sequence), at: step.at })),
    ...trades.map((step) => {
      const place = BigInt(step.sequence);
      const split = splits.find(({ sequence, at }) => at > step.at && BigInt(sequence) < place);
      return split === undefined
        ? { step, place, at: '' }
        : { step, place: BigInt(split.sequence), at: step.at };
    }),
  ];
  return steps
    .toSorted((a, b) => Number(a.place - b.place) || (a.at === b.at ? 0 : a.at < b.at ? -1 : 1))
    .map(({ step }) => step);
}

/** Adds up trades and adjustments as docs/positions.md describes it. */
export function fold(steps: readonly (Trade | Adjustment)[]): Position {
  let held: Held = { quantity: 0n, average: 0n, profit: 0n };
  for (const step of steps) {
    held =
      'side' in step
        ? trade(held, unitsOf(step.quantity) * (step.side === 'buy' ? 1n : -1n), unitsOf(step.price))
        : adjust(held, step);
  }
  return { ...held, average: held.quantity === 0n ? undefined : held.average };
}

function trade({ quantity, average, profit }: Held, change: bigint, price: bigint): Held {
  if (quantity !== 0n && change > 0n !== quantity > 0n) {
    const crosses = sizeOf(change) > sizeOf(quantity);
    const closed = crosses ? quantity : -change;
    return {
      quantity: quantity + change,
      average: crosses ? price : average,
      profit: profit + (price - average) * closed,
    };
  }
  const [before, added] = [sizeOf(quantity), sizeOf(change)];
  const cost = before * average + added * price;
  return { quantity: quantity + change, average: divide(cost, before + added), profit };
}

function adjust(held: Held, step: Adjustment): Held {
  if (step.newUnits !== '') {
    const [now, before] = [BigInt(step.newUnits), BigInt(step.oldUnits)];
    return {
      ...held,
      quantity: (held.quantity * now) / before,
      average: divide(held.average * before, now),
    };
  }
  const isRest = step.lotSize !== '';
  const change = isRest ? -(held.quantity % unitsOf(step.lotSize)) : unitsOf(step.quantity);
  if (change === 0n) return held;
  const average = held.quantity === 0n ? 0n : held.average;
  const after = trade(held, change, step.price === '' ? average : unitsOf(step.price));
  return isRest || step.isTrade === 'true' ? after : { ...after, profit: held.profit };
}
