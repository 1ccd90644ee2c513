import { silentLogger } from '../../src/platform/logger';
import { ParentCancels } from '../../src/temporal/parent-cancels';

test('children that look at the same time describe their parent once, and later again', async () => {
  const describeWorkflowExecution = jest.fn(() => Promise.resolve({}));
  const client = {
    options: {},
    workflowService: { describeWorkflowExecution },
    withDeadline: (_: number, call: () => unknown) => call(),
  };
  const cancels = new ParentCancels(client as never, 1_000, silentLogger());
  const look = (runId: string, child: string) => cancels.wasRequested({ workflowId: 'basket', runId }, child);
  await Promise.all([look('one', 'a'), look('one', 'b'), look('two', 'c')]);
  expect(describeWorkflowExecution).toHaveBeenCalledTimes(2);
  await look('one', 'a');
  expect(describeWorkflowExecution).toHaveBeenCalledTimes(3);
});
