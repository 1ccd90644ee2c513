import type { KafkaMessage } from 'kafkajs';
import { DATED_HEADER, movementEvent, type ReadMovements } from '../contracts/movement-event';
import { MOVEMENT_TYPE } from '../domain/movement';
import { quarantineRowOf } from './consumed-executions';
import {
  checkSources,
  parseMessage,
  readableFields,
  type ClaimSources,
  type FeedSources,
} from './parse-execution';

/** The kit of 0.4.0 gives a movement without a time that of its report, and publishes it this soon, without the header. */
const PUBLICATION_MS = 10_000;

/** Parses messages of a topic of movements. Their keys aren't checked, because their order doesn't matter. */
export async function readMovements(
  feed: FeedSources & { readonly topic: string; readonly partition: number },
  messages: readonly KafkaMessage[],
  claimSources: ClaimSources,
): Promise<ReadMovements> {
  const { topic, partition } = feed;
  const read = messages.map((message) => ({ message, parsed: parseMessage(message, movementEvent) }));
  const sources = read.flatMap(({ parsed }) => ('event' in parsed ? [parsed.event.source] : []));
  const faultOf = await checkSources(sources, feed, claimSources);
  const valid: ReadMovements['valid'][number][] = [];
  const malformed: ReadMovements['malformed'][number][] = [];
  for (const { message, parsed } of read) {
    const fault = 'event' in parsed ? faultOf(parsed.event.source) : parsed.fault;
    if (fault !== undefined) {
      const {
        source,
        accountId,
        executionId,
        movementId = executionId,
      } = Object(parsed.value) as Record<string, unknown>;
      const fields = readableFields({ source, accountId, type: MOVEMENT_TYPE, executionId: movementId });
      malformed.push({
        ...quarantineRowOf({ topic, partition, message, parsed: { kind: 'malformed', fault, fields } }),
        fields,
      });
    } else if ('event' in parsed) {
      const movement = { ...parsed.event, isUndated: isUndated(message, parsed.event.occurredAt) };
      valid.push({ movement, origin: { topic, partition, offset: message.offset } });
    }
  }
  return { valid, malformed };
}

function isUndated({ headers, timestamp }: KafkaMessage, occurredAt: string): boolean {
  const dated = headers?.[DATED_HEADER]?.toString();
  if (dated === 'true' || dated === 'false') return dated === 'false';
  return Math.abs(Number(timestamp) - Date.parse(occurredAt)) <= PUBLICATION_MS;
}
