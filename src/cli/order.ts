import { Option, type Command } from 'commander';
import { loadConfig } from '../config/config';
import { listSetAside } from '../db/executions/set-aside-events';
import { noteUnknownNames, refuseMisspeltNames } from '../db/known-names';
import { listDuplicates } from '../db/orders/duplicates';
import { findOrder, findOrderOrigin, listOrderEvents, listOrders } from '../db/orders/orders';
import { verifyOrders } from '../db/orders/verify-orders';
import type { Pool } from '../db/pool';
import type { OrderKey } from '../domain/order';
import { createLogger } from '../platform/logger';
import { connectOrderWorkflows } from '../services/shared/order-workflows';
import { withTemporal } from '../services/shared/temporal-client';
import { readStoredMessages, type StoredMessage } from '../venues/kit';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  printable,
  printNotes,
  withPool,
  type ActionOptions,
} from './shared';

const MAX_EVENTS = 500;
const MAX_DUPLICATES = 200;
const MAX_SET_ASIDE = 100;

/** Applies to one page of orders. */
const VERIFY_TIMEOUT_MS = 60_000;

interface VerifyOptions extends ActionOptions {
  readonly account?: string;
  readonly mend: boolean;
}

interface ShowOptions {
  readonly databaseUrl: string;
  readonly venueDatabaseUrl?: string;
  readonly account?: string;
}

/** `tekil order show|verify` */
export function registerOrder(program: Command): void {
  const group = program.command('order').description('look at orders');
  group
    .command('verify')
    .description(
      'compare all orders with their messages and print every difference; exits with 1 if any is left',
    )
    .addOption(accountOption('only the orders of this account'))
    .option('--mend', 'correct them, and start the workflows of open orders that have none', false)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .action(verify);
  group
    .command('show')
    .description('print the whole life of an order, with the messages of the venue as they came')
    .argument('<client-order-id>')
    .addOption(accountOption('needed if several accounts have used this id'))
    .addOption(databaseUrlOption())
    .addOption(
      new Option('--venue-database-url <url>', 'database of the venue adapters; default: the same').env(
        'VENUE_DATABASE_URL',
      ),
    )
    .action((clientOrderId: string, { databaseUrl, venueDatabaseUrl, account }: ShowOptions) =>
      withPool('order', databaseUrl, (pool) =>
        withPool('order', venueDatabaseUrl ?? databaseUrl, async (journals) => {
          printNotes(await noteUnknownNames(pool, { accountId: account }));
          const found = await listOrders(pool, { clientOrderId, accountId: account, limit: 2 });
          const [order] = found;
          if (order === undefined) throw new Error(`there is no order ${clientOrderId}`);
          if (found.length > 1) throw new Error('several accounts have used this id; add --account');
          const messages = await readStoredMessages(journals, order);
          console.log(printable(await describeLife(pool, order, messages)));
        }),
      ),
    );
}

/** Mending needs Temporal, because an order can turn out to be open. */
async function verify(options: VerifyOptions): Promise<void> {
  if (!options.mend) return compareAll(options);
  const config = loadConfig();
  await withTemporal(config, createLogger('order', 'warn'), (client) =>
    compareAll(options, (pool, key) => connectOrderWorkflows(config, client, pool).resume(key)),
  );
}

async function compareAll(
  { databaseUrl, account, mend, ...author }: VerifyOptions,
  resume?: (pool: Pool, key: OrderKey) => Promise<unknown>,
): Promise<void> {
  let differences = 0;
  const printDifferences = async (pool: Pool): Promise<void> => {
    printNotes(await refuseMisspeltNames(pool, { accountId: account }));
    const options = { accountId: account, mend: mend && author };
    const count = await verifyOrders(pool, options, async (difference) => {
      await resume?.(pool, difference);
      differences += 1;
      const { accountId, clientOrderId, stored, right } = difference;
      console.log(printable(`${accountId} ${clientOrderId}: stored ${stored}; right ${right}`));
    });
    console.log(`orders: ${count}, ${mend ? 'mended' : 'differences'}: ${differences}`);
  };
  await withPool('order', databaseUrl, printDifferences, VERIFY_TIMEOUT_MS);
  if (differences > 0 && !mend) process.exitCode = 1;
}

async function describeLife(pool: Pool, key: OrderKey, messages: readonly StoredMessage[]): Promise<string> {
  const order = await findOrder(pool, key);
  const origin = await findOrderOrigin(pool, key);
  const events = await listOrderEvents(pool, key, { afterSequence: 0, limit: MAX_EVENTS });
  const duplicates = await listDuplicates(pool, key, MAX_DUPLICATES);
  const setAside = await listSetAside(pool, { ...key, decided: true, limit: MAX_SET_ASIDE });
  const timeline = [
    ...events.map(({ recordedAt, type, detail }) => `${recordedAt}  ${type}  ${textOf(detail)}`),
    ...duplicates.map(({ lastAt, ...duplicate }) => `${lastAt}  DUPLICATE  ${textOf(duplicate)}`),
    ...setAside.map(({ id, setAsideAt, detail }) => `${setAsideAt}  NOT APPLIED (${id})  ${detail}`),
    ...messages.map(({ receivedAt, raw, fault }) =>
      fault === null
        ? `${receivedAt}  FROM THE VENUE  ${raw}`
        : `${receivedAt}  SET ASIDE (${fault})  ${raw}`,
    ),
  ];
  return [
    `order    ${textOf(order)}`,
    `quote    ${textOf(origin?.quote ?? 'the gate was not asked')}`,
    `answer   ${origin?.answer?.body ?? 'deleted after the dedup window'}`,
    ...timeline.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b))),
  ].join('\n');
}

function timeOf(line: string): string {
  return line.split(' ', 1)[0] ?? '';
}

/** The members that have a value, as `name value, name value`. */
function textOf(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value);
  return Object.entries(value)
    .filter(([, member]) => member !== null && member !== undefined)
    .map(([name, member]) => `${name} ${typeof member === 'object' ? `(${textOf(member)})` : String(member)}`)
    .join(', ');
}
