import { z } from 'zod';
import type { ExitsRequest } from '../domain/order-groups/group';
import { type ErrorCode } from './error-codes';
import { expectedField } from './expected-values';
import { amountField, groupIdField, reasonField } from './fields';
import {
  exitChangesBody,
  stopLossBody,
  stopLossField,
  takeProfitBody,
  takeProfitField,
} from './order-groups';

/** The change of a bracket's exits, and the exits of a position. */

const CHANGE_ID_MESSAGE = 'must be a string of 1 to 128 printable ASCII characters without spaces';

const changeIdField = z
  .string({ error: CHANGE_ID_MESSAGE })
  .regex(/^[\x21-\x7e]{1,128}$/, CHANGE_ID_MESSAGE)
  .meta({ examples: ['change-1'] });

const KEEPS_OR_REMOVES = {
  description: 'Adds the exit, or gives it these terms. Null removes it. Left out: it stays as it is.',
};

/** The body of `POST /v1/order-groups/{groupId}/exits`. */
export const exitChangeRequestBody = z
  .strictObject({
    changeId: changeIdField.meta({
      description:
        'Chosen by the client, and unique within the group. A retry has the same `changeId` and content.',
    }),
    stopLoss: stopLossField.nullable().exactOptional().meta(KEEPS_OR_REMOVES),
    takeProfit: takeProfitField.nullable().exactOptional().meta(KEEPS_OR_REMOVES),
  })
  .refine(({ stopLoss, takeProfit }) => stopLoss !== undefined || takeProfit !== undefined, {
    path: ['stopLoss'],
    error: 'or takeProfit is required; null removes an exit',
  })
  .meta({ id: 'ExitChangeRequest' });

export const operatorExitChangeBody = exitChangeRequestBody
  .safeExtend({ expected: expectedField('exits'), reason: reasonField })
  .meta({ id: 'OperatorExitChangeRequest' });

export const exitChangeBody = z
  .strictObject({
    groupId: groupIdField,
    changeId: changeIdField,
    stopLoss: stopLossBody.nullable().optional(),
    takeProfit: takeProfitBody.nullable().optional(),
  })
  .meta({
    id: 'ExitChange',
    description:
      "The change as it was requested. The group's `exitChanges` says whether the venue has carried it out.",
  });

/** The types of the events on the timeline of a group's first order. */
export const EXITS_CHANGED = 'EXITS_CHANGED';
export const EXITS_REFUSED = 'EXITS_REFUSED';

export interface ChangeRefusal {
  readonly code: ErrorCode;
  readonly detail: string;
  /** Further members of the answer. */
  readonly facts?: Record<string, unknown>;
}

/** The detail of these events, beside their sender. */
export interface DecidedChange extends ExitsRequest {
  readonly groupId: string;
  /** That of the GROUP_CHANGED which has the change. Absent if it was refused. */
  readonly revision?: number;
  readonly refusal?: ChangeRefusal;
}

/** Maximum number of groups that a position lists. */
export const MAX_LISTED_EXITS = 100;

const workingQuantity = amountField.meta({
  description:
    'The unfilled quantity that the venue has confirmed. 0 while the exit is on its way, or has failed.',
});

const positionExitsBody = z
  .strictObject({
    groupId: groupIdField,
    openQuantity: amountField.meta({ description: 'What the exits of the group have to close.' }),
    stopLoss: stopLossBody.extend({ workingQuantity }).optional(),
    takeProfit: takeProfitBody.extend({ workingQuantity }).optional(),
    exitChanges: exitChangesBody.optional(),
  })
  .meta({
    id: 'PositionExits',
    description:
      'The exits of one group, with the prices that the venue has confirmed, or else those that it will get.',
  });

export const POSITION_EXIT_FIELDS = {
  exits: z
    .array(positionExitsBody)
    .optional()
    .meta({
      description: `The oldest ${MAX_LISTED_EXITS} brackets of the position. Left out if there is none, and for a past time.`,
    }),
  hasMoreExits: z.boolean().optional().meta({ description: 'List the order groups for the others.' }),
};

export type PositionExits = z.output<z.ZodObject<typeof POSITION_EXIT_FIELDS>>;
