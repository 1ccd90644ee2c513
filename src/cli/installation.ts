import { InvalidArgumentError, Option, type Command } from 'commander';
import { loadConfig, loadSettings } from '../config/config';
import type { Author } from '../db/audit-log';
import { addressOf, type Pin } from '../platform/pin';
import { findPin, withDatabase } from '../platform/stored-pin';
import { extendPin, refuseForeignDatabases, replacePin } from '../services/shared/installation-pin';
import { jsonOption, printOne, type OutputOptions, type ReadOptions } from './output';
import { databaseUrlOption, operatorOption, optionalReasonOption } from './shared';

const ADDRESS = /^([\w.%-]+|\[[\da-f:.]+\])(:\d+)?\/[^/,?#]+$/i;

/** `tekil installation pin|show|unpin` */
export function registerInstallation(program: Command): void {
  const group = program.command('installation');
  group
    .command('pin')
    .description(
      'add the addresses of DATABASE_URL and VENUE_DATABASE_URL to the pin, and store the topics and namespace',
    )
    .addOption(
      new Option(
        '--address <host:port/database>',
        "a further address, such as a standby's; repeatable",
      ).argParser(addAddress),
    )
    .addOption(jsonOption())
    .action(async ({ address = [], json }: OutputOptions & { readonly address?: readonly string[] }) => {
      const config = loadConfig();
      const pin = await extendPin(config, address);
      await replacePin(config, { pin }, () => {
        printPin({ json }, pin);
      });
    });
  group
    .command('show')
    .description('show the pin')
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(async (options: ReadOptions) => {
      printPin(options, await withDatabase(options.databaseUrl, findPin));
    });
  group
    .command('unpin')
    .description('remove the pin with all its addresses, so that nothing is refused')
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(jsonOption())
    .action(async ({ json, by, reason }: OutputOptions & Author) => {
      const config = loadSettings('DATABASE_URL', 'VENUE_DATABASE_URL');
      await refuseForeignDatabases(config, config.DATABASE_URL);
      await replacePin(config, { removedBy: { by, reason } }, () => {
        printPin({ json }, undefined);
      });
    });
}

function addAddress(text: string, earlier: readonly string[] = []): string[] {
  const url = `postgres://${text}`;
  if (ADDRESS.test(text) && URL.canParse(url)) return [...earlier, addressOf(url)];
  throw new InvalidArgumentError(
    'It must be one address without a login, such as standby.example.com:5432/tekil.',
  );
}

function printPin(options: OutputOptions, pin: Pin | undefined): void {
  printOne(options, { pinned: pin !== undefined, ...pin }, () =>
    pin === undefined
      ? 'the database is not pinned'
      : [
          `addresses  ${pin.addresses.join(', ')}`,
          `brokers    ${pin.brokers.join(', ')}`,
          `prefixes   ${pin.topicPrefixes.map((prefix) => `"${prefix}"`).join(', ')}`,
          `namespace  ${pin.temporal.namespace} at ${pin.temporal.address}`,
        ],
  );
}
