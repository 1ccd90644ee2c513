import { z } from 'zod';
import { SIDES } from '../domain/order';
import {
  accountIdField,
  choiceField,
  clientOrderIdField,
  symbolField,
  timestampField,
  utcField,
} from './fields';
import { venueField } from './venues';

/** The bodies of `/v1/cancel-all` and `/v1/operator/mass-cancels`. */

export const massCancelRequestBody = z
  .strictObject({
    cancelId: clientOrderIdField.meta({
      description: 'Your id of this request. A retry with the same id cancels no further order.',
    }),
    symbol: symbolField.exactOptional().meta({ description: 'Left out: all symbols.' }),
    side: choiceField(SIDES).exactOptional().meta({ description: 'Left out: both sides.' }),
  })
  .meta({ id: 'MassCancelRequest' });

export const massCancelBody = z
  .strictObject({
    cancelId: z.string().exactOptional().meta({ description: "Absent in an operator's request." }),
    accountId: accountIdField.exactOptional(),
    symbol: symbolField.exactOptional(),
    side: z.enum(SIDES).exactOptional(),
    venue: venueField.exactOptional(),
    keepReducing: z.boolean().exactOptional(),
    acceptedBefore: timestampField.exactOptional().meta({ description: 'Later orders are not cancelled.' }),
    requested: z.int().meta({ description: 'Orders whose cancel was requested.' }),
    confirmed: z.int().meta({ description: 'Those that are `CANCELLED`.' }),
    stillOpen: z.int().meta({ description: 'Those that are still open. The rest has ended otherwise.' }),
    requestedAt: utcField,
    endedAt: utcField.exactOptional().meta({ description: 'From then on, it requests no further cancel.' }),
  })
  .meta({ id: 'MassCancel', description: 'A request to cancel many orders, and its progress.' });

export type MassCancelBody = z.output<typeof massCancelBody>;

export const massCancelListBody = z
  .strictObject({ massCancels: z.array(massCancelBody) })
  .meta({ id: 'MassCancels' });
