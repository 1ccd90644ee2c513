// runs: every-landing, waiting
import { Readable } from 'node:stream';
import { registerRecover } from '../../src/cli/recover';
import type { AdjustmentRequest } from '../../src/contracts/adjustments';
import { listActions, recordAction } from '../../src/db/audit-log';
import { decide } from '../../src/db/executions/operator-decisions';
import { createApiKey, rotateApiKey } from '../../src/db/operators/api-keys';
import { decideAdjustment, listAdjustments, proposeAdjustment } from '../../src/db/positions/adjustments';
import { findPosition } from '../../src/db/positions/positions';
import { closeDay, findDayReport } from '../../src/db/reconciliation/day-reports';
import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { withdrawStatement } from '../../src/db/reconciliation/statements';
import { beginRecovery } from '../../src/db/books';
import { listWaitingActions } from '../../src/db/recovery/lost-actions';
import { markRecoverySeen } from '../../src/db/recovery/recovery-runs';
import type { ReadLine } from '../../src/files/statements/statement-file';
import { readPayload } from '../../src/kafka/parse-execution';
import { restoreActions } from '../../src/recovery/lost-actions';
import { recover } from '../../src/recovery/recovery';
import { TESTER } from '../support/author';
import { startHttpApi } from '../support/http-api';
import { importStatement } from '../reconciliation/import-statement';
import { anAcceptedOrder, anExecutionOf, anOrderCommand, applyTo, DEADLINE_RULES } from '../support/orders';
import { runTekil } from '../support/run-tekil';
import { filledBy } from './restores';
import {
  confirmAll,
  database,
  decideOn,
  lifecycle,
  lose,
  makeBackup,
  parts,
  pool,
  publish,
  publishedEvents,
  waiting,
} from './stores';

const POSITION = { accountId: 'acme', symbol: 'EURUSD' };
const DAY = { accountId: 'acme', day: '2026-03-13' };
const AT = '2026-03-13T10:00:00.000000Z';
const { tradingDayEnd } = DEADLINE_RULES;

const held = async () => (await findPosition(pool, POSITION))?.quantity;
const propose = (id: string, by = 'ann', change: Partial<AdjustmentRequest> = {}) =>
  proposeAdjustment(
    pool,
    { id, ...POSITION, kind: 'TRANSFER', quantity: '3', price: '2', reason: 'moved', ...change },
    by,
  );
const book = (id: string, by = 'bob', isBooked = true) =>
  decideAdjustment(pool, { id, isBooked, by, reason: 'checked' });
const openDifferences = () => listDifferences(pool, { closed: false, limit: 9 });
const aTrade = (executionId: string) => ({
  trade: {
    ...POSITION,
    clientOrderId: 'o-1',
    executionId,
    side: 'buy',
    quantity: '4',
    price: '1.5',
    executedAt: AT,
    busted: false,
  },
});
const importLine = (line: object, source = 'BROKER') =>
  importStatement(pool, {
    ...{
      source,
      name: 'a test',
      importedBy: 'ann',
      from: '2026-03-13T00:00:00Z',
      to: '2026-03-13T20:00:00Z',
    },
    lines: () => Readable.from([{ ...line, place: 'line 1' }]) as AsyncIterable<ReadLine>,
  });

async function agree(decision: 'adopt' | 'accept', terms: { readonly price?: string } = {}): Promise<void> {
  const [{ id } = { id: '' }] = await openDifferences();
  for (const by of ['ann', 'bob']) {
    const { adopted } = await decideDifference(pool, { id, decision, by, reason: 'confirmed', ...terms });
    if (adopted !== undefined) await parts.delivery.deliver(adopted);
  }
}

beforeEach(async () => {
  await createApiKey(pool, 'acme');
  await anAcceptedOrder(pool, { ...POSITION, clientOrderId: 'o-1' });
});

test('an adopted trade, an adjustment and a closed day are listed, and applied once when an operator confirms', async () => {
  const restore = await makeBackup();
  await importLine(aTrade('T-1'));
  await agree('adopt');
  await propose('t-1', 'ann', { at: '2026-03-13T11:00:00Z' });
  await book('t-1');
  const { positions } = await closeDay(pool, DAY, tradingDayEnd, { by: 'carol', reason: 'complete' });
  for (let restores = 1; restores <= 2; restores += 1) {
    await restore();
    expect(await recover(parts)).toEqual([]);
    await restoreActions(parts);
    const texts = [
      /^import statement/,
      /^agree to adopt .*T-1/,
      /^book adjustment t-1 .*quantity 3/,
      /^close day 2026-03-13/,
    ];
    expect(await waiting()).toEqual(texts.map((text): unknown => expect.stringMatching(text)));
    expect(await held()).toBeUndefined();
    const [statement = 0, trade = 0, adjustment = 0, day = 0] = (await listWaitingActions(pool)).map(
      ({ number }) => number,
    );
    await expect(decideOn(statement)).rejects.toThrow('by hand');
    await expect(decideOn(day)).rejects.toThrow(`apply or dismiss number ${trade} first`);
    for (const number of [trade, adjustment]) await Promise.all([decideOn(number), decideOn(number)]);
    await confirmAll();
    expect(await held()).toBe('7');
    expect(await findDayReport(pool, DAY, tradingDayEnd)).toMatchObject({
      positions,
      closed: { by: 'carol' },
    });
    expect(await listAdjustments(pool, { limit: 9 })).toMatchObject([
      { proposedBy: 'ann', decision: { by: 'bob' } },
    ]);
    expect((await listActions(pool, 99)).filter(({ action }) => action === 'apply lost action')).toHaveLength(
      3,
    );
    await publish();
    expect(filledBy(await publishedEvents())).toBe(4);
  }
});

