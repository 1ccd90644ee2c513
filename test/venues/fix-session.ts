import type { VenueCommand } from '../../src/contracts/venue-command';
import { startFixHarness } from './fix-harness';
import { fixEngine, startStandIn } from './fix-venues';
import { aCommand, anIdentifiedCommand } from './venue-commands';
import { waitFor } from '../support/wait-for';

export const TRADE = '150=F|39=2|32=10|31=1.08|14=10';
export const idOf = (command: VenueCommand): string => anIdentifiedCommand(command).id;

beforeAll(fixEngine);

/** A session with a venue that sends only what the test tells it to. */
async function setup(numbers: 'keep' | 'restart', session: object, awaitsLogon = true) {
  const venue = await startStandIn(numbers, () => undefined);
  const tekil = await startFixHarness(venue.port, { heartbeatSeconds: 30, ...session }, awaitsLogon);
  const received = (type: string, command: VenueCommand) =>
    venue.received.filter((message) => message.get(35) === type && message.get(11) === idOf(command));
  const arrival = (type: string, command: VenueCommand) => waitFor(type, () => received(type, command)[0]);
  const report = (command: VenueCommand, fields: string): void => {
    venue.send('8', `11=${idOf(command)}|${fields}`);
  };
  const place = async (clientOrderId: string): Promise<VenueCommand> => {
    const order = aCommand({ clientOrderId, timeInForce: 'gtc' });
    await tekil.send(order);
    await arrival('D', order);
    return order;
  };
  return {
    ...{ venue, tekil, received, arrival, report, place },
    open: async (clientOrderId: string): Promise<VenueCommand> => {
      const order = await place(clientOrderId);
      // A message without an order keeps the acknowledgement behind all earlier reports.
      venue.send('B', '148=news');
      report(order, `37=V-${clientOrderId}|150=0|39=0`);
      await tekil.waitForType(order, 'NEW');
      return order;
    },
    faultOf: (order: VenueCommand) =>
      waitFor('a report that is set aside', async () => {
        const text = 'select fault from journal.reports where order_id = $1 and fault is not null';
        return (await tekil.query(text, [idOf(order)]))[0];
      }),
    /** Waits until the kit doubts the order's books, or has called a person for that. */
    disputeOf: (order: VenueCommand) =>
      waitFor('a dispute', async () => {
        const text = `
          select from journal.orders where id = $1
            and (disputed_at is not null or exists (select from journal.reports where order_id = $1 and fault is not null))`;
        return (await tekil.query(text, [idOf(order)])).length === 1;
      }),
    typesOf: (order: VenueCommand) => tekil.executionsOf(order).map(({ type }) => type),
    replace: async (order: VenueCommand, quantity: string): Promise<VenueCommand> => {
      const replace = { ...order, command: 'REPLACE', quantity } as const;
      await tekil.send(replace);
      await arrival('G', replace);
      return replace;
    },
    skipMessage: async (isGapFill: string): Promise<void> => {
      const { line } = tekil.adapter;
      line.state.nextNumbers = undefined;
      line.askForNumbers();
      const { incoming } = await waitFor('the numbers', () => line.state.nextNumbers);
      venue.send('4', `123=${isGapFill}|36=${incoming + 2}`);
      venue.skip();
    },
    /** The engine reads the start of its session when it starts. */
    passDays: async (): Promise<void> => {
      const { line } = tekil.adapter;
      const { logons } = line.state;
      await tekil.query(`update journal.sessions set creation_time = creation_time - interval '2 days'`);
      process.kill(line.enginePid!, 'SIGKILL');
      await waitFor('the next logon', () => line.state.logons > logons);
    },
    stop: async (): Promise<void> => {
      await tekil.stop();
      await venue.stop();
    },
  };
}

export let line: Awaited<ReturnType<typeof setup>>;

/** The tests of a block share a session, because each one needs two Java processes. */
export function useSession(...options: Parameters<typeof setup>): void {
  beforeAll(async () => {
    line = await setup(...options);
  });
  afterAll(() => line.stop());
}
