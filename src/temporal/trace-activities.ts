import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { orderWorkflowId, parseLateExecutionsWorkflowId, parseOrderWorkflowId } from '../domain/order';
import { KIND, step } from '../platform/tracing';

/**
 * Makes each attempt of an order's activity a step of that order. The gaps between them are Temporal's time. Workflows have no
 * interceptor, because those of OpenTelemetry have broken replays.
 */
export const traceActivities: ActivityInterceptorsFactory = ({ info }) => {
  const workflowId = info.workflowExecution?.workflowId ?? '';
  const key = parseOrderWorkflowId(workflowId) ?? parseLateExecutionsWorkflowId(workflowId);
  if (key === undefined) return {};
  const attributes = {
    ...KIND.server,
    'temporal.run_id': info.workflowExecution?.runId,
    'temporal.attempt': info.attempt,
    'temporal.is_local': info.isLocal,
  };
  return {
    inbound: {
      execute: (input, next) => step(orderWorkflowId(key), info.activityType, () => next(input), attributes),
    },
  };
};
