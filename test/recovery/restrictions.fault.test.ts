// runs: waiting
import { asyncLocalStorage, type Context } from '@temporalio/activity';
import type { ActivityDependencies } from '../../activities';
import { acceptOrder } from '../../activities/accept-order';
import type { Instrument } from '../../src/contracts/instruments';
import { publishedAction } from '../../src/contracts/published';
import type { TradingRuleChange } from '../../src/contracts/trading';
import { listActions } from '../../src/db/audit-log';
import {
  createApiKey,
  findKeyHolder,
  limitAccount,
  revokeApiKey,
  rotateApiKey,
} from '../../src/db/operators/api-keys';
import { listSchedules, removeSchedule, setSchedule } from '../../src/db/money/commission-schedules';
import { firstRow, rfc3339 } from '../../src/db/pool';
import { listAdjustments } from '../../src/db/positions/adjustments';
import { listLostActions } from '../../src/db/recovery/lost-actions';
import { importHolidays, listHolidays } from '../../src/db/trading/holidays';
import { importInstruments, listInstruments, removeInstruments } from '../../src/db/trading/instruments';
import { applyRuleChange, listTradingRules } from '../../src/db/trading/trading-rules';
import { readLast } from '../../src/kafka/topic-reader';
import { restoreActions } from '../../src/recovery/lost-actions';
import { recover } from '../../src/recovery/recovery';
import { TESTER } from '../support/author';
import { startHttpApi } from '../support/http-api';
import { anAcceptedOrder, anOrderCommand, keyOf } from '../support/orders';
import { aBody } from '../support/system';
import {
  confirmAll,
  database,
  findState,
  lifecycle,
  lose,
  makeBackup,
  parts,
  pool,
  publish,
  said,
  send,
  topics,
  waiting,
} from './stores';

const set = (change: Partial<TradingRuleChange>) =>
  applyRuleChange(pool, { accountId: 'acme', reason: 'margin call', ...change }, 'ann');
const rule = async (account = 'acme') =>
  (await listTradingRules(pool)).find(({ accountId }) => accountId === account);
