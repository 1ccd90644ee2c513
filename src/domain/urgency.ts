import { endsAtOnce, type OrderRequest } from './order';
import { isPlanned, type Linked } from './order-groups/group';

/**
 * The priority of an order's tasks in Temporal's queues, where 1 goes first and 3 is the default. Stops, closes and the orders of groups
 * go first: an entry's fill is what gives its position a stop.
 */
export function priorityKeyOf(request: Linked<OrderRequest>): 1 | 2 | 3 {
  if (isPlanned(request) || request.stopPrice !== undefined || request.reduceOnly === true) return 1;
  return endsAtOnce(request) ? 2 : 3;
}
