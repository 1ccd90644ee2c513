import { resolve } from 'node:path';
import { z } from 'zod';
import { ConfigError, type KafkaConfig } from '../../config/config';
import { fieldFaults, timestampField, venueSourceField } from '../../contracts/fields';
import type { DecoderSettings } from '../../fill-relay/decoder-thread';
import type { RelaySettings } from '../../fill-relay/fill-relay';
import { executionFeeds, executionTopicOf, movementFeeds } from './kafka-settings';

const TOPIC_MESSAGE = 'must be the name of the topic with your fills';
const DECODER_MESSAGE = 'must be the path of a module that exports "decoder"';
const POSITION = /^(0|[1-9]\d*):(0|[1-9]\d*)$/;

const relayVariables = z.object({
  FILL_TOPIC: z.string(TOPIC_MESSAGE).regex(/^[\w.-]{1,249}$/, TOPIC_MESSAGE),
  FILL_DECODER: z.string(DECODER_MESSAGE).min(1, DECODER_MESSAGE),
  FILL_SOURCE: venueSourceField,
  FILL_START: timestampField,
  FILL_SET_ASIDE: z
    .string()
    .default('')
    .transform((text): string[] => text.match(/[^\s,]+/g) ?? [])
    .refine(
      (positions) => positions.every((position) => POSITION.test(position)),
      'must be pairs of a partition and an offset separated by commas, e.g. 2:1207,0:88',
    ),
});

/** @throws {ConfigError} */
export function readRelaySettings(
  config: KafkaConfig,
): RelaySettings & { readonly decoder: DecoderSettings } {
  const { data, error } = relayVariables.safeParse(config);
  if (error !== undefined)
    throw invalid(fieldFaults(error).map(({ field, message }) => `${field}: ${message}`));
  const { FILL_TOPIC: topic, FILL_SOURCE: source } = data;
  // The relay would read its own messages, without end.
  if ([...executionFeeds(config), ...movementFeeds(config)].some((feed) => feed.topic === topic))
    throw invalid([`FILL_TOPIC: must not be ${topic}, which is Tekil's own topic; see KAFKA_TOPIC_PREFIX`]);
  const executionTopic = executionTopicOf(config, source);
  return {
    topic,
    executionTopic,
    source,
    groupId: relayGroupId(config, topic, executionTopic),
    startMs: Date.parse(data.FILL_START),
    setAside: new Set(data.FILL_SET_ASIDE),
    decoder: { path: resolve(data.FILL_DECODER), source, timeoutMs: config.FILL_DECODER_TIMEOUT_MS },
  };
}

/** The default names both topics: two installations in one group would each get only a part of the fills. */
export function relayGroupId(config: KafkaConfig, topic: string, executionTopic: string): string {
  return config.FILL_GROUP_ID ?? `tekil-fill-relay.${topic}.${executionTopic}`;
}

function invalid(problems: readonly string[]): ConfigError {
  return new ConfigError(['Invalid configuration:', ...problems].join('\n  '));
}
