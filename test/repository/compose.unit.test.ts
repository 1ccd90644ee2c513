import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { CONFIG_VARIABLES, loadConfig, type Config } from '../../src/config/config';
import { SERVICE_NAMES } from '../../src/dev/running-system';
import { nodeFlagsOf } from '../../src/dev/supervised-service';
import { packageRoot } from '../../src/platform/package-root';
import { connectionsOf } from '../../src/services/shared/connection-budget';

/** What test/drills/images.drill.test.ts can't see, because it runs neither Docker nor the optional services. */

interface Service {
  readonly image: string;
  readonly build?: string;
  readonly pull_policy?: string;
  readonly command?: readonly string[];
  readonly restart: string;
  readonly environment: Readonly<Record<string, string>>;
  readonly ports?: readonly string[];
  readonly volumes?: readonly string[];
  readonly profiles?: readonly string[];
  readonly depends_on?: Readonly<Record<string, { readonly condition: string }>>;
  readonly healthcheck?: { readonly test?: readonly string[]; readonly disable?: boolean };
}

interface ComposeFile {
  readonly services: Readonly<Record<string, Service>>;
}

function read(file: string): string {
  return readFileSync(join(packageRoot(), file), 'utf8');
}

const compose = parse(read('docker-compose.yml'), { merge: true }) as ComposeFile;
const services = Object.entries(compose.services);
const ours = services.filter(([, { image }]) => image.startsWith('tekil:'));

function service(name: string): Service {
  const found = compose.services[name];
  if (found === undefined) throw new Error(`there is no service ${name}`);
  return found;
}

function configOf(name: string): Config {
  return loadConfig(service(name).environment);
}

/** Reads ports in the form `127.0.0.1:${TEKIL_API_PORT:-8080}:80`. `host` is the default. */
function publishedPorts({ ports = [] }: Service): { readonly host: string; readonly container: string }[] {
  return ports.map((text) => {
    const match = /^127\.0\.0\.1:\$\{TEKIL_[A-Z_]+_PORT:-(\d+)\}:(\d+)$/.exec(text);
    if (match === null)
      throw new Error(`${text} must be published on 127.0.0.1, on a port set by a variable`);
    return { host: match[1]!, container: match[2]! };
  });
}

describe('docker-compose.yml', () => {
  test('runs every process of Tekil', () => {
    const processes = ours.filter(([, { restart }]) => restart === 'unless-stopped');
    expect(processes.map(([name]) => name).sort()).toEqual([...SERVICE_NAMES].sort());
    for (const [name, { command }] of processes) {
      expect(command).toEqual(['node', ...nodeFlagsOf(name), `dist/src/services/${name}.js`]);
    }
  });

  // A user's override file gives its database or image to each service by name, and would miss a new one.
  test('needs no other service of Tekil for that than bootstrap', () => {
    expect(ours.map(([name]) => name).sort()).toEqual(['bootstrap', ...SERVICE_NAMES].sort());
  });

  test('allows the connections that its services may open to PostgreSQL', () => {
    const tekil = Object.values(connectionsOf(configOf('order-api').DATABASE_POOL_SIZE));
    // Each of Temporal's four services has a pool for each of its two databases.
    const [adapter, command, temporal, reserved] = [9, 10, 4 * (20 + 10), 3];
    const allowed = /max_connections=(\d+)/.exec(service('postgres').command!.join(' '))![1];
    expect(Number(allowed)).toBeGreaterThanOrEqual(
      tekil.reduce((sum, each) => sum + each, adapter + command + temporal + reserved),
    );
  });

  test.each(ours.map(([name]) => name))('sets only existing variables for %s', (name) => {
    const names = Object.keys(service(name).environment);
    expect(names.filter((variable) => !CONFIG_VARIABLES.includes(variable))).toEqual([]);
    expect(() => configOf(name)).not.toThrow();
  });

  test("gives only bootstrap the database's owner", () => {
    const owner = service('bootstrap').environment['DATABASE_OWNER_URL']!;
    const knowing = ours.filter(([, { environment }]) => Object.values(environment).includes(owner));
    expect(knowing.map(([name]) => name)).toEqual(['bootstrap']);
  });

  test('builds its image once, and looks for it in no registry', () => {
    expect(ours.filter(([, { build }]) => build !== undefined).map(([name]) => name)).toEqual(['bootstrap']);
    expect(ours.filter(([, each]) => each.pull_policy !== 'never')).toEqual([]);
  });

  test('pins every image to a version', () => {
    for (const [, { image }] of services) expect(image).toMatch(/^[a-z/-]+:v?\d+\.\d+(\.\d+)?$/);
    const { version } = JSON.parse(read('package.json')) as { version: string };
    for (const [, { image }] of ours) expect(image).toBe(`tekil:${version}`);
  });

  test('has a health check for every service that keeps running', () => {
    for (const [name, { restart, healthcheck }] of services) {
      const isOneShot = restart.startsWith('on-failure:');
      if (!isOneShot) expect([name, restart]).toEqual([name, 'unless-stopped']);
      expect([name, healthcheck?.test !== undefined && healthcheck.disable !== true]).toEqual([
        name,
        !isOneShot,
      ]);
    }
  });

  test('contains only dependencies that can be fulfilled', () => {
    for (const [name, { depends_on: dependencies = {} }] of services) {
      for (const [other, { condition }] of Object.entries(dependencies)) {
        const isOneShot = service(other).restart.startsWith('on-failure:');
        const reachable = isOneShot ? 'service_completed_successfully' : 'service_healthy';
        expect([name, other, condition]).toEqual([name, other, reachable]);
      }
    }
  });

  test('publishes each port once, and only on 127.0.0.1', () => {
    const hostPorts = services.flatMap(([, each]) => publishedPorts(each).map(({ host }) => host));
    expect(new Set(hostPorts).size).toBe(hostPorts.length);
  });

  test("leads Temporal's UI to the server", () => {
    expect(service('temporal-ui').environment['TEMPORAL_ADDRESS']).toBe(
      configOf('order-api').TEMPORAL_ADDRESS,
    );
  });
});

