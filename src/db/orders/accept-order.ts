import { REFUSAL_CODES } from '../../contracts/error-codes';
import { acceptedAnswer, refusedAnswer } from '../../contracts/order-api';
import type { AcceptOrderCommand, AcceptOrderResult, StoredAnswer } from '../../contracts/order-messages';
import { assert } from '../../domain/assert';
import { type OrderKey, orderWorkflowId } from '../../domain/order';
import type { Quote } from '../../domain/price';
import type { GateVerdict } from '../../domain/quote-gate';
import type { BrokenRule, OtherQuotes } from '../../domain/trading-rules';
import { recordRoot } from '../../platform/tracing';
import { exclusive, LOCKS } from '../locks';
import type { PoolClient, Queryable } from '../pool';
import { whenCommitted } from '../transaction';
import { findSubmission, type Submission } from './submissions';
import { explainClosedGate, explainRefusal, type Refusal } from './explain-refusal';
import { insertOrder, type EarlierDecision, type InsertedOrder } from './insert-order';

export type { Refusal };

export interface AcceptOrderDecision {
  /** Absent if the order is to be accepted. */
  readonly refusal?: Refusal;
  readonly evidence?: GateVerdict;
  /**
   * The decision was made before, so no deadline and no rule applies: the database has forgotten the order, or it is an exit of an
   * accepted group.
   */
  readonly forgotten?: EarlierDecision;
  /** Finds the quote of another symbol, if a limit has another currency than the order's symbol. Default: there is none. */
  readonly findQuote?: (symbol: string) => Promise<Quote | undefined>;
  readonly otherQuotes?: OtherQuotes;
}

export interface AcceptOrderOutcome {
  /** Absent if the order exists but the row of its idempotency key was purged. */
  readonly answer?: StoredAnswer;
  readonly result: Omit<AcceptOrderResult, 'publication'>;
  /** True if this call stored the answer, false if an earlier one did. */
  readonly stored: boolean;
}

/**
 * Stores the idempotency key with its answer, the order and the first event of its timeline, all in one statement. If the
 * key exists, nothing is written and the earlier outcome is returned. After `acceptBy` or the order's own `expireAt`,
 * measured by the database's clock, an order is never accepted but refused.
 */
export async function storeOrder(
  queryable: Queryable,
  command: AcceptOrderCommand,
  decision: AcceptOrderDecision,
): Promise<AcceptOrderOutcome> {
  const { evidence, forgotten, otherQuotes = {} } = decision;
  const refusal = await refusalIn(queryable, command, decision);
  const { request, requestHash, requestId } = command;
  // The database inserts the time of acceptance between these parts. Clients can't know the request id in advance.
  const { statusCode, body } =
    refusal === undefined ? acceptedAnswer(request, requestId) : refusedAnswer(request, refusal);
  const answerParts = body.split(requestId);
  const row = await insertOrder(queryable, command, {
    ...{ statusCode, answerParts, refusal, evidence },
    ...{ otherQuotes, forgotten },
  });
  if (row.answer !== null) {
    const { parkedExecutions } = row;
    whenCommitted(queryable, () => {
      traceStored(command, refusal);
    });
    return {
      answer: { requestHash, requestId, statusCode, body: row.answer },
      result:
        refusal === undefined
          ? {
              outcome: 'accepted',
              status: 'PENDING_NEW',
              parkedExecutions,
              ...decidedFacts(row),
            }
          : {
              outcome: 'refused',
              status: 'REFUSED',
              code: refusal.code,
              reason: refusal.detail,
              refusal: row.answer,
              parkedExecutions,
            },
      stored: true,
    };
  }
  const earlier = earlierOutcome(await findSubmission(queryable, request), command);
  if (earlier !== undefined) return earlier;
  assert(refusal === undefined, 'a refusal of a new key is always stored');
  return storeOrder(queryable, command, await completeDecision(queryable, command, decision, row));
}

/** Whoever stores an order gives its trace the root. */
function traceStored({ request, receivedAt }: AcceptOrderCommand, refusal: Refusal | undefined): void {
  recordRoot(orderWorkflowId(request), receivedAt === undefined ? Date.now() : Date.parse(receivedAt), {
    'tekil.placed_by': placerOf(request),
    'tekil.refusal': refusal?.code,
  });
}

function placerOf({ group, close, closeOut }: AcceptOrderCommand['request']): string {
  if (closeOut === true) return 'close-out';
  if (close !== undefined) return 'close';
  return group === undefined ? 'request' : 'group';
}

function decidedFacts({
  route,
  commission,
}: Pick<InsertedOrder, 'route' | 'commission'>): Pick<AcceptOrderResult, 'route' | 'commission'> {
  return { ...(route === null ? {} : { route }), ...(commission === null ? {} : { commission }) };
}

