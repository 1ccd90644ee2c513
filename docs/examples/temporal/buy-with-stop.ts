import * as workflow from '@temporalio/workflow';
import { submitOrderGroup } from 'tekil/temporal';

interface Purchase {
  accountId: string;
  symbol: string;
  quantity: string;
  limitPrice: string;
  stopPrice: string;
}

/** Buys with a stop loss. Cancelling this workflow stops the buying, and what was bought keeps its stop. */
export async function buyWithStop({ accountId, symbol, quantity, limitPrice, stopPrice }: Purchase) {
  const { status, body, group } = await submitOrderGroup(workflow, 'buy', {
    accountId,
    symbol,
    side: 'buy',
    quantity,
    entry: { type: 'limit', limitPrice, timeInForce: 'day' },
    stopLoss: { stopPrice },
    waitUntil: 'ended',
  });
  if (status !== 201) throw workflow.ApplicationFailure.nonRetryable(body.detail);
  return group;
}
