import { publishedAction, type PublishedAction } from '../contracts/published';
import { splitIntoBatches } from '../domain/batches';
import type { AcknowledgedProducer } from '../kafka/producers';
import { parseValue } from '../kafka/topic-reader';
import { readValues, type Recovery } from './recovery-parts';

/** The topic `operator-actions`, which tells what operators have done after a backup. Repeated messages are harmless. */

/** A character takes at most three bytes, so that a part fits into a request. */
const PART_CHARACTERS = 250_000;
/** Brokers take one megabyte by default. */
const REQUEST = { maxItems: 100, maxBytes: 800_000 } as const;

export async function sendActions(
  producer: AcknowledgedProducer,
  topic: string,
  actions: readonly PublishedAction[],
): Promise<void> {
  for (const batch of splitIntoBatches(actions.flatMap(partsOf), REQUEST)) {
    await producer.send(
      topic,
      batch.map((each) => ({ key: 'operators', value: JSON.stringify(each) })),
    );
  }
}

function partsOf(action: PublishedAction): PublishedAction[] {
  const text = JSON.stringify(action);
  if (text.length <= PART_CHARACTERS) return [action];
  const { before, after, input, ...head } = action;
  return Array.from({ length: Math.ceil(text.length / PART_CHARACTERS) }, (_, index) => ({
    ...head,
    part: { index, text: text.slice(index * PART_CHARACTERS, (index + 1) * PART_CHARACTERS) },
  }));
}

/**
 * Reads the whole topic, and returns each action once, oldest first. One whose parts are incomplete has no `input`.
 * @param select returns the messages that are wanted
 */
export async function readActions(
  recovery: Recovery,
  select: (messages: readonly PublishedAction[]) => Promise<PublishedAction[]>,
): Promise<PublishedAction[]> {
  const found = new Map<
    string,
    { readonly head: PublishedAction; readonly partition: number; readonly parts: Map<number, string> }
  >();
  const whole = { ...recovery, since: new Date(0).toISOString() };
  await readValues(whole, recovery.topics.operatorActions, publishedAction, async (messages, partition) => {
    for (const { part, ...head } of await select(messages)) {
      const known = found.get(head.id ?? head.at) ?? { head, partition, parts: new Map<number, string>() };
      if (part !== undefined) known.parts.set(part.index, part.text);
      found.set(head.id ?? head.at, known);
    }
  });
  // The key moves to another partition when partitions are added.
  const all = [...found.values()].sort((one, other) =>
    one.partition === other.partition ? 0 : byTime(one.head, other.head),
  );
  return inOrder(
    all.map(({ head, parts }) => parseValue(publishedAction, [...parts.values()].join('')) ?? head),
  );
}

/**
 * Sorts by time. That is the start of a transaction, which can be overtaken while it waits for a lock, so audit entries keep
 * the order in which they were published. An order-worker of version 0.3.0 has published some entries a second time, without their ids.
 */
function inOrder(actions: readonly PublishedAction[]): PublishedAction[] {
  const entries = actions.filter(({ id }) => id !== undefined);
  const times = new Set(entries.map(({ at }) => at));
  const asPublished = entries.values();
  return actions
    .filter(({ id, at }) => id !== undefined || !times.has(at))
    .sort(byTime)
    .map((action) => (action.id === undefined ? action : (asPublished.next().value ?? action)));
}

function byTime(one: PublishedAction, other: PublishedAction): number {
  return one.at < other.at ? -1 : 1;
}