const instrument = (symbol: string, change: Partial<Instrument> = {}): Instrument => ({
  ...{ symbol, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.01' },
  ...{ minQuantity: '1', maxQuantity: '100', timeZone: 'UTC', ...change },
});
const databaseTime = async () =>
  (await firstRow<{ at: string }>(pool, { text: `select ${rfc3339('now()')} as at` }))!.at;
const symbols = async () => (await listInstruments(pool)).map(({ symbol }) => symbol);

test('a restore that has lost only a halt is noticed, and the halt is back before trading opens', async () => {
  const restore = await makeBackup();
  await set({ state: 'HALTED', note: 'ask Ann' });
  await set({ maxOpenOrders: 3, reason: 'another reason' });
  await restore();
  await send(topics.names.operatorActions, ...Array<string>(20).fill('hello'));
  expect(await findState()).toBe('incomplete');
  await recover(parts, { isDryRun: true });
  expect(said).toContain(
    'trading rule acme all symbols: would be in force again (state HALTED, maxOpenOrders 3)',
  );
  expect([await rule(), await listLostActions(pool)]).toEqual([undefined, []]);
  expect(await recover(parts)).toEqual([]);
  expect(await rule()).toMatchObject({
    state: 'HALTED',
    stateReason: 'margin call',
    note: 'ask Ann',
    maxOpenOrders: 3,
  });
  expect([await findState(), await waiting()]).toEqual(['complete', []]);

  await set({ state: 'ACTIVE' });
  await restoreActions(parts);
  expect(await rule()).toMatchObject({ state: 'ACTIVE' });
});

test('of mixed changes the stricter parts come back, and the others when an operator confirms, also after a second restore', async () => {
  await set({
    state: 'HALTED',
    maxPosition: '100',
    maxOrderQuantity: '10',
    maxOpenOrders: 5,
    maxOrderValue: '5',
    valueCurrency: 'USD',
  });
  let last: unknown;
  const terms = async () => ({ ...(await rule()), reason: '', changedBy: '', changedAt: '' });
  const again = await lose(async () => {
    await set({ maxPosition: '9' });
    await set({ state: 'REDUCE_ONLY', maxPosition: '50', maxOrderQuantity: '20', maxOpenOrders: null });
    await set({ maxOpenQuantity: '7', exception: true });
    await set({ maxOrderValue: '100', valueCurrency: 'JPY' });
    await set({ accountId: 'cobalt', state: 'HALTED' });
    await set({ accountId: 'cobalt', state: 'ACTIVE' });
    last = await terms();
  });
  for (const next of [again, () => restoreActions(parts)]) {
    expect(await rule()).toMatchObject({
      ...{ state: 'HALTED', maxPosition: '50', maxOrderQuantity: '10', maxOpenOrders: 5 },
      ...{ maxOpenQuantity: '7', exceptions: [], maxOrderValue: '100', valueCurrency: 'JPY' },
    });
    expect(await rule('cobalt')).toBeUndefined();
    expect(await waiting()).toHaveLength(2);
    await confirmAll();
    expect(await terms()).toEqual(last);
    await next();
  }
  expect([await terms(), await waiting()]).toEqual([last, []]);
});

test('a lost resume does not lift a halt from after the restore', async () => {
  await set({ state: 'HALTED' });
  await lose(() => set({ state: 'ACTIVE' }));
  await set({ state: 'HALTED', reason: 'fraud' });
  await expect(confirmAll()).rejects.toThrow(
    'a later change of the trading rule acme all symbols has replaced it',
  );
  expect(await rule()).toMatchObject({ state: 'HALTED' });
});

test('an interrupted recovery restores the remaining restrictions in its next run, or after another restore', async () => {
  const restore = await makeBackup();
  await set({ state: 'HALTED' });
  await set({ accountId: 'cobalt', state: 'REDUCE_ONLY' });
  await restore();
  const say = (line: string): void => {
    if (line.includes('cobalt')) throw new Error('interrupted');
  };
  await expect(recover({ ...parts, say })).rejects.toThrow('interrupted');
  expect([await findState(), await rule('cobalt')]).toEqual(['incomplete', undefined]);
  await restoreActions(parts);
  expect([await rule(), await rule('cobalt')]).toMatchObject([{ state: 'HALTED' }, { state: 'REDUCE_ONLY' }]);
  expect(await listActions(pool, 10)).toHaveLength(2);

  await set({ accountId: 'during', state: 'HALTED' });
  await restore();
  await restoreActions(parts);
  expect([await rule(), await rule('during'), await waiting()]).toMatchObject([
    { state: 'HALTED' },
    { state: 'HALTED' },
    [],
  ]);
});

test('commission schedules are in force again at once, whether they charge more or less', async () => {
  const charge = (accountId: string, minimum: string) =>
    setSchedule(pool, { accountId, minimum, reason: 'list' }, 'ann');
  const minimums = async () =>
    (await listSchedules(pool)).map(({ accountId, minimum }) => `${accountId} ${minimum}`);
  for (const accountId of ['less', 'more', 'removed']) await charge(accountId, '2');
  const again = await lose(async () => {
    await charge('less', '1');
    await charge('more', '9');
    await charge('more', '3');
    await charge('new', '4');
    await removeSchedule(pool, { accountId: 'removed', reason: 'over' }, 'ann');
  });
  expect([await minimums(), await waiting()]).toEqual([['less 1', 'more 3', 'new 4'], []]);
  await again();
  expect([await minimums(), await waiting()]).toEqual([['less 1', 'more 3', 'new 4'], []]);
});

test('keys are revoked, expire and are limited again', async () => {
  const keys = await Promise.all(['a', 'b', 'slow', 'fast'].map((account) => createApiKey(pool, account)));
  const holders = () => Promise.all(keys.map(({ key }) => findKeyHolder(pool, key)));
  let last: Awaited<ReturnType<typeof holders>> = [];
  await lose(async () => {
    await revokeApiKey(pool, keys[0]!.keyId, TESTER);
    const rotated = await rotateApiKey(pool, keys[1]!.keyId, 3_600_000, TESTER);
    await revokeApiKey(pool, rotated!.keyId, TESTER);
    await limitAccount(pool, 'slow', 5, TESTER);
    await limitAccount(pool, 'fast', 5_000, TESTER);
    last = await holders();
  });
  expect(await holders()).toEqual([undefined, last[1], last[2], { ...last[3], requestsPerSecond: null }]);
  await confirmAll();
  expect([await holders(), await waiting()]).toEqual([last, [`rotate API key ${keys[1]!.keyId}`]]);
});

test('instruments and holidays come back as far as they forbid something', async () => {
  const day = (date: string, tradingHours?: string) => ({
    calendar: 'X',
    date: `2030-01-${date}`,
    tradingHours,
  });
  const [short, long] = [{ tradingHours: 'Mon 10:00-12:00' }, { tradingHours: 'Mon 09:00-17:00' }];
  await importInstruments(pool, [instrument('A'), instrument('B', long), instrument('C', short)], TESTER);
  await importHolidays(pool, [day('01'), day('02'), day('03', '09:00-13:00')], TESTER);
  const both = () => Promise.all([listInstruments(pool), listHolidays(pool)]);
  let last: unknown;
  await lose(async () => {
    await removeInstruments(pool, ['A'], TESTER);
    const changed = [
      instrument('B', { ...short, lotSize: '10', maxQuantity: '500', calendar: 'X' }),
      instrument('C', { ...long, tickSize: '0.001', maxQuantity: '20', stopOrders: 'stop' }),
    ];
    await importInstruments(pool, [...changed, instrument('D')], TESTER);
    await importHolidays(pool, [day('02', '09:00-13:00'), day('03'), day('04')], TESTER);
    last = await both();
  });
  expect(await both()).toMatchObject([
    [
      { symbol: 'B', ...short, lotSize: '10', maxQuantity: '100', calendar: 'X' },
      { symbol: 'C', ...short, tickSize: '0.01', maxQuantity: '20', stopOrders: null },
    ],
    Array(4).fill({ tradingHours: null }),
  ]);
  await confirmAll();
  expect(await both()).toEqual(last);
});

test('the list of instruments never becomes empty by itself, which would allow every symbol', async () => {
  await importInstruments(pool, [instrument('A')], TESTER);
  await lose(async () => {
    await importInstruments(pool, [instrument('B')], TESTER);
    await removeInstruments(pool, ['A'], TESTER);
  });
  expect(await symbols()).toEqual(['B']);
  await lose(() => removeInstruments(pool, ['B'], TESTER));
  expect([await symbols(), await waiting()]).toEqual([['B'], ['remove instruments B']]);
});

test('a first import of instruments comes back, also if it is too large for one message', async () => {
  await lose(() =>
    importInstruments(
      pool,
      Array.from({ length: 3_000 }, (_, index) => instrument(`S${index}`)),
      TESTER,
    ),
  );
  expect([(await symbols()).length, await waiting()]).toEqual([3_000, []]);
});

test('what version 0.3.0 has published comes back, too', async () => {
  const { key, keyId } = await createApiKey(pool, 'acme');
  const halt = '{"state": "HALTED", "reason": "margin call", "accountId": "acme", "maxPosition": "5"}';
  const transfer = 't-1 of acme A TRANSFER {"price": "2", "quantity": "3"} from 2026-03-14 09:00:00+00';
  await lose(async () => {
    const messages = [
      {
        action: 'change trading rule',
        subject: `acme all symbols ${halt}`,
        reason: 'margin call',
        by: 'ann',
      },
      { action: 'revoke API key', subject: `${keyId} of acme`, reason: '', by: '' },
      { action: 'book adjustment', subject: transfer, reason: 'moved', by: 'ann and bob' },
    ];
    for (const message of messages)
      await send(topics.names.operatorActions, { at: await databaseTime(), ...message });
  });
  expect(await rule()).toMatchObject({ state: 'HALTED', maxPosition: '5' });
  expect(await findKeyHolder(pool, key)).toBeUndefined();
  await confirmAll();
  expect(await listAdjustments(pool, { limit: 9 })).toMatchObject([
    { quantity: '3', price: '2', proposedBy: 'ann', decision: { by: 'bob' } },
  ]);
  expect(await findState()).toBe('complete');
});

test('an action that version 0.3.0 has published as well is one action', async () => {
  await set({ state: 'HALTED' });
  await lose(async () => {
    await set({ state: 'ACTIVE' });
    await publish();
    const { at, action, subject, reason, by } = (
      await readLast(topics.kafka, topics.names.operatorActions, publishedAction)
    ).at(-1)!;
    expect(subject).toBe('acme all symbols ACTIVE');
    const whole = 'acme all symbols {"state": "ACTIVE", "accountId": "acme"}';
    await send(topics.names.operatorActions, { at, action, subject: whole, reason, by });
  });
  expect([await findState(), await waiting()]).toEqual([
    'complete',
    ['change trading rule acme all symbols: state ACTIVE'],
  ]);
});

test('the API takes no order and no replacement between a restore and the check that notices it', async () => {
  const api = await startHttpApi({ answerDeadlineMs: 300 }, { ...database, drop: () => Promise.resolve() });
  lifecycle.started('API', () => api.stop());
  const client = await api.client('acme');
  const { clientOrderId } = keyOf(await anAcceptedOrder(pool, { accountId: 'acme' }));
  const replacement = {
    headers: { 'content-type': 'application/json' },
    body: '{"replaceId":"r","quantity":"99"}',
  };
  const codes = async () =>
    [
      await client.submit(aBody()),
      await client.call('POST', `/v1/orders/${clientOrderId}/replace`, replacement),
    ].map(({ json }) => json['code']);
  expect(await findState()).toBe('complete');
  const restore = await makeBackup();
  await set({ state: 'HALTED' });
  await restore();
  expect(await codes()).toEqual(['DATABASE_UNAVAILABLE', 'DATABASE_UNAVAILABLE']);
  await findState();
  expect(await codes()).toEqual(['ORDERS_MISSING', 'ORDERS_MISSING']);
});

test('an order that was being accepted during the restore waits as well', async () => {
  await findState();
  await (
    await makeBackup()
  )();
  const command = anOrderCommand({}, '2100-01-01T00:00:00Z');
  const retry = { info: { isLocal: false }, heartbeat: () => undefined } as unknown as Context;
  const accepting = asyncLocalStorage.run(retry, () =>
    acceptOrder({ pool } as ActivityDependencies, command),
  );
  await expect(accepting).rejects.toMatchObject({ type: 'DatabaseUnavailable', nonRetryable: false });
});
