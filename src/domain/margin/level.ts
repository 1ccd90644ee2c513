import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from '../decimal';

/** The level of a margin account, and how far prices can move before it has to be valued again. */

/** From the best to the worst. */
export const LEVELS = ['OK', 'MARGIN_CALL', 'CLOSE_OUT'] as const;
export type Level = (typeof LEVELS)[number];

/** A margin call ends at this multiple of the initial margin. */
const RECOVERED = '1.05';
const MAX_SLACK = decimal('0.25');
/** Covers prices and exchange rates that move together, up to `MAX_SLACK`. */
const SAFETY = '1.5';
const SLACK_PLACES = 6;
const MIN_KEPT_SLACK = decimal('0.001');

/** A result of `value_account`. */
export interface Figures {
  readonly equity: string;
  readonly initialMargin: string;
  readonly maintenanceMargin: string;
  readonly exposure: string;
  /** The maintenance margin with the orders. Null unless a close-out could cancel one. */
  readonly usedMaintenance: string | null;
}

export interface ValuedAccount {
  readonly before: Pick<Judgement, 'level' | 'isNegative'> & { readonly slack: string | null };
  readonly areBooksComplete: boolean;
  readonly isFlat: boolean;
  readonly atPrice: Figures | null;
  /** Null if nothing can be done against the account. */
  readonly best: Figures | null;
  /** The best case without bands. No band makes it worse, so what it rules out depends only on the prices. */
  readonly narrowBest: Figures | null;
  /** Its doubtful prices and wide spreads, in words. */
  readonly doubts: readonly string[];
  /** Only with doubts: the figures where its positions can be closed, without a doubtful gain. */
  readonly closable: Figures | null;
}

export interface Judgement {
  /** While it is unknown, the last known one. */
  readonly level: Level;
  readonly isUnknown: boolean;
  readonly isNegative: boolean;
  readonly hasUncoveredOrders: boolean;
  /** The figures that the level rests on. */
  readonly figures: Figures | null;
}

/** The level follows the figures, but it gets worse only as far as the best case agrees. */
export function judgeAccount({ before, areBooksComplete, isFlat, atPrice, best }: ValuedAccount): Judgement {
  const judged = (level: Level | undefined, figures: Figures | null): Judgement => ({
    level: level ?? before.level,
    isUnknown: level === undefined,
    isNegative: figures === null ? before.isNegative : decimal(figures.equity).lt(ZERO),
    hasUncoveredOrders:
      areBooksComplete && best?.usedMaintenance != null && decimal(best.equity).lt(best.usedMaintenance),
    figures,
  });
  if (!areBooksComplete) return judged(undefined, atPrice);
  if (isFlat) return judged('OK', atPrice);
  const atBest = best === null ? 'OK' : levelAt(best, before.level);
  if (atPrice === null) return atBest === 'CLOSE_OUT' ? judged(atBest, best) : judged(undefined, null);
  const limit = isWorse(atBest, before.level) ? atBest : before.level;
  const level = levelAt(atPrice, before.level);
  return judged(isWorse(level, limit) ? limit : level, atPrice);
}

/** Says what saves an account that fails where its positions can be closed. Undefined if its level says enough. */
export function doubtOf(
  { isFlat, atPrice, closable, doubts }: ValuedAccount,
  { level, isUnknown }: Pick<Judgement, 'level' | 'isUnknown'>,
): string | undefined {
  const fails = [atPrice, closable].some((each) => each !== null && levelAt(each, level) === 'CLOSE_OUT');
  if (!fails || isFlat || isUnknown || level === 'CLOSE_OUT') return undefined;
  return `it is saved only by ${doubts.join(' or ') || 'a spread, or a fill that is newer than its price'}`;
}

/** A client always gets its margin call before the close-out. */
export function levelChanges(previousLevel: Level, level: Level): Record<'previousLevel' | 'level', Level>[] {
  if (previousLevel === 'OK' && level === 'CLOSE_OUT')
    return [...levelChanges('OK', 'MARGIN_CALL'), ...levelChanges('MARGIN_CALL', level)];
  return level === previousLevel ? [] : [{ previousLevel, level }];
}

