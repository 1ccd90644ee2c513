import { decimal, decimalText, MAX_FRACTION_DIGITS, ZERO, type Decimal } from '../../domain/decimal';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';
import type { VenueFee, VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { notionalOf, valueOfPoint, type ValuedTrade } from './notional';
import { bookedFills, inUnits, type TradeContext } from './trades';

/** Reads Commission (12) and MiscFees (136). docs/fix-reference.md has the same table. */

type Report = Partial<VenueReport>;
type Basis = 'absolute' | 'unit' | 'fraction' | 'points' | 'basis points';

/** CommType (13). 4 and 5 state which share of a fund's charge is waived, but not the charge. */
const COMMISSION_TYPES = new Map<string, Basis>([
  ['1', 'unit'],
  ['2', 'fraction'],
  ['3', 'absolute'],
  ['6', 'points'],
  ['7', 'basis points'],
  ['8', 'unit'],
]);
/** MiscFeeBasis (891). */
const FEE_BASES = new Map<string, Basis>([
  ['0', 'absolute'],
  ['1', 'unit'],
  ['2', 'fraction'],
]);
/** ExecType (150). */
const CALCULATED = 'B';

/** A fee as the venue states it: positive if the account pays. */
interface StatedFee {
  readonly name: string;
  /** For people. */
  readonly fields: string;
  readonly rate: string | undefined;
  readonly basis: Basis | undefined;
  readonly currency: string | undefined;
}

/** The trade that a fee is charged for. */
type Charged = Omit<ValuedTrade, 'quantity'> & Pick<VenueReport, 'quantity'>;

/** Adds the fees in an execution report to its translation. Only trades and "calculated" state what was charged. */
export function withFees(
  reports: readonly Report[],
  kind: string,
  message: FixMessage,
  context: TradeContext,
  dialect: Dialect,
): readonly Report[] {
  const stated = dialect.fees ? statedFees(message, dialect) : [];
  if (stated.length === 0 || reports.some((report) => mayAmendDerivedTrade(report, context))) return reports;
  const terms = context.history.commands[0]?.terms;
  // Many venues send a zero in every report.
  const charged = stated.filter(({ rate, currency }) => rate !== '0' || currency !== undefined);
  const feesOf = (trade: Report = {}): VenueFee[] =>
    charged.map((fee) => feeOf(fee, { ...trade, message, unit: context.unit, terms }));
  if (kind === 'BUST')
    return reports.map((report) => ({ ...report, fees: feesOfBust(stated, terms?.quoteCurrency) }));
  if (charged.length === 0) return reports;
  if (kind === 'CORRECT') return reports.map((report) => ({ ...report, fees: feesOf(report) }));
  if (kind !== 'FILL')
    return [
      ...reports,
      ...calculatedTotal(message, context).map((total) => ({
        cumulativeQuantity: total.quantity,
        executedAt: message.time,
        orderFees: feesOf(total),
      })),
    ];
  // Trades that were missed come before the report's own.
  const own = reports.findLast(({ type }) => type === 'FILL');
  if (own !== undefined)
    return reports.map((report) => (report === own ? { ...own, fees: feesOf(own) } : report));
  const booked = bookedTrade(message, context);
  return [...reports, { ...booked, fees: feesOf(booked) }];
}

/** True if an amendment names an unknown trade that may be booked under a derived id. Its fees are then set aside with it. */
function mayAmendDerivedTrade({ refExecutionId }: Report, { history, orderId }: TradeContext): boolean {
  if (refExecutionId === undefined) return false;
  const ids = history.executions.map(({ executionId }) => executionId);
  return !ids.includes(refExecutionId) && ids.some((id) => id.startsWith(`${orderId}:`));
}

/** The order up to CumQty (14) as one trade; empty if the report isn't "calculated", or has a zero for a CumQty that isn't. */
function calculatedTotal(message: FixMessage, { known, unit }: TradeContext): Report[] {
  const quantity = inUnits(message.get(14), unit) ?? known.quantity;
  if (message.get(150) !== CALCULATED || (quantity.eq(ZERO) && known.quantity.gt(ZERO))) return [];
  const isKnown = quantity.eq(known.quantity) && quantity.gt(ZERO);
  return [
    {
      quantity: decimalText(quantity),
      price: isKnown ? decimalText(known.value.div(quantity)) : fixDecimal(message.get(6)),
    },
  ];
}

/** The fill that is booked for this report under another id. */
function bookedTrade(message: FixMessage, context: TradeContext): Report | undefined {
  const [total, last] = [14, 32].map((tag) => inUnits(message.get(tag), context.unit));
  const booked = bookedFills(context).findLast(
    ({ from, to }) => total?.eq(to) === true && (last?.eq(to.minus(from)) ?? true),
  );
  if (booked === undefined) return undefined;
  const { type, executionId, quantity, price, executedAt } = booked.fill;
  return { type, executionId, quantity, price, executedAt };
}

function statedFees(message: FixMessage, { feeCurrency }: Dialect): StatedFee[] {
  const usual = feeCurrency ?? message.get(15);
  const count = message.get(136) ?? '0';
  const entries = message.get(137) === undefined ? [] : message.group(136);
  const fees = entries.map((entry): StatedFee => ({
    name: `misc-${entry.get(139) ?? ''}`,
    fields: `MiscFeeAmt (137) ${entry.get(137) ?? ''} with MiscFeeBasis (891) ${entry.get(891) ?? '0'}`,
    rate: fixDecimal(entry.get(137)),
    basis: FEE_BASES.get(entry.get(891) ?? '0'),
    currency: entry.get(138) ?? usual,
  }));
  if (entries.length !== Number(count)) {
    const fields = `NoMiscFees (136) ${count} with ${entries.length} in its group`;
    fees.push({ name: 'misc', fields, rate: undefined, basis: undefined, currency: undefined });
  }
  return [...statedCommission(message, usual), ...fees];
}

function statedCommission(message: FixMessage, usual: string | undefined): StatedFee[] {
  const [text, type = '3', currency = usual] = [12, 13, 479].map((tag) => message.get(tag));
  if (text === undefined) return [];
  const fields = `Commission (12) ${text} with CommType (13) ${type}`;
  return [
    { name: 'commission', fields, rate: fixDecimal(text), basis: COMMISSION_TYPES.get(type), currency },
  ];
}

/** A bust usually repeats the fields of its trade, so only a zero changes a fee. The kit replaces all fees of a name at once. */
function feesOfBust(stated: readonly StatedFee[], quoteCurrency: string | undefined): VenueFee[] {
  return stated.flatMap(({ name, fields, rate, currency = quoteCurrency }): VenueFee[] => {
    if (rate?.startsWith('-') === true)
      return [{ name, fault: `${fields} in a bust may be a refund or the rebate of its trade` }];
    if (rate !== '0' || currency === undefined) return [];
    return stated.every((fee) => fee.name !== name || fee.rate === '0')
      ? [{ name, currency, amount: '0' }]
      : [{ name, fault: `${fields} in a bust refunds only one of several fees of its type` }];
  });
}

function feeOf({ name, fields, rate, basis, currency }: StatedFee, trade: Charged): VenueFee {
  if (rate === undefined) return { name, fault: `${fields} can't be read` };
  if (currency === undefined) return { name, fault: `${fields} has no currency; set feeCurrency` };
  const factor = rate === '0' ? ZERO : factorOf(basis, currency, trade);
  if (factor === undefined) return { name, fault: `no amount in ${currency} follows from ${fields}` };
  return { name, currency, amount: decimalText(factor.times(rate).neg().round(MAX_FRACTION_DIGITS)) };
}

/** The amount at a rate of 1; undefined if it doesn't follow from the report and the terms. */
function factorOf(basis: Basis | undefined, currency: string, charged: Charged): Decimal | undefined {
  const { quantity, unit } = charged;
  if (basis === 'absolute') return decimal('1');
  if (basis === undefined || quantity === undefined) return undefined;
  const trade = { ...charged, quantity: decimal(quantity) };
  if (basis === 'unit') return trade.quantity.div(unit);
  if (basis === 'points') return valueOfPoint(trade, currency);
  return notionalOf(trade, currency)?.times(basis === 'fraction' ? '1' : '0.0001');
}
