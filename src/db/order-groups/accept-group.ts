import { isDeepStrictEqual } from 'node:util';
import { refusedAnswer, type Answer, type OrderBody } from '../../contracts/order-api';
import { groupResource } from '../../contracts/order-groups';
import type { Arrival, Sender } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { firstProgress, type GroupRequest } from '../../domain/order-groups/group';
import type { Market } from '../../domain/order-groups/group-faults';
import { findGroupFaults, firstPlacement } from '../../domain/order-groups/plan';
import { incrementsOf, type KnownIncrements } from '../../domain/order-groups/situation';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import { venueOf } from '../../domain/venue';
import { booksState } from '../books';
import { exclusive, LOCKS } from '../locks';
import { gateRefusal, type Refusal } from '../orders/accept-order';
import { findSubmission } from '../orders/submissions';
import { firstRow, rfc3339, type PoolClient, type Queryable } from '../pool';
import { together } from '../transaction';
import { planLockedGroup, type GroupParts, type Planning } from './advance-group';
import {
  countLiveGroups,
  describeGroup,
  findGroup,
  insertGroup,
  linkOf,
  listChildren,
  lockGroup,
  type GroupRow,
} from './groups';
import { checkedDecision, storeChild } from './place-child';
import { knownIncrements } from './situation';
import { withQuotes } from './with-quotes';

interface AcceptGroupParts extends GroupParts {
  /** Maximum number of live groups of one account. */
  readonly maxOpenGroups: number;
}

export type GroupOutcome =
  /** The first answer of the key. `replayed` is false only for the request that caused it. */
  | (Answer & { readonly kind: 'answered'; readonly replayed: boolean })
  /** The key was already used for a request that differs in these fields. */
  | { readonly kind: 'reused'; readonly fields: readonly string[] }
  /** Nothing was stored, because the gate didn't answer, or the database may have lost this group. */
  | { readonly kind: 'no gate' | 'books incomplete' };

/**
 * Accepts or refuses a group by accepting or refusing its first order, in one transaction. A known key gets its first answer. The
 * order leaves with the next commands of groups.
 */
export async function acceptGroup(
  parts: AcceptGroupParts,
  request: GroupRequest,
  { sentBy, notAfterMs }: Arrival = {},
): Promise<GroupOutcome> {
  const { pool, askGate, rules, maxOpenGroups } = parts;
  const decide = async (connection: PoolClient, verdictOf: Planning['verdictOf']): Promise<GroupOutcome> => {
    // The groups of an account are accepted one after the other, so a retry finds the first request, and the limit is exact.
    const [, earlier, facts, openGroups] = await together([
      connection.query(`select ${exclusive(LOCKS.groups('$1::text'))}`, [request.accountId]),
      findGroupOutcome(connection, request),
      readFacts(connection, request),
      countLiveGroups(connection, request.accountId),
    ]);
    if (earlier !== undefined) return earlier;
    if (facts.books !== 'complete') return { kind: 'books incomplete' };
    const verdict = verdictOf(request.symbol);
    if (verdict === undefined) return { kind: 'no gate' };
    const refusal =
      lateRefusal(facts, notAfterMs) ??
      refusalOf(request, verdict, facts) ??
      limitRefusal(openGroups, maxOpenGroups);
    const group = await storeGroup({ connection, rules, verdictOf }, request, facts, {
      verdict,
      refusal,
      sentBy,
    });
    return { kind: 'answered', ...(await firstAnswer(connection, group)), replayed: false };
  };
  return withQuotes(pool, askGate, decide, [request.symbol]);
}

/** Returns undefined if the key is new. */
export async function findGroupOutcome(
  queryable: Queryable,
  request: GroupRequest,
): Promise<GroupOutcome | undefined> {
  const group = await findGroup(queryable, request);
  if (group === undefined) return undefined;
  const [given, stored] = [withDefaults(request), withDefaults(linkOf(group).request)];
  const names = Object.keys({ ...given, ...stored }) as (keyof GroupRequest)[];
  const fields = names.filter((name) => !isDeepStrictEqual(given[name], stored[name]));
  if (fields.length > 0) return { kind: 'reused', fields };
  return { kind: 'answered', ...(await firstAnswer(queryable, group)), replayed: true };
}

/** A retry may spell out a default. */
function withDefaults(request: GroupRequest): GroupRequest {
  return request.twap === undefined ? request : { ...request, twap: { reduceOnly: false, ...request.twap } };
}

interface Facts extends Pick<Market, 'stopOrders' | 'isOpposed' | 'isHeld'> {
  /** RFC 3339. */
  readonly now: string;
  readonly books: string;
  readonly instrument: KnownIncrements | null;
}