test('a confirmation is no approval: a lost proposal still needs a second person', async () => {
  const { keyId } = await createApiKey(pool, 'ops', 'operator');
  await lose(async () => {
    await propose('t-1');
    await propose('t-2', `api-key:${(await rotateApiKey(pool, keyId, 3_600_000, TESTER))!.keyId}`);
  });
  await expect(confirmAll()).rejects.toThrow('its holder has to propose it again');
  expect(await listAdjustments(pool, { limit: 9 })).toMatchObject([
    { id: 't-1', proposedBy: 'ann', decision: null },
  ]);
  await expect(book('t-1', 'ann')).rejects.toThrow('somebody else');
});

test('decisions about what the backup has are applied to it', async () => {
  await propose('t-1');
  await propose('t-2');
  const { id } = await importLine(aTrade('T-1'), 'WRONG');
  await importLine(aTrade('T-2'));
  const stranger = anOrderCommand(POSITION);
  await applyTo(pool, stranger, anExecutionOf(stranger, 'FILL', { quantity: '2' }));
  let at: string | undefined;
  await lose(async () => {
    ({ at } = await book('t-1'));
    await book('t-2', 'bob', false);
    await agree('accept');
    await withdrawStatement(pool, { id, ...TESTER });
    const [superseded] = await openDifferences();
    await decideDifference(pool, { id: superseded!.id, decision: 'accept', by: 'bob', reason: 'confirmed' });
    const order = { accountId: 'acme', clientOrderId: 'o-1' };
    await decide(
      pool,
      { eventId: 'p1', decision: 'adopt', reason: 'ours', decidedBy: 'ann', order },
      readPayload,
    );
  });
  expect(await openDifferences()).toHaveLength(2);
  await confirmAll();
  expect([await held(), await openDifferences(), await waiting()]).toEqual(['5', [], []]);
  expect(await listAdjustments(pool, { limit: 9 })).toMatchObject([
    { decision: { isBooked: false } },
    { at },
  ]);
});

test('an adopted position comes back, and a new difference does not get its id', async () => {
  await lose(async () => {
    await importLine({ position: { ...POSITION, position: '6' } });
    await agree('adopt', { price: '2' });
  });
  await confirmAll();
  expect(await held()).toBe('6');
  await importLine({ position: { ...POSITION, position: '8' } });
  await agree('adopt', { price: '2' });
  expect(await held()).toBe('8');
});

test('the repair of a workflow needs nobody, unlike that of a stored order', async () => {
  const repair = { ...TESTER, action: 'repair order', subject: 'o-1 of acme' } as const;
  await lose(async () => {
    await recordAction(pool, { ...repair, after: { workflow: 'started again' } });
    await recordAction(pool, { ...repair, after: { state: 'NEW' } });
  });
  expect(await waiting()).toHaveLength(1);
});

test('what was dismissed, or declared done, is never applied, also after a second restore', async () => {
  const again = await lose(async () => {
    await propose('t-1');
    await propose('t-2');
  });
  await decideOn(1, 'dismiss');
  await markRecoverySeen(pool, TESTER);
  await again();
  expect(await waiting()).toEqual([]);
  await expect(decideOn(2)).rejects.toThrow('it is dismissed already');
});

test('operators decide through the API, but not before the recovery has finished', async () => {
  await lose(async () => {
    await propose('t-1');
    await book('t-1');
    await propose('t-2');
  });
  const api = await startHttpApi({}, { ...database, drop: () => Promise.resolve() });
  lifecycle.started('API', () => api.stop());
  const [ops, observer] = [
    await api.client('ops', 'operator', { mayMoveMoney: true }),
    await api.client('eye', 'observer'),
  ];
  const apply = (number: unknown, client = ops) =>
    client.call('POST', '/v1/operator/recovery/decisions', {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ number, decision: 'apply', reason: 'restored' }),
    });
  expect([await apply(2, observer), await apply('2'), await apply(99)]).toMatchObject([
    { status: 403 },
    { status: 400 },
    { status: 409 },
  ]);
  expect((await apply(2)).json).toMatchObject({ lostActions: [{ number: 3, canBeApplied: true }] });
  expect([(await apply(2)).status, await held()]).toEqual([200, '3']);
  await beginRecovery(pool);
  expect((await apply(3)).json).toMatchObject({ detail: '"tekil recover" has to finish first' });
});

test('the command refuses options that do not fit', async () => {
  const run = (words: string) => runTekil(registerRecover, ['recover', ...words.split(' ')]);
  await expect(run('--apply all')).rejects.toThrow('--apply needs --reason');
  await expect(run('--end')).rejects.toThrow('--end needs --reason');
  await expect(run('--dismiss 1-3 --reason x')).rejects.toThrow('such as 3,4');
  await expect(run('--apply all --dry-run --reason x')).rejects.toThrow('cannot be used with');
});
