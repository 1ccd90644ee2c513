import { setTimeout as sleep } from 'node:timers/promises';
import { isGrpcServiceError, WorkflowNotFoundError } from '@temporalio/client';
import { applySchedules, maintenanceTaskQueue } from '../../src/temporal/schedules';
import type { TestSystem } from '../support/system';
import type { OperatorClient } from '../support/temporal-client';
import { waitFor } from '../support/wait-for';
import type { FaultKind } from './plan';
import type { Servers } from './servers';
import type { Supervised } from './supervised';

export interface Arena {
  readonly system: TestSystem;
  /** Throws if the run has no servers of its own. */
  readonly servers: () => Servers;
  readonly operator: OperatorClient;
  readonly services: Readonly<
    Record<'api' | 'worker' | 'bridge' | 'secondBridge' | 'gate' | 'adapter', Supervised> & {
      mainAdapter?: Supervised;
    }
  >;
  /** The workflow ids of orders that were answered recently. */
  readonly recentOrders: () => readonly string[];
}

/** A killed process or crashed server is down for at most this long. */
const MAX_DOWN_MS = 3_000;
/** Two kills within this time used to keep a consumer group from coming back. */
const SECOND_KILL_AFTER_MS = 4_000;
const WORKFLOWS_PER_FAULT = 3;
const STOPS_PER_FAULT = 10;
const RPC_TIMEOUT_MS = 20_000;
/** A stopped workflow may never complete a task, and no call succeeds after the deadline. The next try takes newer ones. */
const FIRST_TASK_TIMEOUT_MS = 5_000;
/** A server may still be recovering from the fault before. */
const RECOVERY_TIMEOUT_MS = 120_000;
const GRPC_NOT_FOUND = 5;

/** What each kind of fault does to the system. Returns when the system is whole again. */
type Faults = Readonly<Record<FaultKind, (ms: number) => Promise<void>>>;

export function faultsOf(arena: Arena): Faults {
  const { system, servers, services, operator } = arena;
  const { api, worker, bridge, secondBridge, gate, adapter } = services;
  const stopped = new Set<string>();
  const down = (ms: number) => () => sleep(Math.min(ms, MAX_DOWN_MS));
  const kill = (service: Supervised) => async (ms: number) => {
    await service.kill();
    await down(ms)();
    await service.start();
  };
  return {
    'fail main': () => failVenue(arena, 'main'),
    'fail b': () => failVenue(arena, 'b'),
    'kill the adapter': kill(adapter),
    'stop the adapter': async (ms) => {
      await adapter.stop();
      await down(ms)();
      await adapter.start();
    },
    'freeze the adapter': (ms) => adapter.freeze(ms),
    'kill order-api': kill(api),
    'kill order-worker': kill(worker),
    'kill fill-bridge': kill(bridge),
    'kill fill-bridge twice': async (ms) => {
      await kill(bridge)(ms);
      await sleep(SECOND_KILL_AFTER_MS);
      await kill(bridge)(ms);
    },
    'kill quote-health': kill(gate),
    'freeze order-api': (ms) => api.freeze(ms),
    'freeze order-worker': (ms) => worker.freeze(ms),
    'freeze fill-bridge': (ms) => bridge.freeze(ms),
    'crash PostgreSQL': (ms) => servers().crashPostgres(down(ms)),
    'kill a PostgreSQL backend': () => insist(arena, () => killBackend(system)),
    'crash Temporal': (ms) => servers().crashTemporal(down(ms)),
    'crash Kafka': (ms) => servers().crashKafka(down(ms)),
    'freeze Kafka': (ms) => servers().freezeKafka(() => sleep(ms)),
    'cut the connections to PostgreSQL': () => servers().postgresRelay.cut(),
    'stall the connections to PostgreSQL': (ms) => servers().postgresRelay.stall(ms),
    'stall the connections to Temporal': (ms) => servers().temporalRelay.stall(ms),
    'silence the quote feed': async (ms) => {
      system.feed.setMode('silent');
      await sleep(ms);
      system.feed.setMode('ticks');
    },
    'reset workflows': () =>
      forEachWorkflow(arena, (id) => operator.resetToFirstTask(id, FIRST_TASK_TIMEOUT_MS)),
    'repeat signals': () => forEachWorkflow(arena, (id) => repeatSignals(operator, id)),
    'stop workflows': () =>
      forEachWorkflow(
        // An order that is stopped too often waits for a person.
        { ...arena, recentOrders: () => arena.recentOrders().filter((id) => !stopped.has(id)) },
        async (id) => {
          stopped.add(id);
          // This is no list of executions, so every attempt of the task fails.
          await operator.client.workflow.getHandle(id).signal('executions', 0);
        },
        STOPS_PER_FAULT,
      ),
    'read the topic again': async () => {
      await Promise.all([bridge.stop(), secondBridge.stop()]);
      const groupId = system.env['KAFKA_EXECUTIONS_GROUP_ID']!;
      const topic = system.topics.names.executions;
      try {
        // A member that was killed belongs to the group until its session ends.
        await insist(arena, () => system.topics.admin.resetOffsets({ groupId, topic, earliest: true }));
      } finally {
        await Promise.all([bridge.start(), secondBridge.start()]);
      }
    },
    'trigger the cleanup twice': () =>
      insist(arena, async () => {
        const prefix = `${system.taskQueue}-`;
        const { client } = operator;
        await applySchedules(client, { taskQueue: maintenanceTaskQueue(system.taskQueue), prefix });
        const cleanup = client.schedule.getHandle(`${prefix}dedup-cleanup`);
        await Promise.all([cleanup.trigger(), cleanup.trigger()]);
      }),
  };
}

