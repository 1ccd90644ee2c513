import type { CommissionSchedule } from '../../src/contracts/commissions';
import { listSchedules } from '../../src/db/money/commission-schedules';
import { importInstruments } from '../../src/db/trading/instruments';
import { anInstrument, FundedAccount, openMarket } from '../money/funded-account';
import { openDesk, registerAll, type Desk, type Fields } from '../operators/desk';
import { TESTER } from '../support/author';
import type { HttpClient } from '../support/http-api';
import { anExecutionOf, applyTo } from '../support/orders';
import { runTekil } from '../support/run-tekil';

const PATH = '/v1/operator/commissions';
const reason = 'price list';

let desk: Desk;
let observer: HttpClient;
beforeAll(async () => {
  desk = await openDesk();
  observer = await desk.api.client('desk', 'observer');
  await openMarket(desk.api.pool);
  await importInstruments(desk.api.pool, [anInstrument('PLAIN')], TESTER);
});
beforeEach(() => desk.api.pool.query('delete from commission_schedules'));
afterAll(() => desk.stop());

const tekil = async (line: string) => (await runTekil(registerAll, `commission ${line}`.split(' '))).out;
const set = (fields: Fields) => desk.run('setCommissionSchedule', { ...fields, reason });

/** Buys 10 at 50, and returns the commission of the account's latest fill. */
async function charge(account: FundedAccount, symbol: string, executedAt = '2026-03-14T09:00:00Z') {
  const order = await account.accepted({ symbol, quantity: '10' });
  await applyTo(
    desk.api.pool,
    order,
    anExecutionOf(order, 'FILL', { quantity: '10', price: '50', executedAt }),
  );
  const { json } = await observer.get(`/v1/operator/fills?clientOrderId=${order.request.clientOrderId}`);
  return (json['fills'] as { commission?: { amount: string } }[])[0]?.commission?.amount;
}

describe('a schedule', () => {
  test('applies if it is the most specific one, and only to symbols that move money', async () => {
    const [own, other] = [await FundedAccount.open(desk.api.pool), await FundedAccount.open(desk.api.pool)];
    const { accountId } = own;
    await set({ minimum: '1' });
    await set({ symbol: 'ACME', minimum: '2' });
    await set({ accountId, minimum: '3' });
    await set({ accountId, symbol: 'ES', perUnit: '0' });
    expect((await observer.get(`${PATH}?accountId=${accountId}`)).json['schedules']).toHaveLength(4);
    expect((await observer.get(`${PATH}?accountId=${other.accountId}`)).json['schedules']).toHaveLength(2);
    const charges = (account: FundedAccount) =>
      Promise.all(['CALL', 'ACME', 'ES', 'PLAIN'].map((symbol) => charge(account, symbol)));
    expect(await charges(other)).toEqual(['-1', '-2', '-1', undefined]);
    expect(await charges(own)).toEqual(['-3', '-3', undefined, undefined]);
    await desk.run('removeCommissionSchedule', { accountId, reason });
    expect(await charges(own)).toEqual(['-1', '-2', undefined, undefined]);
  });

  test('is replaced as a whole, listed and removed', async () => {
    const lines = async (line: string) => (await tekil(line)).replaceAll(/, \S+Z\)/g, ')').split('\n');
    await tekil('set --account desk --percent 5 --reason old');
    await tekil('set --account desk --per-unit 0.000035 --currency USD --reason lots --by ann');
    await tekil('set --symbol ES --minimum 0 --reason offer --by ann');
    await tekil('set --per-unit 0.005 --percent 0.010 --minimum 1 --reason list --by ann');
    expect(await lines('list')).toEqual([
      'all accounts, all symbols:  0.005 per unit, 0.01 %, at least 1  (list; ann)',
      'all accounts, ES:  free  (offer; ann)',
      'desk, all symbols:  0.000035 per unit, in USD with 2 decimals  (lots; ann)',
    ]);
    const schedules = JSON.parse(await tekil('list --json')) as CommissionSchedule[];
    expect((await observer.get(PATH)).json).toEqual({ schedules });
    const { json: first } = await observer.get(`${PATH}?limit=1`);
    const { json: rest } = await observer.get(`${PATH}?limit=2&cursor=${String(first['nextCursor'])}`);
    expect([first['schedules'], rest]).toEqual([
      schedules.slice(0, 1),
      { schedules: schedules.slice(1), nextCursor: null },
    ]);
    expect(await tekil('remove --symbol ES --reason over')).toBe('removed the schedule for all accounts, ES');
    expect(await tekil('remove --symbol ES --reason over')).toBe('there is no schedule for all accounts, ES');
    expect(await lines('list')).toHaveLength(2);
  });

  test('that is set by many at once is stored once', async () => {
    const answers = await Promise.all(['1', '2', '3', '4'].map((minimum) => set({ symbol: 'ES', minimum })));
    expect(answers).toEqual(Array(4).fill({ notes: '' }));
    expect(await listSchedules(desk.api.pool)).toHaveLength(1);
  });

  test('for all symbols says which stay free, and that its amounts are in several currencies', async () => {
    expect((await set({ minimum: '1' })).notes.split(' | ')).toEqual([
      'a commission needs a settlement, so orders in PLAIN stay free',
      'the amounts are in the quote currency of each symbol: USD, USDT',
    ]);
    expect((await set({ minimum: '1', currency: 'USD' })).notes).not.toContain('amounts');
  });

  test.each<[Fields, string, string]>([
    [{}, 'perUnit is required', '--per-unit is required'],
    [{ perUnit: '-1' }, 'perUnit must not be negative', '--per-unit must not be negative'],
    [{ minimum: '1,5' }, 'minimum must be a decimal', '--minimum must be a decimal'],
    [{ percent: 'one' }, 'percent must be a decimal', '--percent must be a decimal'],
    [{ percent: '100.1' }, 'percent must be at most 100', '--percent must be at most 100'],
    [{ percent: '1', currency: 'USD' }, 'currency is only allowed', '--currency is only allowed'],
    [{ minimum: '1', currency: 'UDS' }, 'currency is not a currency of', '--currency is not a currency of'],
    [{ minimum: '1', decimals: 2 }, 'decimals is only allowed', '--decimals is only allowed'],
    [
      { minimum: '1', currency: 'USD', decimals: 19 },
      'decimals must be a whole',
      '--decimals must be a whole',
    ],
    [
      { minimum: '1', currency: 'USD', decimals: 1.5 },
      'decimals must be a whole',
      '--decimals must be a whole',
    ],
    [{ minimum: '1', symbol: 'PLAIN' }, 'symbol must have an instrument', '--symbol must have an instrument'],
    [{ minimum: '1', symbol: 'acme' }, 'did you mean ACME?', 'did you mean ACME?'],
    [{ minimum: '1', accountId: 'Desk' }, 'accountId does not exist', '--account does not exist'],
  ])('with %j is refused, and the error names the field', async (fields, byRoute, byCommand) => {
    expect((await set(fields)).refusal).toContain(byRoute);
    expect((await desk.run('commission set', { ...fields, reason })).refusal).toContain(byCommand);
    expect(await listSchedules(desk.api.pool)).toEqual([]);
  });
});

