/**
 * Connections to single brokers, which kafkajs has but doesn't offer. Its producer connects, looks for leaders and writes in one
 * call, so each of these may wait for any broker, and a failure doesn't say if anything has left.
 */
import assert from 'node:assert/strict';
import type { Broker, Kafka, Logger } from 'kafkajs';
import { kafkaUntil } from '../client';

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

type CreateCluster = (options: { readonly allowAutoTopicCreation: boolean }) => {
  readonly connectionPoolBuilder: { build(address?: BrokerAddress): Promise<unknown> };
  readonly brokerPool: { createBroker(options: { connectionPool: unknown; logger: Logger }): Broker };
};

/**
 * Connects and logs in. The connection lasts until `signal` fires, and never repeats a request.
 * @param address without one, the first broker that answers
 */
export async function connectBroker(
  kafka: Kafka,
  signal: AbortSignal,
  address?: BrokerAddress,
): Promise<Broker> {
  const client = kafkaUntil(kafka, signal);
  const key = Object.getOwnPropertySymbols(client).find(
    ({ description }) => description === 'private:Kafka:createCluster',
  );
  assert(key !== undefined, 'a client of kafkajs can create a cluster');
  const cluster = (Reflect.get(client, key) as CreateCluster)({ allowAutoTopicCreation: false });
  const connectionPool = await cluster.connectionPoolBuilder.build(address);
  const broker = cluster.brokerPool.createBroker({ connectionPool, logger: client.logger() });
  await broker.connect();
  return broker;
}
