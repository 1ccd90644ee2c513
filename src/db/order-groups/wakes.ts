import type { Reason } from '../../domain/attention';
import { MIN_PLACES, PACE_WINDOW_MS } from '../../domain/closes/admission';
import type { GroupKey, GroupRequest } from '../../domain/order-groups/group';
import type { StopBehind } from '../../domain/order-groups/move-turns';
import { findTooLarge, type PlannedBracket } from '../../domain/order-groups/share-checks';
import type { PositionHistory } from '../../domain/order-groups/shares';
import { quoteText, type Quote } from '../../domain/price';
import { isUnsettled } from '../close-status';
import { isolateBatch } from '../isolation';
import { isOpen } from '../order-status';
import { allRows, firstRow, type Queryable } from '../pool';
import { defineQueue, type Queue } from '../queue';
import type { FailureKey } from '../task-failures';
import { BLOCKED_VENUES } from '../orders/outbox';
import { historyOfClose } from './exit-room';
import { hasExits, isLive, isPlanned } from './groups';
import { announcedOfExits, heldForExits } from './held';
import { isTrading, POSITION, REDEFINITIONS } from './situation';
import { unfundedStops } from './unfunded';

/**
 * The rows of `group_wakes`. A trigger adds one for each change of a child, and only the group's next plan deletes it. Groups wait
 * here while Tekil is behind, because nothing expires here.
 */

const RETRY_AFTER_MS = 5_000;
const WAKES = defineQueue({
  table: 'group_wakes',
  time: 'due_at',
  lease: { firstMs: RETRY_AFTER_MS, doubling: { counter: 'signals', mostMs: 60_000 } },
  // Such as the next slice of a TWAP.
  isScheduled: (row) => `${row}.cause in ('time', 'slice') and ${row}.signals = 0`,
  duringRecovery: 'goes on',
});
/** It reads only the earliest row, because there is one for each waiting TWAP. */
const isFirstDue = (among: string): string =>
  `exists (select from (select * from group_wakes where ${among} order by due_at limit 1) w where ${WAKES.isDue('w')})`;
const wakesWith = (cause: string, hasWork = isFirstDue('true')): Queue =>
  defineQueue({ ...WAKES, where: (row) => `${row}.cause ${cause}`, duringRecovery: 'waits', hasWork });

/** The plans that need no turn from the budget, or have got one. The index `group_wakes_plans` has this condition. */
const IS_PLAN = `not in ('workflow', 'slice')`;

export const GROUP_PLANS = wakesWith(IS_PLAN, isFirstDue(`cause ${IS_PLAN}`));
export const GROUP_SLICES = wakesWith(`= 'slice'`, isFirstDue(`cause = 'slice'`));
export const GROUP_PAGES = wakesWith(`= 'workflow'`);

/** The workflow of a group shows all changes of this time together. */
const SHOW_AFTER = `interval '1 s'`;

/** Adds the group `g` to each row `w`, unless the commands of its venue can't be published, as SQL. */
export const WITH_GROUP = `
  join lateral (select * from order_groups where (account_id, group_id) = (w.account_id, w.group_id) offset 0) g
    on g.venue <> all (array(${BLOCKED_VENUES}))`;

/** True if a group has waited for its plan for this long, as SQL. */
export const hasDuePlans = (interval = `interval '0'`): string =>
  `exists (select from group_wakes w ${WITH_GROUP} where w.cause ${IS_PLAN} and w.due_at <= now() - ${interval})`;

/** Queues a planner run for each group, and an update of its page in the Temporal UI. */
export async function wakeGroups(queryable: Queryable, keys: readonly GroupKey[]): Promise<void> {
  await queryable.query({
    text: `
      insert into group_wakes (account_id, group_id, cause)
      select * from unnest($1::text[], $2::text[]) keys, unnest(array['request', 'workflow']) causes`,
    values: [keys.map(({ accountId }) => accountId), keys.map(({ groupId }) => groupId)],
  });
}

/** What the budget has allowed a plan to do. A plan that anything else has caused neither moves a stop nor places a slice. */
export interface Turns {
  readonly mayMove: boolean;
  readonly maySlice: boolean;
}

