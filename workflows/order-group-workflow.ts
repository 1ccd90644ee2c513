import {
  condition,
  continueAsNew,
  log,
  ParentClosePolicy,
  proxyActivities,
  setCurrentDetails,
  setHandler,
  startChild,
  workflowInfo,
  WorkflowIdReusePolicy,
} from '@temporalio/workflow';
import type { GroupActivities } from '../activities';
import type { GroupDelivery, OrderRunSettings } from '../src/contracts/order-messages';
import type { GroupKey } from '../src/domain/order-groups/group';
import { MAX_SUMMARY_LENGTH } from '../src/domain/order-story/steps';
import { orderStartOptions, wakeSignal } from './messages';
import type { orderWorkflow } from './order-workflow';

/** A worker that takes over a run has to replay all of its rounds within one workflow task. */
const MAX_ROUNDS = 100;
/** What a plan still lists after this time is delivered again. */
const REDELIVER_AFTER_MS = 4_000;
const ACTIVITY_TIMEOUT_MS = 10_000;

/** Not a local activity: this workflow is never repaired from its history, so it avoids their trouble with replays. */
function advance(key: GroupKey, summary: string): ReturnType<GroupActivities['advanceGroup']> {
  const { advanceGroup } = proxyActivities<GroupActivities>({
    startToCloseTimeout: ACTIVITY_TIMEOUT_MS,
    retry: { initialInterval: 200, backoffCoefficient: 2, maximumInterval: 5_000 },
    summary: summary.slice(0, MAX_SUMMARY_LENGTH),
  });
  return advanceGroup(key);
}

/**
 * One order group: plans it, and waits for a signal or the time of the next plan. The group is in PostgreSQL and the planner in the
 * activity, so this workflow can be terminated or reset at any time. It ends with its group, and a signal starts it again.
 * It delivers only the steps that 0.5.0 has stored; background tasks publish all others.
 * @param terms is only shown in the Temporal UI. Runs of 0.5.0 lack it.
 */
export async function orderGroupWorkflow(key: GroupKey, terms = 'the group'): Promise<string> {
  const run = { isWoken: false, deliveries: 0, deliveredAtMs: new Map<string, number>() };
  setHandler(wakeSignal, () => {
    run.isWoken = true;
  });
  const isWoken = (): boolean => run.isWoken;
  let summary = `plan ${terms}`;
  for (let round = 1; round <= MAX_ROUNDS && !workflowInfo().continueAsNewSuggested; round += 1) {
    run.isWoken = false;
    const { deliveries, details, nextStep, timer, isOver, orderRuns } = await advance(key, summary);
    summary = summaryAfter(nextStep, terms);
    setCurrentDetails(details);
    for (const delivery of deliveries.filter((each) => isDue(run.deliveredAtMs, each))) {
      // An order that can't be reached holds up neither another one nor the next plan.
      run.deliveries += 1;
      void deliver(delivery, orderRuns).finally(() => (run.deliveries -= 1));
    }
    if (timer !== undefined) await condition(isWoken, timer.afterMs, { summary: timer.summary });
    else await condition(() => isWoken() || (isOver && run.deliveries === 0));
    if (isOver && !isWoken()) return details;
  }
  await condition(() => run.deliveries === 0);
  return continueAsNew<typeof orderGroupWorkflow>(key, terms);
}

/** A summary is written before its plan is known, so it names the step of the plan before. */
function summaryAfter(step: string | undefined, terms: string): string {
  return step === undefined ? `plan ${terms}` : `after "${step}": plan ${terms}`;
}

function isDue(deliveredAtMs: Map<string, number>, delivery: GroupDelivery): boolean {
  const name = delivery.do === 'start' ? delivery.command.request.clientOrderId : JSON.stringify(delivery);
  if (Date.now() < (deliveredAtMs.get(name) ?? 0) + REDELIVER_AFTER_MS) return false;
  deliveredAtMs.set(name, Date.now());
  return true;
}

/** Tries once. If the step hasn't had its effect, a later plan lists it again. */
async function deliver(delivery: GroupDelivery, orderRuns: OrderRunSettings): Promise<void> {
  try {
    if (delivery.do === 'start') {
      await startChild<typeof orderWorkflow>('orderWorkflow', {
        ...orderStartOptions(orderRuns, { command: delivery.command }),
        parentClosePolicy: ParentClosePolicy.ABANDON,
        workflowIdReusePolicy: delivery.isRefused
          ? WorkflowIdReusePolicy.REJECT_DUPLICATE
          : WorkflowIdReusePolicy.ALLOW_DUPLICATE,
      });
      return;
    }
    const { deliverToChild } = proxyActivities<GroupActivities>({
      startToCloseTimeout: ACTIVITY_TIMEOUT_MS,
      retry: { maximumAttempts: 1 },
      // A summary is Markdown, so it contains no id that a client has chosen.
      summary: delivery.do === 'ask' ? 'ask about an order' : 'replace an order',
    });
    await deliverToChild(delivery);
  } catch (error) {
    log.debug('a step of the group was not delivered, or had been before', { error: String(error) });
  }
}
