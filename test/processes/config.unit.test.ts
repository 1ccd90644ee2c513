import { loadConfig, loadStandaloneConfig } from '../../src/config/config';

const REQUIRED = {
  DATABASE_URL: 'postgres://localhost/tekil',
  TEMPORAL_ADDRESS: 'localhost:7233',
  KAFKA_BROKERS: 'localhost:9092',
};

test.each<[Readonly<Record<string, string>>, string]>([
  [{ TEMPORAL_API_KEY: 'secret' }, 'TEMPORAL_API_KEY: needs TEMPORAL_TLS as well'],
  [{ API_TLS_CERT_FILE: __filename }, 'API_TLS_CERT_FILE: needs API_TLS_KEY_FILE as well'],
  [{ KAFKA_SASL_MECHANISM: 'plain' }, 'KAFKA_SASL_MECHANISM: needs KAFKA_SASL_USERNAME as well'],
  [{ KAFKA_SASL_MECHANISM: 'oauthbearer' }, 'KAFKA_SASL_MECHANISM: needs KAFKA_SASL_TOKEN_MODULE as well'],
  [{ GATE_TLS_KEY_FILE: '/nowhere' }, "GATE_TLS_KEY_FILE: can't be read: ENOENT"],
  [{ TEMPORAL_NEXUS_ACCOUNTS: 'acme' }, 'TEMPORAL_NEXUS_ACCOUNTS: must be pairs such as tekil-desk:acme'],
  [{ TEMPORAL_NEXUS_ACCOUNTS: 'desk:acme' }, 'acme must be in TEMPORAL_SUBMISSION_ACCOUNTS as well'],
  [{ EXECUTION_SOURCES: 'VENUE-A' }, 'EXECUTION_SOURCES: must be pairs of a source and a topic'],
])('%p is refused with what is missing', (settings, message) => {
  expect(() => loadConfig({ ...REQUIRED, ...settings })).toThrow(message);
});

test('a process that uses no server needs no address of one', () => {
  expect(loadStandaloneConfig({}).GATE_PORT).toBe(8090);
  expect(() => loadConfig({})).toThrow('DATABASE_URL: not set');
});
