import type { Command } from 'commander';
import { defaultPlanRequestBody, planChangeBody, type Plan } from '../contracts/plans';
import { FieldRefusedError } from '../db/known-names';
import type { Once } from '../db/once';
import { noteAllWithoutTerms, setDefaultPlan } from '../db/plans/default-plan';
import { listPlans, setPlan } from '../db/plans/plans';
import { nounFor } from '../domain/noun-for';
import { limitsIn } from '../domain/plan-limits';
import { TERM_NAMES } from '../domain/plans';
import { describePrices, wholeNumber } from './commission';
import { dryRunOption } from './dry-runs';
import { jsonOption, printList, printOne, tableOption, type ReadOptions } from './output';
import { keyed, keyOption } from './retries';
import {
  allowCloseOutOption,
  databaseUrlOption,
  flagOf,
  operatorOption,
  printNotes,
  reasonOption,
  withPool,
  type ActionOptions,
} from './shared';
import { addLimitOptions, addTermOptions, describeTerms, parseRuleOptions } from './trading';
import { withoutPercentSign } from './typed-values';

/** `tekil plan set|default|list` */
export function registerPlan(program: Command): void {
  const group = program.command('plan');
  const addChange = (name: string, description: string): Command =>
    group
      .command(name)
      .description(description)
      .argument('<plan>', 'its name, e.g. retail')
      .addOption(reasonOption())
      .addOption(operatorOption())
      .addOption(jsonOption())
      .addOption(databaseUrlOption());
  const setCommand = addTermOptions(
    addChange('set', 'create a plan with --margin or --funds, or change it and its accounts'),
  )
    .option('--symbol <symbols>', '--min-margin-rate and limits only for these symbols, e.g. EURUSD,USDJPY')
    .option(
      '--negative-balance <action>',
      '"write-off": write off debts from trading once an account is flat; "none" ends that',
    )
    .option(
      '--convert <percent>',
      'convert other balances each night, for this fee; "none" ends that',
      withoutPercentSign,
    )
    .option(
      '--decimals <number>',
      'decimal places of a conversion. Default: those of the currency',
      wholeNumber,
    )
    .addOption(keyOption())
    .action(keyed(set));
  addLimitOptions(setCommand);
  addChange('default', 'choose the plan of new accounts; "unchecked" gives them unlimited credit')
    .option('--existing <plan>', 'the plan for the accounts that have no terms yet')
    .addOption(allowCloseOutOption())
    .addOption(dryRunOption())
    .addOption(keyOption())
    .action(keyed(setDefault));
  group
    .command('list')
    .description('list the plans, and count their accounts')
    .addOption(tableOption())
    .addOption(jsonOption())
    .addOption(databaseUrlOption())
    .action(list);
}

/** These commands take the plan as an argument. */
const nameOf = (member: string): string => (member === 'plan' ? '<plan>' : flagOf(member));

function namePlan(error: unknown): never {
  if (!(error instanceof FieldRefusedError)) throw error;
  throw new Error(`nothing was changed: ${nameOf(error.field)} ${error.message}`, { cause: error });
}

function set(
  plan: string,
  { databaseUrl, json, by, symbol, ...options }: ActionOptions & { readonly symbol?: string },
  once: Once,
): Promise<void> {
  const symbols = symbol === undefined ? {} : { symbols: symbol.split(',').map((each) => each.trim()) };
  const change = parseRuleOptions(planChangeBody, { ...options, ...symbols, plan }, nameOf);
  return withPool('plan', databaseUrl, async (pool) => {
    const { notes, ...changed } = await setPlan(pool, change, by, once).catch(namePlan);
    printOne({ json }, changed, describePlan);
    printNotes(notes);
  });
}

function setDefault(
  plan: string,
  { databaseUrl, json, by, ...options }: ActionOptions,
  once: Once,
): Promise<void> {
  const request = parseRuleOptions(defaultPlanRequestBody, { ...options, plan }, nameOf);
  return withPool('plan', databaseUrl, async (pool) => {
    const { notes, ...result } = await setDefaultPlan(pool, request, by, once).catch(namePlan);
    printOne({ json }, result, ({ joined }) => [
      ...(joined === 0 ? [] : [`${joined} ${nounFor(joined, 'account')} joined ${request.existing}`]),
      `the default plan is ${plan}`,
    ]);
    printNotes(notes);
  });
}

function list({ databaseUrl, ...output }: ReadOptions): Promise<void> {
  return withPool('plan', databaseUrl, async (pool) => {
    await printList(output, await listPlans(pool), describePlan, cellsOfPlan);
    printNotes(await noteAllWithoutTerms(pool));
  });
}

function describePlan(described: Plan): string {
  const { plan, accounts, terms, bySymbol } = cellsOfPlan(described);
  return [[`${plan}:`, `${accounts} ${nounFor(accounts, 'account')}`, ...terms].join('  '), ...bySymbol].join(
    '\n  ',
  );
}

function cellsOfPlan({ plan, accounts, minMarginRates, commissions, convert, limits = [], ...others }: Plan) {
  const floors = [...new Set(minMarginRates.map(({ minMarginRate }) => minMarginRate))].map((rate) => {
    const rows = minMarginRates.filter(({ minMarginRate }) => minMarginRate === rate);
    return `minMarginRate ${rate} for ${rows.map(({ symbol }) => symbol ?? 'all symbols').join(', ')}`;
  });
  return {
    plan: others.isDefault ? `${plan} (default)` : plan,
    accounts,
    terms: [
      ...describeTerms(others, TERM_NAMES),
      ...(convert === undefined ? [] : [`convert ${convert} % with ${others.decimals} decimals`]),
      ...(others.negativeBalance === undefined ? [] : [`negativeBalance ${others.negativeBalance}`]),
      ...(others.isCopying ? ['(still being copied)'] : []),
    ],
    bySymbol: [
      ...floors,
      ...limits.map(
        (each) =>
          `limits for ${each.symbol ?? 'all symbols'}: ${Object.entries(limitsIn(each))
            .map((pair) => pair.join(' '))
            .join(', ')}`,
      ),
      ...commissions.map((each) => `commission for ${each.symbol ?? 'all symbols'}: ${describePrices(each)}`),
    ],
  };
}
