import type { Admin } from 'kafkajs';
import { noLeaderError } from './errors';
import { leaderlessOf } from './topic-safety';

/** The leaders of this topic's partitions coordinate the groups. ACLs may hide it. */
const OFFSETS_TOPIC = '__consumer_offsets';

/**
 * Lists the consumer groups. Each broker names only those that it coordinates, so a group without a coordinator would seem not to
 * exist, and to have read nothing.
 * @throws if a coordinator is missing before or after the request
 */
export async function listAllGroups(admin: Admin): ReturnType<Admin['listGroups']> {
  await requireCoordinators(admin);
  const groups = await admin.listGroups();
  await requireCoordinators(admin);
  return groups;
}

async function requireCoordinators(admin: Admin): Promise<void> {
  const { topics } = await admin.fetchTopicMetadata();
  const [partition] = leaderlessOf(topics.find(({ name }) => name === OFFSETS_TOPIC)?.partitions ?? []);
  if (partition !== undefined) throw noLeaderError(OFFSETS_TOPIC, partition);
}
