import { publishedAction, type PublishedAction } from '../../src/contracts/published';
import { listActions } from '../../src/db/audit-log';
import { THIS_DATABASE } from '../../src/db/books';
import { refuseMisspeltNames } from '../../src/db/known-names';
import { migrate } from '../../src/db/migrations';
import { createApiKey, limitAccount, revokeApiKey, rotateApiKey } from '../../src/db/operators/api-keys';
import { isSamePerson, operatorOfKey } from '../../src/db/four-eyes';
import { sendOrderAsOperator } from '../../src/db/orders/order-actions';
import type { Pool } from '../../src/db/pool';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { decideDifference } from '../../src/db/reconciliation/differences';
import { findUnknownActions, publishNextActions } from '../../src/db/recovery/published-actions';
import { replayOf } from '../../src/db/recovery/replays';
import { settingOf } from '../../src/db/recovery/settings';
import { silentLogger } from '../../src/platform/logger';
import { createReleasedDatabase } from '../releases/stored';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anOrderCommand } from '../support/orders';
import { withUncheckedAccounts, type TestDatabase } from '../support/test-database';
import { aDifference, aTransfer } from './action-cases';

/** As 0.3.0 leaves them: a was rotated to b, and c to d shortly before it expired. e is a separate key. */
const EARLIER_KEYS = `
  insert into api_keys (key_id, account_id, scope, key_hash, created_at, expires_at, planned_expiry)
  select repeat(id, 16), 'desk', 'operator', sha256(id::bytea), created::timestamptz, expires::timestamptz, planned::timestamptz
  from (values ('a', '2026-01-01 08:00:00.1Z', '2026-01-06 09:30:00.123456Z', 'infinity'),
               ('b', '2026-01-05 09:30:00.123456Z', null, null),
               ('c', '2026-01-01 10:00:00.2Z', '2026-01-11 10:00:00.1Z', '2026-01-11 10:00:00.1Z'),
               ('d', '2026-01-11 07:00:00.5Z', '2026-01-21 07:00:00.4Z', null),
               ('e', '2026-01-05 09:30:00.123457Z', null, null)) k (id, created, expires, planned)`;

/** What 0.3.0 has done after its last publication, with two actions of kinds that it never publishes. */
const UNPUBLISHED = `
  update event_publication set actions_until = '2026-12-26Z';
  insert into trading_rule_changes (account_id, symbol, rule, reason, changed_by, changed_at)
  select 'old', '', jsonb_build_object('accountId', 'old', 'state', 'HALTED', 'maxPosition', size, 'reason', 'late'), 'late', who, at::timestamptz
  from (values ('5', 'ann', '2026-12-26 01:00Z'), ('4', 'bob', '2026-12-26 02:00Z')) c (size, who, at);
  update api_keys set revoked_at = '2026-12-26 03:00Z' where key_id = repeat('d', 16);
  update api_keys set revoked_at = '2026-02-01 03:00Z' where key_id = repeat('c', 16);
  insert into adjustments (id, account_id, symbol, kind, terms, effective_at, reason, proposed_by, proposed_at, decision)
  values ('t-old', 'old', 'A', 'TRANSFER', '{"quantity": "3", "price": "2"}', '2026-12-26Z', 'moved', 'ann', '2026-12-26 04:00Z',
          '{"isBooked": true, "by": "bob", "reason": "checked", "at": "2026-12-26T05:00:00.000000Z"}');
  insert into operator_actions (action, subject, reason, done_by, done_at) values ('end order', 'old 1', 'lost', 'ann', '2026-12-26 06:00Z');
  insert into day_reports (account_id, day, report, places, closed_by, reason, closed_at)
  values ('old', '2026-12-25', '{}', '[]', 'ann', 'daily', '2026-12-26 07:00Z')`;

async function upgradedDatabase(): Promise<TestDatabase> {
  const released = await createReleasedDatabase('0.3.0', 'plain');
  await released.pool.query(`${EARLIER_KEYS}; ${UNPUBLISHED}`);
  await migrate({ connectionString: released.url }, silentLogger());
  return released;
}

let database: TestDatabase;
let pool: Pool;
beforeAll(async () => {
  database = await upgradedDatabase();
  ({ pool } = database);
  await withUncheckedAccounts(database);
});
afterAll(() => database.drop());

const anAccount = async () => ({
  pool,
  accountId: (await anAcceptedOrder(pool, { quantity: '1' })).request.accountId,
});
const aKey = async (accountId: string) => (await createApiKey(pool, accountId, 'operator')).keyId;
const rotated = async (keyId: string) => (await rotateApiKey(pool, keyId, 3_600_000, TESTER))!.keyId;
const authorOf = (keyId: string) => ({ by: operatorOfKey(keyId), reason: 'checked' });

