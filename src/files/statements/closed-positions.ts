import type { Layout } from './column-layout';
import { proveByNames } from './column-proofs';
import {
  areNumbers,
  canHave,
  CLOSING_RULES,
  haveClocks,
  isSimilar,
  ORDER_PRICE,
  type Column,
} from './column-rules';

/** Finds the columns of a position's opening and closing trades. Returns false if the rows are no closed positions. */
export function proveClosing(layout: Layout): boolean {
  proveByNames(layout, CLOSING_RULES, true);
  proveRepeatedNames(layout);
  suspectClosingPrice(layout);
  if (!layout.has('closePrice')) return false;
  suspectClosingTime(layout);
  joinClocks(layout);
  // `Buy price` and `Buy time` belong to the purchase, also if it closed a short position.
  const isPurchase = (['price', 'executedAt'] as const).every((field) =>
    /^(?:buy|bought)/.test(layout.column(field)?.key ?? ''),
  );
  if (isPurchase && layout.proofOf('side') !== 'answer') {
    layout.assign('side', [], 'name');
    layout.beginsWithPurchase = true;
  }
  return layout.has('closedAt');
}

/**
 * Finds the closing trade beside the documented columns of a trade. Returns false if there is none, or if it has a row of its own.
 * @param isEstablished the source's files keep their meaning, so only the documented names count
 */
export function proveDocumentedClosing(layout: Layout, isEstablished: boolean): boolean {
  const rules = CLOSING_RULES.filter(({ field }) => field === 'closedAt' || field === 'closePrice');
  const documented = rules.map((rule) => ({ ...rule, exact: [rule.field.toLowerCase()] }));
  const isAnswered = layout.proofOf('closedAt') === 'answer';
  proveByNames(layout, isEstablished && !isAnswered ? documented : rules, true);
  joinClocks(layout);
  const closedAt = layout.column('closedAt');
  if (closedAt === undefined || !layout.has('closePrice')) return false;
  if (isAnswered) return true;
  return (closedAt.key === 'closedat' || hasTimesOfTrades(layout)) && lacksClosingRows(layout, closedAt);
}

/** Beside a mere date, or the same time in every row, the price may be the market's at the end of that day. */
function hasTimesOfTrades(layout: Layout): boolean {
  return layout.all('closedAt').some(({ values }) => {
    const clocks = new Set(values.map((value) => /\d+:[\d:]+/.exec(value)?.[0] ?? value));
    return haveClocks(values) && (values.length === 1 || clocks.size > 1);
  });
}

/** The row of a closing trade has its time, or its price and no closing time. */
function lacksClosingRows(layout: Layout, { cells, values }: Column): boolean {
  const times = new Set(layout.column('executedAt')?.values);
  const prices = new Set(layout.column('price')?.cells.filter((_, row) => cells[row] === ''));
  const closePrices = layout.column('closePrice')?.cells ?? [];
  const withoutRow = cells.filter(
    (time, row) => time !== '' && !times.has(time) && !prices.has(closePrices[row] ?? ''),
  );
  return withoutRow.length > 0 && withoutRow.length * 2 >= values.length;
}

/** Trading terminals repeat a name for the closing trade. */
function proveRepeatedNames(layout: Layout): void {
  for (const [field, opening, name] of [
    ['closedAt', 'executedAt', 'time'],
    ['closePrice', 'price', 'price'],
  ] as const) {
    const named = layout.free().filter((column) => column.name.toLowerCase() === name);
    const first = layout.has('executedAt') && layout.has('closedAt') ? layout.column(opening) : undefined;
    const followsFirst = first?.key === name && named.every(({ index }) => index > first.index);
    const isSecond = named.length === (layout.proofOf(opening) === 'name' || followsFirst ? 1 : 2);
    if (isSecond && !layout.assigned.has(field)) layout.assign(field, named.slice(-1), 'name');
  }
}

/** A row with both times is two trades if it has two prices, whatever they are called. */
function suspectClosingPrice(layout: Layout): void {
  if (layout.assigned.has('closePrice') || !layout.has('closedAt') || !layout.has('executedAt')) return;
  const prices = layout
    .free()
    .filter(
      (column) =>
        isSimilar('closePrice', column) && !ORDER_PRICE.test(column.key) && areNumbers(column.values),
    );
  if (prices.length >= (layout.has('price') ? 1 : 2)) layout.suggest('closePrice', prices.toReversed());
}

/** A row with both prices is two trades, whatever its times are called. Beside a third price, they may be those of the day. */
function suspectClosingTime(layout: Layout): void {
  const free = layout.free();
  const hasThirdPrice = free.some(({ key }) => /^(?:trade|fill|exec\w*|deal)?(?:price|px)$/.test(key));
  if (layout.assigned.has('closedAt') || !layout.has('price') || hasThirdPrice) return;
  const times = free.filter((column) => canHave('closedAt', column));
  if (times.length > 0)
    layout.suggest('closedAt', [...times.filter(({ values }) => haveClocks(values)), ...times]);
}

/** Joins `Close date` with `Close time`. */
function joinClocks(layout: Layout): void {
  for (const field of ['executedAt', 'closedAt'] as const) {
    const [date, proof] = [layout.column(field), layout.proofOf(field)];
    if (date === undefined || proof !== 'name' || haveClocks(date.values)) continue;
    const clock = layout
      .free()
      .find(({ key, values }) => key === date.key.replace('date', 'time') && haveClocks(values));
    if (clock !== undefined) layout.assign(field, [date, clock], proof);
  }
}
