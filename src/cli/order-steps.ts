import { loadSettings } from '../config/config';
import { readOrderTime } from '../db/orders/order-steps';
import type { OrderRow } from '../db/orders/orders';
import type { Pool } from '../db/pool';
import { orderWorkflowId } from '../domain/order';
import { partiesText, type OrderStep } from '../domain/order-steps';
import { totalText, type OrderTime } from '../domain/order-time';
import { rootIdsOf } from '../platform/trace-ids';
import { readJournalTimes } from '../venues/kit/stored-messages';

/** `tekil order show --steps` */

interface Steps extends OrderTime {
  readonly traceId: string;
}

export async function readSteps(pool: Pool, journals: Pool, order: OrderRow): Promise<Steps> {
  const { TEMPORAL_NAMESPACE: namespace } = loadSettings('TEMPORAL_NAMESPACE');
  return {
    ...(await readOrderTime(pool, order, await readJournalTimes(journals, order))),
    traceId: rootIdsOf(namespace, orderWorkflowId(order)).traceId,
  };
}

export function describeSteps({ steps, total, traceId }: Steps): string[] {
  const seconds = ({ durationMs }: OrderStep): string => `${(durationMs / 1_000).toFixed(3)} s`;
  const widthOf = (text: (step: OrderStep) => string): number =>
    Math.max(...steps.map((step) => text(step).length));
  const [secondsWidth, partiesWidth] = [widthOf(seconds), widthOf(({ parties }) => partiesText(parties))];
  const lines = steps.map((step) => {
    const cells = [
      step.startedAt,
      seconds(step).padStart(secondsWidth),
      partiesText(step.parties).padEnd(partiesWidth),
      step.name,
    ];
    const marks = [
      ...(step.isOpen === true ? ['not ended'] : []),
      ...(step.isLongest === true ? ['longest'] : []),
    ];
    return `${cells.join('  ')}${marks.length === 0 ? '' : `  (${marks.join(', ')})`}`;
  });
  return [...lines, ...(total === undefined ? [] : [totalText(total)]), `trace ${traceId}`];
}
