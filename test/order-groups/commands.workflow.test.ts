// runs: system
import { randomUUID } from 'node:crypto';
import { beginRecovery } from '../../src/db/books';
import { bookExecutions } from '../../src/db/executions/apply-executions';
import { recordBacklogs } from '../../src/db/orders/backlogs';
import { findOrder } from '../../src/db/orders/orders';
import { recordGivenUp } from '../../src/db/orders/venue-commands';
import { findRecordedOrder } from '../../src/temporal/recorded-orders';
import { secondText } from '../support/report-time';
import { waitFor } from '../support/wait-for';
import { accepts, fails, setup, temporal, topic } from './played-publishers';
import { api, BRACKET, TWAP } from './played-venues';

const ENTRY = 'g:entry:1';
const NEVER_SENT = { status: 'EXPIRED', endReason: 'could not be sent to the venue in time' };

describe('the first workflow of an order', () => {
  test('asks nothing if a fill has started it before its group did', async () => {
    const { publish, deliver, until, rest, handOver, sent } = await setup();
    await publish();
    await deliver(ENTRY, 'buy', { type: 'FILL', quantity: '40', price: '100' });
    await until(ENTRY, { cumulativeQuantity: '40' });
    await handOver();
    expect((await rest(ENTRY)).STATUS_REQUEST.state).toBe('closed');
    expect(sent()).toEqual([`group: NEW_ORDER ${ENTRY}`]);
  });

  test('waits for the answer from the publication on, and knows its group', async () => {
    const { pool, publish, handOver, rest, sent, keyOf } = await setup();
    await publish();
    const { rows } = await pool.query<{ at: Date }>('select published_at as at from venue_commands');
    await handOver();
    expect((await rest(ENTRY)).NEW_ORDER).toMatchObject({
      state: 'sent',
      dueMs: rows[0]!.at.getTime() + 600_000,
    });
    expect(sent()).toEqual([`group: NEW_ORDER ${ENTRY}`]);
    expect(
      (await findRecordedOrder(temporal.client, 30_000, keyOf(ENTRY)))?.command.request.group,
    ).toMatchObject({
      role: 'entry',
      request: { groupId: 'g', stopLoss: { stopPrice: '95' } },
    });
    expect((await pool.query('select from venue_commands')).rowCount).toBe(0);
  });

  test('sends an unpublished order instead of asking about it, exactly as its group does', async () => {
    const { accountId, freeze, orders, keyOf, rest, sent } = await setup();
    const thaw = await freeze();
    await orders.resume(keyOf(ENTRY));
    await waitFor('the order', () => sent().length > 0);
    await rest(ENTRY);
    await thaw();
    expect(sent()).toEqual([`workflow: NEW_ORDER ${ENTRY}`, `group: NEW_ORDER ${ENTRY}`]);
    const [first, second] = topic.filter(({ command }) => command.accountId === accountId);
    expect({ ...first, by: 'group' }).toEqual(second);
    expect(second).toMatchObject({
      terms: { baseCurrency: 'ACME', quoteCurrency: 'USD' },
      instruments: { MAIN: { name: 'ACME.N' } },
      origin: { group: { role: 'entry', request: { groupId: 'g' } } },
    });
  });

  test('is started as the fallback sender once a publication is in doubt', async () => {
    const { publish, handOver, sent } = await setup();
    for (let tries = 0; tries < 2; tries += 1)
      await expect(publish(fails(true))).rejects.toThrow('no answer');
    await handOver();
    await waitFor('the order', () => sent().length > 0);
    expect(sent()).toEqual([`workflow: NEW_ORDER ${ENTRY}`]);
  });

  test('applies the executions that were parked for it, and sends it', async () => {
    const { pool, keyOf, report, advance, publish, handOver, until, sent } = await setup();
    const fill = {
      source: 'MAIN',
      type: 'FILL',
      executionId: randomUUID(),
      executedAt: secondText(Date.now()),
    } as const;
    const trade = { symbol: 'ACME', side: 'sell', quantity: '10', price: '95' } as const;
    await report(ENTRY, 'FILL');
    await bookExecutions(pool, {
      ...keyOf('g:sl:1'),
      executions: [{ ...fill, ...trade, ...keyOf('g:sl:1') }],
    });
    await advance();
    await publish();
    await handOver();
    await until('g:sl:1', { cumulativeQuantity: '10' });
    expect(sent()).toEqual(['workflow: NEW_ORDER g:sl:1']);
  });

  test('remembers a refused slice', async () => {
    const { account, report, pass, advance, publish, handOver, handleOf, sent } = await setup(TWAP);
    await publish();
    await report('t:slice:1', 'FILL');
    await account.setRule({ state: 'HALTED' });
    await pass(60);
    await advance('t');
    await publish();
    await handOver();
    expect(await handleOf('t:slice:2').result()).toMatchObject({
      outcome: 'refused',
      code: 'TRADING_HALTED',
    });
    expect(sent()).toEqual(['group: NEW_ORDER t:slice:1']);
  });
});

