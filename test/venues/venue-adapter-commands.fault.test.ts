// runs: every-landing, waiting
import { randomUUID } from 'node:crypto';
import { checkOrderId } from '../../src/domain/check-orders';
import { NotSentError } from '../../src/venues/kit';
import { aGroupId, createAdapterStage, forgetfulVenue, type AdapterStage } from './kit-adapters';
import { startTcpRelay } from '../support/tcp-relay';
import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

let stage: AdapterStage;
beforeEach(async () => {
  stage = await createAdapterStage();
});
afterEach(() => stage.close());

const order = aCommand({ quantity: '17' });
const { clientOrderId } = order;
const { id } = anIdentifiedCommand(order);
const cancel = { ...order, command: 'CANCEL' } as const;
const question = { ...order, command: 'STATUS_REQUEST' } as const;
const lineDown = () => Promise.reject(new NotSentError('no route to gateway.internal'));
const timedOut = () => Promise.reject(new Error('504'));
const many = (count: number, command = order) =>
  Array.from({ length: count }, (_, index) => ({ ...command, clientOrderId: `many-${index}` }));

describe('an order', () => {
  test('that has been reported is not sent again after a NotSentError, but its cancel is', async () => {
    const adapter = await stage.start({
      send: ({ command }, report) => {
        if (command === 'NEW_ORDER') void report([{ id, type: 'NEW' }]);
        return lineDown();
      },
    });
    await stage.publish(order, cancel);
    await waitFor('three calls', () => adapter.sent.length >= 3);
    expect(adapter.sentFor(order).slice(0, 3)).toEqual(['NEW_ORDER', 'CANCEL', 'CANCEL']);
    expect(adapter.logged.join()).toContain('it is unknown whether a command reached the venue');
  });

  test('that may have been sent is neither sent again nor ended when a slow venue does not know it', async () => {
    const first = await stage.start({ send: timedOut });
    await stage.publish(order);
    await waitFor('the order', () => first.sent.length === 1);
    await first.stop();
    const second = await stage.start({ groupId: first.groupId, remembersEndedOrders: true });
    await stage.publish(order, question);
    await waitFor('two questions', () => second.sent.length >= 2);
    await second.catchUp();
    expect(second.sentFor(order)).toEqual(['STATUS_REQUEST', 'STATUS_REQUEST']);
    expect(stage.published({ clientOrderId })).toEqual([]);
  });

  test('is sent again on proof that it never arrived, unless its cancel has gone out', async () => {
    const adapter = await stage.start({ send: timedOut });
    const other = aCommand({ clientOrderId: 'other' });
    await stage.publish(order, cancel, other);
    await waitFor('the commands', () => adapter.sent.length === 3);
    await adapter.catchUp();
    const proof = {
      type: 'STATUS',
      orderStatus: 'UNKNOWN',
      neverReceived: true,
      askedAtMs: Date.now(),
    } as const;
    const otherProof = { ...proof, id: anIdentifiedCommand(other).id };
    await adapter.report([otherProof, otherProof, { ...proof, id }]);
    await stage.awaitPublished({ clientOrderId, type: 'EXPIRED' });
    await stage.publish({ ...other, command: 'STATUS_REQUEST' });
    await waitFor('the question', () => adapter.sentFor(other).includes('STATUS_REQUEST'));
    expect(adapter.sentFor(order)).toEqual(['NEW_ORDER', 'CANCEL']);
    expect(adapter.sentFor(other)).toEqual(['NEW_ORDER', 'NEW_ORDER', 'STATUS_REQUEST']);
  });

  test('that the venue has reported before its command arrives is not sent', async () => {
    const adapter = await stage.start();
    await adapter.report([{ id, type: 'NEW' }]);
    await stage.publish(order);
    await adapter.catchUp();
    expect(adapter.sent).toEqual([]);
    expect(stage.published({ clientOrderId })).toMatchObject([{ type: 'NEW' }]);
  });

  test('whose cancel arrives without it has expired, and is never sent', async () => {
    const adapter = await stage.start({
      send: ({ command }, report) =>
        command === 'CANCEL' ? timedOut() : report([{ id, type: 'STATUS', orderStatus: 'UNKNOWN' }]),
    });
    await stage.publish(cancel, question);
    expect(await stage.awaitPublished({ clientOrderId, type: 'STATUS' })).toMatchObject({
      orderStatus: 'EXPIRED',
    });
    await stage.publish(order);
    await adapter.catchUp();
    expect(adapter.sentFor(order)).toEqual(['CANCEL', 'STATUS_REQUEST']);
  });

  test('that a restored journal and the venue have both forgotten is left to a person', async () => {
    const adapter = await stage.start();
    await stage.publish({ ...question, clientOrderId: 'never-sent' });
    await stage.awaitPublished({ clientOrderId: 'never-sent', orderStatus: 'EXPIRED' });
    const { pool } = stage.database;
    await pool.query(`create table backup as table ${adapter.schema}.progress`);
    await stage.publish(order);
    await adapter.catchUp();
    await pool.query(`
      set local search_path = ${adapter.schema}, public;
      delete from orders where id = '${id}'; delete from progress; insert into progress table backup`);
    await stage.publish(question);
    await waitFor('an answer', () => stage.published({ clientOrderId }).length > 1);
    expect(stage.published({ clientOrderId })).toMatchObject([{ type: 'NEW' }, { type: 'SET_ASIDE' }]);
    const ofCheck = { clientOrderId: checkOrderId(randomUUID()) };
    await stage.publish({ ...question, ...ofCheck });
    await stage.awaitPublished({ ...ofCheck, orderStatus: 'EXPIRED' });
  });

  test('that expires while the line is down says so, and the error goes only to the log', async () => {
    const adapter = await stage.start({ send: lineDown });
    await adapter.catchUp();
    await stage.publish({ ...order, sendBy: new Date(Date.now() + 5_000).toISOString() });
    expect(await stage.awaitPublished({ clientOrderId })).toMatchObject({
      type: 'EXPIRED',
      reason: 'the line to the venue was down or busy, so the command could not be sent before its sendBy',
    });
    expect(adapter.logged.join('')).toContain('gateway.internal');
  });

  test('is not sent if its sendBy passes while the journal is slow', async () => {
    const adapter = await stage.start();
    await stage.database.pool.query(`
      create function stall() returns trigger language plpgsql as
        $$ begin perform pg_sleep_until((new.content ->> 'sendBy')::timestamptz + interval '10 ms'); return new; end $$;
      create trigger stall before update on ${adapter.schema}.commands for each row execute function stall()`);
    await stage.publish({ ...order, sendBy: new Date(Date.now() + 2_000).toISOString() });
    expect(await stage.awaitPublished({ clientOrderId })).toMatchObject({ type: 'EXPIRED' });
    expect(adapter.sent).toEqual([]);
  });

  test('with a type or time in force that the adapter has not declared is rejected before it is sent', async () => {
    const adapter = await stage.start({ orderTypes: ['market', 'limit'], timesInForce: ['gtc', 'day'] });
    const stop = aCommand({
      clientOrderId: 'stop',
      type: 'stop',
      side: 'sell',
      stopPrice: '1',
      limitPrice: undefined,
    });
    await stage.publish(stop, aCommand({ clientOrderId: 'ioc', timeInForce: 'ioc' }), order);
    await adapter.catchUp();
    expect(adapter.sent).toMatchObject([order]);
    expect(stage.published({ type: 'REJECTED' }).slice(0, 2)).toMatchObject([
      { clientOrderId: 'stop', reason: 'the venue takes no order of type stop, only market, limit' },
      { clientOrderId: 'ioc', reason: 'the venue takes no order with time in force ioc, only gtc, day' },
    ]);
    await expect(
      stage.start({ refusesRepeatedIds: 'false' as never, orderTypes: ['LIMIT' as never] }),
    ).rejects.toThrow('refusesRepeatedIds must be true or false; orderTypes.0 must be "market", "limit"');
  });
});

