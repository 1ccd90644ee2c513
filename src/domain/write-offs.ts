import { decimal, decimalText, largest, smallest, ZERO, type Decimal } from './decimal';
import { groupBy } from './groups';
import { EMPTY_POSITION } from './position';
import { applyStep } from './position-steps';
import { moneyOfProfit, sumOf, type Amounts, type Settled } from './settlement';
import type { TimedStep } from './trading-day';

/**
 * Negative balance protection. The write-offs are a function of an account's history by its own times, and booking them posts the
 * difference from what is booked. So a retry, a restore, a late fill and a bust are all the same case.
 */

export interface AccountChange {
  readonly atMs: number;
  /**
   * A `cost` is a commission, a swap, a conversion or a venue's movement: it belongs to trading while a position is open. A `chargeback`
   * is a correction that takes money back, and `manual` an operator's write-off.
   */
  readonly cause: 'trade' | 'cost' | 'payment' | 'chargeback' | 'manual';
  readonly amounts: Amounts;
  /** 1 if it opens a position, and -1 if it leaves one flat. */
  readonly opens?: number;
}

/** The terms of an account's plan from a time on. */
interface PlanPeriod {
  readonly fromMs: number;
  /** Null without margin. */
  readonly currency: string | null;
  readonly isProtected: boolean;
  /** The fee of a conversion. */
  readonly feePercent: string;
}

const NO_PLAN: PlanPeriod = { fromMs: 0, currency: null, isProtected: false, feePercent: '0' };

interface PairPrice {
  readonly base: string;
  readonly quote: string;
  /** The end of the day that it closes. Null for the present price. */
  readonly endMs: number | null;
  readonly price: string | null;
}

export interface AccountHistory {
  readonly changes: readonly AccountChange[];
  /** In the order of time. */
  readonly periods: readonly PlanPeriod[];
  /** In the order of time, so the present ones come last. */
  readonly prices: readonly PairPrice[];
}

interface WriteOff {
  readonly atMs: number;
  readonly currency: string;
  /** Positive if the account receives it. */
  readonly amount: string;
}

interface DueWriteOffs {
  readonly writeOffs: WriteOff[];
  /** True if a present price has stood in for a closing price. */
  isProvisional: boolean;
  /** The pair without whose price the write-offs aren't known. */
  missingPair?: string;
}

/**
 * Lists the changes of one position. What a trade realises depends on the order of booking, but the total of a flat position doesn't.
 * Only the settlement `profit` gets amounts here.
 */
export function changesOfPosition({ terms, history }: Settled, steps: readonly TimedStep[]): AccountChange[] {
  let [position, money] = [EMPTY_POSITION, {} as Amounts];
  return steps
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ step, atMs }, index) => {
      const [before, earlier] = [position, money];
      position = applyStep(position, step);
      // The booked total can be rounded the other way.
      const isOver = index === steps.length - 1 && position.quantity === 0n;
      if (terms.settlement === 'profit') money = isOver ? history : moneyOfProfit(terms, position);
      const opens = Number(position.quantity !== 0n) - Number(before.quantity !== 0n);
      return { atMs, cause: 'trade', amounts: sumOf([money], earlier), opens };
    });
}

class Sums extends Map<string, Decimal> {
  of(currency: string): Decimal {
    return this.get(currency) ?? ZERO;
  }

  add(currency: string, amount: Decimal): void {
    this.set(currency, this.of(currency).plus(amount));
  }

  /** Takes as much of an amount as there is, and returns that. */
  take(currency: string, amount: Decimal): Decimal {
    const taken = largest(ZERO, smallest(amount, this.of(currency)));
    this.add(currency, taken.neg());
    return taken;
  }
}

/** A balance is `funds` less `owed`. */
interface Books extends DueWriteOffs {
  /** The money that trading can lose. */
  readonly funds: Sums;
  /** The debts that are never written off. */
  readonly owed: Sums;
  /** What an operator's write-off would repeat of the last one. */
  readonly forgiven: Sums;
}

