import { OutcomeUnknownError, type Answered } from '../../src/client/outcome';
import { doEach, doInBatches, type Counts } from '../../src/console/actions/do-each';
import type { Schemas } from '../../src/console/api/schemas';

type Reply = 'done' | 'lost' | Schemas['Problem']['code'];

const REFUSED = 'DECISION_IMPOSSIBLE';

function answer(reply: Reply): Promise<Answered<'data', unknown>> {
  if (reply === 'lost') return Promise.reject(new OutcomeUnknownError(undefined, 'no connection'));
  if (reply === 'done') return Promise.resolve({ data: {} });
  return Promise.resolve({ refusal: { code: reply, title: 'it waits' } as Schemas['Problem'] });
}

function setup(...replies: Reply[]) {
  const progress: Counts[] = [];
  const controller = new AbortController();
  const run = jest.fn((index: number) => answer(replies[index]!));
  const ended = doEach([...replies.keys()], run, {
    nameOf: (index) => `row ${index}`,
    signal: controller.signal,
    onProgress: (counts) => progress.push(counts),
  });
  return { ended, run, progress, controller };
}

test('it succeeds if all rows are done, or there is none', async () => {
  expect(await setup('done', 'done').ended).toEqual({ data: 2 });
  expect(await setup().ended).toEqual({ data: 0 });
});

test('a lost answer is neither done nor refused', async () => {
  const { ended, progress } = setup('lost', REFUSED, 'done', REFUSED);
  await expect(ended).rejects.toThrow(
    'It was refused for row 1: it waits. It was also refused for row 3. There was no answer for row 0, which may be done',
  );
  expect(progress.at(-1)).toEqual({ total: 4, done: 1, refused: 2, unknown: 1 });
});

test.each<Reply>(['lost', 'UNAUTHENTICATED', 'RATE_LIMITED', 'OVERLOADED', 'ORDERS_MISSING'])(
  'it stops after three in a row are %s',
  async (reply) => {
    const { ended, run } = setup(reply, reply, 'done', reply, reply, reply, 'done');
    await ended.catch(() => undefined);
    expect(run).toHaveBeenCalledTimes(6);
    await expect(ended).rejects.toThrow('stopped with 1 of 7 done');
  },
);

test('rows that are refused for their own reasons hold up no other', async () => {
  const { ended } = setup(REFUSED, REFUSED, REFUSED, REFUSED, 'done');
  await expect(ended).rejects.toThrow('ended with 1 of 5 done, 4 refused.');
});

test("an account's unanswered rows hold up no other account's", async () => {
  const run = jest.fn((account: string) => answer(account === 'live' ? 'done' : 'lost'));
  const rows = ['a', 'a', 'a', 'b', 'c', 'live', 'a', 'live'];
  await expect(doEach(rows, run, { nameOf: String, accountOf: String })).rejects.toThrow(
    'stopped with 2 of 8 done, 5 without an answer',
  );
  expect(run.mock.calls.flat()).toEqual(['a', 'a', 'a', 'b', 'c', 'live', 'live']);
});

test('a stopped run still names the outcome of its last request', async () => {
  const { ended, controller } = setup('lost', 'done');
  controller.abort();
  await expect(ended).rejects.toThrow(
    'stopped with 0 of 2 done, 1 without an answer. There was no answer for row 0',
  );
});

test.each<Reply>(['lost', 'RATE_LIMITED'])('no row of a sequence overtakes one that is %s', async (reply) => {
  const ended = doEach<Reply>([REFUSED, 'done', reply, 'done'], answer, { nameOf: String, isOrdered: true });
  await expect(ended).rejects.toThrow('stopped with 1 of 4 done');
});

test.each<[Reply, string]>([
  [
    'lost',
    '1 refused, 2 without an answer. The first refusal: it is settled. Those without an answer may be done',
  ],
  ['RATE_LIMITED', '3 refused. The first refusal: it is settled.'],
])('a batch that is %s stops the rest, and the earlier ones are still counted', async (reply, text) => {
  const run = jest
    .fn()
    .mockResolvedValueOnce({ data: { refusals: [{ detail: 'it is settled' }] } })
    .mockImplementation(() => answer(reply));
  await expect(doInBatches([1, 2, 3, 4, 5], 2, run)).rejects.toThrow(`stopped with 1 of 5 done, ${text}`);
  expect(run).toHaveBeenCalledTimes(2);
});

test('batches succeed if no row is refused', async () => {
  const run = jest.fn().mockResolvedValue({ data: { refusals: [] } });
  expect(await doInBatches([1, 2, 3], 2, run)).toEqual({ data: 3 });
  expect(run.mock.calls.flat()).toEqual([[1, 2], [3]]);
});