describe('an order whose time for sending is over', () => {
  test.each([
    ['nobody has claimed it', []],
    ['Kafka has certainly refused it', [false, false]],
  ])('expires without a question if %s', async (_, failures) => {
    const { publish, expire, handOver, until, sent } = await setup();
    for (const mayBePublished of failures) await publish(fails(mayBePublished)).catch(() => undefined);
    await expire();
    await publish();
    await handOver();
    await until(ENTRY, NEVER_SENT);
    expect(sent()).toEqual([]);
  });

  type Group = Awaited<ReturnType<typeof setup>>;
  test.each<[string, (group: Group) => Promise<unknown>]>([
    ['its publisher has stopped after the claim', ({ freeze }) => freeze()],
    [
      'an acknowledgement was lost before a certain failure',
      async ({ publish }) => {
        for (const mayBePublished of [true, false])
          await publish(fails(mayBePublished)).catch(() => undefined);
      },
    ],
    ['the database was restored', ({ change }) => change(`stored_in = 'a backup'`)],
    [
      'it has had a workflow',
      async ({ handleOf }) => {
        const { workflowId } = handleOf(ENTRY);
        await (
          await temporal.client.workflow.start('orderWorkflow', { workflowId, taskQueue: 'nobody' })
        ).terminate();
      },
    ],
  ])('is asked about if %s', async (_, raiseDoubt) => {
    const group = await setup();
    await raiseDoubt(group);
    await group.expire();
    await group.publish();
    await group.handOver();
    await group.until(ENTRY, { status: 'UNACKNOWLEDGED' });
    await waitFor('the question', () => group.sent().length > 0);
    expect(group.sent()).toEqual([`workflow: STATUS_REQUEST ${ENTRY}`]);
  });
});

test('each order of a batch ends by its own outcome', async () => {
  const { submit, publish, expire, handOver, until, rest } = await setup();
  for (const groupId of ['doubtful', 'written']) await submit({ ...BRACKET, groupId });
  const send: typeof accepts = (command) =>
    command.clientOrderId === 'written:entry:1' ? accepts(command) : fails(command.clientOrderId !== ENTRY)();
  await expect(publish(send)).rejects.toThrow('no answer');
  await expire();
  await publish();
  await handOver();
  await until(ENTRY, NEVER_SENT);
  await until('doubtful:entry:1', { status: 'UNACKNOWLEDGED' });
  expect((await rest('written:entry:1')).NEW_ORDER.state).toBe('sent');
});

describe('a cancel', () => {
  test.each([
    ['its hand-over', true],
    ['something else', false],
  ])('waits for its order in a workflow that %s has started just then', async (_, isHandedOver) => {
    const { post, publish, freeze, handOver, orders, keyOf, rest, cancels, sent } = await setup();
    await publish(fails(true)).catch(() => undefined);
    const thaw = await freeze();
    await post(`/v1/orders/${ENTRY}/cancel`);
    await (isHandedOver ? handOver() : orders.resume(keyOf(ENTRY)));
    expect(await rest(ENTRY)).toMatchObject({
      NEW_ORDER: { state: 'doubtful' },
      CANCEL: { state: 'doubtful' },
    });
    expect([sent(), await cancels()]).toEqual([[], []]);
    await thaw();
    expect([sent(), await cancels()]).toEqual([[`group: NEW_ORDER ${ENTRY}`], [ENTRY]]);
  });

  test('ends an order that nobody has claimed, which is then never sent', async () => {
    const { post, publish, handOver, until, sent } = await setup();
    await post('/v1/order-groups/g/cancel');
    await publish();
    await handOver();
    await until(ENTRY, { status: 'CANCELLED', endReason: 'cancelled before it was sent to the venue' });
    expect(sent()).toEqual([]);
  });

  test('waits for its order while that is being published', async () => {
    const { post, freeze, publish, cancels, sent } = await setup();
    const thaw = await freeze();
    const tell = jest.spyOn(api.workflows, 'requestCancel');
    expect((await post(`/v1/orders/${ENTRY}/cancel`)).status).toBe(202);
    expect(tell).not.toHaveBeenCalled();
    await publish();
    expect([sent(), await cancels()]).toEqual([[], []]);
    await thaw();
    expect([sent(), await cancels()]).toEqual([[`group: NEW_ORDER ${ENTRY}`], [ENTRY]]);
  });

  test.each([
    ['waits for a replacement that is being published', true],
    ['withdraws a replacement that nobody has claimed', false],
  ])('%s', async (_, isClaimed) => {
    const { post, report, settle, advance, publish, freeze, cancels, sent } = await setup({
      ...BRACKET,
      takeProfit: undefined,
    });
    await report(ENTRY, 'FILL', { quantity: '40' });
    await settle();
    await report(ENTRY, 'FILL', { quantity: '60' });
    await advance();
    const thaw = isClaimed ? await freeze() : publish;
    await post('/v1/order-groups/g/cancel');
    expect(await cancels()).toEqual([]);
    await thaw();
    expect(await waitFor('the cancel', async () => (await cancels())[0])).toBe('g:sl:1');
    expect(sent()).toEqual(isClaimed ? ['group: REPLACE g:sl:1'] : []);
  });
});

