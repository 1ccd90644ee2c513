import { spawnSync } from 'node:child_process';
import { packageRoot } from '../../src/platform/package-root';

const ON_NODE_24 = `--import=data:text/javascript,Object.defineProperty(process.versions,'node',{value:'24.21.0'})`;

test.each([['cli/main.js', '--version'], ['services/simulated-feed.js']])(
  '%s refuses an older Node.js',
  (program, ...args) => {
    const options = { cwd: packageRoot(), env: {}, encoding: 'utf8', timeout: 60_000 } as const;
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [ON_NODE_24, `dist/src/${program}`, ...args],
      options,
    );
    expect([status, stdout + stderr]).toEqual([
      1,
      expect.stringContaining("Node.js 24.21.0 can't run Tekil. Install 26 or later."),
    ]);
  },
);
