import { fixedPoint } from '../../domain/decimal';
import type { MoneyEntry } from '../../domain/money';
import type { Position, Trade } from '../../domain/position';
import { applyStep, BEFORE_FIRST_FILL } from '../../domain/position-steps';
import {
  isPaidInFull,
  moneyOfProfit,
  moneyOfTrades,
  sumOf,
  type Amounts,
  type MoneyTerms,
  type Settled,
} from '../../domain/settlement';
import { allRows, type PoolClient, type Queryable } from '../pool';
import { lockPosition, type LockedPosition, type PositionKey } from './positions';
import { findLastCheckpoint, readSteps } from './recompute-position';
import { deferToCommit } from '../transaction';
import { postEntries } from '../money/entries';

/** Maximum fills in memory at a time. */
const PAGE_FILLS = 10_000n;

type Cause = Pick<MoneyEntry, 'kind' | 'source' | 'reference' | 'occurredAt'>;

/** A change of a position, as far as it can move money. */
export interface SettledChange {
  readonly cause: Cause;
  /** The fills that count from now on, and the opposite of those that no longer do. */
  readonly trades: readonly Trade[];
  readonly after: Position;
}

/** Posts the money of new fills of a locked position. Returns what `updatePosition` has to store. */
export function settleFills(
  connection: PoolClient,
  key: PositionKey,
  before: Settled | null,
  changes: readonly SettledChange[],
): Settled | null {
  if (before === null) return null;
  const { terms } = before;
  return changes.reduce((settled, change) => {
    const history = terms.settlement === 'profit' ? moneyOfProfit(terms, change.after) : settled.history;
    return settle(connection, key, settled, { ...change, history });
  }, before);
}

/** The same for changes of an earlier part of the position, after it was recomputed with all of them. */
export async function settleCorrections(
  connection: PoolClient,
  key: PositionKey,
  { settled: known }: LockedPosition,
  changes: readonly SettledChange[],
): Promise<Settled | null> {
  const last = changes.at(-1);
  if (known === null || last === undefined) return known;
  // Through a renaming, this transaction may have changed the position since it was locked.
  const before = (await lockPosition(connection, key)).settled ?? known;
  const history = await findMoneyOfHistory(connection, key, before.terms, last.after);
  return changes.reduce(
    (settled, change) => settle(connection, key, settled, { ...change, history }),
    before,
  );
}

function settle(
  connection: PoolClient,
  key: PositionKey,
  before: Settled,
  { cause, trades, history }: SettledChange & Pick<Settled, 'history'>,
): Settled {
  const paid = moneyOfTrades(before.terms, trades);
  postForPosition(connection, key, cause, sumOf([paid, history], before.history));
  return { terms: before.terms, fills: sumOf([before.fills, paid]), history };
}

/** Posts right before the commit, because positions share balances and a transaction may lock further ones. */
export function postForPosition(
  connection: PoolClient,
  { accountId, symbol }: PositionKey,
  cause: Cause,
  amounts: Amounts,
): void {
  for (const [currency, amount] of Object.entries(amounts)) {
    deferToCommit(connection, postEntries, { accountId, symbol, currency, amount, ...cause });
  }
}

/** Calculates from all fills and adjustments of a position what should have been posted for it. */
export async function recomputeSettled(
  queryable: Queryable,
  key: PositionKey,
  terms: MoneyTerms,
  position: Position & { readonly lastSequence: bigint },
): Promise<Settled> {
  let fills: Amounts = {};
  for (let after = 0n; isPaidInFull(terms) && after < position.lastSequence; after += PAGE_FILLS) {
    fills = sumOf([fills, moneyOfTrades(terms, await findFillPage(queryable, key, after))]);
  }
  return { terms, fills, history: await findMoneyOfHistory(queryable, key, terms, position) };
}

async function findFillPage(queryable: Queryable, key: PositionKey, after: bigint): Promise<Trade[]> {
  const rows = await allRows<Record<keyof Trade, string>>(queryable, {
    text: `
      select trim_scale(case side when 'sell' then -effective_quantity else effective_quantity end)::text as "quantity",
             trim_scale(effective_price)::text as "price"
      from fills
      where account_id = $1::text and symbol = $2::text and position_sequence > $3::bigint and position_sequence <= $4::bigint`,
    values: [key.accountId, key.symbol, String(after), String(after + PAGE_FILLS)],
  });
  return rows.map(({ quantity, price }) => ({ quantity: fixedPoint(quantity), price: fixedPoint(price) }));
}

async function findMoneyOfHistory(
  queryable: Queryable,
  key: PositionKey,
  terms: MoneyTerms,
  position: Position,
): Promise<Amounts> {
  if (terms.settlement === 'profit') return moneyOfProfit(terms, position);
  return isPaidInFull(terms) ? moneyOfTrades(terms, await findAdjustedTrades(queryable, key)) : {};
}

interface PricedStep {
  readonly number: string;
  readonly sequence: string;
  /** Null for the rest that a split leaves. */
  readonly quantity: string | null;
  readonly price: string;
}

/** Finds the adjustments that count as trades: a FEE in kind, OTHER with a price, and the rest of a SPLIT with a price. */
async function findAdjustedTrades(queryable: Queryable, key: PositionKey): Promise<Trade[]> {
  const steps = await allRows<PricedStep>(queryable, {
    text: `
      select s.number::text as "number", s.position_sequence::text as "sequence", trim_scale(s.quantity)::text as "quantity",
             trim_scale(s.price)::text as "price"
      from position_adjustments s join adjustments a on a.id = s.adjustment_id
      where s.account_id = $1::text and s.symbol = $2::text and s.price is not null and a.kind in ('FEE', 'OTHER', 'SPLIT')`,
    values: [key.accountId, key.symbol],
  });
  const trades: Trade[] = [];
  for (const step of steps) {
    const quantity =
      step.quantity === null ? await findQuantityOf(queryable, key, step) : fixedPoint(step.quantity);
    trades.push({ quantity, price: fixedPoint(step.price) });
  }
  return trades;
}

/** Finds what a step adds to the position. */
async function findQuantityOf(
  queryable: Queryable,
  key: PositionKey,
  { number, sequence }: PricedStep,
): Promise<bigint> {
  const end = BigInt(sequence);
  const start = (await findLastCheckpoint(queryable, key, end)) ?? BEFORE_FIRST_FILL;
  let { position } = start;
  for await (const { steps } of readSteps(queryable, key, { after: start.sequence, end })) {
    for (const step of steps) {
      const after = applyStep(position, step);
      if ('adjustment' in step && step.number === number) return after.quantity - position.quantity;
      position = after;
    }
  }
  throw new Error(`step ${number} is not in the position ${key.symbol} of ${key.accountId}`);
}
