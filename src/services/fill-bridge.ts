import { loadConfig } from '../config/config';
import { databaseFault } from '../db/errors';
import { applyAcknowledgements } from '../db/executions/acknowledgements';
import { applyCancelConfirmations } from '../db/executions/cancel-confirmations';
import { applyMoveConfirmations } from '../db/executions/move-confirmations';
import { findAlreadyHandled } from '../db/executions/dedup';
import { quarantineMalformed } from '../db/executions/malformed-messages';
import { takeMovements } from '../db/executions/movements';
import { recordMovementOffsets } from '../db/money/movement-offsets';
import { storeCheckAnswers } from '../db/order-checks/answers';
import type { DuplicateLog } from '../db/orders/duplicates';
import type { Pool } from '../db/pool';
import { readOffsetsOf } from '../db/recovery/read-offsets';
import { claimSources } from '../db/venues/venue-sources';
import type { HashedExecution } from '../domain/content-hash';
import { withAdmin } from '../kafka/connections';
import { findGroups } from '../kafka/group-names';
import { KafkaUnavailableError } from '../kafka/producers';
import { movementFeedOf, topicNames } from '../kafka/topics';
import { createDeadLetterProducer, type DeadLetterProducer } from '../fill-bridge/dead-letter';
import { ExecutionConsumer } from '../fill-bridge/execution-consumer';
import type { ExecutionPorts, Server } from '../fill-bridge/execution-slice';
import type { ConsumerTimings } from '../fill-bridge/feed-consumer';
import { startMovementConsumer, type MovementPorts } from '../fill-bridge/movement-consumer';
import { settleWithin } from '../platform/deadline';
import { runProcess } from '../platform/lifecycle';
import { createLogger, type Logger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { connectClient } from '../temporal/connection';
import { TemporalUnavailableError } from '../temporal/interfaces';
import { awaitInstallation } from './shared/await-installation';
import { awaitServers } from './shared/await-servers';
import { awaitTopics, createKafkaClient, executionFeeds } from './shared/kafka-settings';
import { connectExecutionDelivery } from './shared/order-workflows';
import { databaseCheck, openAdminServer, openDatabase, openDuplicateLog } from './shared/process-resources';
import { temporalCheck, temporalWorkCheck } from './shared/temporal-client';
import { temporalServer } from './shared/temporal-server';
import { traceOrders } from './shared/tracing';
import { answersOf } from './tasks/answer-times';
import { startLagSampling } from './tasks/lag-sampling';
import { startTasks } from './tasks/start-task';
import { watchDeliveries, type WatchedDelivery } from './tasks/waiting-executions';

/** A process that waits longer for Kafka opens its admin port meanwhile, so that probes find it alive and not ready. */
const QUIET_START_MS = 30_000;

/** Changes to the process for tests. */
export interface FillBridgeOverrides {
  readonly wrapPorts?: (ports: ExecutionPorts) => ExecutionPorts;
  readonly timings?: Partial<ConsumerTimings>;
}

/** The fill-bridge: reads executions from Kafka and signals the workflows of their orders. It books movements itself. */
export async function runFillBridge({ wrapPorts, timings = {} }: FillBridgeOverrides = {}): Promise<void> {
  const config = loadConfig();
  const logger = createLogger('fill-bridge', config.LOG_LEVEL);
  const metrics = createMetrics({ processMetrics: true });
  await runProcess(logger, async (lifecycle, fail) => {
    await traceOrders(lifecycle, { config, logger, metrics }, 'fill-bridge');
    const mark = await awaitInstallation(lifecycle, { config, logger, metrics }, 'fill-bridge');
    const pool = await openDatabase(lifecycle, { config, logger, metrics, fail }, 'tekil fill-bridge', {
      readsByKey: true,
      kept: 1,
    });
    const temporal = await connectClient(temporalServer(config), logger, { metrics });
    lifecycle.started('temporal connection', () => temporal.close());
    const own = { lifecycle, config, logger, metrics, mainPool: pool };
    const delivery = watchDeliveries(own, connectExecutionDelivery(config, temporal.client, pool));
    startTasks('fill-bridge at once', own);
    const kafka = createKafkaClient(config, logger, 'tekil-fill-bridge');
    const deadLetters = createDeadLetterProducer(kafka, {
      topic: topicNames(config.KAFKA_TOPIC_PREFIX).deadLetters,
      timeoutMs: config.KAFKA_REQUEST_TIMEOUT_MS,
    });
    lifecycle.started('dead letter producer', () => deadLetters.close());
    const duplicates = openDuplicateLog(lifecycle, pool, logger);
    const connected = connectExecutionPorts(pool, delivery, deadLetters, duplicates, logger);
    const ports = { ...(wrapPorts?.(connected) ?? connected), noteAnswer: answersOf(own).note };
    const options = {
      parallelOrders: config.FILL_BRIDGE_PARALLEL_ORDERS,
      maxBackoffMs: config.FILL_BRIDGE_MAX_BACKOFF_MS,
      onFatal: fail,
      offsets: readOffsetsOf(pool, 'complete'),
      mark,
      timings,
    };
    const consumers: ExecutionConsumer[] = [];
    const checkTemporal = temporalCheck(temporal.client, config);
    const startReading = async (): Promise<void> => {
      await awaitTopics(config, logger);
      const find = () => withAdmin(kafka, (admin) => findGroups(admin, executionFeeds(config)));
      const groups = await awaitServers(find, logger);
      const feeds = groups.map((feed) => ({
        ...feed,
        consumer: new ExecutionConsumer(kafka, ports, { ...options, ...feed }, metrics, logger),
      }));
      consumers.push(...feeds.map(({ consumer }) => consumer));
      startLagSampling(own, kafka, groups);
      const movementPorts = connectMovementPorts(pool);
      const movements = groups
        .map(movementFeedOf)
        .map((feed) => startMovementConsumer(kafka, movementPorts, { ...options, ...feed }, metrics, logger));
      lifecycle.started('execution consumers', async () => {
        await Promise.all([...consumers, ...movements].map((consumer) => consumer.stop()));
      });
      await Promise.all(consumers.map((consumer) => awaitServers(() => consumer.start(), logger)));
      startTasks('fill-bridge', { ...own, kafka, checkTemporal, feeds });
    };
    const starting = startReading();
    await settleWithin(starting, QUIET_START_MS, () => undefined);
    const checkConsumers = async (): Promise<void> => {
      if (consumers.length === 0)
        throw new Error('it waits for Kafka, and is not an active member of its group');
      await Promise.all(consumers.map((consumer) => consumer.check()));
    };
    const checks = { database: databaseCheck(pool), executions: checkConsumers };
    const others = { temporal: temporalWorkCheck(temporal.client, config) };
    await openAdminServer(lifecycle, config, { logger, metrics }, checks, others);
    await starting;
  });
}

/** Connects the consumer to PostgreSQL, Temporal and the dead-letter topic. */
export function connectExecutionPorts(
  pool: Pool,
  delivery: WatchedDelivery,
  deadLetters: DeadLetterProducer,
  duplicates: DuplicateLog,
  logger: Logger,
): ExecutionPorts {
  return {
    claimSources: (venue, sources) => claimSources(pool, venue, sources),
    findAlreadyHandled: (executions) => findAlreadyHandled(pool, executions),
    acknowledge: (reports) => applyAcknowledgements(pool, reports).catch(leaveToWorkflows),
    confirmCancels: (reports) =>
      applyCancelConfirmations(pool, delivery.withoutRecent(reports)).catch(leaveToWorkflows),
    confirmMoves: (reports) =>
      applyMoveConfirmations(pool, delivery.withoutRecent(reports)).catch(leaveToWorkflows),
    deliver: (batch) => delivery.deliver(batch),
    storeCheckAnswers: (answers) =>
      storeCheckAnswers(pool, answers).catch((error: unknown) => {
        // Fills must not wait for them. An order whose checks stay unanswered has its own alert.
        logger.warn({ err: error }, 'the answers to checks of open orders could not be stored');
      }),
    recordDuplicate: (execution) => {
      duplicates.add(execution);
    },
    quarantine: async (messages) => {
      for (const { fields, detail, origin } of await quarantineMalformed(pool, messages)) {
        logger.warn(
          { ...fields, ...origin, fault: detail },
          'a report was quarantined and needs an operator',
        );
      }
    },
    publishDeadLetters: (letters) => deadLetters.publish(letters),
    unavailableServer,
  };
}

/** One report must not stop the others of its statement. Its own workflow shows why it fails. */
function leaveToWorkflows(error: unknown): ReadonlySet<HashedExecution> {
  if (databaseFault(error) === 'permanent') return new Set();
  throw error;
}

export function connectMovementPorts(pool: Pool): MovementPorts {
  return {
    claimSources: (venue, sources) => claimSources(pool, venue, sources),
    take: (read) => takeMovements(pool, read),
    pass: ({ topic, partition, lastOffset }) =>
      recordMovementOffsets(pool, [{ topic, partition, offset: lastOffset }], 'complete'),
    unavailableServer,
  };
}

function unavailableServer(error: unknown): Server | undefined {
  if (error instanceof TemporalUnavailableError) return 'temporal';
  if (error instanceof KafkaUnavailableError) return 'kafka';
  return databaseFault(error) === 'permanent' ? undefined : 'postgresql';
}

if (require.main === module) void runFillBridge();
