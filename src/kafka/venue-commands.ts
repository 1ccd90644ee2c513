import type { Kafka, Message } from 'kafkajs';
import {
  INSTRUMENT_HEADER,
  TERMS_HEADER,
  type InstrumentTerms,
  type VenueInstruments,
} from '../contracts/instrument-names';
import type { CheckCommand } from '../contracts/order-check';
import { ORIGIN_HEADER, type OrderOriginHeader } from '../contracts/order-groups';
import { messageOf, type VenueCommand } from '../contracts/venue-command';
import { ROUTED_BY_HEADER } from '../contracts/venues';
import { orderWorkflowId } from '../domain/order';
import { headerFieldsOf } from '../domain/request-fields';
import { venueOf, type Route, type Routed } from '../domain/venue';
import type { Metrics } from '../platform/metrics';
import { KIND, step } from '../platform/tracing';
import { rememberFailures, sendError } from './producers';
import { TopicWriter } from './topic-writer';

/** A command with what its headers say. See `publish`. */
export interface OutgoingCommand {
  readonly command: VenueCommand;
  readonly instruments?: VenueInstruments | undefined;
  readonly route?: Route | undefined;
  readonly terms?: InstrumentTerms | undefined;
  readonly origin?: OrderOriginHeader | undefined;
}

export interface SymbolFinders {
  /** Finds what sources call a symbol. */
  readonly findInstruments: (symbol: string) => Promise<VenueInstruments>;
  readonly findTerms: (symbol: string) => Promise<InstrumentTerms | undefined>;
}

/** Builds a command and its headers, whoever publishes it. Those of a new order let a recovery store it again. */
export async function outgoingCommand(
  { findInstruments, findTerms }: SymbolFinders,
  full: Routed<VenueCommand> & OrderOriginHeader,
): Promise<OutgoingCommand & { readonly instruments: VenueInstruments }> {
  const { symbol, route, group, close, closeOut, commission } = full;
  const outgoing = { command: messageOf(full), instruments: await findInstruments(symbol), route };
  if (full.command !== 'NEW_ORDER') return outgoing;
  const origin = {
    ...headerFieldsOf(full),
    ...(group === undefined ? {} : { group }),
    ...(close === undefined ? {} : { close }),
    ...(closeOut === undefined ? {} : { closeOut }),
    ...(commission === undefined ? {} : { commission }),
  };
  return { ...outgoing, terms: await findTerms(symbol), ...(Object.keys(origin).length > 0 && { origin }) };
}

export interface VenueCommandProducer {
  /**
   * Publishes a command and waits until every in-sync replica has it. Publishing a command twice is safe: venue
   * adapters act on each (accountId, clientOrderId, command, attempt) once. Simultaneous commands for one partition share a request.
   * @param instruments what sources call the symbol
   * @param route the route of the order; without one, the command goes to `main`
   * @throws {KafkaUnavailableError} if it is unknown whether the command was written.
   */
  publish(
    command: VenueCommand | CheckCommand,
    instruments?: VenueInstruments,
    route?: Route,
    terms?: InstrumentTerms,
    origin?: OrderOriginHeader,
  ): Promise<void>;
  /** True if commands have failed on every partition of the venue's topic. */
  isTopicDown(venue: string): boolean;
  /** @throws {KafkaUnavailableError} if a command could not be published within the last minute. */
  check(): Promise<void>;
  close(): Promise<void>;
}

export interface VenueCommandProducerOptions {
  readonly topicOf: (venue: string) => string;
  /** Time limit for one command, including the first connection. */
  readonly timeoutMs: number;
  /** Called when Kafka acknowledges a command, also after the time limit. */
  readonly onAcknowledged?: (command: VenueCommand | CheckCommand) => void;
}

export function createVenueCommandProducer(
  kafka: Kafka,
  options: VenueCommandProducerOptions,
  metrics: Metrics,
): VenueCommandProducer {
  const writers = new Map<string, TopicWriter>();
  const failures = rememberFailures();
  let isClosed = false;
  return {
    publish: async (command, instruments, route, terms, origin) => {
      const topic = options.topicOf(venueOf({ route }));
      if (isClosed) throw sendError('the connection to Kafka was closed', topic, false);
      const writer = writers.get(topic) ?? new TopicWriter(kafka, topic, options.timeoutMs);
      writers.set(topic, writer);
      const message = kafkaMessageOf(command, { instruments, route, terms, origin });
      const send = (): Promise<void> =>
        writer.send(message, () => options.onAcknowledged?.(command)).catch(failures.rethrow);
      // Checks go on while nothing happens to an order, so they are no steps of it.
      if (command.command === 'CHECK') return send();
      const attributes = {
        ...KIND.producer,
        'messaging.system': 'kafka',
        'messaging.destination.name': topic,
        'tekil.attempt': command.attempt,
      };
      await step(orderWorkflowId(command), `publish ${command.command}`, send, attributes);
      metrics.venueCommands.inc({ command: command.command });
    },
    isTopicDown: (venue) => writers.get(options.topicOf(venue))?.isDown === true,
    check: failures.check,
    close: async () => {
      isClosed = true;
      await Promise.all([...writers.values()].map((writer) => writer.close()));
    },
  };
}

export function kafkaMessageOf(
  command: VenueCommand | CheckCommand,
  { instruments = {}, route, terms, origin }: Omit<OutgoingCommand, 'command'>,
): Message {
  const headers = {
    ...(Object.keys(instruments).length === 0 ? {} : { [INSTRUMENT_HEADER]: JSON.stringify(instruments) }),
    ...(route === undefined ? {} : { [ROUTED_BY_HEADER]: route.routedBy }),
    ...(terms === undefined ? {} : { [TERMS_HEADER]: JSON.stringify(terms) }),
    ...(origin === undefined ? {} : { [ORIGIN_HEADER]: JSON.stringify(origin) }),
  };
  return { key: orderWorkflowId(command), value: JSON.stringify(command), headers };
}
