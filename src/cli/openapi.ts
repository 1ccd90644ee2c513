import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Command } from 'commander';
import { homeFolder } from '../dev/home';
import { openApiDocument } from '../http/openapi';
import { printOne, type OutputOptions } from './output';

export const OPENAPI_FILE = join('docs', 'openapi.json');

/** `tekil openapi`: writes the API's document, made from the contracts, into docs/openapi.json. */
export function registerOpenapi(program: Command): void {
  program
    .command('openapi')
    .option('--json', 'print it instead, and write nothing')
    .action(({ json }: OutputOptions) => {
      printOne({ json }, openApiDocument(), (document) => {
        const file = join(homeFolder(), OPENAPI_FILE);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, `${JSON.stringify(document, null, 2)}\n`);
        return `wrote ${OPENAPI_FILE}`;
      });
    });
}
