import type { BooksState } from '../../contracts/system-state';
import { pollUntil } from '../../platform/repeat';
import type { Once } from '../once';

/**
 * How transfers and charges are answered. The caller learns a decision only when order-worker has published its audit entry, so a
 * recovery can restore everything that was answered.
 */

const POLL_INTERVAL_MS = 200;

export interface BookingOptions {
  /** Gets the warnings for the operator. */
  readonly onNotes?: (notes: readonly string[]) => void;
  readonly once?: Once;
}

const UNBOOKED = {
  repeated: 'its id is used already',
  refused: 'the money is not available',
  closed: 'the receiving account is closed',
  unvalued: "the account's margin can't be calculated",
  unknown: 'the database is not checked yet',
  incomplete: 'the database is not recovered yet',
};

/** A dry run has no other answer that could say so. */
export function noteDryRun({ isDryRun }: Once, step: keyof typeof UNBOOKED): string[] {
  return isDryRun ? [`this would not be booked: ${UNBOOKED[step]}`] : [];
}

export type NoDecision =
  /** The id was already used for a request that differs in these fields. If that was refused, no money has moved. */
  | { readonly kind: 'reused'; readonly fields: readonly string[]; readonly wasRefused?: true }
  /** It is decided, but Kafka doesn't have the decision yet. */
  | { readonly kind: 'pending' }
  /** Nothing was done, because the database may be a backup that lacks this request or others. */
  | { readonly kind: 'held'; readonly books: Exclude<BooksState, 'complete'> };

export interface StoredDecision<Body> {
  readonly body: Body;
  readonly isPublished: boolean;
}

/** Only a transfer can be refused for good. It then has the amount that was available. */
type Refusable<Body> = StoredDecision<Body> & { readonly refusedAvailable?: string | null };

/** Waits up to `waitMs` for the decision about the id of a request, and checks that it is about the same `content`. */
export async function awaitDecision<Request, Stored extends Refusable<Request>>(
  request: Request,
  content: readonly (keyof Request & string)[],
  find: () => Promise<Stored | undefined>,
  waitMs: number,
): Promise<NoDecision | { readonly kind: 'published'; readonly stored: Stored }> {
  const findPublished = async (): Promise<Stored | undefined> => {
    const found = await find();
    return found?.isPublished === true ? found : undefined;
  };
  const stored = await pollUntil(findPublished, { timeoutMs: waitMs, intervalMs: POLL_INTERVAL_MS });
  if (stored === undefined) return { kind: 'pending' };
  const fields = content.filter((field) => stored.body[field] !== request[field]);
  if (fields.length === 0) return { kind: 'published', stored };
  return { kind: 'reused', fields, ...(typeof stored.refusedAvailable === 'string' && { wasRefused: true }) };
}
