import { z } from 'zod';
import {
  answeredCommand,
  EXECUTION_TYPES,
  REPORTED_STATUSES,
  type Execution,
  type ExecutionType,
} from '../domain/execution';
import {
  accountIdField,
  attemptField,
  choiceField,
  clientOrderIdField,
  decimalField,
  foreignIdField,
  noteField,
  quantityField,
  symbolField,
  timestampField,
  venueSourceField,
} from './fields';

/** Accepted spellings of the side. `1` and `2` are the values of FIX tag 54. */
const SIDE_ALIASES: ReadonlyMap<string, 'buy' | 'sell'> = new Map([
  ['1', 'buy'],
  ['2', 'sell'],
  ['buy', 'buy'],
  ['sell', 'sell'],
  ['BUY', 'buy'],
  ['SELL', 'sell'],
]);

const sideField = z
  .string({ error: 'must be "buy" or "sell" (also "BUY", "SELL", "1", "2")' })
  .transform((text, context) => {
    const side = SIDE_ALIASES.get(text);
    if (side !== undefined) return side;
    context.addIssue({ code: 'custom', message: 'must be "buy" or "sell" (also "BUY", "SELL", "1", "2")' });
    return z.NEVER;
  })
  .meta({ type: 'string', enum: [...SIDE_ALIASES.keys()] });

/** Fields that depend on the type: required for the listed types unless they are optional, forbidden for all others. */
export const TYPE_DEPENDENT_FIELDS: readonly {
  readonly field: 'quantity' | 'price' | 'refExecutionId' | 'attempt' | 'orderStatus' | 'cumulativeQuantity';
  readonly types: readonly ExecutionType[];
  readonly isOptional?: boolean;
}[] = [
  { field: 'quantity', types: ['FILL', 'CORRECT'] },
  { field: 'price', types: ['FILL', 'CORRECT'] },
  { field: 'refExecutionId', types: ['BUST', 'CORRECT'] },
  { field: 'attempt', types: EXECUTION_TYPES.filter((type) => answeredCommand(type) !== undefined) },
  { field: 'orderStatus', types: ['STATUS'] },
  { field: 'cumulativeQuantity', types: ['CANCELLED', 'EXPIRED'], isOptional: true },
];

/** A message of the topic `executions`. Its key is the order's workflow id. See docs/executions.md. */
export const executionEvent = z
  .strictObject({
    source: venueSourceField,
    type: z.enum(EXECUTION_TYPES),
    executionId: foreignIdField,
    refExecutionId: foreignIdField.optional(),
    accountId: accountIdField,
    clientOrderId: clientOrderIdField,
    symbol: symbolField,
    side: sideField,
    quantity: quantityField.optional(),
    price: decimalField.optional(),
    executedAt: timestampField,
    venueOrderId: foreignIdField.optional(),
    reason: noteField.optional(),
    attempt: attemptField.optional(),
    orderStatus: choiceField(REPORTED_STATUSES).optional(),
    cumulativeQuantity: decimalField
      .refine((text) => !text.startsWith('-'), { error: 'must not be negative' })
      .optional(),
  })
  .superRefine((event, context) => {
    for (const { field, types, isOptional = false } of TYPE_DEPENDENT_FIELDS) {
      const isPossible = types.includes(event.type);
      const isPresent = event[field] !== undefined;
      if (isPossible === isPresent || (isPossible && isOptional)) continue;
      const rule = isPossible ? 'is required' : 'must be left out';
      context.addIssue({ code: 'custom', path: [field], message: `${rule} for type ${event.type}` });
    }
  })
  .meta({ id: 'ExecutionEvent' });

export type ExecutionEvent = z.input<typeof executionEvent>;

/**
 * Converts a parsed event to an execution. Zod's type allows optional fields that are present but `undefined`. JSON has
 * no such fields, so the cast is safe.
 */
export function executionOf(event: z.output<typeof executionEvent>): Execution {
  return event as Execution;
}