describe('four-eyes approval', () => {
  /** Each proposes something, and returns a function that says whether a key can approve it. */
  const proposals = {
    async adjustment(keyId: string) {
      const { id } = await proposeAdjustment(pool, aTransfer(await anAccount()), operatorOfKey(keyId));
      return (other: string) =>
        decideAdjustment(pool, { id, isBooked: true, ...authorOf(other) }).then(
          () => true,
          () => false,
        );
    },
    async difference(keyId: string) {
      const command = { id: await aDifference(await anAccount()), decision: 'adopt', price: '1' } as const;
      await decideDifference(pool, { ...command, ...authorOf(keyId) });
      return async (other: string) =>
        (await decideDifference(pool, { ...command, ...authorOf(other) })).difference.decision !== null;
    },
  };

  describe.each(Object.entries(proposals))('of one %s', (_, propose) => {
    test('takes a key and the keys that replace it for one person', async () => {
      const first = await aKey('ann');
      const second = await rotated(first);
      const third = await rotated(second);
      const approve = await propose(second);
      for (const keyId of [first, second, third, await rotated(third), await rotated(first)])
        expect(await approve(keyId)).toBe(false);
      expect(await approve(await aKey('bob'))).toBe(true);
      expect(await listActions(pool, 1)).toMatchObject([{ reason: 'checked', sameAccount: false }]);
    });

    test('takes two separate keys of one account for one person', async () => {
      const approve = await propose(await aKey('ann'));
      expect([await approve(await aKey('ann')), await approve(await aKey('Ann'))]).toEqual([false, false]);
    });
  });

  test('takes a name on the command line for the account of that name, in either case', async () => {
    for (const proposer of [operatorOfKey(await aKey('ann')), 'ann']) {
      expect(await isSamePerson(pool, proposer, 'Ann ')).toBe(true);
      expect(await isSamePerson(pool, proposer, 'bob')).toBe(false);
    }
  });

  test.each(['b', 'e'])('takes the keys a and %s of an earlier version for one person', async (other) => {
    expect(await isSamePerson(pool, operatorOfKey('a'.repeat(16)), operatorOfKey(other.repeat(16)))).toBe(
      true,
    );
  });
});

test('a halt for one of two known spellings warns of the other', async () => {
  await anAcceptedOrder(pool, { accountId: 'birch' });
  const names = { accountId: 'birch' };
  expect(await refuseMisspeltNames(pool, names)).toEqual([]);
  await anAcceptedOrder(pool, { accountId: 'Birch' });
  expect(await refuseMisspeltNames(pool, names)).toEqual(['this applies to birch, not to Birch']);
});

describe('the audit log', () => {
  test('shows the entries of 0.3.0, each rule as a whole', async () => {
    const entries = await listActions(pool, 9, { accountId: 'old' });
    expect(entries.map(({ action, subject, reason, by }) => [action, subject, reason, by].join())).toEqual([
      'close day,2026-12-25 of old,daily,ann',
      'end order,old 1,lost,ann',
      'book adjustment,t-old of old A,checked,bob',
      'propose adjustment,t-old of old A,moved,ann',
      'change trading rule,old all symbols HALTED,late,bob',
      'change trading rule,old all symbols HALTED,late,ann',
    ]);
    expect(entries[4]?.after).toEqual({ accountId: 'old', state: 'HALTED', maxPosition: '4' });
  });

  test('publishes what 0.3.0 has not, once, and a backup that is migrated again knows it', async () => {
    const restored = await upgradedDatabase();
    try {
      const published: PublishedAction[] = [];
      await pool.query(`update event_publication set checked_database = ${THIS_DATABASE}`);
      for (let turn = 0; turn < 2; turn += 1)
        await publishNextActions(pool, 1_000, (actions) => Promise.resolve(published.push(...actions)));
      const old = published.filter(({ at }) => at < '2026-12-27').map((each) => publishedAction.parse(each));
      expect(old.map((each) => [each.action, (settingOf(each) ?? replayOf(each)) !== undefined])).toEqual([
        ['change trading rule', true],
        ['change trading rule', true],
        ['revoke API key', true],
        ['book adjustment', true],
        ['end order', false],
      ]);
      expect(old.slice(0, 2).map((each) => [...settingOf(each)!.values.keys()])).toEqual([
        ['state', 'maxPosition'],
        ['maxPosition'],
      ]);
      expect(old[3]?.input).toMatchObject({ proposedBy: 'ann', request: { quantity: '3', reason: 'moved' } });
      const withoutId = (at: string) => ({ at, action: 'any', subject: '', reason: '', by: '' });
      const known = [...old, ...[...old.map(({ at }) => at), '2026-02-01T03:00:00Z'].map(withoutId)];
      const lost = withoutId('2026-12-26T08:00:00Z');
      expect(await findUnknownActions(restored.pool, [...known, lost])).toEqual([lost]);
    } finally {
      await restored.drop();
    }
  });

  test('names the position of a break, and the owner of a revoked key', async () => {
    const account = await anAccount();
    await decideDifference(pool, { id: await aDifference(account), decision: 'accept', ...TESTER });
    await revokeApiKey(pool, await aKey('carl'), TESTER);
    expect(await listActions(pool, 2)).toMatchObject([
      { detail: 'key of carl' },
      { detail: expect.stringMatching(`^${account.accountId} \\w+ at \\S+ position$`) as string },
    ]);
  });

  test('says if an order that it lists as sent was refused or not stored', async () => {
    const { accountId } = await anAccount();
    const refuse = `update orders set status = 'REFUSED', refusal_code = 'HALTED' where client_order_id = 'refused'`;
    for (const clientOrderId of ['accepted', 'refused', 'lost']) {
      const { request } = anOrderCommand({ accountId, clientOrderId });
      await sendOrderAsOperator(pool, request, TESTER, async () => {
        if (clientOrderId !== 'lost') await anAcceptedOrder(pool, request);
        await pool.query(refuse);
      });
    }
    expect((await listActions(pool, 3)).map(({ detail }) => detail)).toEqual([
      'not stored',
      'refused with HALTED',
      undefined,
    ]);
  });

  test('has the right old values of changes that are made at the same time', async () => {
    await Promise.all([1, 2, 3, 4, 5, 6].map((limit) => limitAccount(pool, 'busy', limit, TESTER)));
    const { rows } = await pool.query<{ before: object; after: object }>(
      `select old_value as before, new_value as after from audit_log where subject = 'busy' order by number`,
    );
    expect(rows).toHaveLength(6);
    expect(rows.slice(1).map(({ before }) => before)).toEqual(rows.slice(0, -1).map(({ after }) => after));
  });
});
