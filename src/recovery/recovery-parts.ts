import type { Client } from '@temporalio/client';
import type { Kafka, KafkaMessage } from 'kafkajs';
import type { z } from 'zod';
import type { Pool } from '../db/pool';
import { parseValue, readSince } from '../kafka/topic-reader';
import type { ExecutionFeed, TopicNames } from '../kafka/topics';
import type { ExecutionDelivery, OrderWorkflows } from '../temporal/interfaces';

/** PostgreSQL, Temporal and Kafka. */
export interface Stores {
  readonly pool: Pool;
  readonly temporal: Client;
  readonly taskQueue: string;
  readonly rpcTimeoutMs: number;
  readonly kafka: Kafka;
  readonly topics: TopicNames;
  readonly executionFeeds: readonly ExecutionFeed[];
}

/** The three stores, and how to reach orders in them. */
export interface RecoveryParts extends Stores {
  /** By the name of their venue. */
  readonly commandTopics: ReadonlyMap<string, string>;
  /** The request limit of an account that has none of its own. */
  readonly defaultRequestsPerSecond: number;
  readonly workflows: Pick<OrderWorkflows, 'resume' | 'requestCancel'>;
  readonly delivery: ExecutionDelivery;
  /** Prints a line of progress. */
  readonly say: (line: string) => void;
}

/** A recovery that has begun. */
export interface Recovery extends RecoveryParts {
  /** Nothing that happened before is missing; RFC 3339. */
  readonly since: string;
  /** Only says what would be done. */
  readonly isDryRun: boolean;
  /** Ends even if steps fail. */
  readonly skipsFailures: boolean;
  /** Collects the orders and actions that retention has deleted since the backup. Trading stays closed while there are any. */
  readonly gaps: string[];
}

export const SILENT_WORKFLOW = 'its workflow does not answer; start order-worker and run this command again';

const WAY_OUT =
  'New orders wait. Remove the cause and run "tekil recover" again, or go without this step: tekil recover --end --reason TEXT';

/** Runs a step that an operator may go without. Returns what is left for a person. */
export async function tryStep(
  recovery: Recovery,
  name: string,
  step: (recovery: Recovery) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  try {
    return await step(recovery);
  } catch (error) {
    const failure = `${name} failed: ${error instanceof Error ? error.message : String(error)}`;
    if (recovery.skipsFailures) return [failure];
    throw new Error(recovery.isDryRun ? failure : `${failure}. ${WAY_OUT}`, { cause: error });
  }
}

/** How many orders are worked on at the same time. */
export const PARALLEL = 16;
const PAGE_SIZE = 500;
const PROGRESS_INTERVAL_MS = 5_000;

/** Prints a number every few seconds while it grows, and at the end. */
export function countAloud(
  { say }: Pick<Recovery, 'say'>,
  what: string,
): { readonly add: (more: number) => void; readonly end: () => void } {
  let count = 0;
  let saidMs = performance.now();
  return {
    add: (more) => {
      count += more;
      if (performance.now() - saidMs < PROGRESS_INTERVAL_MS) return;
      saidMs = performance.now();
      say(`${what}: ${count} so far`);
    },
    end: () => {
      say(`${what}: ${count}`);
    },
  };
}

/** Reads a topic since the backup. Skips and counts the messages that don't fit its schema. A function returns null for one that isn't needed. */
export async function readValues<T>(
  { kafka, since, say }: Recovery,
  topic: string,
  schema: z.ZodType<T> | ((message: KafkaMessage) => T | null | undefined),
  onValues: (values: readonly T[], partition: number) => Promise<void>,
): Promise<void> {
  let skipped = 0;
  await readSince(kafka, topic, since, (messages, partition) => {
    const values = messages
      .map((message) => (typeof schema === 'function' ? schema(message) : parseValue(schema, message.value)))
      .filter((each) => each !== undefined);
    skipped += messages.length - values.length;
    return onValues(
      values.filter((each) => each !== null),
      partition,
    );
  });
  if (skipped > 0) say(`unreadable messages skipped on ${topic}: ${skipped}`);
}

export async function* inPages<T>(items: AsyncIterable<T>): AsyncGenerator<readonly T[]> {
  let page: T[] = [];
  for await (const item of items) {
    page.push(item);
    if (page.length < PAGE_SIZE) continue;
    yield page;
    page = [];
  }
  if (page.length > 0) yield page;
}

/** Reads pages until one isn't full. */
export async function* readPages<T>(
  read: (page: { readonly after: T | undefined; readonly limit: number }) => Promise<readonly T[]>,
): AsyncGenerator<readonly T[]> {
  let page: readonly T[] = [];
  do {
    page = await read({ after: page.at(-1), limit: PAGE_SIZE });
    yield page;
  } while (page.length === PAGE_SIZE);
}