async function readFacts(
  queryable: Queryable,
  { accountId, symbol, side, venue }: GroupRequest,
): Promise<Facts> {
  const row = await firstRow<Facts>(queryable, {
    name: 'read-group-facts',
    text: `
      select ${rfc3339(`date_trunc('milliseconds', clock_timestamp())`)} as "now", ${booksState('event_publication')} as "books",
             case when i.symbol is not null then ${knownIncrements('i')} end as "instrument",
             coalesce(string_to_array(i.stop_orders, ' '), '{}') as "stopOrders",
             (held.least < 0) is true as "isOpposed", (held.most > 0) is true as "isHeld"
      from event_publication left join instruments i on i.symbol = $2::text, (
        select min(q.quantity * direction) as least, max(q.quantity * direction) as most
        from venue_quantities($1::text, $2::text) q, cast(case $3::text when 'buy' then 1 else -1 end as integer) direction
        where q.venue = coalesce($4::text, q.venue)) held
      where only_row`,
    values: [accountId, symbol, side, venue],
  });
  assert(row !== undefined, 'event_publication has one row');
  return row;
}

function lateRefusal({ now }: Facts, notAfterMs = Infinity): Refusal | undefined {
  if (Date.parse(now) <= notAfterMs) return undefined;
  const acceptBy = new Date(notAfterMs).toISOString();
  return {
    code: 'EXPIRED',
    detail: `the group was not accepted by ${acceptBy} and will not be accepted later; send it with a new groupId`,
    facts: { acceptBy },
  };
}

function refusalOf(request: GroupRequest, verdict: GateVerdict, facts: Facts): Refusal | undefined {
  const quote = quoteOf(verdict);
  if (quote === undefined) return gateRefusal({ ...verdict, verdict: 'closed' });
  const { instrument, stopOrders, isOpposed, isHeld } = facts;
  const increments = incrementsOf(request.quantity, instrument);
  const checksTicks = instrument?.isSample === false;
  const errors = findGroupFaults(request, { quote, increments, checksTicks, stopOrders, isOpposed, isHeld });
  if (errors.length === 0) return undefined;
  const detail = errors.map(({ field, message }) => `${field} ${message}`).join('; ');
  return { code: 'INVALID_FOR_SYMBOL', detail, facts: { errors } };
}

function limitRefusal(openGroups: number, maximum: number): Refusal | undefined {
  if (openGroups < maximum) return undefined;
  return {
    code: 'LIMIT_EXCEEDED',
    detail: `maxOpenGroups is ${maximum}, and with this group it would be ${openGroups + 1}`,
    facts: {
      limit: 'maxOpenGroups',
      maximum: String(maximum),
      value: String(openGroups + 1),
      allowedQuantity: '0',
    },
  };
}

interface Decision {
  readonly verdict: GateVerdict;
  readonly refusal: Refusal | undefined;
  readonly sentBy: Sender | undefined;
}

async function storeGroup(
  planning: Planning,
  request: GroupRequest,
  { now, instrument }: Facts,
  { verdict, refusal, sentBy }: Decision,
): Promise<GroupRow> {
  const { connection, rules, verdictOf } = planning;
  const link = { request, acceptedAt: now };
  const { result } = await storeChild(
    connection,
    { link, rules, nowMs: Date.parse(now), sentBy },
    firstPlacement(request, incrementsOf(request.quantity, instrument)),
    { ...checkedDecision(verdict, verdictOf), ...(refusal === undefined ? {} : { refusal }) },
  );
  const [, group] = await together([
    insertGroup(connection, link, venueOf(result)),
    lockGroup(connection, request),
  ]);
  assert(group !== undefined, 'the group was just stored');
  await planLockedGroup(planning, group, 'acceptance');
  return group;
}

/** Builds the answer from that of the first order. After that was purged, it shows the present state. */
async function firstAnswer(queryable: Queryable, group: GroupRow): Promise<Answer> {
  const { request, acceptedAt } = linkOf(group);
  const [first] = await listChildren(queryable, request);
  assert(first !== undefined, 'a group is stored with an order');
  const { answer } = await findSubmission(queryable, first);
  if (first.refusalCode !== null) {
    const { body } =
      answer ?? refusedAnswer(first, { code: first.refusalCode, detail: 'the group was refused' });
    return { statusCode: 409, body: JSON.stringify({ ...JSON.parse(body), groupId: request.groupId }) };
  }
  if (answer === undefined)
    return { statusCode: 201, body: JSON.stringify(await describeGroup(queryable, group)) };
  const times = { acceptedAt, updatedAt: acceptedAt, cancelRequestedAt: null };
  const accepted = {
    request,
    progress: firstProgress(request),
    attentionOfOrders: null,
    nextStep: null,
    ...times,
  };
  return {
    statusCode: 201,
    body: JSON.stringify(groupResource(accepted, [JSON.parse(answer.body) as OrderBody])),
  };
}
