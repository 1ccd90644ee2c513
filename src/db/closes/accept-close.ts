import { problemOf, type Problem } from '../../contracts/error-codes';
import { orderResource } from '../../contracts/order-api';
import type { Sender } from '../../contracts/order-messages';
import type { CloseBody } from '../../contracts/position-closes';
import { assert } from '../../domain/assert';
import { judgeClose, type AcceptedClose } from '../../domain/closes/acceptance';
import { closingOrderPrefix, findChangedFields, type CloseRequest } from '../../domain/closes/close';
import { closingQuantity, totalOf } from '../../domain/closes/position';
import { decimalText } from '../../domain/decimal';
import { childNumber } from '../../domain/order-groups/group';
import type { GateVerdict } from '../../domain/quote-gate';
import type { BrokenRule } from '../../domain/trading-rules';
import { recordAction, type Author } from '../audit-log';
import { findBooksState } from '../books';
import { checkLocks } from '../locks';
import type { GroupParts } from '../order-groups/advance-group';
import { withQuotes, type VerdictOf } from '../order-groups/with-quotes';
import { gateRefusal } from '../orders/accept-order';
import { explainRefusal, withClosedHours, type Refusal } from '../orders/explain-refusal';
import { findOrder, listOrdersById } from '../orders/orders';
import { firstRow, type PoolClient, type Queryable } from '../pool';
import { together } from '../transaction';
import { listStopVenues } from './admission';
import { findClose, insertClose, insertRefusal, type CloseRow } from './closes';
import { wakeBrackets } from './other-orders';
import { readCloseFacts, type StoredFacts } from './situation';

export type CloseOutcome =
  /** `replayed` is false only for the request that has stored it. */
  | { readonly kind: 'accepted'; readonly body: CloseBody; readonly replayed: boolean }
  | { readonly kind: 'refused'; readonly body: Problem; readonly replayed: boolean }
  /** The id was already used for a request that differs in these fields. */
  | { readonly kind: 'reused'; readonly fields: readonly string[] }
  /** Nothing was stored. With `taken`, an existing order seems to belong to this close. */
  | { readonly kind: 'no gate' | 'books incomplete' | 'taken' };

/**
 * Accepts or refuses a close, under the account's lock. Rounds do the rest, and only they take a stop away.
 * @param author the operator who does it; undefined for the account itself
 */
export function acceptClose(
  { pool, askGate, rules }: GroupParts,
  request: CloseRequest,
  sentBy: Sender,
  author?: Author,
): Promise<CloseOutcome> {
  const decide = async (connection: PoolClient, verdictOf: VerdictOf): Promise<CloseOutcome> => {
    await connection.query(`select ${checkLocks('$1::text')}`, [request.accountId]);
    const earlier = await findCloseOutcome(connection, request);
    if (earlier !== undefined) return earlier;
    if ((await findBooksState(connection)) !== 'complete') return { kind: 'books incomplete' };
    if (await hasUnlinkedOrder(connection, request)) return { kind: 'taken' };
    const verdict = verdictOf(request.symbol);
    if (verdict === undefined) return { kind: 'no gate' };
    const [facts, stopVenues] = await together([
      readCloseFacts(connection, request, rules.answerTimeoutMs),
      listStopVenues(connection, request),
    ]);
    const judged = judgeClose(request, facts);
    const terms =
      'code' in judged ? judged : await checkClosingOrders(connection, request, judged, facts, verdict);
    if ('code' in terms) {
      const body = problemOf(terms.code, terms.detail, terms.facts);
      await insertRefusal(connection, request, body);
      return { kind: 'refused', body, replayed: false };
    }
    const close = { ...terms, request, sentBy, acceptedAt: facts.now, redefinitions: facts.redefinitions };
    await insertClose(connection, { ...close, stopVenues }, rules.answerTimeoutMs);
    if (terms.holdings.some(({ venue }) => facts.hasTakeProfit || !stopVenues.includes(venue)))
      await wakeBrackets(connection, close);
    if (author !== undefined) await recordClose(connection, request, author);
    const stored = await findCloseOutcome(connection, request);
    assert(stored?.kind === 'accepted', 'the close was just stored');
    return { ...stored, replayed: false };
  };
  return withQuotes(pool, askGate, decide, [request.symbol]);
}

