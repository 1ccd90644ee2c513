import type { DifferenceBody } from '../../src/contracts/differences';
import { listActions } from '../../src/db/audit-log';
import { listUnresolved } from '../../src/db/reconciliation/unresolved';
import type { Execution, ExecutionBatch } from '../../src/domain/execution';
import { listDifferingFields } from '../../src/domain/trade-differences';
import { startHttpApi, type HttpApi, type HttpClient } from '../support/http-api';
import { anAcceptedOrder, anExecutionOf, applyTo } from '../support/orders';

const STATEMENTS = '/v1/operator/statements';
const NAMES = 'executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt';

describe('differences with the same cause', () => {
  const delivered: ExecutionBatch[] = [];
  let api: HttpApi;
  let ann: HttpClient;
  let bob: HttpClient;
  beforeAll(async () => {
    api = await startHttpApi({
      executions: {
        deliver: (batch) => {
          delivered.push(batch);
          return Promise.resolve('order');
        },
      },
    });
    ann = await api.client('ann', 'operator', { mayMoveMoney: true });
    bob = await api.client('bob', 'operator', { mayMoveMoney: true });
  });
  afterAll(() => api.stop());

  const post = async (by: HttpClient, path: string, body: object) => {
    const headers = { 'content-type': 'application/json' };
    return (await by.call('POST', path, { headers, body: JSON.stringify(body) })).json;
  };
  const contentOf = (fills: readonly Execution[]): string =>
    [
      NAMES,
      ...fills.map((fill) =>
        [
          ...[fill.executionId, fill.accountId, fill.clientOrderId, fill.symbol, fill.side],
          ...[fill.quantity, fill.price, fill.executedAt],
        ].join(','),
      ),
    ].join('\n');
  const groupsOf = async (source: string) =>
    (await ann.get(`/v1/operator/difference-groups?source=${source}`)).json['groups'] as readonly {
      readonly ids: readonly string[];
    }[];

  /** Imports two trades that Tekil lacks. */
  async function aStatement(source: string) {
    const order = await anAcceptedOrder(api.pool);
    const fills = ['1', '2'].map((number) =>
      anExecutionOf(order, 'FILL', { source, executionId: `${source}-${number}`, quantity: '1' }),
    );
    const add = (some = fills) => post(ann, STATEMENTS, { source, name: 'a', content: contentOf(some) });
    const { id } = await add();
    const [{ ids } = { ids: [] }] = await groupsOf(source);
    const decide = (by: HttpClient, decision: string, some = ids) =>
      post(by, `/v1/operator/differences/${decision}`, { ids: some, reason: 'checked' });
    const open = async () =>
      (await ann.get(`/v1/operator/differences?source=${source}`)).json['differences'] as DifferenceBody[];
    const withdraw = () => post(ann, `${STATEMENTS}/${String(id)}/withdraw`, { reason: 'not ours' });
    return { order, fills, ids, add, decide, open, withdraw };
  }
  const SUPERSEDED = { proposal: { decision: 'accept', superseded: true }, decision: null };

  test('outlast the withdrawal of their statement, until a second operator accepts them', async () => {
    const { ids, decide, open, withdraw } = await aStatement('WITHDRAWN');
    expect((await withdraw())['notes']).toEqual([
      expect.stringContaining(`breaks ${ids.toReversed().join(', ')}`),
    ]);
    await withdraw();
    await decide(ann, 'accept');
    expect((await decide(bob, 'adopt'))['refusals']).toHaveLength(2);
    expect(await open()).toMatchObject([SUPERSEDED, SUPERSEDED]);
    expect(await groupsOf('WITHDRAWN')).toMatchObject([
      { isAdoptable: false, proposal: { superseded: true } },
    ]);
    expect(await decide(bob, 'accept')).toMatchObject({ refusals: [] });
    expect(await open()).toEqual([]);
  });

  test.each([false, true])(
    'are found anew if a withdrawn statement is imported again; accepted: %s',
    async (isAccepted) => {
      const source = `AGAIN-${isAccepted}`;
      const { add, decide, withdraw } = await aStatement(source);
      await withdraw();
      if (isAccepted) await decide(bob, 'accept');
      await add();
      expect(await groupsOf(source)).toMatchObject([
        { isAdoptable: true, proposal: null, ids: { length: 2 } },
      ]);
    },
  );

  test('outlast an edited statement that one operator imports', async () => {
    const { order, fills, add, open } = await aStatement('EDITED');
    const [other, same] = fills;
    const booked = [{ ...other!, price: '1.2' }, same!];
    await applyTo(api.pool, order, ...booked);
    const { notes } = await add(booked);
    expect(notes).toEqual([expect.stringContaining('a second operator has to accept')]);
    expect(await open()).toMatchObject([
      { ...SUPERSEDED, kind: 'DIFFERENT', executionId: other!.executionId },
    ]);
  });

  test('that were adopted stay booked after a withdrawal, which says so', async () => {
    const { order, ids, decide, open, withdraw } = await aStatement('ADOPTED');
    for (const by of [ann, bob]) await decide(by, 'adopt');
    await applyTo(api.pool, order, ...delivered.splice(0)[0]!.executions);
    expect((await withdraw())['notes']).toEqual([
      expect.stringMatching(`stays booked.*${ids.toReversed().join(', ')}`),
    ]);
    expect(await open()).toEqual([]);
  });

  test('are adopted together, whatever is found or settled meanwhile', async () => {
    const order = await anAcceptedOrder(api.pool);
    const fills = ['1', '2', '3', '4'].map((executionId) =>
      anExecutionOf(order, 'FILL', { source: 'TOGETHER', executionId, quantity: '1' }),
    );
    const [first, , , last] = fills;
    const add = (name: string, some: readonly Execution[]) =>
      post(ann, STATEMENTS, { source: 'TOGETHER', name, content: contentOf(some) });
    await add('a', fills.slice(0, 3));
    const [found] = await groupsOf('TOGETHER');
    expect(found).toMatchObject({ kind: 'MISSING_HERE', bookedAs: null, isAdoptable: true, proposal: null });
    const { ids } = found!;
    const adopt = (by: HttpClient) =>
      post(by, '/v1/operator/differences/adopt', { ids, reason: 'confirmed by the broker' });
    const proposed = (await adopt(ann)) as { differences: readonly { id: string; executionId: string }[] };
    expect(proposed).toMatchObject({ differences: [{}, {}, {}], refusals: [] });
    expect(delivered).toEqual([]);

    await applyTo(api.pool, order, first!);
    await add('b', [last!]);
    const settled = {
      id: proposed.differences.find(({ executionId }) => executionId === first!.executionId)!.id,
      detail: expect.stringContaining('the difference was settled at') as string,
    };
    expect(await adopt(bob)).toMatchObject({ refusals: [settled] });
    expect(delivered.map(({ executions }) => executions.length)).toEqual([2]);
    await applyTo(api.pool, order, ...delivered[0]!.executions);
    await ann.get('/v1/operator/differences');
    expect(await adopt(bob)).toMatchObject({ differences: [{}, {}], refusals: [settled] });
    expect(delivered).toHaveLength(1);
    // Comparing again uses up no ids.
    expect(await groupsOf('TOGETHER')).toMatchObject([{ ids: [String(Number(ids[0]) + 1)] }]);
    const adopted = ids.toReversed().filter((id) => id !== settled.id);
    expect((await listActions(api.pool, 3)).map(({ action, subject }) => [action, subject])).toEqual([
      ['agree to adopt difference', adopted.join(', ')],
      ['import statement', 'TOGETHER b'],
      ['propose to adopt difference', ids.toReversed().join(', ')],
    ]);
  });

  test('say that the source of their statement is probably wrong, as its preview does', async () => {
    const order = await anAcceptedOrder(api.pool);
    const fills = ['5', '6'].map((executionId) =>
      anExecutionOf(order, 'FILL', { source: 'RIGHT', executionId, quantity: '1' }),
    );
    await applyTo(api.pool, order, ...fills);
    const content = contentOf(fills);
    expect(await post(ann, `${STATEMENTS}/preview`, { source: 'WRONG', content })).toMatchObject({
      bookedAs: ['RIGHT'],
    });
    await post(ann, STATEMENTS, { source: 'WRONG', name: 'a', content });
    expect(await groupsOf('WRONG')).toMatchObject([
      { bookedAs: 'RIGHT', isAdoptable: false, ids: [expect.any(String), expect.any(String)] },
    ]);
  });

  test('are only approved with the proposals that the second operator has seen', async () => {
    const { order, ids, decide, open } = await aStatement('SEEN');
    delivered.length = 0;
    const { request: other } = await anAcceptedOrder(api.pool, { accountId: order.request.accountId });
    const adopt = (by: HttpClient, body: object) =>
      post(by, `/v1/operator/differences/${ids[0]}/adopt`, { reason: 'checked', ...body });
    await decide(ann, 'adopt');
    const proposedAt = Object.fromEntries((await open()).map(({ id, proposal }) => [id, proposal!.at]));
    const moved = {
      order: { accountId: other.accountId, clientOrderId: other.clientOrderId },
      proposedAt: proposedAt[ids[0]!],
    };
    const { proposal } = await adopt(ann, moved);
    expect(await adopt(ann, moved)).toMatchObject({ proposal, decision: null });
    for (const seen of [null, moved.proposedAt])
      expect(await adopt(bob, { proposedAt: seen })).toMatchObject({ code: 'DECISION_IMPOSSIBLE' });
    expect(
      await post(bob, '/v1/operator/differences/adopt', { ids, reason: 'checked', proposedAt }),
    ).toMatchObject({
      differences: [{ id: ids[1] }],
      refusals: [{ id: ids[0], detail: expect.stringContaining('there is another proposal') as string }],
    });
    await adopt(bob, { proposedAt: (proposal as { at: string }).at });
    expect(delivered.splice(0).map(({ key }) => key.clientOrderId)).toEqual([
      order.request.clientOrderId,
      other.clientOrderId,
    ]);
  });

  /** Imports the only fill of a filled order, with a change. */
  async function aChangedTrade(source: string, change: Partial<Execution>) {
    const order = await anAcceptedOrder(api.pool, { accountId: source.toLowerCase(), quantity: '1' });
    const fill = anExecutionOf(order, 'FILL', { source, quantity: '1', venueOrderId: 'V-1' });
    await applyTo(api.pool, order, fill);
    const imported = await post(ann, STATEMENTS, {
      source,
      name: 'a',
      content: contentOf([{ ...fill, ...change }]),
    });
    const [group] = await groupsOf(source);
    const decide = (by: HttpClient, decision: string) =>
      post(by, `/v1/operator/differences/${group!.ids[0]}/${decision}`, { reason: 'checked' });
    const unresolved = async () =>
      (await listUnresolved(api.pool)).filter(({ accountId }) => accountId === order.request.accountId);
    return { order, fill, imported, group, decide, unresolved };
  }

  test('can only be accepted if nothing but the order differs, and the refusal names it', async () => {
    const { order, imported, group, decide, unresolved } = await aChangedTrade('CUT', {
      clientOrderId: 'e2',
    });
    expect([imported, group]).toMatchObject([{ openDifferences: 1 }, { isAdoptable: false }]);
    expect((await decide(ann, 'adopt'))['detail']).toContain(
      `the order e2 instead of ${order.request.clientOrderId}`,
    );
    for (const by of [ann, bob]) await decide(by, 'accept');
    expect(await unresolved()).toEqual([]);
  });

  test.each([
    ['V-1', ['price']],
    ['V-2', ['price', 'clientOrderId']],
  ])('with another price and the order %s differ in %j', async (clientOrderId, fields) => {
    const source = `NAMED-${clientOrderId}`;
    const { group, decide } = await aChangedTrade(source, { clientOrderId, price: '1.2' });
    const { differences } = (await ann.get(`/v1/operator/differences?source=${source}`)).json;
    expect((differences as DifferenceBody[]).map(listDifferingFields)).toEqual([fields]);
    await decide(ann, 'accept');
    const forRecovery = await api.pool.query(
      `select from audit_log a join statement_differences d on d.ours = a.input -> 'ours' where d.id = $1`,
      [group!.ids[0]],
    );
    expect(forRecovery.rowCount).toBe(1);
  });

  test('leave nothing unresolved once an adopted price is booked, and are listed with their day', async () => {
    const { order, fill, decide, unresolved } = await aChangedTrade('PRICE', { price: '1.2' });
    for (const by of [ann, bob]) await decide(by, 'adopt');
    expect(await unresolved()).toMatchObject([{ breaks: 1 }]);
    await applyTo(api.pool, order, ...delivered.splice(0)[0]!.executions);
    expect(await unresolved()).toEqual([]);
    const listed = async (fromHours: number, toHours: number) => {
      const [from, to] = [fromHours, toHours].map((hours) =>
        new Date(Date.parse(fill.executedAt) + hours * 3_600_000).toISOString(),
      );
      const query = `accountId=${order.request.accountId}&from=${from}&to=${to}`;
      const paths = [`${STATEMENTS}?${query}`, `/v1/operator/differences?closed=true&${query}`];
      return Promise.all(paths.map(async (path) => (await ann.get(path)).json));
    };
    expect(await listed(-1, 1)).toMatchObject([
      { statements: [{ source: 'PRICE' }] },
      { differences: [{ decision: { decision: 'adopt', consentReason: 'checked' } }] },
    ]);
    expect(await listed(1, 2)).toMatchObject([{ statements: [] }, { differences: [] }]);
    expect(await listed(2, 1)).toMatchObject([{ errors: [{ field: 'to' }] }, { errors: [{ field: 'to' }] }]);
  });

  test('are decided a hundred at a time', async () => {
    const ids = Array.from({ length: 101 }, String);
    expect(await post(ann, '/v1/operator/differences/accept', { ids, reason: 'a test' })).toMatchObject({
      errors: [{ field: 'ids', message: 'must be a list of 1 to 100 ids of differences' }],
    });
  });
});
