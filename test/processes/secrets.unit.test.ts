import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import {
  CONFIG_VARIABLES,
  loadAdapterConfig,
  loadConfig,
  loadStandaloneConfig,
} from '../../src/config/config';
import { SECRETS } from '../../src/config/secrets';
import { DatabaseClient } from '../../src/platform/database-client';
import { silentLogger } from '../../src/platform/logger';
import { logSecretFilesTo, readSecretFile } from '../../src/platform/secret-file';

const URL = 'postgres://tekil@localhost/tekil';
const SERVERS = { DATABASE_URL: URL, TEMPORAL_ADDRESS: 'localhost:7233', KAFKA_BROKERS: 'localhost:9092' };
/** Valid settings with every secret. */
const ALL: Readonly<Record<string, string>> = {
  ...SERVERS,
  ...Object.fromEntries(SECRETS.map((name) => [name, `postgres://${name}`])),
  TEMPORAL_TLS: 'on',
  KAFKA_SASL_MECHANISM: 'plain',
  KAFKA_SASL_USERNAME: 'tekil',
  FIX_USERNAME: 'tekil',
};

const folder = mkdtempSync(join(tmpdir(), 'tekil secrets 100%-'));
let files = 0;
afterAll(() => {
  logSecretFilesTo(silentLogger());
  rmSync(folder, { recursive: true });
});

function fileWith(content: string | Buffer): string {
  files += 1;
  const path = join(folder, String(files));
  writeFileSync(path, content);
  return path;
}

const passwordOf = (connectionString?: string): unknown => new DatabaseClient({ connectionString }).password;

test('every setting that is named like a secret can come from a file', () => {
  const named = CONFIG_VARIABLES.filter((name) =>
    /(PASSWORD|PASSPHRASE|SECRET|TOKEN|CREDENTIALS|_KEY|_KEY_ID|DATABASE_URL|OTLP_HEADERS)$/.test(name),
  );
  expect(named.toSorted()).toEqual(SECRETS.toSorted());
  expect(named.filter((name) => !CONFIG_VARIABLES.includes(`${name}_FILE`))).toEqual([]);
});

describe.each(SECRETS)('%s', (name) => {
  test.each([undefined, ''])('is read from its file if it is %p', (unset) => {
    const config = loadConfig({ ...ALL, [name]: unset, [`${name}_FILE`]: fileWith('postgres://filed\n') });
    expect(config).toHaveProperty(name, 'postgres://filed');
  });

  test('is refused beside its file', () => {
    expect(() => loadConfig({ ...ALL, [`${name}_FILE`]: fileWith('postgres://filed') })).toThrow(
      `${name}_FILE: ${name} is set as well; give only one of them`,
    );
  });

  test('stays if the name of its file is empty', () => {
    expect(loadConfig({ ...ALL, [`${name}_FILE`]: '' })).toEqual(loadConfig(ALL));
  });
});

test.each(['a b ', 'a b \n', 'a b \r\n', '\uFEFFa b \r\n', 'a b \n\n'])(
  'a file with %j has a secret with its spaces, and nothing else',
  (content) => {
    expect(readSecretFile(fileWith(content))).toBe('a b ');
  },
);

test.each<[string, () => string, string]>([
  ['is missing', () => join(folder, 'missing'), "can't be read (ENOENT)"],
  ['is a folder', () => folder, "can't be read (EISDIR)"],
  ['is empty', () => fileWith(''), 'is empty'],
  ['has a blank line', () => fileWith(' \r\n'), 'is empty'],
  ['has two lines', () => fileWith('a\nb\n'), 'must contain only the secret, as one line of UTF-8 text'],
  ['is in UTF-16', () => fileWith(Buffer.from('\uFEFFab', 'utf16le')), 'must contain only the secret'],
])('a file that %s stops the start', (_, create, fault) => {
  const path = create();
  for (const setting of ['OIDC_CLIENT_SECRET_FILE', 'DATABASE_PASSWORD_FILE']) {
    expect(() => loadConfig({ ...SERVERS, [setting]: path })).toThrow(
      `${setting}: the file ${path} ${fault}`,
    );
  }
});