/** Returns undefined if the id is new. */
export async function findCloseOutcome(
  queryable: Queryable,
  request: CloseRequest,
): Promise<CloseOutcome | undefined> {
  const close = await findClose(queryable, request);
  if (close === undefined) return undefined;
  const fields = findChangedFields(close.request, request);
  if (fields.length > 0) return { kind: 'reused', fields };
  if (close.status === 'REFUSED') return { kind: 'refused', body: close.refusal, replayed: true };
  return { kind: 'accepted', body: await describeClose(queryable, close), replayed: true };
}

async function describeClose(queryable: Queryable, close: CloseRow): Promise<CloseBody> {
  const { request, side, status, holdings, cancelled, reason, orderIds } = close;
  const orders = orderIds.length === 0 ? [] : await listOrdersById(queryable, orderIds);
  return {
    closeId: request.closeId,
    symbol: request.symbol,
    side,
    status,
    quantity: decimalText(totalOf(holdings, (holding) => holding.quantity)),
    filledQuantity: decimalText(totalOf(orders, (order) => order.cumulativeQuantity)),
    orders: orders
      .toSorted((a, b) => childNumber(a.clientOrderId) - childNumber(b.clientOrderId))
      .map(orderResource),
    cancelled: [...cancelled],
    ...(reason === null ? {} : { reason }),
  };
}

/** 0.7.0 publishes and recovers a closing order without its close. After a restore, only the order shows that the id was used. */
async function hasUnlinkedOrder(
  queryable: Queryable,
  { accountId, closeId }: CloseRequest,
): Promise<boolean> {
  const order = await findOrder(queryable, { accountId, clientOrderId: `${closingOrderPrefix(closeId)}1` });
  return order?.reduceOnly === true && order.type === 'market' && order.timeInForce === 'ioc';
}

/** Returns the refusal that a closing order would get once the exits have made room, so that no stop is cancelled in vain. */
async function checkClosingOrders(
  queryable: Queryable,
  { accountId, symbol }: CloseRequest,
  terms: AcceptedClose,
  position: StoredFacts,
  verdict: GateVerdict,
): Promise<AcceptedClose | Refusal> {
  const closedGate = gateRefusal(verdict);
  if (closedGate !== undefined)
    return { ...closedGate, detail: await withClosedHours(queryable, symbol, closedGate.detail) };
  const orders = terms.holdings.map(({ venue, quantity }) => ({
    venue,
    quantity: closingQuantity(quantity, position),
  }));
  const row = await firstRow<{ rule: BrokenRule }>(queryable, {
    name: 'check-closing-orders',
    text: `
      select broken as "rule"
      from jsonb_to_recordset($4::jsonb) s (venue text, quantity numeric) join venues v on v.name = s.venue,
           held_against($1::text, $2::text, $3::text, s.venue) held, combined_rule($1::text, $2::text, null, '{}') r,
           coalesce(
             refuse_impossible(check_instrument($2::text, s.quantity, null), $2::text, s.quantity, null, held.there),
             case when r.state = 'HALTED' then jsonb_build_object('code', 'TRADING_HALTED', 'reason', r.state_reason) end,
             case when v.state = 'HALTED' or venue_health(v.is_up, v.checked_at) = 'down'
               then route_order($1::text, $2::text, $3::text, s.quantity, false, s.venue) -> 'refusal' end) broken
      where broken is not null order by s.venue limit 1`,
    values: [accountId, symbol, terms.side, JSON.stringify(orders)],
  });
  if (row === undefined) return terms;
  const { code, ...facts } = row.rule;
  return {
    code,
    facts,
    detail: await explainRefusal(queryable, { accountId, symbol, side: terms.side }, row.rule),
  };
}

async function recordClose(connection: PoolClient, request: CloseRequest, author: Author): Promise<void> {
  const subject = `${request.accountId} ${request.symbol}`;
  await recordAction(connection, {
    ...author,
    action: 'close position',
    subject,
    after: request,
    input: request,
  });
}
