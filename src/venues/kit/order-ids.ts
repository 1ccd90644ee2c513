import type { VenueCommand } from '../../contracts/venue-command';
import { commandId } from '../../domain/content-hash';
import type { IdFormat } from '../../domain/venue-ids';

export { commandId };
export { DEFAULT_ID_FORMAT, type IdFormat } from '../../domain/venue-ids';

/** The id of an order at the venue is that of its `NEW_ORDER`. */
export function orderId(
  { accountId, clientOrderId }: Pick<VenueCommand, 'accountId' | 'clientOrderId'>,
  format: IdFormat,
): string {
  return commandId({ accountId, clientOrderId, command: 'NEW_ORDER', attempt: 1 }, format);
}
