import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../src/platform/package-root';

/** Reads a test vector from docs/quote-feed.md, so that the tests check the documentation, too. */
export function vector(name: 'tick' | 'snapshot' | 'packet' | 'heartbeat' | 'end'): Buffer {
  const page = readFileSync(join(packageRoot(), 'docs/quote-feed.md'), 'utf8');
  const bytes = new RegExp(`^${name} +([0-9a-f ]+)$`, 'm').exec(page)?.[1];
  if (bytes === undefined) throw new Error(`docs/quote-feed.md has no test vector named ${name}`);
  return Buffer.from(bytes.replaceAll(' ', ''), 'hex');
}
