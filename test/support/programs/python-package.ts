import { downloadOnce, findDownload } from '../../../src/dev/programs/downloads';
import { installWithPip, pythonWithPip } from '../../../src/dev/programs/pip';
import type { Program } from '../../../src/dev/programs/program';

/** The PYTHONPATH for a package of PyPI. */
export function pythonPackage(name: string, project: string, version: string): Program<string> {
  const modules = `${project}-modules-${version}`;
  return {
    name,
    remedy: 'it can only be downloaded',
    sources: [
      {
        find: () => findDownload(modules),
        download: {
          origin: 'with pip',
          needs: [pythonWithPip],
          run: (downloader) =>
            downloadOnce(modules, (folder) => installWithPip(`${project}==${version}`, folder, downloader)),
        },
      },
    ],
  };
}