describe('after a restart, the adapter sends', () => {
  test('each of 600 cancels once, if it was stopped at the first', async () => {
    const first = await stage.start({
      send: (command, report) => {
        void first.stop();
        return forgetfulVenue(command, report);
      },
    });
    await stage.publish(...many(600, cancel));
    await waitFor('a cancel', () => first.sent.length > 0);
    await first.stop();
    const second = await stage.start({ groupId: first.groupId });
    await second.catchUp();
    const ids = [...first.sent, ...second.sent].map((command) => command.id);
    expect([ids.length, new Set(ids).size]).toEqual([600, 600]);
  });

  test('more cancels than it can hold, which waited for the line', async () => {
    const first = await stage.start({ send: lineDown });
    await stage.publish(...many(1_300, cancel));
    await waitFor('a full adapter', () => new Set(first.sent.map((command) => command.id)).size >= 1_000);
    await first.stop();
    const second = await stage.start({ groupId: first.groupId });
    // The order of `catchUp` has a slot of its own, so it doesn't wait for the last 300.
    await waitFor('all cancels', () => second.sent.length >= 1_300);
    await second.catchUp();
    expect(second.sent).toHaveLength(1_300);
  });

  test.each([
    ['everything that waited for the line, in sequence', lineDown, 1, ['NEW_ORDER', 'REPLACE', 'CANCEL']],
    ['of the commands with an unknown outcome only the cancel', timedOut, 3, ['STATUS_REQUEST', 'CANCEL']],
  ])('%s', async (_, send, calls, expected) => {
    const first = await stage.start({ send });
    await stage.publish(order, { ...order, command: 'REPLACE' }, cancel);
    await waitFor('the calls', () => first.sent.length >= calls);
    await first.stop();
    const second = await stage.start({ groupId: first.groupId });
    await stage.awaitPublished({ clientOrderId, type: 'CANCELLED' });
    expect(second.sentFor(order)).toEqual(expected);
  });
});

