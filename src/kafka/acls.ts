import {
  AclOperationTypes as Operation,
  AclPermissionTypes,
  AclResourceTypes as Resource,
  ResourcePatternTypes as Pattern,
  type AclEntry,
} from 'kafkajs';
import { copyGroupOf, readerGroupsOf } from './topic-reader';
import { movementFeedOf, movementTopicOf, type ExecutionFeed, type TopicNames } from './topics';

/** The Kafka users of an installation, as the broker's authorizer names them, e.g. `User:tekil-orders`. */
export interface KafkaUsers {
  /** The user of order-api, order-worker and console. */
  readonly orders: string;
  readonly fillBridge: string;
  readonly venueAdapter: string;
}

interface Grant {
  readonly user: string;
  readonly resource: Resource;
  readonly name: string;
  readonly operations: readonly Operation[];
  /** True if everything whose name begins with `name` is meant. */
  readonly isPrefix?: true;
}

const READ_AND_DELETE = [Operation.READ, Operation.DELETE];
const INSPECT = [Operation.DESCRIBE, Operation.DESCRIBE_CONFIGS];

/**
 * The rights that each process needs, and no others. `tekil bootstrap` needs an administrator.
 * @param adapter the topic on which the venue adapter reports its executions, and the topic and group in which it reads commands
 */
export function requiredAcls(
  {
    commandTopics,
    deadLetters,
    orderEvents,
    operatorActions,
  }: TopicNames & { readonly commandTopics: readonly string[] },
  executions: readonly ExecutionFeed[],
  { orders, fillBridge, venueAdapter }: KafkaUsers,
  adapter: ExecutionFeed & { readonly commandTopic: string },
): AclEntry[] {
  const topic = Resource.TOPIC;
  const movements = executions.map(movementFeedOf);
  const feeds = [...executions, ...movements];
  const topics = [
    ...feeds.map((feed) => feed.topic),
    ...commandTopics,
    deadLetters,
    orderEvents,
    operatorActions,
  ];
  const grants: Grant[] = [
    ...topics.flatMap((name) =>
      [orders, fillBridge].map((user) => ({ user, resource: topic, name, operations: INSPECT })),
    ),
    ...feeds.flatMap((feed): Grant[] => [
      { user: orders, resource: Resource.GROUP, name: feed.groupId, operations: [Operation.DESCRIBE] },
      { user: fillBridge, resource: Resource.GROUP, name: feed.groupId, operations: [Operation.READ] },
      { user: fillBridge, resource: topic, name: feed.topic, operations: [Operation.READ] },
    ]),
    ...commandTopics.map((name) => ({ user: orders, resource: topic, name, operations: [Operation.WRITE] })),
    ...movements.map(({ topic: name }) => ({
      user: orders,
      resource: topic,
      name,
      operations: [Operation.READ],
    })),
    ...[orderEvents, operatorActions].map((name): Grant => {
      return { user: orders, resource: topic, name, operations: [Operation.READ, Operation.WRITE] };
    }),
    ...[...movements.map((feed) => feed.topic), orderEvents, operatorActions].map((name) =>
      readersOf(orders, name),
    ),
    { user: fillBridge, resource: topic, name: deadLetters, operations: [Operation.WRITE] },
    { user: venueAdapter, resource: topic, name: adapter.commandTopic, operations: [Operation.READ] },
    { user: venueAdapter, resource: topic, name: adapter.topic, operations: [Operation.WRITE] },
    {
      user: venueAdapter,
      resource: topic,
      name: movementTopicOf(adapter.topic),
      operations: [Operation.WRITE],
    },
    { user: venueAdapter, resource: Resource.GROUP, name: adapter.groupId, operations: [Operation.READ] },
    { user: orders, resource: Resource.GROUP, name: adapter.groupId, operations: [Operation.DESCRIBE] },
  ];
  return entriesOf(grants);
}

/** The rights of fill-relay and `tekil executions try-decoder`. They can only read the firm's topic. */
export function relayAcls(
  user: string,
  { topic, groupId }: ExecutionFeed,
  executionTopic: string,
): AclEntry[] {
  return entriesOf([
    { user, resource: Resource.TOPIC, name: topic, operations: [Operation.READ] },
    { user, resource: Resource.GROUP, name: groupId, operations: [Operation.READ] },
    { user, resource: Resource.TOPIC, name: executionTopic, operations: [Operation.WRITE] },
    { user, resource: Resource.TOPIC, name: movementTopicOf(executionTopic), operations: [Operation.WRITE] },
    { user, resource: Resource.GROUP, name: copyGroupOf(groupId), operations: [Operation.READ] },
    readersOf(user, topic),
  ]);
}

/** The temporary groups in which a user reads a part of a topic. */
function readersOf(user: string, topic: string): Grant {
  const name = readerGroupsOf(topic);
  return { user, resource: Resource.GROUP, name, isPrefix: true, operations: READ_AND_DELETE };
}

function entriesOf(grants: readonly Grant[]): AclEntry[] {
  return grants.flatMap(({ user, resource, name, operations, isPrefix }) =>
    operations.map((operation) => ({
      principal: user,
      host: '*',
      resourceType: resource,
      resourceName: name,
      resourcePatternType: isPrefix === true ? Pattern.PREFIXED : Pattern.LITERAL,
      operation,
      permissionType: AclPermissionTypes.ALLOW,
    })),
  );
}
