import { Client, Connection } from '@temporalio/client';
import type { Config } from '../../config/config';
import { noteOfMassCancel } from '../../contracts/mass-cancels';
import { checkMigrations, findPendingMigrations } from '../../db/migrations';
import { readTradingStates } from '../../db/operators/lights';
import { checkVenues } from '../../db/operators/overview';
import { checkProcesses } from '../../db/operators/processes';
import { listMassCancels } from '../../db/orders/mass-cancels';
import { checkRecovery } from '../../db/recovery/recovery-runs';
import { requireWritable, type Pool } from '../../db/pool';
import { findRoleFaults, GRANT_REMEDY } from '../../db/roles/faults';
import { requireAllVenues } from '../../db/venues/register-venues';
import { durationText } from '../../domain/dedup-window';
import { lightsOf, type Light } from '../../domain/lights';
import { nounFor } from '../../domain/noun-for';
import { judgeTemporalVersion } from '../../domain/safety/deployment';
import { noteIf, unsafeIf } from '../../domain/safety/finding';
import { withAdmin } from '../../kafka/connections';
import {
  describeTopics,
  hasChosenReplicas,
  laggingRisk,
  leaderFault,
  replicationRisk,
  retentionRisk,
  sizeRisk,
  type TopicFacts,
} from '../../kafka/topic-safety';
import { movementTopics, topicConfigs, topicNames } from '../../kafka/topics';
import type { CheckResult, NamedResult } from '../../platform/check-result';
import { failureText } from '../../platform/failure-text';
import { Lifecycle } from '../../platform/lifecycle';
import { silentLogger } from '../../platform/logger';
import { PinError } from '../../platform/pin';
import { checkProbe } from '../../platform/probe/watch';
import { findSequenceFaults, listSequences } from '../../platform/sequences';
import { dataConverterOf, serverOptions } from '../../temporal/connection';
import { findUnsearchable } from '../../temporal/search-attributes';
import { listJournals } from '../../venues/kit/stored-messages';
import { guardCommand, noteMissingPin } from './installation-pin';
import { createKafkaClient, topicOptions } from './kafka-settings';
import { openJournals } from './operator-connections';
import { openPool } from './process-resources';
import { judgeInstallation, judgeSettings, type StatusLine } from './safeguards';
import { answerInTime, CHECK_TIMEOUT_MS, checkSystem, runCheck } from './system-checks';
import { temporalServer } from './temporal-server';

const CONNECTIONS = 4;
const CLOSE_TIMEOUT_MS = 200;

/**
 * Checks the three servers with their settings, everything that the console's System page shows, and then the safeguards. Each
 * check has a time limit.
 * @param backupAgeMs how far back a recovery must be able to read
 * @param patience the factor for the time limits
 */
export async function readStatus(settings: Config, backupAgeMs: number, patience = 1): Promise<StatusLine[]> {
  const timeoutMs = CHECK_TIMEOUT_MS * patience;
  const config = withPatience(settings, patience);
  const logger = silentLogger();
  const lifecycle = new Lifecycle(logger, CLOSE_TIMEOUT_MS);
  const pool = openPool(lifecycle, config, logger, 'tekil status', { size: CONNECTIONS });
  const temporal = openTemporal(lifecycle, config);
  const journals = openJournals(lifecycle, config, pool, logger);
  const venues = requireAllVenues(pool, config.VENUES).then(() => checkVenues(pool));
  const [postgres, ...others] = await Promise.all([
    checkPostgres(pool, journals, timeoutMs),
    checkTemporal(temporal, config.TEMPORAL_ADDRESS, backupAgeMs, timeoutMs),
    checkKafka(config, backupAgeMs, timeoutMs),
    runCheck('recovery', checkRecovery(pool), timeoutMs),
    checkSystem(config, { temporal, pool, logger }, timeoutMs),
    runCheck('venues', venues, timeoutMs),
    runCheck('processes', checkProcesses(pool), timeoutMs),
    journals === pool ? [] : probeJournals(journals, timeoutMs),
    nameRefusal(config, timeoutMs),
    nameMassCancels(pool, timeoutMs),
  ]);
  const isReadable = postgres.some(({ state }) => state === 'ok');
  const safeguards = isReadable ? await checkSafeguards(config, pool, journals, timeoutMs) : [];
  const states = await answerInTime(readTradingStates(pool), timeoutMs).catch(() => undefined);
  await lifecycle.stop();
  const lines = [...postgres, ...others.flat(), ...safeguards];
  return [
    ...lines.map(({ state, name, detail }) => ({ state, name, detail })),
    lineOf(lightsOf(lines, states)),
  ];
}

