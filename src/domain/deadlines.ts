import type { OrderRequest } from './order';
import { offsetMs } from './time-zone';

/** The deadlines of one order, RFC 3339. They are computed once, from the database's clock. */
export interface OrderDeadlines {
  /** After it, the order is refused. */
  readonly acceptBy: string;
  /** After it, the order is not sent to the venue. */
  readonly sendBy: string;
  /** When a day order must have ended, or its workflow asks the venue. The task `expiries` cancels a good-till-date order. */
  readonly expiresAt?: string;
}

export interface DeadlineRules {
  readonly acceptWindowMs: number;
  /** How long an accepted order may take to reach the venue adapter. */
  readonly sendWindowMs: number;
  /** How long the venue may take to answer a command. */
  readonly answerTimeoutMs: number;
  readonly tradingDayEnd: TradingDayEnd;
  /** How long after the end of the trading day the venue may take to report it. */
  readonly tradingDayMarginMs: number;
}

export function deadlinesOf(
  { timeInForce, expireAt }: Pick<OrderRequest, 'timeInForce' | 'expireAt'>,
  nowMs: number,
  rules: DeadlineRules,
  notAfterMs = Infinity,
): OrderDeadlines {
  const acceptByMs = Math.min(nowMs + rules.acceptWindowMs, notAfterMs);
  const sendByMs = acceptByMs + rules.sendWindowMs;
  const expiryMs = expireAt === undefined ? Infinity : Date.parse(expireAt);
  const dayEndMs = timeInForce === 'day' ? nextDayEnd(nowMs, rules.tradingDayEnd) : undefined;
  return {
    acceptBy: timestamp(acceptByMs),
    sendBy: timestamp(Math.min(sendByMs, expiryMs)),
    ...(dayEndMs === undefined ? {} : { expiresAt: timestamp(dayEndMs + rules.tradingDayMarginMs) }),
  };
}

function timestamp(ms: number): string {
  return new Date(ms).toISOString();
}

/** The local time at which a trading day ends. */
export interface TradingDayEnd {
  readonly minuteOfDay: number;
  /** An IANA time zone. */
  readonly timeZone: string;
}

const MINUTE_MS = 60_000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/** The next time at which the clocks of the time zone show the end of the trading day. */
function nextDayEnd(nowMs: number, { minuteOfDay, timeZone }: TradingDayEnd): number {
  const localMs = nowMs + offsetMs(nowMs, timeZone);
  const endToday = Math.floor(localMs / DAY_MS) * DAY_MS + minuteOfDay * MINUTE_MS;
  const localEndMs = endToday > localMs ? endToday : endToday + DAY_MS;
  // The offset may change before the day ends.
  return localEndMs - offsetMs(localEndMs - offsetMs(nowMs, timeZone), timeZone);
}
