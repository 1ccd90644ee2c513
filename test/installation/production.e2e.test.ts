import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { environmentOf, pods, writeSecrets, type Pod } from '../repository/kubernetes';
import { describeWith } from '../support/outside';
import { freeTestPort } from '../support/ports';
import { aBody } from '../support/system';
import { waitFor } from '../support/wait-for';
import { assignments, ProductionMachine, STEP_TIMEOUT_MS, type Outcome } from './production-machine';
import { COMMANDS, SETTINGS, stepsOf } from './production-page';
import { FILL_AND_STOP } from './scripted-broker';
import { expectTestedVersions } from './tested-versions';

jest.setTimeout(2 * STEP_TIMEOUT_MS);

const SERVERS = ['PostgreSQL', 'Temporal', 'Kafka'];
let machine: ProductionMachine;

async function call(path: string, body?: object, keyName = 'KEY'): Promise<Record<string, unknown>> {
  const [port, key] = (await machine.run(`echo $API_PORT $${keyName}`)).split(' ');
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  });
  return (await response.json()) as Record<string, unknown>;
}

async function awaitFill(id: string): Promise<void> {
  await waitFor(`the fill of ${id}`, async () => (await call(`/v1/orders/${id}`))['status'] === 'FILLED');
}

/** Repeats the command while a check fails, because a busy machine can miss its time limit. */
function statusOfWorkingSystem(command = 'tekil status'): Promise<Outcome> {
  return waitFor('all checks to pass', async () => {
    const outcome = await machine.attempt(command);
    expect(outcome.output).not.toContain('FAILED');
    return outcome;
  });
}

const namesIn = (output: string): unknown[] => [
  ...new Set(output.split('\n').map((line) => line.split(/ {2,}/)[1])),
];

/** Needs fewer tries: each check must pass once, but only those of the servers, which name what is unsafe, at the same time. */
function statusOfServers(command = 'tekil status'): Promise<Outcome> {
  const passed = new Set<unknown>();
  return waitFor('each check to pass', async () => {
    const outcome = await machine.attempt(command);
    const failed = (outcome.output.match(/^FAILED.*/gm) ?? []).flatMap(namesIn);
    for (const name of namesIn(outcome.output)) if (!failed.includes(name)) passed.add(name);
    for (const name of SERVERS) passed.delete(name);
    expect(failed.filter((name) => !passed.has(name))).toEqual([]);
    return outcome;
  });
}

const unsafeIn = (output: string): string[] => output.match(/^UNSAFE.*/gm) ?? [];

const secretsFolder = (): string => join(machine.folder, 'secrets');

/** The command line of a pod, with the installation's servers. */
function commandOf(pod: Pod, addressOf: (pod: string) => string): string {
  const own = [
    ...['PATH', 'NODE_COMPILE_CACHE', 'TEKIL_HOME', 'QUOTE_GATE_URL'],
    ...['TEMPORAL_ADDRESS', 'TEMPORAL_TLS', 'TEMPORAL_NAMESPACE'],
    ...['KAFKA_BROKERS', 'KAFKA_TLS', 'KAFKA_TOPIC_PREFIX', 'KAFKA_REPLICATION_FACTOR'],
  ].map((name) => [name, `$${name}`] as const);
  const all = assignments({ ...environmentOf(pod, secretsFolder()), ...Object.fromEntries(own) })
    .replaceAll('0.0.0.0', addressOf(pod.name))
    .replaceAll('//fix-adapter:', `//${addressOf('fix-adapter')}:`);
  return `(cd node_modules/tekil; exec env -i ${all} ${pod.command.join(' ')})`;
}

test('docs/production.md needs at most 15 commands and 10 settings', () => {
  expect(COMMANDS.join('\n')).toBe(stepsOf('install').join('').trimEnd());
  expect(COMMANDS.length).toBeLessThanOrEqual(15);
  expect(SETTINGS.length).toBeLessThanOrEqual(10);
  expect(COMMANDS.filter((command) => /&&|[;|]/.test(command))).toEqual([]);
  expect(COMMANDS.join('\n').match(/\b[A-Z_]+(?==)/g)).toEqual([...SETTINGS, 'KEY']);
});

