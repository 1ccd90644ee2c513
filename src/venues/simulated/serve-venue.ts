import { executionEvent, type ExecutionEvent } from '../../contracts/execution-event';
import { orderWorkflowId } from '../../domain/order';
import { startVenueAdapter, type Report, type RunningAdapter, type VenueAdapterOptions } from '../kit';
import { CommandLog } from './command-log';
import { withCommission, type Commission } from './commission';
import type { RawMessage } from './control-api';
import { SimulatedVenue, type SimulatedVenueParts } from './simulated-venue';
import { recallOrders, type VenueRecords } from './venue-records';

export interface ServedVenueOptions
  extends Omit<VenueAdapterOptions, 'send' | 'onReceived'>, Pick<SimulatedVenueParts, 'lastQuote'> {
  /** Publishes messages that don't come from the venue, or repeat what it has reported. */
  readonly publish: (messages: readonly RawMessage[]) => Promise<void>;
  /** Default: the venue reports no fees. */
  readonly commission?: Commission | undefined;
  /** Default: the venue knows only what its journal has. */
  readonly readRecords?: () => Promise<VenueRecords>;
}

export interface ServedVenue extends Pick<RunningAdapter, 'checks'> {
  readonly venue: SimulatedVenue;
  readonly commands: CommandLog;
  /** Reports what the venue doesn't do by itself, such as busts. */
  readonly report: Report;
  readonly stop: () => Promise<void>;
}

/** Starts the simulated venue and its adapter. */
export async function serveSimulatedVenue(options: ServedVenueOptions): Promise<ServedVenue> {
  const {
    source,
    lastQuote,
    publish,
    readRecords = () => Promise.resolve({ commands: [], executions: [] }),
  } = options;
  const commands = new CommandLog();
  const starting = startVenueAdapter({
    ...options,
    remembersEndedOrders: true,
    reportsFees: true,
    maxEntryDelayMs: 0,
    send: (command) => venue.send(command),
    onReceived: (command, isNew) => {
      commands.record(command, isNew);
    },
  });
  const report: Report = async (reports) =>
    (await starting).report(reports.map((each) => withCommission(each, options.commission)));
  const venue = new SimulatedVenue({
    source,
    lastQuote,
    report,
    historyOf: async (orderId) => (await starting).historyOf(orderId),
    recall: recallOrders(starting, readRecords),
    repeat: (events) => publish(events.map(messageOf)),
    onCopyLost: (error) => {
      options.logger?.warn({ err: error }, 'copies of an execution could not be published');
    },
  });
  const adapter = await starting;
  const stop = async (): Promise<void> => {
    venue.stop();
    await adapter.stop();
  };
  try {
    await venue.resume(await adapter.openOrders());
  } catch (error) {
    await stop();
    throw error;
  }
  return { venue, commands, report, checks: adapter.checks, stop };
}

/** The same text as in the adapter's own message, or the copy would count as another execution. */
function messageOf(event: ExecutionEvent): RawMessage {
  return { key: orderWorkflowId(event), value: JSON.stringify(executionEvent.parse(event)) };
}
