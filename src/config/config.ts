import { z } from 'zod';
import { MAIN_VENUE } from '../domain/venue';
import { ConfigError } from './config-error';
import { databaseSettings } from './database';
import { fillBridgeSettings, fillRelaySettings } from './executions';
import { apiSettings } from './http-api';
import { kafkaSettings } from './kafka';
import { consoleSettings, statementSettings } from './operators';
import { orderSettings } from './orders';
import { healthSettings, logSettings } from './processes';
import { gateClientSettings, quoteHealthSettings } from './quotes';
import { retentionSettings } from './retention';
import { OWNER_URL, readSecrets, resolveDatabaseUrls, SECRETS } from './secrets';
import { codecSettings, temporalSettings } from './temporal';
import { tracingSettings } from './tracing';
import {
  alpacaSettings,
  fixAdapterSettings,
  simulatedVenueSettings,
  venueAdapterSettings,
  venueSettings,
} from './venues';

export { ConfigError };

/**
 * All environment variables of Tekil, a file for each subject. Nothing outside this folder reads `process.env`, but the tracing. The unit is the
 * end of the name. A test keeps .env.example in line with the names, defaults and comments.
 */
export const environment = z.object({
  ...databaseSettings,
  ...temporalSettings,
  ...kafkaSettings,
  ...apiSettings,
  ...healthSettings,
  ...orderSettings,
  ...venueSettings,
  ...retentionSettings,
  ...statementSettings,
  ...fillBridgeSettings,
  ...fillRelaySettings,
  ...gateClientSettings,
  ...quoteHealthSettings,
  ...consoleSettings,
  ...codecSettings,
  ...venueAdapterSettings,
  ...fixAdapterSettings,
  ...alpacaSettings,
  ...simulatedVenueSettings,
  ...logSettings,
  ...tracingSettings,
});

export type Config = Readonly<z.output<typeof environment>>;

/** The variables on the left have no effect, or less than their name promises, without those on the right. */
const REQUIRED_WITH: readonly (readonly [keyof Config, keyof Config])[] = [
  ...(['TEMPORAL', 'KAFKA', 'API', 'GATE', 'CONSOLE', 'FIX'] as const).flatMap((of) => [
    [`${of}_TLS_CERT_FILE`, `${of}_TLS_KEY_FILE`] as const,
    [`${of}_TLS_KEY_FILE`, `${of}_TLS_CERT_FILE`] as const,
  ]),
  ['TEMPORAL_TLS_CA_FILE', 'TEMPORAL_TLS'],
  ['TEMPORAL_TLS_CERT_FILE', 'TEMPORAL_TLS'],
  ['TEMPORAL_API_KEY', 'TEMPORAL_TLS'],
  ['TEMPORAL_REQUIRE_ENCRYPTION', 'TEMPORAL_ENCRYPTION_KEYS_FILE'],
  ['KAFKA_TLS_CA_FILE', 'KAFKA_TLS'],
  ['KAFKA_TLS_CERT_FILE', 'KAFKA_TLS'],
  ['FIX_PASSWORD', 'FIX_USERNAME'],
  ['KAFKA_SASL_USERNAME', 'KAFKA_SASL_MECHANISM'],
  ['KAFKA_SASL_USERNAME', 'KAFKA_SASL_PASSWORD'],
  ['KAFKA_SASL_PASSWORD', 'KAFKA_SASL_USERNAME'],
  ['KAFKA_SASL_TOKEN_MODULE', 'KAFKA_SASL_MECHANISM'],
];

