import { z } from 'zod';
import {
  accountIdField,
  choiceField,
  clientOrderIdField,
  cursorField,
  foreignIdField,
  limitField,
  nextCursorField,
  reasonField,
  utcField,
} from './fields';

/** The bodies and queries of `/v1/operator`: executions that were set aside, and decisions about them. */

/** Why an execution wasn't applied. `parked`: its order doesn't exist yet. The others are quarantined. */
export const SET_ASIDE_REASONS = ['malformed', 'conflict', 'wrong_order', 'parked'] as const;

export type SetAsideReason = (typeof SET_ASIDE_REASONS)[number];

export const OPERATOR_DECISIONS = ['replay', 'adopt', 'discard'] as const;

export type OperatorDecision = (typeof OPERATOR_DECISIONS)[number];

const DECISION_OUTCOMES = ['applied', 'duplicate', 'outside_window', 'parked', 'discarded'] as const;

const reportedText = z
  .string()
  .nullable()
  .meta({ description: 'As reported by the venue. Null if it could not be read.' });

const decisionBody = z
  .strictObject({
    decision: z.enum(OPERATOR_DECISIONS),
    reason: z.string(),
    decidedBy: z.string(),
    outcome: z.enum(DECISION_OUTCOMES).meta({ description: 'The effect of the decision.' }),
    accountId: z.string().nullable().meta({
      description: 'With `clientOrderId`: the order of the execution. Null if it was discarded.',
    }),
    clientOrderId: z.string().nullable(),
    decidedAt: utcField,
  })
  .meta({ id: 'Decision', description: 'The final decision about an execution.' });

export type DecisionBody = z.output<typeof decisionBody>;

export const setAsideBody = z
  .strictObject({
    id: z.string().meta({
      description: 'Starts with `q` if the execution is quarantined and with `p` if it is parked.',
      examples: ['q12'],
    }),
    reason: z.enum(SET_ASIDE_REASONS),
    detail: z.string().meta({ description: 'What is wrong with the execution. For people, not programs.' }),
    source: reportedText,
    type: reportedText,
    executionId: reportedText,
    accountId: reportedText,
    clientOrderId: reportedText,
    timesSeen: z.int().positive(),
    setAsideAt: utcField,
    decision: decisionBody.nullable().meta({ description: 'Null if no decision has been made.' }),
  })
  .meta({ id: 'SetAsideExecution' });

export type SetAsideBody = z.output<typeof setAsideBody>;

export const setAsidePageBody = z
  .strictObject({ executions: z.array(setAsideBody), nextCursor: nextCursorField })
  .meta({ id: 'SetAsideExecutionPage', description: 'Executions that were set aside, newest first.' });

export const setAsideContentBody = setAsideBody
  .extend({
    payload: z.string().meta({
      description: 'The message as received. If it is not valid text: `base64:` and its bytes in base64.',
    }),
    contentHash: z.string().meta({ description: 'SHA-256, hexadecimal.' }),
    firstContentHash: z.string().nullable().meta({
      description: 'Conflicts only: the hash of the execution that was processed first, as `sha256:…`.',
    }),
    firstContent: z.record(z.string(), z.unknown()).nullable().meta({
      description: 'Conflicts only: the execution that was processed first, as far as it is known.',
    }),
    message: z
      .strictObject({ topic: z.string(), partition: z.int(), offset: z.string() })
      .nullable()
      .meta({ description: 'Malformed executions only: the position of the Kafka message.' }),
  })
  .meta({ id: 'SetAsideExecutionContent' });

export type SetAsideContentBody = z.output<typeof setAsideContentBody>;

/** The answer to a decision. */
export const decidedBody = z
  .strictObject({
    id: z.string(),
    decision: decisionBody,
    repeated: z.boolean().meta({
      description:
        'True if the same decision was made before. Nothing was changed, and `decision` is the first one.',
    }),
  })
  .meta({ id: 'Decided' });

export const decisionRequestBody = z.strictObject({ reason: reasonField }).meta({ id: 'DecisionRequest' });

export const adoptRequestBody = z
  .strictObject({
    reason: reasonField,
    order: z
      .strictObject({ accountId: accountIdField, clientOrderId: clientOrderIdField })
      .optional()
      .meta({ description: 'The order to apply the execution to, if it is not the one named by the venue.' }),
  })
  .meta({ id: 'AdoptRequest' });

/** The query of `GET /v1/operator/executions`. */
export const setAsideListQuery = z.strictObject({
  reason: choiceField(SET_ASIDE_REASONS)
    .optional()
    .meta({ description: 'Only executions set aside for this reason.' }),
  accountId: accountIdField.optional(),
  clientOrderId: clientOrderIdField.optional(),
  source: foreignIdField.optional(),
  executionId: foreignIdField.optional(),
  decided: choiceField(['true', 'false'])
    .default('false')
    .transform((text) => text === 'true')
    .meta({ description: 'If `true`, the list includes executions about which a decision was made.' }),
  cursor: cursorField,
  limit: limitField,
});
