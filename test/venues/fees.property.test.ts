import { MovementBook, type Movement } from '../../src/domain/movement';
import { CHARGING_STYLES, ChargingVenue, type ChargingStyle } from '../money/charging-venue';
import { publishedFeesOf, withCopiesInAnyOrder } from './kit-fees';
import { seeded } from '../support/seeded';

const ORDERS = 15;
const ARRIVALS = 3;
const CURRENCIES = ['USD', 'BNB'];

/** An order with fills, corrections, busts and surcharges. Its first fill is never busted, so the surcharges stay due. */
function anOrder(style: ChargingStyle, random: () => number): ChargingVenue {
  const upTo = (most: number): number => 1 + Math.floor(random() * most);
  const venue = new ChargingVenue('order', style);
  const live: string[] = [];
  for (let step = 0, steps = upTo(8); step < steps; step += 1) {
    const time = `2026-03-14T09:00:0${step}.000Z`;
    // Without times, only the quantities tell the sequence, so the order never has one twice.
    const quantity = style.hasTimes ? upTo(3) : 2 ** step;
    const trade = {
      executionId: `E${upTo(1e9)}`,
      quantity,
      currency: CURRENCIES[upTo(2) - 1]!,
      fee: 500 - upTo(3_000),
    };
    const [action, place] = [step === 0 ? 1 : upTo(5), upTo(live.length) - 1];
    if (action <= 2) venue.trade('FILL', live[live.push(trade.executionId) - 1]!, trade, time);
    else if (action === 3) venue.surcharge(trade.currency, trade.fee, time);
    else if (action === 4 || place === 0 || !style.hasTimes)
      venue.trade('CORRECT', live[place]!, trade, time);
    else venue.trade('BUST', live.splice(place, 1)[0]!, { ...trade, quantity: 0, fee: 0 }, time);
  }
  return venue;
}

/** What Tekil books: the sums in thousandths, and each fee with its fill. */
function booksOf(movements: readonly Movement[]) {
  const book = new MovementBook([]);
  const conflicts = movements.filter((movement) => book.report(movement).verdict !== 'applied');
  const sums = CURRENCIES.map((currency) =>
    book.entries
      .filter((entry) => entry.currency === currency)
      .reduce((sum, { amount }) => sum + Math.round(Number(amount) * 1_000), 0),
  );
  const byRevision = movements.toSorted((a, b) => a.revision - b.revision);
  const fees = [...new Map(byRevision.map((movement) => [movement.movementId, movement])).values()]
    .filter(({ amount }) => amount !== '0')
    .map(
      ({ movementId, executionId, amount, currency }) => `${movementId} ${executionId} ${amount} ${currency}`,
    );
  return { conflicts, sums, fees: fees.toSorted() };
}

test.each(CHARGING_STYLES)('any order of arrival gives the fees that the venue has charged: %j', (style) => {
  for (let seed = 1; seed <= ORDERS; seed += 1) {
    const random = seeded(seed);
    const { reports, charged } = anOrder(style, random);
    const { fees } = booksOf(publishedFeesOf(reports));
    const sums = CURRENCIES.map((currency) => charged.get(currency) ?? 0);
    const shuffled = Array.from({ length: ARRIVALS }, () => withCopiesInAnyOrder(reports, random));
    for (const arrivals of [reports, ...shuffled])
      expect({ seed, ...booksOf(publishedFeesOf(arrivals)) }).toEqual({ seed, conflicts: [], sums, fees });
  }
});