// Each test continues where the last one stopped.
describeWith('curl')('an installation that follows docs/production.md', () => {
  beforeAll(async () => {
    machine = new ProductionMachine();
    await machine.prepare();
    for (const command of COMMANDS.slice(0, -1)) await machine.run(machine.own(command));
    await machine.run('export PATH="$PWD/node_modules/.bin:$PATH"; OWNER_URL=$DATABASE_OWNER_URL');
  });
  afterAll(() => machine.remove());

  test('has the tested version of each package', () => {
    expectTestedVersions(machine.folder);
  });

  test('finds fix-adapter on its random port', async () => {
    await waitFor('the line', async () => /^line +up$/m.test(await machine.run('tekil fix status')));
  });

  test('buys once at the venue, and leaves one stop there', async () => {
    await waitFor('the stop to be confirmed', async () => {
      expect(await call('/v1/order-groups/first')).toMatchObject({
        protectedQuantity: '1000',
        orders: [{ status: 'FILLED' }, { status: 'NEW' }],
      });
      return true;
    });
    expect(machine.broker.ledger()).toEqual(FILL_AND_STOP);
    expect(await call('/v1/margin')).toMatchObject({ currency: 'USD', level: 'OK', closeOut: true });
  });

  test('needs no superuser, and the adapter sees no table of Tekil', async () => {
    expect(machine.logs().join('\n')).not.toContain('permission denied');
    const { output } = await machine.attempt('psql $VENUE_DATABASE_URL -c "table public.orders"');
    expect(output).toContain('permission denied');
  });

  test("ends with a status of 0, which has the console's checks", async () => {
    const { code, output } = await statusOfWorkingSystem(COMMANDS.at(-1));
    expect([code, unsafeIn(output)]).toEqual([0, []]);
    expect(namesIn(output)).not.toContain('days');
    expect(await machine.run('tekil night show')).toContain('each day closes 2 h after its end');
    expect(await machine.run('tekil installation show')).toMatch(/^addresses +127.0.0.1:\d+\/tekil$/m);
    await machine.run('OPERATOR=$(tekil api-key create --account desk --operator)');
    const { checks } = await call('/v1/operator/overview', undefined, 'OPERATOR');
    const names = [...SERVERS, ...(checks as { name: string }[]).map(({ name }) => name)];
    expect(namesIn(output)).toEqual(expect.arrayContaining(names));
  });

  test('names an account without terms', async () => {
    await machine.run('tekil plan default none --reason test');
    expect(await machine.run('tekil api-key create --account late 2>&1')).toContain('late has no terms');
    const { code, output } = await statusOfWorkingSystem();
    expect([code, output]).toEqual([2, expect.stringMatching(/^UNSAFE +accounts .*: late; run/m)]);
    // Without the owner's own setting, DATABASE_URL may name it.
    expect(
      await machine.run('(unset DATABASE_OWNER_URL; DATABASE_URL=$OWNER_URL tekil bootstrap)'),
    ).toContain('withdraw: late. "tekil plan default PLAN --existing PLAN');
    await machine.run('tekil plan default retail --existing retail --reason test');
  });

  test('names missing grants and a short retention', async () => {
    await machine.run(
      'psql $OWNER_URL -c "revoke delete, update on console_sessions, audit_log from tekil_service_of_tekil; create table added ()"',
    );
    const { output } = await statusOfServers('tekil status --backup-age-hours 240');
    expect(output).toMatch(/^UNSAFE +PostgreSQL +tekil lacks the grant of delete on console_sessions;/m);
    expect(output).toMatch(/^UNSAFE +PostgreSQL +tekil lacks the grant of insert on added;/m);
    expect(output).toContain('tekil lacks the grant of update (is_published) on audit_log;');
    expect(output).toMatch(/^UNSAFE +Temporal .* 7 d, but a recovery needs 10 d/m);
    expect(output).toMatch(/^UNSAFE +Kafka .* 7 d, but a recovery needs 10 d.*order-events/m);
    const asOwner = await statusOfServers('DATABASE_URL=$OWNER_URL tekil status');
    expect(asOwner.output).toContain('tekil_service_of_tekil lacks the grant of delete on console_sessions;');
  });

  test('gets the grants from the steps of an upgrade, which also accept a newer schema', async () => {
    await machine.run(
      `psql $OWNER_URL -c "insert into pgmigrations (name, run_on) values ('9999_newer', now())"`,
    );
    await machine.run(stepsOf('upgrade').join(''));
    expect(unsafeIn((await statusOfServers()).output)).toEqual([]);
  });

  test('fills orders while a migration waits for a table that a dump holds', async () => {
    await machine.run(`
      tekil transfer --transfer-id more --kind DEPOSIT --account acme --currency USD --amount 100000 --reason test
      psql $OWNER_URL -c "delete from pgmigrations where name = '9999_newer'"
      echo 'alter table orders add note text; alter table fills add note text' > node_modules/tekil/migrations/9999_notes.sql
      coproc psql $OWNER_URL --no-psqlrc --quiet --tuples-only
      dump=$!
      echo 'begin; select count(*) from fills;' >&\${COPROC[1]}
      read -u \${COPROC[0]}
      tekil migrate --database-url $OWNER_URL > migrate.log 2>&1 &`);
    const attempts = (): number => machine.logs().join('').split('could not get its locks').length - 1;
    await waitFor('two attempts of the migration', async () => {
      const order = aBody({ symbol: 'EURUSD', quantity: '1000' });
      await waitFor('an answer', async () => 'clientOrderId' in (await call('/v1/orders', order)));
      await awaitFill(order.clientOrderId);
      return attempts() >= 2;
    });
    const output = await machine.run('echo "\\q" >&${COPROC[1]}; wait $dump $!; cat migrate.log');
    expect(output).toContain('migrated: 9999_notes');
  });

  test('can run every process, and exits with 1 if one cannot start', async () => {
    const { output } = await machine.attempt('tekil run api');
    const files = readdirSync(join(packageRoot(), 'src', 'services')).filter((file) => file.endsWith('.ts'));
    for (const file of files) expect(output).toContain(basename(file, '.ts'));
    expect(await machine.attempt('DATABASE_URL=none tekil run fill-bridge')).toEqual({
      code: 1,
      output: 'tekil: Invalid configuration:\n  DATABASE_URL: must start with postgres://',
    });
    expect(await machine.attempt('ADMIN_PORT=9464 tekil run console fill-bridge')).toEqual({
      code: 1,
      output: expect.stringContaining('ADMIN_PORT can serve only one process') as string,
    });
    const second = await machine.attempt('tekil run order-api fill-bridge');
    expect(second.output).toContain('EADDRINUSE');
    expect(second.output).toContain('tekil: order-api has ended with exit code 1; all processes are stopped');
    expect(second.code).toBe(1);
  });

  test('stops each process on SIGTERM with exit code 0', async () => {
    expect(await machine.stopJobs()).toBe('0');
  });

  test('asks for the bootstrap if the servers are empty', async () => {
    await waitFor('both servers to answer', async () => {
      const { output } = await machine.attempt(
        'DATABASE_URL=${OWNER_URL%/*}/postgres KAFKA_TOPIC_PREFIX=none. tekil status',
      );
      expect(output.match(/^FAILED +(PostgreSQL|Kafka) .*run "tekil bootstrap"$/gm)).toHaveLength(2);
      return true;
    });
  });

  test.each(['down', 'silent'])('has a status when all servers are %s', async (fault) => {
    const silent = createServer((socket) => socket.on('error', () => undefined).resume());
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${fault === 'down' ? await freeTestPort() : (silent.address() as AddressInfo).port}`;
    const settings = assignments({
      DATABASE_URL: `postgres://tekil:secret@${address}/tekil`,
      TEMPORAL_ADDRESS: address,
      KAFKA_BROKERS: address,
      QUOTE_GATE_URL: `http://${address}`,
    });
    const { code, output } = await machine.attempt(`(unset VENUE_DATABASE_URL; ${settings} tekil status)`);
    silent.close();
    expect(code).toBe(1);
    expect(output.split('\n').filter((line) => !line.startsWith('FAILED'))).toEqual([
      expect.stringMatching(/^note +lights +Trading at risk: unreachable \| Trading: unknown/),
    ]);
    for (const name of SERVERS) expect(output).toMatch(new RegExp(`${name} .*(ECONNREFUSED|no answer)`));
    expect(output).not.toContain('secret');
  });

  test('starts each pod with its environment and secrets from deploy/kubernetes', async () => {
    const [service = '', owner = '', venue = '', password = ''] = (
      await machine.run('echo "$DATABASE_URL $DATABASE_OWNER_URL $VENUE_DATABASE_URL $FIX_PASSWORD"')
    ).split(' ');
    writeSecrets(secretsFolder(), {
      tekil: { DATABASE_URL: service },
      'tekil-owner': { DATABASE_URL: owner },
      'tekil-venue': { DATABASE_URL: venue },
      'tekil-fix': {
        'fix.json': readFileSync(join(machine.folder, 'fix.json'), 'utf8'),
        FIX_PASSWORD: password,
      },
    });
    const network = `127.${randomInt(1, 64)}.${randomInt(256)}`;
    const addressOf = (name: string): string =>
      `${network}.${pods.findIndex((pod) => pod.name === name) + 1}`;
    const probes: string[] = [];
    for (const pod of pods) {
      const address = addressOf(pod.name);
      const command = `${commandOf(pod, addressOf)} > ${pod.name}.log 2>&1`;
      if (pod.kind === 'Job') await machine.run(command);
      else {
        const pid = await machine.run(`${command} & echo $!`);
        probes.push(
          `until curl --silent --fail --noproxy '*' http://${address}:9464/readyz; do kill -0 ${pid}; sleep 0.5; done`,
        );
      }
    }
    for (const probe of probes) await machine.run(probe);
    expect(await machine.stopJobs()).toBe('000000');
  });
});
