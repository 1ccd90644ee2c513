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
import { budgetOf, timed, type Budget } from './budget';
import { handOver, type HandOverParts } from './hand-overs';
import { defineTask } from './task';

/** The work of groups that can wait: their orders get workflows, and their own workflows show what has changed. */

/** A process adds at most twice this many tasks to Temporal's queue. The rest waits in PostgreSQL, behind no fill. */
const WORKFLOWS_PER_BATCH = 12;
/** If the last task of a batch still waits after this time, something else is wrong with its workflow. */
const MAX_QUEUE_WAIT_MS = 30_000;
/** An update of a group's workflow takes two workflow tasks and an activity. */
const TURNS_PER_GROUP = 2;

export interface GroupWorkflowParts extends HandOverParts {
  readonly budget: Budget;
  readonly wakeGroup: (group: UnshownGroup) => Promise<void>;
  readonly isInQueue: (workflowId: string) => Promise<boolean>;
}

export const groupWorkflows = defineTask({
  process: 'worker',
  work: 'start the workflows of groups and their orders',
  pauseMs: 250,
  alert: 'page',
  awaits: [hasWorkIn('plans', HAND_OVERS), GROUP_PAGES.hasWork],
  create: (parts) => {
    const { config, pool } = parts;
    const { client } = parts.temporal;
    const rules = orderWorkflowSettings(config);
    return tellWorkflows({
      pool,
      rules,
      budget: budgetOf(parts),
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
  const { pool, rules, budget } = parts;
  let last: { readonly workflowId: string; readonly atMs: number; readonly isUpkeep: boolean } | undefined;
  const isWaiting = async (): Promise<boolean> => {
    if (last === undefined || performance.now() >= last.atMs + MAX_QUEUE_WAIT_MS) return false;
    const waitedMs = performance.now() - last.atMs;
    if (!(await parts.isInQueue(last.workflowId))) return false;
    // Temporal takes a signal at once, even while it refuses the workers' polls.
    if (last.isUpkeep) budget.noteCall(waitedMs);
    return true;
  };
  return async () => {
    if (await isWaiting()) return;
    last = undefined;
    await forgetSettled(pool, 'plans', rules);
    const commands = await takeHandOvers(pool, 'plans', WORKFLOWS_PER_BATCH, rules);
    const groups = await takeGroupsInTurn(parts);
    const told = (workflowId: string): void => {
      last = { workflowId, atMs: performance.now(), isUpkeep: commands.length === 0 };
    };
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
          await timed(budget, () => parts.wakeGroup(group));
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

/** Only the Temporal UI waits for these. The workflows of orders need no turn, because their groups have passed the admission. */
async function takeGroupsInTurn({ pool, budget }: GroupWorkflowParts): Promise<UnshownGroup[]> {
  const limit = Math.min(Math.ceil((await budget.left('upkeep')) / TURNS_PER_GROUP), WORKFLOWS_PER_BATCH);
  const groups = limit === 0 ? [] : await takeUnshownGroups(pool, limit);
  budget.spend('upkeep', groups.length * TURNS_PER_GROUP);
  return groups;
}
