'use strict';

const { readdirSync } = require('node:fs');

/**
 * Which folder may import which. `layer` limits imports between our own folders, `packages` those of npm packages and
 * Node's own modules. Imports of types count, too; some folders may import nothing else from another one.
 */
const layer = (name, from, allowed, typesOnly = []) => [
  {
    name,
    severity: 'error',
    from: { path: from },
    to: { path: '^(src|workflows|activities)/', pathNot: [from, ...allowed, ...typesOnly] },
  },
  ...typesOnly.map((path) => ({
    name: `${name}-with-types-only`,
    severity: 'error',
    from: { path: from },
    to: { path, pathNot: allowed, dependencyTypesNot: ['type-only'] },
  })),
];

const packages = (name, from, allowed) => ({
  name,
  severity: 'error',
  from: { path: from },
  to: { dependencyTypes: ['npm', 'npm-dev', 'npm-peer', 'core', 'npm-no-pkg', 'unknown'], pathNot: allowed },
});

const DOMAIN = '^src/domain/';
const CONTRACTS = '^src/contracts/';
const PLATFORM = '^src/platform/';
const DB = '^src/db/';
const FILES = '^src/files/';
const FIX = '^src/fix/';
const KAFKA = '^src/kafka/';
const QUOTES = '^src/quotes/';
const KIT = '^src/venues/kit/';

/** The subjects of src/db. Each may import those before it. */
const DB_SUBJECTS = [
  'valuation',
  'money',
  'orders',
  'order-checks',
  'positions',
  'venues',
  'trading',
  'executions',
  'retention',
  'order-groups',
  'closes',
  'margin',
  'plans',
  'nights',
  'operators',
  'reconciliation',
  'closing-days',
  'recovery',
  'roles',
];
for (const entry of readdirSync('src/db', { withFileTypes: true })) {
  if (entry.isDirectory() && !DB_SUBJECTS.includes(entry.name))
    throw new Error(`src/db/${entry.name} needs a place in DB_SUBJECTS, after the subjects that it imports`);
}
/** The files that a subject imports from a later one nevertheless. Don't add any. */
const DB_EXCEPTIONS = {
  orders: ['positions/fill-list', 'positions/book-fills', 'venues/venues'],
};
const dbSubjects = DB_SUBJECTS.slice(0, -1).map((subject, index) => ({
  name: `db-${subject}-imports-earlier-subjects`,
  severity: 'error',
  from: { path: `${DB}${subject}/` },
  to: {
    path: `${DB}(${DB_SUBJECTS.slice(index + 1).join('|')})/`,
    pathNot: `${DB}(${(DB_EXCEPTIONS[subject] ?? []).join('|')})\\.ts$`,
  },
}));