describe('the report', () => {
  test('adds up a period by account, currency and trading day, in pages', async () => {
    const accounts = [await FundedAccount.open(desk.api.pool), await FundedAccount.open(desk.api.pool)];
    await set({ minimum: '1.5' });
    // The day ends at 17:00 in New York, whose clocks are put forward on 9 March.
    const times = ['07T21:59:59', '08T21:59:59', '08T22:00:00', '09T20:59:59', '09T21:00:00'];
    for (const account of accounts) {
      for (const time of times) await charge(account, 'ACME', `2025-03-${time}Z`);
      await charge(account, 'BTCUSDT', '2025-03-09T12:00:00Z');
      await account.report('-7', { occurredAt: '2025-03-09T12:00:00Z' });
    }
    const ids = accounts.map(({ accountId }) => accountId).toSorted();
    const rowsOf = (id: string) => [
      `${id},USD,2025-03-08,-1.5`,
      `${id},USD,2025-03-09,-3`,
      `${id},USDT,2025-03-09,-1.5`,
    ];

    const pages: string[] = [];
    for (let more: string | undefined = ''; more !== undefined;) {
      const { json } = await observer.get(`${PATH}/report?from=2025-03-08&to=2025-03-09&limit=1${more}`);
      pages.push(...(json['days'] as object[]).map((row) => Object.values(row).join()));
      more = typeof json['nextCursor'] === 'string' ? `&cursor=${json['nextCursor']}` : undefined;
    }
    expect(pages).toEqual(ids.flatMap(rowsOf));
    expect((await tekil(`report --from 2025-03-08 --to 2025-03-09 --account ${ids[1]}`)).split('\n')).toEqual(
      ['accountId,currency,day,commissions', ...rowsOf(ids[1]!)],
    );
  });

  test.each([
    ['from=2026-03-02&to=2026-03-01', 'to'],
    ['from=2025-03-01&to=2026-03-02', 'to'],
    ['from=2026-03-01&to=soon', 'to'],
    ['from=0000-01-01&to=2026-03-01', 'from'],
    ['to=2026-03-01', 'from'],
    ['from=2026-03-01&to=2026-03-01&cursor=YQ', 'cursor'],
  ])('refuses %s', async (query, field) => {
    expect((await observer.get(`${PATH}/report?${query}`)).json).toMatchObject({ errors: [{ field }] });
  });

  test.each(['from=2025-03-01&to=2026-03-01', 'from=9999-12-31&to=9999-12-31'])(
    'allows %s',
    async (query) => {
      expect((await observer.get(`${PATH}/report?${query}`)).status).toBe(200);
    },
  );
});
