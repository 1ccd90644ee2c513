import { createServer } from 'node:http';
import { seeded } from '../../support/seeded';
import { Exchange } from './exchange';
import { FixGateway } from './fix-gateway';
import { Habits, traitsOf, type Protocol } from './habits';
import type { Act, Silence } from './ledger';
import { RestGateway } from './rest-gateway';

/**
 * The process of the test venue: `main.ts PROTOCOL SEED PORT CONTROL-PORT`. It imports nothing from the product. The control
 * port answers with the ledger, and a POST to it ends the venue's bad habits. `PUT /harmless` leaves the harmless ones,
 * and `PUT /lag/MS` sets how long the answers about a replaced order lag.
 * `PUT /METHOD/ID/VALUE` calls the exchange's `backdate`, `bust`, `reach`, `silence` or `act` for one order.
 */

const [protocol, seed, port, controlPort] = process.argv.slice(2) as [Protocol, string, string, string];
const exchange = new Exchange(new Habits(seeded(Number(seed))), traitsOf(Number(seed), protocol));
const gateway = protocol === 'fix' ? new FixGateway(exchange) : new RestGateway(exchange);

function instruct(action: string | undefined, id: string, value: string | undefined): boolean {
  if (action === 'act') return exchange.act(id, value as Act);
  if (action === 'bust') return exchange.bust(id);
  if (action === 'backdate') exchange.backdate(id, Number(value));
  if (action === 'reach') exchange.reach(id);
  if (action === 'silence') exchange.silence(id, value as Silence);
  if (action === 'harmless') exchange.habits.isHarmless = true;
  if (action === 'lag') exchange.lagMs = Number(id);
  return true;
}

const control = createServer((request, response) => {
  if (request.method === 'POST') exchange.habits.isPolite = true;
  const [, action, id = '', value] = (request.url ?? '').split('/');
  if (!instruct(action, id, value)) response.statusCode = 409;
  response.end(action === '' ? JSON.stringify(exchange.ledger) : '');
});
gateway.server.listen(Number(port), '127.0.0.1', () => control.listen(Number(controlPort), '127.0.0.1'));
// Standard input ends when the run does, even if that is killed.
process.stdin.resume().on('end', () => process.exit());
