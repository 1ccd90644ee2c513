import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Exchange } from '../torture/venue/exchange';
import { Habits, traitsOf } from '../torture/venue/habits';
import { RestGateway } from '../torture/venue/rest-gateway';
import { seeded } from '../support/seeded';

/** The venue of the example adapter, without its bad habits. It fills at about 1.08; other orders rest. */
export async function startRestVenue(): Promise<{
  readonly url: string;
  readonly exchange: Exchange;
  readonly gateway: RestGateway;
  readonly stop: () => Promise<void>;
}> {
  const exchange = new Exchange(new Habits(seeded(0)), traitsOf(0, 'rest'));
  exchange.habits.isPolite = true;
  const gateway = new RestGateway(exchange);
  const { server } = gateway;
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    exchange,
    gateway,
    stop: async () => {
      server.closeAllConnections();
      await once(server.close(), 'close');
    },
  };
}