/** The share by which all prices can move, with any bands, while the judgement stays. It is zero if that rests on a band. */
export function slackOf(account: ValuedAccount, level: Level): Decimal {
  const { before, isFlat, atPrice } = account;
  const slacks = [MAX_SLACK, ...slacksAtBest(account, level), ...slacksOfDoubt(account)];
  if (atPrice === null) {
    // The accounts that were closest to a threshold are the first when the price is back.
    if (before.slack !== null) slacks.push(largest(decimal(before.slack), MIN_KEPT_SLACK));
  } else {
    const thresholds = isFlat ? [ZERO] : [ZERO, atPrice.maintenanceMargin, callThreshold(atPrice, level)];
    const equity = decimal(atPrice.equity);
    slacks.push(shareOf(smallest(...thresholds.map((each) => equity.minus(each).abs())), atPrice));
  }
  return smallest(...slacks);
}

/** The best case matters for orders, and for a level that the figures alone don't give. */
function slacksAtBest({ isFlat, atPrice, narrowBest }: ValuedAccount, level: Level): Decimal[] {
  if (narrowBest === null) return [];
  const { equity, initialMargin, maintenanceMargin, usedMaintenance } = narrowBest;
  const margins = usedMaintenance === null ? [] : [usedMaintenance];
  if (!isFlat && (atPrice === null || levelAt(atPrice, level) !== level))
    margins.push(atPrice !== null && level === 'OK' ? initialMargin : maintenanceMargin);
  return margins.map((margin) => shareOf(decimal(equity).minus(margin), narrowBest));
}

/** A bid moves by as much as its price, which can be a larger share of it. */
function slacksOfDoubt({ atPrice, closable }: ValuedAccount): Decimal[] {
  if (atPrice === null || closable === null) return [];
  const exposure = decimalText(decimal(closable.exposure).plus(atPrice.exposure));
  return [
    shareOf(decimal(closable.equity).minus(closable.maintenanceMargin).abs(), { ...closable, exposure }),
  ];
}

/** Both ends belong to it. A price of zero leaves it with any move, and no other one changes its sign within it. */
export function corridorOf(price: string, slack: Decimal): Record<'low' | 'high', string> {
  const middle = decimal(price);
  const distance = middle.abs().times(slack);
  return { low: decimalText(middle.minus(distance)), high: decimalText(middle.plus(distance)) };
}

function levelAt(figures: Figures, before: Level): Level {
  const equity = decimal(figures.equity);
  if (equity.lt(figures.maintenanceMargin)) return 'CLOSE_OUT';
  return equity.lt(callThreshold(figures, before)) ? 'MARGIN_CALL' : 'OK';
}

/** The equity that an account lacks to leave its margin call. Undefined if the call is about to end by itself. */
export function depositToEndCall(figures: Pick<Figures, 'equity' | 'initialMargin'>): string | undefined {
  const threshold = callThreshold(figures, 'MARGIN_CALL');
  return threshold.gt(ZERO) && threshold.gt(figures.equity)
    ? decimalText(threshold.minus(figures.equity))
    : undefined;
}

function callThreshold({ initialMargin }: Pick<Figures, 'initialMargin'>, before: Level): Decimal {
  return before === 'OK' ? decimal(initialMargin) : decimal(initialMargin).times(RECOVERED);
}

function isWorse(level: Level, other: Level): boolean {
  return LEVELS.indexOf(level) > LEVELS.indexOf(other);
}

/** Rounded down. */
function shareOf(distance: Decimal, { exposure }: Figures): Decimal {
  if (distance.lt(ZERO)) return ZERO;
  const moving = decimal(exposure).times(SAFETY);
  return moving.eq(ZERO) ? MAX_SLACK : distance.div(moving).round(SLACK_PLACES, 0);
}
