import { listActions } from '../../src/db/audit-log';
import type { Execution, ExecutionBatch } from '../../src/domain/execution';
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

  test('are decided a hundred at a time', async () => {
    const ids = Array.from({ length: 101 }, String);
    expect(await post(ann, '/v1/operator/differences/accept', { ids, reason: 'a test' })).toMatchObject({
      errors: [{ field: 'ids', message: 'must be a list of 1 to 100 ids of differences' }],
    });
  });
});