/**
 * Call it before a plan reads anything. A change that it doesn't see then leaves its row.
 * @param isShown true if the group's workflow gets the result
 */
export async function forgetWakes(queryable: Queryable, key: GroupKey, isShown: boolean): Promise<Turns> {
  const rows = await allRows<{ cause: string; signals: number }>(queryable, {
    name: 'forget-wakes',
    text: `
      delete from group_wakes where account_id = $1::text and group_id = $2::text and ($3::boolean or cause <> 'workflow')
      returning cause as "cause", signals as "signals"`,
    values: [key.accountId, key.groupId, isShown],
  });
  return {
    mayMove: rows.some(({ cause }) => cause === 'market'),
    maySlice: rows.some(({ cause, signals }) => cause === 'slice' && signals > 0),
  };
}

/** Deletes the rows that a plan has caused itself, and records when the next one is due and if the workflow has to look. */
export async function settleWakes(
  queryable: Queryable,
  key: GroupKey,
  {
    dueMs,
    awaitsSlice = false,
    wakesWorkflow,
  }: { readonly dueMs: number | undefined; readonly awaitsSlice?: boolean; readonly wakesWorkflow: boolean },
): Promise<void> {
  await queryable.query({
    name: 'settle-wakes',
    text: `
      with own as (
        delete from group_wakes where account_id = $1::text and group_id = $2::text and written_in = pg_current_xact_id()
      )
      insert into group_wakes (account_id, group_id, cause, due_at)
      select $1::text, $2::text, $5::text, to_timestamp($3::float8 / 1000) where $3::float8 is not null
      union all
      select $1::text, $2::text, 'workflow', clock_timestamp() + ${SHOW_AFTER} where $4::boolean`,
    values: [key.accountId, key.groupId, dueMs, wakesWorkflow, awaitsSlice ? 'slice' : 'time'],
  });
}

/** True if a group `g` wants a stop loss, has a fill, and has no stop that works or is on its way, as SQL. */
const LACKS_STOP = `g.request ? 'stopLoss' and (
  select bool_or(o.cumulative_quantity > 0 or o.group_role <> 'entry') and not bool_or(o.group_role = 'stopLoss' and ${isOpen('o')})
  from orders o where (o.account_id, o.group_id) = (g.account_id, g.group_id))`;

/**
 * Takes the groups that have to plan: first those without a stop, then those with a changed order, then the longest waiting. Nothing
 * is due during a recovery.
 */
export function takeDueGroups(queryable: Queryable, limit: number): Promise<GroupKey[]> {
  return allRows<GroupKey>(queryable, {
    name: 'take-due-groups',
    text: `
      with due as materialized (
        select account_id, group_id, min(signals) as signals, bool_or(cause = 'order') as is_changed, min(due_at) as due_at
        from group_wakes w where ${GROUP_PLANS.isDue('w')} group by account_id, group_id
      ), next as materialized (
        select w.account_id, w.group_id, row_number() over (order by w.signals, (${LACKS_STOP}) desc, w.is_changed desc, w.due_at) as place
        from due w ${WITH_GROUP} order by place limit $1::integer
      ), taken as (
        update group_wakes w set ${GROUP_PLANS.renew('w')}
        where id = any (array(
          select w.id from next join group_wakes w using (account_id, group_id)
          where ${GROUP_PLANS.isDue('w')} for update of w skip locked))
        returning account_id, group_id
      )
      select account_id as "accountId", group_id as "groupId" from next
      where (account_id, group_id) in (select * from taken) order by place`,
    values: [limit],
  });
}

export interface UnshownGroup {
  readonly request: GroupRequest;
  /** True if it hasn't changed since its acceptance. */
  readonly isNew: boolean;
  readonly wakeIds: readonly string[];
}

/** True while closes take more than half of the places that a venue always has, as SQL. */
const ARE_CLOSES_RUSHING = `exists (
  select from position_closes
  where stop_venues <> '{}' and accepted_at between now() - interval '${PACE_WINDOW_MS} ms' and now()
  having count(*) filter (where status = 'OPEN') > ${MIN_PLACES / 2})`;
const MAX_SHOW_DELAY = `interval '5 min'`;
const SHOWN_UNTIL = `case when ${ARE_CLOSES_RUSHING} then now() - ${MAX_SHOW_DELAY} else 'infinity' end`;

