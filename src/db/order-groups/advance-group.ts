import { randomUUID } from 'node:crypto';
import type { GroupRound } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { judgeBackpressure, refusesAccount } from '../../domain/backpressure';
import { deadlinesOf, type DeadlineRules } from '../../domain/deadlines';
import { decimal } from '../../domain/decimal';
import { isFinal, isOpen, OWN_REPLACEMENT, type Child } from '../../domain/order-groups/children';
import { isExit, type GroupKey, type GroupRequest } from '../../domain/order-groups/group';
import { needsTotal, planGroup, withTotalRequests } from '../../domain/order-groups/plan';
import type { Placement, Plan, Step } from '../../domain/order-groups/situation';
import { findBooksState } from '../books';
import { isClaimed } from './claims';
import { recordCancels } from '../orders/cancels';
import { findLateOrders } from '../orders/late-orders';
import { lockAcceptedOrder } from '../orders/order-updates';
import { storeGroupReplacement } from '../orders/replacements';
import { requestTotals } from '../orders/totals';
import type { Pool, PoolClient } from '../pool';
import { together } from '../transaction';
import { listOrdersWithCommands, storeCommands, type PlannedCommand } from '../orders/planned-commands';
import { findSteadyQuotes } from '../valuation/steady-quotes';
import { linkOf, lockGroup, type GroupRow } from './groups';
import { checkedDecision, placeExit, placeSlice } from './place-child';
import { deliveriesOf, roundOf } from './round';
import { readSituation, type StoredChild, type StoredSituation } from './situation';
import { isNews, storePlan } from './store-plan';
import { forgetWakes, settleWakes, type Turns } from './wakes';
import { withQuotes, type AskGate, type VerdictOf } from './with-quotes';

export interface GroupParts {
  readonly pool: Pool;
  readonly askGate: AskGate;
  readonly rules: DeadlineRules;
  /** The limit of the backpressure, for later slices. A first order has passed it at its admission. */
  readonly maxOrdersWhileBehind?: number;
}

/** A transaction in which a group plans. */
export interface Planning extends Pick<GroupParts, 'maxOrdersWhileBehind'> {
  readonly connection: PoolClient;
  readonly rules: DeadlineRules;
  readonly verdictOf: VerdictOf;
}

/** Plans a group whose row in `group_wakes` was taken, and stores the steps with their commands in one transaction. */
export function advanceDueGroup(parts: GroupParts, key: GroupKey): Promise<void> {
  return withQuotes(parts.pool, parts.askGate, async (connection, verdictOf) => {
    const [group, books] = await together([lockGroup(connection, key), findBooksState(connection)]);
    // A restored database may lack a child, and the group would place it again.
    if (group !== undefined && books === 'complete')
      await planLockedGroup({ ...parts, connection, verdictOf }, group, 'task');
  });
}

/** Does the same for the group's workflow, and returns what that shows. It is safe to repeat, and its result may be lost. */
export function advanceGroup(parts: GroupParts, key: GroupKey): Promise<GroupRound> {
  return withQuotes(parts.pool, parts.askGate, async (connection, verdictOf) => {
    const group = await lockGroup(connection, key);
    if (group === undefined)
      return { deliveries: [], details: 'The database does not have this group.', isOver: true };
    if ((await findBooksState(connection)) !== 'complete') {
      await settleWakes(connection, key, { dueMs: Date.now(), wakesWorkflow: true });
      return {
        deliveries: [],
        details: 'The group waits until the database is checked or recovered.',
        isOver: false,
      };
    }
    const planning = { ...parts, connection, verdictOf };
    const { plan, situation, strays } = await planLockedGroup(planning, group, 'workflow');
    return {
      ...roundOf(group, plan, situation.nowMs),
      deliveries: await deliveriesOf(connection, group, strays, parts.rules),
    };
  });
}

/** A plan that follows stored steps has none of its own, unless an execution has come in between. */
const MAX_PLANS = 4;
/** A slice that is due waits this long for a gate that hasn't answered or for late fills, and an exit for the end of a close-out. */
const GATE_PAUSE_MS = 1_000;

interface Planned {
  readonly plan: Plan;
  readonly situation: StoredSituation;
  /** The orders that wait for an answer and have no row in the outbox. A process of 0.5.0 may have left them unsent. */
  readonly strays: readonly StoredChild[];
}

