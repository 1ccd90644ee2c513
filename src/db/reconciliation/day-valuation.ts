import { itemisedBalance } from '../../contracts/itemised-balance';
import type { DayReport, DayValuation } from '../../contracts/day-report';
import { assert } from '../../domain/assert';
import { decimal, decimalText } from '../../domain/decimal';
import { FIRM_SOURCE } from '../../domain/money';
import { pairOf } from '../../domain/nights/closing-prices';
import { closingValue, type ValuedPart } from '../../domain/nights/closing-value';
import { findAccountNight, type AccountNight } from '../nights/account-night';
import { firstRow, type Queryable } from '../pool';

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

/** Adds the closing prices and the valuation to the report of a day that has a night. */
export async function withValuation(queryable: Queryable, report: DayReport): Promise<DayReport> {
  const night = await findAccountNight(queryable, report);
  if (night === undefined) return report;
  const held = report.positions.filter(({ closing }) => closing.quantity !== '0');
  const account = await valuePositions(queryable, report.accountId, held, night);
  const positions = report.positions.map((each) =>
    each.closing.quantity === '0' ? each : withNight(each, account, night),
  );
  const { currency } = account;
  const others = new Set([...(report.balances ?? []), ...held].map((each) => each.currency));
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
async function valuePositions(
  queryable: Queryable,
  accountId: string,
  held: readonly DayPosition[],
  night: AccountNight,
): Promise<ValuedAccount> {
  const priced = held.map(({ symbol, closing }) => ({
    symbol,
    ...closing,
    price: night.closingPrice(symbol),
  }));
  const row = await firstRow<ValuedAccount>(queryable, {
    text: `
      select r.margin_currency is not null as "hasMargin", coalesce(r.margin_currency, (
               select b.currency from balances b join money_entries e on (e.account_id, e.currency, e.sequence) = ($1::text, b.currency, 1)
               where b.account_id = $1::text order by e.recorded_at, e.amount, b.currency limit 1)) as "currency",
             array(
               select json_strip_nulls(json_build_object(
                 'symbol', p.symbol, 'currency', t.currency, 'margin', margin::text,
                 'profit', trim_scale((price - "averagePrice") * quantity * multiplier)::text,
                 'cost', case settlement when 'full' then ("averagePrice" * quantity * multiplier)::text end,
                 'missing', case when settlement is null then 'the settlement of ' when price is null then 'the closing price of '
                                 when margin = 'NaN' then 'the margin rate of ' end || p.symbol))
               from json_to_recordset($2::json) p (symbol text, quantity numeric, "averagePrice" numeric, price numeric)
               left join lateral margin_rates($1::text, p.symbol) t on true,
               lateral (select case when settlement = 'profit' and r.margin_currency is not null then abs(quantity) * unit_margin(
                 price, case when r.margin_price is not null then abs("averagePrice") end, initial, min_initial) end as margin) m
               where settlement is distinct from 'spot' order by p.symbol) as "positions"
      from (select) always left join trading_rules r on r.account_id = $1::text and r.symbol = ''`,
    values: [accountId, JSON.stringify(priced)],
  });
  assert(row !== undefined, 'every account has a value');
  return row;
}
