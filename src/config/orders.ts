import { z } from 'zod';
import { isTimeZone } from '../domain/time-zone';
import { positiveInt } from './fields';

/** The deadlines of orders, and the workers that keep them. */
export const orderSettings = {
  /** Time after which an order that couldn't be accepted yet is refused as EXPIRED. */
  ORDER_ACCEPT_WINDOW_MS: positiveInt.default(10_000),
  /** Time after that within which an accepted order, or a replacement, must reach the venue adapter. */
  ORDER_SEND_WINDOW_MS: positiveInt.default(15_000),
  /** Time after which a command that the venue hasn't answered counts as unanswered. */
  VENUE_ANSWER_TIMEOUT_MS: positiveInt.default(30_000),
  /** Maximum number of order groups that one account can have open. */
  ORDER_GROUPS_MAX_OPEN: positiveInt.default(5_000),
  /** The largest step of any price that is no jump, in percent. Unset, each symbol has its margin rate, from 2 to 20 %. */
  MARGIN_MAX_JUMP_PERCENT: z
    .string()
    .regex(/^(?=.*[1-9])\d+(\.\d+)?$/, 'must be a number above 0, e.g. 5 for 5 %')
    .optional(),
  /** Time from a jump that no fill confirms until three fresh readings can end its doubt. */
  MARGIN_JUMP_DOUBT_MS: positiveInt.max(86_400_000).default(300_000),
  /** The end of the trading day, at which `day` orders expire: a local time and its IANA time zone. */
  TRADING_DAY_END: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d \S+$/, 'must be a time and a time zone, e.g. 17:00 America/New_York')
    .default('17:00 America/New_York')
    .transform((text) => ({
      minuteOfDay: Number(text.slice(0, 2)) * 60 + Number(text.slice(3, 5)),
      timeZone: text.slice(6),
    }))
    .refine(({ timeZone }) => isTimeZone(timeZone), 'must have an IANA time zone, e.g. America/New_York'),
  /** Time after the end of the trading day until the venue is asked about `day` orders that are still live. */
  TRADING_DAY_MARGIN_MS: positiveInt.default(300_000),
  /** Number of signals after which an order's workflow continues as new, unless it has 500 events before. */
  ORDER_MAX_SIGNALS_PER_RUN: positiveInt.max(9_000).default(400),
  /** Time after which Temporal gives the work of a killed worker to another one. */
  WORKFLOW_TASK_TIMEOUT_MS: positiveInt.default(5_000),
  /** The file with the bundled workflow code; the default is the one that `npm run build` creates. */
  WORKFLOW_BUNDLE_PATH: z.string().optional(),
  /** `lean` makes Temporal's SDK faster by changing its internals; `standard` runs it unmodified. See docs/recipes.md#the-workflow-sandbox. */
  WORKFLOW_SANDBOX: z.enum(['lean', 'standard']).default('lean'),
  /** Maximum number of workflows that an order worker keeps in memory. docs/scaling.md has a rule. */
  WORKER_MAX_CACHED_WORKFLOWS: positiveInt.min(100).default(2_000),
  /** Time that running activities get to finish when a worker stops, before they are cancelled. */
  WORKER_SHUTDOWN_GRACE_MS: positiveInt.default(5_000),
  /** Time after which a worker stops even if activities are still running. */
  WORKER_SHUTDOWN_FORCE_MS: positiveInt.default(8_000),
};
