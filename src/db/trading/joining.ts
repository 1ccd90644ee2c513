import type { TradingRule, TradingRuleChange } from '../../contracts/trading';
import { FOLLOWED_TERMS, termsIn } from '../../domain/plans';
import { namesOf } from '../../domain/names-of';
import { isOpen } from '../order-status';
import { allRows, type Queryable } from '../pool';
import type { Database } from '../transaction';
import { draftOf, judgeAccounts } from '../valuation/change-checks';
import { noteRule } from '../valuation/change-notes';
import { noteTerms } from './rule-checks';

const MAX_NAMED = 10;
const PAGE_SIZE = 1_000;

/**
 * The guards and notes of every way onto a plan. Call it before the change is stored, and without the lock of the rules.
 * @param change has the plan's terms. It has no `accountId` if it is for many accounts, which have no terms to lose
 * @param current the rule of the one account
 * @throws {FieldRefusedError}
 */
export async function judgeJoining(
  database: Database,
  accounts: readonly string[],
  change: TradingRuleChange,
  current?: TradingRule,
): Promise<string[]> {
  if (accounts.length === 0) return [];
  const isChecked = (change.margin ?? change.funds) != null;
  const traders = isChecked ? await listTraders(database, accounts, change) : [];
  const valued =
    change.margin == null
      ? []
      : traders.filter((each) => each.hasPositions || each.hasOrders || each.hasOtherCurrency);
  const changes = new Map(valued.map(({ accountId }) => [accountId, change]));
  return [
    ...(await noteTerms(database, change)),
    ...(await judgeAccounts(database, changes, undefined, change)),
    ...(change.accountId === undefined ? [] : await noteRule(database, change, draftOf(current, change))),
    ...noteReplaced(change, current),
    ...(change.plan === current?.plan ? [] : noteUnchecked(change, traders)),
  ];
}

interface Trader {
  readonly accountId: string;
  readonly hasOrders: boolean;
  readonly hasPositions: boolean;
  /** True if it has a balance outside the plan's margin currency. */
  readonly hasOtherCurrency: boolean;
  /** True if it holds a symbol that the cash check can't trade. */
  readonly hasUnpaid: boolean;
}

async function listTraders(
  queryable: Queryable,
  accounts: readonly string[],
  { margin }: TradingRuleChange,
): Promise<Trader[]> {
  const traders: Trader[] = [];
  for (let start = 0; start < accounts.length; start += PAGE_SIZE) {
    const page = await allRows<Trader>(queryable, {
      text: `
        select account as "accountId", held.symbols > 0 as "hasPositions", held.symbols > held.paid as "hasUnpaid",
               exists (select from orders where account_id = account and ${isOpen('orders')} offset 0) as "hasOrders",
               exists (select from balances where account_id = account and balance <> 0 and currency <> $2::text offset 0)
                 as "hasOtherCurrency"
        from unnest($1::text[]) account, lateral (
          select count(*) as symbols, count(*) filter (where t.settlement in ('full', 'spot')) as paid
          from positions p left join instrument_terms t using (symbol)
          where p.account_id = account and p.quantity <> 0) held`,
      values: [accounts.slice(start, start + PAGE_SIZE), margin],
    });
    traders.push(...page);
  }
  return traders;
}

function noteReplaced(change: TradingRuleChange, current: TradingRule | undefined): string[] {
  const [before, after] = [termsIn(current), termsIn(change)];
  const replaced = FOLLOWED_TERMS.filter(
    (name) => current?.ownTerms?.includes(name) === true && before[name] !== after[name],
  );
  return replaced.length === 0 ? [] : [`this replaces the own ${replaced.join(', ')} of ${change.accountId}`];
}

/** Names what the plan might not have allowed. */
function noteUnchecked({ plan, funds }: TradingRuleChange, traders: readonly Trader[]): string[] {
  const named = (fact: 'hasOrders' | 'hasUnpaid'): string =>
    namesOf(
      traders.filter((trader) => trader[fact]).map(({ accountId }) => accountId),
      MAX_NAMED,
    );
  const [ordering, holding] = [named('hasOrders'), named('hasUnpaid')];
  const notes: string[] = [];
  if (ordering !== '')
    notes.push(
      `the open orders of ${ordering} were not checked against the plan ${plan}, and can still fill. "tekil trading cancel-all --account ACCOUNT --keep-reducing --reason TEXT" cancels them`,
    );
  if (funds != null && holding !== '')
    notes.push(
      `the cash check doesn't cover some positions of ${holding}. These can only be reduced, and stop withdrawals until they are closed`,
    );
  return notes;
}
