import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** The measurements that the manual lists for a process. */
export function listedSamples(process: string): string[] {
  const manual = readFileSync(join(packageRoot(), 'docs', 'operations.md'), 'utf8');
  const row = new RegExp(`^\\| ${process} +\\| (\`.*)\\|$`, 'm').exec(manual)![1]!;
  return Array.from(row.matchAll(/`(\w+)`/g), ([, name]) => name!);
}
