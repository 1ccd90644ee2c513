/** Written out, so that PostgreSQL can use the index `orders_open`. */
export const isOpen = (order: string): string =>
  `${order}.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')`;

export const isAcknowledged = (order: string): string => `${order}.status in ('NEW', 'PARTIALLY_FILLED')`;
