import { downloadOnce, findDownload } from '../../src/dev/programs/downloads';
import { installWithPip, pythonWithPip } from '../../src/dev/programs/pip';
import type { Program } from '../../src/dev/programs/program';

const VERSION = '1.38.0';
const FOLDER = `temporalio-modules-${VERSION}`;

/** The PYTHONPATH for Temporal's Python SDK. */
export const pythonSdk: Program<string> = {
  name: "Temporal's Python SDK",
  remedy: 'it can only be downloaded',
  sources: [
    {
      find: () => findDownload(FOLDER),
      download: {
        origin: 'with pip',
        needs: [pythonWithPip(10)],
        run: (downloader) =>
          downloadOnce(FOLDER, (folder) => installWithPip(`temporalio==${VERSION}`, folder, downloader)),
      },
    },
  ],
};
