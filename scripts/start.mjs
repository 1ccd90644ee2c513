import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buildIfStale } from './lib/build.mjs';
import { ROOT } from './lib/checkout.mjs';
import { installPackages, main, requireDownloadTools } from './lib/set-up.mjs';

// `npm start` is `tekil start` in a checkout: it first installs the packages and builds.

await main(async () => {
  await requireDownloadTools();
  await installPackages();
  await buildIfStale();
  const program = join(ROOT, 'dist', 'src', 'cli', 'main.js');
  process.argv.splice(1, 1, program, 'start');
  createRequire(import.meta.url)(program);
});
