import { isolateAtOnce } from '../../db/isolation';
import { endHandOvers, forgetSettled, HAND_OVERS, takeHandOvers, type HandOver } from '../../db/hand-overs';
import {
  GROUP_PAGES,
  forgetShownChanges,
  takeUnshownGroups,
  type UnshownGroup,
} from '../../db/order-groups/wakes';
import { hasWorkIn } from '../../db/orders/outbox';
import { orderWorkflowId } from '../../domain/order';
import { groupWorkflowId } from '../../domain/order-groups/group';
import { isInQueue, startGroupWorkflow, wakeGroupWorkflow } from '../../temporal/group-workflows';
import { connectOrderWorkflows, orderWorkflowSettings } from '../shared/order-workflows';
import { handOver, type HandOverParts } from './hand-overs';
import { defineTask } from './task';

/** The work of groups that can wait: their orders get workflows, and their own workflows show what has changed. */

/** A process adds at most twice this many tasks to Temporal's queue. The rest waits in PostgreSQL, behind no fill. */
const WORKFLOWS_PER_BATCH = 12;
/** If the last task of a batch still waits after this time, something else is wrong with its workflow. */
const MAX_QUEUE_WAIT_MS = 30_000;

export interface GroupWorkflowParts extends HandOverParts {
  readonly wakeGroup: (group: UnshownGroup) => Promise<void>;
  readonly isInQueue: (workflowId: string) => Promise<boolean>;
}

export const groupWorkflows = defineTask({
  process: 'worker',
  work: 'start the workflows of groups and their orders',
  pauseMs: 250,
  alert: 'page',
  awaits: [hasWorkIn('plans', HAND_OVERS), GROUP_PAGES.hasWork],
  create: ({ config, pool, temporal: { client } }) => {
    const rules = orderWorkflowSettings(config);
    return tellWorkflows({
      pool,
      rules,
      // The client shares its connection with a worker.
      orders: connectOrderWorkflows(config, client, pool, true),
      wakeGroup: ({ request, isNew }) =>
        (isNew ? startGroupWorkflow : wakeGroupWorkflow)(client, rules, request),
      isInQueue: (workflowId) => isInQueue(client, rules.rpcTimeoutMs, workflowId),
    });
  },
});

/** Returns one turn. It takes the next batch once Temporal's queue has got to the end of the last one. */
export function tellWorkflows(parts: GroupWorkflowParts): () => Promise<void> {
  const { pool, rules } = parts;
  let last: { readonly workflowId: string; readonly untilMs: number } | undefined;
  const told = (workflowId: string): void => {
    last = { workflowId, untilMs: performance.now() + MAX_QUEUE_WAIT_MS };
  };
  return async () => {
    if (last !== undefined && performance.now() < last.untilMs && (await parts.isInQueue(last.workflowId)))
      return;
    last = undefined;
    await forgetSettled(pool, 'plans', rules);
    const commands = await takeHandOvers(pool, 'plans', WORKFLOWS_PER_BATCH, rules);
    const groups = await takeUnshownGroups(pool, WORKFLOWS_PER_BATCH);
    const handedOver: HandOver[] = [];
    const shown: UnshownGroup[] = [];
    // A workflow that can't be reached holds up no other, and is told again later.
    const telling = [
      ...commands.map((command) => ({
        ...command,
        tell: async () => {
          await handOver(parts, command);
          handedOver.push(command);
          told(orderWorkflowId(command));
        },
      })),
      ...groups.map((group) => ({
        ...group.request,
        tell: async () => {
          await parts.wakeGroup(group);
          shown.push(group);
          told(groupWorkflowId(group.request));
        },
      })),
    ];
    const forgetTold = async (): Promise<void> => {
      await endHandOvers(pool, handedOver);
      await forgetShownChanges(pool, shown);
    };
    await isolateAtOnce(pool, 'group_workflows', telling, ({ tell }) => tell(), forgetTold);
  };
}
