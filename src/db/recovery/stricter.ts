import type { Holiday, Instrument, MarginRates } from '../../contracts/instruments';
import { decimal, decimalText, smallest } from '../../domain/decimal';
import { openMinutesOf, openMinutesOfDay, type OpenMinutes } from '../../domain/trading-hours';
import { TRADING_STATES } from '../../domain/trading-rules';
import { MAIN_VENUE } from '../../domain/venue';

/**
 * The stricter of a value in the backup and the one that was lost. If neither is, the lost one is returned: it has restricted
 * something that the backup allows. A close-out can't be undone, so for margin the value that makes one less likely counts.
 */

/** The state, the venues, a part of the cash check, the stop of withdrawals, a term of margin or one limit of a trading rule. */
export interface RuleTerm {
  readonly value: string | number | boolean | readonly string[] | null;
  readonly isException: boolean;
  /** Only for `maxOrderValue`. */
  readonly currency: string | null;
  /** Only for a term of an account on a plan. See `Sources`. */
  readonly source?: string | boolean | null | undefined;
}

type Value = RuleTerm['value'];

/** The lost changes of margin that need no operator. A rule without a rate has those of the instruments, which may be higher or lower. */
const SAFE_MARGIN_CHANGES: Readonly<Record<string, (current: Value, lost: Value) => boolean>> = {
  // Commissions and nights go by it.
  plan: () => true,
  margin: (current) => current === null,
  closeOut: (_, lost) => lost === null,
  marginPrice: (_, lost) => lost === null,
  marginRate: isLowerRate,
  // It refuses orders, and closes nothing out.
  marginCheck: (_, lost) => lost !== null,
  minMarginRate: (current, lost) => lost === null || isLowerRate(current, lost),
};

function isLowerRate(current: Value, lost: Value): boolean {
  return current !== null && lost !== null && decimal(String(lost)).lt(String(current));
}

export function lowerRates(current: MarginRates, lost: MarginRates): MarginRates {
  const lower = (name: keyof MarginRates): string =>
    decimalText(smallest(decimal(current[name] ?? '0'), decimal(lost[name] ?? '0')));
  const rates = { marginRate: lower('marginRate'), maintenanceRate: lower('maintenanceRate') };
  return lower('minMargin') === '0' ? rates : { ...rates, minMargin: lower('minMargin') };
}

export function stricterTerm(member: string, current: RuleTerm, lost: RuleTerm): RuleTerm {
  if (member === 'venues') return commonVenues(current, lost);
  const isSafe = SAFE_MARGIN_CHANGES[member];
  if (isSafe !== undefined) return isSafe(current.value, lost.value) ? lost : current;
  return {
    ...(isLooser(member, lost, current) ? current : lost),
    isException: current.isException && lost.isException,
  };
}

/** A venue that was taken off the list stays off. One that was added waits for an operator, unless no other is left. */
function commonVenues(current: RuleTerm, lost: RuleTerm): RuleTerm {
  if (lost.value === null) return current;
  const before = [current.value ?? MAIN_VENUE].flat();
  const value = [lost.value]
    .flat()
    .map(String)
    .filter((venue) => before.includes(venue));
  return value.length === 0 ? lost : { ...lost, value };
}

function isLooser(member: string, one: RuleTerm, other: RuleTerm): boolean {
  const states: readonly unknown[] = TRADING_STATES;
  if (member === 'state') return states.indexOf(one.value) < states.indexOf(other.value);
  if (one.value === null || other.value === null) return one.value === null;
  if (member === 'funds' || member === 'stopWithdrawals') return false;
  if (member === 'reservePercent') return decimal(String(one.value)).lt(String(other.value));
  return one.currency === other.currency && decimal(String(one.value)).gt(String(other.value));
}

export function stricterInstrument(current: Instrument, lost: Instrument): Instrument {
  const coarser = (step: 'lotSize' | 'tickSize'): string =>
    decimal(current[step]).mod(lost[step]).eq('0') ? current[step] : lost[step];
  const { tradingHours, timeZone } = isOpenLonger(lost, current) ? current : lost;
  return {
    ...current,
    // The lost terms are in force again, and an import with the old currencies would restate the balances back.
    baseCurrency: lost.baseCurrency,
    quoteCurrency: lost.quoteCurrency,
    ...narrowerRange(current, lost),
    lotSize: coarser('lotSize'),
    tickSize: coarser('tickSize'),
    tradingHours,
    timeZone,
    calendar: lost.calendar ?? current.calendar,
    stopOrders: commonStopOrders(current.stopOrders, lost.stopOrders),
  };
}

type Range = Pick<Instrument, 'minQuantity' | 'maxQuantity'>;

function narrowerRange(current: Range, lost: Range): Range {
  const { minQuantity } = decimal(current.minQuantity).gt(lost.minQuantity) ? current : lost;
  const { maxQuantity } = decimal(current.maxQuantity).lt(lost.maxQuantity) ? current : lost;
  return decimal(minQuantity).lte(maxQuantity)
    ? { minQuantity, maxQuantity }
    : { minQuantity: lost.minQuantity, maxQuantity: lost.maxQuantity };
}

type StopOrders = Instrument['stopOrders'];

function commonStopOrders(one: StopOrders, other: StopOrders): StopOrders {
  if (one === 'stop stop_limit') return other;
  return other === 'stop stop_limit' || other === one ? one : undefined;
}

function isOpenLonger(one: Instrument, other: Instrument): boolean {
  if (one.tradingHours === undefined || other.tradingHours === undefined)
    return one.tradingHours === undefined;
  return (
    one.timeZone === other.timeZone &&
    covers(openMinutesOf(one.tradingHours), openMinutesOf(other.tradingHours))
  );
}

export function stricterHoliday(current: Holiday, lost: Holiday): Holiday {
  const [before, after] = [current, lost].map(({ tradingHours = '' }) => openMinutesOfDay(tradingHours));
  return covers(after, before) ? current : lost;
}

function covers(wider: readonly OpenMinutes[] = [], narrower: readonly OpenMinutes[] = []): boolean {
  return narrower.every(([start, end]) => wider.some(([from, until]) => from <= start && end <= until));
}
