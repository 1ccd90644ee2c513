import { AclOperationTypes } from 'kafkajs';
import { loadConfig } from '../../src/config/config';
import { UNCHECKED, withHealthCheck } from '../../src/domain/venue';
import { requiredAcls } from '../../src/kafka/acls';
import { topicConfigs, topicNames } from '../../src/kafka/topics';
import { commandTopics, executionFeeds, topicOptions } from '../../src/services/shared/kafka-settings';

const SERVERS = {
  DATABASE_URL: 'postgres://unused',
  TEMPORAL_ADDRESS: 'unused:0',
  KAFKA_BROKERS: 'unused:0',
};

test.each<readonly [NodeJS.ProcessEnv, string]>([
  ...['', 'B', 'b,b', 'b.c', 'b,'].map((VENUES) => [{ VENUES }, 'VENUES: must be different names'] as const),
  [{ VENUES: 'main,b' }, 'VENUES: must not contain main'],
  [{ VENUES: 'b', EXECUTION_SOURCES: 'X:b.executions' }, 'VENUES: b needs the topic b.executions'],
  [{ VENUE_HEALTH_URLS: 'b=http://adapter' }, 'VENUE_HEALTH_URLS: b is neither main nor in VENUES'],
  ...['http://adapter', 'main=adapter', 'main=http://a:b@adapter'].map(
    (VENUE_HEALTH_URLS) => [{ VENUE_HEALTH_URLS }, 'VENUE_HEALTH_URLS: must be pairs'] as const,
  ),
  [{ VENUE_CHECKS: 'b=60' }, 'VENUE_CHECKS: b is neither main nor in VENUES'],
  ...['60', 'main', 'main=1.5', 'main=-1', 'main=6001', 'main=1,main=2'].map(
    (VENUE_CHECKS) => [{ VENUE_CHECKS }, 'VENUE_CHECKS: must be pairs such as main=60'] as const,
  ),
  [{ VENUE_CHECK_INTERVAL_MS: '30' }, 'VENUE_CHECK_INTERVAL_MS: must be from 1000'],
])('the settings %j are refused', (settings, fault) => {
  expect(() => loadConfig({ ...SERVERS, ...settings })).toThrow(fault);
});

test('a further venue has three topics, and its adapter may use no others', () => {
  const config = loadConfig({ ...SERVERS, KAFKA_TOPIC_PREFIX: 'p.', VENUES: 'b', EXECUTION_SOURCES: 'A:a' });
  const feeds = executionFeeds(config);
  expect(feeds).toMatchObject([
    { venue: 'main', topic: 'p.a', groupId: 'p.tekil-fill-bridge.a', sources: ['A'] },
    { venue: 'b', topic: 'p.b.executions', groupId: 'p.tekil-fill-bridge.b.executions' },
  ]);
  const created = topicConfigs(topicOptions(config)).map(({ topic }) => topic);
  expect(created.filter((topic) => topic.startsWith('p.b.'))).toEqual([
    'p.b.executions',
    'p.b.movements',
    'p.b.venue-commands',
  ]);
  const acls = requiredAcls(
    { ...topicNames('p.'), commandTopics: [...commandTopics(config).values()] },
    feeds,
    { orders: 'orders', fillBridge: 'bridge', venueAdapter: 'adapter' },
    { commandTopic: 'p.b.venue-commands', topic: 'p.b.executions', groupId: 'own' },
  );
  const allowed = (user: string, name: 'READ' | 'WRITE') =>
    acls
      .filter(({ principal, operation }) => principal === user && operation === AclOperationTypes[name])
      .map(({ resourceName }) => resourceName);
  expect([allowed('adapter', 'READ'), allowed('adapter', 'WRITE')]).toEqual([
    ['p.b.venue-commands', 'own'],
    ['p.b.executions', 'p.b.movements'],
  ]);
  expect(
    acls.map(({ resourceName }) => resourceName).filter((name) => !/^(own$|(tekil-reader-)?p\.)/.test(name)),
  ).toEqual([]);
  expect(allowed('orders', 'WRITE')).toContain('p.b.venue-commands');
  expect(allowed('bridge', 'READ')).toContain('p.b.executions');
});

test.each([
  ['-+-++++', undefined],
  ['+++++-+-', true],
  ['+++++--', false],
  ['--++++-++++', false],
  ['--+++++', true],
])('after the health checks %s, "is up" is %s', (checks, isUp) => {
  expect(
    checks.split('').reduce((health, sign) => withHealthCheck(health, sign === '+'), UNCHECKED).isUp,
  ).toBe(isUp);
});
