import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import {
  ScheduleAlreadyRunning,
  ScheduleNotFoundError,
  ScheduleOverlapPolicy,
  WorkflowNotFoundError,
  type Client,
  type ScheduleDescription,
} from '@temporalio/client';
import { encodeSchedulePolicies, encodeScheduleSpec } from '@temporalio/client/lib/schedule-helpers';
import type * as workflows from '../../workflows';

/** Task queue of the scheduled workflows. Only order-worker polls it. */
export function maintenanceTaskQueue(ordersTaskQueue: string): string {
  return `${ordersTaskQueue}-maintenance`;
}

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;

interface SchedulePlan {
  readonly workflowType: keyof typeof workflows;
  readonly everyMs: number;
  /** Delay after the start of each interval. Intervals are counted from midnight UTC. */
  readonly offsetMs: number;
  /** Random delay, so that installations on the same servers don't all start at once. */
  readonly jitterMs: number;
  /** A start that was missed during an outage of Temporal is made up for within this time. */
  readonly catchUpMs: number;
}

const PLANS: Readonly<Record<string, SchedulePlan>> = {
  'dedup-cleanup': {
    workflowType: 'dedupCleanupWorkflow',
    everyMs: 15 * MINUTE_MS,
    offsetMs: 0,
    jitterMs: 30_000,
    catchUpMs: 10 * MINUTE_MS,
  },
  'positions-verify': {
    workflowType: 'positionsVerifyWorkflow',
    everyMs: 24 * HOUR_MS,
    offsetMs: 2.5 * HOUR_MS,
    jitterMs: 5 * MINUTE_MS,
    catchUpMs: 12 * HOUR_MS,
  },
  statements: {
    workflowType: 'statementsWorkflow',
    everyMs: 5 * MINUTE_MS,
    offsetMs: 0,
    jitterMs: 30_000,
    catchUpMs: 5 * MINUTE_MS,
  },
  redelivery: {
    workflowType: 'redeliveryWorkflow',
    everyMs: 5 * MINUTE_MS,
    offsetMs: MINUTE_MS,
    jitterMs: 30_000,
    catchUpMs: 5 * MINUTE_MS,
  },
  // The sampler needs a few seconds to store the closing prices.
  night: {
    workflowType: 'nightWorkflow',
    everyMs: 5 * MINUTE_MS,
    offsetMs: 10_000,
    jitterMs: 5_000,
    catchUpMs: 5 * MINUTE_MS,
  },
  // It has a schedule of its own, so that it never delays a night.
  'close-days': {
    workflowType: 'closeDaysWorkflow',
    everyMs: 5 * MINUTE_MS,
    offsetMs: 2 * MINUTE_MS,
    jitterMs: 30_000,
    catchUpMs: 5 * MINUTE_MS,
  },
};

export interface ScheduleOptions {
  readonly taskQueue: string;
  /** Prefix of all schedule ids. */
  readonly prefix: string;
  /** Called after a schedule was read and before it is updated. Tests change the schedule here. */
  readonly beforeUpdate?: (id: string) => Promise<void>;
}

export interface AppliedSchedule {
  readonly id: string;
  readonly outcome: 'created' | 'updated' | 'unchanged';
  readonly paused: boolean;
  /** Note of the operator who paused or resumed the schedule. */
  readonly note: string;
}

const RPC_TIMEOUT_MS = 10_000;
/** An update fails if somebody else changed the schedule in the meantime; then it is read again. */
const MAX_ATTEMPTS = 10;
const RETRY_INTERVAL_MS = 200;

/** gRPC status codes of an update with an outdated conflict token. */
const CONFLICT_CODES: readonly unknown[] = [9 /* FAILED_PRECONDITION */, 10 /* ABORTED */];

/**
 * Creates the schedules, or updates them to this version's settings. A paused schedule stays paused and keeps its note.
 * Repeated and concurrent calls are safe.
 */
export async function applySchedules(client: Client, options: ScheduleOptions): Promise<AppliedSchedule[]> {
  const applied: AppliedSchedule[] = [];
  for (const [name, plan] of Object.entries(PLANS)) {
    applied.push(
      await applySchedule(client, settingsFor(options.prefix + name, plan, options.taskQueue), options),
    );
  }
  return applied;
}

/** Everything that decides when a schedule starts which workflow, as the client's `create` takes it. */
function settingsFor(scheduleId: string, plan: SchedulePlan, taskQueue: string) {
  return {
    scheduleId,
    spec: {
      calendars: [],
      intervals: [{ every: plan.everyMs, offset: plan.offsetMs }],
      skip: [],
      jitter: plan.jitterMs,
    },
    // Skips a start while the previous run is still active.
    policies: { overlap: ScheduleOverlapPolicy.SKIP, catchupWindow: plan.catchUpMs, pauseOnFailure: false },
    action: {
      type: 'startWorkflow' as const,
      workflowId: scheduleId,
      workflowType: plan.workflowType,
      taskQueue,
    },
  };
}

