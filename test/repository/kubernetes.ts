import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';

type Variables = Readonly<Record<string, string>>;

interface Container {
  readonly command: readonly string[];
  readonly resources?: object;
  readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } };
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  readonly envFrom?: readonly { readonly configMapRef: { readonly name: string } }[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly subPath?: string;
  }[];
}

interface PodSpec {
  readonly containers: readonly Container[];
  readonly volumes?: readonly { readonly name: string; readonly secret: { readonly secretName: string } }[];
  readonly enableServiceLinks?: boolean;
  readonly automountServiceAccountToken?: boolean;
  readonly securityContext?: object;
  readonly terminationGracePeriodSeconds?: number;
}

interface Metric {
  readonly name: string;
  readonly selector?: { readonly matchLabels: Variables };
}

interface Resource {
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly template?: { readonly spec: PodSpec };
    readonly clusterIP?: string;
    readonly ports?: readonly { readonly name: string; readonly port: number }[];
    readonly scaleTargetRef?: { readonly name: string };
    readonly maxReplicas?: number;
    readonly metrics?: readonly { readonly external?: { readonly metric: Metric } }[];
  };
}

interface Kustomization {
  readonly resources: readonly string[];
  readonly images: readonly { readonly newTag: string }[];
  readonly configMapGenerator: readonly { readonly name: string; readonly literals: readonly string[] }[];
  readonly patches: readonly {
    readonly path: string;
    readonly target: { readonly kind: string; readonly name?: string };
  }[];
}

export interface Pod extends Container, Omit<PodSpec, 'containers'> {
  readonly name: string;
  readonly kind: string;
}

const read = (file: string): string =>
  readFileSync(join(packageRoot(), 'deploy', 'kubernetes', file), 'utf8');

export const kustomization = parse(read('kustomization.yaml')) as Kustomization;
export const resources = kustomization.resources.flatMap((file) =>
  parseAllDocuments(read(file)).map((document) => document.toJS() as Resource),
);

/** The pods of deploy/kubernetes, with their patches. Each has one container. */
export const pods = resources.flatMap(({ kind, metadata, spec }): Pod[] => {
  const own = spec.template?.spec;
  if (own === undefined) return [];
  const patches = kustomization.patches
    .filter(({ target }) => target.kind === kind && (target.name ?? metadata.name) === metadata.name)
    .map(({ path }) => (parse(read(path)) as Resource).spec.template!.spec);
  const parts = [own, ...patches].map((part) => ({ ...part.containers[0]!, ...part }));
  const merged = parts.reduce((pod, patch) => ({
    ...pod,
    ...patch,
    env: mergeByName(pod.env, patch.env),
    volumes: mergeByName(pod.volumes, patch.volumes),
    volumeMounts: mergeByName(pod.volumeMounts, patch.volumeMounts),
  }));
  return [{ ...merged, name: metadata.name, kind }];
});

function mergeByName<T extends { readonly name: string }>(
  own: readonly T[] = [],
  patch: readonly T[] = [],
): T[] {
  return [...new Map([...own, ...patch].map((each) => [each.name, each])).values()];
}

/** Writes each key of each secret to a file, for `environmentOf`. */
export function writeSecrets(folder: string, secrets: Readonly<Record<string, Variables>>): void {
  for (const [name, keys] of Object.entries(secrets)) {
    mkdirSync(join(folder, name), { recursive: true });
    for (const [key, value] of Object.entries(keys)) writeFileSync(join(folder, name, key), value);
  }
}

/**
 * The variables that Kubernetes gives a pod: service links, overridden by `envFrom`, overridden by `env`.
 * @param folder from `writeSecrets`. The paths of mounted secrets lead there
 */
export function environmentOf(pod: Pod, folder: string): Variables {
  const { enableServiceLinks = true, envFrom = [], env = [], volumes = [], volumeMounts = [] } = pod;
  const outside = (value: string): string =>
    volumeMounts.reduce((path, { name, mountPath }) => {
      const { secretName } = volumes.find((volume) => volume.name === name)!.secret;
      return path.replace(`${mountPath}/`, `${join(folder, secretName)}/`);
    }, value);
  const services = resources.filter(({ kind, spec }) => kind === 'Service' && spec.clusterIP !== 'None');
  return Object.fromEntries([
    ...linksOf('kubernetes', { name: 'https', port: 443 }),
    ...(enableServiceLinks
      ? services.flatMap(({ metadata, spec }) => linksOf(metadata.name, spec.ports![0]!))
      : []),
    ...envFrom.flatMap(({ configMapRef }) => literalsOf(configMapRef.name)),
    ...env.map(({ name, value }) => [name, outside(value)] as const),
  ]);
}

function literalsOf(configMap: string): [string, string][] {
  const { literals } = kustomization.configMapGenerator.find(({ name }) => name === configMap)!;
  return literals.map((text) => text.split(/=(.*)/, 2) as [string, string]);
}

function linksOf(service: string, { name, port }: { name: string; port: number }): [string, string][] {
  const address = '127.96.0.1';
  const url = `tcp://${address}:${port}`;
  return Object.entries({
    SERVICE_HOST: address,
    SERVICE_PORT: port,
    [`SERVICE_PORT_${name}`]: port,
    PORT: url,
    [`PORT_${port}_TCP`]: url,
    [`PORT_${port}_TCP_PROTO`]: 'tcp',
    [`PORT_${port}_TCP_PORT`]: port,
    [`PORT_${port}_TCP_ADDR`]: address,
  }).map(([suffix, value]) => [`${service}_${suffix}`.toUpperCase().replaceAll('-', '_'), String(value)]);
}
