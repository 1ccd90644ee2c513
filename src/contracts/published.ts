import { z } from 'zod';
import { auditEntry } from './audit-log';
import { streamedEvent } from './event-stream';

/** What Tekil reads back from its own topics after a restore. Earlier and later versions may have written it. */

/** A message of `order-events`. */
export const publishedEvent = z.object({
  ...streamedEvent.pick({ number: true, accountId: true, clientOrderId: true, sequence: true }).shape,
  type: z.string(),
  detail: z.record(z.string(), z.unknown()),
  recordedAt: z.iso.datetime(),
});

export type PublishedEvent = z.output<typeof publishedEvent>;

/** A message of `operator-actions`. Those of version 0.3.0 and earlier have only the required members. */
export const publishedAction = auditEntry
  .partial({ id: true, before: true, after: true, sameAccount: true, input: true })
  .extend({
    at: z.iso.datetime(),
    /** Set if a recovery has written the entry: the lost action that it repeats. Also set for the receipt of an idempotency key. */
    repeats: z.string().nullish(),
    /** An entry that is too large for one message is sent as parts of its JSON text. */
    part: z.object({ index: z.int().min(0), text: z.string() }).optional(),
  });

export type PublishedAction = z.output<typeof publishedAction>;