describe('a replacement', () => {
  /** Stores a replacement of a stop that has its workflow. */
  async function plan() {
    const group = await setup({ ...BRACKET, takeProfit: undefined });
    await group.report(ENTRY, 'FILL', { quantity: '40' });
    await group.settle();
    await group.publish();
    await group.handOver();
    await group.report(ENTRY, 'FILL', { quantity: '60' });
    await group.advance();
    return group;
  }
  async function replace() {
    const group = await plan();
    await group.publish();
    expect(topic.at(-1)?.command).toMatchObject({
      command: 'REPLACE',
      attempt: 1,
      quantity: '100',
      type: 'stop',
      stopPrice: '95',
    });
    return group;
  }
  const ASKED = ['group: REPLACE g:sl:1', 'workflow: STATUS_REQUEST g:sl:1'];

  test('is asked about if its answer is overdue', async () => {
    const { handOver, until, sent } = await replace();
    await handOver();
    await until('g:sl:1', { replacement: { status: 'UNANSWERED' } });
    await waitFor('the question', () => sent().length > 1);
    expect(sent()).toEqual(ASKED);
  });

  test('is asked about if a lost workflow task has given it up', async () => {
    const { pool, orders, keyOf, sent } = await replace();
    const key = keyOf('g:sl:1');
    await recordGivenUp(pool, { ...key, command: 'REPLACE', attempt: 1, sent: true });
    const { replaceId } = (await findOrder(pool, key))!.replacement!;
    await orders.requestReplacement(key, { replaceId, quantity: '100', isOverdue: true }, undefined);
    await waitFor('the question', () => sent().length > 1);
    expect(sent()).toEqual(ASKED);
  });

  test('ends as unsent if Kafka has certainly refused it until its time was over', async () => {
    const { publish, expire, handOver, until } = await plan();
    await publish(fails(false)).catch(() => undefined);
    await expire();
    await publish();
    await handOver();
    await until('g:sl:1', { replacement: { status: 'UNSENT' } });
  });

  test('that is in doubt is published again, and holds up its cancel no longer', async () => {
    const { publish, post, cancels, sent } = await plan();
    await publish(fails(true)).catch(() => undefined);
    await post('/v1/order-groups/g/cancel');
    await publish();
    expect(await waitFor('the cancel', async () => (await cancels())[0])).toBe('g:sl:1');
    expect(sent()).toEqual(['group: REPLACE g:sl:1']);
  });

  test('is asked about if the venue rejects it, because the order may be filled', async () => {
    const { deliver, sent } = await replace();
    await deliver('g:sl:1', 'sell', { type: 'REPLACE_REJECTED', attempt: 1 });
    await waitFor('the question', () => sent().length > 1);
    expect(sent()).toEqual(ASKED);
  });
});

test('nothing is published while the books are unchecked, and a recovery leaves no command to publish', async () => {
  const { pool, publish, sent } = await setup();
  const { rows } = await pool.query<{ name: string }>(
    'select checked_database as name from event_publication',
  );
  await pool.query(`update event_publication set checked_database = 'a backup'`);
  await publish();
  await beginRecovery(pool);
  await pool.query('update event_publication set checked_database = $1, recovery_from = null', [
    rows[0]!.name,
  ]);
  await publish();
  expect(sent()).toEqual([]);
});

test("an overdue answer is awaited while the venue's reports wait for fill-bridge", async () => {
  const { pool, publish, change, orders, keyOf, rest, until, sent } = await setup();
  await publish();
  await change(`published_at = now() - interval '600 s'`);
  await recordBacklogs(pool, new Map([['main', 30_000]]));
  await orders.resume(keyOf(ENTRY));
  await waitFor('the wait', async () => (await rest(ENTRY)).NEW_ORDER.overdueMs !== undefined);
  await until(ENTRY, { status: 'PENDING_NEW', attention: null });
  expect(sent()).toEqual([`group: NEW_ORDER ${ENTRY}`]);
  await recordBacklogs(pool, new Map());
  await until(ENTRY, { status: 'UNACKNOWLEDGED' });
});
