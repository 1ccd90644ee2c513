import type { PriceBody, PriceRequest } from '../../contracts/prices';
import { assert } from '../../domain/assert';
import { decimal, ZERO } from '../../domain/decimal';
import { withOperatorPrice } from '../../domain/margin/readings';
import { isRecorded, lockSubject, recordAction } from '../audit-log';
import { didYouMean, FieldRefusedError, listKnown, UnknownNameError, type Noted } from '../known-names';
import { doubtNightsByPrice } from './closing-doubts';
import { allRows, rfc3339, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { judgePrice } from './change-checks';
import {
  beginSample,
  jumpedAt,
  storeSample,
  SYMBOLS_IN_USE,
  type SampleTerms,
  type StoredSymbol,
} from './prices';

/** The prices that value accounts, as operators see and set them. */

interface PricePage {
  readonly symbol?: string | undefined;
  readonly after?: string | undefined;
  readonly limit?: number;
}

/** Lists the symbols that are sampled. Any other instrument is listed if it is named. */
export async function listPrices(
  queryable: Queryable,
  { symbol, after = '', limit }: PricePage = {},
): Promise<PriceBody[]> {
  const rows = await allRows<Omit<PriceBody, 'jumpedAt'> & { jumpedAt: string | null }>(queryable, {
    text: `
      with ${SYMBOLS_IN_USE}
      select symbol as "symbol", trim_scale(m.price)::text as "price", p.price is not null as "isGood",
             p.is_doubtful is not false as "isDoubtful", trim_scale(p.low)::text as "low", trim_scale(p.high)::text as "high",
             case when m.price is not null then coalesce(m.source, 'feed') end as "source",
             case when m.price is not null then ${rfc3339('coalesce(m.priced_at, m.kept_from, m.sampled_at)')} end as "pricedAt",
             case when symbol in (select symbol from converting) then c.base_currency || '/' || c.quote_currency end as "converts",
             ${rfc3339(`(${jumpedAt('m')})`)} as "jumpedAt"
      from (select symbol from (select symbol from sampled union select symbol from instruments where symbol = $1::text) known
            where ($1::text is null or symbol = $1::text) and symbol > $2::text order by symbol limit $3::integer) page
      left join lateral stored_price(page.symbol) m using (symbol) left join currency_pairs c using (symbol)
      left join lateral price_range(symbol, 'best', null) p on true
      order by symbol`,
    values: [symbol, after, limit],
  });
  return rows.map(({ jumpedAt, ...price }) => (jumpedAt === null ? price : { ...price, jumpedAt }));
}

/** @throws {UnknownNameError} */
export async function requirePrice(queryable: Queryable, symbol: string): Promise<PriceBody> {
  const [found] = await listPrices(queryable, { symbol });
  if (found !== undefined) return found;
  throw new UnknownNameError(
    'symbol',
    `has no instrument${didYouMean(symbol, await listKnown(queryable, 'symbol'))}`,
  );
}

const RETRY_WINDOW = '12 hours';
const SET_AGAIN = 'To set the price again, give another reason or an idempotency key';

/** Sets the price of a symbol that is closed, halted or doubtful. @throws {FieldRefusedError} */
export function setPrice(
  database: Database,
  request: PriceRequest,
  by: string,
  terms: SampleTerms,
  { hasKey } = { hasKey: false },
): Promise<Noted<PriceBody>> {
  const { symbol, price, reason, allowCloseOut } = request;
  const input = { symbol, price, allowCloseOut, tradingDayEnd: terms.tradingDayEnd };
  const subject = `${symbol} ${price}`;
  const entry = { action: 'set price', subject, by, reason, input } as const;
  return atomically(database, async (connection) => {
    await lockSubject(connection, subject);
    // Without a key, it may be a retry, which could release a later halt, or bring back a price from before a split.
    if (!hasKey && (await isRecorded(connection, entry, RETRY_WINDOW)))
      return answerRepeat(connection, request);
    // The sampler leaves a locked row out, so the accounts are judged before the lock.
    await requireSettable(connection, request);
    const notes = await judgePrice(connection, request);
    await connection.query({
      text: `
        insert into margin_prices as m (symbol, sampled_at) values ($1::text, now())
        on conflict on constraint margin_prices_pkey do update set sampled_at = m.sampled_at`,
      values: [symbol],
    });
    const { before, stored } = await requireSettable(connection, request);
    await storeSample(connection, [stored], (each) => withOperatorPrice(each, price), terms);
    const after = await requirePrice(connection, symbol);
    await recordAction(connection, { ...entry, before, after });
    if (before.price !== null && isFar(price, before.price))
      notes.push(
        `${price} is far from the last price, ${before.price}. Clients can withdraw a gain that it gives them`,
      );
    notes.push(...(await doubtNightsByPrice(connection, symbol, { price, replaced: before.price })));
    return { ...after, notes };
  });
}

/** @throws {FieldRefusedError} if the sender could believe that it has replaced another price of an operator */
async function answerRepeat(
  queryable: Queryable,
  { symbol, price }: PriceRequest,
): Promise<Noted<PriceBody>> {
  const present = await requirePrice(queryable, symbol);
  if (present.source === 'operator' && !decimal(price).eq(present.price ?? price))
    throw new FieldRefusedError(
      'price',
      `stays ${present.price}, which has replaced the ${price} of an equal request. ${SET_AGAIN}`,
    );
  return { ...present, notes: [`this request was carried out before, so nothing was changed. ${SET_AGAIN}`] };
}

/** A price that differs from the last one by more than this share may be a typing error. */
const FAR = '0.2';

function isFar(price: string, last: string): boolean {
  return decimal(price).minus(last).abs().gt(decimal(last).abs().times(FAR));
}

async function requireSettable(
  queryable: Queryable,
  { symbol, price }: PriceRequest,
): Promise<{ before: PriceBody; stored: StoredSymbol }> {
  const before = await requirePrice(queryable, symbol);
  const [stored] = await beginSample(queryable, [symbol]);
  assert(stored !== undefined, 'without a pause, each symbol is due');
  if (!before.isDoubtful && before.source !== 'operator' && !stored.isClosed && !stored.isHalted)
    throw new FieldRefusedError(
      'symbol',
      `trades, and has the good price ${before.price}. If that is wrong, halt ${symbol} first`,
    );
  if (before.converts !== null && decimal(price).lte(ZERO))
    throw new FieldRefusedError('price', `must be above 0, because ${symbol} converts ${before.converts}`);
  return { before, stored };
}
