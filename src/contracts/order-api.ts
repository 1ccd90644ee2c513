import { z } from 'zod';
import { toMilliseconds } from '../domain/timestamp';
import {
  endsAtOnce,
  isImmediate,
  ORDER_STATUSES,
  ORDER_TYPES,
  REPLACEMENT_STATUSES,
  type OrderKey,
  type OrderRequest,
  type ReplaceRequest,
  SIDES,
  TIMES_IN_FORCE,
} from '../domain/order';
import { ROLES, type Linked } from '../domain/order-groups/group';
import type { Route } from '../domain/venue';
import { problemOf, type RefusalCode } from './error-codes';
import {
  accountIdField,
  amountField,
  choiceField,
  clientOrderIdField,
  cursorField,
  decimalField,
  groupIdField,
  limitField,
  nextCursorField,
  quantityField,
  symbolField,
  timestampField,
  utcField,
} from './fields';
import { routedByField, venueField } from './venues';

/**
 * The requests and answers of `/v1/orders`. Answers aren't parsed at run time; the tests validate every answer against
 * these schemas.
 */

/** How an order trades. The entry of a bracket has the same fields. */
export const TRADING_FIELDS = {
  type: choiceField(ORDER_TYPES, '; a stop order is one of these with a stopPrice'),
  limitPrice: decimalField.exactOptional(),
  stopPrice: decimalField.exactOptional().meta({
    description:
      'The order waits until the market reaches this price: a buy until it rises to it, a sell until it falls to it. The instrument must allow it.',
  }),
  timeInForce: choiceField(TIMES_IN_FORCE),
  expireAt: timestampField
    // Timers and venues know milliseconds.
    .overwrite((text) => toMilliseconds(text))
    .exactOptional(),
};

/** Refuses the `TRADING_FIELDS` that don't fit together. */
export function checkTradingFields(
  order: Pick<OrderRequest, keyof typeof TRADING_FIELDS>,
  context: z.RefinementCtx,
): void {
  const refuse = (field: string, isWrong: boolean, message: string): void => {
    if (isWrong) context.addIssue({ code: 'custom', path: [field], message });
  };
  const { type, timeInForce } = order;
  const hasLimit = order.limitPrice !== undefined;
  const hasExpiry = order.expireAt !== undefined;
  refuse('limitPrice', type === 'limit' && !hasLimit, 'is required when type is "limit"');
  refuse('limitPrice', type === 'market' && hasLimit, 'must be left out when type is "market"');
  refuse('expireAt', timeInForce === 'gtd' && !hasExpiry, 'is required when timeInForce is "gtd"');
  refuse('expireAt', timeInForce !== 'gtd' && hasExpiry, 'must be left out unless timeInForce is "gtd"');
  refuse(
    'stopPrice',
    order.stopPrice !== undefined && isImmediate(timeInForce),
    'must be left out when timeInForce is "ioc" or "fok", because such an order does not wait',
  );
}

export const reduceOnlyField = z.boolean({ error: 'must be true or false' }).exactOptional();

/** The body of `POST /v1/orders`. The account isn't part of it; it comes from the API key. */
export const orderRequestBody = z
  .strictObject({
    clientOrderId: clientOrderIdField,
    symbol: symbolField,
    side: choiceField(SIDES),
    quantity: quantityField,
    ...TRADING_FIELDS,
    reduceOnly: reduceOnlyField.meta({
      description:
        'True: the order is refused unless it only reduces the position, even if all open orders on its side are filled. Only for an order that does not rest.',
    }),
    venue: venueField.exactOptional().meta({
      description:
        'Only if there are several venues: the order goes to this one or is refused. Left out: Tekil chooses.',
    }),
  } satisfies Record<Exclude<keyof OrderRequest, 'accountId'>, z.ZodType>)
  .superRefine(checkTradingFields)
  .refine((order) => order.reduceOnly !== true || endsAtOnce(order), {
    path: ['reduceOnly'],
    error:
      'must be left out unless this is a market, "ioc" or "fok" order without a stopPrice; for a resting exit, use an order group',
  })
  .meta({ id: 'OrderRequest' });

const REPLACE_ID_MESSAGE = 'must be a string of 1 to 128 printable ASCII characters without spaces';

const replaceIdField = z
  .string({ error: REPLACE_ID_MESSAGE })
  .regex(/^[\x21-\x7e]{1,128}$/, REPLACE_ID_MESSAGE)
  .meta({ examples: ['replace-1'] });

