import { z } from 'zod';
import { currencyField } from '../../contracts/fields';
import { TIMES_IN_FORCE } from '../../domain/order';
import { VENUE_ORDER_TYPES } from '../../domain/venue-command';
import { extraFields } from '../../fix/fix-message';
import { lineSettings } from '../../fix/session-settings';

/** What a venue's FIX line expects, and how it differs from others. docs/fix-reference.md explains each setting. */

export const dialectSettings = {
  ...lineSettings,
  /** `restart`: both sides begin at 1 with each logon, so the venue repeats nothing that was missed. */
  numbers: z.enum(['keep', 'restart']).default('keep'),
  /** `cancels`: the venue cancels all orders when the line is lost, perhaps without a report. */
  onDisconnect: z.enum(['keeps', 'cancels']).default('keeps'),
  /** The ids that the venue accepts for orders. */
  orderIds: z
    .strictObject({
      length: z.number().int().min(12).max(40).default(20),
      alphabet: z.string().min(10).default('0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ'),
    })
    .prefault({}),
  /** The tag in which reports name our order id. */
  orderIdTag: z.enum(['11', '41']).default('11'),
  orderTypes: z
    .partialRecord(z.enum(VENUE_ORDER_TYPES), z.string())
    .default({ market: '1', limit: '2', stop: '3', stop_limit: '4' }),
  timesInForce: z
    .partialRecord(z.enum(TIMES_IN_FORCE), z.string())
    .default({ day: '0', gtc: '1', ioc: '3', fok: '4', gtd: '6' }),
  /** `derived`: reports of trades have no unique ExecID (17), so the id is made from the order and its filled quantity. */
  tradeIds: z.enum(['17', 'derived']).default('17'),
  /** `derived`: they have no LastPx (31), so the price follows from the average price. */
  tradePrices: z.enum(['31', 'derived']).default('31'),
  /** False ignores Commission (12) and MiscFees (136), for a venue whose fees reach Tekil in another way. */
  fees: z.boolean().default(true),
  /** The currency of fees that name none. Default: Currency (15). */
  feeCurrency: currencyField.optional(),
  /** False if the venue has no OrderStatusRequest (H). Then the journal answers questions about orders. */
  statusRequests: z.boolean().default(true),
  /** True if the venue still knows orders that have ended. Only then does "unknown order" prove anything. */
  remembersOrders: z.boolean().default(false),
  /** True if the venue refuses a ClOrdID that it has seen, also after that order has ended and in a later session. */
  refusesRepeatedIds: z.boolean().default(false),
  /** Parts of the text with which the venue says that it doesn't know an order. */
  unknownOrderTexts: z.array(z.string().min(1)).default([]),
  maxMessagesPerSecond: z.number().int().min(1).default(50),
  /** Additional fields of the logon, and of each message by its type. */
  fields: z
    .strictObject({ A: extraFields, D: extraFields, F: extraFields, G: extraFields, H: extraFields })
    .prefault({}),
};

export const dialect = z.strictObject(dialectSettings);

export type Dialect = Readonly<z.output<typeof dialect>>;
