import { hash } from 'node:crypto';
import { linkSync, readdirSync, readFileSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { packageRoot } from '../../platform/package-root';
import { START_TIMEOUT_MS } from '../waiting';
import { run } from './commands';
import { downloadOnce, type Downloader } from './downloads';
import { java } from './java';
import { fromMaven } from './maven';
import { provide, provideAll, type Program } from './program';

export interface FixEngineProgram {
  readonly java: string;
  /** FIX_ENGINE_FOLDER. It also contains the example executor of QuickFIX/J. */
  readonly folder: string;
}

const VERSION = '2.3.1';
const DRIVER_VERSION = '42.7.12';
const JARS = [
  `org.quickfixj:quickfixj-core:${VERSION}`,
  `org.quickfixj:quickfixj-examples-executor:${VERSION}`,
  `org.postgresql:postgresql:${DRIVER_VERSION}`,
  // Compiles the engine on machines that have only a Java runtime.
  'org.eclipse.jdt:ecj:3.39.0',
];
const SOURCE = join(packageRoot(), 'src', 'fix', 'engine');

export const quickFixJ: Program<string> = {
  name: 'QuickFIX/J',
  remedy: 'it can only be downloaded',
  sources: [fromMaven(`quickfixj-${VERSION}-pgjdbc-${DRIVER_VERSION}`, 29, JARS)],
};

/** Returns the program that keeps the FIX session of fix-adapter. Downloads and compiles it first if it is missing. */
export function provideFixEngine(downloader: Downloader): Promise<FixEngineProgram> {
  return provideCompiled('fix-engine', SOURCE, quickFixJ, downloader);
}

/**
 * Compiles a folder of Java files once for each version of their text and their libraries.
 * @param libraries jar files that include the compiler
 */
export async function provideCompiled(
  name: string,
  source: string,
  libraries: Program<string>,
  downloader: Downloader,
): Promise<FixEngineProgram> {
  await provideAll([java, libraries], downloader);
  const [{ path }, jars] = await Promise.all([provide(java), provide(libraries)]);
  const files = readdirSync(source).filter((file) => file.endsWith('.java'));
  const texts = files.toSorted().map((file) => readFileSync(join(source, file), 'utf8'));
  const version = hash('sha256', basename(jars) + texts.join('')).slice(0, 12);
  const folder = await downloadOnce(`${name}-${version}`, (target) =>
    compileWith(jars, path, source, target),
  );
  return { java: path, folder };
}

/** Fills a folder with a compiled program and the jar files that it uses. */
async function compileWith(jars: string, java: string, source: string, target: string): Promise<void> {
  const files = readdirSync(jars).filter((file) => file.endsWith('.jar'));
  for (const file of files) linkSync(join(jars, file), join(target, file));
  const compiler = files.find((file) => file.startsWith('ecj-')) ?? '';
  const classpath = files.map((file) => join(target, file)).join(delimiter);
  // `--release` would need the file lib/ct.sym, which runtimes often lack.
  const options = ['-nowarn', '-source', '17', '-target', '17', '-cp', classpath, '-d', target];
  await run(java, ['-jar', join(target, compiler), ...options, source], { timeoutMs: START_TIMEOUT_MS });
}