/** Whenever a trade leaves a protected account flat, and its funds add up to less than nothing, each of them is brought to zero. */
export function dueWriteOffs(history: AccountHistory): DueWriteOffs {
  const sums = { funds: new Sums(), owed: new Sums(), forgiven: new Sums() };
  const books: Books = { ...sums, writeOffs: [], isProvisional: false };
  const moments = groupBy(
    history.changes.toSorted((a, b) => a.atMs - b.atMs),
    ({ atMs }) => String(atMs),
  );
  let open = 0;
  for (const [time, changes] of moments) {
    const isTrading = open > 0 || changes.some(({ cause }) => cause === 'trade');
    open += changes.reduce((sum, { opens = 0 }) => sum + opens, 0);
    if (isTrading) for (const each of amountsOf(changes, 'trade', 'cost')) books.funds.add(...each);
    if (isTrading && open === 0) settleFlat(books, history, Number(time));
    applyPayments(books, isTrading ? changes.filter(({ cause }) => cause !== 'cost') : changes, Number(time));
    if (open > 0) continue;
    for (const [currency, debt] of books.owed) books.owed.take(currency, books.funds.take(currency, debt));
  }
  const { funds, owed, forgiven, ...due } = books;
  return due;
}

function amountsOf(
  changes: readonly AccountChange[],
  ...causes: AccountChange['cause'][]
): [string, Decimal][] {
  const sums = sumOf(changes.filter(({ cause }) => causes.includes(cause)).map(({ amounts }) => amounts));
  return Object.entries(sums).map(([currency, amount]) => [currency, decimal(amount)]);
}

function applyPayments(books: Books, changes: readonly AccountChange[], atMs: number): void {
  for (const each of amountsOf(changes, 'payment', 'cost')) pay(books, ...each);
  for (const [currency, amount] of amountsOf(changes, 'chargeback')) books.owed.add(currency, amount.neg());
  for (const each of amountsOf(changes, 'manual')) forgiveByHand(books, atMs, ...each);
}

/** The part of a withdrawal or a charge that the funds don't cover stays owed. */
function pay({ funds, owed }: Books, currency: string, amount: Decimal): void {
  if (amount.gt(ZERO)) funds.add(currency, amount);
  else owed.add(currency, amount.neg().minus(funds.take(currency, amount.neg())));
}

/** An operator's write-off pays what is owed. Beyond that, it replaces the last automatic one, so no debt is written off twice. */
function forgiveByHand(books: Books, atMs: number, currency: string, amount: Decimal): void {
  const rest = amount.minus(books.owed.take(currency, amount));
  const repeated = books.forgiven.take(currency, rest);
  books.funds.add(currency, rest.minus(repeated));
  if (repeated.gt(ZERO)) books.writeOffs.push({ atMs, currency, amount: decimalText(repeated.neg()) });
}

function settleFlat(books: Books, { periods, prices }: AccountHistory, atMs: number): void {
  const debts = [...books.funds].filter(([, amount]) => amount.lt(ZERO));
  if (debts.length === 0) return;
  const {
    currency: own,
    isProtected,
    feePercent,
  } = periods.findLast(({ fromMs }) => fromMs <= atMs) ?? NO_PLAN;
  const sums = own === null ? [] : valueFunds(books.funds, { own, atMs, feePercent }, prices);
  if (isProtected && own !== null) writeOff(books, sums, own, atMs);
  else if (!isMixed(sums) || totalOf(sums)?.gte(ZERO) !== true) {
    for (const [currency, amount] of debts) {
      books.owed.add(currency, amount.neg());
      books.funds.delete(currency);
    }
  }
}

/** Prices only decide whether credits cover the debts. The amounts don't depend on them. */
function writeOff(books: Books, sums: readonly ValuedSum[], own: string, atMs: number): void {
  const { funds, forgiven } = books;
  if (!sums.some(({ amount }) => amount.lt(ZERO))) return;
  const total = totalOf(sums);
  if (isMixed(sums)) {
    books.isProvisional ||= sums.some(({ isPresent }) => isPresent);
    const unpriced = sums.find(({ value }) => value === undefined);
    if (unpriced !== undefined) books.missingPair = `${unpriced.currency} in ${own}`;
    if (total?.lt(ZERO) !== true) return;
  }
  forgiven.clear();
  for (const { currency, amount } of sums) {
    books.writeOffs.push({ atMs, currency, amount: decimalText(amount.neg()) });
    forgiven.set(currency, amount.neg());
    funds.delete(currency);
  }
  if (total !== undefined && isMixed(sums)) forgiven.set(own, largest(forgiven.of(own), total.neg()));
}

