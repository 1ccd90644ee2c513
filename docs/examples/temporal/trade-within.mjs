import * as workflow from '@temporalio/workflow';
import { submitOrder } from 'tekil/temporal';

/** Cancels the order after a time such as '1 hour', or when this workflow is cancelled. Either way, it waits for the order's end. */
export async function tradeWithin(timeLimit, terms, endpoint) {
  return await workflow.CancellationScope.withTimeout(timeLimit, () =>
    submitOrder(workflow, 'trade', { ...terms, waitUntil: 'ended' }, { endpoint }),
  );
}
