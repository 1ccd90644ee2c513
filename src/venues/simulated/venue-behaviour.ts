import { z } from 'zod';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { decimalField, symbolField } from '../../contracts/fields';
import type { VenueCommand } from '../../contracts/venue-command';
import { answeredCommand, type ReportedStatus } from '../../domain/execution';

const delayMs = z.number().int().min(0).max(600_000);

/**
 * How the simulated venue treats an order. `cancel`, `replace` and `statusRequest` are read when such a command
 * arrives; everything else is fixed when the order arrives.
 */
export const venueBehaviour = z.strictObject({
  /** `fill`: fill it in pieces, a limit order as soon as the feed reaches its price. `rest`: acknowledge it and wait for a cancel. `reject`: reject it. */
  order: z.enum(['fill', 'rest', 'reject']).default('fill'),
  /** False suppresses the acknowledgement (NEW). The order is still worked. */
  acknowledge: z.boolean().default(true),
  /** False loses the reports of fills. The venue still trades, and reports them when it is asked. */
  reportFills: z.boolean().optional(),
  /** Number of pieces into which an order is cut. */
  pieces: z.number().int().min(1).max(20_000).default(1),
  /** Number of pieces that are filled; the rest stays live. Default: all. */
  filledPieces: z.number().int().min(0).max(20_000).optional(),
  acknowledgeAfterMs: delayMs.default(20),
  /** Delay before each fill. */
  fillAfterMs: delayMs.default(20),
  /** How often each execution is published. */
  copies: z.number().int().min(1).max(100).default(1),
  /** Publishes all executions of an order at its end, in reverse order. */
  reverse: z.boolean().default(false),
  /** `ignore`: the cancel has no effect and gets no answer. */
  cancel: z.enum(['honour', 'reject', 'ignore']).default('honour'),
  /** How a replacement is treated. */
  replace: z.enum(['honour', 'reject', 'ignore']).default('honour'),
  /** Delay before a cancel or a replacement is carried out. Default: none. */
  changeAfterMs: delayMs.optional(),
  statusRequest: z.enum(['answer', 'ignore']).default('answer'),
  /**
   * Price of the fills, at which every order can trade. `limit`: the order's limit or else its stop price, once the feed has
   * reached it. Default: the ask or the bid of the feed.
   */
  price: z
    .union([z.literal('limit'), decimalField], { error: 'must be "limit" or a decimal number as a string' })
    .optional(),
});

export type VenueBehaviour = z.output<typeof venueBehaviour>;

/** The price at which every order can trade; undefined if the feed decides. */
export function fixedPriceOf({ price }: VenueBehaviour): string | undefined {
  return price === 'limit' ? undefined : price;
}

/** The body of `/v1/behaviour`: a default behaviour, and exceptions by symbol. */
export const behaviourSettings = z.strictObject({
  default: venueBehaviour.default(venueBehaviour.parse({})),
  symbols: z.record(symbolField, venueBehaviour).default({}),
});

export type BehaviourSettings = z.output<typeof behaviourSettings>;

/** Executions that happen together, some time after the order arrived. */
export interface PlannedStep {
  readonly afterMs: number;
  /** In the order of publication. */
  readonly executions: readonly PlannedExecution[];
  /** True if the step contains fills, which need a price in the market. */
  readonly isTrade: boolean;
}

export interface PlannedExecution {
  readonly event: ExecutionEvent;
  /** False: the venue reports the execution only when it is asked for the order's status. */
  readonly published: boolean;
}

export interface PlanInput {
  readonly command: VenueCommand;
  readonly behaviour: VenueBehaviour;
  readonly source: string;
  /** False if the order has no price of its own to wait for, and the venue has none for its symbol. */
  readonly hasPrice: boolean;
  /** Timestamp of the command's message. It doesn't change when the command is read again, so neither does the plan. */
  readonly receivedAtMs: number;
}

/** Everything that happens to a new order unless it is cancelled. */
export interface OrderPlan {
  readonly steps: readonly PlannedStep[];
  /** The order's status after the last step. */
  readonly end: ReportedStatus;
}

export function planOrder(input: PlanInput): OrderPlan {
  const { command, behaviour, hasPrice } = input;
  if (behaviour.order === 'reject') return rejection(input, 'the venue rejects orders for this symbol');
  if (behaviour.order === 'rest') return { steps: [acknowledgement(input)], end: 'LIVE' };
  if (!hasPrice) return rejection(input, `there is no price for ${command.symbol}`);
  const { steps: fills, end } = planFills(input, command.quantity, '');
  const steps = [acknowledgement(input), ...fills];
  return { steps: behaviour.reverse ? reversed(steps) : steps, end };
}

/**
 * Everything that happens to the remaining quantity of an order after a replacement or a restart.
 * @param series tells the ids of these fills from those of earlier ones
 */
export function planRest(input: PlanInput, remaining: string, series: string): OrderPlan {
  if (input.behaviour.order !== 'fill') return { steps: [], end: 'LIVE' };
  return planFills(input, remaining, `:${series}`);
}

