import {
  concernsMargin,
  MARGIN_MEMBERS,
  OTHER_TERMS,
  type ChangedTradingRule,
  type TradingRule,
  type TradingRuleChange,
} from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { termsIn } from '../../domain/plans';
import { findRivals, type RuleMember } from '../../domain/rule-precedence';
import { ORDER_LIMITS, TRADING_STATES } from '../../domain/trading-rules';
import { recordAction, subjectOfScope } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { noteOtherSpellings, type FindQuotedSymbols, type Names, type Noted } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { Once } from '../once';
import { draftOf, judgeRule } from '../valuation/change-checks';
import { noteHalt, noteRule } from '../valuation/change-notes';
import { noteMassCancels } from '../orders/mass-cancels';
import { storeMembership, withPlanTerms } from '../money/plan-terms';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { checkRuleChange, restricts } from './rule-checks';

/** How many other rules the answer to a change lists. */
const MAX_OTHER_RULES = 100;

export const RULE_COLUMNS = `
  nullif(account_id, '') as "accountId", nullif(symbol, '') as "symbol", state as "state", state_reason as "stateReason",
  trim_scale(max_order_quantity)::text as "maxOrderQuantity", trim_scale(max_order_value)::text as "maxOrderValue",
  value_currency as "valueCurrency", trim_scale(max_price_distance)::text as "maxPriceDistance",
  trim_scale(max_price_difference)::text as "maxPriceDifference",
  trim_scale(max_open_quantity)::text as "maxOpenQuantity", trim_scale(max_position)::text as "maxPosition",
  max_open_orders as "maxOpenOrders", venues as "venues", exceptions as "exceptions",
  funds as "funds", trim_scale(reserve_percent)::text as "reservePercent", stop_withdrawals as "stopWithdrawals",
  margin_currency as "margin", close_out as "closeOut", margin_price as "marginPrice", trim_scale(margin_rate)::text as "marginRate",
  margin_check as "marginCheck", trim_scale(min_margin_rate)::text as "minMarginRate", plan as "plan",
  reason as "reason", note as "note", changed_by as "changedBy", ${rfc3339('changed_at')} as "changedAt"`;

const OPTIONAL_MEMBERS = [...OTHER_TERMS, 'note'] as const;

type OptionalMember = (typeof OPTIONAL_MEMBERS)[number];

type RuleRow = Omit<TradingRule, OptionalMember> & {
  readonly [Name in OptionalMember]: TradingRule[Name] | null;
};

function ruleOf(row: RuleRow): TradingRule {
  const isOptional = (name: string): boolean => OPTIONAL_MEMBERS.some((each) => each === name);
  const members = Object.entries(row);
  return Object.fromEntries([
    ...members.filter(([name]) => !isOptional(name)),
    ...members.filter(([name, value]) => isOptional(name) && value !== null),
  ]) as TradingRule;
}

/** The condition of the index `trading_rules_states`. */
const DECIDES_STATE = `(state <> 'ACTIVE' or 'state' = any (exceptions) or account_id = '' and symbol = '')`;

/** See `tradingRuleQuery`. */
interface RuleFilter {
  readonly accountIds?: readonly string[] | undefined;
  readonly symbol?: string | undefined;
  readonly only?: 'own' | 'states' | 'exceptions' | undefined;
  /** The account and the symbol of the previous rule. */
  readonly after?: readonly string[] | undefined;
  readonly limit?: number | undefined;
}

/** Lists rules, by default all. The more general ones come first. */
export async function listTradingRules(
  queryable: Queryable,
  { accountIds, symbol, only, after = [], limit }: RuleFilter = {},
): Promise<TradingRule[]> {
  const matching = (names?: readonly string[]) => (only === 'own' ? (names ?? ['']) : names?.concat(''));
  const rows = await allRows<RuleRow>(queryable, {
    text: `
      select ${RULE_COLUMNS} from trading_rules r
      where ($1::text[] is null or account_id = any ($1::text[])) and ($2::text[] is null or symbol = any ($2::text[]))
        and (not $3::boolean or ${DECIDES_STATE}) and (not $7::boolean or 'state' = any (exceptions))
        and ($4::text is null or (account_id, symbol) > ($4::text, $5::text))
      order by r.account_id, r.symbol limit $6::integer`,
    values: [
      matching(accountIds),
      matching(symbol === undefined ? undefined : [symbol]),
      only === 'states' || only === 'exceptions',
      after[0],
      after[1],
      limit,
      only === 'exceptions',
    ],
  });
  return rows.map(ruleOf);
}

/** Finds the rule with exactly this scope. */
export async function findRule(
  queryable: Queryable,
  { accountId = '', symbol }: Names,
): Promise<TradingRule | undefined> {
  return (await listTradingRules(queryable, { accountIds: [accountId], symbol, only: 'own' }))[0];
}

export async function findLastRuleChange(queryable: Queryable): Promise<string | undefined> {
  const text = `select ${rfc3339('changed_at')} as "at" from trading_rules order by changed_at desc limit 1`;
  return (await firstRow<{ at: string }>(queryable, { text }))?.at;
}

