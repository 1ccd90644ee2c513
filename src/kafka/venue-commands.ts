import type { Kafka } from 'kafkajs';
import {
  INSTRUMENT_HEADER,
  TERMS_HEADER,
  type InstrumentTerms,
  type VenueInstruments,
} from '../contracts/instrument-names';
import type { VenueCommand } from '../contracts/venue-command';
import { ROUTED_BY_HEADER } from '../contracts/venues';
import { orderWorkflowId } from '../domain/order';
import { venueOf, type Route } from '../domain/venue';
import type { Metrics } from '../platform/metrics';
import { createAcknowledgedProducer } from './producers';

export interface VenueCommandProducer {
  /**
   * Publishes a command and waits until every in-sync replica has it. Publishing a command twice is safe: venue
   * adapters act on each (accountId, clientOrderId, command, attempt) once.
   * @param instruments what sources call the symbol
   * @param route the route of the order; without one, the command goes to `main`
   * @throws {KafkaUnavailableError} if it is unknown whether the command was written.
   */
  publish(
    command: VenueCommand,
    instruments?: VenueInstruments,
    route?: Route,
    terms?: InstrumentTerms,
  ): Promise<void>;
  /** @throws {KafkaUnavailableError} if a command could not be published within the last minute. */
  check(): Promise<void>;
  close(): Promise<void>;
}

export interface VenueCommandProducerOptions {
  readonly topicOf: (venue: string) => string;
  /** Time limit for one command, including the first connection. */
  readonly timeoutMs: number;
}

export function createVenueCommandProducer(
  kafka: Kafka,
  options: VenueCommandProducerOptions,
  metrics: Metrics,
): VenueCommandProducer {
  // A retry inside kafkajs would hide that an earlier try may have been written.
  const producer = createAcknowledgedProducer(kafka, options.timeoutMs, { retries: 0 });
  return {
    publish: async (command, instruments = {}, route?, terms?) => {
      const headers = {
        ...(Object.keys(instruments).length === 0
          ? {}
          : { [INSTRUMENT_HEADER]: JSON.stringify(instruments) }),
        ...(route === undefined ? {} : { [ROUTED_BY_HEADER]: route.routedBy }),
        ...(terms === undefined ? {} : { [TERMS_HEADER]: JSON.stringify(terms) }),
      };
      const message = { key: orderWorkflowId(command), value: JSON.stringify(command), headers };
      await producer.send(options.topicOf(venueOf({ route })), [message]);
      metrics.venueCommands.inc({ command: command.command });
    },
    check: () => producer.check(),
    close: () => producer.close(),
  };
}
