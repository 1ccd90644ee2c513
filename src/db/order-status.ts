/** Written out, so that PostgreSQL can use the index `orders_open`. */
export const isOpen = (order: string): string =>
  `${order}.status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')`;

export const isAcknowledged = (order: string): string => `${order}.status in ('NEW', 'PARTIALLY_FILLED')`;

/** `endsAtOnce`, as SQL. Written out, so that PostgreSQL can use the index `orders_waiting`. */
export const isImmediateOrder = (order: string): string =>
  `${order}.stop_price is null and (${order}.order_type = 'market' or ${order}.time_in_force in ('ioc', 'fok'))`;
