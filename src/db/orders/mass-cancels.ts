import type { MassCancelBody } from '../../contracts/mass-cancels';
import type { Sender } from '../../contracts/order-messages';
import type { OpenOrderScope } from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { isolateBatch, isolateInTurn } from '../isolation';
import { allRows, firstRow, rfc3339, type Queryable } from '../pool';
import { defineQueue, isWaiting } from '../queue';
import type { Failure } from '../task-failures';
import { CANCELS_PER_BATCH, recordCancels, type RecordedCancel } from './cancels';
import { isOpen } from '../order-status';
import {
  cancelOpenGroups,
  listOpenOrders,
  listOrdersInDoubt,
  mayBeLive,
  type OpenOrder,
  type Sweep,
} from './open-orders';

/**
 * Requests to cancel the orders in a scope that are open at their time, and no later one. A sweep records the cancels. A client's request
 * ends when each order has had one. An operator's goes on in rounds until none is open, or until it is withdrawn.
 */

export interface MassCancel extends Sweep {
  readonly scope: OpenOrderScope;
  readonly sentBy: Sender;
  readonly isOperators: boolean;
  readonly hasEnded: boolean;
}

/** The pause between two rounds doubles up to this, so an order that the venue has forgotten gets about 25 cancels in all. */
const MAX_PAUSE_SECONDS = 300;

const COLUMNS = `
  id::text as "id", scope as "scope", sent_by as "sentBy", cancel_id is null as "isOperators",
  cancel_id is null and (repeat_at <= clock_timestamp() or not ${isWaiting('repeat_at', MAX_PAUSE_SECONDS * 1_000)}) as "isRound",
  ended_at is not null as "hasEnded"`;

/** Another process takes over a sweep that hasn't ended within the lease. If the first one is only slow, both do the same. */
export const MASS_CANCELS = defineQueue({
  table: 'mass_cancels',
  time: 'sweep_at',
  where: (row) => `${row}.ended_at is null`,
  lease: { firstMs: 3_000 },
  duringRecovery: 'goes on',
});

/** The process that stores a request has its first lease. */
const TAKE_OVER_AT = `clock_timestamp() + interval '${MASS_CANCELS.lease.firstMs} ms'`;
const SWEEP_PAUSE = `interval '1 s'`;
const MAX_DURATION = `interval '90 minutes'`;
/** A request that has waited through an outage still gets so many rounds. */
const MIN_ROUNDS = 10;
/** Maximum number of requests that one process takes at a time, and that operators are shown. */
const MAX_REQUESTS = 20;
const SHOWN_AFTER_END = `interval '1 minute'`;

/** A time after each open order's acceptance, also if the clock was put back since. */
const AFTER_OPEN_ORDERS = `greatest(clock_timestamp(), (
  select max(accepted_at) + interval '1 microsecond' from (select accepted_at, status from orders where accepted_at > now() offset 0) ahead
  where ${isOpen('ahead')}))`;
const UP_TO_NOW = `jsonb_build_object('acceptedBefore', ${rfc3339(AFTER_OPEN_ORDERS)})`;

/** Stores an operator's request, which the caller sweeps first. If one with this scope and time is running, its next round is due at once. */
export async function storeOperatorsCancel(
  queryable: Queryable,
  scope: OpenOrderScope,
  sentBy: Sender,
): Promise<MassCancel> {
  const row = await firstRow<MassCancel>(queryable, {
    text: `
      insert into mass_cancels (scope, sent_by, sweep_at, requested_at)
      select case when (s ->> 'acceptedBefore')::timestamptz <= clock_timestamp() then s else s || ${UP_TO_NOW} end,
             -- The time of the transaction links the request to its audit entry.
             $2::jsonb, ${TAKE_OVER_AT}, now()
      from (select $1::jsonb) given (s)
      on conflict (scope) where cancel_id is null and ended_at is null
      do update set repeat_at = excluded.repeat_at
      returning ${COLUMNS}`,
    values: [scope, sentBy],
  });
  assert(row !== undefined, 'a request is inserted or updated');
  return row;
}

