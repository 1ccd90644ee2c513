import type { Command } from 'commander';
import { loadConfigFor } from '../config/config';
import { DEMO_ACCOUNT, enterSamples, type SampleKeys } from '../dev/first-data';
import { firstOrderText, marginOrderText } from '../dev/start';
import { jsonOption, printOne, type OutputOptions } from './output';
import { withPool } from './shared';

interface SamplesOptions extends OutputOptions {
  readonly apiUrl: string;
  readonly consoleUrl: string;
}

/** `tekil samples` */
export function registerSamples(program: Command): void {
  program
    .command('samples')
    .option('--api-url <url>', 'address of the API to print', 'http://127.0.0.1:8080')
    .option('--console-url <url>', 'address of the console to print', 'http://127.0.0.1:8060')
    .addOption(jsonOption())
    .action(async (options: SamplesOptions) => {
      const config = loadConfigFor(['DATABASE_URL']);
      await withPool('samples', config.DATABASE_URL, async (pool) => {
        const keys = await enterSamples(pool, config);
        printOne(options, { entered: keys !== undefined, ...keys }, () =>
          (keys === undefined ? unchangedText(options) : welcomeText(options, keys)).split('\n'),
        );
      });
    });
}

function welcomeText(
  { apiUrl, consoleUrl }: SamplesOptions,
  { apiKey, operatorKey, marginKey }: SampleKeys,
): string {
  return `
This installation is new, so it has got sample instruments, and money in the account ${DEMO_ACCOUNT}.
Store the keys now, because Tekil keeps only their hashes.

  Console      ${consoleUrl}
  Sign in with ${operatorKey}

  API          ${apiUrl}
  API key      ${apiKey}

When Tekil's processes have started, buy 10 EURUSD from the simulated venue:

${firstOrderText(apiUrl, apiKey)}${marginOrderText(apiUrl, marginKey)}
`;
}

function unchangedText({ apiUrl, consoleUrl }: SamplesOptions): string {
  return `
This installation is not new, so nothing was changed.

  Console      ${consoleUrl}
  API          ${apiUrl}

"tekil api-key create --account ${DEMO_ACCOUNT}" prints a new API key. Add --operator for the console.
`;
}
