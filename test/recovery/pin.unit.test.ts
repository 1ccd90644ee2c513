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
  for (const address of PIN.addresses)
    for (const servers of [PIN, STAGING]) expect(refusalOf(PIN, address, servers)).toBeUndefined();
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
