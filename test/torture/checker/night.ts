import Big from 'big.js';
import { groupBy, type Violation } from './check';
import { compare, MARGIN, type Amount } from './money';
import { feeOf, pairOf, proceedsOf, swapOf, toCents } from './night-amounts';
import type { Entry, Night, Posting, Report } from './night-evidence';
import { CHARGE, FIRM, NIGHT_ACCOUNTS, NIGHT_SYMBOLS, planOf, RETAIL } from './night-terms';
import { fold, PROFIT_PLACES, unitsOf } from './positions';
import { midOf, opensGate } from './readings';
import { profitOf, sumOf, ZERO } from './valuation';

/**
 * Judges the night of a run by the venue's trades, the quote tape, and the prices and rates that Tekil has published.
 *
 * A run leaves the argument of `checkNight` in night.json, and after its restore in night-restored.json. `--shared-servers` and
 * `--impatient` leave out the restore.
 */

export const EXERCISED = 'the run exercises the night';
const FOREIGN = Object.values(NIGHT_SYMBOLS).filter((currency) => currency !== 'USD');
const CONVERTING = Object.values(NIGHT_ACCOUNTS).filter((account) => planOf(account) === RETAIL.name);

export function checkNight(night: Night): Violation[] {
  return Object.entries(NIGHT_RULES).flatMap(([rule, faultsOf]) =>
    faultsOf(night).map((detail) => ({ rule, detail })),
  );
}

const unless = (isRight: boolean, fault: string): string[] => (isRight ? [] : [fault]);
const amountOf = (key: string, amount: Big | string): Amount => [key, unitsOf(Big(amount).toFixed())];
const totalOf = (entries: readonly Pick<Due, 'amount'>[]): Big => sumOf(entries.map(({ amount }) => amount));
const differences = (found: readonly Amount[], expected: readonly Amount[]): string[] =>
  compare('', found, expected).map(({ detail }) => detail);
const priceOf = ({ prices }: Night, symbol: string): string | undefined =>
  prices.findLast((each) => each.symbol === symbol)?.price;
const firmEntries = ({ entries }: Night, reference: RegExp): Entry[] =>
  entries.filter((each) => each.source === FIRM && reference.test(each.reference));

function rateOf({ rates }: Night, account: string, symbol: string): Night['rates'][number] | undefined {
  const inPlan = (plan: string | undefined) =>
    rates.findLast((each) => each.symbol === symbol && each.plan === plan);
  return inPlan(planOf(account)) ?? inPlan(undefined);
}

/** The positions as the trades before the day's end make them. */
function positionsOf({ trades, endMs }: Night) {
  const earlier = trades.filter(({ at }) => Date.parse(at) < endMs);
  return [...groupBy(earlier, ({ account, symbol }) => `${account}/${symbol}`).values()].map((own) => {
    const { account, symbol } = own[0]!;
    const { quantity, average = 0n, profit } = fold(own);
    return {
      account,
      symbol,
      currency: NIGHT_SYMBOLS[symbol] ?? 'USD',
      held: Big(`${quantity}e-18`),
      average: Big(`${average}e-18`),
      realised: toCents(Big(`${profit}e-${PROFIT_PLACES}`).times(MARGIN.multiplier)),
    };
  });
}

interface Due extends Pick<Entry, 'account' | 'reference' | 'kind' | 'currency'> {
  readonly amount: Big | string;
}

function dueSwaps(night: Night): Due[] {
  return positionsOf(night).flatMap(({ account, symbol, currency, held }) => {
    const rate = rateOf(night, account, symbol);
    if (rate === undefined) return [];
    const amount = swapOf(held, rate, night.day, priceOf(night, symbol));
    return [{ account, reference: `swap:${night.day}:${symbol}`, kind: 'FINANCING', currency, amount }];
  });
}

/** Fees and commissions are in USD, so another currency has only P&L, swaps and deposits. */
function dueConversions(night: Night): Due[] {
  const money = [
    ...positionsOf(night).map((position) => ({ ...position, amount: position.realised })),
    ...dueSwaps(night),
    ...night.entries.filter(({ kind, occurredMs }) => kind === 'DEPOSIT' && occurredMs < night.endMs),
  ];
  return CONVERTING.flatMap((account) =>
    FOREIGN.flatMap((currency) => {
      const price = priceOf(night, pairOf(currency));
      if (price === undefined) return [];
      const balance = totalOf(money.filter((each) => each.account === account && each.currency === currency));
      const proceeds = proceedsOf(balance, currency, price);
      const id = `conversion:${night.day}:${currency}`;
      return [
        { account, reference: `${id}:from`, kind: 'CONVERSION', currency, amount: balance.neg() },
        { account, reference: `${id}:to`, kind: 'CONVERSION', currency: 'USD', amount: proceeds },
        {
          account,
          reference: `${id}:fee`,
          kind: 'FEE',
          currency: 'USD',
          amount: feeOf(proceeds, RETAIL.feePercent),
        },
      ];
    }),
  );
}

