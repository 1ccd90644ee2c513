import { z } from 'zod';
import { REPORTED_STATUSES } from '../domain/execution';
import {
  accountIdField,
  attemptField,
  choiceField,
  clientOrderIdField,
  decimalField,
  foreignIdField,
} from './fields';
import { venueCommand } from './venue-command';

/** The messages with which open orders are compared with their venue. See docs/order-checks.md. */

/** A message of the topic `venue-commands`. It is never stored or repeated, so it is no `VenueCommand`. */
export const checkCommand = z
  .strictObject({ ...venueCommand.shape, command: z.literal('CHECK') })
  .meta({ id: 'CheckCommand' });

export type CheckCommand = z.output<typeof checkCommand>;

/** A message of the topic `executions`. It is compared with the books, and never booked. */
export const checkAnswer = z
  .strictObject({
    source: foreignIdField,
    type: z.literal('CHECKED'),
    accountId: accountIdField,
    clientOrderId: clientOrderIdField,
    /** The `attempt` of the check. */
    attempt: attemptField,
    orderStatus: choiceField([...REPORTED_STATUSES, 'UNKNOWN']),
    /** The filled total. */
    cumulativeQuantity: decimalField.optional(),
    /** True if the total is from the adapter's own records, because the venue can't be asked or states none. */
    fromRecords: z.boolean({ error: 'must be true or false' }).optional(),
  })
  .meta({ id: 'CheckAnswer' });

export type CheckAnswer = z.output<typeof checkAnswer>;