function planFills(input: PlanInput, quantity: string, series: string): OrderPlan {
  const { behaviour } = input;
  const pieces = cutIntoPieces(quantity, behaviour.pieces);
  const filled = pieces.slice(0, behaviour.filledPieces);
  const steps = filled.map((piece, index) => {
    const afterMs = behaviour.acknowledgeAfterMs + (index + 1) * behaviour.fillAfterMs;
    return step(input, afterMs, 'FILL', `${series}:${index + 1}`, { quantity: piece });
  });
  return { steps, end: filled.length < pieces.length ? 'LIVE' : 'FILLED' };
}

/** Gives the fills of a step their price and their time. Several fills keep their planned distances. */
export function trade(
  executions: readonly PlannedExecution[],
  price: string,
  nowMs: number,
): PlannedExecution[] {
  const waitedMs = Math.max(0, nowMs - lastFillMs(executions.map(({ event }) => event)));
  return executions.map(({ event, published }) => {
    if (event.type !== 'FILL') return { event, published };
    const executedAt = new Date(Date.parse(event.executedAt) + waitedMs).toISOString();
    return { event: { ...event, price, executedAt }, published };
  });
}

/** The time of the latest fill; 0 if there is none. */
export function lastFillMs(events: readonly ExecutionEvent[]): number {
  return events
    .filter(({ type }) => type === 'FILL')
    .reduce((latestMs, { executedAt }) => Math.max(latestMs, Date.parse(executedAt)), 0);
}

export type VenueAnswer = 'CANCELLED' | 'CANCEL_REJECTED' | 'REPLACED' | 'REPLACE_REJECTED';

/** The execution that answers a venue command. */
export function answerTo(
  input: Pick<PlanInput, 'command' | 'source' | 'receivedAtMs'>,
  type: VenueAnswer,
  details: Pick<ExecutionEvent, 'reason' | 'cumulativeQuantity'> = {},
): ExecutionEvent {
  const { attempt } = input.command;
  return answeredCommand(type) === undefined
    ? execution(input, 0, type, '', details)
    : execution(input, 0, type, `:${attempt}`, { ...details, attempt });
}

const MAX_PLACES = 18;

/**
 * Cuts a quantity into equal pieces; the last one takes the remainder. Pieces have up to two more decimal places than
 * the quantity. If that is too coarse, there are fewer pieces.
 */
export function cutIntoPieces(quantity: string, pieces: number): string[] {
  const [whole = '0', fraction = ''] = quantity.split('.');
  const places = Math.min(fraction.length + 2, MAX_PLACES);
  const units = BigInt(whole + fraction.padEnd(places, '0'));
  const count = units < BigInt(pieces) ? units : BigInt(pieces);
  const size = units / count;
  return Array.from({ length: Number(count) }, (_, index) => {
    const isLast = BigInt(index) === count - 1n;
    return toDecimal(isLast ? units - size * (count - 1n) : size, places);
  });
}

function toDecimal(units: bigint, places: number): string {
  const digits = units.toString().padStart(places + 1, '0');
  const text = `${digits.slice(0, -places)}.${digits.slice(-places)}`;
  return text.replace(/\.?0+$/, '');
}

function acknowledgement(input: PlanInput): PlannedStep {
  const { acknowledge, acknowledgeAfterMs } = input.behaviour;
  const { executions } = step(input, acknowledgeAfterMs, 'NEW', '', {});
  return {
    afterMs: acknowledgeAfterMs,
    executions: executions.map(({ event }) => ({ event, published: acknowledge })),
    isTrade: false,
  };
}

function rejection(input: PlanInput, reason: string): OrderPlan {
  const rejected = step(input, input.behaviour.acknowledgeAfterMs, 'REJECTED', '', { reason });
  return { steps: [rejected], end: 'REJECTED' };
}

function reversed(steps: readonly PlannedStep[]): PlannedStep[] {
  const afterMs = steps.at(-1)?.afterMs ?? 0;
  return [{ afterMs, executions: steps.flatMap(({ executions }) => executions).toReversed(), isTrade: true }];
}

type Details = Pick<ExecutionEvent, 'quantity' | 'reason' | 'attempt' | 'cumulativeQuantity'>;

function step(
  input: PlanInput,
  afterMs: number,
  type: ExecutionEvent['type'],
  suffix: string,
  details: Details,
): PlannedStep {
  const published = type !== 'FILL' || input.behaviour.reportFills !== false;
  return {
    afterMs,
    executions: [{ event: execution(input, afterMs, type, suffix, details), published }],
    isTrade: type === 'FILL',
  };
}

/** Ids are derived from the order, so that a restarted venue reports the same executions again. */
function execution(
  { command, source, receivedAtMs }: Pick<PlanInput, 'command' | 'source' | 'receivedAtMs'>,
  afterMs: number,
  type: ExecutionEvent['type'],
  suffix: string,
  details: Details,
): ExecutionEvent {
  const { accountId, clientOrderId, symbol, side } = command;
  const name = `${accountId}:${clientOrderId}`;
  return {
    source,
    type,
    executionId: `${name}:${type}${suffix}`,
    accountId,
    clientOrderId,
    symbol,
    side,
    ...details,
    executedAt: new Date(receivedAtMs + afterMs).toISOString(),
    venueOrderId: `V-${name}`,
  };
}