function differencesFrom(found: readonly Due[], due: readonly Due[]): string[] {
  const keyed = ({ account, reference, kind, currency, amount }: Due): Amount =>
    amountOf(`${account} ${reference} (${kind} in ${currency})`, amount);
  return differences(found.map(keyed), due.map(keyed));
}

/** After each transaction, the three parts fit each other at a price that was published by then. */
function faultsOfConversion({ prices }: Night, postings: readonly Posting[]): string[] {
  return postings.flatMap(({ account, reference, transaction, postedMs }, index) => {
    if (postings[index + 1]?.transaction === transaction) return [];
    const [, , currency = ''] = reference.split(':');
    const part = (name: string): Big =>
      totalOf(postings.slice(0, index + 1).filter((each) => each.reference.endsWith(name)));
    const [from, to, fee] = [part(':from'), part(':to'), part(':fee')];
    const fits = prices
      .filter(({ symbol, publishedMs }) => symbol === pairOf(currency) && publishedMs <= postedMs)
      .some(({ price }) => proceedsOf(from.neg(), currency, price).eq(to));
    return unless(
      fits && fee.eq(feeOf(to, RETAIL.feePercent)),
      `${account} had ${from.toFixed()} ${currency}, ${to.toFixed()} USD and a fee of ${fee.toFixed()}`,
    );
  });
}

/** When everything that an entry needs was first published. */
function allowedMsOf(night: Night, { account, reference }: Posting): number {
  const [kind, , subject = ''] = reference.split(':');
  const pricedMs = (symbol: string) =>
    night.prices.find((each) => each.symbol === symbol)?.publishedMs ?? Infinity;
  const rate = rateOf(night, account, subject);
  const needs =
    kind === 'swap'
      ? [rate?.publishedMs ?? Infinity, rate?.pointSize === undefined ? pricedMs(subject) : 0]
      : [pricedMs(pairOf(subject))];
  return Math.max(night.endMs, night.openedMs ?? Infinity, ...needs);
}

/** The figures of a report may be rounded. */
const MAX_ROUNDING = '0.01';

function faultsOfValuation(night: Night, { accountId, closed, valuation, balances = [] }: Report): string[] {
  const { balance, unrealisedProfit, equity } = valuation ?? {};
  const shown = `${accountId} shows ${JSON.stringify(valuation)}`;
  if (balance == null || unrealisedProfit == null || equity == null) return [shown];
  if (!Big(balance).plus(unrealisedProfit).eq(equity)) return [shown];
  // A closed report has the trades and prices of its time.
  if (closed !== null) return [];
  const inUsd = (amount: Big, currency: string): Big =>
    currency === 'USD' ? amount : proceedsOf(amount, currency, priceOf(night, pairOf(currency)) ?? '1');
  const fits = (figure: string, parts: readonly Big[]): string[] =>
    unless(
      sumOf(parts)
        .minus(figure)
        .abs()
        .lte(sumOf(parts.map(() => MAX_ROUNDING))),
      `${shown}, but ${figure} should be ${sumOf(parts).toFixed()}`,
    );
  const profits = positionsOf(night)
    .filter(({ account }) => account === accountId)
    .map((each) => inUsd(profitOf(each, priceOf(night, each.symbol) ?? ZERO), each.currency));
  return [
    ...fits(
      balance,
      balances.map(({ currency, closing }) => inUsd(Big(closing), currency)),
    ),
    ...fits(unrealisedProfit, profits),
  ];
}

const INCOMES = { swaps: /^swap:/, conversionFees: /^conversion:.*:fee$/, charges: /^charge:/ } as const;

