import type { Amendment, EffectiveTrade } from '../../domain/amendment';
import { decimal, decimalText, type Decimal } from '../../domain/decimal';
import type { Execution } from '../../domain/execution';
import type { Conversion, ProfitTerms } from '../../domain/fill-outcome';
import type { OrderKey, Side } from '../../domain/order';
import { allRows, firstRow, rfc3339, type PoolClient } from '../pool';

export interface FillIdentity {
  readonly source: string;
  readonly executionId: string;
}

/** A fill as it was first reported, and with its amendments applied. */
export interface FillRow extends OrderKey, FillIdentity {
  readonly side: Side;
  readonly quantity: Decimal;
  readonly price: Decimal;
  /** Zero if the fill is busted. */
  readonly effectiveQuantity: Decimal;
  readonly effectivePrice: Decimal;
  /** The fill's number within its position, in the order of booking. */
  readonly positionSequence: bigint;
  /** As in `FillPlace`. */
  readonly place: bigint;
}

export interface FillPlace {
  readonly sequence: bigint;
  /**
   * From which number on the fill changes the position: its own, or a lower one if the trade is from before a split and has arrived
   * after it.
   */
  readonly place: bigint;
  /** True if its symbol has changed since the order was accepted. `followRenamings` then decides the place. */
  readonly isRenamed: boolean;
  /** True if the account had a fill with this time from another source. */
  readonly mayBeCopy: boolean;
  /** False if no bust or correction has its id or leads to it, so that `findAmendments` would find nothing. */
  readonly mayBeAmended: boolean;
  /** With the conversion that is stored in its row, if any. */
  readonly terms: ProfitTerms & { readonly conversion?: Conversion };
}

/** A key for maps and sets. */
export function fillIdentityText({ source, executionId }: FillIdentity): string {
  return JSON.stringify([source, executionId]);
}

/** Groups execution ids by their source. */
export function idsBySource(fills: readonly FillIdentity[]): Map<string, string[]> {
  const ids = new Map<string, Set<string>>();
  for (const { source, executionId } of fills) {
    ids.set(source, (ids.get(source) ?? new Set()).add(executionId));
  }
  return new Map([...ids].map(([source, set]) => [source, [...set]]));
}

/**
 * True if the nearest fill of a lesser or greater source has the same account and time, as SQL. It reads one entry of the index
 * `fills_account_time`. With conditions on single columns, a plan that was made for an empty table would scan `fills_source_time`.
 */
function sharesTime(comparison: '<' | '>'): string {
  const direction = comparison === '<' ? 'desc' : 'asc';
  return `(
    select (n.account_id, n.executed_at) = (fills.account_id, fills.executed_at) from fills n
    where (n.account_id, n.executed_at, n.source) ${comparison} (fills.account_id, fills.executed_at, fills.source)
    order by n.account_id ${direction}, n.executed_at ${direction}, n.source ${direction} limit 1) is true`;
}

/** See `FillPlace.mayBeAmended`. */
const MAY_BE_AMENDED = `exists (
  select from fill_amendments a where a.source = fills.source and a.root_execution_id = fills.execution_id
  union all
  select from fill_amendments a
  where a.source = fills.source and a.event_type in ('BUST', 'CORRECT') and a.execution_id = fills.execution_id)`;

/**
 * Inserts fills of one position and numbers them from `lastSequence` + 1 in the given order. Returns the places of the new fills by
 * `fillIdentityText`. A fill that is missing there was booked before, and its dedup row has been deleted
 * since.
 */