function withPatience(config: Config, patience: number): Config {
  return {
    ...config,
    DATABASE_CONNECT_TIMEOUT_MS: config.DATABASE_CONNECT_TIMEOUT_MS * patience,
    DATABASE_STATEMENT_TIMEOUT_MS: config.DATABASE_STATEMENT_TIMEOUT_MS * patience,
    KAFKA_REQUEST_TIMEOUT_MS: config.KAFKA_REQUEST_TIMEOUT_MS * patience,
    TEMPORAL_RPC_TIMEOUT_MS: config.TEMPORAL_RPC_TIMEOUT_MS * patience,
  };
}

/** The header of the console. A fault has its own line, and a halt is none, so this one fails nothing. */
function lineOf(lights: readonly Light[]): StatusLine {
  const state = lights.every((light) => light.state === 'good') ? 'ok' : 'note';
  return { state, name: 'lights', detail: lights.map(({ text }) => text).join(' | ') };
}

/** A safeguard that can't be read may be missing, so that fails. */
async function checkSafeguards(
  config: Config,
  pool: Pool,
  journals: Pool,
  timeoutMs: number,
): Promise<StatusLine[]> {
  const failureOf =
    (name: string) =>
    (error: unknown): StatusLine[] => [
      { state: 'FAILED', name, detail: `could not be checked: ${failureText(error)}` },
    ];
  const lines = await Promise.all([
    judgeInstallation(config, pool, journals, timeoutMs).catch(failureOf('safeguards')),
    noteMissingPin(pool, config).then(
      (gaps) => gaps.flatMap((gap) => unsafeIf(true, 'pin', gap)),
      failureOf('pin'),
    ),
  ]);
  return [...lines.flat(), ...judgeSettings(config)];
}

/** Checks Tekil's database, and the sequences in it and in the adapters' journals. */
export async function checkPostgres(
  pool: Pool,
  journals: Pool,
  timeoutMs = CHECK_TIMEOUT_MS,
): Promise<NamedResult[]> {
  const [server, ...sequences] = await Promise.all([
    runCheck('PostgreSQL', inspectPostgres(pool), timeoutMs, 'DATABASE_URL: '),
    checkSequences(pool, 'DATABASE_URL', ['public'], timeoutMs),
    journals === pool ? [] : checkSequences(journals, 'VENUE_DATABASE_URL', [], timeoutMs),
  ]);
  if (server.some(({ state }) => state === 'FAILED')) return server;
  // Both users may see the same journal.
  return [...server, ...new Map(sequences.flat().map((line) => [line.detail, line])).values()];
}

/** @param schemas are checked besides all journals */
function checkSequences(
  pool: Pool,
  setting: string,
  schemas: readonly string[],
  timeoutMs: number,
): Promise<NamedResult[]> {
  const name = 'PostgreSQL';
  const unchecked = (reason: string): NamedResult[] => [
    { state: 'pending', name, detail: `${setting}: sequences were not checked: ${reason}` },
  ];
  const check = async (): Promise<NamedResult[]> => {
    const journals = (await listJournals(pool)).map(({ schema }) => schema);
    const sequences = await listSequences(pool, [...schemas, ...journals]);
    const faults = await findSequenceFaults(pool, sequences);
    const isComplete = sequences.every(({ isReadable }) => isReadable);
    return [
      ...faults.map((detail) => ({ state: 'FAILED', name, detail }) as const),
      ...(isComplete ? [] : unchecked(`the user can't read all; ${GRANT_REMEDY}`)),
    ];
  };
  return answerInTime(check(), timeoutMs).catch((error: unknown) => unchecked(failureText(error)));
}

