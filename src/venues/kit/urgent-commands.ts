import { z } from 'zod';
import type { VenueCommand } from '../../contracts/venue-command';
import { isExit, ROLES } from '../../domain/order-groups/group';

/** The part of the origin header that says what an order is for. The orders of closes and close-outs are `reduceOnly`. */
export const orderPurpose = z.object({
  reduceOnly: z.boolean().optional(),
  group: z.object({ role: z.enum(ROLES) }).optional(),
});

/** Decides if a command goes ahead of the orders that may open a position. Only a NEW_ORDER states its purpose. */
export function isUrgent(
  { command, stopPrice }: VenueCommand,
  { reduceOnly, group }: z.output<typeof orderPurpose> = {},
): boolean {
  if (command !== 'NEW_ORDER' && command !== 'REPLACE') return false;
  if (reduceOnly === true) return true;
  // The entry of a bracket may be a stop order, too.
  return group === undefined ? stopPrice !== undefined : isExit(group.role);
}
