import { assert } from '../../domain/assert';
import type { DeadlineRules } from '../../domain/deadlines';
import { decimal, decimalText, smallest, ZERO } from '../../domain/decimal';
import { needsRoom } from '../../domain/order-groups/bracket';
import { inSequence, OWN_REPLACEMENT, type Child } from '../../domain/order-groups/children';
import { MAX_REJECTED_MOVES } from '../../domain/order-groups/exit-changes';
import { exitRooms, type PositionInClose } from '../../domain/order-groups/exit-room';
import { heldDuringClose, needsKept, quantitiesOf } from '../../domain/order-groups/open-quantity';
import { sharePosition } from '../../domain/order-groups/shares';
import { incrementsOf, type KnownIncrements, type Situation } from '../../domain/order-groups/situation';
import type { Route } from '../../domain/venue';
import { awaitedByCloses, closingSince, historyOfClose, unclaimedOf } from './exit-room';
import { isOpen } from '../order-status';
import { failedCancels, latestCancelReason } from '../orders/failed-cancels';
import { cancellingSince } from '../orders/open-orders';
import { routeOf } from '../orders/orders';
import { firstRow, millisecondsOf, type Queryable } from '../pool';
import { announcedOfExits, heldForExits } from './held';
import { isLive, linkOf, type GroupRow } from './groups';
import { isStopUnfunded } from './unfunded';
import { findShare, hasCashCheck, lockRoom } from './unreserved';

/** The columns of `order_groups` that name a position, as SQL. */
export const POSITION = 'account_id, symbol, side, venue';

/** The splits and symbol changes of all accounts, as SQL. */
export const REDEFINITIONS = `(
  select account_id, symbol, effective_at from position_adjustments where new_units is not null
  union all
  select account_id, symbol, effective_at from adjustments where kind = 'RENAMING' and (decision ->> 'isBooked')::boolean)`;

/** True unless the market of a group is closed or trading is halted. */
export const isTrading = (group: string): string => `(
  (combined_rule(${group}.account_id, ${group}.symbol, null, '{}')).state <> 'HALTED'
  and not exists (select from closed_hours(${group}.symbol, now()))
  and not exists (select from venues where venues.name = ${group}.venue and venues.state = 'HALTED'))`;

export const knownIncrements = (instrument: string): string => `json_build_object(
  'lotSize', trim_scale(${instrument}.lot_size)::text, 'tickSize', trim_scale(${instrument}.tick_size)::text, 'isSample', ${instrument}.is_sample,
  'minQuantity', trim_scale(${instrument}.min_quantity)::text, 'maxQuantity', trim_scale(${instrument}.max_quantity)::text)`;

const SENT_REPLACEMENTS = `
  order_replacements r where (r.account_id, r.client_order_id) = (o.account_id, o.client_order_id) and r.attempt is not null`;

function latestReplacement(condition: string): string {
  return `(
    select json_build_object('replaceId', r.replace_id, 'attempt', r.attempt, 'status', r.status, 'quantity', trim_scale(r.sent_quantity)::text,
                             'stopPrice', trim_scale(r.sent_stop_price)::text, 'changedAtMs', ${millisecondsOf('r.updated_at')},
                             'failures', case when r.status in ('REJECTED', 'UNSENT') then failed_replacements(r) else 0 end)
    from ${SENT_REPLACEMENTS} and ${condition} order by r.attempt desc limit 1)`;
}

const UNMOVED_SINCE = `(
  select ${millisecondsOf('min(r.created_at)')} from ${SENT_REPLACEMENTS}
    and r.stop_price is not null and starts_with(r.replace_id, '${OWN_REPLACEMENT}') and r.attempt > (
      select coalesce(max(r.attempt), 0) from ${SENT_REPLACEMENTS} and r.stop_price is not null and r.status = 'REPLACED'))`;

/** `Child.sinceChange`. It reads only the first few replacements after the change, however long a stop trails on. */
const SINCE_CHANGE = `(
  select json_build_object('isMoved', is_moved, 'rejections', case when is_moved then 0 else (
           select count(*) from (
             select from ${SENT_REPLACEMENTS} and r.attempt > since and r.quantity is null and r.status = 'REJECTED'
             limit ${MAX_REJECTED_MOVES}) rejected) end)
  from cast(g.progress #>> array['state', 'changes', o.group_role, 'attempts', o.client_order_id] as integer) since, lateral (
    select exists (select from ${SENT_REPLACEMENTS} and r.attempt > since and r.quantity is null and r.status = 'REPLACED') as is_moved
    offset 0) moved
  where since is not null)`;

