import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CONFIG_VARIABLES, loadConfig } from '../../src/config/config';
import { SERVICE_NAMES } from '../../src/dev/running-system';
import { nodeFlagsOf } from '../../src/dev/supervised-service';
import { packageRoot } from '../../src/platform/package-root';
import { readYaml } from './deployed-rules';
import { environmentOf, kustomization, pods, resources, writeSecrets } from './kubernetes';

const named = (kind: string): string[] =>
  resources.filter((each) => each.kind === kind).map(({ metadata }) => metadata.name);
const SECRETS = mkdtempSync(join(tmpdir(), 'tekil-secrets-'));
writeSecrets(SECRETS, {
  tekil: { DATABASE_URL: 'postgres://tekil@postgres/tekil' },
  'tekil-owner': { DATABASE_URL: 'postgres://owner@postgres/tekil' },
  'tekil-venue': { DATABASE_URL: 'postgres://venue@postgres/tekil' },
  'tekil-fix': { 'fix.json': '{}', FIX_PASSWORD: 'secret' },
});
afterAll(() => {
  rmSync(SECRETS, { recursive: true });
});
const worker = pods.find(({ name }) => name === 'order-worker')!;
const sharedVariables = environmentOf(worker, SECRETS);
const processes = resources.filter(({ kind }) => kind === 'Deployment' || kind === 'StatefulSet');

describe('deploy/kubernetes', () => {
  test('runs every process, with fix-adapter instead of the simulator, in the version of the package', () => {
    const expected = SERVICE_NAMES.map((name) => (name === 'simulated-venue' ? 'fix-adapter' : name));
    expect(processes.map(({ metadata }) => metadata.name).sort()).toEqual([...expected].sort());
    const { version } = JSON.parse(readFileSync(join(packageRoot(), 'package.json'), 'utf8')) as {
      version: string;
    };
    expect(kustomization.images.map(({ newTag }) => newTag)).toEqual([version, version]);
  });

  test.each(pods)('starts $name with a valid configuration, and only a job as the owner', (pod) => {
    const { name, kind, command } = pod;
    const program = kind === 'Job' ? ['dist/src/cli/main.js', name] : [`dist/src/services/${name}.js`];
    expect(command).toEqual(['node', ...nodeFlagsOf(name), ...program]);
    const variables = environmentOf(pod, SECRETS);
    const names = Object.keys(variables).filter((each) => !each.startsWith('KUBERNETES_'));
    expect(names.filter((each) => !CONFIG_VARIABLES.includes(each))).toEqual([]);
    const user = ['fix-adapter', 'quote-health'].includes(name) ? 'venue' : 'tekil';
    expect(loadConfig(variables).DATABASE_URL).toBe(`postgres://${user}@postgres/tekil`);
    expect(pod.volumes?.some(({ secret }) => secret.secretName === 'tekil-owner')).toBe(kind === 'Job');
  });

  test.each(pods)('$name mounts whole secrets, whose files get new values', ({ volumeMounts }) => {
    expect(volumeMounts?.filter(({ subPath }) => subPath !== undefined)).toEqual([]);
  });

  test.each(pods)('$name ignores the service links that the manifests of 0.3.0 leave on', (pod) => {
    const linked = environmentOf({ ...pod, enableServiceLinks: true }, SECRETS);
    expect(linked['CONSOLE_PORT']).toMatch(/^tcp:/);
    expect(loadConfig(linked)).toEqual(loadConfig(environmentOf(pod, SECRETS)));
  });

  test.each(pods)('$name may start in a namespace with quotas, and has no token', (pod) => {
    expect(pod).toMatchObject({ automountServiceAccountToken: false, resources: worker.resources });
  });

  // The image's user has a name. Only a kubelet refuses that under `runAsNonRoot`, and the drill has none.
  test.each(pods)('$name names its user by number', ({ securityContext }) => {
    expect(securityContext).toMatchObject({ runAsUser: 1000 });
  });

  test('tolerates the links of other services in the namespace, but no mistyped port', () => {
    const links = { API_PORT: 'tcp://[fd00::1]:80', QUOTE_FEED_PORT: 'udp://10.96.0.7:9100' };
    expect(loadConfig({ ...sharedVariables, ...links })).toEqual(loadConfig(sharedVariables));
    expect(() => loadConfig({ ...sharedVariables, API_PORT: 'localhost:80' })).toThrow('API_PORT');
  });

  test('scales by metrics that the adapter serves, and names the task queue as Temporal exports it', () => {
    const metrics = resources
      .flatMap(({ spec }) => spec.metrics ?? [])
      .flatMap(({ external }) => external?.metric ?? []);
    const { externalRules } = readYaml('adapter.yml') as { externalRules: { seriesQuery: string }[] };
    expect(externalRules.map(({ seriesQuery }) => seriesQuery)).toEqual(metrics.map(({ name }) => name));
    const taskqueue = loadConfig(sharedVariables).TEMPORAL_TASK_QUEUE.replaceAll(/\W/g, '_');
    expect(metrics[0]?.selector?.matchLabels).toEqual({ taskqueue });
  });

  test('never interrupts more than one instance of a process', () => {
    expect(named('PodDisruptionBudget').sort()).toEqual(
      processes.map(({ metadata }) => metadata.name).sort(),
    );
  });

  test('starts no more instances of fill-bridge than there are partitions', () => {
    const scaler = resources.find(
      ({ kind, metadata }) => kind === 'HorizontalPodAutoscaler' && metadata.name === 'fill-bridge',
    );
    expect(scaler?.spec.maxReplicas).toBe(loadConfig(sharedVariables).KAFKA_PARTITIONS);
  });

  test('scales by a metric that counts the lag of each partition once, however many processes report it', () => {
    const scaler = resources.find(({ spec }) => spec.scaleTargetRef?.name === 'fill-bridge');
    const recordings = readYaml('recordings.yml') as {
      groups: readonly { rules: readonly { record: string; expr: string }[] }[];
    };
    const rule = recordings.groups[0]?.rules.find(
      ({ record }) => record === scaler?.spec.metrics?.[0]?.external?.metric.name,
    );
    expect(rule?.expr).toBe(
      'sum by (installation) (max by (installation, partition) (tekil_fill_bridge_lag_messages))',
    );
  });

  test('lets a process answer until all nodes know that it stops, and then finish its work', () => {
    const [, pause] = worker.lifecycle?.preStop.exec.command ?? [];
    const shutdownMs = Number(pause) * 1_000 + loadConfig(sharedVariables).WORKER_SHUTDOWN_FORCE_MS;
    expect(Number(pause)).toBeGreaterThanOrEqual(5);
    expect(worker.terminationGracePeriodSeconds! * 1_000).toBeGreaterThan(shutdownMs);
  });
});

test("deploy/temporal lowers the partitions of Tekil's task queue, and of no other", () => {
  const settings = readYaml('../temporal/dynamic-config.yaml') as Record<string, unknown>;
  const { TEMPORAL_NAMESPACE: namespace, TEMPORAL_TASK_QUEUE: taskQueueName } = loadConfig(sharedVariables);
  for (const kind of ['Read', 'Write']) {
    expect(settings[`matching.numTaskqueue${kind}Partitions`]).toEqual([
      { value: 1, constraints: { namespace, taskQueueName } },
    ]);
  }
});
