import { randomUUID } from 'node:crypto';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { applyMoveConfirmations } from '../../src/db/executions/move-confirmations';
import { recordWaitingExecutions } from '../../src/db/executions/waiting-executions';
import { areGroupsBehind, takeHandOvers } from '../../src/db/hand-overs';
import { findLoadSigns } from '../../src/db/load';
import { advanceDueGroup, advanceGroup } from '../../src/db/order-groups/advance-group';
import { takeDueSlices } from '../../src/db/order-groups/slice-turns';
import { recordCancelRequest, recordGivenUp } from '../../src/db/orders/venue-commands';
import { judgeLoad } from '../../src/domain/budget';
import { hashExecution } from '../../src/domain/content-hash';
import type { Execution } from '../../src/domain/execution';
import { marketWatcher, slicePlanner } from '../../src/services/tasks/order-groups';
import { AMPLE_BUDGET, giveMoveTurn } from '../support/budget';
import { anAcceptedOrder, DEADLINE_RULES } from '../support/orders';
import { secondText } from '../support/report-time';
import { accountRows } from '../support/rows';
import { api, BRACKET, quoteAt, setGate, setup, TWAP } from './played-venues';
import { giveSteadyPrice } from './steady-price';

/** The work of groups that takes its turns from the budget. */

const STOP = 'g:sl:1';
const TRAILING = { stopPrice: '95', trailingDistance: '5', trailingStep: '1' };

beforeEach(async () => {
  await api.pool.query(`
    update order_groups set status = 'EXPIRED'; update idempotency_keys set created_at = now() - interval '1 min';
    delete from group_wakes; delete from venue_commands; delete from waiting_executions; delete from booking_heartbeats`);
  await giveSteadyPrice(api.pool);
});

const partsOf = () => ({
  pool: api.deps.pool,
  askGate: () => Promise.resolve(quoteAt(100)),
  rules: DEADLINE_RULES,
});
const budgetWith = (turns: number) => {
  let left = turns;
  return {
    ...AMPLE_BUDGET,
    left: () => Promise.resolve(left),
    spend: (_: string, spent: number) => void (left -= spent),
  };
};

async function aTrailingStop(stopLoss: object = TRAILING) {
  const account = await setup();
  setGate(quoteAt(100));
  await account.open({ ...BRACKET, stopLoss: stopLoss as never });
  return { ...account, stopPrice: async () => (await account.read()).orders[1]!.stopPrice };
}

function watch(bid: number, turns: number): Promise<boolean> {
  setGate(quoteAt(bid));
  return marketWatcher(
    api.deps,
    () => Promise.resolve(new Map([['ACME', quoteAt(bid)]])),
    budgetWith(turns),
  )();
}

describe('a trailing stop', () => {
  test('moves once for each turn, and skips the steps in between', async () => {
    const { settle, advance, stopPrice } = await aTrailingStop();
    await watch(102, 1);
    await advance();
    setGate(quoteAt(104));
    await settle();
    expect(await stopPrice()).toBe('97');
    await watch(106, 0);
    await settle();
    expect(await stopPrice()).toBe('97');
    await watch(108, 1);
    await settle();
    expect(await stopPrice()).toBe('103');
  });

  test('that is further behind gets the only turn', async () => {
    const stops = [
      await aTrailingStop(),
      await aTrailingStop({ ...TRAILING, stopPrice: '92' }),
      await aTrailingStop(),
    ];
    await watch(103, 1);
    for (const { settle } of stops) await settle();
    expect(await Promise.all(stops.map(({ stopPrice }) => stopPrice()))).toEqual(['95', '98', '95']);
  });
});

