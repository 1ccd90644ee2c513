'use strict';

const { KINDS } = require('./scripts/lib/suites.cjs');

const swc = [
  '@swc/jest',
  { jsc: { parser: { syntax: 'typescript' }, target: 'es2024' }, module: { type: 'commonjs' } },
];

/** These packages are ES modules, or call `import()`. They are compiled like our own files. */
const ES_MODULES =
  '(node-pg-migrate|saxen|openid-client|oauth4webapi|jose|commander|fast-check|marked|github-slugger|@exodus/bytes|@noble/hashes|@opentelemetry/otlp-exporter-base)';

/** One project for each kind of test; the kind is part of the file name: `*.db.test.ts`. */
const project = (kind) => ({
  displayName: kind,
  testEnvironment: 'node',
  // Otherwise Jest looks through all packages, once for each kind.
  roots: ['<rootDir>/test'],
  testMatch: [`<rootDir>/test/**/*.${kind}.test.ts`],
  ...(kind === 'property' ? { setupFiles: ['<rootDir>/test/support/same-inputs.ts'] } : {}),
  // An import on demand names the compiled file.
  moduleNameMapper: { '^\\./open-telemetry\\.js$': '<rootDir>/src/platform/open-telemetry.ts' },
  transformIgnorePatterns: [`/node_modules/(?!${ES_MODULES}/)`],
  transform: { '^.+\\.ts$': swc, [`/node_modules/${ES_MODULES}/.+\\.c?js$`]: swc },
});

module.exports = {
  // For each test and hook. It is longer than the waits inside them, whose errors say more.
  testTimeout: 300_000,
  // Jest's default is one worker fewer than there are cores.
  maxWorkers: '100%',
  projects: KINDS.map(project),
};
