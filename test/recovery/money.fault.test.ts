// runs: every-landing, waiting
import { instrumentLine } from '../../src/contracts/instruments';
import type { TransferRequest } from '../../src/contracts/transfers';
import { listActions } from '../../src/db/audit-log';
import { listSetAside } from '../../src/db/executions/set-aside-events';
import { findFunds } from '../../src/db/money/balances';
import { chargeAccount } from '../../src/db/money/charges';
import { takeMovements } from '../../src/db/executions/movements';
import { decideTransfer, transferMoney } from '../../src/db/money/transfers';
import { createApiKey, issueApiKey } from '../../src/db/operators/api-keys';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule, listTradingRules } from '../../src/db/trading/trading-rules';
import { readMovements } from '../../src/kafka/parse-movement';
import { countMessages, readTail } from '../../src/kafka/topic-reader';
import { movementFeedOf } from '../../src/kafka/topics';
import { restoreActions } from '../../src/recovery/lost-actions';
import { recover } from '../../src/recovery/recovery';
import { TESTER } from '../support/author';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';
import { aCharge, aDeposit } from '../money/transfers';
import { findState, lose, makeBackup, parts, pool, publish, said, send, topics, waiting } from './stores';

const WITHDRAWAL = aDeposit({ transferId: 'out', kind: 'WITHDRAWAL', amount: '400' });

beforeEach(async () => {
  await createApiKey(pool, 'acme');
  await decideTransfer(pool, aDeposit(), 'bank');
});

const balanceOf = async (accountId = 'acme') => (await findFunds(pool, accountId, 'USD')).balance;
const retry = (request: TransferRequest) => transferMoney(pool, request, 'another key', 0);

async function transfer(request: TransferRequest) {
  await decideTransfer(pool, request, 'bank');
  await publish();
  return retry(request);
}

const report = (movementId: string, amount: string, change: object = {}) =>
  send(topics.names.movements, {
    ...{ source: 'IB', accountId: 'acme', kind: 'FINANCING', movementId, revision: 1 },
    ...{ currency: 'USD', amount, occurredAt: '2026-03-14T09:26:53Z', ...change },
  });

/** Books and commits the last messages, as fill-bridge does. */
async function bridge(count = 1): Promise<void> {
  const { topic, groupId } = movementFeedOf(parts.executionFeeds[0]!);
  await readTail(topics.kafka, topic, count, async (messages, partition) => {
    await takeMovements(
      pool,
      await readMovements({ topic, partition }, messages, () => Promise.resolve(new Map())),
    );
  });
  const offset = String(await countMessages(topics.admin, topic));
  await topics.admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset }] });
}

test('a withdrawal and financing come back without any order, and a retry waits for its first answer', async () => {
  expect(await findState()).toBe('complete');
  const restore = await makeBackup();
  const first = await transfer(WITHDRAWAL);
  await report('F1', '-2.5').then(() => bridge());
  await restore();
  expect(await retry(WITHDRAWAL)).toEqual({ kind: 'held', books: 'unknown' });
  expect(await findState()).toBe('incomplete');
  expect(await recover(parts, { isDryRun: true })).toEqual([]);
  expect(said).toEqual(
    expect.arrayContaining(['transfers to restore: 1', 'movements that are not booked: 1']),
  );
  expect([await retry(WITHDRAWAL), await balanceOf()]).toEqual([
    { kind: 'held', books: 'incomplete' },
    '1000',
  ]);
  expect(await recover(parts)).toEqual([]);
  expect([await retry(WITHDRAWAL), await balanceOf(), await findState()]).toEqual([
    first,
    '597.5',
    'complete',
  ]);
});

test('transfers come back unchecked, refusals as refusals, and each once after two restores', async () => {
  const restore = await makeBackup();
  await createApiKey(pool, 'newcomer');
  await report('F1', '500').then(() => bridge());
  const requests = [
    aDeposit({ transferId: 'across', kind: 'TRANSFER', toAccountId: 'newcomer', amount: '1200' }),
    WITHDRAWAL,
    aDeposit({ transferId: 'more', amount: '900.5' }),
  ];
  const answers = [];
  for (const request of requests) answers.push(await transfer(request));
  expect(answers.map(({ kind }) => kind)).toEqual(['booked', 'refused', 'booked']);
  const log = await listActions(pool, 9);
  for (const before of [restore, publish, restore]) {
    await before();
    expect(await restoreActions(parts)).toEqual([]);
    expect(await Promise.all(requests.map(retry))).toEqual(answers);
    expect([await balanceOf(), await balanceOf('newcomer')]).toEqual(['700.5', '1200']);
    expect([await listActions(pool, 9), await waiting()]).toEqual([log, []]);
  }
});

test('a charge comes back once and with its own time, beside a transfer with the same id', async () => {
  const charge = () => chargeAccount(pool, aCharge({ chargeId: WITHDRAWAL.transferId }), 'bank', 0);
  const entries = async () =>
    (await pool.query<object>('select reference, amount, occurred_at from money_entries order by sequence'))
      .rows;
  expect(await findState()).toBe('complete');
  const restore = await makeBackup();
  expect(await charge()).toEqual({ kind: 'pending' });
  await transfer(WITHDRAWAL);
  const first = [await charge(), await entries()];
  await restore();
  expect([await findState(), await charge()]).toEqual(['incomplete', { kind: 'held', books: 'incomplete' }]);
  expect([await recover(parts), await recover(parts)]).toEqual([[], []]);
  expect([await charge(), await entries(), await balanceOf()]).toEqual([...first, '585']);
});

