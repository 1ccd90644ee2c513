import * as fc from 'fast-check';
import { registerNight } from '../../src/cli/night';
import { registerStatement } from '../../src/cli/statement';
import { Tekil } from '../../src/client/tekil';
import { dayEvent } from '../../src/contracts/closing-days';
import { closeDueDays } from '../../src/db/closing-days/close-due-days';
import { beginRun } from '../../src/db/closing-days/due-closings';
import { decideAdjustment, proposeAdjustment } from '../../src/db/positions/adjustments';
import { PAGE_ACCOUNTS } from '../../src/db/reconciliation/close-accounts';
import { numberDayEvents } from '../../src/db/reconciliation/day-events';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { withdrawStatement } from '../../src/db/reconciliation/statements';
import { finalMonth } from '../../src/domain/closing-days';
import { nextDay, tradingDayOf } from '../../src/domain/trading-day';
import { aTransfer } from '../operators/action-cases';
import { listenForEvents } from '../orders/event-listener';
import { runTask } from '../plans/write-off-model';
import { TESTER } from '../support/author';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { runTekil } from '../support/run-tekil';
import { waitFor } from '../support/wait-for';
import { Closer } from './auto-close';
import { at, Broker, MON, tradingDayEnd, TUE, WED } from './broker';

const PRICES = { EURUSD: '1.1' };

let api: HttpApi;
let broker: Broker;
let closer: Closer;

async function setup(firstDay = MON): Promise<void> {
  api = await startHttpApi();
  broker = await Broker.open(api.pool, firstDay);
  closer = new Closer(broker);
}

const tekil = (register: typeof registerNight, line: string) =>
  runTekil(register, [...line.split(' '), '--database-url', api.pool.options.connectionString!]);
const propose = (accountId: string, id = accountId) =>
  proposeAdjustment(api.pool, { ...aTransfer({ accountId }), id }, 'ann');
const discard = (id: string) => decideAdjustment(api.pool, { id, isBooked: false, reason: 'no', by: 'bob' });

/** Imports the venue's file with the fills that match a condition. */
async function importFills(name: string, where: string) {
  const { rows } = await api.pool.query<{ line: string }>(`
    select concat_ws(',', execution_id, account_id, symbol, side, quantity, price, to_json(executed_at) #>> '{}') as line
    from fills where ${where}`);
  const text = [
    'executionId,accountId,symbol,side,quantity,price,executedAt',
    ...rows.map(({ line }) => line),
  ];
  const file = () => [Buffer.from(text.join('\n'))];
  const format = { accounts: 'all' } as const;
  return importStatementFile(api.pool, { source: 'TEST', name, file, format, importedBy: 'ann' });
}

