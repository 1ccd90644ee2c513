import type { Violation } from './check';
import type { Evidence } from './evidence';
import { OPEN } from './judge';

/** Compares the workflows with the orders. */
export function checkRuns({ runs, orders }: Evidence): Violation[] {
  const open = runs
    .filter(({ workflowId, status }) => status === 'RUNNING' && !workflowId.startsWith('group:'))
    .map(({ workflowId }) => workflowId);
  const live = orders
    .filter(({ status = '' }) => OPEN.has(status))
    .map(({ order = '' }) => `order:${order.replace('/', ':')}`);
  const failed = runs.filter(({ status }) => status === 'FAILED' || status === 'TIMED_OUT');
  const differences = [
    ...open.filter((id) => !live.includes(id)).map((id) => ({ id, detail: 'open, but the order has ended' })),
    ...live.filter((id) => !open.includes(id)).map((id) => ({ id, detail: 'not open' })),
    ...failed.map(({ workflowId, status }) => ({ id: workflowId, detail: status })),
  ];
  return differences.map(({ id, detail }) => ({
    rule: 'an order has an open run exactly while it is live',
    detail: `${id}: ${detail}`,
    order: id.split(':').slice(1).join('/'),
  }));
}
