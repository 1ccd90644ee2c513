import { buildIfStale } from './lib/build.mjs';
import { installPackages, main } from './lib/set-up.mjs';

// npm runs this before it packs Tekil, and when somebody installs it from a git URL.

await main(async () => {
  // A fresh clone has no packages, unless npm has just installed them.
  if (!['install', 'ci'].includes(process.env['npm_command'] ?? '')) await installPackages();
  await buildIfStale();
});
