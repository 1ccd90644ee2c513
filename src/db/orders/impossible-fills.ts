import { withoutReason, withReasons, type Attention } from '../../domain/attention';
import type { OrderKey } from '../../domain/order';
import { allRows, type PoolClient, type Queryable } from '../pool';

/**
 * The rows of `impossible_fills`. While an account has one that isn't accepted, `impossible_fill_of` stops its payouts, its
 * new risk and its close-out. Whatever writes a row must have locked its order.
 */

type FillIdentity = Readonly<Record<'source' | 'executionId', string>>;

export interface PricedFill extends FillIdentity {
  readonly price: string;
}

export function attentionWithFills(attention: Attention, impossible: readonly PricedFill[]): Attention {
  return impossible.length === 0
    ? withoutReason(attention, 'impossible_price')
    : withReasons(attention, 'impossible_price');
}

export const idsOf = (fills: readonly FillIdentity[]): string[][] => [
  fills.map(({ source }) => source),
  fills.map(({ executionId }) => executionId),
];

/** An accepted price keeps its row, so that a later amendment of the quantity doesn't raise the question again. */
export async function replaceImpossible(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  judged: readonly FillIdentity[],
  impossible: readonly PricedFill[],
): Promise<void> {
  await connection.query({
    name: 'replace-impossible-fills',
    text: `
      with impossible as (
        select * from unnest($5::text[], $6::text[], $7::numeric[]) i (source, execution_id, price)
      ), settled as (
        delete from impossible_fills
        where account_id = $1::text and client_order_id = $2::text and accepted_at is null
          and (source, execution_id) in (select * from unnest($3::text[], $4::text[]))
          and (source, execution_id, price) not in (select * from impossible)
      )
      insert into impossible_fills (source, execution_id, price, account_id, client_order_id)
      select source, execution_id, price, $1::text, $2::text from impossible
      on conflict on constraint impossible_fills_pkey do nothing`,
    values: [
      accountId,
      clientOrderId,
      ...idsOf(judged),
      ...idsOf(impossible),
      impossible.map(({ price }) => price),
    ],
  });
}

/** Lists the fills of an order whose price is neither amended nor accepted. */
export function listImpossibleFills(queryable: Queryable, key: OrderKey): Promise<PricedFill[]> {
  return allRows(queryable, {
    name: 'list-impossible-fills',
    text: `
      select source as "source", execution_id as "executionId", trim_scale(price)::text as "price" from impossible_fills
      where account_id = $1::text and client_order_id = $2::text and accepted_at is null order by source, execution_id`,
    values: [key.accountId, key.clientOrderId],
  });
}

/** Lets prices count. After a restore, this may come before the fills. */
export async function acceptFillPrices(
  connection: PoolClient,
  { accountId, clientOrderId }: OrderKey,
  fills: readonly PricedFill[],
): Promise<void> {
  await connection.query({
    text: `
      insert into impossible_fills as i (source, execution_id, price, account_id, client_order_id, accepted_at)
      select source, execution_id, price, $1::text, $2::text, now()
      from unnest($3::text[], $4::text[], $5::numeric[]) f (source, execution_id, price)
      on conflict on constraint impossible_fills_pkey do update set accepted_at = coalesce(i.accepted_at, now())`,
    values: [accountId, clientOrderId, ...idsOf(fills), fills.map(({ price }) => price)],
  });
}
