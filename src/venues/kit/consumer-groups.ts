import { setTimeout as sleep } from 'node:timers/promises';
import type { Admin, Kafka, MemberDescription } from 'kafkajs';
import { withAdmin } from '../../kafka/connections';
import { protocolErrorType } from '../../kafka/errors';
import { findGroup, groupNames } from '../../kafka/group-names';
import { markingAssigner, subscriptionOf } from '../../kafka/member-marks';
import { READER_GROUP_PREFIX } from '../../kafka/topic-reader';
import { topicNames } from '../../kafka/topics';
import { forEachLimited } from '../../platform/limiter';
import { schemaOf } from './open-journal';

/** What Kafka tells an adapter about other consumers. With access control that may be nothing, which is no error. */

export interface ConsumerGroup {
  readonly groupId: string;
  /** The result of `adapterNameOf`. */
  readonly name: string;
  /**
   * - adapter: a member reads the commands and is certainly an adapter.
   * - other: the members are something else, or read another topic.
   * - silent: there is no member, or the group is rebalancing.
   */
  readonly kind: 'adapter' | 'other' | 'silent';
}

const ADAPTER_MARK = 'tekil venue adapter';
const MAX_PARALLEL_REQUESTS = 8;
const HIDDEN = /_AUTHORIZATION_FAILED$|^GROUP_ID_NOT_FOUND$/;
/** A broker answers like this after its start, or while groups move to it. kafkajs doesn't repeat all such requests. */
const COORDINATOR_NOT_READY =
  /^(GROUP_LOAD_IN_PROGRESS|GROUP_COORDINATOR_NOT_AVAILABLE|NOT_COORDINATOR_FOR_GROUP)$/;
const MAX_COORDINATOR_ATTEMPTS = 120;
const COORDINATOR_PAUSE_MS = 250;

export const adapterAssigner = markingAssigner(ADAPTER_MARK);

/** Names a stream of commands. Two installations may have the same topic on different clusters. */
export async function readStreamName(kafka: Kafka, topic: string): Promise<string> {
  const { clusterId } = await withAdmin(kafka, (admin) => admin.describeCluster());
  return `${clusterId}/${topic}`;
}

function prefixOf(commandTopic: string): string {
  return commandTopic.slice(0, -topicNames('').venueCommands.length);
}

/** Returns the consumer group of the adapter whose settings call it `id`. */
export async function findAdapterGroup(kafka: Kafka, topic: string, id: string): Promise<string> {
  const feed = { topic, ...groupNames(prefixOf(topic), id) };
  if (feed.bareGroupId === undefined) return id;
  const found = await withAdmin(kafka, (admin) => askAboutGroups(() => findGroup(admin, feed)));
  return (found ?? feed).groupId;
}

/** Names an adapter of this topic by its group or by its journal's schema. Either may have the topic's prefix. */
export function adapterNameOf(groupOrSchema: string, topic: string): string {
  const [name, prefix] = [schemaOf(groupOrSchema), schemaOf(prefixOf(topic))];
  return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

/** Lists the consumer groups that the user may see, except that of the journal `ownSchema`. */
export async function listOtherGroups(
  admin: Admin,
  topic: string,
  ownSchema: string,
): Promise<ConsumerGroup[]> {
  const listed = (await askAboutGroups(() => admin.listGroups()))?.groups ?? [];
  const others = listed.filter(
    ({ groupId }) =>
      adapterNameOf(groupId, topic) !== adapterNameOf(ownSchema, topic) &&
      !groupId.startsWith(READER_GROUP_PREFIX),
  );
  const groups: ConsumerGroup[] = [];
  await forEachLimited(others, MAX_PARALLEL_REQUESTS, async ({ groupId }) => {
    const group = (await askAboutGroups(() => admin.describeGroups([groupId])))?.groups[0];
    if (group !== undefined)
      groups.push({
        groupId,
        name: adapterNameOf(groupId, topic),
        kind: kindOf(group.members, topic),
      });
  });
  return groups;
}

function kindOf(members: readonly MemberDescription[], topic: string): ConsumerGroup['kind'] {
  if (members.every(({ memberMetadata }) => memberMetadata.length === 0)) return 'silent';
  const readers = members.filter((member) => subscriptionOf(member).topics.includes(topic));
  return readers.some(({ memberMetadata }) => memberMetadata.includes(ADAPTER_MARK)) ? 'adapter' : 'other';
}

/** Returns for each partition the first offset that none of the groups has committed. Unread partitions are left out. */
export async function readCommitted(
  admin: Admin,
  groups: readonly ConsumerGroup[],
  topic: string,
): Promise<Map<number, bigint>> {
  const committed = new Map<number, bigint>();
  await forEachLimited(groups, MAX_PARALLEL_REQUESTS, async ({ groupId }) => {
    const topics = await askAboutGroups(() => admin.fetchOffsets({ groupId }));
    for (const { partition, offset } of topics?.find((each) => each.topic === topic)?.partitions ?? []) {
      if (BigInt(offset) > (committed.get(partition) ?? 0n)) committed.set(partition, BigInt(offset));
    }
  });
  return committed;
}

/** Waits for a coordinator that isn't ready, because its answer may show a rival. Returns undefined if the answer is hidden. */
async function askAboutGroups<T>(ask: () => Promise<T>): Promise<T | undefined> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await ask();
    } catch (error) {
      const type = protocolErrorType(error) ?? '';
      if (HIDDEN.test(type)) return undefined;
      if (attempt === MAX_COORDINATOR_ATTEMPTS || !COORDINATOR_NOT_READY.test(type)) throw error;
    }
    await sleep(COORDINATOR_PAUSE_MS);
  }
}
