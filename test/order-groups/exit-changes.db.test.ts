import { Tekil, type EventType, type GroupEventType, type TypedEvent } from '../../src/client/tekil';
import type { PublishedEvent } from '../../src/contracts/published';
import { Closing } from './closing';
import { Desk, unfilled } from './desk';
import { api, areGroupsBehind, BRACKET, OCO, quoteAt, setGate, TWAP } from './played-venues';

const STOP_ONLY = { ...BRACKET, takeProfit: undefined };
const stopAt = (stopPrice: string) => ({ stopLoss: { stopPrice } });

async function setup(bracket?: typeof STOP_ONLY | typeof BRACKET | Record<string, unknown>, filled?: number) {
  const desk = await Desk.open();
  desks.push(desk);
  if (bracket !== undefined) await desk.enter({ ...bracket, groupId: 'g' }, filled);
  const { post, read, client } = desk.tekil;
  let count = 0;
  const change = (body: object, groupId = 'g') =>
    post(`/v1/order-groups/${groupId}/exits`, { changeId: `c${(count += 1)}`, ...body });
  /** The exits that work at the venue, once everything is at rest. */
  const exits = async () => {
    await desk.rest();
    const working = [...desk.orders.values()].filter(
      (order) => order.role !== 'entry' && order.groupId !== null && unfilled(order) > 0,
    );
    return working.map((order) => `${order.id} ${unfilled(order)} at ${order.price}`);
  };
  const position = async () => (await client.get('/v1/positions/ACME')).json as { exits?: unknown[] };
  return { desk, change, exits, read, position };
}

const desks: Desk[] = [];
afterEach(() => Promise.all(desks.splice(0).map((desk) => desk.close())));

test('a take profit is added, moved and removed, and the venue never hears of the stop', async () => {
  const { desk, change, exits, read } = await setup(STOP_ONLY);

  const added = await change({ takeProfit: { limitPrice: '110.00' } });
  expect(added).toMatchObject({
    status: 202,
    json: { groupId: 'g', changeId: 'c1', takeProfit: { limitPrice: '110' } },
  });
  expect((await read()).exitChanges).toEqual({ takeProfit: { changeId: 'c1', status: 'PENDING' } });
  expect(await exits()).toEqual(['g:sl:1 100 at 95', 'g:tp:1 100 at 110']);
  await change({ takeProfit: { limitPrice: '112' } });
  expect(await exits()).toEqual(['g:sl:1 100 at 95', 'g:tp:1 100 at 112']);
  await change({ takeProfit: null });
  expect(await exits()).toEqual(['g:sl:1 100 at 95']);

  const group = await read();
  expect(group).toMatchObject({
    status: 'OPEN',
    attention: null,
    exitChanges: { takeProfit: { changeId: 'c3', status: 'DONE' } },
  });
  expect([group.takeProfit, group.currentPrices]).toEqual([undefined, { entry: '100', stopLoss: '95' }]);
  expect((await desk.tekil.submit(STOP_ONLY)).json).toMatchObject({
    status: 'WAITING',
    stopLoss: { stopPrice: '95' },
  });
});

test('a retry gets the first decision and undoes no later change, and other content under its id is refused', async () => {
  const { change, exits } = await setup(BRACKET);
  const [first, tooHigh] = [
    { changeId: 'a', ...stopAt('96') },
    { changeId: 'b', ...stopAt('101') },
  ];
  const answers = await Promise.all([change(first), change(first), change(first)]);
  const refusal = await change(tooHigh);
  await change(stopAt('98'));
  setGate(quoteAt(105));

  expect(answers.filter(({ headers }) => headers['idempotency-replayed'] === undefined)).toHaveLength(1);
  expect((await change({ changeId: 'a', ...stopAt('96.0') })).body).toBe(answers[0].body);
  expect(await change(tooHigh)).toMatchObject({ status: 409, json: refusal.json });
  expect((await change({ ...first, takeProfit: null })).json).toMatchObject({
    code: 'IDEMPOTENCY_KEY_REUSED',
    fields: ['takeProfit'],
  });
  expect(await exits()).toEqual(['g:sl:1 100 at 98', 'g:tp:1 100 at 110']);
});

test('the answer is 200 only once both events of the change are published', async () => {
  const { desk, change } = await setup(BRACKET);
  const body = { changeId: 'a', ...stopAt('96') };
  await change(body);
  await api.pool.query('select number_events(100000)');
  const { rows } = await api.pool.query<PublishedEvent>(
    `select type, number, detail from order_events where account_id = $1 and client_order_id = 'g:entry:1' order by sequence desc limit 2`,
    [desk.tekil.accountId],
  );
  const statusWith = async ({ number }: PublishedEvent) => {
    await api.pool.query('update event_publication set last_number = $1', [number]);
    return (await change(body)).status;
  };

  expect(rows).toMatchObject([
    { type: 'GROUP_CHANGED' },
    { type: 'EXITS_CHANGED', detail: { ...body, keyId: expect.any(String) as unknown } },
  ]);
  expect([await statusWith(rows[1]!), await statusWith(rows[0]!)]).toEqual([202, 200]);
});

