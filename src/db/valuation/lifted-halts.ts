import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import { decimalText } from '../../domain/decimal';
import { midOf } from '../../domain/margin/certainty';
import type { PriceSnapshot } from '../../domain/margin/valuation';
import { namesOf } from '../../domain/names-of';
import { allRows, type Pool, type PoolClient, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { draftOf, listTouched, valuing } from './change-checks';
import { isOpen } from '../order-status';
import { PLAN_FOR_PAGES } from './dangers';
import { judge, type Consent } from './guard';
import { certain, readLastKnown, withoutSuspects, withPrices, type PriceViews } from './price-views';
import { beginSample } from './prices';

/** A halt stops close-outs, so lifting it can start them. */

const MAX_NAMED = 10;

/** Judges a change of a rule if it ends a halt or makes an exception from one, and returns notes. @throws {FieldRefusedError} */
export async function judgeLiftedHalt(
  pool: Pool,
  change: TradingRuleChange,
  findCurrent: () => Promise<TradingRule | undefined>,
): Promise<string[]> {
  const { accountId, symbol, state = 'HALTED' } = change;
  if (state === 'HALTED') return [];
  const current = await findCurrent();
  if (current?.state !== 'HALTED' && change.exception !== true) return [];
  return inTransaction(pool, async (connection) => {
    const touched = accountId === undefined ? await listExposed(connection, symbol) : [accountId];
    if (touched.length === 0) return [];
    const known = await readLastKnown(connection);
    const prices = withoutSuspects(known);
    const notes = await judge(connection, await listReleased(connection, touched, change), change, {
      after: {
        prices: withPrices(prices, await findQuoted(connection, change, known)),
        draft: draftOf(current, change),
      },
      before: async (ids) =>
        (await valuing(connection, { prices })(ids)).map((each) => ({
          ...each,
          fails: false,
          losesOrders: false,
        })),
    });
    return [...notes, ...(await noteMissedSplits(connection, current))];
  });
}

/** Judges the end of a venue's halt, which has only stopped the sale of what is held there. Returns notes. @throws {FieldRefusedError} */
export function judgeResumedVenue(pool: Pool, venue: string, consent: Consent): Promise<string[]> {
  return inTransaction(pool, async (connection) => {
    const holders = await allRows<{ id: string }>(connection, {
      text: `
        select id as "id" from unnest($1::text[]) id
        where exists (select from positions p, venue_quantities(id, p.symbol) q
                      where p.account_id = id and p.quantity <> 0 and q.venue = $2::text and sign(q.quantity) = sign(p.quantity) offset 0)`,
      values: [await listExposed(connection), venue],
    });
    if (holders.length === 0) return [];
    const after = { prices: withoutSuspects(await readLastKnown(connection)) };
    const released = await listReleased(
      connection,
      holders.map(({ id }) => id),
    );
    return judge(connection, released, consent, {
      after,
      before: async (ids) =>
        (await valuing(connection, after)(ids)).map((each) => ({ ...each, fails: false })),
    });
  });
}

/** Lists the margin accounts whose close-out a halt can hold up. It reads no rule of an idle account, unless the symbol converts. */
async function listExposed(connection: PoolClient, symbol?: string): Promise<string[]> {
  const pairs = await findPairs(connection, symbol);
  if (symbol !== undefined && pairs.length > 0) return listTouched(connection, [symbol], pairs);
  await connection.query(PLAN_FOR_PAGES);
  const rows = await allRows<{ id: string }>(connection, {
    text: `
      select account_id as "id" from (
        select account_id from positions where quantity <> 0 and ($1::text is null or symbol = $1::text)
        union
        select account_id from orders o where ${isOpen('o')} and ($1::text is null or symbol = $1::text)) exposed
      where exists (select from trading_rules r where r.account_id = exposed.account_id and r.margin_currency is not null offset 0)
      -- The worst come first, because the check may run out of time.
      order by (select cover from margin_levels l where l.account_id = exposed.account_id), account_id`,
    values: [symbol],
  });
  return rows.map(({ id }) => id);
}

async function findPairs(queryable: Queryable, symbol: string | undefined): Promise<string[]> {
  const rows = await allRows<{ pair: string }>(queryable, {
    text: `select base_currency || ' ' || quote_currency as "pair" from currency_pairs where symbol = $1::text`,
    values: [symbol],
  });
  return rows.map(({ pair }) => pair);
}

/** The price that a symbol gets from the feed once its own halt has ended. Without a quote, that may be its last one. */
async function findQuoted(
  queryable: Queryable,
  { accountId, symbol }: TradingRuleChange,
  { confirmed }: PriceViews,
): Promise<PriceSnapshot> {
  if (symbol === undefined || accountId !== undefined) return {};
  const [stored] = await beginSample(queryable, [symbol]);
  const quote = stored?.isClosed === false ? stored.history.haltedQuote : undefined;
  const price = quote === undefined ? confirmed[symbol] : certain(decimalText(midOf(quote)));
  return price === undefined ? {} : { [symbol]: price };
}

/** Leaves out the accounts that another halt certainly protects: one without an exception, and without an operator's price. */
async function listReleased(
  queryable: Queryable,
  accounts: readonly string[],
  lifted?: TradingRuleChange,
): Promise<readonly string[]> {
  if (lifted?.exception === true) return accounts;
  const scope = lifted === undefined ? [null, null] : [lifted.accountId ?? '', lifted.symbol ?? ''];
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      select id as "id" from unnest($1::text[]) id
      where not exists (
        select from trading_rules h
        where h.state = 'HALTED' and h.account_id in ('', id) and (h.account_id, h.symbol) is distinct from ($2::text, $3::text)
          and (h.symbol = '' or exists (select from positions p where p.account_id = id and p.symbol = h.symbol and p.quantity <> 0))
          and (h.account_id = id or not exists (select from stored_price(h.symbol) m where m.source = 'operator'))
          and not exists (select from trading_rules e where e.account_id = id and 'state' = any (e.exceptions)
                            and (e.account_id, e.symbol) > (h.account_id, h.symbol)) offset 0)`,
    values: [accounts, ...scope],
  });
  return rows.map(({ id }) => id);
}

/** Until the market opens, no price shows that a holder lacks the split which others have got in the halt. */
async function noteMissedSplits(queryable: Queryable, halt: TradingRule | undefined): Promise<string[]> {
  if (halt?.symbol == null || halt.accountId !== null) return [];
  const rows = await allRows<{ id: string }>(queryable, {
    text: `
      with splits as materialized (
        select account_id, (decision ->> 'at')::timestamptz as at from adjustments
        where symbol = $1::text and kind = 'SPLIT' and (decision -> 'isBooked')::boolean)
      select account_id as "id" from positions
      where symbol = $1::text and quantity <> 0 and exists (select from splits where at >= $2::timestamptz)
        and account_id not in (select account_id from splits where at >= $2::timestamptz - interval '7 days')
      order by 1`,
    values: [halt.symbol, halt.changedAt],
  });
  const names = namesOf(
    rows.map(({ id }) => id),
    MAX_NAMED,
  );
  return rows.length === 0 ? [] : [`the split of ${halt.symbol} is not booked for ${names}`];
}