/** Finds who has restricted all trading. The rule itself only names who has changed it last, which may have been a limit. */
export async function findRestriction(
  queryable: Queryable,
  rules: readonly TradingRule[],
): Promise<{ readonly by: string; readonly at: string } | undefined> {
  const general = rules.find(({ accountId, symbol }) => accountId === null && symbol === null);
  if (general === undefined || general.state === 'ACTIVE') return undefined;
  return firstRow(queryable, {
    text: `
      select done_by as "by", ${rfc3339('done_at')} as "at" from audit_log
      where subject = $1::text and action = 'change trading rule' and input ? 'state' order by number desc limit 1`,
    values: [`${subjectOfScope({})} ${general.state}`],
  });
}

/**
 * Changes a rule, or creates it. Waits until all orders that were checked against the old rules are stored; later orders
 * are checked against the new ones.
 * @throws {FieldRefusedError}
 */
export async function changeTradingRule(
  pool: Pool,
  request: TradingRuleChange,
  changedBy: string,
  findQuoted?: FindQuotedSymbols,
  once = new Once(),
): Promise<ChangedTradingRule> {
  // Whatever takes time happens before or after the lock that holds up orders.
  const { rule, change, notes } = await once.runSteps(pool, {
    isUrgent: request.state === 'HALTED',
    prepare: () => judgeRequest(pool, request, findQuoted),
    change: async (connection, judged) => ({
      ...judged,
      rule: await applyWithPlan(connection, request, changedBy),
    }),
  });
  if (restricts(change)) notes.push(...(await noteOtherSpellings(pool, change)));
  if (change.reservePercent != null && rule.funds === undefined)
    notes.push('the reserve has no effect until funds is "cash"');
  if (change.state !== undefined && once.replayed === undefined)
    notes.push(...(await (change.state === 'HALTED' ? noteHalt : noteMassCancels)(pool, change)));
  const otherRules: ChangedTradingRule['otherRules'] = [];
  for (const member of membersOf(change)) otherRules.push(...(await listRivals(pool, rule, member)));
  return { ...rule, otherRules: otherRules.slice(0, MAX_OTHER_RULES), notes };
}

async function judgeRequest(
  pool: Pool,
  request: TradingRuleChange,
  findQuoted?: FindQuotedSymbols,
): Promise<Noted<{ readonly change: TradingRuleChange }>> {
  if (request.plan !== undefined) await requireCheckedBooks(pool);
  const change = await withPlanTerms(pool, request, () => findRule(pool, request));
  const notes = await checkRuleChange(pool, change, findQuoted);
  if (concernsMargin(change)) {
    const draft = draftOf(await findRule(pool, change), wholeOf(change));
    notes.push(...(await judgeRule(pool, change, draft)), ...(await noteRule(pool, change, draft)));
  }
  return { change, notes };
}

function wholeOf(change: TradingRuleChange): TradingRuleChange {
  return change.margin === null
    ? { ...change, closeOut: false, marginPrice: null, marginCheck: null }
    : change;
}

/** Like `applyRuleChange`, with the terms that the plan and the account have once the rules are locked. @throws {FieldRefusedError} */
export function applyWithPlan(
  database: Database,
  request: TradingRuleChange,
  changedBy: string,
): Promise<TradingRule> {
  return atomically(database, async (connection) => {
    await connection.query(`select ${exclusive(LOCKS.rules)}`);
    const change = await withPlanTerms(connection, request, () => findRule(connection, request));
    return applyRuleChange(connection, wholeOf(change), changedBy);
  });
}

function membersOf(change: TradingRuleChange): RuleMember[] {
  return (['state', ...ORDER_LIMITS] as const).filter((name) => name in change);
}

/** Changes a rule without any check. A restored database may have forgotten its names. */
export function applyRuleChange(
  database: Database,
  change: TradingRuleChange,
  changedBy: string,
): Promise<TradingRule> {
  return atomically(database, async (connection) => {
    await connection.query(`select ${exclusive(LOCKS.rules)}`);
    const { current, changed } = await storeRule(connection, change, membersOf(change), changedBy);
    const joined = await storeMembership(connection, change, changed);
    // The copies become its own terms, which a recovery has to know.
    const kept = change.plan === null && current?.plan !== undefined ? termsIn(changed) : {};
    const { reason, ...input } = { ...kept, ...change, ...joined };
    await recordAction(connection, {
      action: 'change trading rule',
      subject: `${subjectOfScope(change)} ${changed.state}`,
      by: changedBy,
      reason,
      before: current === undefined ? undefined : termsOfRule(current),
      after: termsOfRule(changed),
      input,
    });
    // Versions up to 0.3.0 show and publish halts from this table.
    await connection.query(
      `insert into trading_rule_changes (account_id, symbol, rule, reason, changed_by) values ($1, $2, $3, $4, $5)`,
      [change.accountId ?? '', change.symbol ?? '', JSON.stringify(changed), change.reason, changedBy],
    );
    return changed;
  });
}