test("the client's typed events have a change, its refusal, the group's state and the cause of a slice", async () => {
  const { desk, change } = await setup(STOP_ONLY);
  await change(stopAt('96'));
  await change(stopAt('101'));
  await desk.submit(TWAP);
  await desk.fill('t:slice:1');
  await api.pool.query('select number_events(100000)');
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: desk.tekil.client.key });
  const seen = new Set<string>();
  const events: AsyncIterable<TypedEvent<EventType | GroupEventType>> = tekil.typedEvents({ after: 0 });
  for await (const { type, detail } of events) {
    if (type === 'GROUP_CHANGED') seen.add(`${detail.groupId} ${detail.status} ${detail.protectedQuantity}`);
    if (type === 'EXITS_CHANGED') seen.add(`${detail.changeId} ${detail.stopLoss?.stopPrice}`);
    if (type === 'EXITS_REFUSED') seen.add(`${detail.changeId} ${detail.refusal.code}`);
    if (type !== 'FILL') continue;
    seen.add(`${detail.groupId} ${detail.cause}`);
    if (detail.groupId === 't') break;
  }
  expect([...seen]).toEqual(
    expect.arrayContaining(['g entry', 'g OPEN 100', 'c1 96', 'c2 INVALID_FOR_SYMBOL', 't slice']),
  );
});

test('before the entry has a fill, the prices must enclose the entry, and the exits are placed as changed', async () => {
  const { desk, change, exits } = await setup();
  await desk.submit({ ...BRACKET, entry: { ...BRACKET.entry, limitPrice: '98' } });

  expect((await change(stopAt('99'))).json).toMatchObject({
    detail: 'stopLoss.stopPrice must be below the price of the entry, 98',
  });
  expect((await change({ stopLoss: null, takeProfit: null })).json).toMatchObject({
    code: 'REPLACE_REFUSED',
  });
  await change({ stopLoss: null, takeProfit: { limitPrice: '99' } });
  await desk.fill('g:entry:1', 40);
  expect(await exits()).toEqual(['g:tp:1 40 at 99']);
  await change(stopAt('99.5'));
  await desk.fill('g:entry:1');
  expect(await exits()).toEqual(['g:tp:1 100 at 99', 'g:sl:1 100 at 99.5']);
  expect(await desk.attention()).toEqual([]);
});

test('a stop that is unacknowledged or partly filled is moved like any other', async () => {
  const { desk, change, exits } = await setup();
  await desk.submit(STOP_ONLY);
  await desk.fill('g:entry:1');
  await desk.plan();
  await change(stopAt('96'));
  await desk.plan();
  expect(await exits()).toEqual(['g:sl:1 100 at 96']);
  await desk.fill('g:sl:1', 30);
  await change(stopAt('97'));
  expect(await exits()).toEqual(['g:sl:1 70 at 97']);
});

test('if the venue rejects a move three times, the old stop stays and the group says so, until the next change', async () => {
  const { desk, change, exits, read } = await setup(STOP_ONLY);
  desk.faults.rejectsReplace = 10;
  await change(stopAt('97'));
  await desk.rest();
  expect(await read()).toMatchObject({ attention: null, exitChanges: { stopLoss: { status: 'PENDING' } } });
  for (let count = 0; count < 3; count += 1) await desk.wait();

  expect([await exits(), desk.faults.rejectsReplace]).toEqual([['g:sl:1 100 at 95'], 7]);
  expect(await read()).toMatchObject({
    currentPrices: { stopLoss: '95' },
    exitChanges: { stopLoss: { status: 'REFUSED' } },
  });
  expect(await desk.attention()).toEqual(['exit_unmoved']);
  desk.faults.rejectsReplace = 0;
  await change(stopAt('97'));
  expect([await exits(), await desk.attention()]).toEqual([['g:sl:1 100 at 97'], []]);
});

test('a change is refused if the stop fills before its move', async () => {
  const { desk, change, read } = await setup(STOP_ONLY);
  await change(stopAt('90'));
  await desk.fill('g:sl:1');
  await desk.rest();

  expect(await read()).toMatchObject({ status: 'DONE', exitChanges: { stopLoss: { status: 'REFUSED' } } });
  expect((await change(stopAt('91'))).json).toMatchObject({
    code: 'REPLACE_REFUSED',
    detail: 'the group is DONE',
  });
});

