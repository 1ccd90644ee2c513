import { Option, type Command } from 'commander';
import { orderResource, type OrderBody } from '../contracts/order-api';
import { listSetAside } from '../db/executions/set-aside-events';
import { listTimeline, type TimelineRow } from '../db/operators/timeline';
import { listDuplicates } from '../db/orders/duplicates';
import { findOrderOrigin, type OrderRow } from '../db/orders/orders';
import type { Pool } from '../db/pool';
import { askerText, type Asker } from '../domain/askers';
import { decimal, decimalText, ZERO } from '../domain/decimal';
import { isTerminal } from '../domain/order';
import { quoteText } from '../domain/price';
import { quoteOf } from '../domain/quote-gate';
import { createQuoteReader } from '../quotes/client/quote-reader';
import { readStoredMessages, readTraffic } from '../venues/kit/stored-messages';
import { requireNamedOrder } from './named-order';
import { describeSteps, readSteps } from './order-steps';
import { jsonOption, printOne, type ReadOptions } from './output';
import { accountOption, databaseUrlOption, gateUrlOption, withPool } from './shared';

const MAX_EVENTS = 500;
const MAX_DUPLICATES = 200;
const MAX_SET_ASIDE = 100;
const GATE_TIMEOUT_MS = 3_000;

interface ShowOptions extends ReadOptions {
  readonly venueDatabaseUrl?: string;
  readonly gateUrl: string;
  readonly account?: string;
  readonly steps?: true;
  readonly summary?: true;
}

/** `tekil order show` */
export function addOrderShow(group: Command): void {
  group
    .command('show')
    .description("print an order's audit trail, with the venue's raw messages")
    .argument('<client-order-id>')
    .addOption(accountOption('needed if several accounts have used this id'))
    .addOption(
      new Option('--summary', 'only its state, the remaining quantity and the market price').conflicts(
        'json',
      ),
    )
    .addOption(new Option('--steps', 'only who took its time, and the id of its trace').conflicts('summary'))
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .addOption(
      new Option('--venue-database-url <url>', 'database of the venue adapters; default: the same').env(
        'VENUE_DATABASE_URL',
      ),
    )
    .addOption(gateUrlOption())
    .action((clientOrderId: string, options: ShowOptions) =>
      withPool('order', options.databaseUrl, (pool) => show(pool, clientOrderId, options)),
    );
}

async function show(pool: Pool, clientOrderId: string, options: ShowOptions): Promise<void> {
  const { databaseUrl, venueDatabaseUrl = databaseUrl, account } = options;
  const order = await requireNamedOrder(pool, clientOrderId, account);
  if (options.summary === true) {
    const market = await describeMarket(options.gateUrl, order.symbol);
    printOne(options, orderResource(order), (body) => summarise(body, market));
    return;
  }
  await withPool('order', venueDatabaseUrl, async (journals) => {
    if (options.steps === true) printOne(options, await readSteps(pool, journals, order), describeSteps);
    else printOne(options, await readLife(pool, journals, order), (life) => describeLife(order, life));
  });
}

async function readLife(pool: Pool, journals: Pool, order: OrderRow) {
  const key = { accountId: order.accountId, clientOrderId: order.clientOrderId };
  return {
    order: orderResource(order),
    remainingQuantity: remainingQuantity(order),
    ...(await findOrderOrigin(pool, key)),
    events: await listTimeline(pool, order, { afterSequence: 0, limit: MAX_EVENTS }),
    duplicates: await listDuplicates(pool, key, MAX_DUPLICATES),
    setAside: await listSetAside(pool, { ...key, decided: true, limit: MAX_SET_ASIDE }),
    messages: await readStoredMessages(journals, key),
    adapter: await readTraffic(journals, key),
  };
}

/** The quantity that can still be filled. */
function remainingQuantity(order: Pick<OrderBody, 'status' | 'quantity' | 'cumulativeQuantity'>): string {
  const unfilled = decimal(order.quantity).minus(order.cumulativeQuantity);
  return isTerminal(order.status) || unfilled.lt(ZERO) ? '0' : decimalText(unfilled);
}

async function describeMarket(url: string, symbol: string): Promise<string> {
  const verdicts = await createQuoteReader({ url, timeoutMs: GATE_TIMEOUT_MS })([symbol]).catch(
    () => undefined,
  );
  const verdict = verdicts?.get(symbol);
  const quote = quoteOf(verdict);
  if (quote === undefined) return `unknown: ${verdict?.reason ?? 'the quote gate does not answer'}`;
  const { bid, ask } = quoteText(quote);
  return `bid ${bid}, ask ${ask}`;
}

/** For example `buy 10 EURUSD limit 1.0845 gtc`. */
export function describeTerms({ side, quantity, symbol, type, ...terms }: OrderBody): string {
  const stop = terms.stopPrice === undefined ? [] : ['stop', terms.stopPrice];
  const words = [side, quantity, symbol, ...stop, type, terms.limitPrice, terms.timeInForce, terms.expireAt];
  return words.filter((word) => word !== undefined).join(' ');
}

export function describeFilled({ cumulativeQuantity, averagePrice }: OrderBody): string {
  return averagePrice === null ? cumulativeQuantity : `${cumulativeQuantity} at ${averagePrice}`;
}

function summarise(order: OrderBody, market: string): string {
  const { accountId, clientOrderId, status, attention, venue, replacement, cancelRequestedAt } = order;
  const lines = {
    order: `${accountId} ${clientOrderId}: ${describeTerms(order)}`,
    status,
    reason: order.refusalCode ?? order.rejectionReason ?? order.expiryReason,
    attention,
    filled: describeFilled(order),
    remaining: remainingQuantity(order),
    market,
    venue,
    cancel: cancelRequestedAt && `requested ${cancelRequestedAt}`,
    replace: replacement && textOf(replacement),
    received: order.acceptedAt,
    updated: order.updatedAt,
  };
  return Object.entries(lines)
    .flatMap(([name, text]) => (text == null ? [] : [`${name.padEnd(11)}${text}`]))
    .join('\n');
}

function describeLife(order: OrderRow, life: Awaited<ReturnType<typeof readLife>>): string {
  const { quote, answer, events, duplicates, setAside, messages, adapter } = life;
  const { sent = [], duplicates: repeated = [] } = adapter;
  const timeline = [
    ...events.map(describeEvent),
    ...sent.map(({ sentAt, raw }) => `${sentAt}  TO THE VENUE  ${raw}`),
    ...repeated.map(
      ({ lastAt, ...duplicate }) => `${lastAt}  DUPLICATE AT THE ADAPTER  ${textOf(duplicate)}`,
    ),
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
    `quote    ${textOf(quote ?? 'the gate was not asked')}`,
    `answer   ${answer?.body ?? 'deleted after the dedup window'}`,
    ...timeline.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b))),
  ].join('\n');
}

function describeEvent({ recordedAt, type, detail: { askedBy, ...detail } }: TimelineRow): string {
  const asker = askedBy === undefined ? '' : `  (${askerText(askedBy as Asker)})`;
  return `${recordedAt}  ${type}  ${textOf(detail)}${asker}`;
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
