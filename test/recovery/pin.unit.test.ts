import { addressOf, refusalOf, type Pin, type Servers } from '../../src/platform/pin';

const PIN: Pin = {
  addresses: ['db:5432/tekil', 'pooler:6432/tekil'],
  brokers: ['k1:9092', 'k2:9092'],
  topicPrefixes: ['', 'b.'],
  temporal: { address: 'temporal:7233', namespace: 'tekil' },
};
const STAGING: Servers = {
  ...PIN,
  topicPrefixes: ['staging.'],
  temporal: { ...PIN.temporal, namespace: 'staging' },
};

test.each([
  ['postgres://tekil:secret@db:5432/tekil', 'db:5432/tekil'],
  ['postgresql://owner:rotated@DB/tekil?sslmode=disable', 'db:5432/tekil'],
  ['postgres://tekil@db', 'db:5432/tekil'],
  ['postgres://db/tekil?host=other&port=6432', 'other:6432/tekil'],
  ['postgres://localhost/Tekil', '127.0.0.1:5432/Tekil'],
  ['postgres://[::1]/tekil', '127.0.0.1:5432/tekil'],
  ['postgres://[fd00::7]:5433/tekil', '[fd00::7]:5433/tekil'],
  ['postgres:///tekil?host=/run/postgresql', '%2frun%2fpostgresql:5432/tekil'],
])('%s has the address %s, which --address reads as the same', (url, address) => {
  expect([addressOf(url), addressOf(`postgres://${address}`)]).toEqual([address, address]);
});

test('nothing is refused without a pin, or under a pinned address', () => {
  expect(refusalOf(undefined, 'copy:5432/tekil', PIN)).toBeUndefined();
  for (const address of PIN.addresses) expect(refusalOf(PIN, address, PIN)).toBeUndefined();
});

test.each<[string, Servers, string | undefined]>([
  ['another prefix', { ...PIN, topicPrefixes: ['staging.'] }, 'KAFKA_TOPIC_PREFIX "", not "staging."'],
  ['another namespace', { ...PIN, temporal: STAGING.temporal }, 'TEMPORAL_NAMESPACE tekil, not staging'],
  ['a new venue', { ...PIN, topicPrefixes: ['', 'b.', 'c.'] }, undefined],
  ["a venue's prefix, like its adapter", { brokers: PIN.brokers, topicPrefixes: ['b.'] }, undefined],
  [
    'other names on other servers',
    { ...STAGING, brokers: ['new:9092'], temporal: { address: 'new:7233', namespace: 'moved' } },
    undefined,
  ],
])('the original with %s stays on its own topics and namespace', (_, servers, difference) => {
  const refusal = refusalOf(PIN, 'db:5432/tekil', servers);
  expect(refusal?.replace(/.*pinned to (.+?)\. Give.*/, '$1')).toBe(difference);
});

test.each<[string, Partial<Servers>, string | undefined]>([
  ['all settings of the original', PIN, 'KAFKA_TOPIC_PREFIX and TEMPORAL_NAMESPACE'],
  [
    'its topics, through one of its brokers',
    { topicPrefixes: [''], brokers: ['k3:9092', 'K2:9092'] },
    'KAFKA_TOPIC_PREFIX',
  ],
  ['the topics of its second venue', { topicPrefixes: ['b.'] }, 'KAFKA_TOPIC_PREFIX'],
  ['its namespace', { temporal: PIN.temporal }, 'TEMPORAL_NAMESPACE'],
  ['its own prefix and namespace', {}, undefined],
  [
    'the same names on other servers',
    { ...PIN, brokers: ['other:9092'], temporal: { address: 'other:7233', namespace: 'tekil' } },
    undefined,
  ],
])('a copy with %s is told what it shares', (_, change, settings) => {
  const refusal = refusalOf(PIN, 'db:5432/copy', { ...STAGING, ...change });
  expect(refusal?.replace(/.*give it its own (.+?):.*/, '$1')).toBe(settings);
});
