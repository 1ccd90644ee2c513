import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packageRoot } from '../../src/platform/package-root';

/** Runs code in a process of its own, with the exports of some modules in scripts/lib. Returns what the code returns. */
export function evaluate(modules: readonly string[], code: string): unknown {
  const urls = modules.map((name) => pathToFileURL(join(packageRoot(), 'scripts', 'lib', name)).href);
  const source = `
    for (const url of ${JSON.stringify(urls)}) Object.assign(globalThis, await import(url));
    console.log(JSON.stringify(await (async () => { ${code} })()));`;
  return JSON.parse(execFileSync(process.execPath, ['--input-type=module', '--eval', source]).toString());
}
