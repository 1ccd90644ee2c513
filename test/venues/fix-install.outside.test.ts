import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { majorVersionOf } from '../../src/dev/programs/commands';
import { quickFixJ } from '../../src/dev/programs/fix-engine';
import { java } from '../../src/dev/programs/java';
import { provide } from '../../src/dev/programs/program';
import { packageRoot } from '../../src/platform/package-root';

/** What only a compiler needs. Runtimes often lack it. */
const OF_COMPILERS = ['ct.sym', 'jmods', 'src.zip', 'javac'];
const JVMS = '/usr/lib/jvm';

/** The home of the machine's newest Java. The compiler treats a Java that is newer than its target differently. */
async function newestJavaHome(): Promise<string> {
  const installed = (existsSync(JVMS) ? readdirSync(JVMS) : []).map((name) =>
    join(JVMS, name, 'bin', 'java'),
  );
  const paths = [(await provide(java)).path, ...installed.filter((path) => existsSync(path))];
  const versions = await Promise.all(paths.map((path) => majorVersionOf(path)));
  return join(realpathSync(paths[versions.indexOf(Math.max(...versions))]!), '..', '..');
}

test('tekil fix install needs only a Java runtime, and replaces an engine whose libraries have changed', async () => {
  const machine = mkdtempSync(join(tmpdir(), 'tekil-runtime-'));
  try {
    const [runtime, home] = [join(machine, 'java'), join(machine, 'home')];
    const jars = await provide(quickFixJ);
    cpSync(await newestJavaHome(), runtime, {
      recursive: true,
      filter: (path) => !OF_COMPILERS.includes(basename(path)),
    });
    cpSync(jars, join(home, basename(jars)), { recursive: true });
    const sources = join(packageRoot(), 'src', 'fix', 'engine');
    const files = readdirSync(sources).toSorted();
    const source = Buffer.concat(files.map((file) => readFileSync(join(sources, file))));
    // Earlier releases named the folder after the engine's text alone.
    mkdirSync(join(home, `fix-engine-${hash('sha256', source).slice(0, 12)}`));

    const folder = execFileSync(process.execPath, ['dist/src/cli/main.js', 'fix', 'install'], {
      cwd: packageRoot(),
      env: { JAVA_HOME: runtime, TEKIL_HOME: home },
      encoding: 'utf8',
    });

    expect(readdirSync(folder.trim())).toEqual(
      expect.arrayContaining(['FixEngine.class', 'postgresql-42.7.15.jar']),
    );
  } finally {
    rmSync(machine, { recursive: true });
  }
});
