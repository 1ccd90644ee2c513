import type { AdjustmentBody } from '../../contracts/adjustments';
import { assert } from '../../domain/assert';
import { fixedPoint, fixedPointText, PRODUCT_PLACES } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import type { Position } from '../../domain/position';
import { profitText, type Settled } from '../../domain/settlement';
import { multiplierOf } from '../money/terms';
import { allRows, firstRow, rfc3339, type PoolClient, type Queryable, type Statement } from '../pool';
import { together } from '../transaction';

export interface PositionKey {
  readonly accountId: string;
  readonly symbol: string;
}

/** The columns that every table of positions has, as decimal text. */
export interface PositionText {
  /** Positive is long, negative is short. */
  readonly quantity: string;
  /** Null exactly when the quantity is zero. */
  readonly averagePrice: string | null;
  readonly realisedProfit: string;
}

/** A position as it is shown: unlike the stored profit, its profit includes the multiplier. */
export interface PositionRow extends PositionKey, PositionText {
  /** Absent if it is 1. */
  readonly multiplier?: string;
  readonly updatedAt: string;
}

const POSITION_COLUMNS = `
  p.account_id as "accountId", p.symbol as "symbol", trim_scale(p.quantity)::text as "quantity",
  trim_scale(p.average_price)::text as "averagePrice",
  trim_scale(p.realised_profit * ${multiplierOf('p.symbol')})::text as "realisedProfit",
  trim_scale(${multiplierOf('p.symbol')})::text as "multiplier", ${rfc3339('p.updated_at')} as "updatedAt"`;

async function readPositions(queryable: Queryable, statement: Statement): Promise<PositionRow[]> {
  const rows = await allRows<Required<PositionRow>>(queryable, statement);
  return rows.map(({ multiplier, ...row }) => (multiplier === '1' ? row : { ...row, multiplier }));
}

export async function findPosition(queryable: Queryable, key: PositionKey): Promise<PositionRow | undefined> {
  const [position] = await readPositions(queryable, {
    name: 'find-position',
    text: `select ${POSITION_COLUMNS} from positions p where p.account_id = $1::text and p.symbol = $2::text`,
    values: [key.accountId, key.symbol],
  });
  return position;
}

export interface PositionPage {
  readonly accountId: string;
  readonly afterSymbol?: string | undefined;
  readonly limit: number;
}

/** Lists an account's positions by symbol. */
export async function listPositions(queryable: Queryable, page: PositionPage): Promise<PositionRow[]> {
  return readPositions(queryable, {
    text: `
      select ${POSITION_COLUMNS} from positions p
      where p.account_id = $1::text and ($2::text is null or p.symbol > $2::text)
      order by p.symbol limit $3::integer`,
    values: [page.accountId, page.afterSymbol ?? null, page.limit],
  });
}

/** Lists the positions of all accounts, or of one, by account and symbol. */
export async function listAllPositions(
  queryable: Queryable,
  page: {
    readonly accountId?: string | undefined;
    readonly afterAccount?: string | undefined;
    readonly afterSymbol?: string | undefined;
    readonly limit: number;
  },
): Promise<PositionRow[]> {
  return readPositions(queryable, {
    text: `
      select ${POSITION_COLUMNS} from positions p
      where ($1::text is null or p.account_id = $1::text)
        and ($2::text is null or (p.account_id, p.symbol) > ($2::text, $3::text))
      order by p.account_id, p.symbol limit $4::integer`,
    values: [page.accountId, page.afterAccount, page.afterSymbol, page.limit],
  });
}

/** Lists an account's positions by symbol, as they were known at a time. */
export async function listPositionsAt(
  queryable: Queryable,
  at: string,
  page: PositionPage,
): Promise<PositionRow[]> {
  return readPositions(queryable, {
    text: `
      select ${POSITION_COLUMNS}
      from positions, lateral (
        select c.account_id, c.symbol, c.quantity, c.average_price, c.realised_profit, c.recorded_at as updated_at
        from position_changes c
        where c.account_id = positions.account_id and c.symbol = positions.symbol and c.recorded_at <= $4::timestamptz
        order by c.sequence desc limit 1
      ) p
      where positions.account_id = $1::text and ($2::text is null or positions.symbol > $2::text)
      order by p.symbol limit $3::integer`,
    values: [page.accountId, page.afterSymbol ?? null, page.limit, at],
  });
}

/** An execution that changed a position, and the position after it. */
export interface PositionChangeRow extends PositionText {
  /** Counts from 1 in each position. */
  readonly sequence: number;
  readonly type: 'FILL' | 'BUST' | 'CORRECT';
  readonly source: string;
  readonly executionId: string;
  readonly clientOrderId: string;
  readonly adjustment?: Pick<AdjustmentBody, 'kind' | 'reason'>;
  readonly recordedAt: string;
}

/** Lists the changes of a position, newest first. */
export async function listPositionChanges(
  queryable: Queryable,
  key: PositionKey,
  page: { readonly beforeSequence?: string; readonly limit: number },
): Promise<PositionChangeRow[]> {
  const rows = await allRows<
    Omit<PositionChangeRow, 'sequence' | 'adjustment'> & {
      readonly sequence: string;
      readonly adjustment: Pick<AdjustmentBody, 'kind' | 'reason'> | null;
    }
  >(queryable, {
    text: `
      select c.sequence::text as "sequence",
             case when a.id is not null then jsonb_build_object('kind', a.kind, 'reason', a.reason) end as "adjustment", c.event_type as "type", c.source as "source",
             c.execution_id as "executionId", c.client_order_id as "clientOrderId",
             trim_scale(c.quantity)::text as "quantity", trim_scale(c.average_price)::text as "averagePrice",
             trim_scale(c.realised_profit * ${multiplierOf('$2::text')})::text as "realisedProfit",
             ${rfc3339('c.recorded_at')} as "recordedAt"
      from position_changes c left join adjustments a on c.source = '' and a.id = c.execution_id
      where c.account_id = $1::text and c.symbol = $2::text and ($3::bigint is null or c.sequence < $3::bigint)
      order by c.sequence desc limit $4::integer`,
    values: [key.accountId, key.symbol, page.beforeSequence ?? null, page.limit],
  });
  return rows.map(({ adjustment, ...row }) => ({
    ...row,
    ...(adjustment === null ? {} : { adjustment }),
    sequence: Number(row.sequence),
  }));
}