/** Only a query shows the search attributes. Orders need no queries, so one that is slow or forbidden fails nothing. */
async function checkTemporal(
  temporal: Client,
  address: string,
  neededMs: number,
  timeoutMs: number,
): Promise<NamedResult[]> {
  const [name, { namespace }] = ['Temporal', temporal.options];
  const [server, missing] = await Promise.all([
    runCheck(name, inspectTemporal(temporal, neededMs), timeoutMs, `${address}: `),
    answerInTime(findUnsearchable(temporal.connection, namespace), timeoutMs).catch(failureText),
  ]);
  if (server.some(({ state }) => state === 'FAILED')) return server;
  if (typeof missing === 'string')
    return [...server, { state: 'pending', name, detail: `search attributes were not checked: ${missing}` }];
  if (missing.length === 0) return server;
  const attributes = `${nounFor(missing.length, 'search attribute')} ${missing.join(', ')}`;
  const detail = `${address}: the namespace ${namespace} lacks the ${attributes}; run "tekil bootstrap"`;
  return [{ state: 'FAILED', name, detail }];
}

/** Adapters with a database of their own show their findings there. Its address may be closed to this machine, so nothing fails. */
async function probeJournals(journals: Pool, timeoutMs: number): Promise<NamedResult[]> {
  const { state, detail } = await checkProbe(journals, timeoutMs);
  return state === 'ok' ? [] : [{ state: 'pending', name: 'probe', detail: `VENUE_DATABASE_URL: ${detail}` }];
}

/** No process would start with these settings. The other checks only read, so they run all the same. */
async function nameRefusal(config: Config, timeoutMs: number): Promise<NamedResult[]> {
  const failure = await answerInTime(guardCommand(config), timeoutMs).catch((error: unknown) => error);
  return failure instanceof PinError ? [{ state: 'FAILED', name: 'pin', detail: failure.message }] : [];
}

/** A running cancel-all is no fault: an operator has decided it. If PostgreSQL doesn't answer, its own line says so. */
async function nameMassCancels(pool: Pool, timeoutMs: number): Promise<NamedResult[]> {
  const requests = await answerInTime(listMassCancels(pool), timeoutMs).catch(() => []);
  return requests
    .filter(({ endedAt }) => endedAt === undefined)
    .map((request) => ({ state: 'pending', name: 'cancel-all', detail: noteOfMassCancel(request) }));
}

/** Unlike the client of a process, this one neither waits for the server nor retries. */
function openTemporal(lifecycle: Lifecycle, config: Config): Client {
  const server = temporalServer(config);
  const connection = Connection.lazy({ ...serverOptions(server), interceptors: [] });
  lifecycle.started('temporal connection', () => connection.close());
  return new Client({ connection, namespace: server.namespace, dataConverter: dataConverterOf(server) });
}

async function inspectPostgres(pool: Pool): Promise<CheckResult[]> {
  const risks = await findRoleFaults(pool);
  const { length: pending } = await findPendingMigrations(pool);
  if (pending > 0)
    throw new Error(`the schema lacks ${pending} ${nounFor(pending, 'migration')}; run "tekil bootstrap"`);
  await checkMigrations(pool);
  await requireWritable(pool);
  return working('writable, with all migrations', risks);
}

async function inspectTemporal(temporal: Client, neededMs: number): Promise<CheckResult[]> {
  const { namespace } = temporal.options;
  const { config } = await temporal.workflowService.describeNamespace({ namespace });
  const keptMs = Number(config?.workflowExecutionRetentionTtl?.seconds ?? 0) * 1_000;
  const risk = `ended workflows are kept for ${durationText(keptMs)}, but a recovery needs ${durationText(neededMs)}; raise the namespace's retention`;
  const { serverVersion } = await temporal.workflowService.getSystemInfo({});
  const outdated = judgeTemporalVersion(serverVersion).map(({ detail }) => detail);
  return working(`has the namespace ${namespace}`, [...(keptMs < neededMs ? [risk] : []), ...outdated]);
}

