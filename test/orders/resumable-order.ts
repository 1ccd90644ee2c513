import type { AcceptOrderCommand } from '../../src/contracts/order-messages';
import type { ResumableOrder } from '../../src/domain/resumed-order';

/** The order of a command, as the database returns it right after its acceptance. */
export function aResumableOrder(
  { request, requestHash }: AcceptOrderCommand,
  change: Partial<ResumableOrder>,
): ResumableOrder {
  return {
    ...request,
    requestHash,
    acceptedAt: new Date().toISOString(),
    status: 'PENDING_NEW',
    cumulativeQuantity: '0',
    needsAttention: false,
    cancelAttempt: 0,
    isCancelPending: false,
    replacement: null,
    ...change,
  };
}
