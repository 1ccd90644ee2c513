import type { ChildRequest, GroupRound, OrderRunSettings } from '../src/contracts/order-messages';
import { advanceGroup, type GroupParts } from '../src/db/order-groups/advance-group';
import { requestStatus } from '../src/db/orders/planned-commands';
import type { OrderKey, ReplaceRequest } from '../src/domain/order';
import type { GroupKey } from '../src/domain/order-groups/group';
import { runNamed } from './failures';

export interface GroupDependencies extends GroupParts {
  readonly orderRuns: OrderRunSettings;
  /** Passes a stored replacement to the workflow of its order. */
  readonly requestReplacement: (key: OrderKey, request: ReplaceRequest) => Promise<unknown>;
  /** Publishes the stored commands and cancels, without waiting for that. */
  readonly publishMeanwhile: () => void;
}

/** The activities of a group's workflow. Both are idempotent. */
export interface GroupActivities {
  /** Also returns the settings with which the group starts the workflows of its orders. */
  readonly advanceGroup: (key: GroupKey) => Promise<GroupRound & { readonly orderRuns: OrderRunSettings }>;
  readonly deliverToChild: (request: ChildRequest) => Promise<void>;
}

export function createGroupActivities(deps: GroupDependencies): GroupActivities {
  return {
    advanceGroup: async (key) => {
      const round = await runNamed('planning the group', () => advanceGroup(deps, key));
      deps.publishMeanwhile();
      return { ...round, orderRuns: deps.orderRuns };
    },
    deliverToChild: (request) =>
      runNamed(`reaching ${request.order.clientOrderId}`, () => deliver(deps, request)),
  };
}

async function deliver(deps: GroupDependencies, delivery: ChildRequest): Promise<void> {
  if (delivery.do === 'replace') await deps.requestReplacement(delivery.order, delivery.request);
  else await requestStatus(deps.pool, delivery.order);
}
