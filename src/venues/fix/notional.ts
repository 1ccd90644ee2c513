import type { InstrumentTerms } from '../../contracts/instrument-names';
import { decimal, type Decimal } from '../../domain/decimal';
import { fixDecimal, type FixMessage } from '../../fix/fix-message';

/**
 * The value of a trade, for fees that are stated as a rate. It is undefined unless it follows from the report and the terms.
 *
 * The terms are those at the time of the order. Without a multiplier or settlement in them, the report decides:
 * - A share: quantity × price, unless PriceType (423) is neither per unit nor a percentage.
 * - A future or option: contracts × ContractMultiplier (231) × price, unless QtyType (854) says units.
 * - A bond: par × price in percent. It needs 423; 854=1 needs 231, and 231 needs 854.
 * - A currency pair: quantity × price, or the quantity in the base currency. A third currency has no value.
 */

export interface ValuedTrade {
  readonly message: FixMessage;
  readonly quantity: Decimal;
  readonly price?: string | undefined;
  /** The quantity that the venue counts as 1. */
  readonly unit: string;
  readonly terms: InstrumentTerms | undefined;
}

/** PriceType (423). */
const PERCENT_OF_PAR = '1';
const PER_UNIT = '2';
/** QtyType (854). */
const IN_UNITS = '0';
const IN_CONTRACTS = '1';

const codes = (list: string): ReadonlySet<string | undefined> => new Set(list.split(/\s+/));

/** SecurityType (167). */
const DERIVATIVES = codes('FUT OPT OOF');
const SHARES = codes('CS PS MF ETF WAR');
const CURRENCY_TRADES = codes('FOR FXSPOT FXFWD FXSWAP FXNDF');
const BONDS =
  codes(`CORP CPP CB DUAL EUCORP EUFRN FRN XLINKD STRUCT YANK EUSUPRA FAC FADN PEF SUPRA BRADY CAN CTB EUSOV PROV TB
  TBOND TINT TBILL TIPS TCAL TPRN TNOTE UST USTB GOVT BA BN BOX CD CP EUCD EUCP MTN STN YCD ZOO ABS CMB CMBS CMO IET MBS MIO MPO
  MPP MPT PFAND TBA AN COFO COFP GO MT MUNI RAN REV SPCLA SPCLO SPCLT TAN TAXA TECP TMCP TRAN VRDN`);

/** ISO 4217, metals, and the usual quote currencies of crypto exchanges. */
const CURRENCIES = new Set([
  ...Intl.supportedValuesOf('currency'),
  ...codes('CNH XAG XAU XPD XPT BNB BTC BUSD DAI ETH FDUSD PYUSD SOL TUSD USDC USDT XBT XRP'),
]);

export function notionalOf(trade: ValuedTrade, currency: string): Decimal | undefined {
  const { message, price } = trade;
  const role = roleOf(currency, trade);
  if (role === 'base') return byTerms(trade, currency, sizeOf(trade));
  if (role === undefined || price === undefined || !hasPlainPrice(message)) return undefined;
  // Venues also send the par value of a bond with a quantity that is in par.
  const isUnclear = isBond(message) && message.get(231) !== undefined && message.get(854) === undefined;
  return byTerms(trade, currency, isUnclear ? undefined : statedPoint(trade))
    ?.times(price)
    .abs();
}

/** What the trade gains if its price rises by 1. Only bonds and derivatives have points. */
export function valueOfPoint(trade: ValuedTrade, currency: string): Decimal | undefined {
  const hasPoints = isBond(trade.message) || isDerivative(trade.message);
  return hasPoints && roleOf(currency, trade) === 'quote'
    ? byTerms(trade, currency, statedPoint(trade))
    : undefined;
}

/** The instrument's multiplier counts for its own currencies, as it does for the trade, unless the report states another one. */
function byTerms(
  { message, quantity, terms }: ValuedTrade,
  currency: string,
  stated: Decimal | undefined,
): Decimal | undefined {
  if (terms?.multiplier === undefined || ![terms.quoteCurrency, terms.baseCurrency].includes(currency))
    return stated;
  const value = quantity.times(terms.multiplier);
  const isContradicted = (fixDecimal(message.get(231)) ?? '1') !== '1' && stated?.eq(value) === false;
  return isContradicted ? undefined : value;
}

