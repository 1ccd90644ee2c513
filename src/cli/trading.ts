import { InvalidArgumentError, Option, type Command } from 'commander';
import type { z } from 'zod';
import { loadSettings } from '../config/config';
import {
  cancelAllRequestBody,
  OTHER_TERMS,
  tradingRuleChangeBody,
  type ChangedTradingRule,
  type TradingRule,
} from '../contracts/trading';
import type { Once } from '../db/once';
import { changeTradingRule, listTradingRules } from '../db/trading/trading-rules';
import { ORDER_LIMITS, TRADING_STATES, type OrderLimit } from '../domain/trading-rules';
import { readQuotes } from '../services/shared/gate-board';
import { addMassCancelCommands, cancelAll } from './cancels';
import { dryRunOption } from './dry-runs';
import { jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption, markLifted } from './retries';
import {
  accountOption,
  allowCloseOutOption,
  databaseUrlOption,
  flagOf,
  gateUrlOption,
  operatorOption,
  printNotes,
  withPool,
} from './shared';
import { expandAmount, withoutPercentSign } from './typed-values';
import { registerExplain } from './trading-explain';

type Options = Readonly<Record<string, string | boolean | readonly string[] | undefined>>;

interface CancelAllOptions {
  readonly by: string;
  readonly databaseUrl?: string;
  readonly json?: true;
  readonly [option: string]: string | true | undefined;
}

interface SetOptions {
  readonly by: string;
  readonly databaseUrl: string;
  readonly gateUrl: string;
  readonly json?: true;
  readonly [option: string]: string | true | undefined;
}

const LIMIT_TEXTS: Readonly<Record<OrderLimit, string>> = {
  maxOrderQuantity: 'quantity of one order, e.g. 500, 10k or 1.5m',
  maxOrderValue: 'notional of one order',
  maxPriceDistance: 'price collar, in percent of the quote',
  maxPriceDifference: 'price collar, as a price difference',
  maxOpenQuantity: 'unfilled quantity in one symbol',
  maxPosition: 'position in one symbol, if all open orders were filled',
  maxOpenOrders: 'number of open orders',
};

/** `tekil trading show|set|explain|cancel-all|list-cancel-all|withdraw-cancel-all` */
export function registerTrading(program: Command): void {
  const group = program.command('trading');
  group
    .command('show')
    .description('show all rules; the strictest one that matches an order applies')
    .addOption(databaseUrlOption())
    .addOption(tableOption())
    .addOption(jsonOption())
    .action(({ databaseUrl, json, table }: ReadOptions) =>
      withPool('trading', databaseUrl, async (pool) => {
        await printList({ json, table }, await listTradingRules(pool), describeRule, cellsOfRule);
      }),
    );
  const set = group
    .command('set')
    .description('change a rule for everything, an account or a symbol; it applies to the next order')
    .addOption(accountOption('only this account'))
    .option('--symbol <symbol>', 'only this symbol')
    .addOption(new Option('--state <state>', 'which new orders are accepted').choices(TRADING_STATES))
    .requiredOption('--reason <text>', 'why; clients see it if trading is halted')
    .option('--note <text>', 'an internal note, which no client sees')
    .addOption(operatorOption())
    .option(
      '--venues <names>',
      'where new orders go, the preferred venue first, e.g. main,b; "none" removes the list',
    )
    .option('--plan <plan>', 'copy the terms of this plan into the account, and follow it; "none" leaves it')
    .option(
      '--margin-rate <rate>',
      'replaces the margin rate of instruments, e.g. 0.05 or 5%; "none" removes it',
    )
    .option('--exception', 'override the rules for more accounts or symbols, even if it is less strict')
    .addOption(databaseUrlOption())
    .addOption(gateUrlOption())
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(setRule));
  addTermOptions(set);
  registerExplain(group);
  group
    .command('cancel-all')
    .description('cancel the orders that are open now. Halt trading first; exits with 1 if orders stay open')
    .addOption(accountOption('only this account'))
    .option('--symbol <symbol>', 'only this symbol')
    .option('--venue <name>', 'only this venue')
    .option('--keep-reducing', 'leave out orders that can only reduce a position')
    .option('--until-resumed', 'changes nothing: later orders are always left out')
    .requiredOption('--reason <text>', 'why; the audit log shows it')
    .addOption(operatorOption())
    .addOption(databaseUrlOption().makeOptionMandatory(false))
    .addOption(jsonOption())
    .addOption(keyOption())
    .action(keyed(cancelAllInScope));
  addMassCancelCommands(group);
  addLimitOptions(set);
  group.showHelpAfterError(
    '(to halt trading: tekil trading set --state HALTED --reason TEXT; --help lists the commands)',
  );
}

export function addLimitOptions(set: Command): void {
  for (const limit of ORDER_LIMITS)
    set.option(`${flagOf(limit)} <number>`, `${LIMIT_TEXTS[limit]}; "none" removes it`, (text) =>
      expandAmount(limit === 'maxPriceDistance' ? withoutPercentSign(text) : text),
    );
  set.option(
    '--value-currency <currency>',
    'the currency of --max-order-value; "none" is that of each symbol',
  );
}

