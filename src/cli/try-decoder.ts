import { resolve } from 'node:path';
import { Option, type Command } from 'commander';
import type { Kafka, KafkaMessage } from 'kafkajs';
import { loadKafkaConfig } from '../config/config';
import { timestampField, venueSourceField } from '../contracts/fields';
import { DecoderThread } from '../fill-relay/decoder-thread';
import { positionOf } from '../fill-relay/relay-publisher';
import { BEFORE_START, type Outgoing } from '../fill-relay/translation';
import { withAdmin } from '../kafka/connections';
import { fetchOffsetsAt, fetchRanges, readRanges, startAt } from '../kafka/topic-reader';
import { createLogger } from '../platform/logger';
import { guardCommand } from '../services/shared/installation-pin';
import { createKafkaClient } from '../services/shared/kafka-settings';
import { jsonOption, printList, tableOption, type OutputOptions } from './output';
import { parseField, printNotes } from './shared';
import { limitOption } from './typed-values';

interface TryOptions extends OutputOptions {
  readonly topic: string;
  readonly decoder: string;
  readonly source: string;
  readonly start?: string;
  readonly limit: number;
}

interface Found {
  readonly position: string;
  readonly message: KafkaMessage;
  readonly isBeforeStart: boolean;
}

type Result =
  | { readonly result: 'execution' | 'movement'; readonly report: unknown }
  | { readonly result: 'skipped' | 'set_aside' | 'stuck'; readonly reason: string };

type Row = Result & { readonly position: string };

/** The offsets that are read of each partition. Markers and aborted messages have offsets, too. */
const TAIL_OFFSETS = 2_000;

/** `tekil executions try-decoder` */
export function registerTryDecoder(group: Command): void {
  group
    .command('try-decoder')
    .description("print a topic's last messages as fill-relay would decode them; publishes nothing")
    .addOption(new Option('--topic <name>', 'topic with your fills').env('FILL_TOPIC').makeOptionMandatory())
    .addOption(
      new Option('--decoder <path>', 'module of the decoder').env('FILL_DECODER').makeOptionMandatory(),
    )
    .addOption(
      new Option('--source <source>', 'source of the reports')
        .env('FILL_SOURCE')
        .default('TRIAL')
        .argParser(parseField(venueSourceField)),
    )
    .addOption(
      new Option('--start <time>', 'show earlier messages as skipped')
        .env('FILL_START')
        .argParser(parseField(timestampField)),
    )
    .addOption(limitOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(tryDecoder);
}

async function tryDecoder(options: TryOptions): Promise<void> {
  const config = loadKafkaConfig({});
  await guardCommand(config);
  const logger = createLogger('try-decoder', 'error');
  const decoder = new DecoderThread(
    { path: resolve(options.decoder), source: options.source, timeoutMs: config.FILL_DECODER_TIMEOUT_MS },
    logger,
  );
  try {
    await decoder.start();
    const found = await readNewest(createKafkaClient(config, logger, 'tekil-try-decoder'), options);
    if (found.length === 0) printNotes([`no message was found at the end of ${options.topic}`]);
    await printList(
      options,
      rowsOf(decoder, found),
      (row) => Object.values(cellsOf(row)).join('  '),
      cellsOf,
    );
  } finally {
    decoder.close();
  }
}

async function readNewest(kafka: Kafka, { topic, start, limit }: TryOptions): Promise<Found[]> {
  const whole = await withAdmin(kafka, async (admin) => {
    if ((await admin.listTopics()).includes(topic)) return fetchRanges(admin, topic);
    throw new Error(`--topic ${topic} is missing or not allowed`);
  });
  const starts =
    start === undefined
      ? undefined
      : await withAdmin(kafka, (admin) => fetchOffsetsAt(admin, topic, Date.parse(start)));
  const tails = whole.map((range) => startAt(range, range.end - TAIL_OFFSETS));
  let newest: Found[] = [];
  await readRanges(kafka, topic, tails, (messages, partition) => {
    const found = messages.map((message) => ({
      position: positionOf(partition, message),
      message,
      // A message without a time has -1.
      isBeforeStart: Number(message.timestamp) >= 0 && Number(message.offset) < (starts?.get(partition) ?? 0),
    }));
    newest = [...newest, ...found]
      .toSorted((a, b) => Number(a.message.timestamp) - Number(b.message.timestamp))
      .slice(-limit);
  });
  return newest;
}

async function* rowsOf(decoder: DecoderThread, found: readonly Found[]): AsyncGenerator<Row> {
  for (const { position, message, isBeforeStart } of found) {
    if (isBeforeStart) {
      yield { position, result: 'skipped', reason: BEFORE_START };
      continue;
    }
    for (const each of await resultsOf(decoder, message)) {
      if (each.result === 'set_aside' || each.result === 'stuck') process.exitCode = 1;
      yield { position, ...each };
    }
  }
}

async function resultsOf(decoder: DecoderThread, message: KafkaMessage): Promise<Result[]> {
  const { translations, failure = '' } = await decoder.translate([message]);
  if (translations[0] === undefined) return [{ result: 'stuck', reason: failure }];
  const { executions, movements, unread, skip } = translations[0];
  if (skip !== undefined) return [{ result: 'skipped', reason: skip }];
  const reportOf = ({ value }: Outgoing): unknown => JSON.parse(value);
  return [
    ...executions.map((each): Result => ({ result: 'execution', report: reportOf(each) })),
    ...movements.map((each): Result => ({ result: 'movement', report: reportOf(each) })),
    ...unread.map(({ fault }): Result => ({ result: 'set_aside', reason: fault })),
  ];
}

function cellsOf(row: Row): Record<string, string> {
  const detail = 'reason' in row ? row.reason : JSON.stringify(row.report);
  return { position: row.position, result: row.result, detail };
}
