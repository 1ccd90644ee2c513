import { copyFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { defineConfig, type Plugin } from 'vite';

const REFERENCE_FILES = [
  '../../docs/openapi.json',
  'swagger-ui-dist/swagger-ui.css',
  'swagger-ui-dist/swagger-ui-bundle.js',
  'swagger-ui-dist/swagger-ui-bundle.js.LICENSE.txt',
  'swagger-ui-dist/LICENSE',
  'swagger-ui-dist/NOTICE',
];

/** Completes public/reference. Swagger UI is built already, so it is only copied, and no page of the console loads it. */
const apiReference: Plugin = {
  name: 'api-reference',
  writeBundle({ dir = '' }) {
    for (const file of REFERENCE_FILES)
      copyFileSync(createRequire(import.meta.url).resolve(file), join(dir, 'reference', basename(file)));
  },
};

export default defineConfig({
  root: import.meta.dirname,
  plugins: [apiReference],
  build: {
    outDir: '../../dist/console',
    emptyOutDir: true,
    assetsInlineLimit: 0,
    rolldownOptions: {
      input: {
        index: join(import.meta.dirname, 'index.html'),
        reference: join(import.meta.dirname, 'manual/reference-page.ts'),
      },
      output: {
        entryFileNames: ({ name }) =>
          name === 'reference' ? 'reference/reference.js' : 'assets/[name]-[hash].js',
      },
    },
  },
});
