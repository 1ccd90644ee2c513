import Big from 'big.js';
import { MARGIN_SYMBOLS } from '../venue/ledger';
import type { ClientAnswer, Violation } from './check';
import type { Evidence, Row } from './evidence';
import { mayHaveLostReports, mayLackTrades, type Case } from './judge';
import { FIRM, NIGHT_SYMBOLS } from './night-terms';
import { divide, unitsOf } from './positions';

/** Judges balances by the answers that the payment system got, and by the venue's ledger. The night's rules judge the firm's entries. */

/** Of the symbol whose trades are paid in full. */
export const MULTIPLIER = 5n;
/** The terms of the symbols that settle their profit. */
export const MARGIN = {
  symbols: MARGIN_SYMBOLS,
  multiplier: '100',
  initialRate: '0.1',
  maintenanceRate: '0.04',
};
/** The commissions of all accounts. The margin symbols and the plans have their own. All are in USD. */
export const SCHEDULES = {
  usual: { perUnit: '0.005', percent: '0.1', minimum: '0.08' },
  margin: { perUnit: '0.02', percent: '0.01', minimum: '0.5' },
  plan: { perUnit: '0.03', percent: '0', minimum: '0' },
};
/** An account that doesn't trade, so nothing may overdraw it. */
export const SAVINGS = 'savings';

export interface Payment {
  readonly transferId: string;
  readonly kind: string;
  readonly accountId: string;
  readonly toAccountId?: string;
  readonly amount: string;
  /** Default: USD. */
  readonly currency?: string;
}

export type Amount = readonly [key: string, units: bigint];

const CENT = unitsOf('0.01');
const PAYMENT_KINDS = ['DEPOSIT', 'WITHDRAWAL', 'TRANSFER', 'CORRECTION'];

export function checkMoney(
  { balances, entries, fees, fills, positions }: Evidence,
  cases: readonly Case[],
  payments: readonly Payment[],
  answers: readonly ClientAnswer[],
): Violation[] {
  const finals = finalAnswers(answers);
  const answersTo = ({ transferId }: Payment): string[] => [
    ...(finals.get(`${SAVINGS}/${transferId}`) ?? []),
  ];
  const paid = payments.filter((each) => answersTo(each)[0]?.startsWith('201') === true);
  const posted = entries
    .filter(({ kind = '' }) => PAYMENT_KINDS.includes(kind))
    .map(({ account, reference, amount = '' }): Amount => [`${account}/${reference}`, unitsOf(amount)]);
  const booked = sums(fees.map(({ order = '', amount = '' }) => [order, unitsOf(amount)]));
  const charged = cases.map((order) => feesOf(order, booked));
  const commissions = cases.map(commissionOf);
  const shares = fills.map(({ order = '', commission = '' }): Amount => [order, unitsOf(commission)]);
  const collected = entries.filter(({ kind, source }) => kind === 'FEE' && source === 'tekil-commission');
  const inUsd = (amount: Amount): Amount => inCurrency(amount);
  const byBalance = (rows: typeof entries): Amount[] =>
    rows.map(({ account, currency, amount = '' }) => [`${account} ${currency}`, unitsOf(amount)]);
  return [
    ...payments
      .filter((each) => answersTo(each).length !== 1)
      .map((each) => ({
        rule: 'a transfer has one answer',
        detail: `${each.transferId}: ${answersTo(each).join(' | ')}`,
      })),
    ...compare('a transfer moves money once', posted, paid.flatMap(sidesOf)),
    ...compare('each fee is booked once', [...booked], charged),
    ...compare('a commission follows from the trades of its order', shares, commissions),
    ...compare('each commission is posted once', byBalance(collected), commissions.map(inUsd)),
    ...compare('a balance is the sum of its entries', byBalance(balances), byBalance(entries)),
    ...compare('balances are exact', byBalance(balances), [
      ...paid.flatMap((each) => sidesOf(each).map((side) => inCurrency(side, each.currency))),
      ...[...charged, ...commissions, ...cases.flatMap(paymentsOf)].map(inUsd),
      ...positions.flatMap(profitOf),
      ...byBalance(entries.filter(({ source }) => source === FIRM)),
    ]),
    ...entries
      .filter(({ account, balance = '' }) => account === SAVINGS && unitsOf(balance) < 0n)
      .map(({ reference, balance }) => ({
        rule: 'no withdrawal overdraws',
        detail: `${reference} leaves ${balance}`,
      })),
  ];
}

function inCurrency([key, units]: Amount, currency = 'USD'): Amount {
  return [`${key.split('/')[0]} ${currency}`, units];
}

