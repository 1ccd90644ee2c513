import type { Pool } from '../../src/db/pool';
import { openAccounts } from './valuation';

const EVIDENCE = JSON.stringify({
  clientOrderId: 'o1000',
  symbol: 'GBPUSD',
  side: 'buy',
  quantity: '1',
  currency: 'USD',
  equity: '400',
  initialMargin: '1000',
  maintenanceMargin: '500',
  prices: { GBPUSD: '1.25' },
});

/**
 * Adds margin accounts with five positions, a name, a key and two audit entries each, and a night. Judging them would take minutes, so
 * their levels are made up: one in fifty is in a margin call. One in ten has traded in the last 30 days, none of which is closed.
 * One in ten is halted. The order o1000 of `growOrders` becomes a close-out.
 */
export async function addClients(pool: Pool, count: number): Promise<void> {
  await openAccounts(pool, count);
  const clients = `(select 'account-' || n as id, n, now() - n * interval '1 minute' as at from generate_series(1, ${count}) n) clients`;
  await pool.query(`
    set local session_replication_role = replica;
    truncate margin_marks, margin_levels;
    insert into margin_levels (account_id, level, is_unknown, is_negative, cover)
    select id, case n % 50 when 0 then 'MARGIN_CALL' else 'OK' end, false, n % 1000 = 1, 1.5 + n % 50 from ${clients};
    insert into fills (source, execution_id, account_id, client_order_id, symbol, side, quantity, price,
                       effective_quantity, effective_price, executed_at, booked_at, position_sequence)
    select 'TEST', id, id, 'last', 'EURUSD', 'buy', 1, 1.1, 1, 1.1, traded_at, traded_at, 1
    from ${clients}, lateral (select now() - (1 + n % 300) * interval '1 day' as traded_at) last;
    update trading_rules set state = 'HALTED', state_reason = 'a former client' where account_id like 'account-%7';
    insert into display_names select id, 'Client ' || n from ${clients};
    insert into api_keys (key_id, account_id, key_hash) select left(md5(id), 16), id, sha256(id::bytea) from ${clients};
    insert into audit_log (action, subject, reason, done_by, done_at, input, is_published)
    select action, id, 'a benchmark', 'bench', at, '{}', true from ${clients}, unnest('{create API key,change trading rule}'::text[]) action;
    delete from order_events where account_id = 'a0' and client_order_id = 'o1000';
    update orders set closes_out = true where account_id = 'a0' and client_order_id = 'o1000';
    insert into audit_log (action, subject, reason, done_by, input, new_value) values ('close out', 'a0 o1000', 'a benchmark', 'bench', '{}', '${EVIDENCE}');
    insert into nights values (current_date - 1, current_date);
    insert into night_totals select current_date - n, 'USD', 1000 + n, 10, 0 from generate_series(1, 30) n`);
  await pool.query('vacuum analyze');
}
