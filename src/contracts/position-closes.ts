import { z } from 'zod';
import { CLOSE_STATUSES } from '../domain/closes/close';
import { SIDES } from '../domain/order';
import { accountIdField, amountField, quantityField, reasonField, symbolField } from './fields';
import { orderBody } from './order-api';
import { venueField } from './venues';

/** The bodies of `/v1/positions/{symbol}/close`. */

const CLOSE_FIELDS = {
  closeId: accountIdField.meta({
    description:
      'Your id of this request. A retry with the same id shows the progress, and closes nothing more.',
    examples: ['close-1'],
  }),
  quantity: quantityField.exactOptional().meta({ description: 'Left out: all that is held.' }),
  venue: venueField.exactOptional().meta({ description: 'Left out: all venues.' }),
  cancelOrders: z.boolean({ error: 'must be true or false' }).exactOptional().meta({
    description: 'True: cancels the orders that are in the way, for good. The exits of brackets never are.',
  }),
};

export const closeRequestBody = z.strictObject(CLOSE_FIELDS).meta({ id: 'PositionCloseRequest' });

export const operatorCloseBody = z
  .strictObject({ ...CLOSE_FIELDS, reason: reasonField })
  .meta({ id: 'OperatorPositionCloseRequest' });

export const closeBody = z
  .strictObject({
    closeId: z.string(),
    symbol: symbolField,
    side: z.enum(SIDES).meta({ description: 'The side of its orders.' }),
    status: z.enum(CLOSE_STATUSES).meta({
      description:
        '`DONE`: `quantity` is closed, by whichever order. `INCOMPLETE`: some of it stays. Both are final.',
    }),
    quantity: amountField,
    filledQuantity: amountField.meta({ description: 'What its own orders have filled.' }),
    orders: z.array(orderBody),
    cancelled: z.array(z.string()).meta({ description: 'The orders that `cancelOrders` cancels.' }),
    reason: z.string().exactOptional().meta({ description: 'Why it sends no further order. For people.' }),
  })
  .meta({ id: 'PositionClose', description: 'A request to close a position, and its progress.' });

export type CloseBody = z.output<typeof closeBody>;

/** A `CloseLink` in the header of a new order. */
export const closeOrigin = z.object({
  request: z.object({ accountId: accountIdField, symbol: symbolField, ...CLOSE_FIELDS }),
  acceptedAt: z.iso.datetime(),
  side: z.enum(SIDES),
  holdings: z.array(z.object({ venue: z.string(), quantity: z.string(), stays: z.string() })).readonly(),
  cancelled: z.array(z.string()).readonly(),
});
