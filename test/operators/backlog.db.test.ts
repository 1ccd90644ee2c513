import {
  countOpenParked,
  countOpenQuarantine,
  estimateDedupRows,
  MAX_COUNTED,
  oldestProcessedEventAge,
} from '../../src/db/operators/backlog';
import { createDatabaseWithPastDays } from '../retention/dedup-layouts';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

let database: TestDatabase;

beforeEach(async () => {
  database = await createTestDatabase();
});

afterEach(async () => {
  await database.drop();
});

/** Inserts dedup rows that are 1 to `count` hours old. */
async function processed({ pool }: TestDatabase, count: number): Promise<void> {
  await pool.query(
    `insert into processed_events (source, event_type, event_id, content_hash, event_time, processed_at)
     select 'SIM', 'FILL', n::text, sha256(n::text::bytea), now() - n * interval '1 hour', now() - n * interval '1 hour'
     from generate_series(1, $1::integer) as n`,
    [count],
  );
}

async function quarantined(reason: string, ages: readonly number[]): Promise<void> {
  await database.pool.query(
    `insert into quarantined_events (reason, detail, content_hash, payload, quarantined_at)
     select $1, 'odd', sha256(($1 || age)::bytea), '{', now() - age * interval '1 second'
     from unnest($2::float8[]) as age`,
    [reason, ages],
  );
}

async function parked(ages: readonly number[]): Promise<void> {
  await database.pool.query(
    `insert into parked_executions
       (source, event_type, execution_id, account_id, client_order_id, content_hash, execution, parked_at)
     select 'SIM', 'FILL', age::text, 'acme', 'order-1', sha256(age::text::bytea), '{}', now() - age * interval '1 second'
     from unnest($1::float8[]) as age`,
    [ages],
  );
}

/** Assigns a decision to all rows that are older than this. */
async function decideAbout(table: string, column: string, seconds: number): Promise<void> {
  await database.pool.query(
    `with decision as (
       insert into operator_decisions (decision, reason, decided_by, outcome)
       values ('discard', 'a test', 'test', 'discarded') returning id)
     update ${table} set decision_id = decision.id from decision
     where ${column} < now() - $1::float8 * interval '1 second'`,
    [seconds],
  );
}

async function planOf(text: string, { pool } = database): Promise<string> {
  const { rows } = await pool.query<{ 'QUERY PLAN': string }>(`explain ${text}`);
  return rows.map((row) => row['QUERY PLAN']).join('\n');
}

describe('the dedup table', () => {
  test('has no age if it is empty', async () => {
    expect(await oldestProcessedEventAge(database.pool)).toBeNull();
    expect(await estimateDedupRows(database.pool)).toEqual(
      new Map([
        ['processed_events', 0],
        ['idempotency_keys', 0],
      ]),
    );
  });

  test('is as old as its oldest row', async () => {
    await processed(database, 100);
    expect(Math.abs((await oldestProcessedEventAge(database.pool))! - 360_000)).toBeLessThan(60);
  });

  test('is measured with the statistics and the index', async () => {
    await processed(database, 5_000);
    await database.pool.query('vacuum analyze processed_events');
    expect((await estimateDedupRows(database.pool)).get('processed_events')).toBe(5_000);
    const plan = await planOf('select min(processed_at) from processed_events');
    expect(plan).toMatch(/Index Only Scan using processed_events_processed_at/);
  });

  test('is measured across all partitions, each counted once', async () => {
    const partitioned = await createDatabaseWithPastDays(-2, -1);
    try {
      await processed(partitioned, 3_000);
      await partitioned.pool.query('vacuum analyze processed_events');
      // PostgreSQL also stores the sum for the parent table.
      expect((await estimateDedupRows(partitioned.pool)).get('processed_events')).toBe(3_000);
      expect(Math.abs((await oldestProcessedEventAge(partitioned.pool))! - 3_000 * 3_600)).toBeLessThan(60);
      const plan = await planOf('select min(processed_at) from processed_events', partitioned);
      expect(plan).not.toContain('Seq Scan');
    } finally {
      await partitioned.drop();
    }
  });
});

describe('the quarantine', () => {
  test('is counted by reason, and is as old as its oldest execution without a decision', async () => {
    await quarantined('malformed', [10, 20, 5_000]);
    await quarantined('conflict', [30]);
    await decideAbout('quarantined_events', 'quarantined_at', 4_000);
    const { countByReason, oldestAgeSeconds } = await countOpenQuarantine(database.pool);
    expect(Object.fromEntries(countByReason)).toEqual({ malformed: 2, conflict: 1 });
    expect(Math.abs(oldestAgeSeconds! - 30)).toBeLessThan(20);
  });

  test('is counted up to a limit', async () => {
    await quarantined(
      'malformed',
      Array.from({ length: MAX_COUNTED + 5 }, (_, n) => n),
    );
    const { countByReason } = await countOpenQuarantine(database.pool);
    expect(countByReason.get('malformed')).toBe(MAX_COUNTED);
  });

  test('has no age if it is empty', async () => {
    expect(await countOpenQuarantine(database.pool)).toEqual({
      countByReason: new Map(),
      oldestAgeSeconds: null,
    });
  });
});

describe('the parked executions', () => {
  test('are counted, and are as old as the oldest one without a decision', async () => {
    await parked([10, 60, 5_000]);
    await decideAbout('parked_executions', 'parked_at', 4_000);
    const { count, oldestAgeSeconds } = await countOpenParked(database.pool);
    expect(count).toBe(2);
    expect(Math.abs(oldestAgeSeconds! - 60)).toBeLessThan(20);
  });

  test('have no age if there are none', async () => {
    expect(await countOpenParked(database.pool)).toEqual({ count: 0, oldestAgeSeconds: null });
  });
});