/** The terms that an account and a plan can have. */
export function addTermOptions(set: Command): Command {
  return set
    .option(
      '--funds <check>',
      '"cash": the account must be able to pay for its orders; "none" removes the check',
    )
    .option(
      '--stop-withdrawals <when>',
      '"always" refuses withdrawals and outgoing transfers; "none" allows them again',
    )
    .option(
      '--reserve-percent <number>',
      'what the cash check adds to the price for fees and slippage',
      withoutPercentSign,
    )
    .option('--margin <currency>', 'make it a margin account in this currency; "none" ends that')
    .addOption(
      new Option(
        '--close-out <switch>',
        'close positions while the equity is below the maintenance margin. New margin turns it on',
      ).choices(['on', 'off']),
    )
    .option(
      '--margin-price <price>',
      '"higher": margins use the higher of the present and the average price; "none": the present one',
    )
    .option('--min-margin-rate <rate>', 'a floor that no other rate undercuts, e.g. 20%; "none" removes it')
    .option(
      '--margin-check <check>',
      '"strict": orders and withdrawals need the initial margin at the worse of bid and ask; "none": at the mid',
    )
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption());
}

async function setRule(
  { databaseUrl, gateUrl, json, by, ...options }: SetOptions,
  once: Once,
): Promise<void> {
  const change = parseRuleOptions(tradingRuleChangeBody, options);
  const findQuotedSymbols = async (filter: string): Promise<string[]> =>
    (await readQuotes({ QUOTE_GATE_URL: gateUrl }, filter)).symbols.map(({ symbol }) => symbol);
  await withPool('trading', databaseUrl, async (pool) => {
    const { notes, ...changed } = await changeTradingRule(pool, change, by, findQuotedSymbols, once);
    printOne({ json }, changed, (rule) => [
      markLifted(describeRule(rule), notes),
      ...rule.otherRules.map(describeOther),
    ]);
    printNotes(notes);
  });
}

function cancelAllInScope(
  { databaseUrl, by, json, ...options }: CancelAllOptions,
  once: Once,
): Promise<void> {
  const { reason, ...scope } = parseRuleOptions(cancelAllRequestBody, options);
  return withPool('trading', databaseUrl ?? loadSettings('DATABASE_URL').DATABASE_URL, (pool) =>
    cancelAll(pool, scope, { by, reason, json }, once),
  );
}

const REMOVABLE: readonly string[] = [
  ...ORDER_LIMITS,
  'valueCurrency',
  'convert',
  'negativeBalance',
  ...OTHER_TERMS,
];

/** The options have the names of the API's members, except for the account, so the API's schema checks them. */
export function parseRuleOptions<T>(
  schema: z.ZodType<T>,
  { account, ...options }: Options,
  nameOf = flagOf,
): T {
  const members = Object.entries({ ...options, ...(account === undefined ? {} : { accountId: account }) });
  const values = members.map(([name, text]) => {
    if (text === 'none' && REMOVABLE.includes(name)) return [name, null];
    if (name === 'closeOut') return [name, text === 'on'];
    if (name === 'venues') return [name, String(text).split(',')];
    return [name, name === 'maxOpenOrders' ? Number(text) : text];
  });
  const parsed = schema.safeParse(Object.fromEntries(values));
  if (parsed.success) return parsed.data;
  const messages = parsed.error.issues.map(({ path, message }) => `${nameOf(String(path[0]))} ${message}`);
  throw new InvalidArgumentError(messages.join('; '));
}

function describeRule(rule: TradingRule): string {
  const { account, symbol, state, terms, reason, changedBy, changedAt, internalNote } = cellsOfRule(rule);
  const note = internalNote === undefined ? [] : [`internal note: ${internalNote}`];
  return [`${account}, ${symbol}:`, state, ...terms, `(${reason}; ${changedBy}, ${changedAt})`, ...note].join(
    '  ',
  );
}

function cellsOfRule({ accountId, symbol, state, ...rule }: TradingRule) {
  const mark = (name: string): string => (rule.exceptions.includes(name) ? ' (exception)' : '');
  const limits = ORDER_LIMITS.flatMap((limit) => {
    if (rule[limit] == null && mark(limit) === '') return [];
    const currency = limit === 'maxOrderValue' && rule.valueCurrency !== null ? ` ${rule.valueCurrency}` : '';
    return [`${limit} ${rule[limit] ?? 'none'}${currency}${mark(limit)}`];
  });
  const own = rule.ownTerms === undefined ? [] : [`own terms: ${rule.ownTerms.join(', ')}`];
  const why = state === 'ACTIVE' || rule.stateReason === rule.reason ? '' : `: ${rule.stateReason}`;
  return {
    account: accountId ?? 'all accounts',
    symbol: symbol ?? 'all symbols',
    state: `${state}${why}${mark('state')}`,
    terms: [...limits, ...describeTerms(rule, OTHER_TERMS), ...own],
    reason: rule.reason,
    changedBy: rule.changedBy,
    changedAt: rule.changedAt,
    internalNote: rule.note,
  };
}

export function describeTerms(
  terms: Partial<Pick<TradingRule, (typeof OTHER_TERMS)[number]>>,
  names: readonly (typeof OTHER_TERMS)[number][],
): string[] {
  return names.flatMap((name) =>
    terms[name] === undefined ? [] : [`${name} ${terms[name] === true ? 'on' : String(terms[name])}`],
  );
}

function describeOther({
  accountId,
  symbol,
  name,
  value,
  reason,
}: ChangedTradingRule['otherRules'][number]): string {
  const scope = [accountId ?? 'all accounts', symbol ?? 'all symbols'].join(', ');
  return `  still counts: ${name} ${value ?? 'none'} for ${scope} (${reason})`;
}