describe('the confirmation of a move', () => {
  let executedAt: string;
  beforeEach(() => {
    executedAt = secondText(Date.now() + 60_000);
  });

  async function aMovingStop(stopLoss: object = TRAILING) {
    const stop = await aTrailingStop(stopLoss);
    const { accountId, pool } = stop;
    const key = { accountId, clientOrderId: STOP };
    const reportOf = (change: Partial<Execution> = {}): Execution => ({
      ...{
        ...key,
        source: 'MAIN',
        type: 'REPLACED',
        executionId: randomUUID(),
        symbol: 'ACME',
        side: 'sell',
      },
      ...{ attempt: 1, executedAt, ...change },
    });
    const move = async (bid: number) => {
      setGate(quoteAt(bid));
      await giveMoveTurn(pool, { accountId, groupId: 'g' });
      await stop.advance();
    };
    await move(102);
    const confirm = async (report = reportOf()) =>
      (await applyMoveConfirmations(api.deps.pool, [hashExecution(report)])).size;
    return { ...stop, key, reportOf, move, confirm };
  }
  type Stop = Awaited<ReturnType<typeof aMovingStop>>;

  async function effectOn({ pool, accountId }: Stop): Promise<unknown> {
    const replacements = await pool.query(
      'select * from order_replacements where account_id = $1 order by attempt',
      [accountId],
    );
    const wakes = await pool.query('select cause from group_wakes where account_id = $1 order by 1', [
      accountId,
    ]);
    const text = JSON.stringify([await accountRows(pool, accountId), replacements.rows, wakes.rows]);
    return JSON.parse(
      text
        .replaceAll(accountId, 'A')
        .replaceAll(/[0-9a-f]{8}-[0-9a-f-]{27}/g, 'x')
        .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'x'),
      (name, value: unknown) =>
        value !== null && /At$|_at$|_time$|hash|^id$|keyId/.test(name) ? 'x' : value,
    );
  }

  test.each([[{}], [{ venueOrderId: 'V-2' }]])(
    'with %j leaves the same rows without the workflow',
    async (change) => {
      const [direct, usual] = [await aMovingStop(), await aMovingStop()];
      for (const attempt of [1, 2]) {
        const report = direct.reportOf({ ...change, attempt });
        expect([await direct.confirm(report), await direct.confirm(report)]).toEqual([1, 0]);
        await bookExecutions(usual.pool, {
          ...usual.key,
          executions: [usual.reportOf({ ...change, attempt })],
        });
        expect(await effectOn(direct)).toEqual(await effectOn(usual));
        for (const { move } of [direct, usual]) await move(104);
      }
      expect(await direct.stopPrice()).toBe('99');
    },
  );

  test.each<[string, (stop: Stop) => Promise<unknown>]>([
    ['that was told about it', ({ pool }) => pool.query('update venue_commands set hand_overs = 1')],
    [
      'that has given it up',
      ({ pool, key }) => recordGivenUp(pool, { ...key, command: 'REPLACE', attempt: 1, sent: true }),
    ],
    ['in which an execution waits', ({ pool, reportOf }) => recordWaitingExecutions(pool, [reportOf()])],
    ['of a stop that is being cancelled', ({ post }) => post(`/v1/orders/${STOP}/cancel`)],
    ['of a stop with a fill', ({ report }) => report(STOP, 'FILL', { quantity: '1' })],
  ])('is left to a workflow %s', async (_, prepare) => {
    const stop = await aMovingStop();
    await prepare(stop);
    expect(await stop.confirm()).toBe(0);
  });

  test('is left to the workflow if it answers something else, or changes the quantity', async () => {
    const { confirm, reportOf, report, advance } = await aMovingStop();
    const others = [{ attempt: 2 }, { side: 'buy' }, { source: 'B' }] as const;
    for (const change of others) expect(await confirm(reportOf(change))).toBe(0);
    expect(await confirm()).toBe(1);
    await report('g:tp:1', 'FILL', { quantity: '1' });
    await advance();
    expect(await confirm(reportOf({ attempt: 2 }))).toBe(0);
  });

  test('reaches the workflow with its next step, before that sends a command', async () => {
    const { pool, key, confirm, reportOf } = await aMovingStop();
    await confirm();
    const status = reportOf({ type: 'STATUS', orderStatus: 'LIVE' });
    const results = [
      (await bookExecutions(pool, { ...key, executions: [status] })).result,
      await recordCancelRequest(pool, { ...key, attempt: 1 }),
      await recordGivenUp(pool, { ...key, command: 'CANCEL', attempt: 1, sent: true }),
    ];
    expect(results.map(({ terms }) => terms?.stopPrice)).toEqual(['97', '97', '97']);
  });
});

