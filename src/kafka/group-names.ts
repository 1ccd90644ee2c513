/**
 * A consumer group's name begins with the prefix of its topics. A group that has read its topic under the bare name keeps that name,
 * because its offsets and its ACLs belong to it. Kafka itself has that fact, so no setting, copy or restore of a database changes it.
 */
import type { Admin } from 'kafkajs';
import { committedOffsets } from './consumer-lag';
import type { ExecutionFeed } from './topics';

export type GroupNames = Pick<ExecutionFeed, 'groupId' | 'bareGroupId'>;

/** Returns the names of the group that a setting calls `id`. An id that begins with the prefix doesn't get it twice. */
export function groupNames(prefix: string, id: string): GroupNames {
  return id.startsWith(prefix) ? { groupId: id } : { groupId: `${prefix}${id}`, bareGroupId: id };
}

/** Listing the groups needs every broker, so a process asks once for each feed. */
const found = new WeakMap<ExecutionFeed, string>();

/** Returns the feed with the name under which its group reads. */
export async function findGroup<Feed extends ExecutionFeed>(admin: Admin, feed: Feed): Promise<Feed> {
  const groupId = found.get(feed) ?? (await chooseName(admin, feed));
  found.set(feed, groupId);
  return { ...feed, groupId, bareGroupId: undefined };
}

export async function findGroups(admin: Admin, feeds: readonly ExecutionFeed[]): Promise<ExecutionFeed[]> {
  const named: ExecutionFeed[] = [];
  for (const feed of feeds) named.push(await findGroup(admin, feed));
  return named;
}

async function chooseName(admin: Admin, { topic, groupId, bareGroupId }: ExecutionFeed): Promise<string> {
  if (bareGroupId === undefined) return groupId;
  // The list leaves out what ACLs forbid. Asked about such a group, kafkajs would report an outage.
  const visible = new Set((await admin.listGroups()).groups.map((group) => group.groupId));
  if (!visible.has(bareGroupId) || !(await admin.listTopics()).includes(topic)) return groupId;
  const hasRead = async (name: string): Promise<boolean> =>
    visible.has(name) && (await committedOffsets(admin, topic, name)).size > 0;
  return (await hasRead(bareGroupId)) && !(await hasRead(groupId)) ? bareGroupId : groupId;
}
