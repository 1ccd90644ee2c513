import { loadSettings } from '../config/config';
import { listOrderSteps } from '../db/orders/order-steps';
import type { OrderRow } from '../db/orders/orders';
import type { Pool } from '../db/pool';
import { orderWorkflowId } from '../domain/order';
import { longestStep, partiesText, type OrderStep } from '../domain/order-steps';
import { rootIdsOf } from '../platform/trace-ids';
import { readJournalTimes } from '../venues/kit/stored-messages';

/** `tekil order show --steps` */

interface Steps {
  readonly steps: readonly OrderStep[];
  readonly traceId: string;
}

export async function readSteps(pool: Pool, journals: Pool, order: OrderRow): Promise<Steps> {
  const { TEMPORAL_NAMESPACE: namespace } = loadSettings('TEMPORAL_NAMESPACE');
  return {
    steps: await listOrderSteps(pool, order, await readJournalTimes(journals, order)),
    traceId: rootIdsOf(namespace, orderWorkflowId(order)).traceId,
  };
}

export function describeSteps({ steps, traceId }: Steps): string[] {
  const longest = longestStep(steps);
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
    return `${cells.join('  ')}${step === longest ? '  (longest)' : ''}`;
  });
  return [...lines, `trace ${traceId}`];
}
