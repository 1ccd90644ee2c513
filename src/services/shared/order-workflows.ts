import type { Client } from '@temporalio/client';
import type { GroupDependencies } from '../../../activities';
import type { Config, TemporalConfig } from '../../config/config';
import { findResumableOrder } from '../../db/orders/resumable-orders';
import type { Pool } from '../../db/pool';
import { overdueLimits } from '../../domain/overdue';
import type { RepairParts } from '../../recovery/repair-run';
import { createExecutionDelivery } from '../../temporal/execution-delivery';
import type { ExecutionDelivery, OrderWorkflows } from '../../temporal/interfaces';
import { createOrderWorkflows, type OrderWorkflowsOptions } from '../../temporal/order-workflows';

export function orderWorkflowSettings(
  config: TemporalConfig,
): Omit<OrderWorkflowsOptions, 'eagerStart' | 'findOrder'> {
  const uiUrl = linkBase(config.TEMPORAL_UI_URL);
  return {
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    rpcTimeoutMs: config.TEMPORAL_RPC_TIMEOUT_MS,
    workflowTaskTimeoutMs: config.WORKFLOW_TASK_TIMEOUT_MS,
    acceptWindowMs: config.ORDER_ACCEPT_WINDOW_MS,
    sendWindowMs: config.ORDER_SEND_WINDOW_MS,
    answerTimeoutMs: config.VENUE_ANSWER_TIMEOUT_MS,
    tradingDayEnd: config.TRADING_DAY_END,
    tradingDayMarginMs: config.TRADING_DAY_MARGIN_MS,
    maxSignalsPerRun: config.ORDER_MAX_SIGNALS_PER_RUN,
    consoleUrl: linkBase(config.CONSOLE_URL),
    workflowListUrl:
      uiUrl && `${uiUrl}/namespaces/${encodeURIComponent(config.TEMPORAL_NAMESPACE)}/workflows`,
  };
}

/** An address without credentials, query or final slash. Only sign-on checks CONSOLE_URL, so any other text means no link. */
function linkBase(address = ''): string | undefined {
  if (!/^https?:\/\//.test(address) || !URL.canParse(address)) return undefined;
  const { origin, pathname } = new URL(address);
  return origin + pathname.replace(/\/$/, '');
}

/** Connects a process to the workflows of orders. `eagerStart` needs an order worker on the same connection. */
export function connectOrderWorkflows(
  config: TemporalConfig,
  temporal: Client,
  pool: Pool,
  eagerStart = false,
): OrderWorkflows {
  return createOrderWorkflows(temporal, {
    ...orderWorkflowSettings(config),
    eagerStart,
    findOrder: (key) => findResumableOrder(pool, key),
  });
}

export function connectExecutionDelivery(
  config: TemporalConfig,
  temporal: Client,
  pool: Pool,
): ExecutionDelivery {
  const workflows = connectOrderWorkflows(config, temporal, pool);
  return createExecutionDelivery(temporal, {
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    rpcTimeoutMs: config.TEMPORAL_RPC_TIMEOUT_MS,
    resume: (key, executions) => workflows.resume(key, executions),
  });
}

export function connectRepairs(config: TemporalConfig, temporal: Client, pool: Pool): RepairParts {
  return {
    pool,
    temporal,
    taskQueue: config.TEMPORAL_TASK_QUEUE,
    rpcTimeoutMs: config.TEMPORAL_RPC_TIMEOUT_MS,
    workflows: connectOrderWorkflows(config, temporal, pool),
    executions: connectExecutionDelivery(config, temporal, pool),
    limits: overdueLimits(orderWorkflowSettings(config)),
  };
}

export function connectGroupActivities(
  config: TemporalConfig & Pick<Config, 'API_MAX_ORDERS_WHILE_BEHIND'>,
  temporal: Client,
  pool: Pool,
  given: Pick<GroupDependencies, 'askGate' | 'publishMeanwhile'>,
): GroupDependencies {
  const settings = orderWorkflowSettings(config);
  const { workflowTaskTimeoutMs, sendWindowMs, answerTimeoutMs, maxSignalsPerRun } = settings;
  const workflows = connectOrderWorkflows(config, temporal, pool);
  return {
    pool,
    ...given,
    rules: settings,
    maxOrdersWhileBehind: config.API_MAX_ORDERS_WHILE_BEHIND,
    orderRuns: { workflowTaskTimeoutMs, sendWindowMs, answerTimeoutMs, maxSignalsPerRun },
    requestReplacement: (key, request) => workflows.requestReplacement(key, request, undefined),
  };
}
