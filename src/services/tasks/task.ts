import type { Kafka } from 'kafkajs';
import type { Config } from '../../config/config';
import type { Pool } from '../../db/pool';
import type { FeedConsumer } from '../../fill-bridge/feed-consumer';
import type { ExecutionFeed } from '../../kafka/topics';
import type { VenueCommandProducer } from '../../kafka/venue-commands';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import type { TaskSlots } from '../../temporal/task-slots';
import type { TemporalWorkerConnection } from '../../temporal/worker-connection';
import type { PoolName } from '../shared/connection-budget';
import type { PoolParts } from '../shared/process-resources';
import type { ClaimTurn } from './shared-turns';
import type { WorkWatch } from './work-watch';

export interface TaskParts {
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** Without it, no task rests. */
  readonly watch?: WorkWatch;
  /** Without it, the process takes every turn of a shared task. */
  readonly claimTurn?: ClaimTurn;
}

export interface ProcessParts extends TaskParts, PoolParts {
  readonly mainPool: Pool;
}

export interface SendingParts extends ProcessParts {
  readonly producer: Pick<VenueCommandProducer, 'publish' | 'isTopicDown'>;
}

export interface TemporalParts extends ProcessParts {
  readonly temporal: TemporalWorkerConnection;
}

/**
 * What each process gives its tasks. `worker` stands for order-worker, and for order-api unless ORDER_API_WORKER is off. A task that
 * starts `at once` runs while its process still waits for Temporal or Kafka.
 */
export interface PartsOf {
  'worker at once': SendingParts;
  worker: TemporalParts;
  'order-worker at once': ProcessParts;
  'order-worker': SendingParts & TemporalParts & { readonly taskSlots: TaskSlots };
  'order-api': TemporalParts;
  'fill-bridge at once': ProcessParts;
  'fill-bridge': ProcessParts & {
    readonly kafka: Kafka;
    readonly feeds: readonly (ExecutionFeed & { readonly consumer: FeedConsumer })[];
    readonly checkTemporal: () => Promise<void>;
  };
}

export interface TaskPace {
  /** Completes the log message "could not …". */
  readonly work: string;
  /** The pause after each turn. */
  readonly pauseMs: number;
  /**
   * Each failure in a row doubles the pause, up to this. It is left out if a turn also fails for a single order or venue: the others
   * must not wait for that one, whose row has its own pause.
   */
  readonly maxPauseMs?: number;
  /** The task rests while none of these SQL conditions is true, such as the `hasWork` of its queue. */
  readonly awaits?: readonly string[];
  /** A check of the whole installation, with its state and result in PostgreSQL. One process takes its turn within each `pauseMs`. */
  readonly isShared?: true;
  /** The alert if it keeps failing: TaskStalled pages, and MeasurementOld opens a ticket. */
  readonly alert: 'page' | 'ticket' | 'none';
}

/**
 * One turn of a task. It limits its own time and work, and rejects if some of the work had to be left. That of a shared task resolves
 * with true if it has found work with which the other processes should help.
 */
export type TaskTurn = (stopping: AbortSignal) => Promise<unknown>;

export interface OwnParts {
  readonly pool: Pool;
  /** Empty unless the task has `venues`. */
  readonly venue: string;
  /** Ends the pause of another task of this process. */
  readonly hurry: (task: string) => void;
}

/** `run` is one turn. A task that keeps something between its turns has `create` instead. */
export type Turns<Parts> =
  | { readonly run: (parts: Parts) => Promise<unknown> }
  | { readonly create: (parts: Parts) => TaskTurn };

export type Task<Process extends keyof PartsOf> = TaskPace &
  Turns<PartsOf[Process] & OwnParts> & {
    readonly process: Process;
    /** Default: the main pool of the process. */
    readonly pool?: PoolName;
    /** Gives each of these venues a loop of its own. */
    readonly venues?: (config: Config) => readonly string[];
    readonly isOff?: (config: Config) => boolean;
  };

/** Declares background work. It runs once it has its name in `task-list.ts`. */
export function defineTask<Process extends keyof PartsOf>(task: Task<Process>): Task<Process> {
  return task;
}
