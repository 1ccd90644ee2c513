import { EXITS_CHANGED, EXITS_REFUSED, type DecidedChange } from '../contracts/exit-changes';
import { GROUP_CHANGED, type GroupChange } from '../contracts/order-groups';
import type { PublishedEvent } from '../contracts/published';
import { findGroup } from '../db/order-groups/groups';
import { interruptTwaps, restoreExitChange, restoreGroupChange } from '../db/recovery/lost-groups';
import { groupWorkflowId, parseGroupWorkflowId } from '../domain/order-groups/group';
import { forEachLimited } from '../platform/limiter';
import { listStarted } from '../temporal/recorded-orders';
import { PARALLEL, type Recovery } from './recovery-parts';

/** The last published change of each group, by its workflow id. */
export type GroupChanges = Map<string, { readonly accountId: string; readonly change: GroupChange }>;

export function rememberGroupChanges(changes: GroupChanges, events: readonly PublishedEvent[]): void {
  for (const { accountId, detail } of events.filter(({ type }) => type === GROUP_CHANGED)) {
    const change = detail as unknown as GroupChange;
    const id = groupWorkflowId({ accountId, groupId: change.groupId });
    if (change.revision > (changes.get(id)?.change.revision ?? 0)) changes.set(id, { accountId, change });
  }
}

/** The published decisions about changes of exits, in the sequence of each group's events. */
export type ExitDecisions = Map<string, { readonly accountId: string; readonly change: DecidedChange }>;

export function rememberExitDecisions(decisions: ExitDecisions, events: readonly PublishedEvent[]): void {
  for (const { accountId, type, detail } of events) {
    const change = detail as unknown as DecidedChange;
    if (type === EXITS_CHANGED || type === EXITS_REFUSED)
      decisions.set(JSON.stringify([accountId, change.groupId, change.changeId]), { accountId, change });
  }
}

/**
 * Restores the state of the groups whose orders are back.
 * @returns the groups that had started, and of which no order is left anywhere
 */
export async function restoreGroups(
  recovery: Recovery,
  changes: GroupChanges,
  decisions: ExitDecisions,
): Promise<string[]> {
  const { pool, temporal } = recovery;
  await forEachLimited(changes.values(), PARALLEL, ({ accountId, change }) =>
    restoreGroupChange(pool, accountId, change),
  );
  for (const { accountId, change } of decisions.values()) await restoreExitChange(pool, accountId, change);
  const started = new Set(changes.keys());
  for await (const workflowId of listStarted(temporal, 'orderGroupWorkflow', recovery))
    started.add(workflowId);
  const left: string[] = [];
  await forEachLimited(started, PARALLEL, async (workflowId) => {
    const key = parseGroupWorkflowId(workflowId);
    if (key !== undefined && (await findGroup(pool, key)) === undefined)
      left.push(`${workflowId}: it is lost, and none of its orders was found; tell its client`);
  });
  return left;
}

/** Cancels the open TWAPs, because the recovery may have missed orders. Returns a line for each. */
export async function cancelOpenTwaps({ pool, isDryRun }: Recovery): Promise<string[]> {
  const keys = isDryRun ? [] : await interruptTwaps(pool);
  return keys.map(
    (key) => `${groupWorkflowId(key)}: it is cancelled, because some of its slices may be missing`,
  );
}