/**
 * Plans until no step is left. The transaction must have locked the group.
 * @param caller with `acceptance`, the transaction has just stored the group's first order
 */
export async function planLockedGroup(
  planning: Planning,
  group: GroupRow,
  caller: 'acceptance' | 'task' | 'workflow',
): Promise<Planned> {
  const { connection, rules } = planning;
  const [turns, before] = await together([
    forgetWakes(connection, group.request, caller === 'workflow'),
    readSituation(connection, group, rules),
  ]);
  const { plan, situation, commands } = await carryOut(planning, group, before, turns);
  const earlier = caller === 'acceptance' ? [] : before.children;
  const placed = situation.children.filter(({ id }) => !earlier.some((child) => child.id === id));
  const [first] = situation.children;
  const [, strays] = await together([
    storeCommands(connection, [...placed.map((child) => newOrderOf(group, child, rules)), ...commands]),
    findStrays(connection, earlier),
    first && storePlan(connection, group, plan, first.clientOrderId),
  ]);
  const wakesWorkflow = caller !== 'workflow' && (isNews(group, plan) || placed.length + strays.length > 0);
  await settleWakes(connection, group.request, {
    dueMs: plan.wakeAtMs,
    awaitsSlice: plan.awaitsSlice === true,
    wakesWorkflow,
  });
  return { plan, situation, strays };
}

/** Stores the steps of one plan after the other. Returns the last plan, and the commands of all but new orders. */
async function carryOut(
  planning: Planning,
  group: GroupRow,
  before: StoredSituation,
  { mayMove, maySlice }: Turns,
): Promise<Omit<Planned, 'strays'> & { readonly commands: readonly PlannedCommand[] }> {
  const { connection } = planning;
  const commands: PlannedCommand[] = [];
  let situation = before;
  const lacksSliceTurn = !maySlice;
  let plan = mayMove ? await planWithQuote(planning, situation) : planGroup({ ...situation, lacksSliceTurn });
  if (plan.steps.length > 0 || isNews(group, plan) || situation.children.some(needsTotal))
    await lockChildren(connection, situation);
  for (let count = 1; plan.steps.length > 0 && count < MAX_PLANS; count += 1) {
    if (!(await storeSteps(planning, group, situation, plan.steps, commands))) break;
    situation = await readSituation(connection, { ...group, progress: plan }, planning.rules);
    plan = planGroup({ ...situation, lacksSliceTurn });
  }
  if (plan.steps.length > 0) plan = { ...plan, wakeAtMs: situation.nowMs + GATE_PAUSE_MS };
  const requests = await requestTotals(connection, situation.children.filter(needsTotal), 'group');
  return { plan: withTotalRequests(plan, requests), situation, commands };
}

/** The deadlines of an order count from the time at which it was stored. */
function newOrderOf({ request }: GroupRow, child: StoredChild, rules: DeadlineRules): PlannedCommand {
  const terms = (child.role === 'entry' ? request.entry : undefined) ?? { timeInForce: 'gtc' };
  const { sendBy } = deadlinesOf(terms, child.placedAtMs, rules);
  return { orderId: child.id, command: 'NEW_ORDER', attempt: 1, sendBy };
}

async function findStrays(connection: PoolClient, children: readonly StoredChild[]): Promise<StoredChild[]> {
  const waiting = children.filter(isUnanswered);
  if (waiting.length === 0) return [];
  const known = await listOrdersWithCommands(
    connection,
    waiting.map(({ id }) => id),
  );
  return waiting.filter(({ id }) => !known.includes(id));
}

/** The gate is only asked about a trailing stop while nothing else is to be done, so that it never holds up an exit. */
async function planWithQuote({ connection, verdictOf }: Planning, situation: StoredSituation): Promise<Plan> {
  const plan = planGroup(situation);
  const isIdle = plan.steps.length === 0 && !situation.children.some(isUnanswered);
  if (plan.wakePrice === undefined || !isIdle || !situation.isTrading) return plan;
  const { symbol } = situation.request;
  const quotes = await findSteadyQuotes(connection, new Map([[symbol, verdictOf(symbol)]]));
  return planGroup({ ...situation, quote: quotes.get(symbol) });
}