module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },

    ...layer('domain-imports-only-itself', DOMAIN, []),
    packages('domain-uses-one-decimal-library', '^src/domain/(?!content-hash)', ['node_modules/big\\.js/']),
    // A hash is a pure function, and Node's SHA-256 is better than one of our own.
    packages('domain-hashes-use-only-node-crypto', '^src/domain/content-hash', ['^crypto$', '^node:crypto$']),

    ...layer('contracts-import-only-domain', CONTRACTS, [DOMAIN]),
    packages('contracts-use-only-zod', CONTRACTS, ['node_modules/zod(-openapi)?/']),

    ...layer('platform-knows-no-orders', PLATFORM, []),
    {
      // That file is only loaded while tracing is on.
      name: 'one-file-imports-opentelemetry',
      severity: 'error',
      from: { path: '^(src|workflows|activities)/', pathNot: '^src/platform/open-telemetry\\.ts$' },
      to: { path: 'node_modules/@opentelemetry/' },
    },

    ...layer('workflows-import-domain-and-types', '^workflows/', [DOMAIN], [CONTRACTS, '^activities/']),
    packages('workflows-stay-in-the-sandbox', '^workflows/', ['node_modules/@temporalio/(workflow|common)/']),
    {
      // It needs node:crypto, which a workflow can't load. Workflows run code of src/domain.
      name: 'workflows-never-reach-node-crypto',
      severity: 'error',
      from: { path: '^(workflows|src/domain)/' },
      to: { path: '^src/domain/content-hash' },
    },

    ...layer('activities-import-their-dependencies', '^activities/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      DB,
      FILES,
      '^src/kafka/(producers|venue-commands)',
      '^src/quotes/client/',
    ]),

    ...layer('files-are-independent', FILES, [DOMAIN, CONTRACTS, PLATFORM]),
    ...layer('db-is-independent', DB, [DOMAIN, CONTRACTS, PLATFORM, FILES]),
    ...dbSubjects,
    ...layer('kafka-is-independent', KAFKA, [DOMAIN, CONTRACTS, PLATFORM]),
    ...layer('recovery-knows-the-three-stores', '^src/recovery/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      DB,
      KAFKA,
      '^src/temporal/',
    ]),
    ...layer('fix-is-independent', FIX, [DOMAIN, CONTRACTS, PLATFORM]),
    ...layer('quotes-are-independent', QUOTES, [DOMAIN, CONTRACTS, PLATFORM, FIX]),
    ...layer(
      'fill-bridge-knows-types-of-db',
      '^src/fill-bridge/',
      [DOMAIN, CONTRACTS, PLATFORM, KAFKA],
      [DB],
    ),
    ...layer('fill-relay-needs-only-kafka', '^src/fill-relay/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      KAFKA,
      '^src/fill-bridge/',
    ]),
    ...layer('the-venue-kit-knows-only-the-contract', KIT, [DOMAIN, CONTRACTS, PLATFORM, KAFKA]),
    ...layer('simulated-venue-uses-the-kit-and-a-feed', '^src/venues/simulated/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      `${KIT}index`,
      `${FILES}tables/zip-parts`,
      '^src/quotes/feed/',
    ]),
    ...layer('the-alpaca-adapter-uses-the-kit', '^src/venues/alpaca/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      `${KIT}index`,
      `${QUOTES}(polled-quotes|quote-source)`,
    ]),
    ...layer('the-fix-adapter-uses-the-kit', '^src/venues/fix/', [
      DOMAIN,
      CONTRACTS,
      PLATFORM,
      FIX,
      `${KIT}index`,
    ]),
    ...layer(
      'temporal-knows-messages-and-types',
      '^src/temporal/',
      [DOMAIN, CONTRACTS, PLATFORM, '^workflows/messages'],
      ['^workflows/', '^activities/index'],
    ),
    {
      // Loading it takes longer than everything else that a process without a worker needs.
      name: 'only-workers-load-the-worker-package',
      severity: 'error',
      from: {
        path: '^src/',
        pathNot: '^src/temporal/(worker|workflow-thread|lean-sandbox|build-workflow-bundle)',
      },
      to: { path: 'node_modules/@temporalio/worker/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'internals-of-kafkajs-stay-in-one-folder',
      severity: 'error',
      from: { pathNot: '^src/kafka/internals/' },
      to: { path: 'node_modules/kafkajs/src/' },
    },
    ...layer(
      'http-uses-db-and-gateway-interfaces',
      '^src/http/',
      [DOMAIN, CONTRACTS, PLATFORM, DB, FILES, '^src/temporal/interfaces'],
      ['^src/config/'],
    ),
    packages('http-imports-neither-kafkajs-nor-temporal', '^src/http/', [
      'node_modules/(?!kafkajs|@temporalio)',
      '^(node:)?(crypto|http|net|fs|path|timers|events|stream|util|buffer|url|async_hooks|perf_hooks)',
    ]),
    // It also runs in browsers.
    ...layer('client-knows-only-the-api', '^src/client/', []),
    // The build bundles the hash.
    packages('client-has-no-dependencies', '^src/client/(?!vite)', ['node_modules/@noble/hashes/']),

    {
      name: 'nothing-imports-services-cli-or-dev',
      severity: 'error',
      from: {
        path: '^(src/(?!(services|cli|dev)/)|workflows/|activities/)',
      },
      to: { path: '^src/(services|cli|dev)/' },
    },
    {
      name: 'services-and-dev-never-import-commands',
      severity: 'error',
      from: { path: '^src/(services|dev)/' },
      to: { path: '^src/cli/' },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsConfig: { fileName: 'tsconfig.json' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['require', 'node', 'default', 'types'],
    },
  },
};
