// runs: every-landing
import { listActions } from '../../src/db/audit-log';
import { listLostActions } from '../../src/db/recovery/lost-actions';
import { openApiDocument } from '../../src/http/openapi';
import { restoreActions } from '../../src/recovery/lost-actions';
import { recover } from '../../src/recovery/recovery';
import { database, findState, lifecycle, makeBackup, parts, pool } from '../recovery/stores';
import { startHttpApi } from '../support/http-api';
import { aDeposit } from '../money/transfers';
import { aSceneAt, CASES, hashTables } from './all-cases';
import { correctionOf } from './corrections';
import { COMMANDS, hasOption, openDesk, type Desk, type Fields } from './desk';

// No venue answers, so `cancel-all` would wait for an hour and a half.
jest.mock('../../src/db/orders/mass-cancels', () => ({
  ...jest.requireActual<object>('../../src/db/orders/mass-cancels'),
  findMassCancelProgress: () => ({ requested: 0, confirmed: 0, stillOpen: 0, endedAt: 'now' }),
}));

/** How each changing operation of the OpenAPI document is safe to retry. */
const DECLARED = new Map(
  Object.values(openApiDocument().paths!)
    .flatMap((path) => Object.entries(path as Record<string, Record<string, string>>))
    .filter(([method]) => method !== 'get')
    .map(([, operation]) => [operation['operationId']!, operation['x-retry']]),
);

const takesKey = (way: string): boolean =>
  COMMANDS.has(way) ? hasOption(way, '--idempotency-key') : DECLARED.get(way) === 'key';

const KEYED = CASES.filter(({ way }) => takesKey(way));

test('each changing operation declares how it is safe to retry, and one that would act again takes a key', () => {
  expect([...DECLARED].filter(([, retry]) => retry === undefined)).toEqual([]);
  const ways = [...DECLARED.keys(), ...COMMANDS.keys()];
  expect(new Set(KEYED.map(({ way }) => way))).toEqual(new Set(ways.filter(takesKey)));
  const unsafe = CASES.filter(
    (each) => !takesKey(each.way) && (each.countsAgain ?? each.ways.some(takesKey)),
  );
  // A question changes nothing.
  expect(unsafe.map(({ way }) => way)).toEqual(['askVenue']);
});

/** Says how a request was answered. A secret can't be shown again, so that retry names its key instead. */
async function send(desk: Desk, way: string, fields: Fields): Promise<string> {
  const { refusal, notes } = await desk.run(way, fields);
  if (refusal === undefined) return notes.includes('not again now') ? 'replayed' : 'done';
  return /has already created the API key \w{16}|has lost the progress/.test(refusal) ? 'replayed' : refusal;
}

/** Commands share the console of this process, so they run one after the other. */
async function sendFiveTimes(desk: Desk, way: string, fields: Fields): Promise<string[]> {
  const answers: Promise<string>[] = [];
  for (let count = 0; count < 5; count += 1) {
    if (COMMANDS.has(way)) await answers.at(-1);
    answers.push(send(desk, way, fields));
  }
  return (await Promise.all(answers)).sort();
}

/** The desk has given its commands another `DATABASE_URL`. */
async function withEnvironment<T>({ DATABASE_URL }: NodeJS.ProcessEnv, work: () => Promise<T>): Promise<T> {
  process.env['DATABASE_URL'] = DATABASE_URL;
  const result = await work();
  process.env['DATABASE_URL'] = database.url;
  return result;
}

const withoutLog = (tables: { tablename: string }[]) =>
  tables.filter(({ tablename }) => tablename !== 'audit_log');

test('a request with a key has one effect, and leaves its correction alone, also after a restore', async () => {
  const server = { ...process.env };
  const desk = await openDesk({ ...database, drop: () => Promise.resolve() });
  lifecycle.started('desk', () => desk.stop());
  const scenes = await Promise.all(KEYED.map(() => aSceneAt(desk)));
  const restore = await withEnvironment(server, makeBackup);
  const sent: [string, Fields][] = [];
  for (const [index, { action, way, given }] of KEYED.entries()) {
    const reason = `${action} by ${way}`;
    const fields = { ...(await given(scenes[index]!)), reason };
    const keyed = { ...fields, idempotencyKey: action };
    sent.push([way, keyed]);
    expect({ reason, answers: await sendFiveTimes(desk, way, keyed) }).toEqual({
      reason,
      answers: ['done', 'replayed', 'replayed', 'replayed', 'replayed'],
    });
    expect((await listActions(pool, 10)).filter((entry) => entry.reason === reason)).toMatchObject([
      { action },
    ]);

    const changed = await hashTables(pool);
    await correctionOf(action)(scenes[index]!, way, fields);
    const corrected = await hashTables(pool);
    expect([reason, withoutLog(corrected)]).not.toEqual([reason, withoutLog(changed)]);
    expect([reason, await send(desk, way, keyed), await hashTables(pool)]).toEqual([
      reason,
      'replayed',
      corrected,
    ]);
  }
  expect((await pool.query(`select from audit_log a where a::text ~ 'tk_'`)).rowCount).toBe(0);

  // Some cases have marked their entries as published.
  await pool.query('update audit_log set is_published = false');
  await withEnvironment(server, restore);
  await restoreActions(parts);
  expect(JSON.stringify(await listLostActions(pool))).not.toContain('receipt');
  const recovered = await hashTables(pool);
  for (const [way, keyed] of sent) expect([way, await send(desk, way, keyed)]).toEqual([way, 'replayed']);
  expect(await hashTables(pool)).toEqual(recovered);
});

test('a payment with a used key and a new id is booked neither before nor after a recovery', async () => {
  const api = await startHttpApi({ answerDeadlineMs: 50 }, { ...database, drop: () => Promise.resolve() });
  lifecycle.started('API', () => api.stop());
  const treasurer = await api.client('bank', 'operator', { mayMoveMoney: true });
  const { accountId } = await api.client();
  const pay = async (transferId: string) => {
    const { status, json } = await treasurer.call('POST', '/v1/operator/transfers', {
      headers: { 'content-type': 'application/json', 'idempotency-key': 'payment' },
      body: JSON.stringify(aDeposit({ accountId, transferId })),
    });
    return json['code'] ?? status;
  };
  expect(await findState()).toBe('complete');
  const restore = await makeBackup();
  expect(await pay('first')).toBe(202);
  await restore();
  expect(await pay('unchecked')).toBe('DATABASE_UNAVAILABLE');
  expect([await findState(), await pay('early')]).toEqual(['incomplete', 'ORDERS_MISSING']);
  expect(await recover(parts)).toEqual([]);
  expect([await pay('early'), await pay('first')]).toEqual(['IDEMPOTENCY_KEY_REUSED', 201]);
  expect((await pool.query('select transfer_id from transfers')).rows).toEqual([{ transfer_id: 'first' }]);
});