type Settings = ReturnType<typeof settingsFor>;

async function applySchedule(
  client: Client,
  settings: Settings,
  { beforeUpdate }: ScheduleOptions,
): Promise<AppliedSchedule> {
  const id = settings.scheduleId;
  let outcome: AppliedSchedule['outcome'] = (await create(client, settings)) ? 'created' : 'unchanged';
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const found = await describe(client, id);
    if (hasSettings(found, settings)) {
      return { id, outcome, paused: found.state.paused, note: found.state.note ?? '' };
    }
    await beforeUpdate?.(id);
    await update(client, settings, found);
    outcome = 'updated';
    if (attempt > 1) await new Promise((resolve) => setTimeout(resolve, RETRY_INTERVAL_MS));
  }
  throw new Error(
    `The schedule ${id} was changed by others during each of ${MAX_ATTEMPTS} attempts to update it`,
  );
}

function hasSettings({ spec, policies, action }: ScheduleDescription, wanted: Settings): boolean {
  const { calendars, intervals, skip, jitter } = spec;
  const { type, workflowId, workflowType, taskQueue } = action;
  return isDeepStrictEqual(
    {
      scheduleId: wanted.scheduleId,
      spec: { calendars, intervals, skip, jitter },
      policies,
      action: { type, workflowId, workflowType, taskQueue },
    },
    wanted,
  );
}

/** Returns false if the schedule already exists. */
async function create(client: Client, settings: Settings): Promise<boolean> {
  try {
    await withDeadline(client, () => client.schedule.create(settings));
    return true;
  } catch (error) {
    if (error instanceof ScheduleAlreadyRunning) return false;
    throw error;
  }
}

function describe(client: Client, id: string): Promise<ScheduleDescription> {
  return withDeadline(client, () => client.schedule.getHandle(id).describe());
}

/**
 * Updates a schedule unless it has changed since `found` was read. The client's own `update` sends no conflict token
 * and would overwrite a pause made in the meantime. With an outdated token the server either rejects the request or
 * silently ignores it, so the caller has to read the schedule again.
 */
async function update(client: Client, settings: Settings, { raw }: ScheduleDescription): Promise<void> {
  const { workflowId, workflowType, taskQueue } = settings.action;
  const request = {
    namespace: client.options.namespace,
    scheduleId: settings.scheduleId,
    schedule: {
      spec: encodeScheduleSpec(settings.spec),
      policies: encodeSchedulePolicies(settings.policies),
      action: {
        startWorkflow: { workflowId, workflowType: { name: workflowType }, taskQueue: { name: taskQueue } },
      },
      state: raw.schedule?.state ?? null,
    },
    conflictToken: raw.conflictToken ?? null,
    requestId: randomUUID(),
  };
  try {
    await withDeadline(client, () => client.workflowService.updateSchedule(request));
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && CONFLICT_CODES.includes(error.code))) throw error;
  }
}

function withDeadline<T>(client: Client, call: () => Promise<T>): Promise<T> {
  return client.withDeadline(Date.now() + RPC_TIMEOUT_MS, call);
}

/** State of a schedule as `tekil schedules show` prints it. */
export interface ScheduleStatus {
  readonly id: string;
  /** If false, all other fields are absent. */
  readonly exists: boolean;
  readonly paused?: boolean;
  readonly note?: string;
  /** Next start; RFC 3339. */
  readonly next?: string;
  readonly lastWorkflowId?: string;
  /** Status of the latest run, or `DELETED` if Temporal no longer has it. */
  readonly lastStatus?: string;
}

export async function readSchedules(client: Client, prefix: string): Promise<ScheduleStatus[]> {
  const shown: ScheduleStatus[] = [];
  for (const name of Object.keys(PLANS)) shown.push(await readSchedule(client, prefix + name));
  return shown;
}

async function readSchedule(client: Client, id: string): Promise<ScheduleStatus> {
  try {
    const { state, info } = await describe(client, id);
    const next = info.nextActionTimes[0];
    const last = info.recentActions.at(-1)?.action.workflow.workflowId;
    return {
      id,
      exists: true,
      paused: state.paused,
      note: state.note ?? '',
      ...(next === undefined ? {} : { next: next.toISOString() }),
      ...(last === undefined ? {} : { lastWorkflowId: last, lastStatus: await readStatus(client, last) }),
    };
  } catch (error) {
    if (error instanceof ScheduleNotFoundError) return { id, exists: false };
    throw error;
  }
}

async function readStatus(client: Client, workflowId: string): Promise<string> {
  try {
    const { status } = await withDeadline(client, () => client.workflow.getHandle(workflowId).describe());
    return status.name;
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return 'DELETED';
    throw error;
  }
}
