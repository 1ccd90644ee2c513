import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buildIfStale } from './build.mjs';
import { ROOT } from './checkout.mjs';
import { execute, run, wasInterrupted } from './run.mjs';

/** As in src/dev/programs/pip.ts, which needs the build. */
const OLDEST_PYTHON_MINOR = 15;
const INSTALL_TIMEOUT_MS = 2_400_000;
const VERSION_TIMEOUT_MS = 60_000;

/** Provides everything that Tekil needs to run in this checkout. Takes a second if nothing is missing. */
export async function setUp() {
  await requireDownloadTools();
  await installPackages();
  await buildIfStale();
  await provideServers();
}

/** Like `setUp`. First says which outside programs the machine lacks. @param {'system' | 'drills'} suite */
export async function setUpSystemTests(suite = 'system') {
  await installPackages();
  const options = { timeoutMs: INSTALL_TIMEOUT_MS, shown: ['stdout', 'stderr'] };
  const { code } = await execute('tsx', ['test/support/programs/set-up-outside.ts', suite], options);
  if (code !== 0) throw new Error('the set-up has failed');
  await setUp();
}

/** Fails before the packages are installed if Temporal or Kafka can't be had. The check of all programs needs the build. */
export async function requireDownloadTools() {
  if (areInstalled() || process.env['TEKIL_HOME'] || existsSync(join(ROOT, '.tekil'))) return;
  const pip = await execute('python3', ['-m', 'pip', '--version'], { timeoutMs: VERSION_TIMEOUT_MS });
  const minor = /\(python 3\.(\d+)\)/.exec(pip.output)?.[1];
  if (Number(minor) >= OLDEST_PYTHON_MINOR || (await hasOneOf('micromamba', 'mamba', 'conda'))) return;
  if (await canDoWithoutConda(pip)) return;
  throw new Error(
    `Python 3.${OLDEST_PYTHON_MINOR} or later with pip is missing: ${pythonRemedy(minor)}. It downloads the servers.`,
  );
}

async function canDoWithoutConda(pip) {
  const isSet = (variable) => Boolean(process.env[variable]);
  const getsTemporal = isSet('TEMPORAL_ADDRESS') || pip.code === 0 || (await hasOneOf('temporal'));
  const getsKafka = isSet('KAFKA_BROKERS') || isSet('KAFKA_HOME') || (await hasOneOf('mvn'));
  return getsTemporal && getsKafka;
}

async function hasOneOf(...commands) {
  for (const command of commands) {
    if ((await execute(command, ['--version'], { timeoutMs: VERSION_TIMEOUT_MS })).code === 0) return true;
  }
  return false;
}

function pythonRemedy(minor) {
  const remedy = minor === undefined ? 'install it' : `python3 is 3.${minor}, so install a later one`;
  return `${remedy}, or micromamba`;
}

/** Installs the npm packages that are missing. */
export async function installPackages() {
  const oldestNode = Number(/\d+/.exec(readJson('package.json').engines.node));
  if (Number.parseInt(process.versions.node, 10) < oldestNode)
    throw new Error(`Node.js ${process.versions.node} can't run Tekil. Install ${oldestNode} or later.`);
  if (areInstalled()) return;
  say('installing the npm packages');
  // The only script would be our own "prepare", which builds.
  const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
  // It would inherit the option of `npm pack --dry-run`.
  await run('npm', ['ci', ...options, '--no-dry-run'], { timeoutMs: INSTALL_TIMEOUT_MS });
  if (wasInterrupted()) throw new Error('interrupted');
}

/** Finds or downloads the programs of the servers. Requires the build. */
export function provideServers() {
  return programs('program').provideAll(programs('servers').serverPrograms(process.env), { say });
}

function programs(module) {
  return createRequire(import.meta.url)(join(ROOT, 'dist', 'src', 'dev', 'programs', `${module}.js`));
}

function say(line) {
  console.log(`set-up: ${line}`);
}

/** Compares package-lock.json with npm's record of what it installed. npm writes the record at the very end. */
function areInstalled() {
  let installed;
  try {
    installed = packagesOf(join('node_modules', '.package-lock.json'));
  } catch {
    return false;
  }
  return Object.entries(packagesOf('package-lock.json')).every(([path, wanted]) => {
    if (path === '') return true;
    const found = installed[path];
    // An optional package may be for another platform.
    if (found === undefined) return wanted.optional === true;
    return found.version === wanted.version && found.integrity === wanted.integrity;
  });
}

function packagesOf(file) {
  return readJson(file).packages;
}

function readJson(file) {
  return JSON.parse(readFileSync(join(ROOT, file), 'utf8'));
}

/** Runs a script's main function. If it throws, prints the message without a stack trace and exits with 1. */
export async function main(work) {
  try {
    process.exitCode = (await work()) ?? 0;
  } catch (error) {
    console.error(`\n${error.message}`);
    process.exitCode = 1;
  }
}