/** Each rule returns the ways in which a night breaks it. */
export const NIGHT_RULES: Readonly<Record<string, (night: Night) => string[]>> = {
  'a swap adds up to its formula': (night) => differencesFrom(firmEntries(night, /^swap:/), dueSwaps(night)),

  'a conversion adds up to its formula': (night) =>
    differencesFrom(firmEntries(night, /^conversion:/), dueConversions(night)),

  'a charge is posted once': (night) => {
    const { accountId: account, chargeId, currency, debit } = CHARGE;
    const due = { account, reference: `charge:${chargeId}`, kind: 'FEE', currency, amount: `-${debit}` };
    return differencesFrom(firmEntries(night, /^(?!swap:|conversion:)/), [due]);
  },

  'an entry of the night occurs at the end of its day': (night) =>
    firmEntries(night, /^(swap|conversion):/).flatMap(({ account, reference, occurredMs }) =>
      unless(
        occurredMs === night.endMs - 1,
        `${account} ${reference}: ${new Date(occurredMs).toISOString()}`,
      ),
    ),

  'a further run posts nothing': ({ postings, lastRunMs }) =>
    postings.flatMap(({ account, reference, amount, postedMs }) =>
      unless(postedMs <= lastRunMs, `${account} ${reference}: ${amount}`),
    ),

  'a conversion has both sides and its fee': (night) => {
    const own = night.postings.filter(({ reference }) => reference.startsWith('conversion:'));
    const conversions = groupBy(
      own,
      ({ account, reference }) => `${account} ${reference.replace(/\w+$/, '')}`,
    );
    return [...conversions.values()].flatMap((postings) => faultsOfConversion(night, postings));
  },

  'a converted balance closes at zero': ({ reports }) =>
    reports
      .filter(({ accountId }) => CONVERTING.includes(accountId))
      .flatMap(({ accountId, balances = [] }) =>
        balances.flatMap(({ currency, closing }) =>
          unless(currency === 'USD' || ZERO.eq(closing), `${accountId} has ${closing} ${currency}`),
        ),
      ),

  'no entry precedes the publication of its prices': (night) =>
    night.postings.flatMap((each) => {
      const earlyMs = allowedMsOf(night, each) - each.postedMs;
      return unless(earlyMs <= 0, `${each.account} ${each.reference} is ${earlyMs} ms early`);
    }),

  'no night is booked on incomplete books': ({ postings }) =>
    postings.flatMap(({ account, reference, isComplete }) => unless(isComplete, `${account} ${reference}`)),

  'a closing price was quoted or given': ({ prices, quotes, given, endMs }) =>
    prices.flatMap(({ symbol, price }) =>
      unless(
        given.some((each) => each.symbol === symbol && Big(each.price).eq(price)) ||
          quotes.some(
            (each) =>
              each.symbol === symbol && each.atMs <= endMs && opensGate(each) && midOf(each).eq(price),
          ),
        `${symbol} closes at ${price}`,
      ),
    ),

  'a closed report never changes': ({ closedTexts }) =>
    unless(new Set(closedTexts).size === 1, closedTexts.join(' | ')),

  'a report opens with the balances of the one before': ({ reports, nextReports }) => {
    const at =
      (end: 'opening' | 'closing') =>
      ({ accountId, balances = [] }: Report) =>
        balances.map((each) => amountOf(`${accountId} ${each.currency}`, each[end]));
    return differences(nextReports.flatMap(at('opening')), reports.flatMap(at('closing')));
  },

  'equity is balance plus open P&L': (night) =>
    night.reports.flatMap((report) => faultsOfValuation(night, report)),

  'income is the negated sum of the entries': (night) =>
    (['commissions', 'swaps', 'conversionFees', 'charges'] as const).flatMap((name) => {
      const entries =
        name === 'commissions'
          ? night.entries.filter(({ source }) => source === 'tekil-commission')
          : firmEntries(night, INCOMES[name]);
      const keyOf = (currency: string, isLater: boolean): string =>
        `${name} in ${currency}${isLater ? ' of the next day' : ''}`;
      return differences(
        night.income.map((each) => amountOf(keyOf(each.currency, each.day > night.day), each[name])),
        entries.map((each) =>
          amountOf(keyOf(each.currency, each.occurredMs >= night.endMs), Big(each.amount).neg()),
        ),
      );
    }),

  'no account without terms or money opens a position': ({ accountsAtVenue }) =>
    [NIGHT_ACCOUNTS.stranger, NIGHT_ACCOUNTS.empty].filter((account) => accountsAtVenue.includes(account)),

  "a statement is compared without the firm's entries": ({ statements }) =>
    statements.flatMap(({ account, isRight, breaks }) =>
      unless(
        breaks === (isRight ? 0 : 1),
        `the ${isRight ? 'right' : 'wrong'} balance of ${account} has ${breaks} breaks`,
      ),
    ),

  [EXERCISED]: (night) =>
    Object.entries(nightCoverage(night)).flatMap(([name, count]) => unless(count > 0, `it has no ${name}`)),
};

/** What the night has met. A run proves nothing about a kind of which it has none. */
export function nightCoverage(night: Night): Record<string, number> {
  const swaps = firmEntries(night, /^swap:/);
  const inPoints = swaps.filter(
    ({ account, reference }) => rateOf(night, account, reference.split(':')[2]!)?.pointSize !== undefined,
  );
  return {
    'swaps in points': inPoints.length,
    'swaps in percent': swaps.length - inPoints.length,
    conversions: firmEntries(night, /:from$/).length,
    'closed reports': night.reports.filter(({ closed }) => closed !== null).length,
    statements: night.statements.length,
  };
}
