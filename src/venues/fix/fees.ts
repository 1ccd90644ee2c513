import { decimal, decimalText, MAX_FRACTION_DIGITS, ZERO, type Decimal } from '../../domain/decimal';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';
import type { VenueFee, VenueReport } from '../kit';
import type { Dialect } from './dialect';
import { bookedFills, inUnits, type TradeContext } from './trades';

/** Reads Commission (12) and MiscFees (136). docs/fix.md has the same table. */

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
/** PriceType (423). */
const PERCENT_OF_PAR = '1';
const PER_UNIT = '2';
/** SecurityType (167). A point of these is one unit of the price. */
const CONTRACTS: ReadonlySet<string | undefined> = new Set(['FUT', 'OPT', 'OOF']);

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
interface Charged extends Pick<VenueReport, 'quantity' | 'price'> {
  readonly message: FixMessage;
  readonly unit: string;
}

/** Adds the fees in an execution report to its translation. Only trades and "calculated" state what was charged. */
export function withFees(
  reports: readonly Report[],
  kind: string,
  message: FixMessage,
  context: TradeContext,
  dialect: Dialect,
): readonly Report[] {
  const stated = dialect.fees ? statedFees(message, dialect) : [];
  if (stated.length === 0) return reports;
  const feesOf = (trade: Report = {}): VenueFee[] =>
    stated.map((fee) => feeOf(fee, { ...trade, message, unit: context.unit }));
  if (kind === 'BUST') return reports.map((report) => ({ ...report, fees: stated.flatMap(feeOfBust) }));
  if (kind === 'CORRECT') return reports.map((report) => ({ ...report, fees: feesOf(report) }));
  if (kind !== 'FILL')
    return [...reports, ...calculatedTotal(message, context).map((total) => ({ orderFees: feesOf(total) }))];
  // Trades that were missed come before the report's own.
  const own = reports.findLast(({ type }) => type === 'FILL');
  if (own !== undefined)
    return reports.map((report) => (report === own ? { ...own, fees: feesOf(own) } : report));
  const booked = bookedTrade(message, context);
  return [...reports, { ...booked, fees: feesOf(booked) }];
}

/** The whole order as one trade; empty if the report isn't "calculated", or is older than the last trade. */
function calculatedTotal(message: FixMessage, { known, unit }: TradeContext): Report[] {
  const quantity = inUnits(message.get(14), unit) ?? known.quantity;
  if (message.get(150) !== CALCULATED || quantity.lt(known.quantity)) return [];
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
  // Many venues send a zero in every report.
  return [...statedCommission(message, usual), ...fees].filter(
    ({ rate, currency }) => rate !== '0' || currency !== undefined,
  );
}

function statedCommission(message: FixMessage, usual: string | undefined): StatedFee[] {
  const [text, type = '3', currency = usual] = [12, 13, 479].map((tag) => message.get(tag));
  if (text === undefined) return [];
  const fields = `Commission (12) ${text} with CommType (13) ${type}`;
  return [
    { name: 'commission', fields, rate: fixDecimal(text), basis: COMMISSION_TYPES.get(type), currency },
  ];
}

/** A bust usually repeats the fields of its trade, so only a zero changes a fee. */
function feeOfBust({ name, fields, rate, currency }: StatedFee): VenueFee[] {
  if (rate === '0' && currency !== undefined) return [{ name, currency, amount: '0' }];
  return rate?.startsWith('-') === true
    ? [{ name, fault: `${fields} in a bust may be a refund or the rebate of its trade` }]
    : [];
}

function feeOf({ name, fields, rate, basis, currency }: StatedFee, trade: Charged): VenueFee {
  if (rate === undefined) return { name, fault: `${fields} can't be read` };
  if (currency === undefined) return { name, fault: `${fields} has no currency; set feeCurrency` };
  const factor = rate === '0' ? ZERO : factorOf(basis, currency, trade);
  if (factor === undefined) return { name, fault: `no amount in ${currency} follows from ${fields}` };
  return { name, currency, amount: decimalText(factor.times(rate).neg().round(MAX_FRACTION_DIGITS)) };
}

/** The amount at a rate of 1; undefined if the report doesn't determine it. */
function factorOf(basis: Basis | undefined, currency: string, trade: Charged): Decimal | undefined {
  const { message, quantity, unit } = trade;
  if (basis === 'absolute') return decimal('1');
  if (basis === undefined || quantity === undefined) return undefined;
  const count = decimal(quantity).div(unit);
  if (basis === 'unit') return count;
  const size = count.times(fixDecimal(message.get(231)) ?? unit);
  if (basis === 'points') return valueOfPoint(size, message);
  return notionalOf(size, currency, trade)?.times(basis === 'fraction' ? '1' : '0.0001');
}

function valueOfPoint(size: Decimal, message: FixMessage): Decimal | undefined {
  if (message.get(423) === PERCENT_OF_PAR) return size.times('0.01');
  return CONTRACTS.has(message.get(167)) && message.get(231) !== undefined ? size : undefined;
}

function notionalOf(size: Decimal, currency: string, { message, price }: Charged): Decimal | undefined {
  const role = roleOf(currency, message);
  if (role === 'base') return size;
  const priceType = message.get(423) ?? PER_UNIT;
  if (role === undefined || price === undefined) return undefined;
  const isPlain = priceType === PER_UNIT && !CONTRACTS.has(message.get(167));
  return (isPlain ? size : valueOfPoint(size, message))?.times(price).abs();
}

/** Currency (15) is that of the price, except in a currency pair, where it is that of the quantity. */
function roleOf(currency: string, message: FixMessage): 'base' | 'quote' | undefined {
  const symbol = message.get(55) ?? '';
  const isPair = symbol.length >= currency.length + 'USD'.length;
  if (isPair && symbol.endsWith(currency)) return 'quote';
  if (isPair && symbol.startsWith(currency)) return 'base';
  return (message.get(15) ?? currency) === currency ? 'quote' : undefined;
}
