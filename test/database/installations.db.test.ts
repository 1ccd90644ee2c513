// runs: system
/** Roles belong to the whole server, so these tests have their own, of the same version as the shared one. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from 'pg';
import { migrate, MIGRATIONS_DIRECTORY } from '../../src/db/migrations';
import { listSessions } from '../../src/db/operators/safety-facts';
import { findRoleFaults } from '../../src/db/roles/faults';
import type { DatabaseUrls } from '../../src/db/roles/logins';
import { prepareDatabase } from '../../src/db/roles/prepare-database';
import { rolesOf } from '../../src/db/roles/server';
import { startPostgres, type PostgresServer } from '../../src/dev/postgres';
import { judgeSessions } from '../../src/domain/safety/deployment';
import { failureText } from '../../src/platform/failure-text';
import { silentLogger } from '../../src/platform/logger';
import { withDatabase } from '../../src/platform/stored-pin';
import { openJournal } from '../../src/venues/kit/open-journal';
import { serverAddress } from '../support/environment';

const PASSWORD = `p'@ss/ş`;
const WRITE = 'update balances set balance = balance + 1';
const NO_CONNECT = 'permission denied for database';

const dataDir = mkdtempSync(join(tmpdir(), 'tekil-installations-'));
let server: PostgresServer;

const urlOf = (user: string, database: string, password = PASSWORD): string =>
  Object.assign(new URL(server.url), {
    username: user,
    password: encodeURIComponent(password),
    pathname: database,
  }).href;
const query = (url: string, text: string) =>
  withDatabase(url, (pool) => pool.query<Record<string, string>>(text));
const asDba = (text: string) => query(server.url, text);
const asOwner = (database: string, text: string) => query(urlOf('owner', database), text);
const addUser = (name: string, rest = '') => `create role ${name} login password $$${PASSWORD}$$ ${rest};`;
const outcomeOf = (user: string, database: string, text = 'select'): Promise<string> =>
  query(urlOf(user, database), text).then(() => 'works', failureText);
const faultsOf = (user: string, database: string) => withDatabase(urlOf(user, database), findRoleFaults);
const createMigrated = (name: string, template = 'migrated') =>
  asDba(`create database ${name} owner owner template ${template}`);

/** The users are named after the database. */
const settingsOf = (database: string): DatabaseUrls => ({
  DATABASE_OWNER_URL: urlOf('owner', database),
  DATABASE_URL: urlOf(`${database}_app`, database),
  VENUE_DATABASE_URL: urlOf(`${database}_venue`, database),
});

async function bootstrap(urls: DatabaseUrls, journals = ['fix_adapter']): Promise<string[]> {
  const notes: string[] = [];
  await prepareDatabase(urls, { journals, onNotes: (more) => notes.push(...more) }, silentLogger());
  return notes;
}

async function startAdapter(user: string, database: string, schema = 'fix_adapter'): Promise<void> {
  await (
    await openJournal({ databaseUrl: urlOf(user, database), schema, onFatal: jest.fn() }, silentLogger())
  ).close();
}

async function install(database: string): Promise<void> {
  await createMigrated(database);
  expect(await bootstrap(settingsOf(database))).toEqual([]);
}

/** Creates the roles, users and journal that the manual of 0.10.0 describes. */
async function installWithSharedRoles(database: string): Promise<void> {
  await createMigrated(database);
  await asOwner(
    database,
    `do $$ begin create role tekil_service; create role tekil_analyst; exception when duplicate_object then null; end $$;
     grant select, insert, update on all tables in schema public to tekil_service;
     grant select on all tables in schema public to tekil_analyst;
     grant update (is_published) on audit_log to tekil_service; grant select (key_id) on api_keys to tekil_analyst;
     grant usage on schema public to tekil_service; grant select on all sequences in schema public to tekil_service;
     ${addUser(`${database}_app`, 'in role tekil_service')} ${addUser(`${database}_ann`, 'in role tekil_analyst')}
     ${addUser(`${database}_venue`)} grant ${database}_venue to current_user;
     create schema fix_adapter authorization ${database}_venue`,
  );
  await startAdapter(`${database}_venue`, database);
}