/** An account whose TWAPs all have their second slice due. */
async function dueTwaps(count: number) {
  const account = await setup();
  const keys = Array.from({ length: count }, (_, id) => ({
    accountId: account.accountId,
    groupId: `t${id}`,
  }));
  for (const { groupId } of keys) {
    await account.submit({ ...TWAP, groupId });
    await account.report(`${groupId}:slice:1`, 'FILL');
  }
  await account.pass(70);
  for (const key of keys) await advanceDueGroup(partsOf(), key);
  const countSlices = async () =>
    (
      await account.pool.query(`select from orders where account_id = $1 and client_order_id like '%:2'`, [
        account.accountId,
      ])
    ).rowCount;
  return { ...account, keys, countSlices };
}

describe('a slice that is due', () => {
  test('waits for its turn without a timer, and holds up no other group meanwhile', async () => {
    const { pool, accountId, keys, countSlices, woken } = await dueTwaps(3);
    expect((await advanceGroup(partsOf(), keys[0]!)).timer).toBeUndefined();
    await pool.query('delete from venue_commands');
    expect([await countSlices(), await woken(), await areGroupsBehind(pool, accountId)]).toEqual([
      0,
      [],
      false,
    ]);
    await slicePlanner(budgetWith(2))(partsOf(), () => undefined);
    expect(await countSlices()).toBe(2);
  });

  test("gets its turn between those of another account's many slices", async () => {
    const accounts = [await dueTwaps(4), await dueTwaps(2)];
    const plan = slicePlanner({
      ...AMPLE_BUDGET,
      left: jest.fn().mockResolvedValue(0).mockResolvedValueOnce(1).mockResolvedValueOnce(1),
    });
    await plan(partsOf(), () => undefined);
    expect([await accounts[0]!.countSlices(), await accounts[1]!.countSlices()]).toEqual([1, 1]);
    expect(new Set((await takeDueSlices(api.deps.pool, 2)).map(({ accountId }) => accountId)).size).toBe(2);
  });
});

test('the orders of groups get their workflows in turns of their accounts', async () => {
  const [many, one] = [await setup(), await setup()];
  for (const groupId of ['a', 'b', 'c']) await many.submit({ ...BRACKET, groupId });
  await one.submit(BRACKET);
  await api.pool.query(`update venue_commands set hand_over_at = publish_at`);
  const taken = await takeHandOvers(api.deps.pool, 'plans', 2, DEADLINE_RULES);
  expect(taken.map(({ clientOrderId }) => clientOrderId).toSorted()).toEqual(['a:entry:1', 'g:entry:1']);
});

describe('the load', () => {
  const waiting = (...seconds: number[]) => `
    insert into waiting_executions (source, event_type, execution_id, content_hash, account_id, client_order_id, execution, noticed_at)
    select 'TEST', 'FILL', n, '', 'a', n, '{}', now() - n * interval '1 s' from unnest('{${seconds.join()}}'::integer[]) n`;
  const accepted = (afterMs: number) =>
    `update idempotency_keys set created_at = now(), received_at = now() - interval '${afterMs} ms' where created_at > now() - interval '30 s'`;

  test.each([
    ['a single execution waits', 0, waiting(1), 'behind'],
    ['those of an account are stuck', 0, waiting(1, 40), 'idle'],
    [
      'reports wait in Kafka',
      0,
      `insert into booking_heartbeats values ('main', now() - interval '3 s')`,
      'behind',
    ],
    [
      'a plan is late',
      0,
      `insert into group_wakes (account_id, group_id, cause, due_at) select account_id, group_id, 'order', now() - interval '2 s' from order_groups`,
      'behind',
    ],
    ['only a group has placed an order', 0, accepted(100), 'idle'],
    ['orders are prompt', 2, accepted(100), 'usual'],
    ['orders are slow', 2, accepted(1_000), 'behind'],
  ])('if %s', async (_, orders, change, load) => {
    await (await setup()).submit(BRACKET);
    for (let count = 0; count < orders; count += 1)
      await anAcceptedOrder(api.pool, { symbol: 'ACME', quantity: '10' });
    await api.pool.query(change);
    expect(judgeLoad(await findLoadSigns(api.deps.pool))).toBe(load);
  });
});
