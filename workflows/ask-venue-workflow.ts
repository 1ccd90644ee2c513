import type { VenueCommand } from '../src/contracts/venue-command';
import { venueOf, type Routed } from '../src/domain/venue';
import type { Publication } from '../src/domain/venue-command';
import { localFirst } from './local-first';

/** Publishes a status request. Only processes of releases up to 0.9.0 start it; later ones store the request in PostgreSQL. */
export async function askVenueWorkflow(command: Routed<VenueCommand>): Promise<Publication> {
  return localFirst('sendToVenue', command, `ask about the order at venue ${venueOf(command)}`);
}
