import { isCertainlyUnpublished } from '../../kafka/producers';
import type { OutgoingCommand, VenueCommandProducer } from '../../kafka/venue-commands';
import { settleWithin } from '../../platform/deadline';
import { coalesced, finishAll } from '../../platform/limiter';
import { inBatches } from '../../platform/repeat';

/**
 * The next batch waits at most this long for the answers to a batch. They usually all come within this time, and one statement
 * records them.
 */
const PATIENCE_MS = 50;

export interface FailedRow<Row> {
  readonly row: Row;
  /** True if Kafka certainly doesn't have the command. */
  readonly isCertain: boolean;
}

/** The commands that wait in a lane of the outbox. */
export interface StoredCommands<Row> {
  readonly rowsPerBatch: number;
  readonly maxBatches: number;
  readonly take: () => Promise<Row[]>;
  /** Returns one command for each row, in the same order. */
  readonly commandsOf: (rows: readonly Row[]) => Promise<OutgoingCommand[]>;
  readonly markPublished: (rows: readonly Row[]) => Promise<void>;
  readonly markFailed: (failed: readonly FailedRow<Row>[]) => Promise<void>;
}

export interface BatchPublisher {
  /** Publishes the stored commands now, and waits for the outcomes. Rejects if some of them have to wait. */
  readonly publish: () => Promise<void>;
  /** One turn of the task. It doesn't wait for slow partitions, and rejects if a command has failed since the last turn. */
  readonly turn: () => Promise<void>;
  /** Waits until the commands that are on their way have their outcomes recorded. */
  readonly drain: () => Promise<void>;
}

type Producer = Pick<VenueCommandProducer, 'publish'>;

/** Publishes cancels or the commands of groups. Each has its own outcome, so a partition or a venue that fails holds up no other. */
export function createBatchPublisher<Row>(producer: Producer, stored: StoredCommands<Row>): BatchPublisher {
  const unfinished = new Set<Promise<void>>();
  let unreported: Promise<void> | undefined;
  /** The batches that each call of `publish` waits for. One that has begun earlier may have the caller's command. */
  const awaited = new Set<Promise<void>[]>();
  const sendNext = async (): Promise<boolean> => {
    const rows = await stored.take();
    if (rows.length === 0) return false;
    const { prompt, finished } = await sendBatch(producer, stored, rows);
    unfinished.add(finished);
    for (const batches of awaited) batches.push(finished);
    void finished.catch(() => void (unreported = finished)).finally(() => unfinished.delete(finished));
    await prompt;
    return rows.length >= stored.rowsPerBatch;
  };
  const sendAll = coalesced(() => inBatches(stored.maxBatches, sendNext));
  return {
    publish: async () => {
      const batches = [...unfinished];
      awaited.add(batches);
      await sendAll().finally(() => awaited.delete(batches));
      await finishAll(batches);
    },
    turn: async () => {
      await sendAll();
      const failed = unreported;
      unreported = undefined;
      await failed;
    },
    drain: async () => {
      await Promise.allSettled(unfinished);
    },
  };
}

/** @returns when the outcomes within `PATIENCE_MS` are recorded, and when all are. Only the latter rejects for a failed command. */
async function sendBatch<Row>(
  producer: Producer,
  stored: StoredCommands<Row>,
  rows: readonly Row[],
): Promise<Record<'prompt' | 'finished', Promise<void>>> {
  const commands = await stored.commandsOf(rows).catch(async (error: unknown) => {
    await stored.markFailed(rows.map((row) => ({ row, isCertain: true })));
    throw error;
  });
  const sent = commands.map(({ command, instruments, route, terms, origin }) =>
    producer.publish(command, instruments, route, terms, origin),
  );
  const published: Row[] = [];
  const failed: FailedRow<Row>[] = [];
  const outcomes = rows.map(async (row, index) =>
    sent[index]?.then(
      () => published.push(row),
      (error: unknown) => failed.push({ row, isCertain: isCertainlyUnpublished(error) }),
    ),
  );
  const record = coalesced(async () => {
    if (published.length > 0) await stored.markPublished(published.splice(0));
    if (failed.length > 0) await stored.markFailed(failed.splice(0));
  });
  const prompt = settleWithin(Promise.all(outcomes), PATIENCE_MS, () => undefined).then(record);
  const late = outcomes.map((outcome) => Promise.allSettled([prompt, outcome]).then(record));
  return { prompt, finished: finishAll([prompt, ...late, ...sent]) };
}