describe('the schedule', () => {
  afterEach(() => api.stop());

  test('closes each day from the present one, after the delay and the night, with the rights of a process', async () => {
    await setup();
    await closer.holder('acme', at(MON));
    await broker.night(MON, PRICES);
    expect(await closer.run()).toBe(0);
    await closer.choose({ afterMinutes: 120 });
    await broker.night(TUE, PRICES);
    expect([await closer.run(), await closer.waits()]).toEqual([0, []]);

    await broker.endDay(WED, PRICES);
    broker.calendar.nowMs = Date.parse(at(WED, '19:00'));
    expect(await closer.waits()).toEqual([expect.stringContaining(`${TUE} waits for the schedule`)]);
    const { pool } = api.deps;
    await closeDueDays(pool, await beginRun(pool), broker.calendar, () => true);
    expect([await closer.closed(), await closer.waits()]).toEqual([
      [`acme ${TUE}`],
      [`${WED} waits for its night`],
    ]);
    await broker.run();
    expect([await closer.run(), await closer.run(), await closer.waits()]).toEqual([1, 0, []]);

    await closer.choose('off');
    await broker.night(nextDay(WED), PRICES);
    expect(await closer.run()).toBe(0);
  });

  test('lets an account wait for a decision or a price, closes the others, and then its days in order', async () => {
    await setup();
    await closer.choose();
    for (const name of ['acme', 'birch']) await closer.holder(name, at(MON));
    await closer.holder('cobalt', at(MON), 'US500');
    await propose('birch');
    for (const day of [MON, TUE]) await broker.night(day, PRICES);
    await closer.run();
    expect(await closer.closed()).toEqual([`acme ${MON}`, `acme ${TUE}`]);
    expect(await closer.waits()).toEqual([
      `${MON} of birch waits for a decision on 1 adjustment awaiting approval`,
      expect.stringMatching(`^${MON} of cobalt waits for .*closing price of US500`),
    ]);
    const observer = await api.client('desk', 'observer');
    expect((await observer.get('/v1/operator/nights')).json).toMatchObject({
      autoClose: { waits: [{ since: at(MON, '17:00'), accounts: { count: 1, first: ['birch'] } }, {}, {}] },
    });
    expect((await tekil(registerNight, 'night show')).out).toContain(`${MON} of birch waits for a decision`);

    await discard('birch');
    await api.pool.query(
      `update due_closings set due_at = now() + interval '50 minutes' where account_id = 'cobalt'`,
    );
    for (const day of [MON, TUE]) await broker.givePrices(day, { US500: '1.2' });
    expect([await closer.run(), await closer.waits()]).toEqual([4, []]);
  });

  test('waits for the price of an equity, although no swap needs it, and tries less and less often', async () => {
    await setup();
    await closer.choose();
    const acme = await closer.holder('acme', at(MON));
    await broker.night(MON);
    await broker.night(TUE, PRICES);
    await closer.run();
    expect(await closer.waits()).toEqual([expect.stringContaining('the closing price of EURUSD')]);
    const pause = async () => {
      await closer.run();
      const { rows } = await api.pool.query(
        `select round(extract(epoch from due_at - now()) / 60)::integer as m from due_closings`,
      );
      return rows[0] as unknown;
    };
    await api.pool.query(`update due_closings set waits_since = now() - interval '20 minutes'`);
    expect(await pause()).toEqual({ m: 20 });
    await api.pool.query(`update due_closings set waits_since = now() - interval '1 day'`);
    expect(await pause()).toEqual({ m: 20 });

    await acme.close(MON);
    expect(await closer.waits()).toEqual([]);
    await closer.run();
    expect(await closer.closed()).toEqual([`acme ${MON}`, `acme ${TUE}`]);
  });

  test("waits for an awaited source's statement only where it has traded, and then for the breaks", async () => {
    await setup();
    await closer.holder('acme', at(MON));
    await broker.night(MON, PRICES);
    await closer.choose({ awaits: ['TEST'] });
    for (const [name, time] of Object.entries({
      birch: '10:00',
      cobalt: '11:00',
      dune: '12:00',
      elm: '13:00',
    }))
      await closer.holder(name, at(TUE, time));
    await broker.night(TUE, PRICES);
    await withdrawStatement(api.pool, { ...TESTER, id: (await importFills('wrong.csv', 'true')).id });
    await closer.run();
    expect(await closer.closed()).toEqual([`acme ${TUE}`]);
    expect(await closer.waits()).toEqual([
      `${TUE} of birch, cobalt, dune, elm waits for the statement of TEST`,
    ]);

    await api.pool.query(`update due_closings set due_at = now() + interval '50 minutes'`);
    await importFills('part.csv', `account_id in ('birch', 'dune')`);
    expect(await closer.run()).toBe(2);
    expect(await closer.waits()).toEqual([
      `${TUE} of elm waits for the statement of TEST`,
      `${TUE} of cobalt waits for a decision on 1 open break`,
    ]);
    await importFills('all.csv', `account_id <> 'acme'`);
    expect([await closer.run(), await closer.waits()]).toEqual([2, []]);
  });

  test('states no debt that is about to be written off, and waits for no check of a later day', async () => {
    await setup();
    await closer.choose();
    await api.pool.query(`insert into plan_write_offs values ('retail', $1, true)`, [at(MON, '08:00')]);
    for (const [name, day] of Object.entries({ acme: MON, birch: TUE })) {
      const client = await closer.saver(name, at(MON, '08:00'));
      await client.join('retail', at(MON, '08:00'));
      await client.trade('US500', '100', '1000', at(day, '10:00'));
      await client.trade('US500', '-100', '860', at(day, '11:00'));
    }
    await broker.night(MON);
    await closer.run();
    expect(await closer.waits()).toEqual([`${MON} of acme waits for its pending write-off`]);

    await runTask(api.pool);
    await closer.run();
    const { rows } = await api.pool.query(
      `select report #>> '{balances,0,closing}' as closing from day_reports order by account_id`,
    );
    expect(rows).toEqual([{ closing: '0' }, { closing: '10000' }]);
  });

  test('closes nothing while the books may be incomplete', async () => {
    await setup();
    await closer.choose();
    await closer.holder('acme', at(MON));
    await broker.night(MON, PRICES);
    await api.pool.query(`update event_publication set checked_database = 'another one'`);
    expect([await closer.run(), await closer.waits()]).toEqual([
      0,
      [expect.stringContaining('complete books')],
    ]);
    await expect(closer.choose('off')).rejects.toThrow('incomplete');
  });

  test('goes on after a full page, and past an account that fails', async () => {
    await setup();
    await closer.choose();
    const ids = Array.from({ length: PAGE_ACCOUNTS + 2 }, (_, index) => `a${1000 + index}`);
    for (const id of ids) await closer.saver(id, at(MON));
    await api.pool.query(
      `alter table day_reports add constraint broken check (account_id <> '${ids.at(-2)}')`,
    );
    await broker.night(MON);
    expect(await closer.run()).toBe(PAGE_ACCOUNTS + 1);
    expect(await closer.waits()).toEqual([expect.stringMatching(`of ${ids.at(-2)} waits for .*broken`)]);
    await api.pool.query('alter table day_reports drop constraint broken');
    expect([await closer.run(), await closer.waits()]).toEqual([1, []]);
  });

  test('closes each day once and in order, among interrupted runs, races with close-day and waits', async () => {
    await setup();
    await closer.choose();
    const names = ['a', 'b', 'c', 'd'];
    const clients = await Promise.all(names.map((name) => closer.holder(name, at(MON))));
    const step = fc.tuple(fc.constantFrom('end', 'wait', 'decide', 'step', 'race'), fc.nat(names.length - 1));
    const held = new Map<string, string>();
    const days: string[] = [];
    const ofHeld = (all: string[]) => all.filter((key) => held.has(key[0]!));
    for (const [index, [kind, which]] of (await fc.sample(step, { seed: 149, numRuns: 60 })).entries()) {
      const name = names[which]!;
      const before = await closer.closed();
      const firstOpen = days.find((day) => !before.includes(`${name} ${day}`));
      const steps = {
        end: () => broker.night((days[days.length] = nextDay(MON, days.length)), PRICES),
        wait: async () => held.has(name) || held.set(name, (await propose(name, `p${index}`)).id),
        decide: () => held.has(name) && discard(held.get(name)!).then(() => held.delete(name)),
        step: () => closer.run(() => false),
        race: () =>
          firstOpen !== undefined &&
          !held.has(name) &&
          Promise.all([closer.run(), closer.run(), clients[which]!.close(firstOpen)]),
      };
      await steps[kind]();
      expect(ofHeld(await closer.closed())).toEqual(ofHeld(before));
    }
    for (const id of held.values()) await discard(id);
    await closer.run();

    const all = names.flatMap((name) => days.map((day) => `${name} ${day}`));
    expect([days.length > 5, await closer.closed(), await closer.waits()]).toEqual([true, all, []]);
    const events = (await closer.events()).map(({ accountId, day }) => `${accountId} ${day}`);
    expect(events.toSorted((one, other) => one[0]!.localeCompare(other[0]!))).toEqual(all);
    const entries = await api.pool.query(`select from audit_log where action = 'close day'`);
    expect(entries.rowCount).toBe(all.length);
  });

  test('sends an event for each statement, also for a month of an idle account and a closing by hand', async () => {
    await setup('2026-02-26');
    await closer.choose();
    const acme = await closer.holder('acme', at('2026-02-26'));
    await closer.saver('idle', at('2026-02-26'));
    const [own, desk] = [await api.client('idle', 'read'), await api.client('desk', 'observer')];
    const { events } = await listenForEvents(api.port, own.key, undefined, '/v1/day-events');
    for (const day of ['2026-02-26', '2026-02-27', '2026-02-28']) await broker.night(day, PRICES);
    await closer.run();
    await numberDayEvents(api.deps.pool);
    await waitFor('both events', () => events.length === 2);
    expect(events.map((each) => dayEvent.parse(each))).toMatchObject([
      { accountId: 'idle', day: '2026-02-26' },
      { accountId: 'idle', day: '2026-02-28', month: '2026-02' },
    ]);

    // No event has this number, as after a restore.
    const after = (await closer.events()).at(-1)!.number + 1;
    const client = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: desk.key });
    const stream = client.dayEvents({ after, allAccounts: true })[Symbol.asyncIterator]();
    const next = stream.next();
    await broker.night('2026-03-01', PRICES);
    await acme.close('2026-03-01');
    await numberDayEvents(api.deps.pool);
    expect(Object.keys((await next).value as object)).toEqual(['number', 'accountId', 'day', 'statementId']);
    await stream.return?.();
    const future = { headers: { 'last-event-id': '999999999999999' } };
    expect((await own.call('GET', '/v1/day-events', future)).status).toBe(400);
  });

  test('is chosen with a command, which keeps the first day and refuses mistakes', async () => {
    await setup();
    await closer.holder('acme', at(MON));
    const choose = (options: string) =>
      tekil(registerStatement, `statement auto-close --reason x ${options}`.trim());
    const today = tradingDayOf(Date.now(), tradingDayEnd);
    await expect(choose('')).rejects.toThrow('--after or --off is required');
    await expect(choose('--after 2h --await test')).rejects.toThrow(
      '--await test does not exist; did you mean TEST?',
    );
    expect(await choose('--after 1h30m --await TEST --await NEW')).toMatchObject({
      out: expect.stringContaining(
        `from ${today} on, each day closes 1 h 30 min after its end, once its trades at NEW, TEST`,
      ) as string,
      err: expect.stringContaining('no fill has the source NEW') as string,
    });
    expect(await closer.choose()).toEqual({
      autoClose: { afterMinutes: 0, awaits: [], firstDay: today },
      notes: ['days no longer wait for the statements of NEW, TEST'],
    });
    expect((await choose('--off')).out).toContain('no day closes by itself');
  });
});

test.each([
  ['2026-02-28', '2026-02-27', '2026-02'],
  ['2026-03-01', '2026-02-28', undefined],
  ['2026-03-02', '2026-02-27', '2026-02'],
  ['2026-03-03', '2026-03-02', undefined],
  ['2026-03-02', undefined, undefined],
])('closing %s after %s makes this month final: %s', (day, previous, month) => {
  expect(finalMonth(day, previous)).toBe(month);
});
