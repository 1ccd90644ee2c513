import type { ChangeRefusal, DecidedChange } from '../../contracts/exit-changes';
import type { Sender } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { decimal, decimalText, largest, ZERO } from '../../domain/decimal';
import type { Values } from '../../domain/expected-values';
import {
  findChangeFaults,
  findObstacle,
  removesAllExits,
  setsExit,
  takesRoom,
} from '../../domain/order-groups/change-checks';
import { withChange } from '../../domain/order-groups/exit-changes';
import type { ExitsRequest, GroupKey } from '../../domain/order-groups/group';
import { quantitiesOf } from '../../domain/order-groups/open-quantity';
import { presentExits } from '../../domain/order-groups/present-exits';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { describeBrokenRule, type BrokenRule } from '../../domain/trading-rules';
import { recordOnce, type Author } from '../audit-log';
import { findBooksState } from '../books';
import { requireExpected } from '../expected-values';
import { gateRefusal } from '../orders/accept-order';
import { withClosedHours } from '../orders/explain-refusal';
import { firstRow, type PoolClient } from '../pool';
import { together } from '../transaction';
import type { GroupParts } from './advance-group';
import { markCancelled } from './cancel-group';
import { findExitChange, recordExitChange } from './exit-changes';
import { lockGroup, subjectOfGroup, type GroupRow } from './groups';
import { readSituation, type StoredSituation } from './situation';
import { storePlan } from './store-plan';
import { lockRoom } from './unreserved';
import { wakeGroups } from './wakes';
import { withQuotes } from './with-quotes';

export type ChangeOutcome =
  | { readonly kind: 'decided'; readonly change: DecidedChange; readonly replayed: boolean }
  /** Nothing was stored, because the gate didn't answer, or the database may have lost a later change. */
  | { readonly kind: 'no gate' | 'books incomplete' };

export interface Asker {
  readonly sentBy: Sender;
  /** The operator who asks; undefined for the account itself. */
  readonly author?: Author | undefined;
  /** The terms that the operator has read. */
  readonly expected?: Values | undefined;
}

/**
 * Accepts or refuses a change of the exits of a group that exists. A known `changeId` gets its first decision. The group's next plan
 * takes the steps, so this needs neither Temporal nor Kafka.
 * @throws {ChangedMeanwhileError} and stores nothing
 */
export function changeExits(
  { pool, askGate, rules }: GroupParts,
  key: GroupKey,
  request: ExitsRequest,
  { sentBy, author, expected }: Asker,
): Promise<ChangeOutcome> {
  return withQuotes(pool, askGate, async (connection, verdictOf): Promise<ChangeOutcome> => {
    const [group, earlier, books] = await together([
      lockGroup(connection, key),
      findExitChange(connection, key, request.changeId),
      findBooksState(connection),
    ]);
    assert(group !== undefined, 'groups are never deleted');
    if (earlier !== undefined) return { kind: 'decided', change: earlier, replayed: true };
    if (books !== 'complete') return { kind: 'books incomplete' };
    const verdict = setsExit(request) ? verdictOf(group.request.symbol) : null;
    if (verdict === undefined) return { kind: 'no gate' };
    const [situation, facts] = await together([
      readSituation(connection, group, rules),
      readFacts(connection, key),
    ]);
    const obstacle = findObstacle(situation, request, group.hasMadeRoom);
    if (obstacle === undefined)
      await requireExpected(expected, () => Promise.resolve(presentExits(situation)));
    const refusal: ChangeRefusal | undefined =
      obstacle === undefined
        ? await judgeTerms(connection, situation, request, facts, verdict)
        : { code: 'REPLACE_REFUSED', detail: obstacle };
    const decision = refusal === undefined ? { revision: group.revision + 1 } : { refusal };
    const change = { groupId: key.groupId, ...request, ...decision };
    const [first] = situation.children;
    assert(first !== undefined, 'a group is stored with an order');
    await recordExitChange(connection, { ...key, clientOrderId: first.clientOrderId }, change, sentBy);
    if (refusal === undefined) await applyChange(connection, group, situation, request, facts);
    const entry = { subject: subjectOfGroup(key), after: request, input: { ...key, ...request } };
    if (author !== undefined) await recordOnce(connection, { ...author, action: 'change exits', ...entry });
    return { kind: 'decided', change, replayed: false };
  });
}

interface Facts {
  readonly checksTicks: boolean;
  readonly stopOrders: readonly string[];
  /** The halt or the closed market that would also refuse a replacement. */
  readonly brokenRule: BrokenRule | null;
  readonly takesStops: boolean;
  readonly claimedQuantity: string;
  readonly wakePrice: string | null;
}

