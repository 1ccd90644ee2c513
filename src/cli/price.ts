import { InvalidArgumentError, type Command } from 'commander';
import type { z } from 'zod';
import { pairRequestBody, priceRequestBody, type PriceBody } from '../contracts/prices';
import { FieldRefusedError, noteUnknownNames, type Names, type Noted } from '../db/known-names';
import type { Once } from '../db/once';
import { setPair } from '../db/valuation/currency-pairs';
import { listPrices, setPrice } from '../db/valuation/operator-prices';
import type { Pool } from '../db/pool';
import { readDayEnd } from './day-end';
import { dryRunOption } from './dry-runs';
import { jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  allowCloseOutOption,
  databaseUrlOption,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';

/** `tekil price list|set|pair` */
export function registerPrice(program: Command): void {
  const group = program.command('price');
  const add = (name: string, description: string): Command =>
    group.command(name).description(description).addOption(jsonOption()).addOption(databaseUrlOption());
  const addChange = (name: string, description: string): Command =>
    add(name, description)
      .argument('<symbol>')
      .addOption(allowCloseOutOption())
      .addOption(dryRunOption())
      .addOption(reasonOption())
      .addOption(operatorOption());
  add('list', 'list the prices with their bands, and the instruments that convert')
    .option('--symbol <symbol>', 'only this symbol')
    .addOption(tableOption())
    .action(({ databaseUrl, symbol, ...output }: ReadOptions & Names) =>
      withPool('price', databaseUrl, async (pool) => {
        await printList(output, await listPrices(pool, { symbol }), describePrice, (row) => row);
        printNotes(await noteUnknownNames(pool, { symbol }));
      }),
    );
  addChange('set', 'set the price of a symbol that is closed, halted or doubtful')
    .argument('<price>')
    .addOption(keyOption())
    .action(
      keyed((symbol: string, price: string, options: ActionOptions, once: Once) =>
        change(priceRequestBody, { symbol, price }, options, (pool, request, by) =>
          once.run(pool, async (connection) =>
            setPrice(connection, request, by, { tradingDayEnd: await readDayEnd(connection) }, once),
          ),
        ),
      ),
    );
  addChange('pair', 'make an instrument the one that converts between its two currencies')
    .addOption(keyOption())
    .action(
      keyed((symbol: string, options: ActionOptions, once: Once) =>
        change(pairRequestBody, { symbol }, options, (pool, request, by) =>
          once.run(pool, (connection) => setPair(connection, request, by)),
        ),
      ),
    );
}

function change<T>(
  schema: z.ZodType<T>,
  given: object,
  { databaseUrl, json, by, ...options }: ActionOptions,
  apply: (pool: Pool, request: T, by: string) => Promise<Noted<PriceBody>>,
): Promise<void> {
  const parsed = schema.safeParse({ ...given, ...options });
  if (!parsed.success)
    throw new InvalidArgumentError(
      parsed.error.issues.map(({ path, message }) => `the ${String(path[0])} ${message}`).join('; '),
    );
  return withPool('price', databaseUrl, async (pool) => {
    const { notes, ...price } = await apply(pool, parsed.data, by).catch((error: unknown) => {
      // These are arguments, which have no flag to name.
      if (!(error instanceof FieldRefusedError && error.field in given)) throw error;
      throw new Error(`nothing was changed: the ${error.field} ${error.message}`, { cause: error });
    });
    printOne({ json }, price, describePrice);
    printNotes(notes);
  });
}

function describePrice({
  symbol,
  price,
  isGood,
  isDoubtful,
  low,
  high,
  source,
  pricedAt,
  converts,
  jumpedAt,
}: PriceBody): string {
  const doubt = isGood ? 'doubtful' : 'not good';
  const figures =
    price === null
      ? 'no price'
      : `${price}  ${isDoubtful ? doubt : 'good'}  band ${low} to ${high}  (${source}, ${pricedAt})`;
  const jump = jumpedAt === undefined ? '' : `  jumped ${jumpedAt}`;
  return `${symbol}  ${figures}${jump}${converts === null ? '' : `  converts ${converts}`}`;
}