describe('the monitoring profile in docker-compose.yml', () => {
  test('is optional: no other service depends on it', () => {
    const monitoring = services.filter(([, { profiles }]) => profiles !== undefined);
    expect(monitoring.map(([name, { profiles }]) => [name, profiles])).toEqual([
      ['prometheus', ['monitoring']],
      ['grafana', ['monitoring']],
    ]);
    const dependenciesOfOthers = services
      .filter(([, { profiles }]) => profiles === undefined)
      .flatMap(([, { depends_on: dependencies = {} }]) => Object.keys(dependencies));
    expect(dependenciesOfOthers.filter((name) => ['prometheus', 'grafana'].includes(name))).toEqual([]);
  });

  test('mounts existing files, read-only', () => {
    const mounts = ['prometheus', 'grafana'].flatMap((name) => service(name).volumes ?? []);
    const ours = mounts.filter((text) => text.startsWith('./')).map((text) => text.split(':'));
    expect(ours.map(([, , mode]) => mode)).toEqual(['ro', 'ro', 'ro']);
    for (const [source] of ours) expect(existsSync(join(packageRoot(), source!))).toBe(true);
  });

  test('mounts the configuration and the dashboard where Prometheus and Grafana read them', () => {
    const target = (name: string, source: string): string | undefined =>
      service(name)
        .volumes?.find((text) => text.startsWith(`${source}:`))
        ?.split(':')[1];
    expect(target('prometheus', './deploy/prometheus')).toBe('/etc/prometheus');
    expect(target('grafana', './deploy/grafana/provisioning')).toBe('/etc/grafana/provisioning');
    const { providers } = parse(read('deploy/grafana/provisioning/dashboards/tekil.yml')) as {
      providers: readonly { options: { path: string } }[];
    };
    const dashboard = target('grafana', './deploy/grafana/tekil.json');
    expect(dashboard).toBe(`${providers[0]!.options.path}/tekil.json`);
    expect(service('grafana').environment['GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH']).toBe(dashboard);
  });

  test.each(SERVICE_NAMES)('lets Prometheus reach the admin port of %s', (name) => {
    expect(configOf(name).ADMIN_HOST).toBe('0.0.0.0');
  });

  test('gives Grafana the address of Prometheus', () => {
    const { datasources } = parse(read('deploy/grafana/provisioning/datasources/prometheus.yml')) as {
      datasources: readonly { url: string }[];
    };
    const port = publishedPorts(service('prometheus'))[0]!.container;
    expect(datasources.map(({ url }) => url)).toEqual([`http://prometheus:${port}`]);
  });
});

describe('the Dockerfile', () => {
  const lines = read('Dockerfile').split('\n');

  test('has the major version of Node.js that package.json asks for', () => {
    const major = /"node": ">=(\d+)"/.exec(read('package.json'))![1];
    expect(lines).toContainEqual(
      expect.stringMatching(`^ARG NODE_IMAGE=node:${major}[.][0-9.]+-trixie-slim$`),
    );
  });
});
