import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { startFixHarness, type FixHarness } from './fix-harness';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { COMP_IDS, FixSession, type Fields } from '../torture/venue/fix-session';
import { idOf } from './fix-session';

/** The tests of a file that imports this share a FIX session with a venue that resends its reports on request. */

export const received: Fields[] = [];
export const venue = new FixSession((message) => received.push(message));
export let tekil: FixHarness;

beforeAll(async () => {
  await once(venue.server.listen(0, '127.0.0.1'), 'listening');
  const { port } = venue.server.address() as AddressInfo;
  const session = { targetCompId: COMP_IDS.venue, heartbeatSeconds: 300, statusRequests: false };
  tekil = await startFixHarness(port, session);
});
afterAll(async () => {
  await tekil.stop();
  venue.cut();
  venue.server.close();
});

export async function place(clientOrderId: string): Promise<VenueCommand> {
  const order = aCommand({ clientOrderId, timeInForce: 'gtc', quantity: '1000' });
  await tekil.send(order);
  await waitFor('the order', () => received.some((message) => message[11] === idOf(order)));
  return order;
}

export function report(order: VenueCommand, fields: Fields): void {
  venue.send('8', { 11: idOf(order), 37: `V-${order.clientOrderId}`, ...fields });
}

/** Reports a trade of 1. */
export function fill(order: VenueCommand, total: number, fields: Fields = {}): void {
  const trade = { 17: `${order.clientOrderId}-${total}`, 32: '1', 31: '1.08', 14: String(total) };
  report(order, { 150: 'F', 39: '1', ...trade, ...fields });
}

export const fillsOf = (order: VenueCommand) =>
  tekil.executionsOf(order).filter(({ type }) => type === 'FILL');
export const awaitFills = (order: VenueCommand, count: number) =>
  waitFor(`${count} fills of ${order.clientOrderId}`, () => fillsOf(order).length >= count);
