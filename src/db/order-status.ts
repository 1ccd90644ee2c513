/** True for an open row of `orders`. Written out, so that PostgreSQL can use the index `orders_open`. */
export const IS_OPEN = `status in ('PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED')`;
