import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { ROOT } from './lib/checkout.mjs';
import { run } from './lib/run.mjs';
import { main } from './lib/set-up.mjs';

// `npm run pack:client -- [FOLDER]` packs the built client alone, as `tekil-client`, and prints the path of the file.

const FILES = [
  'dist/client',
  'dist/api.d.ts',
  'dist/src/temporal/payload-encryption.d.ts',
  'dist/src/temporal/payload-encryption.js',
  'docs/backend.md',
  'docs/client.md',
  'docs/errors.md',
  'docs/events.md',
  'docs/openapi.json',
  'docs/retries.md',
  'docs/temporal.md',
  'docs/temporal-reference.md',
  'docs/examples/backend.mjs',
  'docs/examples/temporal',
  'LICENSE',
];
const PACK_TIMEOUT_MS = 300_000;

await main(async () => {
  const destination = resolve(process.argv[2] ?? ROOT);
  const { version, license, engines, exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const manifest = {
    name: 'tekil-client',
    version,
    description: 'The client of Tekil, an order system that is safe to retry',
    license,
    engines,
    exports: {
      '.': exports['./client'],
      './client': exports['./client'],
      './temporal': exports['./temporal'],
      './temporal-codec': exports['./temporal-codec'],
    },
    // Only the codec needs it, and whoever uses that has Temporal's SDK.
    peerDependencies: { '@temporalio/proto': '^1' },
    peerDependenciesMeta: { '@temporalio/proto': { optional: true } },
  };
  const folder = mkdtempSync(join(tmpdir(), 'tekil-client-'));
  try {
    for (const file of FILES) cpSync(join(ROOT, file), join(folder, file), { recursive: true });
    writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    await run('npm', ['pack', '--silent', `--pack-destination=${destination}`, folder], {
      timeoutMs: PACK_TIMEOUT_MS,
    });
    console.log(join(destination, `${manifest.name}-${version}.tgz`));
  } finally {
    rmSync(folder, { recursive: true });
  }
});