function checkKafka(config: Config, neededMs: number, timeoutMs: number): Promise<StatusLine[]> {
  return answerInTime(inspectKafka(config, neededMs), timeoutMs).catch((error: unknown) => [
    { state: 'FAILED', name: 'Kafka', detail: `${config.KAFKA_BROKERS.join(',')}: ${failureText(error)}` },
  ]);
}

async function inspectKafka(config: Config, neededMs: number): Promise<StatusLine[]> {
  const options = topicOptions(config);
  const optional = movementTopics(options);
  const names = topicConfigs(options)
    .map(({ topic }) => topic)
    .filter((name) => !optional.includes(name));
  const topics = await withAdmin(
    createKafkaClient(config, silentLogger(), 'tekil-checks'),
    async (admin) => {
      const existing = await admin.listTopics();
      const missing = names.filter((name) => !existing.includes(name));
      if (missing.length > 0) throw new Error(`lacks ${missing.join(', ')}; run "tekil bootstrap"`);
      const found = await describeTopics(admin, names);
      for (const name of optional.filter((each) => existing.includes(each)))
        found.push(...(await describeTopics(admin, [name]).catch(() => [])));
      return found;
    },
    { retry: { retries: 0 } },
  );
  const faults = risksOf(topics, leaderFault);
  if (faults.length > 0) throw new Error(faults.join('; '));
  const { deadLetters } = topicNames(config.KAFKA_TOPIC_PREFIX);
  const recovered = topics.filter(({ topic }) => topic !== deadLetters);
  const lacking = optional.filter((name) => !topics.some(({ topic }) => topic === name)).join(', ');
  const step = `fees and other movements wait for ${lacking}; run "tekil bootstrap" and "tekil kafka-acls" as an administrator`;
  const isAsChosen = (topic: TopicFacts): boolean =>
    hasChosenReplicas(topic, config.KAFKA_REPLICATION_FACTOR);
  const risks = [
    ...(lacking === '' ? [] : [step]),
    ...risksOf(topics, (topic) => (isAsChosen(topic) ? undefined : replicationRisk(topic))),
    ...risksOf(topics, laggingRisk),
    ...risksOf(recovered, (topic) => retentionRisk(topic, neededMs)),
  ];
  const detail = lacking === '' ? 'has all topics' : 'has all topics for orders';
  const few = `KAFKA_REPLICATION_FACTOR is ${config.KAFKA_REPLICATION_FACTOR}, so a lost broker can stop trading or lose messages`;
  return [
    ...working(detail, risks, risksOf(topics, sizeRisk)).map((result) => ({
      state: result.state,
      name: 'Kafka',
      detail: result.detail,
    })),
    ...noteIf(topics.some(isAsChosen), 'Kafka', few),
  ];
}

/** The results of a server that works, with its unsafe settings and open steps. */
function working(detail: string, risks: readonly string[], pending: readonly string[] = []): CheckResult[] {
  return [
    { state: 'ok', detail },
    ...pending.map((step) => ({ state: 'pending', detail: step }) as const),
    ...risks.map((risk) => ({ state: 'UNSAFE', detail: risk }) as const),
  ];
}

/** Returns each risk once, with the topics that have it. */
function risksOf(topics: readonly TopicFacts[], riskOf: (topic: TopicFacts) => string | undefined): string[] {
  return [...new Set(topics.flatMap((topic) => riskOf(topic) ?? []))].map((risk) => {
    const names = topics.filter((topic) => riskOf(topic) === risk).map(({ topic }) => topic);
    return `${risk} (${names.toSorted().join(', ')})`;
  });
}