/** Takes the groups whose workflows have a change to show, unless others have to plan, or a rush of closes needs the time. */
export function takeUnshownGroups(queryable: Queryable, limit: number): Promise<UnshownGroup[]> {
  return allRows<UnshownGroup>(queryable, {
    name: 'take-unshown-groups',
    text: `
      with next as materialized (
        select account_id, group_id from group_wakes w
        where ${GROUP_PAGES.isDue('w')} and due_at <= (select ${SHOWN_UNTIL}) and not ${hasDuePlans()}
        order by due_at limit $1::integer for update skip locked
      ), taken as (
        update group_wakes w set ${GROUP_PAGES.renew('w')}
        where id = any (array(
          select w.id from next join group_wakes w using (account_id, group_id) where w.cause = 'workflow' for update of w skip locked))
        returning id, account_id, group_id
      )
      select g.request as "request", g.revision <= 1 as "isNew", array_agg(taken.id::text) as "wakeIds"
      from taken join order_groups g using (account_id, group_id) group by g.account_id, g.group_id`,
    values: [limit],
  });
}

/** Call it once Temporal has the signals. A row that is locked is being deleted by a plan. */
export async function forgetShownChanges(
  queryable: Queryable,
  groups: readonly Pick<UnshownGroup, 'wakeIds'>[],
): Promise<void> {
  if (groups.length === 0) return;
  await queryable.query({
    name: 'forget-shown-changes',
    text: `
      delete from group_wakes
      where id = any (array(select id from group_wakes where id = any ($1::bigint[]) for update skip locked))`,
    values: [groups.flatMap(({ wakeIds }) => wakeIds)],
  });
}

/** Records a wake for each of the selected groups, unless it has one for the same cause. */
function wakingOnce(cause: 'market' | 'position', selection: string): string {
  return `
    insert into group_wakes (account_id, group_id, cause)
    select distinct account_id, group_id, '${cause}' from (${selection}) g
    where not exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, '${cause}'))`;
}

export async function wakeFor(
  cause: 'market' | 'position',
  queryable: Queryable,
  keys: readonly GroupKey[],
): Promise<void> {
  if (keys.length === 0) return;
  await queryable.query({
    text: wakingOnce(cause, 'select * from unnest($1::text[], $2::text[]) keys (account_id, group_id)'),
    values: [keys.map(({ accountId }) => accountId), keys.map(({ groupId }) => groupId)],
  });
}

export const OPEN = `g.progress ->> 'openQuantity'`;

/** The booked position of `g`. `heldForExits` is never more, and costs many times as much. */
export const BOOKED = `(
  select coalesce(there, 0) from held_against(g.account_id, g.symbol, case g.side when 'buy' then 'sell' else 'buy' end, g.venue))`;

/** True if `held_for_exits` or announced fills may take something off that. */
const MAY_HOLD_LESS = `(
  g.symbol in (select symbol from instrument_terms where settlement = 'spot')
  or g.account_id in (select account_id from position_closes where ${isUnsettled('position_closes')})
  or g.account_id in (select account_id from orders where missing_quantity is not null))`;

interface OverclaimedPosition extends FailureKey {
  readonly held: string;
  readonly brackets: readonly PlannedBracket[];
  readonly history: PositionHistory | null;
}

