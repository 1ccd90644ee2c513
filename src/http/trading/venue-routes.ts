import { z } from 'zod';
import { venueBody, venueChangeBody, venueField, venuesBody } from '../../contracts/venues';
import { changeVenue, findVenueTerms, listVenues } from '../../db/venues/venues';
import { onlyRestricts } from '../../domain/retries';
import { operatorOf } from '../authentication';
import { setNotes } from '../notes';
import { operation } from '../operation';

const EXAMPLE_CHANGE = { state: 'HALTED', reason: 'maintenance at the venue' };

const EXAMPLE_VENUE = {
  name: 'main',
  state: EXAMPLE_CHANGE.state,
  stateReason: EXAMPLE_CHANGE.reason,
  note: null,
  stopOrders: true,
  health: 'up',
  openOrders: 12,
  sources: ['FIX'],
};

export const VENUE_OPERATIONS = {
  listVenues: operation({
    route: 'GET /v1/operator/venues',
    permission: 'observe',
    summary: 'List the venues with their state, health and open orders',
    answer: { description: 'All venues', schema: venuesBody, example: { venues: [EXAMPLE_VENUE] } },
    handle: async ({ pool }) => ({ venues: await listVenues(pool) }),
  }),
  changeVenue: operation({
    route: 'PATCH /v1/operator/venues/{venue}',
    retry: 'key',
    restricts: ({ pool }, { params, body }) =>
      onlyRestricts(body, async () => (await findVenueTerms(pool, params.venue))?.state),
    permission: 'operate',
    summary: 'Halt, restrict or resume a venue',
    description:
      'Every order that is accepted after the answer has been routed accordingly. Open orders stay open and can be cancelled.',
    params: z.object({ venue: venueField }),
    body: { schema: venueChangeBody, example: EXAMPLE_CHANGE },
    answer: { description: 'The venue', schema: venueBody, example: EXAMPLE_VENUE },
    errors: ['CHANGED_MEANWHILE'],
    async handle({ pool }, { params, body, response, once }) {
      const { notes, ...venue } = await changeVenue(pool, params.venue, body, operatorOf(response), once);
      setNotes(response, notes);
      return venue;
    },
  }),
};
