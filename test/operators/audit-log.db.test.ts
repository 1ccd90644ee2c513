import { listActions } from '../../src/db/audit-log';
import { refuseMisspeltNames } from '../../src/db/known-names';
import { migrate } from '../../src/db/migrations';
import { createApiKey, limitAccount, rotateApiKey } from '../../src/db/operators/api-keys';
import { isSamePerson, operatorOfKey } from '../../src/db/four-eyes';
import type { Pool } from '../../src/db/pool';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { decideDifference } from '../../src/db/reconciliation/differences';
import { silentLogger } from '../../src/platform/logger';
import { createReleasedDatabase } from '../releases/stored';
import { TESTER } from '../support/author';
import { anAcceptedOrder } from '../support/orders';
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

let database: TestDatabase;
let pool: Pool;
beforeAll(async () => {
  database = await createReleasedDatabase('0.3.0', 'plain');
  ({ pool } = database);
  await pool.query(EARLIER_KEYS);
  await migrate({ connectionString: database.url }, silentLogger());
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
  test('shows a proposal of an earlier version once, also when others have replaced it', async () => {
    const id = await aDifference(await anAccount());
    const proposal = { decision: 'accept', reason: 'small', by: 'old', at: '2026-03-15T08:00:00.123Z' };
    await pool.query('update statement_differences set proposal = $2 where id = $1', [id, proposal]);
    await decideDifference(pool, { id, decision: 'adopt', by: 'ann', reason: 'real' });
    await decideDifference(pool, { id, decision: 'accept', by: 'bob', reason: 'small' });
    expect(await listActions(pool, 9, { subject: id })).toMatchObject([
      { by: 'bob' },
      { by: 'ann' },
      { by: 'old', action: 'propose to accept difference', id: null, after: null },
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
