import {
  allHandlersFinished,
  CancellationScope,
  condition,
  continueAsNew,
  setCurrentDetails,
  setHandler,
  workflowInfo,
} from '@temporalio/workflow';
import type { LateExecutionsCommand } from '../src/contracts/order-messages';
import type { Execution } from '../src/domain/execution';
import { orderWorkflowId } from '../src/domain/order';
import { reportNames } from '../src/domain/order-story/steps';
import { canBeCarried, enqueue, settleBatch, takeBatch } from './execution-queue';
import { localFirst } from './local-first';
import { executionsSignal } from './messages';

/**
 * Parks executions of an order that doesn't exist. If it was created in the meantime, they are applied. The signal that delivers
 * them starts this workflow; it ends when its queue is empty.
 */
export function lateExecutionsWorkflow(input: LateExecutionsCommand): Promise<void> {
  const queue = [...(input.queue ?? [])];
  setHandler(executionsSignal, (executions) => {
    enqueue(queue, executions);
  });
  // Cancelling the workflow must not stop it: executions that it has received would be lost.
  return CancellationScope.nonCancellable(() => applyAll(input, queue));
}

async function applyAll(
  { accountId, clientOrderId }: LateExecutionsCommand,
  queue: Execution[],
): Promise<void> {
  await condition(() => queue.length > 0);
  while (queue.length > 0) {
    if (workflowInfo().continueAsNewSuggested && canBeCarried(queue)) {
      return continueAsNew<typeof lateExecutionsWorkflow>({ accountId, clientOrderId, queue });
    }
    const executions = takeBatch(queue);
    const result = await localFirst(
      'applyExecutions',
      { accountId, clientOrderId, executions },
      `keep until the order exists: ${reportNames(executions)}`,
    );
    settleBatch(queue, executions, result);
    const outcome = result.orderExists ? 'applied' : 'parked: the order does not exist yet';
    // Details are Markdown. An id has no spaces, so it can't end a code block that is indented.
    setCurrentDetails(
      `${outcome}; the order's workflow is\n\n    ${orderWorkflowId({ accountId, clientOrderId })}`,
    );
    await condition(allHandlersFinished);
  }
}
