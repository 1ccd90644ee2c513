import * as fc from 'fast-check';
import type { TradingRule, TradingRuleChange } from '../../src/contracts/trading';
import { listMarginWarnings } from '../../src/db/margin/accounts';
import { countNegativeBalances } from '../../src/db/money/balances';
import { createPool } from '../../src/db/pool';
import { changeTradingRule, findLastRuleChange, listTradingRules } from '../../src/db/trading/trading-rules';
import { findRivals } from '../../src/domain/rule-precedence';
import { TRADING_STATES } from '../../src/domain/trading-rules';
import { silentLogger } from '../../src/platform/logger';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';

let api: HttpApi;
let observer: HttpClient;
beforeAll(async () => {
  api = await startHttpApi();
  observer = await api.client('desk', 'observer');
});
beforeEach(() => api.pool.query('delete from trading_rules'));
afterAll(() => api.stop());

const set = (change: Partial<TradingRuleChange>, pool = api.pool) =>
  changeTradingRule(pool, { reason: 'a test', ...change }, 'ann');
const scopeOf = ({ accountId, symbol }: Pick<TradingRule, 'accountId' | 'symbol'>) =>
  `${accountId ?? '*'}/${symbol ?? '*'}`;
const list = async (query: string) => (await observer.get(`/v1/operator/trading-rules?${query}`)).json;
const scopesIn = (answer: Record<string, unknown>) =>
  (answer['rules'] as TradingRule[]).map(scopeOf).join(' ');

// It comes first, because the connections of other tests report what they have read later.
test('neither a halt, nor a limit, nor what is polled reads the rules of margin accounts', async () => {
  const rules = 3_000;
  const pool = createPool(
    {
      connectionString: api.pool.options.connectionString!,
      size: 1,
      statementTimeoutMs: 60_000,
      connectTimeoutMs: 60_000,
      applicationName: 'many rules',
    },
    silentLogger(),
  );
  const countRead = async (): Promise<number> => {
    await pool.query('select pg_stat_force_next_flush()');
    const { rows } = await pool.query<{ read: string }>(`
      select seq_tup_read + (select sum(idx_tup_read) from pg_stat_user_indexes i where i.relid = t.relid) as read
      from pg_stat_user_tables t where relname = 'trading_rules'`);
    return Number(rows[0]?.read);
  };
  try {
    await pool.query(`
      insert into trading_rules (account_id, margin_currency, close_out, reason, changed_by)
      select 'a' || n, 'USD', true, 'a test', 'ann' from generate_series(1, ${rules}) n;
      analyze trading_rules`);
    const before = await countRead();
    for (const scope of [{}, { symbol: 'ES' }, { accountId: 'a7' }]) {
      await set({ ...scope, state: 'HALTED' }, pool);
      await set({ ...scope, state: 'ACTIVE', maxPosition: '5' }, pool);
    }
    for (const filter of [
      { only: 'states' },
      { only: 'exceptions' },
      { only: 'own' },
      { accountIds: ['a7'] },
      { after: ['a7', ''], limit: 200 },
    ] as const)
      await listTradingRules(pool, filter);
    for (const poll of [findLastRuleChange, countNegativeBalances, listMarginWarnings]) await poll(pool);
    expect((await countRead()) - before).toBeLessThan(rules / 2);
  } finally {
    await pool.end();
  }
});

describe('the list of rules', () => {
  beforeEach(() =>
    api.pool.query(`
      insert into trading_rules (account_id, symbol, state, exceptions, reason, changed_by)
      select *, 'a test', 'ann' from (values
        ('', '', 'ACTIVE', '{}'::text[]), ('', 'ES', 'HALTED', '{}'), ('a', '', 'ACTIVE', '{maxPosition}'),
        ('a', 'ES', 'ACTIVE', '{state}'), ('b', '', 'REDUCE_ONLY', '{}'), ('b', 'NQ', 'ACTIVE', '{}')) r`),
  );

  test.each([
    ['accountId=a', '*/* */ES a/* a/ES'],
    ['symbol=NQ', '*/* a/* b/* b/NQ'],
    ['accountId=b&symbol=ES', '*/* */ES b/*'],
    ['only=own', '*/*'],
    ['only=own&symbol=ES', '*/ES'],
    ['only=own&accountId=a,b,c', 'a/* b/*'],
    ['only=states', '*/* */ES a/ES b/*'],
    ['only=exceptions', 'a/ES'],
  ])('with %s has %s', async (query, scopes) => {
    expect(scopesIn(await list(query))).toBe(scopes);
  });

  test('has pages only with a limit', async () => {
    expect(Object.keys(await list(''))).toEqual(['rules']);
    const first = await list('limit=1');
    const second = await list(`limit=2&cursor=${String(first['nextCursor'])}`);
    const third = await list(`limit=3&cursor=${String(second['nextCursor'])}`);
    expect([first, second, third].map(scopesIn)).toEqual(['*/*', '*/ES a/*', 'a/ES b/* b/NQ']);
    expect(third['nextCursor']).toBeNull();
  });

  test('of states says when any rule was last changed', async () => {
    const { changedAt } = await set({ accountId: 'c', maxPosition: '1' });
    expect(await list('only=states')).toMatchObject({ lastChangedAt: changedAt });
  });

  test.each(['accountId=a,,b', 'only=all', 'limit=0', 'cursor=AAAA'])('refuses %s', async (query) => {
    expect(await list(query)).toMatchObject({ errors: [{ field: query.split('=')[0] }] });
  });
});

test('the answer to a change has the rivals that all rules would give', async () => {
  const changes = fc.record(
    {
      accountId: fc.constantFrom('a', 'b'),
      symbol: fc.constantFrom('ES', 'NQ'),
      state: fc.constantFrom(...TRADING_STATES),
      maxOrderValue: fc.constantFrom(null, '1', '2'),
      exception: fc.boolean(),
    },
    { requiredKeys: ['state', 'maxOrderValue'] },
  );
  for (const change of await fc.sample(changes, { seed: 1, numRuns: 120 })) {
    const { otherRules, ...changed } = await set({
      ...change,
      exception: change.exception === true && 'accountId' in change,
    });
    const all = await listTradingRules(api.pool);
    const own = all.find((rule) => scopeOf(rule) === scopeOf(changed))!;
    expect(otherRules.map(scopeOf)).toEqual(
      (['state', 'maxOrderValue'] as const).flatMap((name) => findRivals(own, name, all).map(scopeOf)),
    );
    await api.pool.query(`update trading_rules set value_currency = 'EUR' where symbol = 'NQ'`);
  }
});

test('it has the first 100 of them, also if as many others are overridden', async () => {
  await api.pool.query(`
    insert into trading_rules (account_id, symbol, exceptions, reason, changed_by)
    select 'a' || n, symbol, '{state}', 'a test', 'ann' from generate_series(100, 299) n, unnest(array['', 'ES']) symbol`);
  expect((await set({ symbol: 'ES', state: 'HALTED' })).otherRules.map(scopeOf)).toEqual(
    Array.from({ length: 100 }, (_, index) => `a${100 + index}/ES`),
  );
});
