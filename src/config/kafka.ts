import { z } from 'zod';
import { hostAndPort, idPrefix, onOff, positiveInt, secretFile, textFile } from './fields';

/** The connection to Kafka, and the topics. */
export const kafkaSettings = {
  /** One or more brokers, separated by commas. */
  KAFKA_BROKERS: z
    .string()
    .transform((text) => text.split(',').map((broker) => broker.trim()))
    .pipe(z.array(hostAndPort).min(1)),
  /** `on` connects with TLS. */
  KAFKA_TLS: onOff.default(false),
  /** The file with the certificate of the authority that signed the brokers'; the default are the public ones. */
  KAFKA_TLS_CA_FILE: textFile.optional(),
  /** The file with the client certificate, if the brokers require one. */
  KAFKA_TLS_CERT_FILE: textFile.optional(),
  /** The file with the private key of the client certificate. */
  KAFKA_TLS_KEY_FILE: textFile.optional(),
  /** `plain`, `scram-sha-256`, `scram-sha-512` or `oauthbearer`, if the brokers require a login. */
  KAFKA_SASL_MECHANISM: z.enum(['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer']).optional(),
  /** The user name for all mechanisms except `oauthbearer`. */
  KAFKA_SASL_USERNAME: z.string().min(1).optional(),
  /** The password of this user. */
  KAFKA_SASL_PASSWORD: z.string().min(1).optional(),
  /** The file with KAFKA_SASL_PASSWORD, in its place; it is read for each login. */
  KAFKA_SASL_PASSWORD_FILE: secretFile,
  /** For `oauthbearer`: the path of a module whose function `token` returns a promise of a token; each login calls it, so it should cache the token. */
  KAFKA_SASL_TOKEN_MODULE: z.string().min(1).optional(),
  /** Prefix of all topics and consumer groups, for several installations on one Kafka cluster. */
  KAFKA_TOPIC_PREFIX: idPrefix,
  /** The topic of each venue adapter and the sources it may report, e.g. VENUE-A:executions.a,VENUE-B:executions.b; unset means one topic for all. */
  EXECUTION_SOURCES: z
    .string()
    .regex(
      /^[^\s:,]{1,256}:[\w.-]{1,200}(,[^\s:,]{1,256}:[\w.-]{1,200})*$/,
      'must be pairs of a source and a topic separated by commas, e.g. VENUE-A:executions.a',
    )
    .transform((text) =>
      text.split(',').map((pair) => {
        const [source = '', topic = ''] = pair.split(':');
        return { source, topic };
      }),
    )
    .optional(),
  /** The consumer group of fill-bridge, after KAFKA_TOPIC_PREFIX; a new group reads the executions topic from its beginning. */
  KAFKA_EXECUTIONS_GROUP_ID: z.string().min(1).default('tekil-fill-bridge'),
  /** Number of partitions of the topics that Tekil creates. */
  KAFKA_PARTITIONS: positiveInt.default(6),
  /** Replication factor of the topics that Tekil creates; unset means 3. With fewer brokers, no topic is created. */
  KAFKA_REPLICATION_FACTOR: positiveInt.optional(),
  /** Time limit for one request to a broker. */
  KAFKA_REQUEST_TIMEOUT_MS: positiveInt.default(5_000),
  /** Time limit for publishing one venue command; must be shorter than a local activity may take (2 s). */
  KAFKA_PUBLISH_TIMEOUT_MS: positiveInt.default(1_000),
};
