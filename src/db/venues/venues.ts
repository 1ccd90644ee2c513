import type { Venue, VenueChange } from '../../contracts/venues';
import { assert } from '../../domain/assert';
import type { Values } from '../../domain/expected-values';
import { noteLiftedState } from '../../domain/lifted-states';
import { isAsStrict } from '../../domain/loosened-rule';
import type { OrderKey } from '../../domain/order';
import { MAIN_VENUE } from '../../domain/venue';
import { recordAction } from '../audit-log';
import { requireExpected } from '../expected-values';
import { UnknownNameError, type Noted } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { Once } from '../once';
import { findVenueChecks } from '../order-checks/views';
import { isOpen } from '../order-status';
import { allRows, firstRow, type Pool, type PoolClient, type Queryable } from '../pool';
import { judgeResumedVenue } from '../valuation/lifted-halts';

const MAIN_FIRST = `name <> '${MAIN_VENUE}', name`;
const TERMS =
  'state as "state", state_reason as "stateReason", note as "note", takes_stop_orders as "stopOrders"';

type VenueTerms = Pick<Venue, 'state' | 'stateReason' | 'note' | 'stopOrders'>;

export async function listVenues(queryable: Queryable): Promise<Venue[]> {
  const checked = await findVenueChecks(queryable);
  const venues = await allRows<Venue>(queryable, {
    text: `
      select name as "name", ${TERMS}, venue_health(is_up, checked_at) as "health",
             coalesce(open.orders, 0)::integer as "openOrders",
             array(select source from venue_sources where venue = name order by source) as "sources"
      from venues left join (
        select coalesce(venue, '${MAIN_VENUE}') as name, count(*) as orders from orders where ${isOpen('orders')} group by 1
      ) open using (name)
      order by ${MAIN_FIRST}`,
  });
  return venues.map((venue) => {
    const checks = checked.get(venue.name);
    return checks === undefined ? venue : { ...venue, checks };
  });
}

export async function listVenueNames(queryable: Queryable): Promise<string[]> {
  const rows = await allRows<{ name: string }>(queryable, {
    name: 'list-venue-names',
    text: `select name as "name" from venues order by ${MAIN_FIRST}`,
  });
  return rows.map(({ name }) => name);
}

/** @throws {UnknownNameError} */
export async function requireVenues(
  queryable: Queryable,
  { venue, venues }: { readonly venue?: string | undefined; readonly venues?: readonly string[] | null },
): Promise<void> {
  const names = venue === undefined ? venues : [venue];
  if (names == null) return;
  const known = await listVenueNames(queryable);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new UnknownNameError(
    venue === undefined ? 'venues' : 'venue',
    `must name ${known.join(' or ')}; there is no venue ${unknown}`,
  );
}

/** Waits until the orders that are being checked are stored, and holds up later ones until the transaction ends. */
export async function lockRouting(connection: PoolClient): Promise<void> {
  await connection.query(`select ${exclusive(LOCKS.rules)}`);
}

export function findVenueTerms(queryable: Queryable, venue: string): Promise<VenueTerms | undefined> {
  return firstRow<VenueTerms>(queryable, {
    text: `select ${TERMS} from venues where name = $1::text`,
    values: [venue],
  });
}

/** Changes which orders a venue gets. Every order that is accepted afterwards was routed accordingly. @throws {FieldRefusedError} */
export async function changeVenue(
  pool: Pool,
  venue: string,
  { allowCloseOut, expected, ...change }: VenueChange,
  by: string,
  once = new Once(),
): Promise<Noted<Venue>> {
  const terms = await once.runSteps(pool, {
    isUrgent: change.state === 'HALTED',
    async prepare() {
      const { state = 'HALTED' } = change;
      const resumes = state !== 'HALTED' && (await findVenueTerms(pool, venue))?.state === 'HALTED';
      return resumes ? judgeResumedVenue(pool, venue, { allowCloseOut }) : [];
    },
    async change(connection, notes) {
      await requireExpectedVenue(connection, venue, change, expected);
      return { ...(await applyVenueChange(connection, venue, change, by)), notes };
    },
  });
  const changed = (await listVenues(pool)).find(({ name }) => name === venue);
  assert(changed !== undefined, 'the venue was changed before');
  const lifted = once.replayed === undefined ? [] : noteLiftedState(change.state, changed.state);
  return { ...changed, ...terms, notes: [...lifted, ...terms.notes] };
}

/** A state that is at least as strict as the present one never waits for a second look. @throws {ChangedMeanwhileError} */
async function requireExpectedVenue(
  connection: PoolClient,
  venue: string,
  { state, stopOrders }: VenueChange,
  expected?: Values,
): Promise<void> {
  if (expected === undefined) return;
  await lockRouting(connection);
  await requireVenues(connection, { venue });
  const present = await findVenueTerms(connection, venue);
  if (state !== undefined && stopOrders === undefined && isAsStrict(state, present?.state)) return;
  await requireExpected(expected, () => Promise.resolve(present));
}

export async function applyVenueChange(
  connection: PoolClient,
  venue: string,
  { reason, ...change }: VenueChange,
  by: string,
): Promise<VenueTerms | undefined> {
  await lockRouting(connection);
  await requireVenues(connection, { venue });
  const before = await findVenueTerms(connection, venue);
  const after = await firstRow<VenueTerms>(connection, {
    text: `
        update venues
        set state = coalesce($2::text, state), state_reason = case when $2::text is null then state_reason else $3::text end,
            takes_stop_orders = coalesce($4::boolean, takes_stop_orders),
            note = coalesce($5::text, case when $2::text is null then note end)
        where name = $1::text returning ${TERMS}`,
    values: [venue, change.state, reason, change.stopOrders, change.note],
  });
  await recordAction(connection, {
    action: 'change venue',
    subject: venue,
    by,
    reason,
    before,
    after,
    input: change,
  });
  return after;
}

/** Stores the result of the health checks. An unchanged one is only renewed now and then, well before it expires. */
export async function recordVenueHealth(queryable: Queryable, venue: string, isUp: boolean): Promise<void> {
  await queryable.query({
    name: 'record-venue-health',
    text: `
      update venues set is_up = $2::boolean, checked_at = now()
      where name = $1::text and (is_up is distinct from $2::boolean or checked_at < now() - interval '10 seconds')`,
    values: [venue, isUp],
  });
}

/** Finds those of some orders that were accepted for another venue than this one. */
export function findOrdersElsewhere(
  queryable: Queryable,
  venue: string,
  keys: readonly OrderKey[],
): Promise<(OrderKey & { readonly venue: string })[]> {
  return allRows(queryable, {
    text: `
      select account_id as "accountId", client_order_id as "clientOrderId", coalesce(venue, '${MAIN_VENUE}') as "venue"
      from unnest($2::text[], $3::text[]) as sent (account_id, client_order_id) join orders using (account_id, client_order_id)
      where coalesce(venue, '${MAIN_VENUE}') <> $1::text and status <> 'REFUSED'`,
    values: [venue, keys.map(({ accountId }) => accountId), keys.map(({ clientOrderId }) => clientOrderId)],
  });
}
