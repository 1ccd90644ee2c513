import type { KafkaMessage } from 'kafkajs';
import { DATED_HEADER } from '../contracts/movement-event';
import { setAsideKey, setAsideReportOf } from '../contracts/set-aside-report';
import { splitIntoBatches } from '../domain/batches';
import { payloadText } from '../kafka/consumed-executions';
import type { AcknowledgedProducer } from '../kafka/producers';
import { movementTopicOf } from '../kafka/topics';
import type { Metrics } from '../platform/metrics';
import type { Outgoing, Translation } from './translation';

export interface RelayRoute {
  /** The firm's topic. */
  readonly topic: string;
  readonly executionTopic: string;
  readonly source: string;
}

export interface TranslatedMessage {
  readonly position: string;
  readonly message: Pick<KafkaMessage, 'value'>;
  readonly translation: Translation;
}

/** @throws {KafkaUnavailableError} after which any of the reports may have been published */
export type Publish = (translated: readonly TranslatedMessage[]) => Promise<void>;

const REQUEST_LIMITS = { maxItems: 2_000, maxBytes: 500_000 };
/** A decoder that puts ids into its reasons must not create a series for each. */
const MAX_SKIP_REASONS = 50;
/** A decoder has no other time than the one in the message. */
const DATED = { [DATED_HEADER]: 'true' };

/** Names a message for operators, and in FILL_SET_ASIDE. */
export function positionOf(partition: number, { offset }: Pick<KafkaMessage, 'offset'>): string {
  return `${partition}:${offset}`;
}

/** Returns a function that publishes translations in their order, and counts them. */
export function createPublisher(
  producer: AcknowledgedProducer,
  route: RelayRoute,
  metrics: Metrics,
): Publish {
  const reasons = new Set<string>();
  const count = ({ skip, unread }: Translation): void => {
    if (skip === undefined) {
      metrics.fillRelayMessages.inc({ verdict: unread.length > 0 ? 'set_aside' : 'relayed' });
      return;
    }
    if (reasons.size < MAX_SKIP_REASONS) reasons.add(skip);
    metrics.fillRelaySkips.inc({ reason: reasons.has(skip) ? skip : 'other' });
  };
  const send = async (topic: string, messages: readonly Outgoing[]): Promise<void> => {
    for (const batch of splitIntoBatches(messages, REQUEST_LIMITS, ({ value }) => value.length))
      await producer.send(topic, batch);
  };
  return async (translated) => {
    const executions = translated.flatMap((each) => [
      ...each.translation.executions,
      ...setAsideReports(each, route),
    ]);
    const movements = translated
      .flatMap(({ translation }) => translation.movements)
      .map((movement) => ({ ...movement, headers: DATED }));
    await send(route.executionTopic, executions);
    await send(movementTopicOf(route.executionTopic), movements);
    for (const { translation } of translated) count(translation);
  };
}

/** A message that is read again gives the same reports, so it is quarantined once. */
function setAsideReports(
  { position, message, translation }: TranslatedMessage,
  { topic, source }: RelayRoute,
): Outgoing[] {
  return translation.unread.map((unread) => {
    const report = setAsideReportOf({
      ...unread,
      source,
      fault: `message ${position} of ${topic}: ${unread.fault}`,
      raw: message.value === null ? '' : payloadText(message.value),
    });
    return { key: setAsideKey(report), value: JSON.stringify(report) };
  });
}
