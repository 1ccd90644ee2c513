import type { OrderStatus } from '../order';
import type { ResumableOrder } from '../resumed-order';
import type { Publication } from '../venue-command';

/**
 * What a run can tell a reader about its order's way to the venue. It decides nothing. The ledger can't tell: it forgets how an
 * attempt was closed, and a resumed one counts every order as sent.
 */
export type Dispatch = 'unsent' | 'unknown' | 'sent';

interface Progress {
  readonly status: OrderStatus;
  readonly cumulativeQuantity: string;
}

/** @param publication is undefined if Kafka certainly didn't get this attempt */
export function afterPublication(before: Dispatch, publication: Publication | undefined): Dispatch {
  if (before === 'sent' || publication === 'PUBLISHED') return 'sent';
  return publication === 'ACK_LOST' ? 'unknown' : before;
}

/** A reset run finds its order in a later status, and is told `PUBLISHED` only so that it sends nothing. */
export function afterAcceptance(status: OrderStatus, publication: Publication | undefined): Dispatch {
  return status === 'PENDING_NEW' ? afterPublication('unsent', publication) : 'unknown';
}

/** An end without fills proves nothing: Tekil, an operator or the adapter can end an order that the venue never had. */
export function afterProgress(before: Dispatch, { status, cumulativeQuantity }: Progress): Dispatch {
  return status === 'NEW' || cumulativeQuantity !== '0' ? 'sent' : before;
}

export function storedDispatch(order: ResumableOrder): Dispatch {
  const { publication, hasVenueOrderId } = order;
  if (hasVenueOrderId === true || publication?.publishedAt !== undefined) return 'sent';
  return afterProgress(publication?.isUnsent === true ? 'unsent' : 'unknown', order);
}
