import type { ClientAnswer, Violation } from './check';
import type { Evidence } from './evidence';
import { mayHaveLostReports, mayLackTrades, type Case } from './judge';
import { divide, unitsOf } from './positions';

/** Judges balances by the answers that the payment system got, and by the venue's ledger. Trades are paid in full, in USD. */

export const MULTIPLIER = 5n;
/** An account that doesn't trade, so nothing may overdraw it. */
export const SAVINGS = 'savings';

export interface Payment {
  readonly transferId: string;
  readonly kind: string;
  readonly accountId: string;
  readonly toAccountId?: string;
  readonly amount: string;
}

type Amount = readonly [key: string, units: bigint];

const CENT = unitsOf('0.01');
const PAYMENT_KINDS = ['DEPOSIT', 'WITHDRAWAL', 'TRANSFER', 'CORRECTION'];

export function checkMoney(
  { balances, entries, fees }: Evidence,
  cases: readonly Case[],
  payments: readonly Payment[],
  answers: readonly ClientAnswer[],
): Violation[] {
  const finals = finalAnswers(answers);
  const answersTo = ({ transferId }: Payment): string[] => [
    ...(finals.get(`${SAVINGS}/${transferId}`) ?? []),
  ];
  const paid = payments.filter((each) => answersTo(each)[0]?.startsWith('201') === true).flatMap(sidesOf);
  const posted = entries
    .filter(({ kind = '' }) => PAYMENT_KINDS.includes(kind))
    .map(({ account, reference, amount = '' }): Amount => [`${account}/${reference}`, unitsOf(amount)]);
  const booked = sums(fees.map(({ order = '', amount = '' }) => [order, unitsOf(amount)]));
  const charged = cases.map((order) => feesOf(order, booked));
  const inUsd = ([key, units]: Amount): Amount => [`${key.split('/')[0]} USD`, units];
  const byBalance = (rows: typeof entries): Amount[] =>
    rows.map(({ account, currency, amount = '' }) => [`${account} ${currency}`, unitsOf(amount)]);
  return [
    ...payments
      .filter((each) => answersTo(each).length !== 1)
      .map((each) => ({
        rule: 'a transfer has one answer',
        detail: `${each.transferId}: ${answersTo(each).join(' | ')}`,
      })),
    ...compare('a transfer moves money once', posted, paid),
    ...compare('each fee is booked once', [...booked], charged),
    ...compare('a balance is the sum of its entries', byBalance(balances), byBalance(entries)),
    ...compare(
      'balances are exact',
      byBalance(balances),
      [...paid, ...charged, ...cases.flatMap(tradesOf)].map(inUsd),
    ),
    ...entries
      .filter(({ account, balance = '' }) => account === SAVINGS && unitsOf(balance) < 0n)
      .map(({ reference, balance }) => ({
        rule: 'no withdrawal overdraws',
        detail: `${reference} leaves ${balance}`,
      })),
  ];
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
function mayLackReports(order: Case): boolean {
  return mayHaveLostReports(order) || order.hasQuarantined;
}

/** The fees in the ledger, or the part of them that was booked if reports may be missing. */
function feesOf(order: Case, booked: ReadonlyMap<string, bigint>): Amount {
  const { order: key = '' } = order.row;
  const due = order.entries.flatMap(({ trades }) => trades).reduce((sum, { fee }) => sum - unitsOf(fee), 0n);
  const found = booked.get(key) ?? 0n;
  return [key, mayLackReports(order) && due < found && found <= 0n ? found : due];
}

/** Each trade is rounded to a cent, ties to even. Inferred trades can be merged; another rule compares their sum with the ledger. */
function tradesOf(order: Case): Amount[] {
  const { row, entries, booked } = order;
  const traded = entries.flatMap(({ trades }) => trades).filter(({ quantity }) => quantity !== '0');
  const isIncomplete = mayLackTrades(order) || (mayLackReports(order) && booked.length < traded.length);
  const sign = entries[0]?.terms.side === 'buy' ? -1n : 1n;
  return (isIncomplete ? booked : traded).map(({ quantity, price }) => [
    row['order'] ?? '',
    sign * CENT * divide(unitsOf(quantity) * unitsOf(price) * MULTIPLIER, CENT * unitsOf('1')),
  ]);
}

function sums(amounts: readonly Amount[]): Map<string, bigint> {
  const totals = new Map<string, bigint>();
  for (const [key, units] of amounts) totals.set(key, (totals.get(key) ?? 0n) + units);
  return totals;
}

function compare(rule: string, found: readonly Amount[], expected: readonly Amount[]): Violation[] {
  const differences = sums([...found, ...expected.map(([key, units]): Amount => [key, -units])]);
  return [...differences]
    .filter(([, units]) => units !== 0n)
    .map(([key, units]) => ({ rule, detail: `${key} is off by ${Number(`${units}e-18`)}` }));
}