function finalAnswers(answers: readonly ClientAnswer[]): Map<string, Set<string>> {
  const finals = new Map<string, Set<string>>();
  for (const { order, status, body, isDifferent } of answers) {
    if (!isDifferent && [201, 409, 422].includes(status ?? 0))
      finals.set(order, (finals.get(order) ?? new Set<string>()).add(`${status} ${body}`));
  }
  return finals;
}

function sidesOf({ transferId, kind, accountId, toAccountId, amount }: Payment): Amount[] {
  const units = unitsOf(amount);
  const own: Amount = [
    `${accountId}/${transferId}`,
    ['DEPOSIT', 'CORRECTION'].includes(kind) ? units : -units,
  ];
  return toAccountId === undefined ? [own] : [own, [`${toAccountId}/${transferId}`, units]];
}

/** True if a report may be lost or in quarantine. An adapter then infers trades from the order's totals, which state no fee. */
export function mayLackReports(order: Case): boolean {
  return mayHaveLostReports(order) || order.hasQuarantined;
}

/** The fees in the ledger, or the part of them that was booked if reports may be missing. */
function feesOf(order: Case, booked: ReadonlyMap<string, bigint>): Amount {
  const { order: key = '' } = order.row;
  const due = order.entries.flatMap(({ trades }) => trades).reduce((sum, { fee }) => sum - unitsOf(fee), 0n);
  const found = booked.get(key) ?? 0n;
  return [key, mayLackReports(order) && due < found && found <= 0n ? found : due];
}

/** The trades in the ledger, or the booked ones if some are missing or merged. Another rule compares their sum with the ledger. */
function tradesOf(order: Case): Case['booked'] {
  const { entries, booked } = order;
  const traded = entries.flatMap(({ trades }) => trades).filter(({ quantity }) => quantity !== '0');
  const isIncomplete = mayLackTrades(order) || (mayLackReports(order) && booked.length < traded.length);
  return isIncomplete ? booked : traded;
}

export const settlesProfit = (symbol: string): boolean =>
  MARGIN.symbols.includes(symbol) || symbol in NIGHT_SYMBOLS;
const symbolOf = ({ entries }: Case): string => entries[0]?.terms.symbol ?? '';
const isOnMargin = (order: Case): boolean => settlesProfit(symbolOf(order));

/** It is rounded once, to a cent, ties to even. */
function commissionOf(order: Case): Amount {
  const [{ perUnit, percent, minimum }, multiplier] = isOnMargin(order)
    ? [symbolOf(order) in NIGHT_SYMBOLS ? SCHEDULES.plan : SCHEDULES.margin, MARGIN.multiplier]
    : [SCHEDULES.usual, String(MULTIPLIER)];
  const trades = tradesOf(order);
  const total = trades.reduce((sum, { quantity, price }) => {
    const notional = Big(quantity).times(price).times(multiplier);
    return sum.plus(Big(quantity).times(perUnit)).plus(notional.times(percent).times('0.01'));
  }, Big('0'));
  const due = trades.length > 0 && total.lt(minimum) ? minimum : total.round(2, Big.roundHalfEven).toFixed();
  return [order.row['order'] ?? '', -unitsOf(due)];
}

/** The running total is rounded to a cent, ties to even. Another rule checks the profit of a position. */
function profitOf({ position = '', profit = '' }: Row): Amount[] {
  const [, symbol = ''] = position.split('/');
  if (!settlesProfit(symbol)) return [];
  const units = unitsOf(Big(profit).times(MARGIN.multiplier).round(2, Big.roundHalfEven).toFixed());
  return [inCurrency([position, units], NIGHT_SYMBOLS[symbol])];
}

/** Each trade is rounded to a cent, ties to even. */
function paymentsOf(order: Case): Amount[] {
  if (isOnMargin(order)) return [];
  const { row, entries } = order;
  const sign = entries[0]?.terms.side === 'buy' ? -1n : 1n;
  return tradesOf(order).map(({ quantity, price }) => [
    row['order'] ?? '',
    sign * CENT * divide(unitsOf(quantity) * unitsOf(price) * MULTIPLIER, CENT * unitsOf('1')),
  ]);
}

function sums(amounts: readonly Amount[]): Map<string, bigint> {
  const totals = new Map<string, bigint>();
  for (const [key, units] of amounts) totals.set(key, (totals.get(key) ?? 0n) + units);
  return totals;
}

export function compare(rule: string, found: readonly Amount[], expected: readonly Amount[]): Violation[] {
  const differences = sums([...found, ...expected.map(([key, units]): Amount => [key, -units])]);
  return [...differences]
    .filter(([, units]) => units !== 0n)
    .map(([key, units]) => ({ rule, detail: `${key} is off by ${Number(`${units}e-18`)}` }));
}
