import type { Amendment } from '../../domain/amendment';
import { decimal } from '../../domain/decimal';
import type { OrderKey } from '../../domain/order';
import type { AmendedFills, FillHistory } from '../../domain/order-state';
import { isProvisional } from '../../domain/provisional-fills';
import { canonicalTimestamp } from '../../domain/timestamp';
import { firstRow, rfc3339, type Queryable } from '../pool';

type Terms = 'quantity' | 'price';

interface RawFill extends Readonly<Record<'executionId' | Terms, string>> {
  readonly amendments: readonly (Omit<Amendment, Terms> & Readonly<Record<Terms, string | null>>)[];
}

/** See `OrderFacts.amended`. */
export async function findAmendedFills(
  queryable: Queryable,
  key: OrderKey,
): Promise<AmendedFills | undefined> {
  const row = await firstRow<{ quantity: string; at: string; fills: RawFill[] }>(queryable, {
    text: `
      select sum(greatest(f.quantity, a.quantity))::text as "quantity", ${rfc3339('max(a.executed_at)')} as "at",
             json_agg(json_build_object(
               'executionId', f.execution_id, 'quantity', f.quantity::text, 'price', f.price::text, 'amendments', a.amendments
             )) filter (where a.amendments is not null) as "fills"
      from fills f, lateral (
        select max(quantity) as quantity, max(executed_at) as executed_at, json_agg(json_build_object(
                 'type', event_type, 'executionId', execution_id, 'refExecutionId', ref_execution_id,
                 'quantity', quantity::text, 'price', price::text, 'executedAt', ${rfc3339('executed_at')})) as amendments
        from fill_amendments
        where source = f.source and root_execution_id = f.execution_id
          and account_id = f.account_id and client_order_id = f.client_order_id) a
      where f.account_id = $1::text and f.client_order_id = $2::text
      having count(a.executed_at) > 0`,
    values: [key.accountId, key.clientOrderId],
  });
  if (row === undefined) return undefined;
  return {
    tradedQuantity: decimal(row.quantity),
    at: canonicalTimestamp(row.at) ?? row.at,
    fills: row.fills.filter((fill) => !isProvisional(fill)).map(historyOf),
  };
}

function historyOf({ amendments, ...fill }: RawFill): FillHistory {
  return {
    fill: { ...fill, quantity: decimal(fill.quantity), price: decimal(fill.price) },
    amendments: amendments.map(({ quantity, price, executedAt, ...identity }) => ({
      ...identity,
      ...(quantity === null || price === null ? {} : { quantity: decimal(quantity), price: decimal(price) }),
      executedAt: canonicalTimestamp(executedAt) ?? executedAt,
    })),
  };
}