const CHILD = `json_build_object(
  'id', o.id::text, 'clientOrderId', o.client_order_id, 'role', o.group_role, 'status', o.status, 'quantity', trim_scale(o.quantity)::text,
  'limitPrice', trim_scale(o.limit_price)::text, 'stopPrice', trim_scale(o.stop_price)::text,
  'requestedQuantity', trim_scale(o.requested_quantity)::text, 'cumulativeQuantity', trim_scale(o.cumulative_quantity)::text,
  'missingQuantity', trim_scale(coalesce(o.missing_quantity, 0))::text, 'reports', o.venue_reports,
  'unconfirmedQuantity', trim_scale(unconfirmed_quantity(o))::text,
  'placedAtMs', ${millisecondsOf('o.accepted_at')}, 'changedAtMs', ${millisecondsOf('o.updated_at')}, 'route', ${routeOf('o')},
  'quote', o.quote_evidence ->> case g.side when 'buy' then 'ask' else 'bid' end,
  ${failedCancels('o', latestCancelReason('g'))}, 'isCancelPending', o.cancel_requested_at is not null,
  'cancellingSinceMs', ${millisecondsOf(cancellingSince('o'))},
  'isCancelledOnRequest', case when ${isOpen('o')} then false else is_cancelled_exit(o) end,
  'replacement', ${latestReplacement('true')}, 'resizing', ${latestReplacement('r.quantity is not null')},
  'sinceChange', case when g.progress -> 'state' ? 'changes' then ${SINCE_CHANGE} end,
  'unmovedSinceMs', case when g.request -> 'stopLoss' ? 'trailingDistance' then ${UNMOVED_SINCE} end)`;

/**
 * What older groups have to close of the same position. One whose orders have changed since its plan counts as nothing, because its
 * own fill may have made the position smaller. If too little is released because of that, the group is woken again.
 */
const CLAIMED_BY_OLDER = `(
  select coalesce(sum(older.claimed_quantity), 0) from order_groups older
  where (older.account_id, older.symbol, older.side, older.venue) = (g.account_id, g.symbol, g.side, g.venue) and ${isLive('older')}
    and (older.accepted_at, older.group_id) < (g.accepted_at, g.group_id) and older.cancel_requested_at is null
    and not exists (select from group_wakes w
                    where (w.account_id, w.group_id) = (older.account_id, older.group_id) and w.cause = 'order'))`;

/** True if fees in the base currency have made `held` smaller than the position. Exits for the whole entry may then be too large. */
const LACKS_FEES = `held < (select q.quantity from venue_quantities(g.account_id, g.symbol) q where q.venue = g.venue)`;

export type StoredChild = Child & {
  readonly id: string;
  readonly route: Route | null;
  readonly quote: string | null;
};

export interface StoredSituation extends Situation {
  readonly children: readonly StoredChild[];
  /** The route of the first order. */
  readonly route: Route | undefined;
  /** False while a trailing stop must not move. */
  readonly isTrading: boolean;
  readonly hasMargin: boolean;
}

interface Row extends Pick<
  StoredSituation,
  'children' | 'held' | 'isChecked' | 'isOutdated' | 'isTrading' | 'hasMargin' | 'nowMs'
> {
  readonly history: PositionInClose['history'];
  readonly awaited: PositionInClose['awaited'];
  readonly instrument: KnownIncrements | null;
  readonly isClosing: boolean;
  readonly unclaimed: string | null;
}

/**
 * Reads a group's orders and its position in one snapshot. Otherwise its own fill could look like a sale by somebody else. Other groups
 * are only read if it is out of step with its position or fees are missing from that, so most plans cost the same however many there are.
 */
