import { assert } from '../../domain/assert';
import { fixedPoint } from '../../domain/decimal';
import { CHARGE_PREFIX, FIRM_SOURCE, TRADE_KINDS, WRITE_OFF_PREFIX } from '../../domain/money';
import type { Settled } from '../../domain/settlement';
import type { TimedStep } from '../../domain/trading-day';
import { changesOfPosition, type AccountChange, type AccountHistory } from '../../domain/write-offs';
import { allRows, firstRow, type PoolClient } from '../pool';
import { belongsAt } from '../positions/day-money';
import { findStepsBetweenFills } from '../positions/position-adjustments';
import type { PositionKey } from '../positions/positions';
import { NIGHT_PRICES } from '../valuation/closing-doubts';

/** Reads all that the write-offs of an account depend on. */

const PAGE_ROWS = 10_000;
const ALL_FILLS = { after: -1n, end: 2n ** 63n - 1n };

export const wholeMs = (time: string): string => `floor(extract(epoch from ${time}) * 1000)::float8`;

const PERIODS = `
  with own as (select plan, joined_at from plan_members where account_id = $1::text)
  select json_build_object(
    'fromMs', ${wholeMs('at')}, 'currency', (select terms ->> 'margin' from plans where name = m.plan),
    'isProtected', (select is_on from plan_write_offs where plan = m.plan and set_at <= at order by set_at desc limit 1) is true,
    'feePercent', coalesce(
      (select fee_percent from plan_conversions where plan = m.plan and set_at <= at order by set_at desc limit 1), 0)::text)
  from (select joined_at from own
        union select set_at from plan_write_offs where plan in (select plan from own)
        union select set_at from plan_conversions where plan in (select plan from own)) times (at),
  lateral (select plan from own where joined_at <= at order by joined_at desc limit 1) m
  order by at`;

const PRICES = `
  with held as (select currency from balances where account_id = $1::text
                union select terms ->> 'quoteCurrency' from positions, jsonb_to_record(settled) s (terms jsonb) where account_id = $1::text)
  select json_build_object('base', base, 'quote', quote, 'endMs', ${wholeMs('ends_at')}, 'price', price::text)
  from (
    select terms ->> 'baseCurrency', terms ->> 'quoteCurrency', ends_at, price
    from nights join ${NIGHT_PRICES} p using (day) where converts and price > 0
    union all
    select base_currency, quote_currency, null, (select price from exchange_rate(base_currency, quote_currency)) from currency_pairs
  ) p (base, quote, ends_at, price)
  where base in (select * from held) or quote in (select * from held)
  order by ends_at nulls last`;

/** The P&L of `profit` positions is calculated from their trades, and the write-offs are the result. */
const ENTRIES = `
  select ${wholeMs(`least(traded_at(e), ${belongsAt('e')})`)} as "atMs", json_build_object(currency, amount::text) as "amounts",
         case when kind = any ('{${TRADE_KINDS.join()}}') then 'trade'
              when kind = 'CORRECTION' and amount < 0 then 'chargeback'
              when kind = 'CORRECTION' and starts_with(reference, '${WRITE_OFF_PREFIX}') then 'manual'
              when source is null or source = '${FIRM_SOURCE}' and starts_with(reference, '${CHARGE_PREFIX}') then 'payment'
              else 'cost' end as "cause"
  from money_entries e
  where account_id = $1::text and not (kind = any ('{${TRADE_KINDS.join()}}') and symbol = any ($2::text[]))
    and (kind, source) is distinct from ('CORRECTION', '${FIRM_SOURCE}')`;

const FILLS = `
  select trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end)::text as "quantity",
         trim_scale(effective_price)::text as "price", position_sequence::text as "sequence", ${wholeMs('executed_at')} as "atMs"
  from fills where account_id = $1::text and symbol = $2::text and counts_after is null`;

/** Call it in a snapshot. */
export async function readHistory(connection: PoolClient, accountId: string): Promise<AccountHistory> {
  const account = await firstRow<
    Omit<AccountHistory, 'changes'> & { positions: { symbol: string; settled: Settled }[] }
  >(connection, {
    text: `
      select array(${PERIODS}) as "periods", array(${PRICES}) as "prices", array(
        select json_build_object('symbol', symbol, 'settled', settled) from positions
        where account_id = $1::text and settled #>> '{terms,settlement}' <> 'none') as "positions"`,
    values: [accountId],
  });
  assert(account !== undefined, 'it selects one row');
  const { positions, ...terms } = account;
  const calculated = positions.filter(({ settled }) => settled.terms.settlement === 'profit');
  const parts = [
    await readInPages<AccountChange>(connection, ENTRIES, [
      accountId,
      calculated.map(({ symbol }) => symbol),
    ]),
  ];
  for (const { symbol, settled } of positions)
    parts.push(changesOfPosition(settled, await readSteps(connection, { accountId, symbol })));
  return { ...terms, changes: parts.flat() };
}

/** Lists the fills that count and the adjustments, in the order of booking. */
async function readSteps(connection: PoolClient, key: PositionKey): Promise<TimedStep[]> {
  type Fill = Record<'quantity' | 'price' | 'sequence', string> & { atMs: number };
  const fills = await readInPages<Fill>(connection, FILLS, [key.accountId, key.symbol]);
  const trades = fills.map(({ quantity, price, sequence, atMs }) => ({
    step: { quantity: fixedPoint(quantity), price: fixedPoint(price), sequence: BigInt(sequence) },
    atMs,
  }));
  return [...trades, ...(await findStepsBetweenFills(connection, key, ALL_FILLS))]
    .filter(({ step }) => 'adjustment' in step || step.quantity !== 0n)
    .toSorted((a, b) => Number(a.step.sequence - b.step.sequence));
}

/** One statement over a long history would exceed its time limit. */
async function readInPages<T extends object>(
  connection: PoolClient,
  text: string,
  values: unknown[],
): Promise<T[]> {
  await connection.query(`declare history no scroll cursor for ${text}`, values);
  const pages: T[][] = [];
  do pages.push(await allRows<T>(connection, { text: `fetch ${PAGE_ROWS} from history` }));
  while (pages.at(-1)?.length === PAGE_ROWS);
  await connection.query('close history');
  return pages.flat();
}
