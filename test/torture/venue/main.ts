import { createServer } from 'node:http';
import { seeded } from '../../support/seeded';
import { Exchange } from './exchange';
import { FixGateway } from './fix-gateway';
import { Habits, traitsOf, type Protocol } from './habits';
import { RestGateway } from './rest-gateway';

/**
 * The process of the test venue: `main.ts PROTOCOL SEED PORT CONTROL-PORT`. It imports nothing from the product. The control
 * port answers with the ledger, and a POST to it ends the venue's bad habits. `PUT /backdate/ID/MS` and `PUT /bust/ID` act on one order.
 */

const [protocol, seed, port, controlPort] = process.argv.slice(2) as [Protocol, string, string, string];
const exchange = new Exchange(new Habits(seeded(Number(seed))), traitsOf(Number(seed), protocol));
const gateway = protocol === 'fix' ? new FixGateway(exchange) : new RestGateway(exchange);
const control = createServer((request, response) => {
  if (request.method === 'POST') exchange.habits.isPolite = true;
  const [, action, id = '', latestMs] = (request.url ?? '').split('/');
  if (action === 'backdate') exchange.backdate(id, Number(latestMs));
  if (action === 'bust' && !exchange.bust(id)) response.statusCode = 409;
  response.end(action === '' ? JSON.stringify(exchange.ledger) : '');
});
gateway.server.listen(Number(port), '127.0.0.1', () => control.listen(Number(controlPort), '127.0.0.1'));
// Standard input ends when the run does, even if that is killed.
process.stdin.resume().on('end', () => process.exit());