test('a stop begins to trail from its new price, is never moved back to that, and stops trailing with the next change', async () => {
  const { desk, change, exits } = await setup(STOP_ONLY);
  await change({ stopLoss: { stopPrice: '96', trailingDistance: '5' } });
  await desk.quote(104);
  await desk.wait();
  expect(await exits()).toEqual(['g:sl:1 100 at 99']);
  await change(stopAt('97'));
  await desk.quote(108);
  expect(await exits()).toEqual(['g:sl:1 100 at 97']);
});

test('a stop that was cancelled is placed again, and counts as wanted from the change on', async () => {
  const { desk, change, exits, position } = await setup(BRACKET);
  await desk.cancel('g:sl:1');
  await desk.rest();
  expect((await position()).exits).toEqual([
    { groupId: 'g', openQuantity: '100', takeProfit: { limitPrice: '110', workingQuantity: '100' } },
  ]);

  await change(stopAt('96'));
  expect(await desk.attention()).toEqual(['unprotected']);
  expect((await position()).exits).toMatchObject([{ stopLoss: { stopPrice: '96', workingQuantity: '0' } }]);
  expect([await exits(), await desk.attention()]).toEqual([['g:tp:1 100 at 110', 'g:sl:2 100 at 96'], []]);
});

test('a lost stop comes back only if nothing else covers the position, and its place is reserved at once', async () => {
  const { desk, change, exits } = await setup(STOP_ONLY);
  await desk.end('g:sl:1');
  await desk.rest();
  expect(await desk.submit({ ...OCO, groupId: 'h', quantity: '30' })).toBe(201);
  expect((await change(stopAt('96'))).json).toMatchObject({ code: 'REDUCE_ONLY', allowedQuantity: '70' });
  await desk.tekil.post('/v1/order-groups/h/cancel');
  await desk.rest();

  expect((await change(stopAt('96'))).status).toBe(202);
  expect((await desk.tekil.submit({ ...OCO, groupId: 'i' })).json).toMatchObject({ code: 'REDUCE_ONLY' });
  expect([await exits(), await desk.attention()]).toEqual([['g:sl:2 100 at 96'], []]);
});

test('a group that only protects a position changes its exits, and is cancelled with the last one', async () => {
  const { desk, change, exits, read, position } = await setup();
  await desk.trade('buy', 100);
  await desk.submit({ ...OCO, stopLoss: undefined });
  await change({ ...stopAt('95'), takeProfit: null });
  expect(await exits()).toEqual(['g:sl:1 100 at 95']);

  expect((await change({ stopLoss: null })).status).toBe(202);
  expect([await exits(), (await read()).status, (await position()).exits]).toEqual([
    [],
    'CANCELLED',
    undefined,
  ]);
  expect(await desk.attention()).toEqual([]);
});

test('exits that come back after a close has failed have the prices of a change from meanwhile', async () => {
  const { desk, change, exits, read } = await setup(STOP_ONLY);
  const closing = new Closing(desk, { closeId: 'x' });
  await closing.send();
  await closing.round();
  await desk.rest();
  expect((await read()).status).toBe('DONE');

  expect((await change({ ...stopAt('97'), takeProfit: { limitPrice: '111' } })).status).toBe(202);
  expect(await exits()).toEqual([]);
  await closing.passDeadline();
  await closing.finish();
  expect(await exits()).toEqual(['g:sl:2 100 at 97', 'g:tp:1 100 at 111']);
});

test('a halt and a closed or silent gate stop new prices, but neither a removal nor late groups do', async () => {
  const { desk, change, exits } = await setup(BRACKET);
  const codeOf = async (body: object) => ((await change(body)).json as { code?: string }).code;
  areGroupsBehind.mockResolvedValue(true);
  setGate({ ...quoteAt(100), verdict: 'closed', code: 'STALE_QUOTE' });
  expect(await codeOf(stopAt('96'))).toBe('STALE_QUOTE');
  setGate(undefined);
  expect(await codeOf({ changeId: 'a', ...stopAt('96') })).toBe('GATE_UNAVAILABLE');
  setGate(quoteAt(100));
  expect(await codeOf({ changeId: 'a', ...stopAt('96') })).toBeUndefined();
  await desk.tekil.account.setRule({ state: 'HALTED' });
  expect(await codeOf(stopAt('97'))).toBe('TRADING_HALTED');
  setGate(undefined);
  expect(await codeOf({ takeProfit: null })).toBeUndefined();
  expect(await exits()).toEqual(['g:sl:1 100 at 96']);
});