describe('an adapter whose lock connection', () => {
  const LOCK = `from pg_locks where classid = 702453 and database = (select oid from pg_database where datname = current_database())`;

  async function startBehindRelay() {
    const url = new URL(stage.database.url);
    const relay = await startTcpRelay(Number(url.port));
    stage.atEnd(relay.stop);
    url.port = String(relay.port);
    return { relay, adapter: await stage.start({ databaseUrl: url.href }) };
  }

  test.each(['reset', 'cut silently'])(
    'is %s sends nothing once another process has the journal',
    async (fault) => {
      const { relay, adapter } = await startBehindRelay();
      // This session waits for the lock, so it gets it before the adapter can reconnect.
      const successor = await stage.database.pool.connect();
      const locked = successor.query('select pg_advisory_lock(702453, hashtext($1::text))', [adapter.schema]);
      await waitFor(
        'the wait',
        async () => (await stage.database.pool.query(`select ${LOCK}`)).rowCount === 2,
      );
      if (fault !== 'reset') relay.freeze();
      await stage.database.pool.query(`select pg_terminate_backend(pid) ${LOCK} and granted`);
      await locked;
      await stage.publish(...many(20));
      await waitFor('the end of the adapter', () => adapter.fatal.length + adapter.sent.length > 0);
      successor.release(true);
      relay.cut();
      expect(adapter.fatal).toEqual(['Error: another process has taken over the journal']);
      const standby = await stage.start({ groupId: adapter.groupId });
      await standby.catchUp();
      expect([adapter.sent.length, standby.sent.length]).toEqual([0, 20]);
    },
  );

  test('is cut silently takes the lock back from its own dead session', async () => {
    const { relay, adapter } = await startBehindRelay();
    const holder = async () =>
      (await stage.database.pool.query<{ pid: number }>(`select pid ${LOCK}`)).rows[0]!.pid;
    const before = await holder();
    relay.freeze();
    await stage.publish(...many(20));
    await waitFor('a new session', async () => (await holder()) !== before);
    await adapter.catchUp();
    expect([adapter.sent.length, adapter.fatal]).toEqual([20, []]);
  });
});

test('a pruned order is not acted on again, and a later report about it reaches a person', async () => {
  const groupId = aGroupId();
  const first = await stage.start({ groupId, keepEndedOrdersMs: 0 });
  await stage.publish({ ...order, sendBy: '2026-03-14T09:26:53Z' });
  await stage.awaitPublished({ clientOrderId });
  await waitFor('the pruning', async () => (await first.historyOf(id)).commands.length === 0);
  await first.stop();
  await stage.topics.admin.deleteGroups([`${stage.topics.prefix}${groupId}`]);
  const second = await stage.start({ groupId, send: timedOut });
  await second.catchUp();
  expect(stage.published({ clientOrderId })).toHaveLength(1);

  await second.stop();
  const third = await stage.start({ groupId, keepEndedOrdersMs: 0 });
  await third.report([{ id, type: 'EXPIRED' }]);
  await waitFor('the pruning', async () => (await third.historyOf(id)).commands.length === 0);
  await third.report([{ id, type: 'FILL', executionId: 'late', quantity: '1', price: '1' }]);
  await stage.awaitPublished({ type: 'SET_ASIDE', executionId: 'late' });
  expect(third.logged.join('')).toContain('set aside for a person');
});

test('a command whose id at the venue is taken is set aside, and the holder of that id is left alone', async () => {
  const named = (name: string) => ({ ...order, accountId: 'acme', clientOrderId: name });
  // With eight digits, the first two orders have one id. The last has that of the third's cancel.
  const [first, twin, third, last] = [named('o-6277'), named('o-9944'), named('o-10226'), named('o-9578')];
  const adapter = await stage.start({ ids: { length: 8, alphabet: '0123456789' } });
  await stage.publish(first, twin, third);
  await waitFor('two orders', () => adapter.sent.length === 2);
  await stage.publish({ ...twin, command: 'CANCEL' }, { ...third, command: 'CANCEL' }, first);
  await adapter.catchUp();
  await stage.publish(last, twin);
  await adapter.catchUp();

  expect([first, twin, third, last].map(adapter.sentFor)).toEqual([
    ['NEW_ORDER'],
    [],
    ['NEW_ORDER', 'CANCEL'],
    [],
  ]);
  expect(stage.published({ clientOrderId: first.clientOrderId })).toMatchObject([{ type: 'NEW' }]);
  const fault = expect.stringContaining('a NEW_ORDER was not sent') as string;
  expect(stage.published({ type: 'SET_ASIDE' })).toMatchObject([
    { clientOrderId: twin.clientOrderId, fault },
    { clientOrderId: last.clientOrderId, fault },
  ]);
});
