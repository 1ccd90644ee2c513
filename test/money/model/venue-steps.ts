import { textOf } from './arithmetic';
import { isOpen, unfilled } from './books';
import type { Step } from './world';

/** What the venues report. */

/** Fills an open order, or delivers a fill that a cancel has announced. */
export const fillOrder: Step = async (world) => {
  const order = world.pick(
    world.books.orders.filter((each) => unfilled(each) > 0 && each.requested === undefined),
  );
  if (order === undefined) return;
  const quantity = Math.min(unfilled(order), world.upTo(12));
  const { price } = order.terms;
  const time = order.endedAtMs === undefined ? {} : { executedAt: new Date(order.endedAtMs).toISOString() };
  const fill = await world.report(order, 'FILL', {
    quantity: String(quantity),
    price: textOf(price),
    ...time,
  });
  order.filled += quantity;
  world.books.trades.push({ order, fill, quantity, price });
};

export const cancelOrder: Step = async (world) => {
  const order = world.pick(world.books.orders.filter((each) => isOpen(each) && each.requested === undefined));
  if (order === undefined) return;
  // Venues differ in whether a total includes busted fills, so none are announced after a bust.
  const hasBust = world.books.trades.some((trade) => trade.order === order && trade.quantity === 0);
  const total = order.filled + (hasBust ? 0 : world.upTo(unfilled(order)) - 1);
  await world.report(order, 'CANCELLED', { cumulativeQuantity: String(total) });
  order.cancelledAt = total;
  order.endedAtMs = world.nowMs;
};

export const answerReplacement: Step = async (world) => {
  const order = world.pick(world.books.orders.filter(({ requested }) => requested !== undefined));
  if (order?.requested === undefined) return;
  const answer = world.pick(['REPLACED', 'REPLACED', 'REPLACE_REJECTED'] as const)!;
  await world.report(order, answer, { attempt: order.replacements });
  if (answer === 'REPLACED') order.terms = order.requested;
  order.requested = undefined;
};

/** Busts a trade of an open order, which can then fill that quantity again. */
export const bustTrade: Step = async (world) => {
  const trade = world.pick(world.books.trades.filter(({ order, quantity }) => isOpen(order) && quantity > 0));
  if (trade === undefined) return;
  await world.report(trade.order, 'BUST', { refExecutionId: trade.fill.executionId });
  trade.order.filled -= trade.quantity;
  trade.quantity = 0;
};