function statedPoint(trade: ValuedTrade): Decimal | undefined {
  const { message } = trade;
  const priceType = message.get(423);
  if (priceType === PERCENT_OF_PAR) return sizeOf(trade)?.times('0.01');
  if (isBond(message) && priceType !== PER_UNIT) return undefined;
  const isInContracts = message.get(231) !== undefined && message.get(854) !== IN_UNITS;
  return isDerivative(message) && !isInContracts ? undefined : sizeOf(trade);
}

/** The quantity in shares, par or currency. ContractMultiplier (231) applies to a quantity in contracts. */
function sizeOf({ message, quantity, unit }: ValuedTrade): Decimal | undefined {
  const type = message.get(854);
  if (type === IN_UNITS) return quantity;
  if (type !== undefined && type !== IN_CONTRACTS) return undefined;
  if (message.get(231) === undefined)
    return type === IN_CONTRACTS && decimal(unit).eq('1') ? undefined : quantity;
  const multiplier = fixDecimal(message.get(231));
  return multiplier === undefined ? undefined : quantity.div(unit).times(multiplier);
}

type Role = 'base' | 'quote' | undefined;

/** Currency (15) is that of the price, except in a currency pair, where it is that of the quantity. */
function roleOf(currency: string, { message, terms }: ValuedTrade): Role {
  const defined = roleIn([terms?.baseCurrency, terms?.quoteCurrency], currency);
  if (defined !== undefined) return defined;
  const stated = message.get(15) ?? currency;
  const ofPrice = stated === currency ? 'quote' : undefined;
  if (SHARES.has(message.get(167)) || isBond(message)) return ofPrice;
  const pair = pairOf(message.get(55), [currency, stated]);
  if (pair !== undefined) return roleIn(pair, currency);
  return mayBeBase(currency, message) ? undefined : ofPrice;
}

function roleIn([base, quote]: readonly (string | undefined)[], currency: string): Role {
  if (currency === quote) return 'quote';
  return currency === base ? 'base' : undefined;
}

/** EURONAV is a share, but could as well be a pair with a coin that isn't known here. */
function mayBeBase(currency: string, message: FixMessage): boolean {
  const symbol = message.get(55) ?? '';
  const isLikePair = symbol.startsWith(currency) && /^[_-]?[A-Z]{3,}$/.test(symbol.slice(currency.length));
  return isLikePair || CURRENCY_TRADES.has(message.get(167));
}

/**
 * Splits a symbol such as `EURUSD`, `BTC-USDT` or `EURUSD.m` into two known currency codes, or any two with a slash between them.
 * @param named the currencies in the report
 */
function pairOf(symbol: string | undefined, named: readonly string[]): [string, string] | undefined {
  const isKnown = (code: string): boolean => CURRENCIES.has(code) || named.includes(code);
  const [, first = '', separator, second = ''] =
    /^([A-Z\d]+)(?:([/_.:-])([A-Z\d]+))?/.exec(symbol ?? '') ?? [];
  const splits = Array.from(first, (_, at): [string, string] => [first.slice(0, at), first.slice(at)]);
  if (separator === '/' && second.length >= 'USD'.length) return [first, second];
  return [...splits, [first, second] as [string, string]].find((pair) => pair.every(isKnown));
}

/** False for a yield, a spread and the like. */
function hasPlainPrice(message: FixMessage): boolean {
  return [undefined, PERCENT_OF_PAR, PER_UNIT].includes(message.get(423)) || isDerivative(message);
}

function isBond(message: FixMessage): boolean {
  return BONDS.has(message.get(167)) || (message.get(423) === PERCENT_OF_PAR && !isDerivative(message));
}

function isDerivative(message: FixMessage): boolean {
  return DERIVATIVES.has(message.get(167));
}
