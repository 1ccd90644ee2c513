import type { OrderOriginHeader } from '../../src/contracts/order-groups';
import type { VenueCommand } from '../../src/contracts/venue-command';
import { kafkaMessageOf, outgoingCommand } from '../../src/kafka/venue-commands';
import { aCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';
import { idOf, line, useSession } from './fix-session';

/** The line needs minutes for them, so they are still waiting when a test ends. */
const OPENING_ORDERS = 1_200;
const FINDERS = { findInstruments: () => Promise.resolve({}), findTerms: () => Promise.resolve(undefined) };
const STOP = { type: 'stop_limit', stopPrice: '1.07' } as const;
const TAKE_PROFIT = { group: { role: 'takeProfit' } } as OrderOriginHeader;

useSession('restart', { numbers: 'restart', maxMessagesPerSecond: 5, statusRequests: false });

/** Publishes commands with the headers that Tekil gives them, all in one partition. */
async function publish(commands: readonly (VenueCommand & OrderOriginHeader)[]): Promise<void> {
  const { kafka, names } = line.tekil.topics;
  const outgoing = await Promise.all(commands.map((each) => outgoingCommand(FINDERS, each)));
  const messages = outgoing.map(({ command, ...rest }) => ({
    ...kafkaMessageOf(command, rest),
    partition: 0,
  }));
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: names.venueCommands, messages });
  await producer.disconnect();
}

function arrivedIds(): (string | undefined)[] {
  return line.venue.received.map((message) => message.get(11));
}

async function expectAheadOfOpeningOrders(commands: readonly VenueCommand[]): Promise<void> {
  await waitFor('the urgent commands', () => commands.every((each) => arrivedIds().includes(idOf(each))));
  expect(arrivedIds().length).toBeLessThan(OPENING_ORDERS / 2);
}

test('stops, exits and reduce-only orders overtake opening orders, also after a restart', async () => {
  const takeProfit = aCommand({ clientOrderId: 'take-profit' });
  await publish([{ ...takeProfit, ...TAKE_PROFIT }]);
  await line.arrival('D', takeProfit);
  line.report(takeProfit, '37=V-1|150=0|39=0');
  await line.tekil.waitForType(takeProfit, 'NEW');

  const opening = Array.from({ length: OPENING_ORDERS }, (_, n) =>
    aCommand({ clientOrderId: `opening-${n}` }),
  );
  const stop = aCommand({ clientOrderId: 'stop', ...STOP });
  const cancel = { ...stop, command: 'CANCEL' } as const;
  const urgent = [
    stop,
    cancel,
    { ...takeProfit, command: 'REPLACE', quantity: '20' } as const,
    { ...aCommand({ clientOrderId: 'close', timeInForce: 'ioc' }), reduceOnly: true },
    { ...aCommand({ clientOrderId: 'exit' }), ...TAKE_PROFIT },
    // Its header can't be read.
    { ...aCommand({ clientOrderId: 'odd', ...STOP }), group: 'odd' as never },
  ];
  await publish([...opening, ...urgent]);
  await expectAheadOfOpeningOrders(urgent);
  expect(arrivedIds().indexOf(idOf(stop))).toBeLessThan(arrivedIds().indexOf(idOf(cancel)));

  await line.tekil.adapter.line.stop();
  const stored = { ...aCommand({ clientOrderId: 'stored', timeInForce: 'ioc' }), reduceOnly: true };
  await publish([stored]);
  const text = 'select from journal.commands where id = $1';
  await waitFor('the journal', async () => (await line.tekil.query(text, [idOf(stored)])).length === 1);
  await line.tekil.restart();
  await expectAheadOfOpeningOrders([stored]);
});