beforeAll(async () => {
  const { rows } = await query(serverAddress('DATABASE_URL'), 'show server_version');
  server = await startPostgres({ dataDir, durable: false, major: parseInt(rows[0]!['server_version']!, 10) });
  await asDba(addUser('owner', 'createrole'));
  await asDba('create database migrated owner owner');
  await migrate({ connectionString: urlOf('owner', 'migrated') }, silentLogger());
});
afterEach(async () => {
  const { rows } = await asDba(`
    select format('drop database %I with (force)', datname) as text from pg_database where datname !~ '^(postgres|template.|migrated)$'
    union all
    select 'drop role ' || string_agg(quote_ident(rolname), ', ') from pg_roles where rolname !~ '^(pg_|postgres$|owner$)' having count(*) > 0`);
  for (const { text } of rows) await asDba(text!);
  await asDba('alter role owner createrole');
});
afterAll(async () => {
  await server.stop();
  rmSync(dataDir, { recursive: true });
});

describe('a new installation', () => {
  test.each(['plain', 'partitioned'] as const)(
    'gets its users from concurrent runs, in the %s layout',
    async (dedupLayout) => {
      await asDba('create database live owner owner');
      const run = () =>
        prepareDatabase(settingsOf('live'), { dedupLayout, journals: ['fix_adapter'] }, silentLogger());
      await Promise.all([run(), run()]);
      await startAdapter('live_venue', 'live');
      expect(await faultsOf('live_app', 'live')).toEqual([]);
      const worker = new Client({
        connectionString: urlOf('owner', 'live'),
        application_name: 'tekil order-worker',
      });
      await worker.connect();
      const sessions = await listSessions(worker);
      await worker.end();
      expect(judgeSessions(sessions)).toHaveLength(dedupLayout === 'plain' ? 1 : 0);
      const allowed = `${WRITE}; delete from processed_events; select from fix_adapter.reports, fix_adapter.reports_number_seq`;
      expect(await outcomeOf('live_app', 'live', allowed)).toBe('works');
      for (const text of [
        'delete from orders',
        `update audit_log set reason = ''`,
        'create table t ()',
        'delete from fix_adapter.reports',
      ])
        expect(await outcomeOf('live_app', 'live', text)).toContain('permission denied');
      expect(await outcomeOf('live_venue', 'live', 'select from installation_pin')).toBe('works');
      for (const text of ['select from orders', 'create schema live_app'])
        expect(await outcomeOf('live_venue', 'live', text)).toContain('permission denied');
    },
  );

  test("never changes a user's password, and says that another one doesn't work", async () => {
    await install('live');
    const notes = await bootstrap({
      ...settingsOf('live'),
      DATABASE_URL: urlOf('live_app', 'live', 'other'),
    });
    expect(notes).toEqual([expect.stringContaining("DATABASE_URL can't log in")]);
    expect(await outcomeOf('live_app', 'live', WRITE)).toBe('works');
  });

  test('names the statements for a DBA, without a password, and goes on after them', async () => {
    await createMigrated('live');
    await asDba('alter role owner nocreaterole');
    expect(await bootstrap({ DATABASE_URL: urlOf('owner', 'live') })).toEqual([]);
    const message = await bootstrap(settingsOf('live')).then(String, failureText);
    expect(message).toMatch(/^nothing was changed.*DBA/);
    expect(message).not.toContain('SCRAM');
    await asDba(message.replace(/.*\n/, '').replaceAll(/'the password of \w+'/g, () => `$$${PASSWORD}$$`));
    expect(await bootstrap(settingsOf('live'))).toEqual([]);
    expect(await faultsOf('live_app', 'live')).toEqual([]);
  });

  test('takes names as text, also those that are too long for a role', async () => {
    const database = `A"b; ${'x'.repeat(55)}`;
    await createMigrated(`"${database.replace('"', '""')}"`);
    const [owner, app] = ['owner', 'a"; b'].map((user) => urlOf(user, database));
    await bootstrap({ DATABASE_OWNER_URL: owner, DATABASE_URL: app! });
    expect(await withDatabase(app!, findRoleFaults)).toEqual([]);
  });

  test('refuses URLs that lead elsewhere or lack their password, and a user that is not the owner', async () => {
    await install('live');
    await createMigrated('staging');
    const refusals = [
      [{ DATABASE_URL: urlOf('live_app', 'live') }, 'must name the same database'],
      [{ DATABASE_URL: urlOf('new_app', 'live') }, 'must name the same database'],
      [{ DATABASE_URL: urlOf('new_app', 'staging', '') }, 'the URL has none'],
      [{ DATABASE_OWNER_URL: urlOf('live_app', 'staging') }, "live_app doesn't own the database"],
    ] as const;
    for (const [change, text] of refusals)
      await expect(bootstrap({ ...settingsOf('staging'), ...change })).rejects.toThrow(text);
    expect((await asDba(`select from pg_roles where rolname ~ 'staging|new'`)).rowCount).toBe(0);
  });

  test('has its grants repaired, and the status names each that is missing', async () => {
    await install('live');
    const { service } = rolesOf('live');
    await asOwner(
      'live',
      `revoke delete on console_sessions from ${service}; grant update on audit_log to ${service}; create table added ()`,
    );
    expect(await faultsOf('owner', 'live')).toContainEqual(
      expect.stringContaining(`${service} lacks the grant of delete on console_sessions;`),
    );
    expect(await faultsOf('live_app', 'live')).toContainEqual(
      expect.stringContaining('live_app lacks the grant of select on added;'),
    );
    await bootstrap({ DATABASE_URL: urlOf('owner', 'live') });
    expect(await faultsOf('live_app', 'live')).toEqual([]);
    expect(await outcomeOf('live_app', 'live', `update audit_log set reason = ''`)).toContain(
      'permission denied',
    );
  });

  test("gives each adapter's user its own journal, also one that the owner has kept", async () => {
    await createMigrated('live');
    await startAdapter('owner', 'live');
    await bootstrap(settingsOf('live'));
    await startAdapter('live_venue', 'live');
    const acme = { ...settingsOf('live'), VENUE_DATABASE_URL: urlOf('acme', 'live') };
    expect(await bootstrap(acme, ['acme', 'fix_adapter'])).toEqual([
      expect.stringContaining('fix_adapter belongs to live_venue'),
    ]);
    await startAdapter('acme', 'live', 'acme');
    const write = 'insert into fix_adapter.reports default values';
    expect(await outcomeOf('live_venue', 'live', write)).toBe('works');
    expect(await outcomeOf('acme', 'live', write)).toContain('permission denied');
    expect(await outcomeOf('live_app', 'live', 'select from acme.reports, fix_adapter.reports')).toBe(
      'works',
    );
  });
});