async function readFacts(connection: PoolClient, { accountId, groupId }: GroupKey): Promise<Facts> {
  const row = await firstRow<Facts>(connection, {
    text: `
      select (not i.is_sample) is true as "checksTicks", coalesce(string_to_array(i.stop_orders, ' '), '{}') as "stopOrders",
             coalesce(
               (select jsonb_build_object('code', 'TRADING_HALTED', 'reason', state_reason)
                from combined_rule(g.account_id, g.symbol, null, '{}') where state = 'HALTED'),
               (select jsonb_build_object('code', 'INVALID_FOR_SYMBOL', 'rule', rule, 'expected', expected, 'allowedQuantity', null)
                from closed_hours(g.symbol, now()) limit 1),
               case when v.state = 'HALTED' then jsonb_build_object(
                 'code', 'VENUE_UNAVAILABLE', 'reason', format('%s is halted (%s)', v.name, v.state_reason)) end) as "brokenRule",
             v.takes_stop_orders is not false as "takesStops", g.claimed_quantity::text as "claimedQuantity", g.wake_price::text as "wakePrice"
      from order_groups g left join instruments i on i.symbol = g.symbol left join venues v on v.name = g.venue
      where g.account_id = $1::text and g.group_id = $2::text`,
    values: [accountId, groupId],
  });
  assert(row !== undefined, 'groups are never deleted');
  return row;
}

/** @param verdict null if the request only removes exits */
async function judgeTerms(
  connection: PoolClient,
  situation: StoredSituation,
  request: ExitsRequest,
  facts: Facts,
  verdict: GateVerdict | null,
): Promise<ChangeRefusal | undefined> {
  if (verdict === null) return undefined;
  if (facts.brokenRule !== null) return refusalBy(facts.brokenRule);
  const quote = quoteOf(verdict);
  if (quote === undefined) return refusalByGate(connection, verdict);
  const errors = findChangeFaults(situation, request, { ...facts, quote });
  if (errors.length > 0) {
    const detail = errors.map(({ field, message }) => `${field} ${message}`).join('; ');
    return { code: 'INVALID_FOR_SYMBOL', detail, facts: { errors } };
  }
  if (request.stopLoss != null && !facts.takesStops)
    return { code: 'VENUE_UNAVAILABLE', detail: 'the venue of the group takes no stop orders' };
  return takesRoom(situation, request) ? judgeRoom(connection, situation) : undefined;
}

function refusalBy(rule: BrokenRule): ChangeRefusal {
  const { code, ...facts } = rule;
  return { code, detail: describeBrokenRule(rule), facts };
}

async function refusalByGate(connection: PoolClient, verdict: GateVerdict): Promise<ChangeRefusal> {
  const refusal = gateRefusal({ ...verdict, verdict: 'closed' });
  assert(refusal !== undefined, 'a closed gate refuses');
  return { ...refusal, detail: await withClosedHours(connection, verdict.symbol, refusal.detail) };
}

/** Once the change is stored, the exit counts among the account's commitments, so no other order can take its place. */
async function judgeRoom(
  connection: PoolClient,
  situation: StoredSituation,
): Promise<ChangeRefusal | undefined> {
  const { open } = quantitiesOf(situation);
  const room = open.gt(ZERO) ? await lockRoom(connection, situation.request) : undefined;
  if (room === undefined || open.lte(room)) return undefined;
  const allowedQuantity = decimalText(largest(decimal(room), ZERO));
  return {
    code: 'REDUCE_ONLY',
    detail: `the exit would be for ${decimalText(open)}, and other orders leave only ${allowedQuantity} of the position; cancel them first`,
    facts: { allowedQuantity },
  };
}

/** Stores the change in the group's state, whose event brings it back after a restore. */
async function applyChange(
  connection: PoolClient,
  group: GroupRow,
  situation: StoredSituation,
  request: ExitsRequest,
  { claimedQuantity, wakePrice }: Facts,
): Promise<void> {
  const { progress, revision } = group;
  const [first] = situation.children;
  assert(first !== undefined, 'a group is stored with an order');
  const plan = {
    ...progress,
    claimedQuantity,
    wakePrice: wakePrice ?? undefined,
    nextStep: group.nextStep ?? undefined,
  };
  if (removesAllExits(situation, request)) {
    await markCancelled(connection, group);
    const cancelled = await lockGroup(connection, group.request);
    assert(cancelled !== undefined, 'groups are never deleted');
    await storePlan(connection, cancelled, plan, first.clientOrderId, revision + 1);
    return;
  }
  const changes = withChange(progress.state.changes, request, situation.children);
  await storePlan(
    connection,
    group,
    { ...plan, state: { ...progress.state, changes } },
    first.clientOrderId,
    revision + 1,
  );
  await together([wakeGroups(connection, [group.request]), listBracket(connection, group.request)]);
}

/** The check of stops may have dropped a bracket that wanted none. */
async function listBracket(connection: PoolClient, { accountId, groupId }: GroupKey): Promise<void> {
  await connection.query({
    text: 'insert into open_brackets (account_id, group_id) values ($1::text, $2::text)',
    values: [accountId, groupId],
  });
}
