import type { AccountSnapshot } from '../../contracts/account-snapshot';
import { assert } from '../../domain/assert';
import { decimal, ZERO } from '../../domain/decimal';
import { roundPayable } from '../../domain/payments';
import { planByKey } from '../../platform/postgres-pool';
import { findFunds, listBalances } from '../money/balances';
import { findStop } from '../money/payment-checks';
import { currencyOf, multiplierOf } from '../money/terms';
import { withExits } from '../order-groups/position-exits';
import { allRows, firstRow, rfc3339, type Pool, type Queryable } from '../pool';
import { inTransaction } from '../transaction';
import { readMargin } from './accounts';

/** More than there are currencies. */
const MAX_BALANCES = 10_000;

/** Reads an account from one snapshot of the database, so that its figures add up. */
export function findAccountSnapshot(pool: Pool, accountId: string): Promise<AccountSnapshot> {
  return inTransaction(pool, async (connection) => {
    await connection.query('set transaction isolation level repeatable read, read only; set local jit = off');
    // With a generic plan, this list would read the balances of all accounts.
    const listed = await listBalances(connection, { accountId, limit: MAX_BALANCES });
    await connection.query(planByKey('local'));
    const { sequences, ...outline } = await findOutline(connection, accountId);
    // A price can expire between two statements. In this order, a known equity has the prices of its positions.
    const valued = await listValuedPositions(connection, accountId);
    const { accountId: _, obstacle, ...margin } = await readMargin(connection, accountId);
    const isStopped = (await findStop(connection, accountId)) !== undefined;
    const balances: AccountSnapshot['balances'] = [];
    for (const balance of listed) {
      const mayPay = !isStopped && decimal(balance.available).gt(ZERO);
      const payable = mayPay ? await findPayable(connection, accountId, balance.currency) : '0';
      balances.push({ ...balance, payable, lastSequence: sequences[balance.currency] ?? 0 });
    }
    const positions = await withExits(connection, valued, () => accountId);
    return { accountId, ...outline, margin, balances, positions };
  });
}

interface Outline extends Pick<AccountSnapshot, 'plan' | 'closedAt' | 'lastMoneyEvent'> {
  /** The latest entry of each currency. */
  readonly sequences: Readonly<Record<string, number>>;
}

async function findOutline(queryable: Queryable, accountId: string): Promise<Outline> {
  const row = await firstRow<Outline>(queryable, {
    // Unlike an equality, the range keeps PostgreSQL from searching the numbers of all accounts backwards.
    text: `
      select r.plan as "plan", ${rfc3339('r.closed_at')} as "closedAt",
             to_json(coalesce((
               select number from money_entries where account_id between $1::text and $1::text and number > 0
               order by account_id desc, number desc limit 1), 0)) as "lastMoneyEvent",
             (select coalesce(json_object_agg(currency, entry_count), '{}') from balances where account_id = $1::text) as "sequences"
      from (select) always left join trading_rules r on r.account_id = $1::text and r.symbol = ''`,
    values: [accountId],
  });
  assert(row !== undefined, 'an account without a rule has a row, too');
  return row;
}

function listValuedPositions(queryable: Queryable, accountId: string): Promise<AccountSnapshot['positions']> {
  return allRows(queryable, {
    name: 'list-valued-positions',
    text: `
      with v as materialized (select symbol, price, profit from valued_positions($1::text, false, 'price', null, null))
      select p.symbol as "symbol", trim_scale(p.quantity)::text as "quantity", trim_scale(p.average_price)::text as "averagePrice",
             trim_scale(${multiplierOf('p.symbol')})::text as "multiplier", ${currencyOf('p.symbol')} as "currency",
             (select settlement from instrument_terms t where t.symbol = p.symbol) as "settlement",
             trim_scale(v.price)::text as "price", trim_scale(nullif(v.profit, 'NaN'))::text as "unrealisedProfit"
      from positions p left join v on v.symbol = p.symbol
      where p.account_id = $1::text and p.quantity <> 0 order by p.symbol`,
    values: [accountId],
  });
}

async function findPayable(queryable: Queryable, accountId: string, currency: string): Promise<string> {
  const payable = roundPayable(await findFunds(queryable, accountId, currency), currency);
  return decimal(payable).gt(ZERO) ? payable : '0';
}
