import { lengthText } from './length-text';
import { isTerminal, type OrderStatus } from './order';
import { longestStep, orderSteps, type OrderStep, type OrderTimes } from './order-steps';

/** The time of an order, as the API, the console and `tekil order show` state it. */
export interface OrderTime {
  readonly steps: (OrderStep & { readonly isLongest?: true })[];
  /** From the request until the end was booked. Left out while the order is open. */
  readonly total?: { readonly status: OrderStatus; readonly durationMs: number };
}

/** @param now undefined if `times` lacks the order's latest events */
export function orderTime(times: OrderTimes, status: OrderStatus, now: string | undefined): OrderTime {
  const all = orderSteps({ ...times, openAt: isTerminal(status) ? undefined : now });
  const longest = longestStep(all);
  const steps = all.map((step) => (step === longest ? { ...step, isLongest: true as const } : step));
  const [first] = times.events;
  const end = isTerminal(status) && now !== undefined ? endOf(times, status) : undefined;
  if (first === undefined || end === undefined) return { steps };
  const startMs = Date.parse(all[0]?.startedAt ?? first.recordedAt);
  return { steps, total: { status, durationMs: Math.max(0, Date.parse(end.recordedAt) - startMs) } };
}

/** The event that has ended an order. For a filled one, that is its last fill. */
function endOf({ events }: OrderTimes, status: OrderStatus): OrderTimes['events'][number] | undefined {
  if (status === 'FILLED') return events.findLast(({ type }) => type === 'FILL');
  return events.find(
    ({ type, detail }) => type === status || (type === 'STATUS' && detail['orderStatus'] === status),
  );
}

/** For example `filled after 5.1 s`. */
export function totalText({ status, durationMs }: NonNullable<OrderTime['total']>): string {
  return `${status.toLowerCase()} after ${lengthText(durationMs)}`;
}
