import { assert } from '../assert';
import { planBracket } from './bracket';
import { exitOrder } from './exits';
import type { GroupRequest } from './group';
import { bracketFaults, sliceFaults, type GroupFault, type Market } from './group-faults';
import type { Increments, Placement, Plan, Situation } from './situation';
import { firstSlice, planTwap } from './twap';

/** Everything that tells one kind of group from another. */
export interface Kind {
  /** A request is of this kind if it has one of these fields. */
  readonly fields: readonly (keyof GroupRequest)[];
  /** The order with which a group is accepted. */
  readonly firstPlacement: (request: GroupRequest, increments: Increments) => Placement;
  /** Finds what would make later orders of a new group fail. Its first order is checked like any other. */
  readonly findFaults: (request: GroupRequest, market: Market) => GroupFault[];
  /** A plan that claims a part of the position says so in `claimedQuantity`. */
  readonly plan: (situation: Situation) => Plan;
  /**
   * True if all its orders are on the group's side. `cancel-all` with a side or with `keepReducing` then cancels the group, and
   * otherwise only single orders.
   */
  readonly isOneSided: boolean;
  /** True if it would trade a lost order's quantity again. A recovery that may have missed orders then cancels it. */
  readonly repeatsLostOrders: boolean;
  /** True if it has exits for a share of the position. Without an `entry`, it only protects what is held. */
  readonly hasExits: boolean;
}

export const KINDS = {
  bracket: {
    fields: ['stopLoss', 'takeProfit'],
    firstPlacement: (request) => {
      const { side, quantity, entry, stopLoss } = request;
      if (entry !== undefined) return { do: 'place', role: 'entry', terms: { side, quantity, ...entry } };
      return exitOrder(request, stopLoss === undefined ? 'takeProfit' : 'stopLoss', quantity);
    },
    findFaults: bracketFaults,
    plan: planBracket,
    isOneSided: false,
    repeatsLostOrders: false,
    hasExits: true,
  },
  twap: {
    fields: ['twap'],
    firstPlacement: (request, increments) => firstSlice(request, twapOf(request), increments),
    findFaults: (request, { increments }) => sliceFaults(request, twapOf(request), increments),
    plan: (situation) => planTwap(situation, twapOf(situation.request)),
    isOneSided: true,
    repeatsLostOrders: true,
    hasExits: false,
  },
} as const satisfies Record<string, Kind>;

type KindName = keyof typeof KINDS;

/** The name is also a label in metrics. */
export function kindNameOf(request: GroupRequest): KindName {
  const names = Object.keys(KINDS) as KindName[];
  const name = names.find((each) => KINDS[each].fields.some((field) => request[field] !== undefined));
  assert(name !== undefined, 'the schema of a request demands the field of a kind');
  return name;
}

export function kindOf(request: GroupRequest): Kind {
  return KINDS[kindNameOf(request)];
}

function twapOf({ twap }: GroupRequest): NonNullable<GroupRequest['twap']> {
  assert(twap !== undefined, 'a TWAP has its terms');
  return twap;
}
