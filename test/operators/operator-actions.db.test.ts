import { auditEntry, type AuditEntry } from '../../src/contracts/audit-log';
import { ENTRY_COLUMNS, listActions } from '../../src/db/audit-log';
import { askVenueAsOperator, cancelOrderAsOperator } from '../../src/db/orders/order-actions';
import { findOrder } from '../../src/db/orders/orders';
import { allRows } from '../../src/db/pool';
import { inTransaction } from '../../src/db/transaction';
import { anOrder } from '../support/http-api';
import { anAcceptedOrder } from '../support/orders';
import { claimPlans } from '../support/outbox';
import { aDifference, aTransfer } from './action-cases';
import { aSceneAt, CASES, hashTables } from './all-cases';
import { COMMANDS, hasOption, openDesk, OPERATIONS, type Desk, type Fields } from './desk';

// As in the routes, Temporal is a fake.
jest.mock('../../src/services/shared/temporal-client', () => ({
  withTemporal: (_config: unknown, _logger: unknown, work: () => unknown) => work(),
}));
jest.mock('../../src/services/shared/order-workflows', () => ({
  connectExecutionDelivery: () => ({ deliver: jest.fn() }),
  connectOrderWorkflows: () => ({ resume: jest.fn() }),
}));
// No venue answers, so `cancel-all` would wait for an hour and a half.
jest.mock('../../src/db/orders/mass-cancels', () => ({
  ...jest.requireActual<object>('../../src/db/orders/mass-cancels'),
  findMassCancelProgress: () => ({ requested: 0, confirmed: 0, stillOpen: 0, endedAt: 'now' }),
}));

/** Commands that only read, or that install, run and repair Tekil. */
const NO_ACTIONS = `
  executions try-decoder, swaps list, night show,
  accounts list, balances list, balances entries, commission list, commission report, margin, margin history, group list, group show,
  start, demo, samples, run, status, migrate, bootstrap, kafka-acls, recover, order repair, schedules apply, schedules show, dedup status, adapter-check, alpaca-check,
  fix install, fix status, openapi, schemas, api-key list, trading show, trading explain, trading list-cancel-all, instruments list, instruments names list,
  holidays list, order list, plan list, positions list, price list, order show, executions list, executions show, positions adjustments, positions verify, statement day, statement month,
  statement fills, statement positions, statement profits, reconcile preview, reconcile statements, reconcile list, venues show,
  firm income, firm exposure, installation pin, installation show, installation unpin`
  .split(',')
  .map((command) => command.trim());

let desk: Desk;
beforeAll(async () => {
  desk = await openDesk();
  await anAcceptedOrder(desk.api.pool, { accountId: 'cobalt' });
  await desk.api.pool.query(`alter table audit_log add check (reason <> 'unrecordable')`);
});
afterAll(() => desk.stop());

const aScene = () => aSceneAt(desk);

/** A list of decisions is answered even if each of them is refused, so it keeps a receipt. */
async function readTables() {
  await desk.api.pool.query(`delete from audit_log where subject ~ '^POST .*/differences/(adopt|accept)$'`);
  return hashTables(desk.api.pool);
}

/** Undefined if the action has no dry run. */
function runDry(way: string, fields: Fields) {
  if (OPERATIONS.has(`${way}DryRun`)) return desk.run(`${way}DryRun`, fields);
  return COMMANDS.has(way) && hasOption(way, '--dry-run')
    ? desk.run(way, { ...fields, dryRun: true })
    : undefined;
}

const entriesWith = (reason: string) =>
  allRows<AuditEntry>(desk.api.pool, {
    text: `select ${ENTRY_COLUMNS}, input from audit_log where reason = $1`,
    values: [reason],
  });