/** The body of `POST /v1/orders/{clientOrderId}/replace`. */
export const replaceRequestBody = z
  .strictObject({
    replaceId: replaceIdField.meta({
      description: 'Chosen by the client. A retry has the same `replaceId` and content.',
    }),
    quantity: quantityField
      .exactOptional()
      .meta({ description: 'The new total quantity, including what is filled.' }),
    limitPrice: decimalField.exactOptional(),
    stopPrice: decimalField.exactOptional(),
  })
  .refine((body) => (body.quantity ?? body.limitPrice ?? body.stopPrice) !== undefined, {
    path: ['quantity'],
    error: 'or a price is required',
  })
  .meta({ id: 'ReplaceRequest' });

/** A replacement of an order. Members that weren't requested are left out. */
export const replacementBody = z
  .strictObject({
    replaceId: replaceIdField,
    quantity: amountField.optional(),
    limitPrice: amountField.optional(),
    stopPrice: amountField.optional(),
    status: z.enum(REPLACEMENT_STATUSES).meta({
      description:
        '`PENDING`: the venue has not answered yet. `UNSENT`: it could not be reached in time. `UNANSWERED`: its answer is overdue but may still come.',
    }),
    reason: z.string().optional().meta({ description: 'Why the venue rejected the replacement.' }),
  })
  .meta({ id: 'Replacement' });

export type Replacement = z.output<typeof replacementBody>;

/** Members that don't apply to an order are left out. */
export const orderBody = z
  .strictObject({
    accountId: accountIdField,
    clientOrderId: clientOrderIdField,
    symbol: symbolField,
    side: z.enum(SIDES),
    quantity: amountField,
    type: z.enum(ORDER_TYPES),
    limitPrice: amountField.optional(),
    stopPrice: amountField.optional().meta({
      description: 'The order waits until the market reaches this price.',
    }),
    timeInForce: z.enum(TIMES_IN_FORCE),
    expireAt: utcField.optional(),
    reduceOnly: z.boolean().optional().meta({ description: 'Left out unless it is true.' }),
    groupId: groupIdField.optional().meta({ description: 'The order group that has placed this order.' }),
    role: z.enum(ROLES).optional().meta({ description: 'What the order is for in its group.' }),
    closeOut: z.boolean().optional().meta({
      description: 'Tekil has placed this order to close out a margin account. Left out unless it is true.',
    }),
    status: z.enum(ORDER_STATUSES),
    refusalCode: z
      .string()
      .optional()
      .meta({ description: 'Why Tekil refused the order. Present only if `status` is `REFUSED`.' }),
    cumulativeQuantity: amountField.meta({ description: 'The filled quantity.' }),
    averagePrice: amountField.nullable().meta({
      description:
        'The average price of the fills, rounded to 18 decimal places (half to even). Null if nothing is filled.',
    }),
    overfilled: z.boolean().meta({ description: 'True if more was filled than ordered.' }),
    attention: z.string().nullable().meta({
      description:
        'Why an operator should look at this order: the oldest reason that still applies, unless an ended order may be live. Null if there is no reason to.',
    }),
    cancelRequestedAt: utcField.optional(),
    cancelRejections: z.number().int().min(1).optional().meta({
      description: 'How often the venue has rejected a cancel of this order. Left out if it never has.',
    }),
    replacement: replacementBody.optional().meta({
      description: 'The latest replacement that was requested, unless Tekil refused it.',
    }),
    rejectionReason: z.string().optional().meta({
      description:
        'Why the venue rejected the order, in its own words. Present only if `status` is `REJECTED`.',
    }),
    expiryReason: z.string().optional().meta({
      description: 'Why the order has expired, if a reason is known. Present only if `status` is `EXPIRED`.',
    }),
    venueOrderId: z.string().optional(),
    acceptedAt: utcField.meta({ description: 'When the order was accepted or refused.' }),
    updatedAt: utcField,
    venue: venueField.optional().meta({
      description: 'Where the order went. Left out if it was refused, or `main` was the only venue.',
    }),
    routedBy: routedByField.optional().meta({
      description:
        'Why it went there. `request`: the client asked for it. `position`: it reduces what is held there. `rule`: the first venue in the trading rules. `failover`: those before it could not take it.',
    }),
  })
  .meta({ id: 'Order' });

export type OrderBody = z.output<typeof orderBody>;

export const orderPageBody = z
  .strictObject({ orders: z.array(orderBody), nextCursor: nextCursorField })
  .meta({ id: 'OrderPage', description: 'Orders, newest first.' });

/** An event in the timeline of an order. */
export const orderEventBody = z
  .strictObject({
    sequence: z.int().positive(),
    type: z.string().meta({ examples: ['ACCEPTED'] }),
    detail: z.record(z.string(), z.unknown()),
    recordedAt: utcField,
  })
  .meta({ id: 'OrderEvent' });

export const orderEventPageBody = z
  .strictObject({ events: z.array(orderEventBody), nextCursor: nextCursorField })
  .meta({ id: 'OrderEventPage', description: 'The events of an order, oldest first.' });

