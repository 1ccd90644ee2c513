/** Notices another installation in this one's consumer groups or on its task queue, where it takes away fills and orders. */
import type { Client } from '@temporalio/client';
import type { Admin } from 'kafkajs';
import type { Config } from '../../config/config';
import { findInstallation } from '../../db/installation';
import type { Pool } from '../../db/pool';
import { parseMark } from '../../domain/installation-mark';
import { findGroups } from '../../kafka/group-names';
import { subscriptionOf } from '../../kafka/member-marks';
import { movementFeedOf } from '../../kafka/topics';
import { callTemporal } from '../../temporal/connection';
import { listAllPollers } from '../../temporal/pollers';
import { adapterNameOf } from '../../venues/kit/consumer-groups';
import { listJournals } from '../../venues/kit/stored-messages';
import { commandTopics, executionFeeds } from './kafka-settings';

export interface ForeignClient {
  readonly kind: 'consumer_group' | 'task_queue';
  /** The group or the queue. */
  readonly name: string;
  /** Its database or its topic, and its host. */
  readonly other: string;
}

interface Search {
  readonly config: Config;
  readonly pool: Pool;
  /** True if the installation was just created, so that a client without a mark can't be its own. */
  readonly isNew?: boolean;
}

/** Returns a function that names the installation in a mark, unless it may be this one. */
async function compareMarks({
  config,
  pool,
  isNew = false,
}: Search): Promise<(mark: string) => string | undefined> {
  const own = await findInstallation(pool, config.KAFKA_TOPIC_PREFIX);
  return (mark) => {
    const marked = parseMark(mark);
    if (marked === undefined) return isNew ? 'a process' : undefined;
    return marked.id === own?.id ? undefined : marked.database;
  };
}

export async function findForeignWorkers(temporal: Client, search: Search): Promise<ForeignClient[]> {
  const { TEMPORAL_TASK_QUEUE: name, TEMPORAL_RPC_TIMEOUT_MS: timeoutMs } = search.config;
  const nameOther = await compareMarks(search);
  const pollers = await callTemporal(temporal, timeoutMs, 'the question', () =>
    listAllPollers(temporal, name),
  );
  return pollers.flatMap(({ identity }) => {
    const other = nameOther(identity ?? '');
    const [, host = 'an unknown host'] = /@(\S+)/.exec(identity ?? '') ?? [];
    return other === undefined ? [] : [{ kind: 'task_queue', name, other: `${other} on ${host}` }];
  });
}

export async function findForeignConsumers(admin: Admin, search: Search): Promise<ForeignClient[]> {
  const { config, pool } = search;
  const nameOther = await compareMarks(search);
  const executions = await findGroups(admin, executionFeeds(config));
  const feeds = [...executions, ...executions.map(movementFeedOf)];
  const commands = [...commandTopics(config).values()];
  const ownTopics = new Set([...feeds.map(({ topic }) => topic), ...commands]);
  const isOfFeed = (group: string): boolean => feeds.some(({ groupId }) => groupId === group);
  const journals = (await listJournals(pool)).map(({ schema }) => schema);
  const adapters = [config.VENUE_GROUP_ID, config.FIX_GROUP_ID, ...journals];
  const isOfAdapter = (group: string): boolean =>
    commands.some((topic) => adapters.some((id) => adapterNameOf(id, topic) === adapterNameOf(group, topic)));
  const groups = await readGroups(admin, (group) => isOfFeed(group) || isOfAdapter(group));
  return groups.flatMap(({ name, members }) => {
    // An adapter's group is only this installation's while its adapter is a member.
    if (!isOfFeed(name) && !members.some(({ topic }) => ownTopics.has(topic))) return [];
    return members.flatMap(({ topic, mark, host }) => {
      const marked = isOfFeed(name) ? nameOther(mark) : undefined;
      const other = ownTopics.has(topic) ? marked : topic;
      return other === undefined ? [] : [{ kind: 'consumer_group', name, other: `${other} on ${host}` }];
    });
  });
}

interface Group {
  readonly name: string;
  readonly members: readonly Readonly<Record<'topic' | 'mark' | 'host', string>>[];
}

/** Leaves out the groups that don't exist, or that ACLs hide. */
async function readGroups(admin: Admin, isWanted: (group: string) => boolean): Promise<Group[]> {
  const wanted = (await admin.listGroups()).groups.map(({ groupId }) => groupId).filter(isWanted);
  const { groups } = await admin.describeGroups(wanted);
  return groups.map(({ groupId, members }) => ({
    name: groupId,
    members: members.flatMap((member) => {
      const { topics, mark } = subscriptionOf(member);
      return topics.map((topic) => ({ topic, mark, host: member.clientHost.replace(/^\//, '') }));
    }),
  }));
}

export function describeForeignClient({ kind, name, other }: ForeignClient): string {
  return `another installation (${other}) uses the ${kind.replace('_', ' ')} ${name}`;
}