describe('an action of an operator', () => {
  test('has a case for each operation and command', () => {
    const changing = [
      ...[...OPERATIONS]
        .filter(([id, { permission }]) => permission !== 'observe' && !id.endsWith('DryRun'))
        .map(([id]) => id),
      ...[...COMMANDS.keys()].filter((command) => !NO_ACTIONS.includes(command)),
    ];
    // Running the night decides nothing: it only does now what the schedule would do.
    expect(new Set([...CASES.map(({ way }) => way), 'runNight', 'night run'])).toEqual(new Set(changing));
  });

  test.each(CASES)('has one audit entry, and none if it fails: $action by $way', async (each) => {
    const { action, way, refused, values } = each;
    const reason = `${action} by ${way}`;
    const fields = { ...(await each.given(await aScene())), reason };

    const tables = await readTables();
    expect((await desk.run(way, { ...fields, ...refused[0] })).refusal).toContain(refused[1]);
    expect((await desk.run(way, { ...fields, reason: 'unrecordable' })).refusal).toBeDefined();
    expect((await runDry(way, fields))?.refusal).toBeUndefined();
    expect(await readTables()).toEqual(tables);

    const earlier = await listActions(desk.api.pool, 1);
    expect((await desk.run(way, fields)).refusal).toBeUndefined();
    const [shown, ...others] = await listActions(desk.api.pool, 2);
    expect(others).toEqual(earlier);
    expect(shown).toMatchObject({ action, reason, by: desk.by, sameAccount: false });
    expect(JSON.stringify(shown!.before).replaceAll('"', '')).toContain(values[0]);
    expect(JSON.stringify(shown!.after).replaceAll('"', '')).toContain(values[1]);

    // A price with a new key is a new price. Only the command can set one without a key.
    const countsAgain = each.countsAgain ?? way === 'setPrice';
    await desk.run(way, fields);
    const entries = (await entriesWith(reason)).map((entry) => auditEntry.parse(entry));
    expect(entries).toHaveLength(countsAgain ? 2 : 1);
    expect(JSON.stringify(entries)).not.toMatch(/tk_|key_?hash/i);
  });

  test('that sends an order is recorded once, also while its outcome is unknown', async () => {
    const start = jest.spyOn(desk.api.workflows, 'start').mockRejectedValue(new Error('no answer'));
    const order = { ...(await aScene()).order.request, clientOrderId: 'lost', reason: 'in doubt' };
    await Promise.all([1, 2, 3].map(() => desk.run('submitOrderAsOperator', order)));
    start.mockRestore();
    expect(await entriesWith('in doubt')).toHaveLength(1);
  });

  test('that Temporal carries out is recorded although its answer is lost', async () => {
    const { pool } = desk.api;
    const order = (await findOrder(pool, (await aScene()).order.request))!;
    const author = { by: 'ann', reason: 'lost answer' };
    const lost = jest.fn().mockRejectedValue(new Error('no answer'));
    await expect(cancelOrderAsOperator(pool, order, author, lost)).rejects.toThrow('no answer');
    expect(await entriesWith(author.reason)).toHaveLength(1);
  });

  test('that asks the venue stores one request until that has left, also during a recovery', async () => {
    const { pool } = desk.api;
    const order = (await findOrder(pool, (await aScene()).order.request))!;
    const ask = () => askVenueAsOperator(pool, order, { by: 'ann', reason: 'nothing heard' });
    const claim = () =>
      inTransaction(pool, async (connection) => {
        await connection.query('update event_publication set recovery_from = now()');
        const claimed = await claimPlans(connection, 60_000);
        await connection.query('update event_publication set recovery_from = null');
        return claimed.filter(({ orderId }) => orderId === order.id).map(({ command }) => command);
      });
    await ask();
    await ask();
    expect(await claim()).toEqual(['STATUS_REQUEST']);
    await ask();
    expect(await claim()).toEqual(['STATUS_REQUEST']);
    expect(await entriesWith('nothing heard')).toHaveLength(3);
  });
});

