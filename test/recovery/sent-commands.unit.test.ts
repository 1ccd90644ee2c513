import { parseSentCommand } from '../../src/recovery/forgotten-orders';
import { aCommand } from '../venues/venue-commands';

test.each([
  ['main', undefined],
  ['second', { venue: 'second', routedBy: 'rule' }],
])('a command without a routing header in the topic of %s is restored with the route %j', (venue, route) => {
  const sent = parseSentCommand({ value: Buffer.from(JSON.stringify(aCommand())), headers: {} }, venue);
  expect(sent).toMatchObject({ clientOrderId: 'order-1' });
  expect(sent?.route).toEqual(route);
});