/** The answer to a new order whose outcome isn't known yet. */
export const pendingOrderBody = z
  .strictObject({ clientOrderId: clientOrderIdField, outcome: z.literal('pending'), detail: z.string() })
  .meta({ id: 'PendingOrder' });

export type PendingOrderBody = z.output<typeof pendingOrderBody>;

/** The query of `GET /v1/orders`. */
export const orderListQuery = z.strictObject({
  status: choiceField([...ORDER_STATUSES, 'open'])
    .optional()
    .meta({ description: 'Only orders with this status. `open`: all orders that have not ended.' }),
  cursor: cursorField,
  limit: limitField,
});

/** The answer to a new order: an HTTP status and a JSON text. */
export interface Answer {
  readonly statusCode: 201 | 409;
  readonly body: string;
}

/** The members of an order resource. A member that doesn't apply is null or absent. */
type OrderState = {
  readonly [K in keyof OrderBody as Exclude<K, EndReason | keyof Route>]: undefined extends OrderBody[K]
    ? OrderBody[K] | null
    : OrderBody[K];
} & { readonly endReason?: string | null; readonly route?: Route | null };

/** Members that show the reason why an order ended, depending on its status. */
type EndReason = 'rejectionReason' | 'expiryReason';

/**
 * An order as the API shows it, in every answer that contains one. `JSON.stringify` leaves out the members that are
 * undefined.
 */
export function orderResource(order: OrderState): OrderBody {
  return {
    accountId: order.accountId,
    clientOrderId: order.clientOrderId,
    symbol: order.symbol,
    side: order.side,
    quantity: order.quantity,
    type: order.type,
    limitPrice: order.limitPrice ?? undefined,
    stopPrice: order.stopPrice ?? undefined,
    timeInForce: order.timeInForce,
    expireAt: order.expireAt ?? undefined,
    ...originOf(order),
    status: order.status,
    refusalCode: order.refusalCode ?? undefined,
    cumulativeQuantity: order.cumulativeQuantity,
    averagePrice: order.averagePrice,
    overfilled: order.overfilled,
    attention: order.attention,
    cancelRequestedAt: order.cancelRequestedAt ?? undefined,
    cancelRejections: order.cancelRejections === 0 ? undefined : (order.cancelRejections ?? undefined),
    replacement: order.replacement ?? undefined,
    ...reasonOf(order),
    venueOrderId: order.venueOrderId ?? undefined,
    acceptedAt: order.acceptedAt,
    updatedAt: order.updatedAt,
    // Last, because the statement that accepts an order appends it to the first answer.
    ...order.route,
  };
}

function originOf({
  reduceOnly,
  groupId,
  role,
  closeOut,
}: OrderState): Pick<OrderBody, 'reduceOnly' | 'groupId' | 'role' | 'closeOut'> {
  return {
    ...(reduceOnly === true ? { reduceOnly } : {}),
    ...(groupId == null || role == null ? {} : { groupId, role }),
    ...(closeOut === true ? { closeOut } : {}),
  };
}

function reasonOf({ status, endReason }: OrderState): Pick<OrderBody, EndReason> {
  if (endReason === null || endReason === undefined) return {};
  if (status === 'REJECTED') return { rejectionReason: endReason };
  return status === 'EXPIRED' ? { expiryReason: endReason } : {};
}

/** 201 with the order as it was when it was accepted. A retry gets the same text, even if the order has changed. */
export function acceptedAnswer({ group, ...request }: Linked<OrderRequest>, acceptedAt: string): Answer {
  const order = orderResource({
    ...request,
    groupId: group?.request.groupId,
    role: group?.role,
    status: 'PENDING_NEW',
    cumulativeQuantity: '0',
    averagePrice: null,
    overfilled: false,
    attention: null,
    acceptedAt,
    updatedAt: acceptedAt,
  });
  return { statusCode: 201, body: JSON.stringify(order) };
}

/** 409 with the reason why the order was refused. */
export function refusedAnswer(
  { clientOrderId }: OrderKey,
  refusal: { readonly code: RefusalCode; readonly detail: string; readonly facts?: Record<string, unknown> },
): Answer {
  const problem = problemOf(refusal.code, refusal.detail, { clientOrderId, ...refusal.facts });
  return { statusCode: 409, body: JSON.stringify(problem) };
}

/** 202 with the replacement as it was requested. A retry gets the same, even if the venue has answered in the meantime. */
export function replaceAnswer({ replaceId, quantity, limitPrice, stopPrice }: ReplaceRequest): Replacement {
  return { replaceId, quantity, limitPrice, stopPrice, status: 'PENDING' };
}
