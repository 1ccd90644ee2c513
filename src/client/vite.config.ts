import { defineConfig } from 'vite';

/** Makes of each entry one file for browsers and ES modules, and one for CommonJS. */
export default defineConfig({
  root: import.meta.dirname,
  build: {
    lib: {
      entry: ['temporal.ts', 'tekil.ts'],
      formats: ['es', 'cjs'],
      fileName: (format, name) => `${name}.${format === 'es' ? 'mjs' : 'js'}`,
    },
    outDir: '../../dist/client',
    emptyOutDir: false,
    minify: false,
    license: { fileName: 'BUNDLED-LICENSES.md' },
  },
});
