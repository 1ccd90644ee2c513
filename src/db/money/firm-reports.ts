import type { ReportPeriod } from '../../contracts/commissions';
import type { DayIncome, Debtor, Exposure } from '../../contracts/firm';
import type { TradingDayEnd } from '../../domain/deadlines';
import { decimal } from '../../domain/decimal';
import { COMMISSION_SOURCE, FIRM_SOURCE, WRITE_OFF_PREFIX } from '../../domain/money';
import { nextDay, type TradingDays } from '../../domain/trading-day';
import { allRows, type Pool, type PoolClient, type Queryable } from '../pool';
import { findTradingDays } from '../trading-days';
import { inTransaction } from '../transaction';
import { findDebtsWithoutMargin } from './debts';
import { currencyOf, multiplierOf } from './terms';

/** The most margin accounts with a negative equity that are valued for one answer. */
const MAX_VALUED = 2_000;
const MAX_NAMED = 100;

/** Adds up the firm's income. Each day has a statement of its own, so a busy month doesn't reach their time limit. */
export async function listIncome(
  queryable: Queryable,
  { from, to }: Omit<ReportPeriod, 'accountId'>,
  end: TradingDayEnd,
): Promise<DayIncome[]> {
  const days = await findTradingDays(queryable, end);
  const rows: DayIncome[] = [];
  for (let day = from; Date.parse(day) <= Date.parse(to); day = nextDay(day))
    rows.push(...(await listDayIncome(queryable, day, days)));
  return rows;
}

async function listDayIncome(queryable: Queryable, day: string, days: TradingDays): Promise<DayIncome[]> {
  const rows = await allRows<Required<DayIncome>>(queryable, {
    text: `
      select $1::text as "day", currency as "currency", trim_scale(sum(commissions))::text as "commissions",
             trim_scale(sum(swaps))::text as "swaps", trim_scale(sum(fees))::text as "conversionFees",
             trim_scale(sum(charges))::text as "charges", trim_scale(sum(commissions + swaps + fees + charges))::text as "total",
             trim_scale(sum(write_offs))::text as "writeOffs"
      from (
        select currency, -sum(amount), 0, 0, 0, 0 from money_entries
        where source = '${COMMISSION_SOURCE}' and occurred_at >= $2::timestamptz and occurred_at < $3::timestamptz group by currency
        union all
        select currency, 0, swaps, conversion_fees, 0, 0 from night_totals where day = $1::text::date and (swaps, conversion_fees) <> (0, 0)
        union all
        select currency, 0, 0, 0, -sum(amount), 0 from charges
        where charged_at >= $2::timestamptz and charged_at < $3::timestamptz group by currency
        union all
        select currency, 0, 0, 0, 0, -sum(amount) from transfers join audit_log on id = audit_id
        where kind = 'CORRECTION' and starts_with(transfer_id, '${WRITE_OFF_PREFIX}')
          and done_at >= $2::timestamptz and done_at < $3::timestamptz group by currency
        union all
        select currency, 0, 0, 0, 0, -sum(amount) from current_movements
        where source = '${FIRM_SOURCE}' and kind = 'CORRECTION' and occurred_at >= $2::timestamptz and occurred_at < $3::timestamptz
        group by currency
      ) part (currency, commissions, swaps, fees, charges, write_offs)
      group by currency order by currency`,
    values: [day, new Date(days.startOf(day)), new Date(days.endOf(day))],
  });
  return rows.map(({ writeOffs, ...row }) => (writeOffs === '0' ? row : { ...row, writeOffs }));
}

/** Reads all positions and balances once. Keeping sums instead would make all fills of a symbol wait for one row. */
export async function findExposure(pool: Pool): Promise<Exposure> {
  const [symbols, ...found] = await Promise.all([
    inTransaction(pool, listHoldings),
    inTransaction(pool, findMarginDebts, { readsByKey: true }),
    findDebtsWithoutMargin(pool),
  ]);
  const debts = found.flatMap(({ debtors }) => debtors);
  return {
    symbols,
    currencies: await listCurrencies(pool, debts),
    debtors: debts
      .toSorted((one, other) => decimal(one.equity ?? '0').cmp(other.equity ?? '0'))
      .slice(0, MAX_NAMED),
    unvaluedAccounts:
      found[0].skipped + found[1].skipped + debts.filter(({ equity }) => equity === null).length,
  };
}

/** As in `venue_quantities`, the venue `main` has what no other venue has. */
async function listHoldings(connection: PoolClient): Promise<Exposure['symbols']> {
  await connection.query('set local jit = off');
  return allRows(connection, {
    text: `
      select h.symbol as "symbol", venue as "venue", trim_scale(long)::text as "long", trim_scale(long - net)::text as "short",
             trim_scale(net)::text as "net", trim_scale(net * m.price * ${multiplierOf('h.symbol')})::text as "notional",
             ${currencyOf('h.symbol')} as "currency"
      from (
        select symbol, venue, sum(long) as long, sum(net) as net
        from (
          select symbol, 'main', sum(greatest(quantity, 0)), sum(quantity) from positions group by symbol
          union all
          select symbol, venue, greatest(quantity, 0), quantity from venue_positions
          union all
          select symbol, 'main', greatest(quantity - further, 0) - greatest(quantity, 0), -further
          from (select account_id, symbol, sum(quantity) as further from venue_positions group by account_id, symbol) v
          join positions using (account_id, symbol)
        ) part (symbol, venue, long, net)
        group by symbol, venue
      ) h left join lateral symbol_price(h.symbol) m on true
      where (long, net) <> (0, 0) order by h.symbol, venue`,
  });
}

/** The stored levels say which accounts to value. */
async function findMarginDebts(queryable: Queryable): Promise<{ debtors: Debtor[]; skipped: number }> {
  const rows = await allRows<{ debtor: Debtor | null; total: number }>(queryable, {
    text: `
      select total::integer as "total", case when v.equity >= 0 is not true then
               json_build_object('accountId', account_id, 'currency', v.currency, 'equity', trim_scale(v.equity)::text) end as "debtor"
      from (select account_id, count(*) over () as total from margin_levels where is_negative order by cover, account_id limit ${MAX_VALUED}) l,
      lateral (select currency, equity from value_account(l.account_id, false) offset 0) v`,
  });
  return {
    debtors: rows.flatMap(({ debtor }) => debtor ?? []),
    skipped: (rows[0]?.total ?? 0) - rows.length,
  };
}

function listCurrencies(queryable: Queryable, debts: readonly Debtor[]): Promise<Exposure['currencies']> {
  return allRows(queryable, {
    text: `
      select currency as "currency", trim_scale(coalesce(positive, 0))::text as "positiveBalances",
             trim_scale(coalesce(negative, 0))::text as "negativeBalances", trim_scale(coalesce(d.amount, 0))::text as "negativeEquities",
             trim_scale(coalesce(converted, 0))::text as "converted"
      from (select currency, sum(greatest(balance, 0)) as positive, sum(least(balance, 0)) as negative
            from balances where balance <> 0 group by currency) b
      full join (select currency, sum(equity) as amount from json_to_recordset($1::json) d (currency text, equity numeric)
                 where equity < 0 group by currency) d using (currency)
      full join (select currency, sum(converted) as converted from night_totals group by currency) n using (currency)
      where currency is not null order by currency`,
    values: [JSON.stringify(debts)],
  });
}