describe('an unknown name', () => {
  const reason = 'a test';
  const day = '2026-03-14';
  const withFields = (fields: Fields, ...ways: string[]) => ways.map((way) => [way, fields] as const);
  const stopping = [
    ...withFields({ state: 'HALTED', reason }, 'changeTradingRule', 'trading set'),
    ...withFields({ reason }, 'cancelAll', 'trading cancel-all'),
    ...withFields({}, 'countOpenOrders'),
  ];
  const misleading = [
    ...stopping,
    ...withFields(
      {},
      'order list',
      'positions list',
      'order verify',
      'positions verify',
      'statement fills',
      'statement positions',
      'statement profits',
    ),
    ...withFields({ day }, 'getDayReport', 'statement day'),
    ...withFields({ month: day.slice(0, 7) }, 'getMonthReport', 'statement month'),
    ...withFields({ day, reason }, 'closeDay', 'statement close-day'),
    ...withFields(
      { ...aTransfer({ accountId: 'new' }), kind: 'OPENING_BALANCE' },
      'proposeAdjustment',
      'positions adjust',
    ),
  ];
  const harmless = [
    ...withFields({ state: 'ACTIVE', maxPosition: '5', reason }, 'changeTradingRule', 'trading set'),
    ...withFields({}, 'api-key limit', 'api-key list', 'executions list', 'listSetAsideExecutions'),
    ...withFields({}, 'searchOrders', 'listAllPositions', 'listAdjustments', 'listDifferences'),
  ];
  const warning = (name: string) => ({
    refusal: undefined,
    notes: expect.stringContaining(`did you mean ${name}?`) as string,
  });

  test.each(misleading)(
    'of an account is refused by %s only if it is another spelling',
    async (way, fields) => {
      for (const accountId of ['Cobalt', 'co-balt'])
        expect((await desk.run(way, { ...fields, accountId })).refusal).toContain('did you mean cobalt?');
      expect(await desk.run(way, { ...fields, accountId: 'cobolt' })).toEqual(warning('cobalt'));
    },
  );

  test.each(stopping)('of a symbol is refused by %s only if it is another spelling', async (way, fields) => {
    for (const symbol of ['eurusd', 'EUR/USD'])
      expect((await desk.run(way, { ...fields, symbol })).refusal).toContain('did you mean EURUSD?');
    expect(await desk.run(way, { ...fields, symbol: 'EURUSDT' })).toEqual(warning('EURUSD'));
  });

  test.each(harmless)('gets a warning from %s', async (way, fields) => {
    expect(await desk.run(way, { ...fields, accountId: 'Cobalt' })).toEqual(warning('cobalt'));
    expect(await desk.run(way, { ...fields, accountId: 'cobalt' })).toEqual({ notes: '' });
  });

  test('can be halted before its key is created', async () => {
    const { notes } = await desk.run('trading set', { accountId: 'zinc', state: 'HALTED', reason });
    expect(notes).toBe('note: the account zinc has no key and no orders yet');
    const client = await desk.api.client('zinc');
    expect((await client.submit(anOrder())).json).toMatchObject({ code: 'TRADING_HALTED' });
  });

  test('is known once it has a key, however it is spelt', async () => {
    await desk.api.client('nickel');
    expect(await desk.run('api-key create', { accountId: 'Nickel' })).toEqual(warning('nickel'));
    expect(await desk.run('cancelAll', { accountId: 'Nickel', reason })).toEqual({
      notes: 'this applies to Nickel, not to nickel',
    });
  });

  test('that resembles no known one can get a position from the command line and from a statement', async () => {
    const { pool } = desk.api;
    const transfer = aTransfer({ accountId: 'tungsten' });
    expect((await desk.run('proposeAdjustment', transfer)).refusal).toContain('does not exist');
    expect(await desk.run('positions adjust', transfer)).toEqual({
      notes: 'note: the account tungsten has no key and no orders yet',
    });
    expect(
      (await desk.run('positions book', { adjustmentId: transfer.id, reason, by: 'bob' })).refusal,
    ).toBeUndefined();
    const differenceId = await aDifference({ pool, accountId: 'vanadium' });
    expect((await desk.run('reconcile adopt', { differenceId, price: '1', reason })).refusal).toBeUndefined();
  });

  test('gets no booking from a proposal of an earlier version, or from a statement', async () => {
    const { pool } = desk.api;
    await pool.query(`
      insert into adjustments (id, account_id, symbol, kind, terms, reason, proposed_by)
      values ('old', 'cobaltt', 'EURUSD', 'TRANSFER', '{"quantity":"1","price":"1"}', 'moved', 'ann')`);
    const refusal = 'the account cobaltt does not exist; did you mean cobalt?';
    expect(await desk.run('bookAdjustment', { adjustmentId: 'old', reason })).toMatchObject({ refusal });
    const differenceId = await aDifference({ pool, accountId: 'cobaltt' });
    expect(await desk.run('reconcile adopt', { differenceId, price: '1', reason })).toMatchObject({
      refusal,
    });
  });
});