/** Stores a client's request for the orders that it has now, or returns the earlier one with this id. */
export async function storeClientsCancel(
  queryable: Queryable,
  cancelId: string,
  scope: OpenOrderScope & { readonly accountId: string },
  sentBy: Sender,
): Promise<MassCancel> {
  const row = await firstRow<MassCancel>(queryable, {
    text: `
      insert into mass_cancels (cancel_id, scope, sent_by, sweep_at)
      values ($1::text, $2::jsonb || ${UP_TO_NOW}, $3::jsonb,
              ${TAKE_OVER_AT})
      on conflict ((scope ->> 'accountId'), cancel_id) where cancel_id is not null
      do update set cancel_id = excluded.cancel_id
      returning ${COLUMNS}`,
    values: [cancelId, scope, sentBy],
  });
  assert(row !== undefined, 'a request is inserted or updated');
  return row;
}

/** Takes the requests whose next sweep is due. */
export function takeMassCancels(queryable: Queryable): Promise<MassCancel[]> {
  return allRows<MassCancel>(queryable, {
    name: 'take-mass-cancels',
    text: `
      update mass_cancels m set ${MASS_CANCELS.renew('m')}
      where id = any (array(
        select id from mass_cancels m where ${MASS_CANCELS.isDue('m')}
        order by sweep_at limit ${MAX_REQUESTS} for update skip locked))
      returning ${COLUMNS}`,
  });
}

/** One turn of the task. */
export async function sweepDueMassCancels(queryable: Queryable, onRecorded: () => void): Promise<void> {
  const due = (await takeMassCancels(queryable)).map((request) => ({
    request,
    accountId: request.scope.accountId ?? '',
    item: `(request ${request.id})`,
  }));
  await isolateInTurn(queryable, 'mass_cancels', due, ({ request }) =>
    sweepOrders(queryable, request, onRecorded),
  );
}

/**
 * Records the cancels that a request still lacks. Safe to repeat, also in two processes at once.
 * @throws after all other cancels are recorded, if one has failed. The request's progress doesn't count that order
 */
export async function sweepMassCancel(
  queryable: Queryable,
  request: MassCancel,
  onRecorded: () => void = () => undefined,
): Promise<void> {
  const [failure] = await sweepOrders(queryable, request, onRecorded);
  if (failure !== undefined) throw failure.error;
}

async function sweepOrders(
  queryable: Queryable,
  request: MassCancel,
  onRecorded: () => void,
): Promise<Failure[]> {
  if (request.hasEnded) return [];
  const { id, scope, sentBy, isOperators } = request;
  // Groups go first: a TWAP has no open order between two slices.
  let isDone = await cancelOpenGroups(queryable, request, scope);
  const record = async (due: readonly Pick<OpenOrder, 'id'>[]): Promise<void> => {
    const orderIds = due.map((order) => order.id);
    const recorded = await recordCancels(queryable, orderIds, { sentBy, skipsLocked: true });
    onRecorded();
    if (recorded.length < due.length) isDone = false;
    await addOrders(queryable, id, recorded);
  };
  const failures: Failure[] = [];
  const cancel = async (
    due: readonly Pick<OpenOrder, 'id' | 'accountId' | 'clientOrderId'>[],
  ): Promise<void> => {
    failures.push(...(await isolateBatch(queryable, 'mass_cancels', due, record)));
  };
  for await (const due of pagesOfOpenOrders(queryable, scope, request)) await cancel(due);
  const inDoubt = await listOrdersInDoubt(queryable, scope, request, CANCELS_PER_BATCH);
  const uncancelled = inDoubt.filter(({ isDue }) => isDue);
  if (uncancelled.length > 0) await cancel(uncancelled);
  isDone &&= isOperators ? inDoubt.length === 0 : uncancelled.length < CANCELS_PER_BATCH;
  if (isOperators)
    isDone &&= (await listOpenOrders(queryable, scope, { after: undefined, limit: 1 })).length === 0;
  await endSweep(queryable, request, isDone && failures.length === 0);
  return failures;
}

