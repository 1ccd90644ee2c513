import { hash } from 'node:crypto';
import { linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { packageRoot } from '../../platform/package-root';
import { START_TIMEOUT_MS } from '../waiting';
import { run } from './commands';
import { downloadOnce, type Downloader } from './downloads';
import { java } from './java';
import { fromMaven } from './maven';
import { provide, provideAll, type Program, type Source } from './program';

export interface FixEngineProgram {
  readonly java: string;
  /** FIX_ENGINE_FOLDER. */
  readonly folder: string;
}

const VERSION = '3.0.2';
const DRIVER_VERSION = '42.7.15';
const COMPILER_VERSION = '3.46.100';
const EXECUTOR_VERSION = '2.3.1';
/** The engine uses no dictionary and no typed messages, so it needs none of the `quickfixj-messages` jars. */
const JARS = [`org.quickfixj:quickfixj-core:${VERSION}`, `org.postgresql:postgresql:${DRIVER_VERSION}`];
const EXECUTOR_JARS = [
  `org.quickfixj:quickfixj-core:${EXECUTOR_VERSION}`,
  `org.quickfixj:quickfixj-examples-executor:${EXECUTOR_VERSION}`,
];
const SERVICES = { 'java.net.spi.InetAddressResolverProvider': 'ForwardOnlyResolver' };
const SOURCE = join(packageRoot(), 'src', 'fix', 'engine');

export const quickFixJ: Program<string> = {
  name: 'QuickFIX/J',
  remedy: 'it can only be downloaded',
  sources: [withCompiler(`quickfixj-${VERSION}-pgjdbc-${DRIVER_VERSION}`, 6, JARS)],
};

/** The folder with the jar files of the example venue. It has another version of QuickFIX/J, so they never share a class path. */
export const fixExecutor: Program<string> = {
  name: 'the example executor of QuickFIX/J',
  remedy: 'it can only be downloaded',
  sources: [fromMaven(`quickfixj-executor-${EXECUTOR_VERSION}`, 25, EXECUTOR_JARS)],
};

/** Like `fromMaven`, and adds a compiler for machines that have only a Java runtime. */
export function withCompiler(name: string, megabytes: number, artifacts: readonly string[]): Source<string> {
  const compiler = `org.eclipse.jdt:ecj:${COMPILER_VERSION}`;
  return fromMaven(`${name}-ecj-${COMPILER_VERSION}`, megabytes, [...artifacts, compiler]);
}

/** Returns the program that keeps the FIX session of fix-adapter. Downloads and compiles it first if it is missing. */
export function provideFixEngine(downloader: Downloader): Promise<FixEngineProgram> {
  return provideCompiled('fix-engine', SOURCE, quickFixJ, downloader, SERVICES);
}

/**
 * Compiles a folder of Java files once for each version of their text and their libraries.
 * @param libraries jar files from `withCompiler`
 * @param services the program's class for each service that Java's ServiceLoader should find
 */
export async function provideCompiled(
  name: string,
  source: string,
  libraries: Program<string>,
  downloader: Downloader,
  services: Readonly<Record<string, string>> = {},
): Promise<FixEngineProgram> {
  await provideAll([java, libraries], downloader);
  const [{ path }, jars] = await Promise.all([provide(java), provide(libraries)]);
  const files = readdirSync(source).filter((file) => file.endsWith('.java'));
  const texts = files.toSorted().map((file) => readFileSync(join(source, file), 'utf8'));
  const version = hash('sha256', basename(jars) + texts.join('')).slice(0, 12);
  const folder = await downloadOnce(`${name}-${version}`, async (target) => {
    await compileWith(jars, path, source, target);
    const registry = join(target, 'META-INF', 'services');
    mkdirSync(registry, { recursive: true });
    for (const [service, provider] of Object.entries(services))
      writeFileSync(join(registry, service), provider);
  });
  return { java: path, folder };
}

/** Fills a folder with a compiled program and the jar files that it uses. */
async function compileWith(jars: string, java: string, source: string, target: string): Promise<void> {
  const files = readdirSync(jars).filter((file) => file.endsWith('.jar'));
  for (const file of files) linkSync(join(jars, file), join(target, file));
  const compiler = files.find((file) => file.startsWith('ecj-')) ?? '';
  const classpath = files.map((file) => join(target, file)).join(delimiter);
  // `--release` would need the file lib/ct.sym, which runtimes often lack.
  const options = ['-nowarn', '-source', '25', '-target', '25', '-cp', classpath, '-d', target];
  await run(java, ['-jar', join(target, compiler), ...options, source], { timeoutMs: START_TIMEOUT_MS });
}
