import { itemisedBalance } from '../../contracts/itemised-balance';
import type { DayReport, DayValuation } from '../../contracts/day-report';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import { FIRM_SOURCE } from '../../domain/money';
import { pairOf } from '../../domain/nights/closing-prices';
import { closingValue, type ValuedPart } from '../../domain/nights/closing-value';
import { rowsOfEach, type Lookup } from '../for-each-item';
import { findAccountNights, type AccountNight } from '../nights/account-night';
import type { Queryable } from '../pool';

type DayPosition = DayReport['positions'][number];

interface ValuedPosition extends ValuedPart {
  readonly symbol: string;
  readonly missing?: string;
}

interface ValuedAccount {
  /** Null if it has neither margin nor a balance. */
  readonly currency: string | null;
  readonly hasMargin: boolean;
  readonly positions: readonly ValuedPosition[];
}

/** Adds the closing prices and the valuation to reports of a day, if that has a night. */
export async function findValuations(
  queryable: Queryable,
  day: string,
  reports: readonly DayReport[],
): Promise<Lookup<DayReport, DayReport>> {
  const accountIds = reports.map(({ accountId }) => accountId);
  const symbols = new Set(reports.flatMap(heldIn).map(({ symbol }) => symbol));
  const nightOf = await findAccountNights(queryable, { accountIds, day }, [...symbols]);
  if (nightOf === undefined) return (report) => report;
  const valuedOf = await valuePositions(queryable, reports, nightOf);
  return (report) => {
    const [account] = valuedOf(report);
    assert(account !== undefined, 'every account has a value');
    return withValuation(report, account, nightOf(report.accountId));
  };
}

function heldIn({ positions }: DayReport): DayPosition[] {
  return positions.filter(({ closing }) => closing.quantity !== '0');
}

function withValuation(report: DayReport, account: ValuedAccount, night: AccountNight): DayReport {
  const positions = report.positions.map((each) =>
    each.closing.quantity === '0' ? each : withNight(each, account, night),
  );
  const { currency } = account;
  const others = new Set([...(report.balances ?? []), ...heldIn(report)].map((each) => each.currency));
  const exchangeRates = [...others].flatMap((other) => {
    const pair = pairOf(night, other ?? '', currency ?? '');
    return pair?.price == null ? [] : { symbol: pair.symbol, price: pair.price };
  });
  return {
    ...report,
    positions,
    ...(exchangeRates.length === 0 ? {} : { exchangeRates }),
    ...(currency === null ? {} : { valuation: valuationOf(report, { ...account, currency }, night) }),
  };
}

/** Itemises the balances of a report with a night or a charge. Other reports keep the members that their readers know. */
export function itemised(report: DayReport): DayReport {
  const { valuation, balances } = report;
  if (balances === undefined) return report;
  const isWanted =
    valuation !== undefined ||
    balances.some(({ entries }) =>
      entries.some((each) => each.source === FIRM_SOURCE || each.runningBalance !== undefined),
    );
  return isWanted ? { ...report, balances: balances.map(itemisedBalance) } : report;
}

function withNight(position: DayPosition, account: ValuedAccount, night: AccountNight): DayPosition {
  const { symbol, closing } = position;
  const valued = account.positions.find((each) => each.symbol === symbol);
  const swap = night.swap(symbol, closing.quantity);
  const unit = swap?.pointSize === undefined ? 'percent' : 'points';
  return {
    ...position,
    closingPrice: night.closingPrice(symbol),
    ...(valued === undefined ? {} : { unrealisedProfit: valued.profit ?? null }),
    ...(swap === undefined ? {} : { swap: { rate: swap.rate, unit, days: swap.days } }),
  };
}

const UNKNOWN = {
  balance: null,
  unrealisedProfit: null,
  equity: null,
  initialMargin: null,
  freeMargin: null,
};

function valuationOf(
  { balances = [] }: DayReport,
  account: ValuedAccount & { readonly currency: string },
  night: AccountNight,
): DayValuation {
  const { currency, hasMargin, positions } = account;
  const missing = positions.find((each) => each.missing !== undefined)?.missing;
  const cash = balances.map((each) => ({ currency: each.currency, balance: each.closing }));
  const value = missing === undefined ? closingValue(account, [...cash, ...positions], night) : { missing };
  if ('missing' in value) return { currency, ...UNKNOWN, ...value };
  const { positionCost, initialMargin, ...figures } = value;
  return {
    currency,
    ...figures,
    ...(positionCost === '0' ? {} : { positionCost }),
    initialMargin: hasMargin ? initialMargin : null,
    freeMargin: hasMargin ? decimalText(decimal(value.equity).minus(initialMargin)) : null,
  };
}

/** Like `valued_positions`, with today's terms and rates. It leaves out spot positions, whose coins are a balance. */
function valuePositions(
  queryable: Queryable,
  reports: readonly DayReport[],
  nightOf: Lookup<string, AccountNight>,
): Promise<Lookup<DayReport, ValuedAccount[]>> {
  const priced = (report: DayReport): object[] => {
    const { closingPrice } = nightOf(report.accountId);
    return heldIn(report).map(({ symbol, closing }) => ({ symbol, ...closing, price: closingPrice(symbol) }));
  };
  return rowsOfEach(queryable, reports, {
    columns: { 'account_id text': ({ accountId }) => accountId, 'held jsonb': priced },
    text: `
      select r.margin_currency is not null as "hasMargin", coalesce(r.margin_currency, (
               select b.currency from balances b, lateral (
                 select * from money_entries where (account_id, currency, sequence) = (b.account_id, b.currency, 1) offset 0) e
               where b.account_id = s.account_id order by e.recorded_at, e.amount, b.currency limit 1)) as "currency",
             to_json(array(
               select json_strip_nulls(json_build_object(
                 'symbol', p.symbol, 'currency', t.currency, 'margin', margin::text,
                 'profit', trim_scale((price - "averagePrice") * quantity * multiplier)::text,
                 'cost', case settlement when 'full' then ("averagePrice" * quantity * multiplier)::text end,
                 'missing', case when settlement is null then 'the settlement of ' when price is null then 'the closing price of '
                                 when margin = 'NaN' then 'the margin rate of ' end || p.symbol))
               from jsonb_to_recordset(s.held) p (symbol text, quantity numeric, "averagePrice" numeric, price numeric)
               left join lateral margin_rates(s.account_id, p.symbol) t on true,
               lateral (select case when settlement = 'profit' and r.margin_currency is not null then abs(quantity) * unit_margin(
                 price, case when r.margin_price is not null then abs("averagePrice") end, initial, min_initial) end as margin) m
               where settlement is distinct from 'spot' order by p.symbol)) as "positions"
      from (select) always left join trading_rules r on r.account_id = s.account_id and r.symbol = ''`,
  });
}
