import { rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { programFolder } from '../home';
import { run, which } from './commands';
import { DOWNLOAD_TIMEOUT_MS, downloadOnce, findDownload, installOnce, type Downloader } from './downloads';
import { installWithPip, pythonWithPip } from './pip';
import { provide, type Program, type Source } from './program';

export interface CondaPackage {
  readonly name: string;
  readonly version: string;
  /** The size of the download with its dependencies, roughly. */
  readonly megabytes: number;
  /** Leaves out its dependencies. */
  readonly alone?: boolean;
}

/** A command that creates an environment. Its further arguments are the folder, the package, and maybe `--no-deps`. */
type CondaClient = readonly [command: string, ...args: string[]];

const CHANNEL = 'conda-forge';
const CLIENTS = ['micromamba', 'mamba', 'conda'];
const RATTLER_VERSION = '0.30.2';
const RATTLER = `py-rattler-${RATTLER_VERSION}`;

/** `conda create` with the conda project's library for Python. */
const CREATE_WITH_RATTLER = `
import asyncio, os, pathlib, sys
library, folder, spec, *options = sys.argv[1:]
sys.path.insert(0, library)
from rattler import Gateway, VirtualPackage, install, solve

async def create():
    cache = pathlib.Path(os.environ["CONDA_PKGS_DIRS"], "rattler")
    records = await solve(["${CHANNEL}"], [spec], Gateway(cache), virtual_packages=VirtualPackage.detect())
    if "--no-deps" in options:
        records = [each for each in records if spec.startswith(each.name.normalized + "=")]
    await install(records, folder, cache, show_progress=False)

try:
    asyncio.run(create())
except Exception as error:
    sys.exit(str(error))
# Ends without waiting for the library's threads.
os._exit(0)
`;

const client: Program<CondaClient> = {
  name: 'a conda client',
  remedy: `install one of ${CLIENTS.join(', ')}`,
  sources: [
    {
      find: () => {
        const command = CLIENTS.map(which).find((path) => path !== undefined);
        const options = ['--yes', '--quiet', '--override-channels', '--channel', CHANNEL];
        return command === undefined ? undefined : [command, 'create', ...options, '--prefix'];
      },
    },
    {
      find: () => {
        const library = findDownload(RATTLER);
        return library === undefined ? undefined : ['python3', '-c', CREATE_WITH_RATTLER, library];
      },
      download: {
        origin: `with pip (${RATTLER}, 30 MB)`,
        needs: [pythonWithPip],
        run: (downloader) =>
          downloadOnce(RATTLER, (folder) =>
            installWithPip(`py-rattler==${RATTLER_VERSION}`, folder, downloader),
          ),
      },
    },
  ],
};

/** Environments are created one after the other, because they share a cache of packages. */
let lastCreation: Promise<unknown> = Promise.resolve();

/** A package of conda-forge, in an environment of its own. @param locate finds the program in the environment */
export function fromCondaForge<Found>(
  wanted: CondaPackage,
  locate: (folder: string) => ReturnType<Source<Found>['find']>,
): Source<Found> {
  const { name, version, megabytes } = wanted;
  const environment = `${CHANNEL}-${name}-${version}`;
  return {
    find: () => {
      const folder = findDownload(environment);
      return folder === undefined ? undefined : locate(folder);
    },
    download: {
      origin: `from ${CHANNEL} (${name} ${version}, ${megabytes} MB)`,
      needs: [client],
      run: (downloader) => {
        const install = () => installOnce(environment, (folder) => create(folder, wanted, downloader));
        lastCreation = lastCreation.then(install, install);
        return lastCreation;
      },
    },
  };
}

async function create(
  folder: string,
  { name, version, alone }: CondaPackage,
  downloader: Downloader,
): Promise<void> {
  downloader.signal?.throwIfAborted();
  const [command, ...args] = await provide(client, downloader);
  // Some clients refuse a folder that exists.
  rmdirSync(folder);
  await run(command, [...args, folder, `${name}=${version}`, ...(alone ? ['--no-deps'] : [])], {
    timeoutMs: DOWNLOAD_TIMEOUT_MS,
    signal: downloader.signal,
    // The user's own cache and list of environments stay as they are.
    env: { CONDA_PKGS_DIRS: join(programFolder(), 'conda-cache'), CONDA_REGISTER_ENVS: 'false' },
  });
}