const checkedEnvironment = environment.superRefine((config, context) => {
  const isSet = (name: keyof Config): boolean => config[name] !== undefined && config[name] !== false;
  for (const [name, required] of REQUIRED_WITH) {
    if (!isSet(name) || isSet(required)) continue;
    context.addIssue({ code: 'custom', path: [name], message: `needs ${required} as well` });
  }
  const login =
    config.KAFKA_SASL_MECHANISM === 'oauthbearer' ? 'KAFKA_SASL_TOKEN_MODULE' : 'KAFKA_SASL_USERNAME';
  if (isSet('KAFKA_SASL_MECHANISM') && !isSet(login)) {
    context.addIssue({ code: 'custom', path: ['KAFKA_SASL_MECHANISM'], message: `needs ${login} as well` });
  }
  if (
    config.TEMPORAL_SUBMISSION_ACCOUNTS.length > 0 &&
    config.TEMPORAL_SUBMISSION_TASK_QUEUE === config.TEMPORAL_TASK_QUEUE
  ) {
    const message = 'need a TEMPORAL_SUBMISSION_TASK_QUEUE that differs from TEMPORAL_TASK_QUEUE';
    context.addIssue({ code: 'custom', path: ['TEMPORAL_SUBMISSION_ACCOUNTS'], message });
  }
  checkNexusAccounts(config, context);
  checkVenues(config, context);
});

function checkNexusAccounts(config: Config, context: z.RefinementCtx): void {
  for (const { accountId } of config.TEMPORAL_NEXUS_ACCOUNTS) {
    if (config.TEMPORAL_SUBMISSION_ACCOUNTS.includes(accountId)) continue;
    const message = `${accountId} must be in TEMPORAL_SUBMISSION_ACCOUNTS as well`;
    context.addIssue({ code: 'custom', path: ['TEMPORAL_NEXUS_ACCOUNTS'], message });
  }
}

function checkVenues(
  { VENUES = [], VENUE_HEALTH_URLS = [], VENUE_CHECKS = [], EXECUTION_SOURCES = [] }: Config,
  context: z.RefinementCtx,
): void {
  for (const [setting, pairs] of Object.entries({ VENUE_HEALTH_URLS, VENUE_CHECKS })) {
    const unknown = pairs.find(({ venue }) => venue !== MAIN_VENUE && !VENUES.includes(venue));
    if (unknown === undefined) continue;
    const message = `${unknown.venue} is neither main nor in VENUES`;
    context.addIssue({ code: 'custom', path: [setting], message });
  }
  const taken = VENUES.find((venue) =>
    EXECUTION_SOURCES.some(({ topic }) => topic === `${venue}.executions` || topic === venue),
  );
  if (taken !== undefined) {
    const message = `${taken} needs the topic ${taken}.executions and the topic ${taken}.movements, but EXECUTION_SOURCES gives one to main`;
    context.addIssue({ code: 'custom', path: ['VENUES'], message });
  }
}

/** Kubernetes sets NAME_PORT=tcp://ADDRESS:PORT for each service of a namespace, which may be called `console` or `api`. */
function isServiceLink([name, value = '']: readonly [string, string | undefined]): boolean {
  return name.endsWith('_PORT') && /^(tcp|udp|sctp):\/\/([\d.]+|\[[\da-f:]+\]):\d+$/.test(value);
}

function parseEnvironment<T>(schema: z.ZodType<T>, given: NodeJS.ProcessEnv, secrets = SECRETS): T {
  const source = { ...given, ...readSecrets(given, secrets) };
  const variables = Object.entries(source).filter((variable) => !isServiceLink(variable));
  const parsed = schema.safeParse(Object.fromEntries(variables));
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const variable = issue.path.map(String).join('.');
    const isMissing = source[issue.path[0] as string] === undefined;
    return `  ${variable}: ${isMissing ? 'not set' : issue.message}`;
  });
  throw new ConfigError(`Invalid configuration:\n${problems.join('\n')}`);
}

/** Reads and checks the environment, except for the owner's URL. @throws {ConfigError} */
export function loadConfig(source: NodeJS.ProcessEnv = process.env): Config {
  const settings = Object.entries(source).filter(([name]) => !name.startsWith(OWNER_URL));
  return parseEnvironment(checkedEnvironment, Object.fromEntries(settings));
}