/** Yields the open orders of a scope in batches. */
export async function* pagesOfOpenOrders(
  queryable: Queryable,
  scope: OpenOrderScope,
  sweep?: Sweep,
): AsyncGenerator<readonly OpenOrder[]> {
  let after: OpenOrder | undefined;
  do {
    const orders = await listOpenOrders(queryable, scope, { after, limit: CANCELS_PER_BATCH }, sweep);
    if (orders.length > 0) yield orders;
    after = orders[CANCELS_PER_BATCH - 1];
  } while (after !== undefined);
}

async function addOrders(
  queryable: Queryable,
  id: string,
  cancels: readonly RecordedCancel[],
): Promise<void> {
  await queryable.query({
    text: `
      update mass_cancels m set order_ids = array(select distinct unnest(order_ids || $2::bigint[])), ${MASS_CANCELS.renew('m')}
      where id = $1::bigint`,
    values: [id, cancels.map(({ orderId }) => orderId)],
  });
}

async function endSweep(queryable: Queryable, { id, isRound }: MassCancel, isDone: boolean): Promise<void> {
  await queryable.query({
    text: `
      update mass_cancels
      set sweep_at = now() + ${SWEEP_PAUSE}, round = round + $2::boolean::integer,
          repeat_at = case when $2::boolean then now() + least(2 ^ least(round, 30), ${MAX_PAUSE_SECONDS}) * interval '1 s'
                      else repeat_at end,
          ended_at = case when $3::boolean or round >= ${MIN_ROUNDS} and requested_at < now() - ${MAX_DURATION} then now() end
      where id = $1::bigint and ended_at is null`,
    values: [id, isRound, isDone],
  });
}

/** The row `m` as a `MassCancelBody`. */
const PROGRESS = `(
  select m.scope || jsonb_strip_nulls(jsonb_build_object(
           'massCancelId', case when m.cancel_id is null then m.id::text end, 'cancelId', m.cancel_id, 'withdrawnBy', m.withdrawn_by,
           'requestedAt', ${rfc3339('m.requested_at')}, 'endedAt', ${rfc3339('m.ended_at')},
           'requested', count(*),
           'confirmed', count(*) filter (
             where status = 'CANCELLED' and venue_reports #> '{ends,CANCELLED,isByOperator}' is null and (${mayBeLive('orders')}) is not true),
           'stillOpen', count(*) filter (where ${isOpen('orders')} or ${mayBeLive('orders')})))
  from orders where id = any (m.order_ids))`;

export async function findMassCancelProgress(queryable: Queryable, id: string): Promise<MassCancelBody> {
  const row = await firstRow<{ progress: MassCancelBody }>(queryable, {
    text: `select ${PROGRESS} as "progress" from mass_cancels m where id = $1::bigint`,
    values: [id],
  });
  if (row === undefined) throw new Error('the database has lost the request; send it again');
  return row.progress;
}

/** Lists the requests of operators that are running or have just ended: the running ones first, and then the newest. */
export async function listMassCancels(queryable: Queryable): Promise<MassCancelBody[]> {
  const rows = await allRows<{ progress: MassCancelBody }>(queryable, {
    text: `
      select ${PROGRESS} as "progress" from mass_cancels m
      where cancel_id is null and (ended_at is null or ended_at > now() - ${SHOWN_AFTER_END})
      order by ended_at is not null, id desc limit ${MAX_REQUESTS}`,
  });
  return rows.map(({ progress }) => progress);
}

/** Ends an operator's request. Returns false if it isn't running. */
export async function endMassCancel(queryable: Queryable, id: string, withdrawnBy: string): Promise<boolean> {
  const { rowCount } = await queryable.query({
    text: `
      update mass_cancels set ended_at = clock_timestamp(), withdrawn_by = $2::text
      where id = $1::bigint and cancel_id is null and ended_at is null`,
    values: [id, withdrawnBy],
  });
  return rowCount === 1;
}

/** Finds an operator's request, however long ago it has ended. */
export async function findOperatorsCancel(
  queryable: Queryable,
  id: string,
): Promise<MassCancelBody | undefined> {
  const row = await firstRow<{ progress: MassCancelBody }>(queryable, {
    text: `select ${PROGRESS} as "progress" from mass_cancels m where id = $1::bigint and cancel_id is null`,
    values: [id],
  });
  return row?.progress;
}
