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

export const massCancelIdField = z.string().regex(/^[1-9]\d{0,17}$/, 'must be the number of a cancel-all');

export const massCancelBody = z
  .strictObject({
    massCancelId: massCancelIdField.exactOptional().meta({ description: "Absent in a client's request." }),
    cancelId: z.string().exactOptional().meta({ description: "Absent in an operator's request." }),
    accountId: accountIdField.exactOptional(),
    symbol: symbolField.exactOptional(),
    side: z.enum(SIDES).exactOptional(),
    venue: venueField.exactOptional(),
    keepReducing: z.boolean().exactOptional(),
    untilResumed: z.boolean().exactOptional(),
    acceptedBefore: timestampField.exactOptional().meta({ description: 'Later orders are not cancelled.' }),
    requested: z.int().meta({ description: 'Orders whose cancel was requested.' }),
    confirmed: z.int().meta({
      description: 'Those that are `CANCELLED`, unless an operator has ended them without the venue.',
    }),
    stillOpen: z.int().meta({ description: 'Those that are still open. The rest has ended otherwise.' }),
    requestedAt: utcField,
    endedAt: utcField.exactOptional().meta({ description: 'From then on, it requests no further cancel.' }),
    withdrawnBy: z.string().exactOptional().meta({ description: 'The operator who has ended it.' }),
  })
  .meta({ id: 'MassCancel', description: 'A request to cancel many orders, and its progress.' });

export type MassCancelBody = z.output<typeof massCancelBody>;

/** An operator's request in words: its scope, its progress, and its state. */
export function describeMassCancel(request: MassCancelBody): string {
  const { massCancelId, accountId = 'all accounts', symbol = 'all symbols', venue, requestedAt } = request;
  const scope = `${accountId}, ${symbol}${venue === undefined ? '' : ` at ${venue}`}`;
  return `cancel-all ${massCancelId} of ${requestedAt} (${scope}; ${describeProgress(request)}) ${stateOf(request)}`;
}

export function describeProgress({ requested, confirmed, stillOpen }: MassCancelBody): string {
  return `requested ${requested}, confirmed ${confirmed}, still open ${stillOpen}`;
}

/** The same for a running request, with the command that ends it. */
export function noteOfMassCancel(request: MassCancelBody): string {
  return `${describeMassCancel(request)}; to end it, run "tekil trading withdraw-cancel-all ${request.massCancelId}"`;
}

function stateOf({ withdrawnBy, endedAt }: MassCancelBody): string {
  if (withdrawnBy !== undefined) return `was withdrawn by ${withdrawnBy}`;
  return endedAt === undefined ? 'is running' : 'has ended';
}

export const massCancelListBody = z
  .strictObject({ massCancels: z.array(massCancelBody) })
  .meta({ id: 'MassCancels' });