/** Reads and checks only these settings. @throws {ConfigError} */
export function loadSettings<Name extends keyof Config>(...names: readonly Name[]): Pick<Config, Name> {
  const schema = z.object(Object.fromEntries(names.map((name) => [name, environment.shape[name]])));
  const secrets = names.filter((name) => name === OWNER_URL || SECRETS.includes(name));
  return parseEnvironment<unknown>(schema, process.env, secrets) as Pick<Config, Name>;
}

/** These pass the check in the place of an address that a program doesn't need. */
const UNUSED_ADDRESSES = {
  DATABASE_URL: 'postgres://unused',
  TEMPORAL_ADDRESS: 'unused:0',
  KAFKA_BROKERS: 'unused:0',
};

type Server = keyof typeof UNUSED_ADDRESSES;

/** The settings of a program that uses only some servers. The pin also compares the other addresses, if they are set. */
export type ConfigFor<Used extends Server> = Omit<Config, Server> &
  Partial<Pick<Config, Server>> &
  Pick<Config, Used>;

/** Like `loadConfig`, but the addresses of the other servers may be missing. @throws {ConfigError} */
export function loadConfigFor<Used extends Server>(
  used: readonly Used[],
  given: NodeJS.ProcessEnv = process.env,
): ConfigFor<Used> {
  const source = resolveDatabaseUrls({ ...given });
  const isLeftOut = (name: string): boolean =>
    name in UNUSED_ADDRESSES && !used.some((server) => server === name) && (source[name] ?? '') === '';
  const unused = Object.entries(UNUSED_ADDRESSES).filter(([name]) => isLeftOut(name));
  const config = loadConfig({ ...source, ...Object.fromEntries(unused) });
  return Object.fromEntries(Object.entries(config).filter(([name]) => !isLeftOut(name))) as ConfigFor<Used>;
}

/** For processes that use none of the three servers: quote-health and codec-server. */
export type StandaloneConfig = ConfigFor<never>;

/** Like `loadConfig`, but the addresses of the servers may be missing. @throws {ConfigError} */
export function loadStandaloneConfig(source: NodeJS.ProcessEnv = process.env): StandaloneConfig {
  return loadConfigFor([], source);
}

/** For programs that use only Kafka, such as the check of a venue adapter. */
export type KafkaConfig = ConfigFor<'KAFKA_BROKERS'>;

/** Reads the environment with some changes. The addresses of the other servers may be missing. @throws {ConfigError} */
export function loadKafkaConfig(changes: NodeJS.ProcessEnv): KafkaConfig {
  return loadConfigFor(['KAFKA_BROKERS'], { ...process.env, ...changes });
}

/** For commands that use Temporal, and at most the database of their `--database-url`. */
export type TemporalConfig = ConfigFor<'TEMPORAL_ADDRESS'>;

/** @throws {ConfigError} */
export function loadTemporalConfig(): TemporalConfig {
  return loadConfigFor(['TEMPORAL_ADDRESS']);
}

/** For venue adapters, which need a database for their journal but not Temporal. */
export type AdapterConfig = ConfigFor<'DATABASE_URL' | 'KAFKA_BROKERS'>;

/** Like `loadConfig`, for a venue adapter. @throws {ConfigError} */
export function loadAdapterConfig(given: NodeJS.ProcessEnv = process.env): AdapterConfig {
  const source = resolveDatabaseUrls({ ...given });
  const { VENUE_DATABASE_URL: own, DATABASE_URL: shared = own } = source;
  return loadConfigFor(['DATABASE_URL', 'KAFKA_BROKERS'], { ...source, DATABASE_URL: shared });
}

/** The names of all variables, in order. Tests compare .env.example and docker-compose.yml with them. */
export const CONFIG_VARIABLES: readonly string[] = Object.keys(environment.shape);
