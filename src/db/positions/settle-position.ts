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
import { readFillPages, type FillRange } from './fill-pages';
import { lockPosition, type LockedPosition, type PositionKey } from './positions';
import { findLastCheckpoint, readSteps } from './recompute-position';
import { deferToCommit } from '../transaction';
import { postEntries } from '../money/entries';

const ALL_TIME = '-infinity';

type Cause = Pick<MoneyEntry, 'kind' | 'source' | 'reference' | 'occurredAt'>;

/** A change of a position, as far as it can move money. */
export interface SettledChange {
  readonly cause: Cause;
  /** The fills that count from now on, and the opposite of those that no longer do. */
  readonly trades: readonly Trade[];
  readonly after: Position;
}

/** A change with the money that it moves. */
export interface Payment<C extends SettledChange> {
  readonly change: C;
  readonly amounts: Amounts;
}

/** Calculates the money of new fills, which the caller posts, and what `updatePosition` has to store. */
export function settleFills<C extends SettledChange>(
  before: Settled | null,
  changes: readonly C[],
): { readonly settled: Settled | null; readonly payments: readonly Payment<C>[] } {
  if (before === null) return { settled: null, payments: [] };
  const { terms } = before;
  let settled = before;
  const payments = changes.map((change) => {
    const history = terms.settlement === 'profit' ? moneyOfProfit(terms, change.after) : settled.history;
    const { after, amounts } = settle(settled, change.trades, history);
    settled = after;
    return { change, amounts };
  });
  return { settled, payments };
}

/** Posts the money of changes of an earlier part of a locked position, after it was recomputed with all of them. */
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
  return changes.reduce((settled, { cause, trades }) => {
    const { after, amounts } = settle(settled, trades, history);
    postForPosition(connection, key, cause, amounts);
    return after;
  }, before);
}

function settle(
  before: Settled,
  trades: readonly Trade[],
  history: Settled['history'],
): { readonly after: Settled; readonly amounts: Amounts } {
  const paid = moneyOfTrades(before.terms, trades);
  return {
    after: { terms: before.terms, fills: sumOf([before.fills, paid]), history },
    amounts: sumOf([paid, history], before.history),
  };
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
  position: Position,
): Promise<Settled> {
  const all = { accountId: key.accountId, symbol: key.symbol, terms, after: 0n, at: ALL_TIME } as const;
  const fills = (await findMoneyOfFills(queryable, isPaidInFull(terms) ? [all] : [])).get(all) ?? {};
  return { terms, fills, history: await findMoneyOfHistory(queryable, key, terms, position) };
}

/** Adds up what the fills of each range have moved from its time on. */
export async function findMoneyOfFills<Range extends FillRange & { readonly terms: MoneyTerms }>(
  queryable: Queryable,
  ranges: readonly Range[],
): Promise<Map<Range, Amounts>> {
  const money = new Map<Range, Amounts>();
  for await (const { range, page } of readFillPages(queryable, ranges, 'executed_at >= s.at')) {
    const trades = page.map(({ step }) => step);
    money.set(range, sumOf([money.get(range) ?? {}, moneyOfTrades(range.terms, trades)]));
  }
  return money;
}

async function findMoneyOfHistory(
  queryable: Queryable,
  key: PositionKey,
  terms: MoneyTerms,
  position: Position,
): Promise<Amounts> {
  if (terms.settlement === 'profit') return moneyOfProfit(terms, position);
  return findMoneyOfAdjustments(queryable, key, terms, ALL_TIME);
}

interface PricedStep {
  readonly number: string;
  readonly sequence: string;
  /** Null for a split, and the rest that it leaves. */
  readonly quantity: string | null;
  readonly price: string;
}

/**
 * Some adjustments count as trades: a FEE in kind, OTHER with a price, and the rest of a SPLIT with a price. What else a
 * split changes of a spot position counts as a trade at 0, so that the base currency follows.
 */
export async function findMoneyOfAdjustments(
  queryable: Queryable,
  key: PositionKey,
  terms: MoneyTerms,
  since: string,
): Promise<Amounts> {
  if (!isPaidInFull(terms)) return {};
  const steps = await allRows<PricedStep>(queryable, {
    text: `
      select s.number::text as "number", s.position_sequence::text as "sequence", trim_scale(s.quantity)::text as "quantity",
             trim_scale(coalesce(s.price, 0))::text as "price"
      from position_adjustments s join adjustments a on a.id = s.adjustment_id
      where s.account_id = $1::text and s.symbol = $2::text and s.effective_at >= $3::timestamptz
        and (s.price is not null and a.kind in ('FEE', 'OTHER', 'SPLIT') or s.splits_base and $4::boolean)`,
    values: [key.accountId, key.symbol, since, terms.settlement === 'spot'],
  });
  const trades: Trade[] = [];
  for (const step of steps) {
    const quantity =
      step.quantity === null ? await findQuantityOf(queryable, key, step) : fixedPoint(step.quantity);
    trades.push({ quantity, price: fixedPoint(step.price) });
  }
  return moneyOfTrades(terms, trades);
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
