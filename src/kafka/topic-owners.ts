/**
 * An empty topic beside each venue's topics names the installation that has them. A message would expire, and so would the offset of a
 * group while the installation is stopped.
 */
import type { Admin } from 'kafkajs';
import { SAFE_REPLICAS } from './topic-safety';

const MARKER = /^(.*)tekil-installation\.([\da-f]+)$/;
const REQUEST_TIMEOUT_MS = 5_000;

export interface TopicOwner {
  /** The marker. */
  readonly topic: string;
  readonly prefix: string;
  readonly installationId: string;
}

/** Lists the owners of the topics with exactly these prefixes. It misses the markers that ACLs hide. */
export async function listTopicOwners(admin: Admin, prefixes: readonly string[]): Promise<TopicOwner[]> {
  return (await admin.listTopics()).flatMap((topic) => {
    const [, prefix, installationId = ''] = MARKER.exec(topic) ?? [];
    return prefix !== undefined && prefixes.includes(prefix) ? [{ topic, prefix, installationId }] : [];
  });
}

/** Makes an installation the only owner of the topics with these prefixes. */
export async function markTopics(
  admin: Admin,
  prefixes: readonly string[],
  installationId: string,
  replicas: number | undefined,
): Promise<void> {
  const owners = await listTopicOwners(admin, prefixes);
  const others = owners.filter((owner) => owner.installationId !== installationId);
  if (others.length > 0)
    await admin.deleteTopics({ topics: others.map(({ topic }) => topic), timeout: REQUEST_TIMEOUT_MS });
  const { brokers } = await admin.describeCluster();
  const replicationFactor = Math.min(replicas ?? SAFE_REPLICAS, brokers.length);
  for (const prefix of prefixes) {
    const topic = `${prefix}tekil-installation.${installationId}`;
    if (owners.some((owner) => owner.topic === topic)) continue;
    const topics = [{ topic, numPartitions: 1, replicationFactor }];
    await admin.createTopics({ topics, timeout: REQUEST_TIMEOUT_MS, waitForLeaders: false });
  }
}