export async function insertFills(
  connection: PoolClient,
  fills: readonly Execution[],
  lastSequence: bigint,
): Promise<Map<string, FillPlace>> {
  if (fills.length === 0) return new Map();
  const rows = await allRows<
    FillIdentity & Record<'sequence' | 'place', string> & Omit<FillPlace, 'sequence' | 'place'>
  >(connection, {
    name: 'insert-fills',
    text: `
      with present as materialized (select profit_terms(($3::text[])[1], ($5::text[])[1], true) as terms)
      insert into fills
        (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
         effective_quantity, effective_price, executed_at, position_sequence, counts_after, conversion)
      select f.source, f.execution_id, f.account_id, f.client_order_id, f.symbol, f.side, f.quantity, f.price,
             f.quantity, f.price, f.executed_at, $10::bigint + f.number,
             (select s.position_sequence from position_adjustments s
              where s.account_id = f.account_id and s.symbol = f.symbol and s.new_units is not null
                and s.effective_at > f.executed_at
              order by s.effective_at, s.number limit 1),
             (select terms -> 'conversion' from present)
      from unnest($1::text[], $2::text[], $3::text[], $4::text[], $5::text[], $6::text[], $7::numeric[],
                  $8::numeric[], $9::timestamptz[]) with ordinality
        as f (source, execution_id, account_id, client_order_id, symbol, side, quantity, price, executed_at, number)
      on conflict on constraint fills_execution_unique do nothing
      returning source as "source", execution_id as "executionId", position_sequence::text as "sequence",
                coalesce(counts_after, position_sequence)::text as "place",
                exists (select from next_renaming(account_id, client_order_id, symbol, null)) as "isRenamed",
                ${sharesTime('<')} or ${sharesTime('>')} as "mayBeCopy", ${MAY_BE_AMENDED} as "mayBeAmended",
                (select terms from present) as "terms"`,
    values: [
      fills.map((fill) => fill.source),
      fills.map((fill) => fill.executionId),
      fills.map((fill) => fill.accountId),
      fills.map((fill) => fill.clientOrderId),
      fills.map((fill) => fill.symbol),
      fills.map((fill) => fill.side),
      fills.map((fill) => fill.quantity),
      fills.map((fill) => fill.price),
      fills.map((fill) => fill.executedAt),
      lastSequence.toString(),
    ],
  });
  return new Map(
    rows.map((row) => [
      fillIdentityText(row),
      {
        sequence: BigInt(row.sequence),
        place: BigInt(row.place),
        isRenamed: row.isRenamed,
        mayBeCopy: row.mayBeCopy,
        mayBeAmended: row.mayBeAmended,
        terms: row.terms,
      },
    ]),
  );
}

/** Finds fills by their execution ids, whichever order they belong to. */
export async function findFills(
  connection: PoolClient,
  source: string,
  executionIds: readonly string[],
): Promise<FillRow[]> {
  const rows = await allRows<FillText>(connection, {
    text: `
      select source as "source", execution_id as "executionId", account_id as "accountId",
             client_order_id as "clientOrderId", side as "side", quantity::text as "quantity", price::text as "price",
             effective_quantity::text as "effectiveQuantity", effective_price::text as "effectivePrice",
             position_sequence::text as "positionSequence", coalesce(counts_after, position_sequence)::text as "place"
      from fills where source = $1::text and execution_id = any ($2::text[])`,
    values: [source, executionIds],
  });
  return rows.map((row) => ({
    ...row,
    quantity: decimal(row.quantity),
    price: decimal(row.price),
    effectiveQuantity: decimal(row.effectiveQuantity),
    effectivePrice: decimal(row.effectivePrice),
    positionSequence: BigInt(row.positionSequence),
    place: BigInt(row.place),
  }));
}

interface FillText extends OrderKey, FillIdentity {
  readonly side: Side;
  readonly quantity: string;
  readonly price: string;
  readonly effectiveQuantity: string;
  readonly effectivePrice: string;
  readonly positionSequence: string;
  readonly place: string;
}

export async function updateEffectiveTrade(
  connection: PoolClient,
  fill: FillIdentity,
  trade: EffectiveTrade,
): Promise<void> {
  await connection.query({
    text: `
      update fills set effective_quantity = $3::numeric, effective_price = $4::numeric, amended_by = $5::text
      where source = $1::text and execution_id = $2::text`,
    values: [
      fill.source,
      fill.executionId,
      decimalText(trade.quantity),
      decimalText(trade.price),
      trade.amendedBy,
    ],
  });
}

/**
 * Inserts busts and corrections, and returns the group of each one. An amendment that is missing there was inserted before, and
 * its dedup row has been deleted since.
 */
export async function insertAmendments(
  connection: PoolClient,
  amendments: readonly Execution[],
): Promise<Map<Execution, FillIdentity>> {
  const groups = new Map<Execution, FillIdentity>();
  for (const amendment of amendments) {
    const executionId = await insertAmendment(connection, amendment);
    if (executionId !== undefined) groups.set(amendment, { source: amendment.source, executionId });
  }
  return groups;
}

/**
 * Inserts one amendment into the group of the execution that it refers to. A group has the name of a fill, and contains at least
 * all amendments that lead to this fill; `amendmentsByFill` decides which do. Amendments that arrived earlier and refer to this
 * one join its group.
 * @returns undefined if the amendment exists already
 */
