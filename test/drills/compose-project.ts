import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { run } from '../../src/dev/programs/commands';
import { packageRoot } from '../../src/platform/package-root';
import { pollUntil } from '../../src/platform/repeat';
import type { Images } from './images';
import { quoted, type Sandbox } from './sandbox';
import { ENTRY_POINTS, serverPrelude } from './server-images';

interface Service {
  readonly image: string;
  readonly build?: { readonly dockerfile: string };
  readonly restart: string;
  readonly entrypoint?: readonly string[] | null;
  readonly command?: readonly string[] | null;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly depends_on?: Readonly<Record<string, unknown>>;
  readonly healthcheck?: { readonly test?: readonly string[] };
  readonly ports?: readonly { readonly target: number; readonly published: string }[];
  readonly volumes?: readonly { readonly source: string; readonly target: string }[];
  readonly configs?: readonly { readonly source: string; readonly target: string }[];
}

interface Model {
  readonly services: Readonly<Record<string, Service>>;
  readonly configs: Readonly<Record<string, { readonly content: string }>>;
}

const START_LIMITS = { timeoutMs: 240_000, intervalMs: 2_000 };
/** No program is at hand for it. */
const LEFT_OUT = 'temporal-ui';
/** Arguments: the published port, the service, its port. */
const PUBLISH = `const [from, host, to] = process.argv.slice(1);
  net.createServer((near) => stream.pipeline(near, net.connect(to, host), near, () => {})).listen(from, '127.0.0.1')`;

/** Plays Docker for a Compose project: each service has a network namespace, an address and a name of its own. */
export class ComposeProject {
  readonly #sandbox: Sandbox;
  readonly #images: Images;
  readonly #model: Model;
  readonly #serverPrelude: string;
  readonly #starts = new Map<string, Promise<void>>();

