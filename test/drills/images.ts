import { mkdtempSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { run } from '../../src/dev/programs/commands';
import { fromCondaForge } from '../../src/dev/programs/conda-forge';
import { provideAll, provide, type Program } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';
import { quoted } from './sandbox';

const BUILD_TIMEOUT_MS = 2_400_000;

const node: Program<string> = {
  name: 'Node.js with npm',
  remedy: 'it can only be downloaded',
  sources: [
    fromCondaForge({ name: 'nodejs', version: '26.10.0', megabytes: 50 }, (folder) => realpathSync(folder)),
  ],
};

/** Stands in for the image `node`, so that no registry is needed. It reaches the package archives as this machine does. */
const baseImageScript = (nodeFolder: string): string => `
  rm -rf base; debootstrap --variant=minbase trixie base
  chroot base sh -c 'groupadd --gid 1000 node && useradd --uid 1000 --gid node --create-home node'
  cp -a ${quoted(nodeFolder)} base/opt/node
  ln -s /opt/node/bin/{node,npm,npx} base/usr/local/bin
  grep -hs '^Acquire::[^ ]* "' /etc/apt/apt.conf.d/* > base/etc/apt/apt.conf.d/machine || true
  cp -rL /usr/local/share/ca-certificates base/usr/local/share || true
  cat /usr/local/share/ca-certificates/*.crt > base/etc/authorities.pem || true
  container=$(buildah from scratch)
  cp -a base/. "$(buildah mount $container)"
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin $container
  buildah config --env NODE_EXTRA_CA_CERTS=/etc/authorities.pem $container
  buildah commit --rm $container node-base
  rm -rf base`;

/** Images in a folder of their own. TEKIL_TEST_IMAGES names one that keeps their layers for the next run. */
export class Images {
  readonly #folder = process.env['TEKIL_TEST_IMAGES'] ?? mkdtempSync(join(tmpdir(), 'tekil-images-'));
  /** Defines `buildah` for a script. */
  readonly prelude = `buildah() {
    command buildah --root ${quoted(this.#folder)}/store --runroot ${quoted(this.#folder)}/run --storage-driver overlay "$@"
  }`;
  /** Prepares a new mount namespace, so that nothing remembers the mounts of another one. */
  readonly forgetMounts = `mount --mkdir -t tmpfs tmpfs ${quoted(this.#folder)}/run`;

  /** Builds the image of the checkout's Dockerfile, and then the one that adds the FIX engine. */
  async build(): Promise<void> {
    await provideAll([node], { say: () => undefined });
    const root = quoted(packageRoot());
    const build = 'buildah build --isolation chroot --pull-never --layers';
    await this.#run(`
      buildah rm --all
      buildah inspect node-base > /dev/null || { ${baseImageScript(await provide(node))}; }
      rm -rf context; mkdir context
      git -C ${root} ls-files -z --cached --others --exclude-standard |
        tar -C ${root} --null --ignore-failed-read --files-from - -c | tar -x -C context
      ${build} --build-arg NODE_IMAGE=node-base --tag tekil context
      ${build} --file context/deploy/fix-adapter.Dockerfile --tag tekil-fix context`);
  }

  async remove(): Promise<void> {
    if (process.env['TEKIL_TEST_IMAGES'] === undefined)
      await run('rm', ['-rf', this.#folder], { timeoutMs: BUILD_TIMEOUT_MS });
  }

  /** Its mounts end with it. */
  #run(script: string): Promise<string> {
    const whole = `${this.prelude}\n${this.forgetMounts}\n${script}`;
    return run('unshare', ['--mount', 'bash', '--norc', '-ec', whole], {
      cwd: this.#folder,
      timeoutMs: BUILD_TIMEOUT_MS,
    });
  }
}
