import { downloadOnce, findDownload } from '../../src/dev/programs/downloads';
import { installWithPip, pythonWithPip } from '../../src/dev/programs/pip';
import type { Program } from '../../src/dev/programs/program';

const VERSION = '4.32.5';
const FOLDER = `schemathesis-modules-${VERSION}`;

/** The PYTHONPATH for Schemathesis. Its program is in `bin`. */
export const schemathesis: Program<string> = {
  name: 'Schemathesis',
  remedy: 'it can only be downloaded',
  sources: [
    {
      find: () => findDownload(FOLDER),
      download: {
        origin: 'with pip',
        needs: [pythonWithPip(10)],
        run: (downloader) =>
          downloadOnce(FOLDER, (folder) => installWithPip(`schemathesis==${VERSION}`, folder, downloader)),
      },
    },
  ],
};