test('what cannot work is refused with its field or its reason, and cancel-all is never undone', async () => {
  const { desk, change, exits } = await setup(BRACKET);
  const problem = async (body: object, groupId?: string) => (await change(body, groupId)).json;
  await desk.submit(TWAP);

  expect(await problem({})).toMatchObject({ code: 'INVALID_REQUEST', errors: [{ field: 'stopLoss' }] });
  expect(await problem(stopAt('96'), 'none')).toMatchObject({ code: 'ORDER_NOT_FOUND' });
  expect(await problem(stopAt('96'), 't')).toMatchObject({ code: 'REPLACE_REFUSED' });
  expect(
    await problem({
      stopLoss: { stopPrice: '96.0000000001', limitPrice: '95' },
      takeProfit: { limitPrice: '99' },
    }),
  ).toMatchObject({
    errors: [
      { field: 'takeProfit.limitPrice' },
      { field: 'stopLoss.stopPrice' },
      { field: 'stopLoss.limitPrice' },
    ],
  });
  await desk.tekil.post('/v1/cancel-all', { cancelId: 'all' });
  expect(await problem(stopAt('96'))).toMatchObject({
    code: 'REPLACE_REFUSED',
    detail: 'the group is being cancelled',
  });
  expect(await exits()).toEqual([]);
});

test("an operator's change that expects other terms is refused, also before the venue has moved the stop", async () => {
  const { desk, change, exits } = await setup(STOP_ONLY);
  const operator = await api.client('desk', 'operator');
  const path = `/v1/operator/order-groups/${desk.tekil.accountId}/g/exits`;
  const body = { changeId: 'desk', ...stopAt('94'), reason: 'asked for' };
  const send = (stopLoss: string) =>
    operator.call('POST', path, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ ...body, expected: { stopLoss, takeProfit: null } }),
    });
  const changes = [{ name: 'stopLoss', expected: '95', present: '97' }];
  await change(stopAt('97'));
  expect(await send('95')).toMatchObject({ json: { code: 'CHANGED_MEANWHILE', changes } });
  expect(await exits()).toEqual(['g:sl:1 100 at 97']);
  expect(await send('95')).toMatchObject({ json: { code: 'CHANGED_MEANWHILE', changes } });
  expect([(await send('97.0')).status, (await send('97.0')).status]).toEqual([202, 202]);
  expect(await exits()).toEqual(['g:sl:1 100 at 94']);
});

test("an operator's change is in the audit log once, and the timeline says who has asked and why", async () => {
  const { desk, exits } = await setup(BRACKET);
  const { accountId } = desk.tekil;
  const operator = await api.client('desk', 'operator');
  const send = () =>
    operator.call('POST', `/v1/operator/order-groups/${accountId}/g/exits`, {
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ changeId: 'a', ...stopAt('96'), reason: 'asked by phone' }),
    });
  expect([(await send()).status, (await send()).status]).toEqual([202, 202]);

  const { rows } = await api.pool.query(
    `select reason from audit_log where action = 'change exits' and subject = $1`,
    [`${accountId} group g`],
  );
  const { events } = (await operator.get(`/v1/operator/orders/${accountId}/g:entry:1`)).json as {
    events: PublishedEvent[];
  };
  expect(rows).toEqual([{ reason: 'asked by phone' }]);
  expect(events.filter(({ type }) => type === 'EXITS_CHANGED')).toMatchObject([
    { detail: { askedBy: { role: 'staff', reason: 'asked by phone' } } },
  ]);
  expect(await exits()).toContain('g:sl:1 100 at 96');
});

test('a position lists the exits of its brackets from the first fill on, with the prices at the venue', async () => {
  const { desk, change, position } = await setup(BRACKET);
  await desk.submit({ ...STOP_ONLY, groupId: 'waiting' });
  await desk.submit({ ...STOP_ONLY, groupId: 'h' });
  await desk.fill('h:entry:1', 40);
  await change(stopAt('96'));
  const listed = [
    {
      ...{
        groupId: 'g',
        openQuantity: '100',
        exitChanges: { stopLoss: { changeId: 'c1', status: 'PENDING' } },
      },
      stopLoss: { stopPrice: '95', workingQuantity: '100' },
      takeProfit: { limitPrice: '110', workingQuantity: '100' },
    },
    { groupId: 'h', openQuantity: '40', stopLoss: { stopPrice: '95', workingQuantity: '0' } },
  ];
  const exitsIn = async (path: string) =>
    ((await desk.tekil.client.get(path)).json as { positions: { exits?: unknown }[] }).positions[0]!.exits;

  expect((await position()).exits).toEqual(listed);
  expect([await exitsIn('/v1/positions'), await exitsIn('/v1/account')]).toEqual([listed, listed]);
  expect(await exitsIn('/v1/positions?at=2100-01-01T00:00:00Z')).toBeUndefined();
});