export function termsOfRule({ reason, changedBy, changedAt, ...terms }: TradingRule): object {
  return terms;
}

async function storeRule(
  connection: PoolClient,
  { accountId = '', symbol = '', exception = false, reason, ...changes }: TradingRuleChange,
  members: readonly RuleMember[],
  changedBy: string,
): Promise<{ readonly current: TradingRule | undefined; readonly changed: TradingRule }> {
  const current = await findRule(connection, { accountId, symbol });
  const ofNewState = changes.state === undefined ? {} : { stateReason: reason, note: null };
  const rule = { state: 'ACTIVE', ...current, ...ofNewState, ...changes };
  const otherExceptions = (current?.exceptions ?? []).filter(
    (name) => !members.some((each) => each === name),
  );
  const changed = await firstRow<RuleRow>(connection, {
    text: `
      insert into trading_rules
        (account_id, symbol, state, state_reason, max_order_quantity, max_order_value, value_currency, max_price_distance,
         max_price_difference, max_open_quantity, max_position, max_open_orders, exceptions, reason, changed_by, venues,
         funds, reserve_percent, note, stop_withdrawals, margin_currency, close_out, margin_price, margin_rate, margin_check,
         min_margin_rate, plan, changed_at)
      values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, nullif($22, false),
              $23, $24, $25, $26, $27, clock_timestamp())
      on conflict on constraint trading_rules_pkey do update
      set state = excluded.state, state_reason = excluded.state_reason,
          max_order_quantity = excluded.max_order_quantity, max_order_value = excluded.max_order_value,
          value_currency = excluded.value_currency, max_price_distance = excluded.max_price_distance,
          max_price_difference = excluded.max_price_difference, max_open_quantity = excluded.max_open_quantity,
          max_position = excluded.max_position, max_open_orders = excluded.max_open_orders,
          exceptions = excluded.exceptions, reason = excluded.reason, changed_by = excluded.changed_by,
          venues = excluded.venues, funds = excluded.funds, reserve_percent = excluded.reserve_percent,
          note = excluded.note, stop_withdrawals = excluded.stop_withdrawals, margin_currency = excluded.margin_currency,
          close_out = excluded.close_out, margin_price = excluded.margin_price, margin_rate = excluded.margin_rate,
          margin_check = excluded.margin_check, min_margin_rate = excluded.min_margin_rate, plan = excluded.plan,
          changed_at = excluded.changed_at
      returning ${RULE_COLUMNS}`,
    values: [
      accountId,
      symbol,
      rule.state,
      rule.stateReason,
      rule.maxOrderQuantity,
      rule.maxOrderValue,
      rule.valueCurrency,
      rule.maxPriceDistance,
      rule.maxPriceDifference,
      rule.maxOpenQuantity,
      rule.maxPosition,
      rule.maxOpenOrders,
      exception ? [...otherExceptions, ...members] : otherExceptions,
      reason,
      changedBy,
      rule.venues,
      rule.funds,
      rule.reservePercent,
      rule.note,
      rule.stopWithdrawals,
      ...MARGIN_MEMBERS.map((name) => rule[name]),
    ],
  });
  assert(changed !== undefined, 'the statement always returns one row');
  return { current, changed: ruleOf(changed) };
}

/**
 * Lists what counts instead of a member, for all or some of the rule's orders. It reads only exceptions and stricter rules. For a rule
 * without an account, at least every second of those is a rival, because only the next one can override it.
 */
async function listRivals(
  queryable: Queryable,
  changed: TradingRule,
  name: RuleMember,
): Promise<ChangedTradingRule['otherRules']> {
  const { accountId, symbol, state, valueCurrency } = changed;
  const column = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  const [mayCount, ...own] =
    name === 'state'
      ? [
          `${DECIDES_STATE} and ($3::text = any (exceptions) or state = any ($5::text[]))`,
          TRADING_STATES.slice(TRADING_STATES.indexOf(state) + 1),
        ]
      : [
          `(exceptions <> '{}' and $3::text = any (exceptions) or ${column} is not null and (
             (${column} < $5::numeric) is not false or $3::text = 'maxOrderValue' and value_currency is distinct from $6::text))`,
          changed[name],
          valueCurrency,
        ];
  const rows = await allRows<RuleRow>(queryable, {
    text: `
      select ${RULE_COLUMNS} from trading_rules r
      where ($1::text = '' or account_id in ('', $1::text)) and ($2::text = '' or symbol in ('', $2::text))
        and (account_id, symbol) <> ($1::text, $2::text) and ${mayCount}
      order by r.account_id, r.symbol limit $4::integer`,
    values: [accountId ?? '', symbol ?? '', name, accountId === null ? 2 * MAX_OTHER_RULES : null, ...own],
  });
  return findRivals(changed, name, [changed, ...rows.map(ruleOf)]).map((rule) => ({
    accountId: rule.accountId,
    symbol: rule.symbol,
    name,
    value: rule[name] === null ? null : String(rule[name]),
    reason: (name === 'state' ? rule.stateReason : null) ?? rule.reason,
  }));
}