/** A refusal that was given before stays as it was. */
async function refusalIn(
  queryable: Queryable,
  { request }: AcceptOrderCommand,
  { refusal, evidence, forgotten }: AcceptOrderDecision,
): Promise<Refusal | undefined> {
  const isOfGate = refusal !== undefined && evidence?.verdict === 'closed' && forgotten === undefined;
  return isOfGate ? explainClosedGate(queryable, request, refusal) : refusal;
}

/** The database didn't accept the order like this: a quote was missing, or it must be refused. */
async function completeDecision(
  queryable: Queryable,
  command: AcceptOrderCommand,
  decision: AcceptOrderDecision,
  { isLate, brokenRule }: InsertedOrder,
): Promise<AcceptOrderDecision> {
  const { evidence, findQuote, otherQuotes } = decision;
  if (brokenRule?.code !== 'UNQUOTED') {
    return {
      refusal: await refusalOf(queryable, command, isLate, brokenRule),
      ...(evidence === undefined ? {} : { evidence }),
    };
  }
  const quote = (await findQuote?.(brokenRule.symbol)) ?? null;
  return { ...decision, otherQuotes: { ...otherQuotes, [brokenRule.symbol]: quote } };
}

/** The outcome of an earlier `acceptOrder` with the same idempotency key; undefined for a new key. */
export function earlierOutcome(
  { answer, order, parkedExecutions }: Submission,
  { requestHash }: AcceptOrderCommand,
): AcceptOrderOutcome | undefined {
  if (order === undefined) return undefined;
  const { status, refusalCode } = order;
  const decision = status === 'REFUSED' ? 'refused' : 'accepted';
  const outcome = order.requestHash === requestHash ? decision : 'superseded';
  return {
    ...(answer === undefined ? {} : { answer }),
    result: {
      outcome,
      status,
      ...(refusalCode === null ? {} : { code: refusalCode }),
      ...(outcome === 'refused' && answer !== undefined ? { refusal: answer.body } : {}),
      ...decidedFacts(order),
      parkedExecutions,
    },
    stored: false,
  };
}

/**
 * Refuses an order that no workflow will accept any more. Returns the stored answer, which is an earlier one if the key
 * exists, or undefined if the key's row was purged.
 */
export async function recordRefusal(
  queryable: Queryable,
  command: AcceptOrderCommand,
  refusal: Refusal,
): Promise<StoredAnswer | undefined> {
  const { answer } = await storeOrder(queryable, command, { refusal });
  return answer;
}

/**
 * The refusal that a workflow remembers and the database has forgotten. The answer that is built from it has the same text as the
 * first one.
 */
export function rememberedRefusal({
  code,
  reason,
  refusal = '{}',
}: Pick<AcceptOrderResult, 'code' | 'reason' | 'refusal'>): Refusal | undefined {
  const known = REFUSAL_CODES.find((each) => each === code);
  if (known === undefined) return undefined;
  const facts = JSON.parse(refusal) as { readonly detail?: string };
  return { code: known, detail: reason ?? facts.detail ?? 'the order was refused', facts };
}

/** The refusal of an order while the gate is closed. */
export function gateRefusal(verdict: GateVerdict): Refusal | undefined {
  if (verdict.verdict === 'open') return undefined;
  return {
    code: verdict.code ?? 'NO_QUOTE',
    detail: verdict.reason ?? 'the quote gate is closed',
    facts: { quote: verdict },
  };
}

/** Locks an idempotency key until the transaction ends, whether or not its order exists. */
export async function lockOrderKey(connection: PoolClient, key: OrderKey): Promise<void> {
  await connection.query({
    name: 'lock-order-key',
    text: `select ${exclusive(LOCKS.orderKey('$1::text'))}`,
    values: [orderWorkflowId(key)],
  });
}

/** Why the database didn't accept a new order. */
async function refusalOf(
  queryable: Queryable,
  command: AcceptOrderCommand,
  isLate: boolean,
  brokenRule: BrokenRule | null,
): Promise<Refusal> {
  if (isLate) return acceptedTooLate(command);
  if (brokenRule === null) return expireAtPassed(command);
  const { code, ...facts } =
    brokenRule.code === 'INSUFFICIENT_FUNDS' ? { ...brokenRule, reason: undefined } : brokenRule;
  return { code, detail: await explainRefusal(queryable, command.request, brokenRule), facts };
}

function expireAtPassed({ request: { expireAt } }: AcceptOrderCommand): Refusal {
  return {
    code: 'EXPIRE_AT_PASSED',
    detail: `expireAt was ${expireAt}, which had passed when the order arrived`,
  };
}

function acceptedTooLate({ acceptBy }: AcceptOrderCommand): Refusal {
  return {
    code: 'EXPIRED',
    detail: `the order was not accepted by ${acceptBy} and will not be accepted later; send it with a new clientOrderId`,
    facts: { acceptBy },
  };
}
