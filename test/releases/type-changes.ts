import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';
import type { OfferedTypes } from './offered-types';

const COMPILER = join(packageRoot(), 'node_modules', 'typescript-7', 'bin', 'tsc');
const OPTIONS = ['--noEmit', '--strict', '--skipLibCheck', '--module', 'nodenext', '--types', 'node'];
/** The compiler can't compare two versions of this method. Its types are derived from the API, which offered.unit compares. */
const GENERIC_METHOD = `'request'`;

/**
 * A class as a program sees it. Methods become functions, whose parameters are compared strictly. An instance that a method returns
 * isn't compared again, because it has the generic method.
 */
const PRELUDE = `
  type Strict<F, I> = F extends (...args: infer A) => infer R ? (...args: A) => ([R] extends [I] ? 'an instance' : R) : F;
  type Seen<V> = V extends new (...args: infer A) => infer I
    ? (...args: A) => { [K in Exclude<keyof I, ${GENERIC_METHOD}>]: Strict<I[K], I> }
    : V;`;

/** Returns the compiler's errors for a program that was written for `released` and uses all that it exports. */
export async function brokenTypes(released: OfferedTypes, today: OfferedTypes): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-types-'));
  symlinkSync(join(packageRoot(), 'node_modules'), join(folder, 'node_modules'));
  for (const [version, { files }] of Object.entries({ released, today })) {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, version, path)), { recursive: true });
      // With private fields, two versions of a class would never match.
      writeFileSync(join(folder, version, path), text.replaceAll('#private;', ''));
    }
  }
  const programs = Object.entries(released.entries).map(([name, path]) => {
    writeFileSync(
      join(folder, `${name}.ts`),
      programFor(released.files[path]!, path, today.entries[name] ?? name),
    );
    return `${name}.ts`;
  });
  const errors = await new Promise<string>((resolve) => {
    execFile(process.execPath, [COMPILER, ...OPTIONS, ...programs], { cwd: folder }, (error, stdout) => {
      resolve(error === null ? '' : stdout || error.message);
    });
  });
  rmSync(folder, { recursive: true });
  return errors;
}

/** Imports every name, and uses today's functions and classes as the released ones. */
function programFor(declarations: string, releasedPath: string, todaysPath: string): string {
  const names = [...declarations.matchAll(/^export (?:(?:type )?\{([^}]+)\}|(?:declare )?\w+ (\w+))/gm)]
    .flatMap(([, list, name]) => (list ?? name!).split(','))
    .flatMap((entry) => /\w+$/.exec(entry.trim()) ?? []);
  const [released, today] = [`./released/${releasedPath}`, `./today/${todaysPath}`].map((path) =>
    path.replace('.d.ts', ''),
  );
  return `${PRELUDE}
    import type { ${names.join(', ')} } from '${today}';
    type All<M> = { [K in keyof M]: Seen<M[K]> };
    declare const today: All<typeof import('${today}')>;
    export const used: All<typeof import('${released}')> = today;`;
}
