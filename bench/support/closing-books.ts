import type { Pool } from '../../src/db/pool';
import { openMarginMarket } from './valuation';

/**
 * Opens margin accounts with a deposit, and with positions in EURUSD and USDJPY from the first of three days. Every second account
 * buys more on the second day, and every fifth on the third.
 * @param startsMs the starts of these days
 */
export async function openTradedAccounts(
  pool: Pool,
  count: number,
  startsMs: readonly number[],
): Promise<void> {
  await openMarginMarket(pool);
  const [first, second, third] = startsMs.map((ms) => `'${new Date(ms).toISOString()}'::timestamptz`);
  await pool.query(`
    set local session_replication_role = replica;
    create temporary table clients on commit drop as select 'account-' || n as account_id, n from generate_series(1, ${count}) n;
    create temporary table trades on commit drop as
      select account_id, symbol, account_id || '-' || symbol || '-' || number as id, 1000 * (1 + n % 9) as quantity,
             round(price * (1 + n % 11 / 997.0), 3) as price, at,
             row_number() over (partition by account_id, symbol order by at) as sequence
      from clients, margin_prices, (values (1, ${first}, 1), (2, ${second}, 2), (3, ${third}, 5)) days (number, at, every)
      where symbol = 'EURUSD' and n % every = 0 or symbol = 'USDJPY' and number = 1;
    insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity, time_in_force, status,
                        cumulative_quantity, cumulative_cost, accepted_at, updated_at)
    select account_id, id, sha256(''), symbol, 'buy', 'market', quantity, 'gtc', 'FILLED', quantity, quantity * price, at, at from trades;
    insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price, effective_quantity,
                       effective_price, executed_at, position_sequence)
    select 'earlier', id, account_id, id, symbol, 'buy', quantity, price, quantity, price, at, sequence from trades;
    insert into positions (account_id, symbol, quantity, average_price, last_sequence, change_count, settled)
    select account_id, symbol, quantity, price, count, count,
           jsonb_build_object('terms', money_terms(t), 'fills', '{}'::jsonb, 'history', '{}'::jsonb)
    from (select account_id, symbol, sum(quantity) as quantity, min(price) as price, count(*) from trades group by 1, 2) p
    join instrument_terms t using (symbol);
    insert into position_changes (account_id, symbol, sequence, source, event_type, execution_id, client_order_id, quantity,
                                  average_price, realised_profit)
    select account_id, symbol, sequence, 'earlier', 'FILL', id, id, quantity * sequence, price, 0 from trades;
    insert into balances (account_id, currency, balance, fees, income, entry_count, updated_at)
    select account_id, 'USD', 100000, 0, 0, 1, ${first} from clients;
    insert into money_entries (account_id, currency, sequence, amount, balance, kind, reference, occurred_at, recorded_at, number)
    select account_id, 'USD', 1, 100000, 100000, 'DEPOSIT', 'first', ${first}, ${first}, null from clients;
    insert into trading_rules (account_id, margin_currency, reason, changed_by)
    select account_id, 'USD', 'a benchmark', 'bench' from clients;
    insert into plan_conversions (plan, set_at, currency, fee_percent, decimals) values ('retail', 'epoch', 'USD', 0.5, 2);
    insert into plan_members (account_id, joined_at, plan) select account_id, 'epoch', 'retail' from clients`);
  await pool.query('analyze');
}
