import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { basename, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import { codeBlocks } from '../support/documentation';
import { environmentOf, pods, type Pod } from '../repository/kubernetes';
import { describeWith } from '../support/outside';
import { freeTestPort } from '../support/ports';
import { aBody } from '../support/system';
import { waitFor } from '../support/wait-for';
import { assignments, ProductionMachine, STEP_TIMEOUT_MS, type Outcome } from './production-machine';
import { expectTestedVersions } from './tested-versions';

jest.setTimeout(2 * STEP_TIMEOUT_MS);

const SERVERS = ['PostgreSQL', 'Temporal', 'Kafka'];
let machine: ProductionMachine;

/** The code blocks of the page that are marked with one of these words. */
function stepsOf(...words: readonly string[]): string[] {
  return codeBlocks()
    .filter(
      ({ place, info }) => place.startsWith('docs/production.md') && words.includes(info.slice('sh '.length)),
    )
    .map(({ text }) => text);
}

async function call(path: string, body?: object, keyName = 'KEY'): Promise<Record<string, unknown>> {
  const [api, key] = (await machine.run(`echo $API $${keyName}`)).split(' ');
  const response = await fetch(`${api}${path}`, {
    headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  });
  return (await response.json()) as Record<string, unknown>;
}

async function awaitFill(id: string): Promise<void> {
  await waitFor(`the fill of ${id}`, async () => (await call(`/v1/orders/${id}`))['status'] === 'FILLED');
}

/** Repeats the command while a check fails, because a busy machine can miss its time limit. */
function statusOfWorkingSystem(): Promise<Outcome> {
  return waitFor('all checks to pass', async () => {
    const outcome = await machine.attempt('tekil status');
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

/** Sends SIGTERM to all background jobs, and returns their exit codes. */
function stopJobs(): Promise<string> {
  return machine.run('pids=$(jobs -p); kill $pids; for pid in $pids; do wait $pid; echo -n $?; done');
}

/** The command line of a pod. It gets a loopback address of its own, and the installation's servers. */
function commandOf(pod: Pod, address: string): string {
  const own = [
    'TEMPORAL_ADDRESS',
    'TEMPORAL_NAMESPACE',
    'KAFKA_BROKERS',
    'KAFKA_TOPIC_PREFIX',
    'KAFKA_EXECUTIONS_GROUP_ID',
    'QUOTE_GATE_URL',
    'DATABASE_URL',
  ];
  const variables = environmentOf(pod, {
    tekil: Object.fromEntries(own.map((name) => [name, `$${name}`])),
    'tekil-owner': { DATABASE_URL: '$OWNER_URL' },
  });
  const all = assignments({ PATH: '$PATH', NODE_COMPILE_CACHE: '$NODE_COMPILE_CACHE', ...variables });
  return `(cd node_modules/tekil; exec env -i ${all.replaceAll('0.0.0.0', address)} ${pod.command.join(' ')})`;
}

// Each test continues where the last one stopped.
describeWith('curl')('an installation that follows docs/production.md', () => {
  beforeAll(async () => {
    machine = new ProductionMachine();
    const addresses = await machine.prepare();
    const own = (line: string, name: string): string =>
      name in addresses ? `${name}=${addresses[name]}` : line;
    for (const step of stepsOf('addresses', 'install')) {
      await machine.run(step.replaceAll(/(?<=^|^export )(\w+)=\S+$/gm, own));
    }
  });
  afterAll(() => machine.remove());

  test('has the tested version of each package', () => {
    expectTestedVersions(machine.folder);
  });

  test('fills the first order without a superuser, and the adapter sees no table of Tekil', async () => {
    await awaitFill('first');
    expect(machine.logs().join('\n')).not.toContain('permission denied');
    const { output } = await machine.attempt('psql $VENUE_DATABASE_URL -c "table public.orders"');
    expect(output).toContain('permission denied');
  });

  test("has a status with the console's checks, in which only the single replica is unsafe", async () => {
    const { code, output } = await statusOfWorkingSystem();
    expect(unsafeIn(output)).toEqual([expect.stringMatching(/Kafka +only 1 replica.*venue-commands/)]);
    expect(code).toBe(2);
    expect(await machine.run('tekil installation show')).toMatch(
      /^addresses +standby\S+, 127.0.0.1:\d+\/tekil$/m,
    );
    await machine.run('OPERATOR=$(tekil api-key create --account desk --operator)');
    const { checks } = await call('/v1/operator/overview', undefined, 'OPERATOR');
    expect(namesIn(output)).toEqual([...SERVERS, ...(checks as { name: string }[]).map(({ name }) => name)]);
  });

  test('names an account without terms, and keeps its exit code', async () => {
    await machine.run('tekil plan default none --reason test');
    expect(await machine.run('tekil api-key create --account late 2>&1')).toContain('late has no terms');
    const note = expect.stringContaining(
      'withdraw: late. "tekil plan default PLAN --existing PLAN',
    ) as string;
    expect(await statusOfWorkingSystem()).toEqual({ code: 2, output: note });
    expect(await machine.run('DATABASE_URL=$OWNER_URL tekil bootstrap')).toEqual(note);
  });

  test('names missing grants and a short retention', async () => {
    await machine.run(
      'psql $OWNER_URL -c "revoke delete, update on console_sessions, audit_log from tekil_service; create table added ()"',
    );
    const { output } = await statusOfServers('tekil status --backup-age-hours 240');
    expect(output).toMatch(/^UNSAFE +PostgreSQL +tekil lacks the grant of delete on console_sessions;/m);
    expect(output).toMatch(/^UNSAFE +PostgreSQL +tekil lacks the grant of insert on added;/m);
    expect(output).toContain('tekil lacks the grant of update (is_published) on audit_log;');
    expect(output).toMatch(/^UNSAFE +Temporal .* 7 d, but a recovery needs 10 d/m);
    expect(output).toMatch(/^UNSAFE +Kafka .* 7 d, but a recovery needs 10 d.*order-events/m);
    const asOwner = await statusOfServers('DATABASE_URL=$OWNER_URL tekil status');
    expect(asOwner.output).toContain('tekil_service lacks the grant of delete on console_sessions;');
  });

  test('gets the grants from the steps of an upgrade, which also accept a newer schema', async () => {
    await machine.run(
      `psql $OWNER_URL -c "insert into pgmigrations (name, run_on) values ('9999_newer', now())"`,
    );
    await machine.run(stepsOf('upgrade').join(''));
    expect(unsafeIn((await statusOfServers()).output)).toHaveLength(1);
  });

  test('fills orders while a migration waits for a table that a dump holds', async () => {
    await machine.run(`
      psql $OWNER_URL -c "delete from pgmigrations where name = '9999_newer'"
      echo 'alter table orders add note text; alter table fills add note text' > node_modules/tekil/migrations/9999_notes.sql
      coproc psql $OWNER_URL --no-psqlrc --quiet --tuples-only
      dump=$!
      echo 'begin; select count(*) from fills;' >&\${COPROC[1]}
      read -u \${COPROC[0]}
      tekil migrate --database-url $OWNER_URL > migrate.log 2>&1 &`);
    const attempts = (): number => machine.logs().join('').split('could not get its locks').length - 1;
    await waitFor('two attempts of the migration', async () => {
      const order = aBody();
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
    const second = await machine.attempt('tekil run quote-health');
    expect(second.output).toContain('EADDRINUSE');
    expect(second.code).toBe(1);
  });

  test('stops each process on SIGTERM with exit code 0', async () => {
    expect(await stopJobs()).toBe('000000');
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
    expect(output.split('\n').filter((line) => !line.startsWith('FAILED'))).toEqual([]);
    for (const name of SERVERS) expect(output).toMatch(new RegExp(`${name} .*(ECONNREFUSED|no answer)`));
    expect(output).not.toContain('secret');
  });

  test.each([
    ['these manifests', {}],
    ['those of 0.3.0, with service links', { enableServiceLinks: true }],
  ])('starts each pod with its environment from %s', async (_manifests, change) => {
    const network = `127.${randomInt(1, 64)}.${randomInt(256)}`;
    const probes: string[] = [];
    for (const [index, pod] of pods.entries()) {
      const address = `${network}.${index + 1}`;
      const command = `${commandOf({ ...pod, ...change }, address)} > ${pod.name}.log 2>&1`;
      if (pod.kind === 'Job') await machine.run(command);
      else {
        const pid = await machine.run(`${command} & echo $!`);
        probes.push(
          `until curl --silent --fail --noproxy '*' http://${address}:9464/readyz; do kill -0 ${pid}; sleep 0.5; done`,
        );
      }
    }
    for (const probe of probes) await machine.run(probe);
    expect(await stopJobs()).toBe('00000');
  });
});
