import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  idOfStep,
  startOrder,
  submitOrder,
  submitOrderGroup,
  type SubmitOrderInput,
} from '../../src/client/temporal';
import { isGroupId } from '../../src/domain/order-groups/group';
import { packageRoot } from '../../src/platform/package-root';
import { codeBlocks, readPage } from '../support/documentation';

const TERMS = { accountId: 'acme', symbol: 'EURUSD', side: 'buy', quantity: '10' } as const;
const ORDER: SubmitOrderInput = { ...TERMS, clientOrderId: 'one', type: 'market', timeInForce: 'day' };

async function workflowIdOf(order: object): Promise<string> {
  const start = (_: string, options: object) => Promise.resolve(options as never);
  return (await startOrder({ workflow: { start } }, order as SubmitOrderInput)).workflowId;
}

test("an id has Node's SHA-256 of the input, for every length around the block boundaries", async () => {
  for (let length = 0; length < 200; length += 1) {
    const order = { accountId: 'acme', symbol: 'Tekil{~ä'.repeat(30).slice(0, length) };
    const text = encodeURIComponent(JSON.stringify(['tekil-submissions', order]));
    const hash = createHash('sha256').update(text).digest('hex');
    expect(await workflowIdOf(order)).toBe(`submit:acme:${hash.slice(0, 32)}`);
  }
});

test('every step of every workflow has a valid id of its own', () => {
  expect(idOfStep('rotate-1', 'sell')).toBe('rotate-1:sell');
  const steps = [
    ['a:b', 'c'],
    ['a', 'b:c'],
    ['a b', 'c'],
    ['ä', 'c'],
    ['ö', 'c'],
    ['\ud800', 'c'],
    ['x'.repeat(200), '1'],
    ['x'.repeat(200), '2'],
  ] as const;
  const ids = steps.map(([workflowId, step]) => idOfStep(workflowId, step));
  expect(ids.filter(isGroupId)).toEqual([...new Set(ids)]);
});

test('the workflow id depends on the whole input, but not on the order of its members', async () => {
  const changes = [{}, { quantity: '11' }, { waitUntil: 'ended' }, { notAfter: '2030-01-01T00:00:00Z' }];
  const ids = await Promise.all(changes.map((change) => workflowIdOf({ ...ORDER, ...change })));
  expect(new Set(ids).size).toBe(changes.length);
  expect(await workflowIdOf(Object.fromEntries(Object.entries(ORDER).toReversed()))).toBe(ids[0]);
  // Running workflows of callers replay this id.
  expect(ids[0]).toBe('submit:acme:one:d5b23111f32f9b4968a37faa895ee0f4');
});

test('a group as a step has the id of the step, and a failure is passed on', async () => {
  const executeChild = jest.fn().mockRejectedValue(new Error('invalid'));
  const workflow = { workflowInfo: () => ({ workflowId: 'parent' }), executeChild };
  const group = { ...TERMS, twap: { slices: 2, intervalSeconds: 1 } };
  await expect(submitOrderGroup(workflow, 'twap', group, { taskQueue: 'mine' })).rejects.toThrow('invalid');
  expect(executeChild.mock.calls).toMatchObject([
    ['submitOrderGroup', { taskQueue: 'mine', args: [{ ...group, groupId: 'parent:twap' }] }],
  ]);
});

test('a step keeps the id that it is given', async () => {
  const executeChild = jest.fn().mockResolvedValue({});
  const workflow = { workflowInfo: () => ({ workflowId: 'parent' }), executeChild };
  await submitOrder(workflow, 'buy', ORDER);
  await submitOrderGroup(workflow, 'twap', {
    ...TERMS,
    groupId: 'two',
    twap: { slices: 2, intervalSeconds: 1 },
  });
  expect(executeChild.mock.calls).toMatchObject([
    ['submitOrder', { args: [{ clientOrderId: 'one' }] }],
    ['submitOrderGroup', { args: [{ groupId: 'two' }] }],
  ]);
});

test('the guide shows the examples as they are', () => {
  const squeezed = (text: string): string => text.replaceAll(/\s/g, '');
  const folder = 'docs/examples/temporal';
  const examples = readdirSync(join(packageRoot(), folder)).map((file) =>
    squeezed(readPage(join(folder, file))),
  );
  const shown = codeBlocks().filter(
    ({ place, info, text }) =>
      /^docs\/(temporal|executions)\.md/.test(place) &&
      (['js', 'python'].includes(info) || (info === 'ts' && text.startsWith('export '))),
  );
  expect(shown.length).toBeGreaterThan(5);
  expect(shown.filter(({ text }) => !examples.some((each) => each.includes(squeezed(text))))).toEqual([]);
});

test('an idempotencyKey is refused unless it is the id, because only that tells a retry', async () => {
  const start = jest.fn((_: string, options: object) => Promise.resolve(options as never));
  const workflow = { workflowInfo: () => ({ workflowId: 'caller' }), executeChild: start };
  const keyed = (idempotencyKey: string, more = {}): object => ({ idempotencyKey, ...more });
  const { clientOrderId, ...order } = ORDER;
  expect(() => startOrder({ workflow: { start } }, ORDER, keyed('k'))).toThrow('no option idempotencyKey');
  for (const more of [{}, { endpoint: 'tekil' }])
    expect(() => submitOrder(workflow, 'buy', order, keyed('k', more))).toThrow('no option idempotencyKey');
  expect(start).not.toHaveBeenCalled();
  await startOrder({ workflow: { start } }, ORDER, keyed(clientOrderId));
  expect(start).toHaveBeenCalledTimes(1);
});
