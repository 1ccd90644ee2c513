import { randomUUID } from 'node:crypto';
import type { GroupDelivery, GroupRound } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import type { DeadlineRules } from '../../domain/deadlines';
import { isOpen, OWN_REPLACEMENT, type Child } from '../../domain/order-groups/children';
import { groupSummary, isExit, isLive, type GroupKey } from '../../domain/order-groups/group';
import { planGroup } from '../../domain/order-groups/plan';
import { earliest, type Placement, type Plan, type Step } from '../../domain/order-groups/situation';
import { quoteOf } from '../../domain/quote-gate';
import { findPublicationState } from '../books';
import { recordCancels } from '../orders/cancels';
import { lockAcceptedOrder } from '../orders/order-updates';
import { findOrder } from '../orders/orders';
import { storeGroupReplacement } from '../orders/replacements';
import { orderRequestOf } from '../orders/resumable-orders';
import type { Pool, PoolClient } from '../pool';
import { lockGroup, type GroupRow } from './groups';
import { checkedDecision, childCommand, placeExit, placeSlice } from './place-child';
import { readSituation, type StoredSituation } from './situation';
import { isNews, storePlan } from './store-plan';
import { forgetWakes, SIGNAL_AGAIN_AFTER_MS, settleWakes, wakeGroups } from './wakes';
import { withQuotes, type AskGate, type VerdictOf } from './with-quotes';

export interface GroupParts {
  readonly pool: Pool;
  readonly askGate: AskGate;
  readonly rules: DeadlineRules;
}

/** A transaction in which a group plans. */
export interface Planning {
  readonly connection: PoolClient;
  readonly rules: DeadlineRules;
  readonly verdictOf: VerdictOf;
}

/**
 * Plans a group and stores the steps in one transaction. Returns whatever is stored and may not be delivered yet, so it is safe to
 * repeat, and its result may be lost.
 */
export function advanceGroup({ pool, askGate, rules }: GroupParts, key: GroupKey): Promise<GroupRound> {
  return withQuotes(pool, askGate, async (connection, verdictOf) => {
    const group = await lockGroup(connection, key);
    if (group === undefined)
      return { deliveries: [], details: 'The database does not have this group.', isOver: true };
    // A restored database may lack a child, and the group would place it again.
    if ((await findPublicationState(connection)).books !== 'complete') {
      await wakeGroups(connection, [key]);
      return {
        deliveries: [],
        details: 'The group waits until the database is checked or recovered.',
        isOver: false,
      };
    }
    const { plan, situation, questions } = await planLockedGroup({ connection, rules, verdictOf }, group);
    const deliveries = [...(await listUndelivered(connection, group, situation, rules)), ...questions];
    const hasCancels = situation.children.some((child) => isOpen(child) && child.isCancelPending);
    return { ...roundOf(group, plan, deliveries, situation.nowMs), hasCancels };
  });
}

/** A plan that follows stored steps has none of its own, unless an execution has come in between. */
const MAX_PLANS = 4;
/** A slice that is due waits this long for a gate that hasn't answered. */
const GATE_PAUSE_MS = 1_000;

interface Planned {
  readonly plan: Plan;
  readonly situation: StoredSituation;
  readonly questions: readonly GroupDelivery[];
}

/** Plans until no step is left. The transaction must have locked the group. */
export async function planLockedGroup(planning: Planning, group: GroupRow): Promise<Planned> {
  const { connection } = planning;
  const questions: GroupDelivery[] = [];
  await forgetWakes(connection, group.request);
  let situation = await readSituation(connection, group);
  let plan = planWithQuote(planning, situation);
  if (plan.steps.length > 0 || isNews(group, plan)) await lockChildren(connection, situation);
  for (let count = 1; plan.steps.length > 0 && count < MAX_PLANS; count += 1) {
    questions.push(...questionsOf(group, plan));
    if (!(await storeSteps(planning, group, situation, plan.steps))) break;
    situation = await readSituation(connection, { ...group, progress: plan });
    plan = planGroup(situation);
  }
  if (plan.steps.length > 0) plan = { ...plan, wakeAtMs: situation.nowMs + GATE_PAUSE_MS };
  const [first] = situation.children;
  if (first !== undefined) await storePlan(connection, group, plan, first.clientOrderId);
  const dueMs = earliest([
    plan.wakeAtMs,
    situation.children.some(isUndelivered) ? situation.nowMs : undefined,
  ]);
  await settleWakes(
    connection,
    group.request,
    dueMs === undefined ? undefined : dueMs + SIGNAL_AGAIN_AFTER_MS,
  );
  return { plan, situation, questions };
}

function questionsOf({ request: { accountId } }: GroupRow, { steps }: Plan): GroupDelivery[] {
  return steps.flatMap((step) =>
    step.do === 'ask' ? [{ do: 'ask', order: { accountId, clientOrderId: step.clientOrderId } }] : [],
  );
}