test('of two published decisions about one id, the later one counts and a person sees the other', async () => {
  const restore = await makeBackup();
  await transfer(WITHDRAWAL).then(restore);
  await transfer({ ...WITHDRAWAL, amount: '300' }).then(restore);
  await restoreActions(parts);
  expect([await balanceOf(), await waiting()]).toEqual(['700', [expect.stringContaining('amount 400')]]);
});

test('a lost movement alone is noticed, also between a repetition and a new one; an unread one is no loss', async () => {
  await report('F1', '-1').then(() => bridge());
  await report('F1', '-1');
  await report('F2', '-2');
  expect(await findState()).toBe('complete');
  const restore = await makeBackup();
  await bridge(2).then(restore);
  await report('F3', '-4').then(() => bridge());
  expect(await findState()).toBe('incomplete');
  await recover(parts);
  expect(await balanceOf()).toBe('993');
});

test('a movement comes back although the key of its account is lost, and neither a typo nor a repeat does', async () => {
  const restore = await makeBackup();
  await issueApiKey(pool, { accountId: 'newcomer', scope: 'read' }, TESTER);
  await publish();
  await report('F1', '-1', { accountId: 'newcomer' });
  await report('F2', '-2', { accountId: 'newcome' });
  await report('F1', '-1', { accountId: 'newcomer', occurredAt: new Date().toISOString() });
  await bridge(3).then(restore);
  await recover(parts);
  expect([await balanceOf('newcomer'), await balanceOf('newcome')]).toEqual(['-1', '0']);
  expect(await listSetAside(pool, { decided: false, limit: 9 })).toMatchObject([{ executionId: 'F2' }]);
});

test('a recovery that has ended without a transfer and a movement names both, and is not demanded again', async () => {
  const restore = await makeBackup();
  await transfer(WITHDRAWAL);
  await report('F1', '-1').then(() => bridge());
  await restore();
  await pool.query('alter table money_entries add check (amount > 0)');
  await expect(recover(parts)).rejects.toThrow('restoring the transfer out of acme failed');
  expect((await recover(parts, { endedBy: TESTER })).join()).toMatch(
    /out of acme failed.*booking movements failed/,
  );
  expect([await waiting(), await findState()]).toEqual([[expect.stringContaining('WITHDRAWAL')], 'complete']);
});

test('movements that retention has deleted are a gap, and a missing topic is none', async () => {
  const topic = topics.names.movements;
  await report('F1', '-1');
  expect(await countMessages(topics.admin, topic)).toBe(1);
  await topics.admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '1' }] });
  expect(await recover(parts, { isDryRun: true })).toEqual([expect.stringContaining('movements has a gap')]);
  await topics.admin.deleteTopics({ topics: [topic] });
  expect([await recover(parts, { isDryRun: true }), await findState()]).toEqual([[], 'complete']);
});

/** Buys 10 at 1.5, and returns an instrument for that symbol. */
async function aTradedInstrument() {
  const order = await anAcceptedOrder(pool, { accountId: 'acme' });
  await applyTo(pool, order, anExecutionOf(order, 'FILL', { quantity: '10', price: '1.5' }));
  return instrumentLine.parse({
    ...{ symbol: 'EURUSD', baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.1' },
    ...{ minQuantity: '1', maxQuantity: '99', multiplier: '3', settlement: 'full', moneyDecimals: '2' },
  });
}

test('terms and the cash check are in force again without a confirmation', async () => {
  const instrument = await aTradedInstrument();
  const check = { accountId: 'acme', funds: 'cash', reservePercent: '1' } as const;
  await lose(async () => {
    await importInstruments(pool, [instrument], TESTER, { restate: true });
    await changeTradingRule(pool, { ...check, reason: 'retail' }, 'ann');
  });
  expect([await balanceOf(), await listTradingRules(pool), await waiting()]).toMatchObject([
    '955',
    [{ accountId: null }, check],
    [],
  ]);
});

test('a stop of withdrawals comes back with its refusals, and its removal waits for an operator', async () => {
  const setRule = (stopWithdrawals: 'always' | null) =>
    changeTradingRule(pool, { accountId: 'acme', stopWithdrawals, reason: 'agreed' }, 'ann');
  let first;
  await lose(async () => {
    await setRule('always');
    first = await transfer(WITHDRAWAL);
  });
  const stopped = [{ accountId: null }, { stopWithdrawals: 'always' }];
  expect(first).toMatchObject({ kind: 'refused', stopped: 'withdrawals are stopped' });
  expect([await retry(WITHDRAWAL), await listTradingRules(pool), await waiting()]).toMatchObject([
    first,
    stopped,
    [],
  ]);
  await lose(() => setRule(null));
  expect([await listTradingRules(pool), (await waiting()).length]).toMatchObject([stopped, 1]);
});

test('a corrected currency stays in force if its file has also lowered a limit', async () => {
  const instrument = await aTradedInstrument();
  await importInstruments(pool, [instrument], TESTER, { restate: true });
  const corrected = { ...instrument, quoteCurrency: 'CHF', maxQuantity: '50' };
  await lose(() => importInstruments(pool, [corrected], TESTER, { restate: true }));
  expect([await balanceOf(), (await findFunds(pool, 'acme', 'CHF')).balance, await waiting()]).toEqual([
    '1000',
    '-45',
    [],
  ]);
});