test('a database of an early release gets its roles, although its tables lack the columns of some grants', async () => {
  await asDba('create database live owner owner');
  const { runner } = await import('node-pg-migrate');
  const early = {
    dir: MIGRATIONS_DIRECTORY,
    migrationsTable: 'pgmigrations',
    direction: 'up',
    count: 45,
  } as const;
  await runner({ ...early, databaseUrl: urlOf('owner', 'live'), log: jest.fn() });
  await bootstrap(settingsOf('live'));
  expect(await faultsOf('live_app', 'live')).toEqual([]);
});

test("a journal in another database gets no user in Tekil's", async () => {
  await createMigrated('live');
  await bootstrap({ ...settingsOf('live'), VENUE_DATABASE_URL: urlOf('live_venue', 'journals') });
  expect((await asDba(`select from pg_roles where rolname = 'live_venue'`)).rowCount).toBe(0);
});

describe('two installations', () => {
  async function expectApart(one: string, other: string): Promise<void> {
    for (const [own, foreign] of [
      [one, other],
      [other, one],
    ] as const) {
      expect(await outcomeOf(`${own}_app`, own, WRITE)).toBe('works');
      await startAdapter(`${own}_venue`, own);
      expect(await faultsOf(`${own}_app`, own)).toEqual([]);
      for (const user of ['app', 'venue'])
        expect(await outcomeOf(`${own}_${user}`, foreign)).toContain(NO_CONNECT);
    }
  }

  test("admit none of each other's users, and share none", async () => {
    await install('live');
    await asOwner('live', addUser('ann', `in role ${rolesOf('live').analyst}`));
    await createMigrated('staging');
    const borrowed = { ...settingsOf('staging'), DATABASE_URL: urlOf('live_app', 'staging') };
    await expect(bootstrap(borrowed)).rejects.toThrow(
      'live_app belongs to the installation in the database live',
    );
    await bootstrap(settingsOf('staging'));
    await expectApart('live', 'staging');
    expect(await outcomeOf('ann', 'live', 'select from fills')).toBe('works');
    expect(await outcomeOf('ann', 'staging')).toContain(NO_CONNECT);
  });

  test("don't take a user whose password they lack", async () => {
    await createMigrated('live');
    await asOwner('live', `create role live_app login password 'of somebody else'`);
    await expect(bootstrap(settingsOf('live'))).rejects.toThrow('live_app exists, and has another password');
  });

  test('are separated if a DBA has created all users first', async () => {
    await asOwner('migrated', addUser('staging_app') + addUser('staging_venue'));
    await createMigrated('live');
    await bootstrap(settingsOf('live'));
    await createMigrated('staging');
    await bootstrap(settingsOf('staging'));
    await expectApart('live', 'staging');
  });

  test("are separated if one is a copy, whose grants name the other's roles", async () => {
    await install('live');
    await startAdapter('live_venue', 'live');
    await createMigrated('staging', 'live');
    expect(await outcomeOf('live_app', 'staging', WRITE)).toBe('works');
    expect(await faultsOf('owner', 'staging')).toContainEqual(
      expect.stringContaining('tekil_service_of_live has rights'),
    );
    expect(await bootstrap(settingsOf('staging'))).toEqual([]);
    await expectApart('live', 'staging');
  });

  test('are separated if one has taken the name of the other', async () => {
    await install('live');
    await asDba('alter database live rename to rehearsal');
    await asDba('create database live owner owner');
    const settings = { DATABASE_OWNER_URL: urlOf('owner', 'live'), DATABASE_URL: urlOf('real', 'live') };
    await expect(bootstrap(settings)).rejects.toThrow('has rights in the database rehearsal');
    await bootstrap({ DATABASE_URL: urlOf('owner', 'rehearsal') });
    await bootstrap(settings);
    for (const user of ['live_app', 'live_venue']) {
      expect(await outcomeOf(user, 'rehearsal')).toBe('works');
      expect(await outcomeOf(user, 'live')).toContain(NO_CONNECT);
    }
  });

  test('of 0.10.0 are separated one after the other, and each works meanwhile', async () => {
    await installWithSharedRoles('live');
    await installWithSharedRoles('staging');
    expect(await outcomeOf('staging_app', 'live', WRITE)).toBe('works');
    expect(await faultsOf('live_app', 'live')).toContainEqual(
      expect.stringContaining('tekil_service has rights'),
    );
    await expect(bootstrap({ DATABASE_URL: urlOf('owner', 'live') })).rejects.toThrow(
      /live_app, staging_app may belong to any.*DATABASE_OWNER_URL/,
    );

    const notes = await bootstrap(settingsOf('live'));
    expect(await outcomeOf('staging_app', 'live')).toContain(NO_CONNECT);
    expect(await outcomeOf('live_app', 'staging', WRITE)).toContain('permission denied');
    expect(await outcomeOf('staging_app', 'staging', WRITE)).toBe('works');

    expect(await bootstrap(settingsOf('staging'))).toContainEqual(
      expect.stringContaining('live_ann has lost its access'),
    );
    await asOwner('live', notes.find((note) => note.startsWith('live_ann'))!.split('run: ')[1]!);
    await expectApart('live', 'staging');
    expect(await outcomeOf('live_ann', 'live', 'select from fills')).toBe('works');
    expect(await outcomeOf('live_ann', 'staging')).toContain(NO_CONNECT);
    expect(await outcomeOf('staging_ann', 'live')).toContain(NO_CONNECT);
  });
});

