import { z } from 'zod';
import { SIDES, TIMES_IN_FORCE } from '../domain/order';
import { VENUE_COMMANDS, VENUE_ORDER_TYPES, venueOrderType } from '../domain/venue-command';
import {
  accountIdField,
  attemptField,
  clientOrderIdField,
  decimalField,
  quantityField,
  symbolField,
  timestampField,
} from './fields';

/**
 * A message of the topic `venue-commands`. Its key is the order's workflow id. A command may be delivered more than
 * once: venue adapters act on each (accountId, clientOrderId, command, attempt) once. See docs/venue-commands.md.
 */
export const venueCommand = z
  .strictObject({
    command: z.enum(VENUE_COMMANDS),
    /** Starts at 1 for each command of an order. A higher number is a new command, the same one a duplicate. */
    attempt: attemptField,
    /** The venue adapter must not act on the command after this time. */
    sendBy: timestampField,
    accountId: accountIdField,
    clientOrderId: clientOrderIdField,
    symbol: symbolField,
    side: z.enum(SIDES),
    /** The total quantity. A REPLACE has the new one, and also the new prices. */
    quantity: quantityField,
    /** `stop` and `stop_limit` only come for instruments that allow them. */
    type: z.enum(VENUE_ORDER_TYPES),
    limitPrice: decimalField.optional(),
    /** Present only if `type` is `stop` or `stop_limit`. */
    stopPrice: decimalField.optional(),
    timeInForce: z.enum(TIMES_IN_FORCE),
    expireAt: timestampField.optional(),
  })
  .refine(({ type, stopPrice }) => type.startsWith('stop') === (stopPrice !== undefined), {
    path: ['stopPrice'],
    error: 'is required for a stop order, and not allowed for any other',
  })
  .meta({ id: 'VenueCommand' });

export type VenueCommand = z.output<typeof venueCommand>;

/** Keeps only the fields of the contract. A request has more, and adapters skip a command with an unknown field. */
export function messageOf(command: VenueCommand): VenueCommand {
  const fields = Object.entries(command).filter(([name]) => name in venueCommand.shape);
  return { ...(Object.fromEntries(fields) as VenueCommand), type: venueOrderType(command) };
}
