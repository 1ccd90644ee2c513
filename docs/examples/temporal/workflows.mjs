import * as workflow from '@temporalio/workflow';
import Big from 'big.js';
import { submitOrder } from 'tekil/temporal';

export { buyWithStop } from './buy-with-stop.ts';
export { tradeWithin } from './trade-within.mjs';

const MAX_TRIES = 5;
const START_WITHIN_MS = 300_000;

/** Sells one symbol, and buys another one of the same currency with the proceeds, before fees. */
export async function rotate({ accountId, sell, quantity, buy, limitPrice }) {
  const sold = await trade('sell', { accountId, symbol: sell, side: 'sell', quantity, type: 'market' });
  const proceeds = Big(sold.cumulativeQuantity).times(sold.averagePrice);
  const affordable = proceeds.div(limitPrice).round(0, Big.roundDown).toFixed();
  const terms = { symbol: buy, side: 'buy', quantity: affordable, type: 'limit', limitPrice };
  const bought = await trade('buy', { accountId, ...terms });
  return { sold: sold.cumulativeQuantity, bought: bought.cumulativeQuantity };
}

/** Returns the ended order of one leg. */
async function trade(leg, terms) {
  const notAfter = new Date(workflow.workflowInfo().startTime.getTime() + START_WITHIN_MS).toISOString();
  const input = { ...terms, timeInForce: 'day', waitUntil: 'ended', notAfter };
  for (let number = 1; ; number += 1) {
    const { status, body, order } = await submitOrder(workflow, `${leg}-${number}`, input);
    if (order !== undefined && order.cumulativeQuantity !== '0') return order;
    // Only these two prove that nothing was traded. After an outage, the quotes may not be back yet.
    const mayTryAgain = status === 409 || order?.status === 'EXPIRED';
    if (!mayTryAgain || number === MAX_TRIES)
      throw workflow.ApplicationFailure.nonRetryable(`${leg}: ${order?.status ?? body.detail}`);
    await workflow.sleep(number * 2_000);
  }
}