test('a secret from a file needs the same other settings', () => {
  expect(() => loadConfig({ ...SERVERS, TEMPORAL_API_KEY_FILE: fileWith('key') })).toThrow(
    'TEMPORAL_API_KEY: needs TEMPORAL_TLS as well',
  );
});

test('a password in the file for a URL is refused without being shown', () => {
  const path = fileWith('hunter2');
  expect(() => loadStandaloneConfig({ DATABASE_URL_FILE: path })).toThrow(
    new Error(
      `Invalid configuration:\n  DATABASE_URL_FILE: the file ${path} must contain a URL that starts with postgres://`,
    ),
  );
});

test('a file that becomes unusable keeps its last value, and each such fault is logged once', () => {
  const lines: string[] = [];
  logSecretFilesTo(pino({}, { write: (line) => lines.push(line) }));
  const path = fileWith('first');
  const read = [readSecretFile(path)];
  rmSync(path);
  read.push(readSecretFile(path), readSecretFile(path));
  for (const content of ['', 'second', 'third', '']) {
    writeFileSync(path, content);
    read.push(readSecretFile(path));
  }
  expect(read).toEqual(['first', 'first', 'first', 'first', 'second', 'third', 'third']);
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    { level: 40, path, reason: `the file ${path} can't be read (ENOENT)` },
    { level: 30, path },
    { level: 40, path, reason: `the file ${path} is empty; it must contain the secret` },
  ]);
  expect(lines.join()).not.toMatch(/first|second|third/);
});

describe("a database's password file", () => {
  test.each([
    URL,
    `${URL}?sslmode=disable`,
    'postgres://a@b@localhost:5432/x',
    'postgres://tekil@/x?host=/run',
  ])('is read for each connection to %s', (url) => {
    const path = fileWith('p@ss:/%41\n');
    const { DATABASE_URL } = loadConfig({ ...SERVERS, DATABASE_URL: url, DATABASE_PASSWORD_FILE: path });
    expect(passwordOf(DATABASE_URL)).toBe('p@ss:/%41');
    writeFileSync(path, 'next');
    expect(passwordOf(DATABASE_URL)).toBe('next');
  });

  test.each(['postgres://tekil:a@localhost/tekil', `${URL}?password=a`, `${URL}?password_file=/a`])(
    'is refused beside %s',
    (url) => {
      expect(() =>
        loadConfig({ ...SERVERS, DATABASE_URL: url, DATABASE_PASSWORD_FILE: fileWith('b') }),
      ).toThrow('DATABASE_PASSWORD_FILE: DATABASE_URL has a password as well; give only one of them');
    },
  );

  test('belongs only to the URL of its own setting', () => {
    const { KAFKA_BROKERS } = SERVERS;
    const main = { KAFKA_BROKERS, DATABASE_PASSWORD_FILE: fileWith('main') };
    const journal = { VENUE_DATABASE_URL: URL, VENUE_DATABASE_PASSWORD_FILE: fileWith('journal') };
    const passwordsOf = (settings: NodeJS.ProcessEnv): unknown[] => {
      const config = loadAdapterConfig({ ...main, ...settings });
      return [config.DATABASE_URL, config.VENUE_DATABASE_URL].map(passwordOf);
    };
    expect(passwordsOf({ DATABASE_URL_FILE: fileWith(URL), ...journal })).toEqual(['main', 'journal']);
    expect(passwordsOf(journal)).toEqual(['journal', 'journal']);
    expect(passwordsOf({ DATABASE_URL: URL, VENUE_DATABASE_URL: URL })).toEqual(['main', passwordOf(URL)]);
    expect(passwordsOf({ VENUE_DATABASE_URL: URL })).not.toContain('main');
  });

  test('needs VENUE_DATABASE_URL if it is for the journal', () => {
    expect(() => loadAdapterConfig({ ...SERVERS, VENUE_DATABASE_PASSWORD_FILE: fileWith('a') })).toThrow(
      'VENUE_DATABASE_PASSWORD_FILE: needs VENUE_DATABASE_URL as well',
    );
  });
});
