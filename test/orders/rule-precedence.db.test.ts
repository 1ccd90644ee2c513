import * as fc from 'fast-check';
import type { TradingRule } from '../../src/contracts/trading';
import { columnOf } from '../../src/db/trading/rule-members';
import { listTradingRules } from '../../src/db/trading/trading-rules';
import { findRivals, type RuleMember } from '../../src/domain/rule-precedence';
import { ORDER_LIMITS, TRADING_STATES } from '../../src/domain/trading-rules';
import { createTestDatabase, type TestDatabase } from '../support/test-database';

/** `findRivals` tells an operator which rule counts, and the SQL function `combined_rule` decides about orders. They must agree. */

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

const MEMBERS: RuleMember[] = ['state', ...ORDER_LIMITS];
/** The four rules that match an order of the account `a` in ES, and two that don't. */
const SCOPES = [
  ['', ''],
  ['', 'ES'],
  ['a', ''],
  ['a', 'ES'],
  ['b', ''],
  ['a', 'NQ'],
] as const;

interface Setting {
  /** 0 is the least strict. */
  readonly strictness: number;
  readonly isException: boolean;
}

/** A setting for each of `SCOPES`; null if it has no rule. */
const settings = fc.array(
  fc.option(fc.record({ strictness: fc.nat(2), isException: fc.boolean() }), { freq: 4 }),
  { minLength: SCOPES.length, maxLength: SCOPES.length },
);

/** Each rule sets only this member. Its exceptions may name all others, which must make no difference. */
async function storeRules(member: RuleMember, given: readonly (Setting | null)[]): Promise<void> {
  const rows = SCOPES.flatMap(([accountId, symbol], index) => {
    const setting = given[index];
    if (setting == null) return [];
    const value = (member === 'state' ? TRADING_STATES : [null, 10, 9])[setting.strictness];
    const exceptions = MEMBERS.filter((each) => (each === member) === setting.isException);
    return [{ account_id: accountId, symbol, exceptions, [columnOf(member)]: value }];
  });
  const columns = `account_id, symbol, exceptions, ${columnOf(member)}`;
  await database.pool.query('delete from trading_rules');
  await database.pool.query(
    `insert into trading_rules (${columns}, reason, changed_by)
     select ${columns}, 'a test', 'ann' from jsonb_populate_recordset(null::trading_rules, $1)`,
    [JSON.stringify(rows)],
  );
}

/** `maxOpenOrders` has one result for the account's orders and one for those in the symbol. The lower one counts if they are all in ES. */
async function combinedValue(member: RuleMember): Promise<string | null> {
  const column =
    member === 'maxOpenOrders' ? 'least(max_open_orders, max_open_orders_of_symbol)' : columnOf(member);
  const { rows } = await database.pool.query<{ value: string | null }>(
    `select ${column}::text as value from combined_rule('a', 'ES', 1, '{}')`,
  );
  return rows[0]!.value;
}

const matches = ({ accountId, symbol }: TradingRule) =>
  (accountId ?? 'a') === 'a' && (symbol ?? 'ES') === 'ES';

test.each(MEMBERS)('the %s of the rules without a rival is the one that decides an order', async (member) => {
  const property = fc.property(settings, async (given) => {
    await storeRules(member, given);
    const rules = await listTradingRules(database.pool);
    const counting = rules
      .filter(matches)
      .filter((rule) => !findRivals(rule, member, rules).some(matches))
      .map((rule) => rule[member]?.toString() ?? null);
    fc.pre(rules.some(matches));
    expect([...new Set(counting)]).toEqual([await combinedValue(member)]);
  });
  await fc.assert(property, { seed: MEMBERS.indexOf(member), numRuns: 60 });
});