  private constructor(sandbox: Sandbox, images: Images, model: Model, prelude: string) {
    [this.#sandbox, this.#images, this.#model, this.#serverPrelude] = [sandbox, images, model, prelude];
  }

  /** @param variables those of the user's shell, as `NAME=value` */
  static async create(
    sandbox: Sandbox,
    images: Images,
    files: readonly string[],
    variables: readonly string[],
  ) {
    const config = [
      'docker-compose',
      ...files.flatMap((file) => ['--file', file]),
      'config',
      '--format',
      'json',
    ];
    const options = { cwd: packageRoot(), ...START_LIMITS };
    const json = await run('env', ['-i', `PATH=${process.env['PATH']}`, ...variables, ...config], options);
    const model = JSON.parse(json.replaceAll('$$', '$')) as Model;
    const project = new ComposeProject(sandbox, images, model, await serverPrelude(sandbox.folder));
    await project.#createContainers();
    return project;
  }

  /** Starts each service after those that it depends on, and waits until all are healthy or have completed. */
  async up(): Promise<void> {
    await Promise.all(this.#services.map(([name]) => this.#start(name)));
  }

  /** Runs a command in a service's container; by default its own. */
  exec(name: string, command = this.#commandOf(name)): Promise<string> {
    return this.#sandbox.run(this.#script(name, command));
  }

  logs(name: string): string {
    return readFileSync(join(this.#sandbox.folder, `${name}.log`), 'utf8');
  }

  get #services(): [string, Service][] {
    return Object.entries(this.#model.services).filter(([name]) => name !== LEFT_OUT);
  }

  async #createContainers(): Promise<void> {
    const scripts = this.#services.map(([name, { image, build, ports = [], configs = [] }], index) => {
      for (const { source, target } of configs) {
        mkdirSync(dirname(join(this.#sandbox.folder, target)), { recursive: true });
        writeFileSync(join(this.#sandbox.folder, target), this.#model.configs[source]!.content);
      }
      const own = build?.dockerfile === 'deploy/fix-adapter.Dockerfile' ? 'tekil-fix' : 'tekil';
      const published = ports.map(({ published: from, target }) =>
        quoted(process.execPath, '-e', PUBLISH, from, name, String(target)),
      );
      return `
        echo 192.0.2.${index + 2} ${name} >> hosts
        ip netns add ${name}
        ip link add name line${index} master switch up type veth peer name eth0 netns ${name}
        ip -netns ${name} -batch - <<< $'link set lo up \\n link set eth0 up \\n address add 192.0.2.${index + 2}/24 dev eth0'
        ${image.startsWith('tekil') ? `buildah from --pull-never --name ${name} ${own}` : ''}
        ${published.map((command) => `${command} > /dev/null 2>&1 &`).join('\n')}`;
    });
    await this.#sandbox.run(`${this.#images.prelude}
      mount -t tmpfs tmpfs /run
      ${this.#images.forgetMounts}
      buildah rm --all
      echo 127.0.0.1 localhost > hosts
      mount --bind hosts /etc/hosts
      ip link add name switch up type bridge
      ip address add 192.0.2.1/24 dev switch
      ${scripts.join('\n')}`);
  }

  #start(name: string): Promise<void> {
    const start = this.#starts.get(name) ?? this.#run(name, this.#model.services[name]!);
    this.#starts.set(name, start);
    return start;
  }

  async #run(name: string, { depends_on: others = {}, restart }: Service): Promise<void> {
    await Promise.all(Object.keys(others).map((other) => this.#start(other)));
    const restarts = /^on-failure:(\d+)$/.exec(restart)?.[1];
    const once = quoted('bash', '--norc', '-ec', this.#script(name, this.#commandOf(name)));
    const runs = `for _ in {0..${restarts ?? 0}}; do ${once} && exit; sleep 1; done; touch ${name}.failed`;
    // A service that is meant to end is waited for.
    await this.#sandbox.run(`(${runs}) > ${name}.log 2>&1 ${restarts === undefined ? '&' : ''}`);
    const isUp = await pollUntil(async () => {
      if (existsSync(join(this.#sandbox.folder, `${name}.failed`))) return false;
      if (restarts !== undefined) return true;
      return this.exec(name, this.#healthCheckOf(name)).then(
        () => true,
        () => undefined,
      );
    }, START_LIMITS);
    if (isUp !== true) throw new Error(`${name} did not start:\n${this.logs(name).slice(-3_000)}`);
  }

  #commandOf(name: string): readonly string[] {
    const { image, entrypoint, command } = this.#model.services[name]!;
    const entry = ENTRY_POINTS[image];
    if (entry === undefined && !image.startsWith('tekil'))
      throw new Error(`the tests don't use the version of ${image}`);
    return [...(entrypoint ?? (entry === undefined ? [] : [entry])), ...(command ?? [])];
  }

  #healthCheckOf(name: string): readonly string[] {
    const [kind, ...words] = this.#model.services[name]!.healthcheck?.test ?? ['CMD', 'false'];
    return kind === 'CMD-SHELL' ? ['sh', '-c', ...words] : words;
  }

  #script(name: string, command: readonly string[]): string {
    const { image, environment = {}, volumes = [] } = this.#model.services[name]!;
    const variables = Object.entries(environment).flatMap(([key, value]) =>
      value === null ? [] : `${key}=${value}`,
    );
    const enter = (script: string) =>
      quoted(
        'nsenter',
        `--net=/run/netns/${name}`,
        'env',
        '-i',
        'PATH=/usr/sbin:/usr/bin:/sbin:/bin',
        'bash',
        '--norc',
        '-ec',
        script,
      );
    if (image.startsWith('tekil')) {
      const options = [
        ...variables.map((each) => `--env=${each}`),
        ...volumes.map(({ source, target }) => `--volume=${source}:${target}:ro`),
      ];
      return enter(
        `${this.#images.prelude}\nbuildah run --isolation chroot ${quoted(...options, name, '--', ...command)}`,
      );
    }
    // A server sees the machine's files, so its paths lead to the source of their volume.
    const outside = (word: string) =>
      volumes.reduce((text, { source, target }) => text.replace(target, source), word);
    return enter(`${this.#serverPrelude}
      export ${quoted(...variables.map(outside))}
      healthy() { ${quoted(...this.#healthCheckOf(name))}; }
      ${quoted(...command.map(outside))}`);
  }
}
