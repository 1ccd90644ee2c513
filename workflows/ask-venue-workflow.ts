import type { VenueCommand } from '../src/contracts/venue-command';
import { venueOf, type Routed } from '../src/domain/venue';
import type { Publication } from '../src/domain/venue-command';
import { localFirst } from './local-first';

/**
 * Asks the venue for everything that it knows about an order, because an operator wants it. The answers arrive as
 * executions, also if the order has ended.
 */
export async function askVenueWorkflow(command: Routed<VenueCommand>): Promise<Publication> {
  return localFirst('sendToVenue', command, `ask about the order at venue ${venueOf(command)}`);
}