test('the only installation of 0.10.0 keeps all its users, and its shared role gives nothing afterwards', async () => {
  await installWithSharedRoles('live');
  const guests = {
    backup: 'in role pg_read_all_data',
    monitor: 'in role pg_monitor',
    standby: 'replication',
    pooler: '',
  };
  await asDba(
    Object.entries(guests)
      .map(([name, rest]) => addUser(name, rest))
      .join('') + addUser('temporal'),
  );
  await asDba('create database temporal owner temporal');
  await bootstrap({ DATABASE_URL: urlOf('owner', 'live') });

  expect(await outcomeOf('live_app', 'live', `${WRITE}; select from fix_adapter.reports`)).toBe('works');
  expect(await outcomeOf('live_ann', 'live', 'select from fills')).toBe('works');
  await startAdapter('live_venue', 'live');
  for (const name of Object.keys(guests)) expect(await outcomeOf(name, 'live')).toBe('works');
  expect(await outcomeOf('temporal', 'live')).toContain(NO_CONNECT);
  expect(await faultsOf('live_app', 'live')).toEqual([]);

  await asDba('begin; drop role tekil_service, tekil_analyst; rollback');
  await asOwner('live', addUser('late', 'in role tekil_service'));
  expect(await bootstrap({ DATABASE_URL: urlOf('owner', 'live') })).toEqual([]);
  expect(await outcomeOf('late', 'live')).toContain(NO_CONNECT);
});
