'use strict';

const { KINDS } = require('./scripts/lib/suites.cjs');

const swc = [
  '@swc/jest',
  { jsc: { parser: { syntax: 'typescript' }, target: 'es2022' }, module: { type: 'commonjs' } },
];

/** One project for each kind of test; the kind is part of the file name: `*.db.test.ts`. */
const project = (kind) => ({
  displayName: kind,
  testEnvironment: 'node',
  // Otherwise Jest looks through all packages, once for each kind.
  roots: ['<rootDir>/test'],
  testMatch: [`<rootDir>/test/**/*.${kind}.test.ts`],
  ...(kind === 'property' ? { setupFiles: ['<rootDir>/test/support/same-inputs.ts'] } : {}),
  // The migration runner and the XML parser are ES modules. They are compiled like our own files.
  transformIgnorePatterns: ['/node_modules/(?!node-pg-migrate/|saxen/)'],
  transform: { '^.+\\.ts$': swc, '/node_modules/(node-pg-migrate|saxen)/.+\\.js$': swc },
});

module.exports = {
  // For each test and hook. It is longer than the waits inside them, whose errors say more.
  testTimeout: 300_000,
  // Jest's default is one worker fewer than there are cores.
  maxWorkers: '100%',
  projects: KINDS.map(project),
};