/** Kills the adapter of a venue, and starts it again when the venue is down and an order has failed over since. */
async function failVenue({ system, services }: Arena, venue: 'main' | 'b'): Promise<void> {
  if (services.mainAdapter === undefined) throw new Error('it needs --venue both');
  const adapter = venue === 'main' ? services.mainAdapter : services.adapter;
  const awaitRow = (what: string, text: string, ...values: unknown[]) =>
    waitFor(
      what,
      async () => (await system.database.pool.query(text, [venue, ...values])).rows.length > 0,
      RECOVERY_TIMEOUT_MS,
    );
  await adapter.kill();
  try {
    await awaitRow(`${venue} to be down`, 'select from venues where name = $1 and not is_up');
    await awaitRow(
      'a failover',
      `select from orders where venue <> $1 and routed_by = 'failover' and accepted_at > $2`,
      new Date(),
    );
  } finally {
    await adapter.start();
  }
  await awaitRow(`${venue} to be up`, 'select from venues where name = $1 and is_up');
}

/** Repeats an action until it succeeds. */
async function insist({ operator }: Arena, action: () => Promise<void>): Promise<void> {
  const succeeds = () => operator.client.withDeadline(Date.now() + RPC_TIMEOUT_MS, action).then(() => true);
  await waitFor('the fault to be possible', succeeds, RECOVERY_TIMEOUT_MS);
}

/** Ends one of the server's processes, after which PostgreSQL restarts all of them. */
async function killBackend(system: TestSystem): Promise<void> {
  const { rows } = await system.database.pool.query<{ pid: number }>(
    `select pid from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid() limit 1`,
  );
  if (rows.length === 0) throw new Error('no other process is connected');
  for (const { pid } of rows) process.kill(pid, 'SIGKILL');
}

/** Acts on the latest workflows that allow it. A closed one, for example, takes no signals. */
function forEachWorkflow(
  arena: Arena,
  action: (workflowId: string) => Promise<void>,
  count = WORKFLOWS_PER_FAULT,
): Promise<void> {
  // What a try has done still counts if it then runs out of time.
  let done = 0;
  return insist(arena, async () => {
    for (const workflowId of arena.recentOrders().toReversed()) {
      try {
        await action(workflowId);
        done += 1;
      } catch (error) {
        const code: number | undefined = isGrpcServiceError(error) ? error.code : undefined;
        if (code !== GRPC_NOT_FOUND && !(error instanceof WorkflowNotFoundError)) throw error;
      }
      if (done === count) return;
    }
    if (done === 0) throw new Error('no workflow allows it yet');
  });
}

/** Sends the signals in a workflow's history to it once more, byte for byte. */
async function repeatSignals({ client }: OperatorClient, workflowId: string): Promise<void> {
  const { events } = await client.workflow.getHandle(workflowId).fetchHistory();
  for (const { workflowExecutionSignaledEventAttributes: signal } of events ?? []) {
    if (signal == null) continue;
    await client.workflowService.signalWorkflowExecution({
      namespace: 'default',
      workflowExecution: { workflowId },
      signalName: signal.signalName ?? null,
      input: signal.input ?? null,
    });
  }
}
