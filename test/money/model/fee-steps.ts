import { bookMovements } from '../../../src/db/executions/movements';
import { inTransaction } from '../../../src/db/transaction';
import type { Movement } from '../../../src/domain/movement';
import type { VenueReport } from '../../../src/venues/kit';
import { CHARGING_STYLES, ChargingVenue } from '../charging-venue';
import { publishedFeesOf, withCopiesInAnyOrder } from '../../venues/kit-fees';
import type { Order, Sign, Trade } from './books';
import type { Step, World } from './world';

/** What the venues charge. Their reports pass through the kit. */

interface Bill {
  readonly venue: ChargingVenue;
  /** The quantity of each trade that was charged last. */
  readonly quantities: Map<Trade, number>;
  readonly arrivals: VenueReport[];
}

const CURRENCIES = ['USD', 'USDT'];
/** After a bust, an order has a quantity for the second time, and only times tell its reports apart. */
const STYLES = CHARGING_STYLES.filter(({ hasTimes }) => hasTimes);
const bills = new WeakMap<Order, Bill>();

/** Charges the new fills of an order and refunds its busted ones. All its reports then arrive in any order, some twice. */
export const reportFees: Step = async (world) => {
  const { books, pool, account } = world;
  const order = world.pick(books.trades)?.order;
  if (order === undefined) return;
  const orderId = order.command.request.clientOrderId;
  const bill: Bill = bills.get(order) ?? {
    venue: new ChargingVenue(orderId, world.pick(STYLES)!),
    quantities: new Map(),
    arrivals: [],
  };
  bills.set(order, bill);
  const before = bill.venue.charged;
  for (const trade of books.trades) if (trade.order === order) charge(world, bill, trade);
  const after = bill.venue.charged;
  for (const currency of CURRENCIES)
    books.payments.push({ currency, amount: (after.get(currency) ?? 0) - (before.get(currency) ?? 0) });

  const origin = {
    ...{ source: order.venue.toUpperCase(), accountId: account.accountId, symbol: order.asset.symbol },
    ...{ orderId, receivedAtMs: Date.parse(world.tick()) },
  };
  const booked = publishedFeesOf(bill.arrivals, origin).length;
  bill.arrivals.push(...withCopiesInAnyOrder(bill.venue.reports, () => world.upTo(1_000) / 1_000));
  const published = publishedFeesOf(bill.arrivals, origin);
  await inTransaction(pool, (connection) => bookMovements(connection, published.slice(booked)));
  dateFees(world, published.slice(0, booked), -1);
  dateFees(world, published, 1);
};

/** The venue decides the sum of the fees, and each revision the day of its difference. This moves amounts, and adds none. */
function dateFees({ books }: World, published: readonly Movement[], direction: Sign): void {
  const counting = new Map<string, Movement>();
  for (const movement of published.toSorted((a, b) => a.revision - b.revision)) {
    const before = counting.get(movement.movementId);
    if (before !== undefined && before.revision >= movement.revision) continue;
    counting.set(movement.movementId, movement);
    const date = ({ currency, amount: text }: Movement, sign: number): void => {
      const amount = sign * Math.round(Number(text) * 1_000);
      books.payments.push(
        { currency, amount, atMs: Date.parse(movement.occurredAt) },
        { currency, amount: -amount },
      );
    };
    date(movement, direction);
    if (before !== undefined) date(before, -direction);
  }
}

function charge(world: World, { venue, quantities }: Bill, trade: Trade): void {
  const { executionId } = trade.fill;
  const filled = Number(trade.fill.quantity);
  const currency = world.pick(CURRENCIES)!;
  if (!quantities.has(trade))
    venue.trade(
      'FILL',
      executionId,
      { executionId, quantity: filled, currency, fee: 50 - world.upTo(300) },
      world.tick(),
    );
  if ((quantities.get(trade) ?? filled) > 0 && trade.quantity === 0)
    venue.trade(
      'BUST',
      executionId,
      { executionId: `bust-${executionId}`, quantity: 0, currency, fee: 0 },
      world.tick(),
    );
  quantities.set(trade, trade.quantity);
}
