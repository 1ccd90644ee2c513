import { z } from 'zod';
import { TRADING_STATES } from '../domain/trading-rules';
import { ROUTING_REASONS, VENUE_NAME } from '../domain/venue';
import { expectedField } from './expected-values';
import {
  allowCloseOutField,
  amountField,
  choiceField,
  internalNoteField,
  reasonField,
  utcField,
} from './fields';

const NAME_MESSAGE =
  'must be 1 to 32 lower-case letters, digits or hyphens, starting with a letter, such as "main"';

export const venueField = z
  .string({ error: NAME_MESSAGE })
  .regex(VENUE_NAME, NAME_MESSAGE)
  .meta({ examples: ['main'] });

const LIST_MESSAGE = 'must be a list of one or more different venues';

export const venueListField = z
  .array(venueField, { error: LIST_MESSAGE })
  .min(1, LIST_MESSAGE)
  .refine((names) => new Set(names).size === names.length, { error: LIST_MESSAGE });

export const routedByField = z.enum(ROUTING_REASONS);

/** The Kafka header of a command that says why its order is at this venue. A recovery reads it; adapters ignore it. */
export const ROUTED_BY_HEADER = 'tekil-routed-by';

const venueChecksBody = z
  .strictObject({
    perMinute: z.int(),
    oldestCheckAt: utcField.nullable().meta({
      description:
        'The oldest confirmation of an open order, or the acceptance of one without any. Null if none is due.',
    }),
    fromRecords: z.boolean().meta({
      description:
        "True if the venue can't be asked or states no total, so that no answer confirms an order.",
    }),
  })
  .meta({
    id: 'VenueChecks',
    description:
      'The checks of open orders. Absent if `VENUE_CHECKS` gives the venue 0, or no order-worker runs.',
  });

export type VenueChecks = z.output<typeof venueChecksBody>;

export const orderCheckBody = z
  .strictObject({
    confirmedAt: utcField.nullable().meta({ description: 'When the venue last agreed with the books.' }),
  })
  .meta({
    id: 'OrderCheck',
    description: 'Absent unless the order is open, and its venue is checked.',
  });

export type OrderCheck = z.output<typeof orderCheckBody>;

export const venueBody = z
  .strictObject({
    name: venueField,
    state: z.enum(TRADING_STATES).meta({
      description: '`REDUCE_ONLY`: only orders that reduce what is held there. `HALTED`: no new orders.',
    }),
    stateReason: z.string().nullable().meta({ description: 'Why the state was set. Clients see it.' }),
    note: internalNoteField.nullable(),
    stopOrders: z.boolean().meta({ description: 'True if it gets the stop orders that instruments allow.' }),
    health: z.enum(['up', 'down', 'unknown']).meta({
      description: '`unknown`: it was not checked within the last minute, and counts as up.',
    }),
    openOrders: z.int(),
    sources: z
      .array(z.string())
      .meta({ description: 'The sources that belong to it. Recorded if there are several venues.' }),
    checks: venueChecksBody.exactOptional(),
  })
  .meta({ id: 'Venue' });

export type Venue = z.output<typeof venueBody>;

export const venuesBody = z.strictObject({ venues: z.array(venueBody) }).meta({ id: 'Venues' });

export const venueChangeBody = z
  .strictObject({
    state: choiceField(TRADING_STATES).exactOptional(),
    stopOrders: z.boolean({ error: 'must be true or false' }).exactOptional(),
    allowCloseOut: allowCloseOutField,
    expected: expectedField('venue'),
    reason: reasonField,
    note: internalNoteField.exactOptional(),
  })
  .refine(({ state, stopOrders }) => (state ?? stopOrders) !== undefined, {
    path: ['state'],
    error: 'or stopOrders is required',
  })
  .meta({ id: 'VenueChange', description: 'Members that are left out stay as they are.' });

export type VenueChange = z.output<typeof venueChangeBody>;

export const venueQuantity = z.strictObject({ venue: venueField, quantity: amountField });

export type VenueQuantity = z.output<typeof venueQuantity>;

export const venueQuantitiesBody = z
  .strictObject({ venues: z.array(venueQuantity) })
  .meta({ id: 'VenueQuantities', description: 'The quantities add up to that of the position.' });
