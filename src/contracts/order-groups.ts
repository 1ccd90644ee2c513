import { z } from 'zod';
import { sentenceOf, type Reason } from '../domain/attention';
import { ORDER_TYPES, SIDES, TIMES_IN_FORCE } from '../domain/order';
import {
  EXIT_CHANGE_STATUSES,
  GROUP_STATUSES,
  ROLES,
  type ExitChange,
  type ExitChanges,
  type GroupProgress,
  type GroupRequest,
} from '../domain/order-groups/group';
import { HEADER_FIELDS, type HeaderField } from '../domain/request-fields';
import {
  accountIdField,
  amountField,
  choiceField,
  decimalField,
  groupIdField,
  nextCursorField,
  pageQuery,
  quantityField,
  reasonField,
  symbolField,
  utcField,
} from './fields';
import {
  checkTradingFields,
  orderBody,
  orderRequestBody,
  reduceOnlyField,
  TRADING_FIELDS,
  type OrderBody,
} from './order-api';
import { closeOrigin } from './position-closes';
import { venueField } from './venues';

/** The requests and answers of `/v1/order-groups`, and what the topics have about a group. */

function wholeNumber(least: number, most: number): z.ZodInt {
  const message = `must be a whole number from ${least} to ${most}`;
  return z.int({ error: message }).min(least, message).max(most, message);
}

export const stopLossField = z
  .strictObject({
    stopPrice: decimalField,
    limitPrice: decimalField
      .exactOptional()
      .meta({ description: 'Left out: the stop becomes a market order.' }),
    trailingDistance: quantityField
      .exactOptional()
      .meta({ description: 'The stop follows the market at this distance, and never moves back.' }),
    trailingStep: quantityField
      .exactOptional()
      .meta({ description: 'The smallest move of a trailing stop. Default: a tenth of the distance.' }),
  })
  .refine((stop) => stop.limitPrice === undefined || stop.trailingDistance === undefined, {
    path: ['limitPrice'],
    error: 'must be left out if there is a trailingDistance',
  })
  .refine((stop) => stop.trailingStep === undefined || stop.trailingDistance !== undefined, {
    path: ['trailingDistance'],
    error: 'is required if there is a trailingStep',
  });

export const takeProfitField = z.strictObject({ limitPrice: decimalField });

const twapField = z.strictObject({
  slices: wholeNumber(2, 1_000),
  intervalSeconds: wholeNumber(1, 86_400),
  limitPrice: decimalField.exactOptional().meta({ description: 'Left out: the slices are market orders.' }),
  reduceOnly: reduceOnlyField.meta({ description: 'True: each slice may only reduce the position.' }),
});

const GROUP_FIELDS = {
  groupId: groupIdField,
  symbol: symbolField,
  side: choiceField(SIDES).meta({
    description: 'The side of the entry or the slices. Exits without an entry: `buy` for a long position.',
  }),
  quantity: quantityField,
  entry: z
    .strictObject(TRADING_FIELDS)
    .superRefine(checkTradingFields)
    .exactOptional()
    .meta({ description: 'Left out: the exits are for a position that the account holds.' }),
  stopLoss: stopLossField.exactOptional(),
  takeProfit: takeProfitField.exactOptional(),
  twap: twapField.exactOptional(),
  venue: venueField.exactOptional().meta({ description: 'As for an order.' }),
};

/** The body of `POST /v1/order-groups`. */
export const groupRequestBody = z
  .strictObject(GROUP_FIELDS)
  .refine(({ stopLoss, takeProfit, twap }) => (stopLoss ?? takeProfit ?? twap) !== undefined, {
    path: ['stopLoss'],
    error: 'or takeProfit or twap is required',
  })
  .refine(
    ({ entry, stopLoss, takeProfit, twap }) =>
      twap === undefined || (entry ?? stopLoss ?? takeProfit) === undefined,
    {
      path: ['twap'],
      error: 'must be left out if there is an entry or an exit',
    },
  )
  .meta({ id: 'OrderGroupRequest' });

