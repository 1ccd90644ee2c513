/** True for an order that has ended without a total, as SQL. The first two conditions only choose the index `orders_without_total`. */
export const isUnconfirmed = (order: string): string => `(
  ${order}.status in ('CANCELLED', 'EXPIRED') and not ${order}.venue_reports ? 'filledQuantity' and unconfirmed_quantity(${order}) > 0)`;