async function insertAmendment(connection: PoolClient, execution: Execution): Promise<string | undefined> {
  const row = await firstRow<{ group: string }>(connection, {
    text: `
      with own_fills as (
        select execution_id from fills
        where source = $1::text and execution_id in ($2::text, $4::text)
          and account_id = $5::text and client_order_id = $6::text
      ), root as (
        select coalesce(
          (select execution_id from own_fills where execution_id = $4::text),
          (select root_execution_id from fill_amendments
           where source = $1::text and event_type in ('BUST', 'CORRECT') and execution_id = $4::text
             and account_id = $5::text and client_order_id = $6::text
           order by event_type desc limit 1),
          $4::text) as id
      ), inserted as (
        insert into fill_amendments
          (source, execution_id, event_type, ref_execution_id, root_execution_id, account_id, client_order_id,
           quantity, price, executed_at)
        select $1::text, $2::text, $3::text, $4::text, root.id, $5::text, $6::text, $7::numeric, $8::numeric,
               $9::timestamptz
        from root
        on conflict on constraint fill_amendments_pkey do nothing
        returning root_execution_id
      ), moved as (
        update fill_amendments set root_execution_id = inserted.root_execution_id from inserted
        where source = $1::text and fill_amendments.root_execution_id = $2::text
          and account_id = $5::text and client_order_id = $6::text
          and not exists (select from own_fills where own_fills.execution_id = $2::text)
      )
      select root_execution_id as "group" from inserted`,
    values: [
      execution.source,
      execution.executionId,
      execution.type,
      execution.refExecutionId,
      execution.accountId,
      execution.clientOrderId,
      execution.quantity ?? null,
      execution.price ?? null,
      execution.executedAt,
    ],
  });
  return row?.group;
}

/** Finds out which of these execution ids belong to amendments, and to which orders. */
export async function findAmendedOrders(
  connection: PoolClient,
  source: string,
  executionIds: readonly string[],
): Promise<(OrderKey & { readonly executionId: string })[]> {
  return allRows(connection, {
    text: `
      select execution_id as "executionId", account_id as "accountId", client_order_id as "clientOrderId"
      from fill_amendments
      where source = $1::text and event_type in ('BUST', 'CORRECT') and execution_id = any ($2::text[])`,
    values: [source, executionIds],
  });
}

/** Finds all busts and corrections of an order, each with its group. */
export async function findOrderAmendments(
  connection: PoolClient,
  { accountId, clientOrderId, symbol, side }: OrderKey & Pick<Execution, 'symbol' | 'side'>,
): Promise<Map<Execution, FillIdentity>> {
  const rows = await allRows<AmendmentText & { readonly source: string; readonly group: string }>(
    connection,
    {
      text: `
      select source as "source", root_execution_id as "group", ${AMENDMENT_COLUMNS}
      from fill_amendments where account_id = $1::text and client_order_id = $2::text`,
      values: [accountId, clientOrderId],
    },
  );
  return new Map(
    rows.map(({ group, quantity, price, ...row }) => [
      { ...row, accountId, clientOrderId, symbol, side },
      { source: row.source, executionId: group },
    ]),
  );
}

/**
 * Finds the amendments within one order that may change one of these fills, or that refer to an amendment with the id of one of
 * them. Such a reference means the fill as soon as it has arrived, so another fill may lose an amendment: all that may change
 * that one are returned, too.
 */
export async function findAmendments(
  connection: PoolClient,
  order: OrderKey,
  source: string,
  executionIds: readonly string[],
): Promise<Amendment[]> {
  const rows = await allRows<AmendmentText>(connection, {
    name: 'find-amendments',
    text: `
      with recursive groups (id) as (
        select unnest($2::text[])
        union
        select next.id from groups, lateral (
          select unnest(array[root_execution_id, ref_execution_id]) as id from fill_amendments
          where source = $1::text and root_execution_id = groups.id
            and account_id = $3::text and client_order_id = $4::text
          union all
          select root_execution_id from fill_amendments
          where source = $1::text and event_type in ('BUST', 'CORRECT') and execution_id = groups.id
            and account_id = $3::text and client_order_id = $4::text
        ) next
      )
      select ${AMENDMENT_COLUMNS}
      from groups join fill_amendments on source = $1::text and root_execution_id = groups.id
      where account_id = $3::text and client_order_id = $4::text`,
    values: [source, executionIds, order.accountId, order.clientOrderId],
  });
  return rows.map(({ quantity, price, ...row }) => ({
    ...row,
    ...(quantity === null || price === null ? {} : { quantity: decimal(quantity), price: decimal(price) }),
  }));
}

const AMENDMENT_COLUMNS = `
  execution_id as "executionId", ref_execution_id as "refExecutionId", event_type as "type", quantity::text as "quantity",
  price::text as "price", ${rfc3339('executed_at')} as "executedAt"`;

interface AmendmentText extends Omit<Amendment, 'quantity' | 'price'> {
  readonly quantity: string | null;
  readonly price: string | null;
}