export async function readSituation(
  queryable: Queryable,
  group: GroupRow,
  { answerTimeoutMs }: DeadlineRules,
): Promise<StoredSituation> {
  const { request, progress, isOutOfStep } = group;
  const row = await firstRow<Row>(queryable, {
    name: 'read-situation',
    text: `
      select (select coalesce(json_agg(${CHILD}), '[]') from orders o
              where o.account_id = g.account_id and o.group_id = g.group_id) as "children",
             trim_scale(held - ${announcedOfExits('g')} - case when held > 0 and ($4::boolean or ${LACKS_FEES})
                                 then ${CLAIMED_BY_OLDER} else 0 end)::text as "held",
             ${hasCashCheck('g')} as "isChecked", ${historyOfClose('g')} as "history", ${closingSince('g')} is not null as "isClosing",
             awaited as "awaited", case when awaited is not null then ${unclaimedOf('g')} end as "unclaimed",
             (select margin_currency from trading_rules where account_id = g.account_id and symbol = '') is not null as "hasMargin",
             exists (select from ${REDEFINITIONS} r
                     where (r.account_id, r.symbol) = (g.account_id, g.symbol) and r.effective_at > g.accepted_at) as "isOutdated",
             $3::boolean and ${isTrading('g')} as "isTrading", ${millisecondsOf('clock_timestamp()')} as "nowMs",
             (select ${knownIncrements('i')} from instruments i where i.symbol = g.symbol) as "instrument"
      from order_groups g, ${heldForExits('g')} held, lateral (select case when g.request ? 'takeProfit' then ${awaitedByCloses('g')} end as awaited offset 0) a
      where g.account_id = $1::text and g.group_id = $2::text`,
    values: [
      request.accountId,
      request.groupId,
      request.stopLoss?.trailingDistance !== undefined,
      isOutOfStep,
    ],
  });
  assert(row !== undefined, 'groups are never deleted');
  const { instrument, history, awaited, unclaimed, isClosing, ...facts } = row;
  const children = inSequence(row.children, linkOf(group).request);
  return completed(queryable, isOutOfStep, {
    ...facts,
    held: heldBy(request.groupId, row.held, history),
    profitRoom: awaited === null ? null : exitRooms(row)({ groupId: request.groupId, unclaimed }),
    wasToReturn: group.hasMadeRoom && !isClosing,
    request,
    children,
    acceptedAtMs: Date.parse(group.acceptedAt),
    before: progress,
    isCancelRequested: group.cancelRequestedAt !== null,
    increments: incrementsOf(request.quantity, instrument),
    route: children[0]?.route ?? undefined,
    firstQuote: children[0]?.quote ?? null,
    isUnfunded: row.isChecked && (await readUnfunded(queryable, group)),
    answerTimeoutMs,
  });
}

function heldBy(groupId: string, held: Row['held'], history: Row['history']): Row['held'] {
  if (held === null || history === null) return held;
  return heldDuringClose(held, sharePosition(history).get(groupId));
}

/** The funds depend on all orders of the account. They are read for a new group, and when `wakeByFunds` has seen a change. */
async function readUnfunded(
  queryable: Queryable,
  { request, progress, revision, isOutOfStep }: GroupRow,
): Promise<boolean> {
  if (request.side === 'sell' && (revision === 0 || isOutOfStep)) return isStopUnfunded(queryable, request);
  return progress.attention.includes('stop_unfunded');
}

/** Adds the facts that are costly, and that few plans depend on. */
async function completed(
  queryable: Queryable,
  isOutOfStep: boolean,
  given: StoredSituation,
): Promise<StoredSituation> {
  const { request, before, isCancelRequested } = given;
  if (isCancelRequested || before.state.interruption !== undefined) return given;
  const situation = await withHistory(queryable, isOutOfStep, given);
  return needsRoom(situation) ? { ...situation, room: await lockRoom(queryable, request) } : situation;
}

/** A bracket that the present position already makes smaller doesn't read the history. */
async function withHistory(
  queryable: Queryable,
  isOutOfStep: boolean,
  given: StoredSituation,
): Promise<StoredSituation> {
  const { request, before, held } = given;
  const { open, released } = quantitiesOf(given);
  // After a correction of its entry, a bracket can have released more than it has entered.
  const readsKept = needsKept(given) && (isOutOfStep || open.lt(ZERO));
  const mayDisplace = isOutOfStep && open.gt(ZERO) && released.eq(before.state.released);
  if (held === null || !(readsKept || mayDisplace)) return given;
  const { kept, limit = held } = await findShare(queryable, request);
  return { ...given, held: decimalText(smallest(decimal(held), decimal(limit))), ...(readsKept && { kept }) };
}
