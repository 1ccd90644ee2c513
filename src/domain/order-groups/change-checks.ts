import { ZERO } from '../decimal';
import type { Quote } from '../price';
import { filledBy, isOpen, type Child } from './children';
import { changedRequest, isOtherType, withChange } from './exit-changes';
import { exitsOf, isRejected } from './exits';
import { EXIT_ROLES, isLive, type ExitRole, type ExitsRequest, type GroupRequest } from './group';
import { exitFaults, type GroupFault, type Market } from './group-faults';
import { kindOf } from './kinds';
import type { Situation } from './situation';

/** The checks of a request to change the exits of a bracket. */

/** True if a request adds or moves an exit. One that only removes needs no quote, and passes a halt like a cancel. */
export function setsExit(request: ExitsRequest): boolean {
  return (request.stopLoss ?? request.takeProfit ?? null) !== null;
}

/** True if a request leaves the bracket without an exit. */
export function removesAllExits({ request }: Situation, change: ExitsRequest): boolean {
  const { stopLoss, takeProfit } = changedRequest(request, withChange({}, change, []));
  return stopLoss === undefined && takeProfit === undefined;
}

/**
 * Says why a group can't be changed like this at any price.
 * @param hasMadeRoom true if it may get back what it has given up for a close
 */
export function findObstacle(
  situation: Situation,
  change: ExitsRequest,
  hasMadeRoom: boolean,
): string | undefined {
  const { request, before, isCancelRequested, isOutdated } = situation;
  if (!kindOf(request).hasExits) return 'the group has no exits; send a group of exits for its position';
  if (!isLive(before.status) && !hasMadeRoom) return `the group is ${before.status}`;
  if (isCancelRequested || isOutdated || before.state.interruption !== undefined)
    return 'the group is being cancelled';
  const entry = entryOf(situation);
  return entry !== undefined && isOpen(entry) && removesAllExits(situation, change)
    ? 'a group needs an exit while its entry works; keep one, or cancel the group'
    : undefined;
}

/** Checks the new prices like those of a new bracket: against the entry until that has a fill, and then against the market. */
export function findChangeFaults(
  situation: Situation,
  { stopLoss, takeProfit }: ExitsRequest,
  market: Pick<Market, 'checksTicks' | 'stopOrders'> & { readonly quote: Quote },
): GroupFault[] {
  const { accountId, groupId, symbol, side, quantity } = situation.request;
  const asked = {
    ...{ accountId, groupId, symbol, side, quantity, ...waitingEntry(situation) },
    ...(stopLoss == null ? {} : { stopLoss }),
    ...(takeProfit == null ? {} : { takeProfit }),
  };
  return [
    ...exitFaults(asked, { ...market, increments: situation.increments }),
    ...typeFaults(situation, asked),
  ];
}

function entryOf({ children }: Situation): Child | undefined {
  return children.find(({ role }) => role === 'entry');
}

/** The entry with its present prices, unless it has a fill. */
function waitingEntry(situation: Situation): Pick<GroupRequest, 'entry'> {
  const [order, { entry }] = [entryOf(situation), situation.request];
  if (order === undefined || entry === undefined || filledBy([order]).gt(ZERO)) return {};
  const { limitPrice, stopPrice } = order;
  return {
    entry: {
      ...entry,
      ...(limitPrice === null ? {} : { limitPrice }),
      ...(stopPrice === null ? {} : { stopPrice }),
    },
  };
}

/** Another type would need another order, and the position would have no stop or two in between. */
function typeFaults({ children }: Situation, { stopLoss }: GroupRequest): GroupFault[] {
  const stops = children.filter(
    (child) => child.role === 'stopLoss' && isOpen(child) && !child.isCancelPending,
  );
  if (stopLoss === undefined || !stops.some((stop) => isOtherType(stop, stopLoss))) return [];
  const rule = stopLoss.limitPrice === undefined ? 'is required' : 'must be left out';
  return [{ field: 'stopLoss.limitPrice', message: `${rule}, because a stop that is placed keeps its type` }];
}

/** True if a request needs a part of the position that isn't reserved for it. A take profit shares what its stop has. */
export function takesRoom(situation: Situation, change: ExitsRequest): boolean {
  const isThere = (role: ExitRole): boolean =>
    exitsOf(situation).some((exit) => exit.role === role && exit.end === undefined && !isRejected(exit));
  return EXIT_ROLES.some((role) => change[role] != null && !isThere(role)) && !isThere('stopLoss');
}
