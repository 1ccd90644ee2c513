import { randomInt, randomUUID } from 'node:crypto';
import type { AcceptOrderCommand, Sender } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { requestHash } from '../../domain/content-hash';
import { deadlinesOf, type DeadlineRules } from '../../domain/deadlines';
import { decimal, decimalText, largest, roundDownTo } from '../../domain/decimal';
import type { OrderRequest } from '../../domain/order';
import {
  childIdPrefix,
  childNumber,
  isExit,
  type GroupLink,
  type Linked,
} from '../../domain/order-groups/group';
import type { Increments, Placement } from '../../domain/order-groups/situation';
import { quoteOf, type GateVerdict } from '../../domain/quote-gate';
import type { Route } from '../../domain/venue';
import {
  gateRefusal,
  storeOrder,
  type AcceptOrderDecision,
  type AcceptOrderOutcome,
} from '../orders/accept-order';
import { firstRow, type PoolClient } from '../pool';
import { setSavepoint } from '../transaction';
import type { StoredSituation } from './situation';
import type { VerdictOf } from './with-quotes';

/** The group of a new child, and the time at which it is placed. */
export interface Parent {
  readonly link: Omit<GroupLink, 'role'>;
  readonly rules: DeadlineRules;
  readonly nowMs: number;
  /** The id of the last order with the same role. */
  readonly lastId?: string | undefined;
  readonly sentBy?: Sender | undefined;
}

/** Clients may use any id themselves, so a child skips those that are taken. */
const MAX_SKIPPED_IDS = 100_000;
const RANDOM_IDS = 1_000_000_000;

/** Stores an order of a group under the next free number of its role. */
export async function storeChild(
  connection: PoolClient,
  parent: Parent,
  placement: Placement,
  decision: AcceptOrderDecision,
): Promise<AcceptOrderOutcome> {
  const { accountId, groupId, symbol } = parent.link.request;
  const { role, terms } = placement;
  // An exit that isn't checked has its route already.
  const venue = decision.forgotten === undefined ? parent.link.request.venue : undefined;
  const last = parent.lastId === undefined ? 0 : childNumber(parent.lastId);
  const clientOrderId = await findFreeId(connection, accountId, childIdPrefix(groupId, role), last);
  const request = {
    ...{ accountId, clientOrderId, symbol, ...terms },
    ...(venue === undefined ? {} : { venue }),
    group: { ...parent.link, role },
  };
  const { sentBy } = parent;
  const command = {
    ...childCommand(request, parent.nowMs, parent.rules),
    ...(sentBy === undefined ? {} : { sentBy }),
  };
  const outcome = await storeOrder(connection, command, decision);
  if (outcome.stored) return outcome;
  // A client has taken the id in the meantime.
  return storeChild(connection, { ...parent, lastId: clientOrderId }, placement, decision);
}

/** The command that starts the workflow of a child. Its deadlines count from the time at which it was stored. */
export function childCommand(
  request: Linked<OrderRequest>,
  placedAtMs: number,
  rules: DeadlineRules,
): AcceptOrderCommand {
  return {
    request,
    requestHash: requestHash(request),
    requestId: randomUUID(),
    receivedAt: new Date(placedAtMs).toISOString(),
    ...deadlinesOf(request, placedAtMs, rules),
  };
}

/** Finds the first id with this prefix and a number above `last` that no order has. If too many are taken, the number is random. */
export async function findFreeId(
  connection: PoolClient,
  accountId: string,
  prefix: string,
  last: number,
  maxSkipped = MAX_SKIPPED_IDS,
): Promise<string> {
  const row = await firstRow<{ id: string }>(connection, {
    name: 'find-free-id',
    text: `
      with recursive tried (number) as (
        select $3::bigint + 1
        union all
        select number + 1 from tried
        where number < $4::bigint and exists (select from orders where account_id = $1::text and client_order_id = $2::text || number)
      )
      select $2::text || max(number) as "id" from tried having max(number) < $4::bigint`,
    values: [accountId, prefix, last, last + maxSkipped],
  });
  return row?.id ?? `${prefix}${last + maxSkipped + randomInt(RANDOM_IDS)}`;
}

/** The decision about an order that is checked like any other. */
export function checkedDecision(evidence: GateVerdict, verdictOf: VerdictOf): AcceptOrderDecision {
  const refusal = gateRefusal(evidence);
  return {
    evidence,
    findQuote: (symbol) => Promise.resolve(quoteOf(verdictOf(symbol))),
    ...(refusal === undefined ? {} : { refusal }),
  };
}

/** An exit was checked with its group, and goes to the venue that holds the position. */
export async function placeExit(
  connection: PoolClient,
  parent: Parent,
  placement: Placement,
  first: Route | undefined,
): Promise<void> {
  assert(isExit(placement.role), 'only exits skip the checks');
  const route = first === undefined ? undefined : ({ venue: first.venue, routedBy: 'position' } as const);
  await storeChild(connection, parent, placement, { forgotten: { decidedAt: undefined, route } });
}

/** How often a slice is cut, because one refusal names only one rule. */
const MAX_CUTS = 3;

/** Stores a later slice. If a rule allows only a part of it, it is cut to that. Any other refusal is stored. */
export async function placeSlice(
  connection: PoolClient,
  parent: Parent,
  slice: Placement,
  decision: AcceptOrderDecision,
  { increments }: Pick<StoredSituation, 'increments'>,
): Promise<void> {
  let { terms } = slice;
  for (let cuts = 0; ; cuts += 1) {
    const undo = await setSavepoint(connection, 'slice');
    const { result } = await storeChild(connection, parent, { ...slice, terms }, decision);
    const quantity = allowedPart(result.refusal, terms.quantity, increments);
    if (quantity === undefined || cuts === MAX_CUTS) return;
    await undo();
    terms = { ...terms, quantity };
  }
}

/** What a refusal says would be accepted: under a limit, or at each of the venues that hold the position. */
interface Allowances {
  readonly allowedQuantity?: string | null;
  readonly venues?: readonly { readonly quantity: string }[];
}

function allowedPart(
  refusal: string | undefined,
  quantity: string,
  increments: Increments,
): string | undefined {
  const { allowedQuantity, venues = [] } = JSON.parse(refusal ?? '{}') as Allowances;
  const allowed = [allowedQuantity ?? '0', ...venues.map((venue) => venue.quantity)];
  const part = roundDownTo(largest(...allowed.map((each) => decimal(each))), increments.lotSize);
  return part.gte(increments.minQuantity) && part.lt(quantity) ? decimalText(part) : undefined;
}