function isMixed(sums: readonly ValuedSum[]): boolean {
  return sums.some(({ amount }) => amount.gt(ZERO)) && sums.some(({ amount }) => amount.lt(ZERO));
}

/** Undefined if a price is missing. */
function totalOf(sums: readonly ValuedSum[]): Decimal | undefined {
  return sums.reduce<Decimal | undefined>((sum, { value }) => value && sum?.plus(value), ZERO);
}

interface ValuedSum {
  readonly currency: string;
  readonly amount: Decimal;
  /** Undefined without a price. */
  readonly value: Decimal | undefined;
  readonly isPresent: boolean;
}

/** Values each sum as the next night would convert it. One in a currency without a pair is left out. */
function valueFunds(
  funds: Sums,
  { own, atMs, feePercent }: { readonly own: string; readonly atMs: number; readonly feePercent: string },
  prices: readonly PairPrice[],
): ValuedSum[] {
  return [...funds].flatMap<ValuedSum>(([currency, amount]) => {
    if (amount.eq(ZERO)) return [];
    if (currency === own) return { currency, amount, value: amount, isPresent: false };
    const pair = prices.find(
      ({ base, quote, endMs }) =>
        (endMs === null || endMs > atMs) && [base, quote].includes(own) && [base, quote].includes(currency),
    );
    if (pair === undefined) return [];
    if (pair.price === null) return { currency, amount, value: undefined, isPresent: true };
    const proceeds = pair.base === own ? amount.div(pair.price) : amount.times(pair.price);
    const value = proceeds.minus(proceeds.abs().times(feePercent).times('0.01'));
    return { currency, amount, value, isPresent: pair.endMs === null };
  });
}

export interface BookedWriteOff extends WriteOff {
  readonly revision: number;
}

export interface WriteOffRevision extends WriteOff {
  readonly replaces: BookedWriteOff | undefined;
}

/** Lists the write-offs that differ from what is booked, the oldest first. One that is no longer due becomes zero. */
export function reviseWriteOffs(
  due: readonly WriteOff[],
  booked: readonly BookedWriteOff[],
): WriteOffRevision[] {
  const keyOf = ({ atMs, currency }: WriteOff): string => `${atMs} ${currency}`;
  const latest = new Map(booked.map((each) => [keyOf(each), each]));
  const parts = groupBy([...booked.map((each) => ({ ...each, amount: '0' })), ...due], keyOf);
  return [...parts]
    .flatMap(([key, all]) => {
      const amount = decimalText(all.reduce((sum, each) => sum.plus(each.amount), ZERO));
      const [first, replaces] = [all[0], latest.get(key)];
      if (first === undefined || amount === (replaces?.amount ?? '0')) return [];
      return { atMs: first.atMs, currency: first.currency, amount, replaces };
    })
    .toSorted((a, b) => a.atMs - b.atMs || a.currency.localeCompare(b.currency));
}

/**
 * Chooses what is booked while fills are uncertain: a write-off only shrinks, so that nobody can spend it beside the money of a bust.
 * One that has moved to another time is left alone, unless the sum has shrunk.
 */
export function shrinkingRevisions(revisions: readonly WriteOffRevision[]): WriteOffRevision[] {
  const added = revisions.map(({ currency, amount, replaces }) => ({
    [currency]: decimalText(decimal(amount).minus(replaces?.amount ?? '0')),
  }));
  const isAnyTakenBack = revisions.some(
    ({ currency, replaces }) =>
      replaces !== undefined && decimal(replaces.amount).gt(ZERO) && sumOf(added)[currency]?.startsWith('-'),
  );
  const hasNoCredit = revisions.every(({ amount }) => !decimal(amount).gt(ZERO));
  return isAnyTakenBack || hasNoCredit ? [...revisions] : [];
}
