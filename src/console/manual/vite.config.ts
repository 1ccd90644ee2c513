import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import hljs from 'highlight.js';
import { defineConfig, type Plugin } from 'vite';
import { buildManual } from './build';

/** Only this file imports highlight.js, whose types would give all code that the tests import a browser's globals. */
function highlight(code: string, language: string): string | undefined {
  return hljs.getLanguage(language) === undefined ? undefined : hljs.highlight(code, { language }).value;
}

const pages: Plugin = {
  name: 'manual-pages',
  writeBundle({ dir = '' }) {
    for (const [name, content] of buildManual(join(import.meta.dirname, '../../..'), highlight).files) {
      mkdirSync(dirname(join(dir, name)), { recursive: true });
      writeFileSync(join(dir, name), content);
    }
  },
};

/** The manual shares no file with the console, so a proxy can route `/docs/` by itself. */
export default defineConfig({
  root: import.meta.dirname,
  base: '/docs/',
  plugins: [pages],
  build: {
    outDir: '../../../dist/console/manual',
    emptyOutDir: true,
    assetsInlineLimit: 0,
    rolldownOptions: {
      input: { manual: join(import.meta.dirname, 'browser.ts') },
      output: { entryFileNames: 'assets/[name].js', assetFileNames: 'assets/[name][extname]' },
    },
  },
});
