import { withReasons, type Reason } from '../attention';
import type { PacedRequests } from '../total-requests';
import { isOpen, type Child } from './children';
import { firstProgress, isLive, type GroupRequest } from './group';
import type { GroupFault, Market } from './group-faults';
import { kindOf } from './kinds';
import {
  cancelling,
  earliest,
  type Increments,
  type Placement,
  type Plan,
  type Situation,
} from './situation';

export function firstPlacement(request: GroupRequest, increments: Increments): Placement {
  return kindOf(request).firstPlacement(request, increments);
}

export function findGroupFaults(request: GroupRequest, market: Market): GroupFault[] {
  return kindOf(request).findFaults(request, market);
}

/** Decides what a group does next. Once its steps are stored, planning again changes nothing. */
export function planGroup(situation: Situation): Plan {
  const { request, children, before, isCancelRequested } = situation;
  if (children[0]?.status === 'REFUSED')
    return { ...firstProgress(request), status: 'REFUSED', openQuantity: '0', steps: [] };
  const plan = kindOf(request).plan(situation);
  const interruption = before.state.interruption ?? findInterruption(situation, plan);
  const isCancelled = isCancelRequested || interruption !== undefined;
  const next = isCancelled ? cancelled(situation, plan, interruption) : plan;
  return { ...next, wakeAtMs: earliest([next.wakeAtMs, next.protectedUntilMs]) };
}

function findInterruption(situation: Situation, { status }: Plan): Reason | undefined {
  const { isOutdated, isCancelRequested, wasToReturn = false } = situation;
  return isOutdated && (isLive(status) || wasToReturn) && !isCancelRequested ? 'group_outdated' : undefined;
}

/** A cancelled group places nothing any more, and leaves its position as it is. One that was done stays so, even after a bust. */
function cancelled({ children, before }: Situation, plan: Plan, interruption: Reason | undefined): Plan {
  const { filledQuantity, openQuantity, protectedQuantity, protectedUntilMs } = plan;
  const wasDone = before.status === 'DONE' && interruption === undefined;
  const hasEnded = !children.some(isOpen) || before.status === 'CANCELLED' || wasDone;
  const endStatus = wasDone ? 'DONE' : 'CANCELLED';
  const liveStatus = plan.status === 'WAITING' ? 'WAITING' : 'OPEN';
  const overclosed = plan.attention.filter((reason) => reason === 'overclosed');
  return {
    ...{ filledQuantity, openQuantity, protectedQuantity, protectedUntilMs },
    status: hasEnded ? endStatus : liveStatus,
    attention: interruption === undefined ? overclosed : [interruption, ...overclosed],
    state: { ...plan.state, ...(interruption === undefined ? {} : { interruption }) },
    steps: cancelling(children),
    nextStep: hasEnded ? undefined : 'wait until the venue has cancelled the open orders',
  };
}

/** A group needs the total of each of its orders that has ended without one. */
export function needsTotal({ unconfirmedQuantity }: Child): boolean {
  return unconfirmedQuantity !== '0';
}

/** The group comes back for the next request, and calls a person if the venue doesn't answer. */
export function withTotalRequests(plan: Plan, { nextAtMs, isUnanswered }: PacedRequests): Plan {
  const attention = isUnanswered ? withReasons(plan.attention, 'total_unknown') : plan.attention;
  return { ...plan, attention, wakeAtMs: earliest([plan.wakeAtMs, nextAtMs]) };
}
