import { WorkflowExecutionAlreadyStartedError, WorkflowNotFoundError, type Client } from '@temporalio/client';
import { FAILURE_MEMORY_MS, requireWrites, writeToTemporal } from '../../src/temporal/write-failures';

const grpcError = (code: number) => Object.assign(new Error('shard status unknown'), { code });
const OUTCOMES: Readonly<Record<string, Error | undefined>> = {
  ok: undefined,
  unavailable: grpcError(14),
  invalid: grpcError(3),
  unknown: new WorkflowNotFoundError('not found', 'a', undefined),
  started: new WorkflowExecutionAlreadyStartedError('already started', 'a', 'orderWorkflow'),
};

afterEach(() => jest.restoreAllMocks());

test.each([
  ['fails once two workflows have failed', 'a:unavailable b:unavailable', true],
  ['keeps failing while one of them is retried', 'a:unavailable b:unavailable b:unavailable', true],
  ['keeps failing after answers that need no write', 'a:unavailable b:unavailable c:unknown d:started', true],
  ['passes while a single workflow fails', 'a:unavailable a:unavailable a:unavailable', false],
  ['passes after refusals', 'a:unknown b:unknown c:started d:started e:invalid f:invalid', false],
  ['passes after a success', 'a:unavailable b:unavailable c:ok', false],
  ['passes if a success lies between two failures', 'a:unavailable c:ok b:unavailable', false],
  ['passes again without any further call', 'a:unavailable b:unavailable pause', false],
  ['passes if two failures lie far apart', 'a:unavailable pause b:unavailable', false],
])('the check of starts and signals %s', async (_, steps, fails) => {
  const client = { withDeadline: (_deadline: number, call: () => unknown) => call() } as unknown as Client;
  let nowMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  for (const step of steps.split(' ')) {
    const [workflowId = '', outcome] = step.split(':');
    if (outcome === undefined) {
      nowMs += FAILURE_MEMORY_MS;
      continue;
    }
    const error = OUTCOMES[outcome];
    const call = () => (error === undefined ? Promise.resolve() : Promise.reject(error));
    await writeToTemporal(client, { workflowId, timeoutMs: 1 }, 'the order', call).catch(() => undefined);
  }
  const check = expect(() => {
    requireWrites(client);
  });
  if (fails) check.toThrow(/starts and signals of workflows fail.*shard status unknown/);
  else check.not.toThrow();
});
