import { Option, type Command } from 'commander';
import { symbolField } from '../contracts/fields';
import { orderResource, type OrderBody } from '../contracts/order-api';
import { refuseMisspeltNames } from '../db/known-names';
import { listOrders, type OrderPage } from '../db/orders/orders';
import { verifyOrders } from '../db/orders/verify-orders';
import type { Pool } from '../db/pool';
import { LIVE_STATUSES, ORDER_STATUSES, type OrderStatus } from '../domain/order';
import { addOrderCancel } from './cancels';
import type { repair, Resume, withResume } from './order-repair';
import { addOrderShow, describeFilled, describeTerms } from './order-show';
import { jsonOption, printNewest, printOne, printProgress, tableOption, type ReadOptions } from './output';
import {
  accountOption,
  databaseUrlOption,
  operatorOption,
  optionalReasonOption,
  parseField,
  printNotes,
  withPool,
  type ActionOptions,
} from './shared';
import type { Cells } from './table';
import { limitOption, timeOption } from './typed-values';

/** Applies to one page of orders. */
const VERIFY_TIMEOUT_MS = 60_000;

interface Repairs {
  readonly repair: typeof repair;
  readonly withResume: typeof withResume;
}

/** Only repairs need the clients of Temporal and Kafka, which take longer to load than everything else. */
function loadRepairs(): Repairs {
  return require('./order-repair') as Repairs;
}

interface VerifyOptions extends ActionOptions {
  readonly account?: string;
  readonly mend: boolean;
}

interface ListOptions extends ReadOptions, Pick<OrderPage, 'symbol' | 'from' | 'to' | 'limit'> {
  readonly account?: string;
  readonly status?: OrderStatus | 'open';
}

/** `tekil order list|show|cancel|verify|repair` */
export function registerOrder(program: Command): void {
  const group = program.command('order');
  group
    .command('list')
    .description('list orders, newest first')
    .addOption(accountOption('only this account'))
    .option('--symbol <symbol>', 'only this symbol', parseField(symbolField))
    .addOption(new Option('--status <status>', 'only this status').choices(['open', ...ORDER_STATUSES]))
    .addOption(timeOption('--from <time>', 'only orders received at this time or later'))
    .addOption(timeOption('--to <time>', 'only orders received before this time'))
    .addOption(limitOption())
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(list);
  addOrderShow(group);
  addOrderCancel(group);
  group
    .command('verify')
    .description(
      'compare all orders with their messages and print every difference; exits with 1 if any is left',
    )
    .addOption(accountOption('only the orders of this account'))
    .addOption(
      new Option('--repair', 'correct them, and start the workflows of open orders that have none').implies({
        mend: true,
      }),
    )
    .option('--mend', 'the same as --repair', false)
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action(verify);
  group
    .command('repair')
    .description(
      'find the workflows that the running workers cannot continue, and start new runs for them; exits with 1 if any is left',
    )
    .addOption(optionalReasonOption())
    .addOption(operatorOption())
    .addOption(databaseUrlOption())
    .addOption(jsonOption())
    .action((options: ActionOptions) => loadRepairs().repair(options));
}

function list({
  databaseUrl,
  json,
  table,
  account: accountId,
  status,
  limit,
  ...filter
}: ListOptions): Promise<void> {
  return withPool('order', databaseUrl, async (pool) => {
    printNotes(await refuseMisspeltNames(pool, { accountId, symbol: filter.symbol }));
    const statuses = status === undefined ? {} : { statuses: status === 'open' ? LIVE_STATUSES : [status] };
    const rows = await listOrders(pool, { ...filter, ...statuses, accountId, limit: limit + 1 });
    await printNewest({ json, table, limit }, rows.map(orderResource), describeOrder, cellsOfOrder);
  });
}

function describeOrder(order: OrderBody): string {
  const { acceptedAt, accountId, clientOrderId, status, refusalCode, attention } = order;
  const outcome = refusalCode ?? `filled ${describeFilled(order)}`;
  const columns = [acceptedAt, accountId, clientOrderId, describeTerms(order), status, outcome];
  return [...columns, ...(attention === null ? [] : [`needs attention: ${attention}`])].join('  ');
}

function cellsOfOrder(order: OrderBody): Cells {
  return {
    received: order.acceptedAt,
    account: order.accountId,
    order: order.clientOrderId,
    terms: describeTerms(order),
    status: order.status,
    filled: order.cumulativeQuantity,
    averagePrice: order.averagePrice,
    refusal: order.refusalCode,
    attention: order.attention,
  };
}

/** A repair needs Temporal, because an order can turn out to be open. */
async function verify(options: VerifyOptions): Promise<void> {
  if (!options.mend) return compareAll(options);
  await loadRepairs().withResume(options.databaseUrl, (resume) => compareAll(options, resume));
}

async function compareAll(
  { databaseUrl, account, mend, json, by, reason }: VerifyOptions,
  resume?: Resume,
): Promise<void> {
  const differences: unknown[] = [];
  const printDifferences = async (pool: Pool): Promise<void> => {
    printNotes(await refuseMisspeltNames(pool, { accountId: account }));
    const options = { accountId: account, mend: mend && { by, reason } };
    const count = await verifyOrders(pool, options, async (difference) => {
      await resume?.(pool, difference);
      differences.push(difference);
      const { accountId, clientOrderId, stored, right } = difference;
      printProgress({ json }, `${accountId} ${clientOrderId}: stored ${stored}; right ${right}`);
    });
    const total = `orders: ${count}, ${mend ? 'mended' : 'differences'}: ${differences.length}`;
    printOne({ json }, { orders: count, differences, repaired: mend }, () => total);
  };
  await withPool('order', databaseUrl, printDifferences, { statementTimeoutMs: VERIFY_TIMEOUT_MS });
  if (differences.length > 0 && !mend) process.exitCode = 1;
}