/** Locks the orders that a plan can change, always in the same sequence. */
async function lockChildren(connection: PoolClient, { request, children }: StoredSituation): Promise<void> {
  const ids = children
    .filter((child, index) => index === 0 || !isFinal(child))
    .map((child) => child.clientOrderId);
  await connection.query({
    name: 'lock-children',
    text: `
      select from orders where account_id = $1::text and client_order_id = any ($2::text[])
      order by client_order_id for update`,
    values: [request.accountId, ids],
  });
}

/** Adds the replacements to `commands`. Returns false if a slice has to wait, or an exit for a close-out. */
async function storeSteps(
  planning: Planning,
  group: GroupRow,
  situation: StoredSituation,
  steps: readonly Step[],
  commands: PlannedCommand[],
): Promise<boolean> {
  const { connection } = planning;
  const cancelled = situation.children.filter(({ clientOrderId }) =>
    steps.some((step) => step.do === 'cancel' && step.clientOrderId === clientOrderId),
  );
  if (cancelled.length > 0)
    await recordCancels(
      connection,
      cancelled.map(({ id }) => id),
    );
  // Exits skip all checks, and one beside a closing order could reverse the position.
  const growing = steps.filter((step) => situation.hasMargin && growsExit(step, situation));
  const withheld = growing.length > 0 && (await isClaimed(connection, group)) ? growing : [];
  let isStored = withheld.length === 0;
  for (const step of steps.filter((each) => !withheld.includes(each))) {
    if (step.do === 'place') isStored = await place(planning, group, situation, step);
    if (step.do === 'replace') commands.push(...(await storeReplacement(planning, situation, step)));
  }
  return isStored;
}

function growsExit(step: Step, { children }: StoredSituation): boolean {
  if (step.do !== 'replace') return step.do === 'place' && isExit(step.role);
  const exit = children.find(({ clientOrderId }) => clientOrderId === step.clientOrderId);
  return exit !== undefined && decimal(step.terms.quantity ?? '0').gt(exit.quantity);
}

/** Returns the command of a step, unless the order can't be replaced any more. */
async function storeReplacement(
  { connection, rules }: Planning,
  { request: { accountId }, children, nowMs }: StoredSituation,
  step: Extract<Step, { do: 'replace' }>,
): Promise<PlannedCommand[]> {
  const { clientOrderId } = step;
  const child = children.find((each) => each.clientOrderId === clientOrderId);
  assert(child !== undefined, 'a step is about an order of its group');
  const order = await lockAcceptedOrder(connection, { accountId, clientOrderId });
  const attempt = await storeGroupReplacement(connection, order, {
    replaceId: `${OWN_REPLACEMENT}${randomUUID()}`,
    ...step.terms,
  });
  const sendBy = new Date(nowMs + rules.sendWindowMs).toISOString();
  return attempt === null ? [] : [{ orderId: child.id, command: 'REPLACE', attempt, sendBy }];
}

async function place(
  planning: Planning,
  group: GroupRow,
  situation: StoredSituation,
  placement: Placement,
): Promise<boolean> {
  const { connection, rules, verdictOf } = planning;
  const lastId = situation.children.findLast(({ role }) => role === placement.role)?.clientOrderId;
  const { request } = group;
  const parent = { link: linkOf(group), rules, nowMs: situation.nowMs, lastId };
  if (isExit(placement.role)) {
    await placeExit(connection, parent, placement, situation.route);
    return true;
  }
  const verdict = verdictOf(request.symbol);
  if (verdict === undefined || (await isHeldBack(planning, request))) return false;
  await placeSlice(connection, parent, placement, checkedDecision(verdict, verdictOf), situation);
  return true;
}

/** True while late fills would refuse a new order in the place of the slice. */
async function isHeldBack(
  { connection, maxOrdersWhileBehind }: Planning,
  { accountId, twap }: GroupRequest,
): Promise<boolean> {
  if (maxOrdersWhileBehind === undefined || twap?.reduceOnly === true) return false;
  return refusesAccount(judgeBackpressure(await findLateOrders(connection, maxOrdersWhileBehind)), accountId);
}

function isUnanswered(child: Child): boolean {
  // An order that is cancelled before it was sent is never sent.
  if (child.status === 'PENDING_NEW') return !child.isCancelPending;
  return isOpen(child) && child.replacement?.status === 'PENDING';
}
