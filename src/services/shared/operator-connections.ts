import type { Client } from '@temporalio/client';
import type { Config } from '../../config/config';
import { areGroupsBehind } from '../../db/hand-overs';
import type { Pool } from '../../db/pool';
import { orderWorkflowId } from '../../domain/order';
import { groupWorkflowId } from '../../domain/order-groups/group';
import type { OperatorDeps, OrderDeps } from '../../http/dependencies';
import { CloseQueue } from '../../http/positions/close-queue';
import { readPayload } from '../../kafka/parse-execution';
import type { NamedResult } from '../../platform/check-result';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import { rootIdsOf } from '../../platform/trace-ids';
import { createGateClient } from '../../quotes/client/gate-client';
import { isInQueue, wakeGroupWorkflow } from '../../temporal/group-workflows';
import { findOrderRuns } from '../../temporal/order-runs';
import { readJournalTimes, readVenueMessages } from '../../venues/kit/stored-messages';
import { readFixSessions } from './fix-sessions';
import { readQuotes } from './gate-board';
import { connectExecutionDelivery, orderWorkflowSettings } from './order-workflows';
import { openPool, poolOf } from './process-resources';
import { checkAdapters, checkSystem, runCheck } from './system-checks';
import { temporalCheck } from './temporal-client';

const MAX_CLOSE_WAIT_MS = 4_000;

type Connected = Omit<OperatorDeps, keyof OrderDeps | 'eventStreams'>;

/** Connects the operators' routes to Temporal, Kafka and the quote gate. order-api and console serve these routes. */
export function connectOperatorParts(
  lifecycle: Lifecycle,
  config: Config,
  temporal: Client,
  pool: Pool,
  logger: Logger,
): Connected {
  const journals = openJournals(lifecycle, config, pool, logger);
  const queue = orderWorkflowSettings(config);
  const check = async (): Promise<NamedResult[]> => {
    const adapters = runCheck('adapter', checkAdapters(config, pool, journals));
    return [...(await checkSystem(config, { temporal, pool, logger })), ...(await adapters)];
  };
  // Each open console asks for the overview and the lights at the same time.
  let checking: Promise<NamedResult[]> | undefined;
  return {
    executions: connectExecutionDelivery(config, temporal, pool),
    readPayload,
    firmName: config.FIRM_NAME,
    cancelPool: poolOf({ lifecycle, config, logger }, 'cancel requests'),
    publishCancels: () => Promise.resolve(),
    askGate: createGateClient({ url: config.QUOTE_GATE_URL, timeoutMs: config.QUOTE_GATE_TIMEOUT_MS })
      .askGate,
    maxOpenGroups: config.ORDER_GROUPS_MAX_OPEN,
    areGroupsBehind: async (key) => {
      // Without Temporal, the fills of a group wouldn't be booked.
      await isInQueue(temporal, queue.rpcTimeoutMs, groupWorkflowId(key));
      return areGroupsBehind(pool, key.accountId);
    },
    closeQueue: new CloseQueue({
      pool,
      maxWaitMs: Math.min(config.API_ANSWER_DEADLINE_MS, MAX_CLOSE_WAIT_MS),
      checkTemporal: temporalCheck(temporal, config),
    }),
    wakeGroup: (request) => wakeGroupWorkflow(temporal, queue, request),
    readVenueMessages: (key) => readVenueMessages(journals, key),
    readJournalTimes: (key) => readJournalTimes(journals, key),
    traceIdOf: (key) => rootIdsOf(config.TEMPORAL_NAMESPACE, orderWorkflowId(key)).traceId,
    findRuns: (key) => findOrderRuns(temporal, queue.rpcTimeoutMs, key),
    checkSystem: () => (checking ??= check().finally(() => (checking = undefined))),
    readFixSessions: () => readFixSessions(config.FIX_ADAPTER_URLS),
    readQuotes: (filter) => readQuotes(config, filter),
  };
}

const JOURNAL_CONNECTIONS = 2;

/** Venue adapters may have a database of their own. */
export function openJournals(lifecycle: Lifecycle, config: Config, pool: Pool, logger: Logger): Pool {
  if (config.VENUE_DATABASE_URL === undefined) return pool;
  const other = { ...config, DATABASE_URL: config.VENUE_DATABASE_URL };
  return openPool(lifecycle, other, logger, 'tekil journals', { size: JOURNAL_CONNECTIONS });
}
