import { z } from 'zod';
import { MOVEMENT_KINDS } from '../domain/money';
import type { Movement } from '../domain/movement';
import {
  accountIdField,
  choiceField,
  currencyField,
  decimalField,
  foreignIdField,
  symbolField,
  timestampField,
  venueSourceField,
} from './fields';
import type { MalformedMessage } from './malformed-message';

const MAX_REVISION = 1_000_000_000;
const REVISION_MESSAGE = `must be a whole number from 1 to ${MAX_REVISION}`;

/** A message of the topic `movements`. Its key is the account. See docs/executions.md. */
export const movementEvent = z
  .strictObject({
    source: venueSourceField,
    accountId: accountIdField,
    kind: choiceField(MOVEMENT_KINDS),
    movementId: foreignIdField,
    revision: z.int({ error: REVISION_MESSAGE }).min(1, REVISION_MESSAGE).max(MAX_REVISION, REVISION_MESSAGE),
    currency: currencyField,
    amount: decimalField,
    executionId: foreignIdField.optional(),
    symbol: symbolField.optional(),
    occurredAt: timestampField,
  })
  .meta({ id: 'MovementEvent' });

/** The content of some messages of a topic of movements. */
export interface ReadMovements {
  readonly valid: readonly { readonly movement: Movement; readonly origin: MalformedMessage['origin'] }[];
  readonly malformed: readonly MalformedMessage[];
}

/** A Kafka header: `true` if the venue has stated `occurredAt`, and `false` if it is the time of the report. */
export const DATED_HEADER = 'dated';
