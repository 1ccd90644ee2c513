/** A failed cancel says how the venue was then. So it only counts against the request that has caused it, and a later one asks again. */

/**
 * The JSON members `cancelRejections` and `unansweredCancels` of an order, up to the number of its attempts since a request.
 * @param since the time of the request. All failures count if it is null, or if the clock was put back behind it
 */
export function failedCancels(order: string, since: string): string {
  const attempts = `(
    select (select coalesce(${order}.cancel_attempt + 1 - min((e.detail ->> 'attempt')::integer), 0) from order_events e
            where (e.account_id, e.client_order_id) = (${order}.account_id, ${order}.client_order_id)
              and e.type = 'CANCEL_REQUESTED' and e.recorded_at >= request.at)
    from (select ${since} as at offset 0) request where request.at <= clock_timestamp())`;
  const counted = (column: string): string =>
    `case ${order}.${column} when 0 then 0 else least(${order}.${column}, ${attempts}) end`;
  return `'cancelRejections', ${counted('cancel_rejections')}, 'unansweredCancels', ${counted('unanswered_cancels')}`;
}

/** When a group last got a new reason to cancel its orders: its own cancel, a close of its position, or a fill that has reduced that. */
export const latestCancelReason = (group: string): string => `greatest(
  ${group}.cancel_requested_at,
  (select max(closing.accepted_at) from position_closes closing
   where (closing.account_id, closing.symbol) = (${group}.account_id, ${group}.symbol) and closing.status in ('OPEN', 'INCOMPLETE')),
  (select sale.booked_at from fills sale
   where (sale.account_id, sale.symbol) = (${group}.account_id, ${group}.symbol) and sale.side <> ${group}.side
   order by sale.position_sequence desc limit 1))`;
