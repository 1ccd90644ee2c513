import { Option, type Command } from 'commander';
import { AclOperationTypes, AclResourceTypes, ResourcePatternTypes, type AclEntry } from 'kafkajs';
import { loadKafkaConfig, type KafkaConfig } from '../config/config';
import { MAIN_VENUE } from '../domain/venue';
import { relayAcls, requiredAcls, type KafkaUsers } from '../kafka/acls';
import { withAdmin } from '../kafka/connections';
import { findGroup, findGroups, groupNames } from '../kafka/group-names';
import { topicNames, venuePrefix, type ExecutionFeed } from '../kafka/topics';
import { createLogger } from '../platform/logger';
import { guardCommand } from '../services/shared/installation-pin';
import { commandTopics, createKafkaClient, executionFeeds } from '../services/shared/kafka-settings';
import { relayGroupId } from '../services/shared/relay-settings';
import { jsonOption, printOne, type OutputOptions } from './output';

const user = (flag: string, description: string, name: string): Option =>
  new Option(`--${flag} <principal>`, description).default(`User:${name}`);

interface AclOptions extends KafkaUsers, OutputOptions {
  readonly venue: string;
  readonly source?: string;
  readonly group?: string;
  readonly fillRelay?: string;
}

/** `tekil kafka-acls` */
export function registerKafkaAcls(program: Command): void {
  program
    .command('kafka-acls')
    .addOption(user('orders', 'user of order-api, order-worker and console', 'tekil-orders'))
    .addOption(user('fill-bridge', 'user of fill-bridge', 'tekil-fill-bridge'))
    .addOption(user('venue-adapter', 'user of the venue adapter', 'tekil-venue-adapter'))
    .option(
      '--fill-relay <principal>',
      'user of a fill-relay that reports for this venue and source; needs FILL_TOPIC',
    )
    .option('--venue <name>', 'venue of the venue adapter', MAIN_VENUE)
    .option('--source <source>', 'source of the venue adapter; needed if EXECUTION_SOURCES is set')
    .option('--group <id>', 'group id of the venue adapter, as in its settings (default: VENUE_GROUP_ID)')
    .addOption(jsonOption())
    .action(createAcls);
}

async function createAcls({ venue, source, group, fillRelay, json, ...users }: AclOptions): Promise<void> {
  const config = loadKafkaConfig({});
  const { KAFKA_TOPIC_PREFIX: prefix } = config;
  const feeds = executionFeeds(config);
  const commands = commandTopics(config);
  const commandTopic = commands.get(venue);
  if (commandTopic === undefined) throw new Error('--venue must be main or one of VENUES');
  const own = feeds
    .filter((feed) => (feed.venue ?? MAIN_VENUE) === venue)
    .find(({ sources }) => sources === undefined || sources.includes(source ?? ''));
  if (own === undefined) throw new Error('--source must be one of the sources in EXECUTION_SOURCES');
  const ofRelay =
    fillRelay === undefined ? [] : relayAcls(fillRelay, relayFeedOf(config, own.topic), own.topic);
  await guardCommand(config);
  const kafka = createKafkaClient(config, createLogger('kafka-acls', 'warn'), 'tekil-acls');
  const acls = await withAdmin(kafka, async (admin) => {
    const names = groupNames(venuePrefix(prefix, venue), group ?? config.VENUE_GROUP_ID);
    const { groupId } = await findGroup(admin, { topic: commandTopic, ...names });
    const topics = { ...topicNames(prefix), commandTopics: [...commands.values()] };
    const adapter = { commandTopic, topic: own.topic, groupId };
    const acl = [...requiredAcls(topics, await findGroups(admin, feeds), users, adapter), ...ofRelay];
    await admin.createAcls({ acl });
    return acl;
  });
  printOne({ json }, grantsOf(acls), (grants) => [
    ...grants.map(
      ({ principal, resource, operations }) => `${principal}  ${resource}: ${operations.join(', ')}`,
    ),
    `the broker has ${acls.length} ACLs for Tekil`,
  ]);
}

function relayFeedOf(config: KafkaConfig, executionTopic: string): ExecutionFeed {
  const topic = config.FILL_TOPIC;
  if (topic === undefined) throw new Error('--fill-relay needs the topic with your fills in FILL_TOPIC');
  return { topic, groupId: relayGroupId(config, topic, executionTopic) };
}

interface Grant {
  readonly principal: string;
  readonly resource: string;
  readonly operations: string[];
}

/** One grant for each topic or group of a user. */
function grantsOf(acls: readonly AclEntry[]): Grant[] {
  const grants = new Map<string, Grant>();
  for (const { principal, resourceType, resourceName, resourcePatternType, operation } of acls) {
    const name = resourcePatternType === ResourcePatternTypes.PREFIXED ? `${resourceName}*` : resourceName;
    const resource = `${nameOf(AclResourceTypes, resourceType)} ${name}`;
    const grant = grants.get(`${principal} ${resource}`) ?? { principal, resource, operations: [] };
    grant.operations.push(nameOf(AclOperationTypes, operation));
    grants.set(`${principal} ${resource}`, grant);
  }
  return [...grants.values()];
}

function nameOf(names: Readonly<Record<string, string | number>>, value: number): string {
  const name = Object.keys(names).find((each) => names[each] === value) ?? String(value);
  return name.toLowerCase().replaceAll('_', ' ');
}