export interface LockedPosition extends Position {
  /** The number of the last fill that the position includes. */
  readonly lastSequence: bigint;
  /** Null if the symbol has no terms. */
  readonly settled: Settled | null;
}

/**
 * Locks a position until the transaction ends and creates it if it doesn't exist. The order must be locked before:
 * every transaction takes the two locks in this sequence, which prevents deadlocks.
 */
export async function lockPosition(connection: PoolClient, key: PositionKey): Promise<LockedPosition> {
  return (await lockExistingPosition(connection, key)) ?? lockNewPosition(connection, key);
}

interface LockedText extends PositionText, Pick<LockedPosition, 'settled'> {
  readonly lastSequence: string;
}

/** The first step of `lockPosition`, which creates nothing. */
export async function lockExistingPosition(
  connection: PoolClient,
  key: PositionKey,
): Promise<LockedPosition | undefined> {
  const row = await firstRow<LockedText>(connection, {
    name: 'lock-position',
    text: `
      select quantity::text as "quantity", average_price::text as "averagePrice",
             realised_profit::text as "realisedProfit", last_sequence::text as "lastSequence", settled as "settled"
      from positions where account_id = $1::text and symbol = $2::text
      for update`,
    values: [key.accountId, key.symbol],
  });
  if (row === undefined) return undefined;
  return { ...positionOf(row), lastSequence: BigInt(row.lastSequence), settled: row.settled };
}

/** The second step. Another transaction may have created the position since the first. */
export async function lockNewPosition(connection: PoolClient, key: PositionKey): Promise<LockedPosition> {
  const creating = connection.query({
    name: 'create-position',
    text: `
      insert into positions (account_id, symbol, quantity, settled) values ($1::text, $2::text, 0, nothing_settled($2::text))
      on conflict on constraint positions_pkey do nothing`,
    values: [key.accountId, key.symbol],
  });
  const [, position] = await together([creating, lockExistingPosition(connection, key)]);
  assert(position !== undefined, 'a position exists after it was created');
  return position;
}

/** What the history of a position shows of an execution, or of an adjustment. */
type Cause = Pick<Execution, 'source' | 'executionId' | 'clientOrderId' | 'type'>;

export interface PositionChange<C extends Cause = Execution> {
  readonly execution: C;
  readonly after: Position;
}

/** Updates a position and appends to its changes. The position must be locked by this transaction. */
export async function updatePosition(
  connection: PoolClient,
  key: PositionKey,
  position: LockedPosition,
  changes: readonly PositionChange<Cause>[],
): Promise<void> {
  const current = positionText(position);
  const texts = changes.map(({ after }) => positionText(after));
  await connection.query({
    name: 'update-position',
    text: `
      with updated as (
        update positions
        set quantity = $3::numeric, average_price = $4::numeric, realised_profit = $5::numeric,
            last_sequence = $6::bigint, change_count = change_count + cardinality($7::text[]),
            settled = $14::jsonb, updated_at = clock_timestamp()
        where account_id = $1::text and symbol = $2::text
        returning account_id, symbol, change_count - cardinality($7::text[]) as before
      )
      insert into position_changes
        (account_id, symbol, sequence, source, event_type, execution_id, client_order_id, quantity, average_price,
         realised_profit)
      select updated.account_id, updated.symbol, updated.before + c.number, c.source, c.event_type, c.execution_id,
             c.client_order_id, c.quantity, c.average_price, c.realised_profit
      from updated, unnest($7::text[], $8::text[], $9::text[], $10::text[], $11::numeric[], $12::numeric[],
                           $13::numeric[]) with ordinality
        as c (source, event_type, execution_id, client_order_id, quantity, average_price, realised_profit, number)`,
    values: [
      key.accountId,
      key.symbol,
      current.quantity,
      current.averagePrice,
      current.realisedProfit,
      position.lastSequence.toString(),
      changes.map(({ execution }) => execution.source),
      changes.map(({ execution }) => execution.type),
      changes.map(({ execution }) => execution.executionId),
      changes.map(({ execution }) => execution.clientOrderId),
      texts.map(({ quantity }) => quantity),
      texts.map(({ averagePrice }) => averagePrice),
      texts.map(({ realisedProfit }) => realisedProfit),
      position.settled,
    ],
  });
}

export function positionOf(text: PositionText): Position {
  return {
    quantity: fixedPoint(text.quantity),
    averagePrice: text.averagePrice === null ? null : fixedPoint(text.averagePrice),
    realisedProfit: fixedPoint(text.realisedProfit, PRODUCT_PLACES),
  };
}

/** @param multiplier for a position that is shown, and not stored */
export function positionText(
  { quantity, averagePrice, realisedProfit }: Position,
  multiplier?: string,
): PositionText {
  return {
    quantity: fixedPointText(quantity),
    averagePrice: averagePrice === null ? null : fixedPointText(averagePrice),
    realisedProfit: profitText(realisedProfit, multiplier),
  };
}
