import { setTimeout as sleep } from 'node:timers/promises';
import type { EachBatchPayload, Kafka, KafkaMessage } from 'kafkajs';
import type { z } from 'zod';
import { fieldFaults } from '../../contracts/fields';
import {
  INSTRUMENT_HEADER,
  instrumentTerms,
  TERMS_HEADER,
  venueInstruments,
  type InstrumentTerms,
  type VenueInstrument,
} from '../../contracts/instrument-names';
import { checkCommand } from '../../contracts/order-check';
import { ORIGIN_HEADER } from '../../contracts/order-groups';
import { venueCommand, type VenueCommand } from '../../contracts/venue-command';
import { GroupMember } from '../../kafka/group-member';
import { batchFaultOf } from '../../kafka/internals/record-batches';
import type { Logger } from '../../platform/logger';
import { adapterAssigner } from './consumer-groups';
import type { OffsetRange } from './journal-commands';
import { isUrgent, orderPurpose } from './urgent-commands';

export interface ReceivedCommand {
  readonly command: VenueCommand;
  readonly partition: number;
  readonly offset: string;
  /** When Tekil sent it. RFC 3339. */
  readonly sentAt: string;
  /** What the venue calls the symbol; absent if Tekil doesn't know. */
  readonly instrument?: VenueInstrument;
  readonly terms?: InstrumentTerms;
  /** True for a CHECK, which `command` has as a STATUS_REQUEST. */
  readonly isCheck?: boolean;
  readonly isUrgent?: boolean;
}

export interface CommandConsumerOptions {
  /** The `source` of the venue. */
  readonly source: string;
  readonly topic: string;
  readonly groupId: string;
  /** Resolves when the commands are stored. Only then they are committed. */
  readonly store: (commands: readonly ReceivedCommand[], range: OffsetRange) => Promise<void>;
  /** True while no more commands can be taken. */
  readonly isBusy: () => boolean;
  readonly onFatal: (error: unknown) => void;
}

const MAX_FETCH_WAIT_MS = 500;
/** Commands wait this long after the adapter was killed. */
const SESSION_TIMEOUT_MS = 10_000;
const BUSY_POLL_INTERVAL_MS = 100;
const MAX_BATCH_COMMANDS = 200;

/** Reads the venue commands. Each is delivered at least once, and those of an order stay in sequence. */
export function createCommandConsumer(
  kafka: Kafka,
  options: CommandConsumerOptions,
  logger: Logger,
): GroupMember {
  const { topic, groupId, onFatal } = options;
  const consumer = {
    groupId,
    maxWaitTimeInMs: MAX_FETCH_WAIT_MS,
    sessionTimeout: SESSION_TIMEOUT_MS,
    partitionAssigners: [adapterAssigner],
  };
  const eachBatch = (payload: EachBatchPayload): Promise<void> => storeBatch(payload, options, logger);
  return new GroupMember(kafka, { topic, consumer, eachBatch, onFatal }, logger);
}

async function storeBatch(
  payload: EachBatchPayload,
  { source, store, isBusy }: CommandConsumerOptions,
  logger: Logger,
): Promise<void> {
  const { messages, partition } = payload.batch;
  for (let start = 0; start < messages.length; start += MAX_BATCH_COMMANDS) {
    while (isBusy() && payload.isRunning()) {
      await payload.heartbeat();
      await sleep(BUSY_POLL_INTERVAL_MS);
    }
    if (!payload.isRunning() || payload.isStale()) return;
    const some = messages.slice(start, start + MAX_BATCH_COMMANDS);
    const range = rangeOf(partition, some);
    await store(
      some.flatMap((message) => readCommand(message, partition, source, logger) ?? []),
      range,
    );
    payload.resolveOffset(range.last);
    await payload.heartbeat();
  }
  payload.resolveOffset(payload.batch.lastOffset());
}

function rangeOf(partition: number, messages: readonly KafkaMessage[]): OffsetRange {
  return { partition, first: messages[0]?.offset ?? '', last: messages.at(-1)?.offset ?? '' };
}

function readCommand(
  message: KafkaMessage,
  partition: number,
  source: string,
  logger: Logger,
): ReceivedCommand | undefined {
  const command = parseCommand(message);
  const { [INSTRUMENT_HEADER]: instruments = '{}', [TERMS_HEADER]: stated = 'null' } = { ...message.headers };
  const names = parseAs(venueInstruments, instruments);
  const terms = parseAs(instrumentTerms.nullable(), stated);
  const fault = command.fault ?? names.fault ?? terms.fault;
  if (command.value === undefined || fault !== undefined) {
    logger.warn({ fault, offset: message.offset }, 'skipped an invalid venue command');
    return undefined;
  }
  const instrument = names.value?.[source];
  return {
    ...command.value,
    partition,
    offset: message.offset,
    sentAt: new Date(Number(message.timestamp)).toISOString(),
    ...(instrument === undefined ? {} : { instrument }),
    ...(terms.value == null ? {} : { terms: terms.value }),
    ...readUrgency(command.value.command, message),
  };
}

/** The header only decides when the command goes, so an unreadable one is no reason to skip it. */
function readUrgency(command: VenueCommand, { headers }: KafkaMessage): Pick<ReceivedCommand, 'isUrgent'> {
  const purpose = parseAs(orderPurpose, headers?.[ORIGIN_HEADER] ?? '{}').value;
  return isUrgent(command, purpose) ? { isUrgent: true } : {};
}

function parseCommand(message: KafkaMessage): Parsed<Pick<ReceivedCommand, 'command' | 'isCheck'>> {
  const fault = batchFaultOf(message);
  if (fault !== undefined) return { fault };
  const { value: command, ...refusal } = parseAs(venueCommand, message.value);
  if (command !== undefined) return { value: { command } };
  const { value: check } = parseAs(checkCommand, message.value);
  if (check === undefined) return refusal;
  return { value: { command: { ...check, command: 'STATUS_REQUEST' }, isCheck: true } };
}

interface Parsed<T> {
  readonly value?: T;
  readonly fault?: string;
}

function parseAs<T>(schema: z.ZodType<T>, text: unknown): Parsed<T> {
  let json: unknown;
  try {
    json = JSON.parse(String(text));
  } catch {
    return { fault: 'not valid JSON' };
  }
  const parsed = schema.safeParse(json);
  if (parsed.success) return { value: parsed.data };
  const faults = fieldFaults(parsed.error).map(({ field, message }) => `${field} ${message}`);
  return { fault: faults.join('; ') };
}