export const operatorGroupBody = groupRequestBody
  .safeExtend({ accountId: accountIdField, reason: reasonField })
  .meta({ id: 'OperatorOrderGroupRequest' });

export const stopLossBody = z.strictObject({
  stopPrice: amountField,
  limitPrice: amountField.optional(),
  trailingDistance: amountField.optional(),
  trailingStep: amountField.optional(),
});

export const takeProfitBody = z.strictObject({ limitPrice: amountField });

const changeProgress = z
  .strictObject({
    changeId: z.string(),
    status: z.enum(EXIT_CHANGE_STATUSES).meta({
      description:
        '`DONE`: the venue has confirmed it, or there is no order to change yet. `REFUSED`: the venue has refused it, or the exit has ended first.',
    }),
  })
  .meta({ id: 'ExitChangeProgress' });

export const exitChangesBody = z
  .strictObject({ stopLoss: changeProgress.optional(), takeProfit: changeProgress.optional() })
  .meta({ id: 'ExitChanges', description: 'The latest change of each exit. Left out if there was none.' });

export function exitChangesOf(
  changes: ExitChanges | undefined,
): z.output<typeof exitChangesBody> | undefined {
  const shown = (change: ExitChange | undefined) =>
    change && { changeId: change.changeId, status: change.status };
  return changes && { stopLoss: shown(changes.stopLoss), takeProfit: shown(changes.takeProfit) };
}

/** Members that don't apply to a group are left out. */
const groupOutlineBody = z
  .strictObject({
    accountId: accountIdField,
    groupId: groupIdField,
    symbol: symbolField,
    side: z.enum(SIDES),
    quantity: amountField,
    entry: z
      .strictObject({
        type: z.enum(ORDER_TYPES),
        limitPrice: amountField.optional(),
        stopPrice: amountField.optional(),
        timeInForce: z.enum(TIMES_IN_FORCE),
        expireAt: utcField.optional(),
      })
      .optional(),
    stopLoss: stopLossBody.optional().meta({ description: 'As it was last requested; see `currentPrices`.' }),
    takeProfit: takeProfitBody.optional(),
    exitChanges: exitChangesBody.optional(),
    twap: z
      .strictObject({
        slices: z.int(),
        intervalSeconds: z.int(),
        limitPrice: amountField.optional(),
        reduceOnly: z.boolean().optional(),
      })
      .optional(),
    venue: venueField.optional().meta({ description: 'The venue that was asked for.' }),
    currentPrices: z
      .strictObject({
        entry: amountField.optional(),
        stopLoss: amountField.optional(),
        takeProfit: amountField.optional(),
      })
      .optional()
      .meta({
        description:
          'The stop price, or else the limit price, of the latest order of each role. It follows replacements and trailing. Left out in the answer to the request.',
      }),
    status: z.enum(GROUP_STATUSES),
    filledQuantity: amountField.meta({ description: 'What the entry or the slices have filled.' }),
    openQuantity: amountField.meta({
      description:
        'What the exits have to close, or the slices to fill. Negative if the exits have closed too much.',
    }),
    protectedQuantity: amountField.meta({
      description:
        'The unfilled quantity of the stop loss, as the venue has confirmed it. A stop whose cancel has had no answer for five seconds is left out.',
    }),
    unprotectedQuantity: amountField.optional().meta({
      description:
        'The part of its position that has had no confirmed stop for longer than a venue may take to answer.',
    }),
    attention: z.string().nullable().meta({
      description:
        'Why an operator should look at the group or one of its orders. Null if there is no reason to.',
    }),
    nextStep: z
      .string()
      .optional()
      .meta({ description: 'What the group waits for. For people, not programs.' }),
    cancelRequestedAt: utcField.optional(),
    acceptedAt: utcField.meta({ description: 'When the group was accepted or refused.' }),
    updatedAt: utcField,
  })
  .meta({ id: 'OrderGroupOutline' });

