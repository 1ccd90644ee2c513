// runs: system
import { randomBytes } from 'node:crypto';
import { migrate } from '../../src/db/migrations';
import { allRows } from '../../src/db/pool';
import { REASONS, sentenceOf, type FixedReason, type Reason } from '../../src/domain/attention';
import { OPERATOR_END } from '../../src/domain/execution';
import { silentLogger } from '../../src/platform/logger';
import { createReleasedDatabase, isOfOuterRelease, STORED_RECORDS } from './stored';
import { testStoredData } from './stored-data';

testStoredData(STORED_RECORDS.filter((release) => !isOfOuterRelease(release)));

test('orders, groups and checks keep every reason as a code, and an end by an operator is marked', async () => {
  const database = await createReleasedDatabase('0.9.0', 'plain');
  const { pool } = database;
  const neverSentences = ['impossible_price', 'exit_unmoved'];
  const codes = Object.keys(REASONS).filter((code) => !neverSentences.includes(code)) as FixedReason[];
  const misdated = 'a fill is dated far in the future, so no report has it yet';
  const stored = codes.map((code) => (code === 'misdated' ? misdated : REASONS[code]));
  const [surprise, other] = ['FILL a:b c arrived when the order was EXPIRED', 'a "sentence": {unknown}'];
  const end = { at: '2026-01-02T03:04:05Z', reason: OPERATOR_END.reason };
  const resting = `account_id = 'acme' and client_order_id = 'resting'`;
  try {
    await pool.query(
      `update orders set attention = $1, further_attention = $2, venue_reports = $3 where ${resting}`,
      [other, [...stored, surprise], { ends: { CANCELLED: end } }],
    );
    await pool.query(
      `update order_groups set progress = jsonb_set(progress, '{state,interruption}', $1) || jsonb_build_object('attention', $2::jsonb)`,
      [JSON.stringify(REASONS.group_outdated), JSON.stringify([REASONS.group_outdated, REASONS.overclosed])],
    );
    await pool.query(
      `insert into order_checks (order_id, venue, sent_at, is_urgent, difference) select id, 'main', now(), false, $1 from orders where ${resting}
       on conflict (order_id) do update set difference = $1`,
      [{ reason: REASONS.check_unknown }],
    );
    await migrate({ connectionString: database.url }, silentLogger());
    const [order] = await allRows<{ reasons: Reason[] }>(pool, {
      text: `select reasons, venue_reports, difference from orders join order_checks on order_id = id where ${resting}`,
    });
    expect(order).toEqual({
      reasons: [`text:${other}`, ...codes, 'surprise:EXPIRED:FILL:a:b c'],
      venue_reports: { ends: { CANCELLED: { ...end, isByOperator: true } } },
      difference: { reason: 'check_unknown' },
    });
    expect(order!.reasons.map(sentenceOf)).toEqual([other, ...codes.map(sentenceOf), surprise]);
    const groups = await allRows(pool, {
      text: `select distinct progress -> 'attention' as reasons, progress #>> '{state,interruption}' as interruption from order_groups`,
    });
    expect(groups).toEqual([{ reasons: ['group_outdated', 'overclosed'], interruption: 'group_outdated' }]);
  } finally {
    await database.drop();
  }
});

test("a live group's count of requests for a total goes to its order", async () => {
  const database = await createReleasedDatabase('0.9.0', 'plain');
  const { pool } = database;
  try {
    const [asked] = await allRows(pool, {
      text: `
        update order_groups g
        set progress = jsonb_set(progress, '{state,questions}', jsonb_build_object(o.client_order_id, '{"atMs": 0, "tries": 4}'::jsonb))
        from (select account_id, group_id, client_order_id from orders join order_groups using (account_id, group_id) where order_groups.status = 'OPEN' limit 1) o
        where (g.account_id, g.group_id) = (o.account_id, o.group_id) returning o.client_order_id, 4 as total_requests`,
    });
    await migrate({ connectionString: database.url }, silentLogger());
    const text = 'select client_order_id, total_requests from orders where total_requests > 0';
    expect(await allRows(pool, { text })).toEqual([asked]);
    expect(asked).toBeDefined();
  } finally {
    await database.drop();
  }
});

test('the service role of 0.3.0 can use every table as soon as the migration has committed', async () => {
  const database = await createReleasedDatabase('0.3.0', 'plain');
  const role = `role_${randomBytes(6).toString('hex')}`;
  try {
    await database.pool.query(
      `create role ${role}; grant select, insert, update on all tables in schema public to ${role}`,
    );
    await migrate({ connectionString: database.url }, silentLogger());
    const missing = await allRows(database.pool, {
      text: `select tablename, privilege from pg_tables, unnest(array['select', 'insert', 'update']) privilege
             where schemaname = 'public' and not has_any_column_privilege($1, format('%I.%I', schemaname, tablename), privilege)
             order by tablename`,
      values: [role],
    });
    const insertOnly = [
      'charges',
      'movements',
      'nights',
      'plan_conversions',
      'plan_members',
      'plan_write_offs',
      'transfers',
    ];
    expect(missing).toEqual(insertOnly.map((tablename) => ({ tablename, privilege: 'update' })));
  } finally {
    await database.pool.query(`drop owned by ${role}; drop role ${role}`);
    await database.drop();
  }
});
