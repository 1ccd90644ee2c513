import { deepStrictEqual, ok } from 'node:assert';
import * as fc from 'fast-check';
import { averagePrice, decimalText, ZERO, type Decimal } from '../../src/domain/decimal';
import { applyTrade, EMPTY_POSITION, foldTrades, type Trade } from '../../src/domain/position';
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

const trades = fc.array(aTrade, { maxLength: 30 });
const reportedTrades = fc.array(aReportedTrade, { maxLength: 30 });

const check = async <T>(input: fc.Arbitrary<T>, law: (value: T) => void): Promise<void> => {
  await fc.assert(fc.property(input, law), { numRuns: LAW_RUNS });
};

describe('the laws of a position', () => {
  test('the quantity is the sum of all buys minus all sells', async () => {
    await check(reportedTrades, (sequence) => {
      const sum = sequence.reduce(
        (total, { side, quantity }) => (side === 'buy' ? total.plus(quantity) : total.minus(quantity)),
        ZERO,
      );
      deepStrictEqual(shown(foldTrades(sequence.map(tradeOf))).quantity, decimalText(sum));
    });
  });

  test('an independent implementation in arbitrary-precision decimals gives the same position', async () => {
    await check(reportedTrades, (sequence) => {
      deepStrictEqual(shown(foldTrades(sequence.map(tradeOf))), foldReported(sequence));
    });
  });

  test('there is an average price exactly when the quantity is not zero', async () => {
    await check(trades, (sequence) => {
      const position = foldTrades(sequence);
      deepStrictEqual(position.averagePrice === null, position.quantity === 0n);
    });
  });

  test('trades can be applied in two parts, cut anywhere', async () => {
    await check(fc.tuple(trades, fc.nat()), ([sequence, at]) => {
      const cut = sequence.length === 0 ? 0 : at % sequence.length;
      const before = foldTrades(sequence.slice(0, cut));
      deepStrictEqual(shown(foldTrades(sequence.slice(cut), before)), shown(foldTrades(sequence)));
    });
  });

  test('the average price lies between the lowest and the highest price since the position was opened', async () => {
    await check(trades, (sequence) => {
      let position = EMPTY_POSITION;
      let [lowest, highest] = [0n, 0n];
      for (const { quantity, price } of sequence) {
        const before = position.quantity;
        position = applyTrade(position, { quantity, price });
        if (signOf(position.quantity) !== signOf(before)) [lowest, highest] = [price, price];
        else if (signOf(before) === signOf(quantity)) {
          [lowest, highest] = [price < lowest ? price : lowest, price > highest ? price : highest];
        }
        // No tolerance is needed: the prices have at most 18 places, so rounding the average never passes one of them.
        const { averagePrice: average } = position;
        ok(average === null || (lowest <= average && average <= highest));
      }
    });
  });

  test('if every position is closed in full, the realised profit is the money received minus the money paid', async () => {
    // Closing in full never needs a division, so nothing is rounded.
    const rounds = fc.array(fc.tuple(aReportedTrade, aDecimal(-1000n, 10n ** 9n)), { maxLength: 15 });
    await check(rounds, (given) => {
      const sequence = given.flatMap(([open, price]): ReportedTrade[] => [
        open,
        { side: open.side === 'buy' ? 'sell' : 'buy', quantity: open.quantity, price },
      ]);
      const cash = sequence.reduce(
        (total, { side, quantity, price }) =>
          side === 'buy' ? total.minus(quantity.times(price)) : total.plus(quantity.times(price)),
        ZERO,
      );
      deepStrictEqual(shown(foldTrades(sequence.map(tradeOf))), {
        quantity: '0',
        averagePrice: null,
        realisedProfit: decimalText(cash),
      });
    });
  });

  test('without trades the position is empty', () => {
    expect(foldTrades([])).toEqual(EMPTY_POSITION);
  });
});

const signOf = (quantity: Trade['quantity']): number => (quantity > 0n ? 1 : 0) - (quantity < 0n ? 1 : 0);

interface Fold {
  readonly held: Decimal;
  readonly average: Decimal | undefined;
  readonly realised: Decimal;
}

/** Splits each trade into a part that closes and a part that opens, and calculates in arbitrary-precision decimals. */
function foldReported(sequence: readonly ReportedTrade[]): ShownPosition {
  let fold: Fold = { held: ZERO, average: undefined, realised: ZERO };
  for (const trade of sequence) {
    const reduces = trade.side === 'buy' ? fold.held.lt(ZERO) : fold.held.gt(ZERO);
    const closing = reduces ? lesserOf(fold.held.abs(), trade.quantity) : ZERO;
    fold = open(close(fold, trade, closing), trade, trade.quantity.minus(closing));
  }
  return {
    quantity: decimalText(fold.held),
    averagePrice: fold.average === undefined ? null : decimalText(fold.average),
    realisedProfit: decimalText(fold.realised),
  };
}

function close({ held, average, realised }: Fold, { side, price }: ReportedTrade, quantity: Decimal): Fold {
  if (average === undefined || quantity.eq(ZERO)) return { held, average, realised };
  const gain = held.gt(ZERO) ? price.minus(average) : average.minus(price);
  const left = add(held, side, quantity);
  return {
    held: left,
    average: left.eq(ZERO) ? undefined : average,
    realised: realised.plus(gain.times(quantity)),
  };
}

function open({ held, average, realised }: Fold, { side, price }: ReportedTrade, quantity: Decimal): Fold {
  if (quantity.eq(ZERO)) return { held, average, realised };
  if (average === undefined) return { held: add(held, side, quantity), average: price, realised };
  const cost = held.abs().times(average).plus(quantity.times(price));
  return {
    held: add(held, side, quantity),
    average: averagePrice(cost, held.abs().plus(quantity)),
    realised,
  };
}

function add(held: Decimal, side: ReportedTrade['side'], quantity: Decimal): Decimal {
  return side === 'buy' ? held.plus(quantity) : held.minus(quantity);
}

function lesserOf(a: Decimal, b: Decimal): Decimal {
  return a.lt(b) ? a : b;
}