/** The gate is only asked about a trailing stop while nothing else is to be done, so that it never holds up an exit. */
function planWithQuote({ verdictOf }: Planning, situation: StoredSituation): Plan {
  const plan = planGroup(situation);
  const isIdle = plan.steps.length === 0 && !situation.children.some(isUndelivered);
  if (plan.wakePrice === undefined || !isIdle || !situation.isTrading) return plan;
  return planGroup({ ...situation, quote: quoteOf(verdictOf(situation.request.symbol)) });
}

/** Locks the orders that a plan can change, always in the same sequence. */
async function lockChildren(connection: PoolClient, { request, children }: StoredSituation): Promise<void> {
  const ids = children
    .filter((child, index) => index === 0 || isOpen(child))
    .map((child) => child.clientOrderId);
  await connection.query({
    text: `
      select from orders where account_id = $1::text and client_order_id = any ($2::text[])
      order by client_order_id for update`,
    values: [request.accountId, ids],
  });
}

/** Returns false if a slice is due and the gate doesn't answer. */
async function storeSteps(
  planning: Planning,
  group: GroupRow,
  situation: StoredSituation,
  steps: readonly Step[],
): Promise<boolean> {
  const { connection } = planning;
  const { accountId } = group.request;
  const cancelled = situation.children.filter(({ clientOrderId }) =>
    steps.some((step) => step.do === 'cancel' && step.clientOrderId === clientOrderId),
  );
  if (cancelled.length > 0)
    await recordCancels(
      connection,
      cancelled.map(({ id }) => id),
    );
  let isStored = true;
  for (const step of steps) {
    if (step.do === 'place') isStored = await place(planning, group, situation, step);
    if (step.do !== 'replace') continue;
    const order = await lockAcceptedOrder(connection, { accountId, clientOrderId: step.clientOrderId });
    await storeGroupReplacement(connection, order, {
      replaceId: `${OWN_REPLACEMENT}${randomUUID()}`,
      ...step.terms,
    });
  }
  return isStored;
}

async function place(
  { connection, rules, verdictOf }: Planning,
  { request, acceptedAt }: GroupRow,
  situation: StoredSituation,
  placement: Placement,
): Promise<boolean> {
  const lastId = situation.children.findLast(({ role }) => role === placement.role)?.clientOrderId;
  const parent = { link: { request, acceptedAt }, rules, nowMs: situation.nowMs, lastId };
  if (isExit(placement.role)) {
    await placeExit(connection, parent, placement, situation.route);
    return true;
  }
  const verdict = verdictOf(request.symbol);
  if (verdict === undefined) return false;
  await placeSlice(connection, parent, placement, checkedDecision(verdict, verdictOf), situation);
  return true;
}

function isUndelivered(child: Child): boolean {
  // An order that is cancelled before it was started is never sent.
  if (child.status === 'PENDING_NEW') return !child.isCancelPending;
  return isOpen(child) && child.replacement?.status === 'PENDING';
}

/** A refused order gets a workflow as well, from which a recovery can restore it. */
async function listUndelivered(
  connection: PoolClient,
  { request, acceptedAt }: GroupRow,
  { children, nowMs }: StoredSituation,
  rules: DeadlineRules,
): Promise<GroupDelivery[]> {
  const isJustRefused = (child: Child): boolean =>
    child === children.at(-1) &&
    child.status === 'REFUSED' &&
    nowMs < child.placedAtMs + rules.acceptWindowMs;
  const deliveries: GroupDelivery[] = [];
  for (const child of children.filter((each) => isUndelivered(each) || isJustRefused(each))) {
    const key = { accountId: request.accountId, clientOrderId: child.clientOrderId };
    const order = await findOrder(connection, key);
    assert(order !== undefined, 'orders are never deleted');
    if (child.replacement === null || child.status === 'PENDING_NEW') {
      const { route, ...terms } = orderRequestOf(order);
      const linked = { ...terms, group: { request, acceptedAt, role: child.role } };
      const command = childCommand(linked, child.placedAtMs, rules);
      deliveries.push({ do: 'start', command, isRefused: child.status === 'REFUSED' });
    } else {
      // The order's workflow finds the stored replacement by its id. If a restore has removed it, the quantity is refused.
      const { replaceId, quantity } = child.replacement;
      deliveries.push({ do: 'replace', order: key, request: { replaceId, quantity } });
    }
  }
  return deliveries;
}

function roundOf(
  { request }: GroupRow,
  plan: Plan,
  deliveries: readonly GroupDelivery[],
  nowMs: number,
): GroupRound {
  const { status, filledQuantity, openQuantity, protectedQuantity, attention, nextStep, wakeAtMs } = plan;
  const stop = request.stopLoss === undefined ? '' : `, protected ${protectedQuantity}`;
  const details = [
    `${groupSummary(request)}: **${status}**, filled ${filledQuantity}, open ${openQuantity}${stop}`,
    ...attention.map((reason) => `Needs attention: ${reason}.`),
    ...(nextStep === undefined ? [] : [`Next step: ${nextStep}.`]),
  ].join('\n\n');
  if (wakeAtMs === undefined) return { deliveries, details, isOver: !isLive(status) };
  const timer = { afterMs: Math.max(wakeAtMs - nowMs, 1), summary: nextStep ?? 'ask the venue again' };
  return { deliveries, details, timer, isOver: false };
}
