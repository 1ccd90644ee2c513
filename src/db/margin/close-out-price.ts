import type { CloseOutPrice } from '../../contracts/margin';
import { assert } from '../../domain/assert';
import { decimal, decimalText, largest, smallest, type Decimal } from '../../domain/decimal';
import type { PriceSnapshot } from '../../domain/margin/valuation';
import { firstRow, type Pool, type PoolClient } from '../pool';
import { inTransaction } from '../transaction';

const MAX_STEPS = 30;
const DIGITS = 8;
/** A price that is this many times higher or lower than the present one is of no interest. */
const MAX_FACTOR = '10';

interface Trial {
  readonly price: Decimal;
  /** The equity less the maintenance margin. */
  readonly surplus: Decimal;
}

/**
 * Finds the price of one symbol at which the equity equals the maintenance margin, while all other prices stay. It tries prices with
 * `value_account`, so it also knows floors, minimums and a symbol that converts its own P&L.
 */
export function findCloseOutPrice(pool: Pool, accountId: string, symbol: string): Promise<CloseOutPrice> {
  const find = async (connection: PoolClient): Promise<CloseOutPrice> => {
    const prices = await readPrices(connection, accountId);
    const present = prices[symbol];
    if (present === undefined) return { price: null, isKnown: true };
    if (present.price === null || decimal(present.price).lte('0')) return UNKNOWN;
    return solve(decimal(present.price), async (price) => {
      const row = await firstRow<{ surplus: string | null }>(connection, {
        name: 'try-close-out-price',
        text: `select round(equity - maintenance_margin, 18)::text as "surplus" from value_account($1::text, false, null, 'price', $2::jsonb)`,
        values: [accountId, { ...prices, [symbol]: { ...present, price: decimalText(price) } }],
      });
      return row?.surplus == null ? undefined : { price, surplus: decimal(row.surplus) };
    });
  };
  return inTransaction(pool, find, { readsByKey: true });
}

const UNKNOWN = { price: null, isKnown: false };

async function readPrices(connection: PoolClient, accountId: string): Promise<PriceSnapshot> {
  const row = await firstRow<{ prices: PriceSnapshot }>(connection, {
    text: `select price_snapshot(array(select valued_symbols($1::text))) as "prices"`,
    values: [accountId],
  });
  assert(row !== undefined, 'it selects from no table');
  return row.prices;
}

/** The secant method. The surplus is nearly linear, so it takes few steps. Each at most halves or doubles the price. */
async function solve(
  start: Decimal,
  tryPrice: (price: Decimal) => Promise<Trial | undefined>,
): Promise<CloseOutPrice> {
  const [lowest, highest] = [start.div(MAX_FACTOR), start.times(MAX_FACTOR)];
  let before = await tryPrice(start.times('1.001'));
  let last = await tryPrice(start);
  if (last?.surplus.lt('0') === true) return { price: null, isKnown: true, isReached: true };
  for (let step = 0; step < MAX_STEPS && before !== undefined && last !== undefined; step += 1) {
    const { price, surplus } = last;
    if (surplus.eq(before.surplus)) return { price: null, isKnown: true };
    const root = price.minus(surplus.times(price.minus(before.price)).div(surplus.minus(before.surplus)));
    if (root.prec(DIGITS).eq(price.prec(DIGITS)))
      return { price: decimalText(root.prec(DIGITS)), isKnown: true };
    const next = smallest(largest(root, price.div('2'), lowest), price.times('2'), highest);
    if (next.eq(price)) return { price: null, isKnown: true };
    [before, last] = [last, await tryPrice(next)];
  }
  return UNKNOWN;
}