export const groupBody = groupOutlineBody
  .extend({ orders: z.array(orderBody).meta({ description: 'Its orders, by role and number.' }) })
  .meta({ id: 'OrderGroup' });

export type GroupOutline = z.output<typeof groupOutlineBody>;
export type GroupBody = z.output<typeof groupBody>;

export const groupPageBody = z
  .strictObject({ groups: z.array(groupOutlineBody), nextCursor: nextCursorField })
  .meta({ id: 'OrderGroupPage', description: 'Order groups without their orders, newest first.' });

export const groupListQuery = pageQuery.extend({
  status: choiceField([...GROUP_STATUSES, 'open'])
    .optional()
    .meta({ description: 'Only groups with this status. `open`: all groups that have not ended.' }),
  symbol: symbolField.optional(),
});

export const groupSearchQuery = groupListQuery.extend({
  accountId: accountIdField.optional(),
  groupId: groupIdField.optional(),
});

/** A group as it is stored. Times are RFC 3339. */
export interface StoredGroup {
  readonly request: GroupRequest;
  readonly progress: GroupProgress;
  /** The oldest reason for attention among its orders. */
  readonly attentionOfOrders: Reason | null;
  readonly unprotectedQuantity?: string | null;
  /** Absent unless the group was read to be shown. */
  readonly currentPrices?: GroupOutline['currentPrices'] | null;
  readonly nextStep: string | null;
  readonly cancelRequestedAt: string | null;
  readonly acceptedAt: string;
  readonly updatedAt: string;
}

export function groupOutline(group: StoredGroup): GroupOutline {
  const { accountId, groupId, symbol, side, quantity, ...parts } = group.request;
  const { status, filledQuantity, openQuantity, protectedQuantity, attention } = group.progress;
  const reason = attention[0] ?? group.attentionOfOrders;
  return {
    ...{ accountId, groupId, symbol, side, quantity, ...parts },
    ...{ status, filledQuantity, openQuantity, protectedQuantity },
    unprotectedQuantity: group.unprotectedQuantity ?? undefined,
    attention: reason && sentenceOf(reason),
    exitChanges: exitChangesOf(group.progress.state.changes),
    currentPrices: group.currentPrices ?? undefined,
    nextStep: group.nextStep ?? undefined,
    cancelRequestedAt: group.cancelRequestedAt ?? undefined,
    acceptedAt: group.acceptedAt,
    updatedAt: group.updatedAt,
  };
}

export function groupResource(group: StoredGroup, orders: readonly OrderBody[]): GroupBody {
  return { ...groupOutline(group), orders: [...orders] };
}

/** The type of the event on the timeline of a group's first order. */
export const GROUP_CHANGED = 'GROUP_CHANGED';

/** The detail of that event. It has sentences as its reasons. */
export type GroupChange = GroupProgress<string> & {
  readonly groupId: string;
  readonly revision: number;
  readonly cancelRequestedAt?: string;
};

/** The header of a NEW_ORDER with what the order has beside its command. A recovery and the adapter kit read it. */
export const ORIGIN_HEADER = 'tekil-origin';

const headerFields = Object.fromEntries(HEADER_FIELDS.map((field) => [field, orderRequestBody.shape[field]]));

export const orderOrigin = z.object({
  ...(headerFields as Pick<typeof orderRequestBody.shape, HeaderField>),
  group: z
    .object({
      role: z.enum(ROLES),
      request: z.object({ accountId: accountIdField, ...GROUP_FIELDS }),
      acceptedAt: z.iso.datetime(),
    })
    .exactOptional(),
  close: closeOrigin.exactOptional(),
  closeOut: z.literal(true).exactOptional(),
  commission: z
    .object({
      perUnit: z.string(),
      percent: z.string(),
      minimum: z.string(),
      multiplier: z.string(),
      currency: z.string(),
      decimals: z.int(),
    })
    .optional(),
});

export type OrderOriginHeader = z.output<typeof orderOrigin>;