/** Wakes the brackets whose share of a position has become too small, and the groups whose position was split or renamed. */
export async function wakeByPositions(queryable: Queryable): Promise<void> {
  const outdated = `
    select account_id, group_id from order_groups g join ${REDEFINITIONS} r using (account_id, symbol)
    where ${isLive('g')} and ${isPlanned('g')} and r.effective_at > g.accepted_at`;
  const isExposed = `${isLive('g')} and ${isPlanned('g')} and ${hasExits('g')} and (${OPEN})::numeric > 0`;
  const positions = await allRows<OverclaimedPosition>(queryable, {
    name: 'wake-by-positions',
    text: `
      with outdated as (${wakingOnce('position', outdated)}), positions as materialized (
        select ${POSITION}, sum((${OPEN})::numeric) as open, ${heldForExits('g')} - ${announcedOfExits('g')} as held
        from order_groups g where ${isExposed} group by ${POSITION} having ${MAY_HOLD_LESS} or sum((${OPEN})::numeric) > ${BOOKED}
      )
      select account_id as "accountId", symbol as "item", trim_scale(held)::text as "held", ${historyOfClose('p')} as "history", (
        select json_agg(json_build_object(
          'groupId', group_id, 'open', ${OPEN}, 'claimed', trim_scale(claimed_quantity)::text,
          'isChanged', exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'order'))
        ) order by accepted_at, group_id)
        from order_groups g where (${POSITION}) = (p.account_id, p.symbol, p.side, p.venue) and ${isExposed}) as "brackets"
      from positions p where open > held`,
  });
  await isolateBatch(queryable, 'group_markets', positions, async (some) => {
    const keys = some.flatMap(({ accountId, held, brackets, history }) =>
      findTooLarge(brackets, held, history).map(({ groupId }) => ({ accountId, groupId })),
    );
    await wakeFor('position', queryable, keys);
  });
}

/** Wakes the brackets whose account can no longer pay for their stop, or can do so again. */
export async function wakeByFunds(queryable: Queryable): Promise<void> {
  await queryable.query({
    name: 'wake-by-funds',
    text: wakingOnce(
      'position',
      `
      select account_id, group_id from (${unfundedStops('true')}) found full join (
        select account_id, group_id from order_groups g where ${isLive('g')} and side = 'sell' and g.progress -> 'attention' ? $1::text
      ) told using (account_id, group_id)
      where found.group_id is null or told.group_id is null`,
    ),
    values: ['stop_unfunded' satisfies Reason],
  });
}

/** Lists the symbols in which a stop trails. */
export async function listTrailingSymbols(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ symbol: string }>(queryable, {
    name: 'list-trailing-symbols',
    text: `select distinct symbol as "symbol" from order_groups where ${isLive('order_groups')} and wake_price is not null`,
  });
  return rows.map(({ symbol }) => symbol);
}

/**
 * Gives turns to the groups whose trailing stop can move at these quotes.
 * @param choose returns those that get one
 */
export async function wakeByQuotes(
  queryable: Queryable,
  quotes: ReadonlyMap<string, Quote>,
  choose = (stops: readonly StopBehind[]): Promise<readonly GroupKey[]> => Promise.resolve(stops),
): Promise<void> {
  const stops = await allRows<StopBehind>(queryable, {
    text: `
      with reached as materialized (
        select g.account_id, g.group_id, g.symbol, g.venue, beyond / (g.request #>> '{stopLoss,trailingDistance}')::numeric as lag
        from order_groups g join jsonb_to_recordset($1::jsonb) as q (symbol text, bid numeric, ask numeric) using (symbol),
             lateral (select case g.side when 'buy' then q.bid - g.wake_price else g.wake_price - q.ask end) b (beyond)
        where ${isLive('g')} and beyond >= 0
          and not exists (select from group_wakes w where (w.account_id, w.group_id, w.cause) = (g.account_id, g.group_id, 'market'))
      ), trading as materialized (
        select * from (select distinct account_id, symbol, venue from reached offset 0) g where ${isTrading('g')}
      )
      select account_id as "accountId", group_id as "groupId", lag::float8 as "lag" from reached
      -- A join would be planned for a single row, and compare all pairs.
      where ((account_id, symbol, venue) in (select * from trading)) is true`,
    values: [JSON.stringify([...quotes].map(([symbol, quote]) => ({ symbol, ...quoteText(quote) })))],
  });
  if (stops.length > 0) await wakeFor('market', queryable, await choose(stops));
}

/** Counts the groups that haven't planned for ten seconds although they had to, whether or not they were taken. */
export async function countLateGroups(queryable: Queryable): Promise<number> {
  const row = await firstRow<{ count: number }>(queryable, {
    text: `
      select count(distinct (account_id, group_id))::integer as "count" from group_wakes
      where cause <> 'workflow' and (signals > 2 or due_at - signals * $1::integer * interval '1 ms' < now() - interval '10 s')`,
    values: [RETRY_AFTER_MS],
  });
  return row?.count ?? 0;
}
