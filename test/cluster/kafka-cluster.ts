import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { PartitionMetadata } from 'kafkajs';
import { startKafka, type KafkaServer } from '../../src/dev/kafka';
import { createKafka } from '../../src/kafka/client';
import { withAdmin } from '../../src/kafka/connections';
import { silentLogger } from '../../src/platform/logger';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';

export const BROKER_IDS = [1, 2, 3];

/** Three brokers that are also the controllers. */
export interface KafkaCluster {
  /** The address of broker 1 comes first. */
  readonly brokers: readonly string[];
  /** The broker that coordinates all consumer groups. */
  readonly coordinator: () => Promise<number>;
  /** Returns a function that brings the broker back, and waits until it leads its partitions again. */
  readonly lose: (id: number, how: 'freeze' | 'kill') => () => Promise<void>;
  /** Resolves when no partition depends on this broker any more. */
  readonly awaitFailover: (id: number) => Promise<unknown>;
  readonly stop: () => Promise<void>;
}

export async function startKafkaCluster(dataDir: string): Promise<KafkaCluster> {
  const ports = await Promise.all(BROKER_IDS.map(() => freeTestPort()));
  const controllerPorts = await Promise.all(BROKER_IDS.map(() => freeTestPort()));
  const clusterId = randomBytes(16).toString('base64url');
  const brokers = ports.map((port) => `127.0.0.1:${port}`);
  const servers = new Map<number, Promise<KafkaServer>>();
  const pids = new Map<number, number>();
  const start = async (nodeId: number): Promise<void> => {
    const cluster = { clusterId, nodeId, controllerPorts };
    const server = startKafka({
      dataDir: join(dataDir, `broker-${nodeId}`),
      port: ports[nodeId - 1],
      cluster,
    });
    servers.set(nodeId, server);
    pids.set(nodeId, (await server).pid!);
  };
  const stop = async (): Promise<void> => {
    await Promise.allSettled([...servers.values()].map(async (server) => (await server).kill()));
  };
  await Promise.all(BROKER_IDS.map(start)).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const awaitPartitions = (what: string, id: number, isDone: (partition: PartitionMetadata) => boolean) =>
    waitFor(`${what} of broker ${id}`, async () =>
      (await readPartitions(brokers.toSpliced(id - 1, 1))).every(isDone),
    );
  return {
    brokers,
    coordinator: async () =>
      (await waitFor('the coordinator', () => readPartitions(brokers, ['__consumer_offsets'])))[0]!.leader,
    lose: (id, how) => {
      process.kill(pids.get(id)!, how === 'freeze' ? 'SIGSTOP' : 'SIGKILL');
      return async () => {
        if (how === 'freeze') process.kill(pids.get(id)!, 'SIGCONT');
        else await start(id);
        await awaitPartitions(
          'the return',
          id,
          ({ isr, leader, replicas }) => isr.includes(id) && leader === replicas[0],
        );
      };
    },
    awaitFailover: (id) => awaitPartitions('the failover', id, ({ isr }) => !isr.includes(id)),
    stop,
  };
}

/** @param topics none stands for all */
async function readPartitions(
  brokers: readonly string[],
  topics: readonly string[] = [],
): Promise<PartitionMetadata[]> {
  // kafkajs may also ask the broker that is lost.
  const kafka = createKafka({ brokers, clientId: 'cluster', requestTimeoutMs: 1_000 }, silentLogger());
  const found = await withAdmin(kafka, (admin) => admin.fetchTopicMetadata({ topics: [...topics] }));
  return found.topics.flatMap(({ partitions }) => partitions);
}
