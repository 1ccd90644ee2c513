import {
  concernsMargin,
  MARGIN_MEMBERS,
  OTHER_TERMS,
  type ChangedTradingRule,
  type TradingRule,
  type TradingRuleChange,
} from '../../contracts/trading';
import { assert } from '../../domain/assert';
import { findRivals, type RuleMember } from '../../domain/rule-precedence';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { recordAction, subjectOfScope } from '../audit-log';
import type { FindQuotedSymbols } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { noteUnknownLevels, withoutCloseOuts } from '../margin/change-checks';
import { noteMassCancels } from '../orders/mass-cancels';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, inTransaction, type Database } from '../transaction';
import { checkRuleChange } from './rule-checks';

/** How many other rules the answer to a change lists. */
const MAX_OTHER_RULES = 100;

const COLUMNS = `
  nullif(account_id, '') as "accountId", nullif(symbol, '') as "symbol", state as "state", state_reason as "stateReason",
  trim_scale(max_order_quantity)::text as "maxOrderQuantity", trim_scale(max_order_value)::text as "maxOrderValue",
  value_currency as "valueCurrency", trim_scale(max_price_distance)::text as "maxPriceDistance",
  trim_scale(max_price_difference)::text as "maxPriceDifference",
  trim_scale(max_open_quantity)::text as "maxOpenQuantity", trim_scale(max_position)::text as "maxPosition",
  max_open_orders as "maxOpenOrders", venues as "venues", exceptions as "exceptions",
  funds as "funds", trim_scale(reserve_percent)::text as "reservePercent", stop_withdrawals as "stopWithdrawals",
  margin_currency as "margin", close_out as "closeOut", margin_price as "marginPrice", trim_scale(margin_rate)::text as "marginRate",
  margin_check as "marginCheck", trim_scale(min_margin_rate)::text as "minMarginRate",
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

/** Lists all rules; the one for everything comes first. */
export async function listTradingRules(queryable: Queryable): Promise<TradingRule[]> {
  const rows = await allRows<RuleRow>(queryable, {
    text: `select ${COLUMNS} from trading_rules r order by r.account_id, r.symbol`,
  });
  return rows.map(ruleOf);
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
  change: TradingRuleChange,
  changedBy: string,
  findQuoted?: FindQuotedSymbols,
): Promise<ChangedTradingRule> {
  // The quote gate is asked before the lock that holds up orders.
  const notes = await checkRuleChange(pool, change, findQuoted);
  const rule = await (concernsMargin(change) ? applyMarginChange : applyRuleChange)(pool, change, changedBy);
  if (concernsMargin(change)) notes.push(...(await noteUnknownLevels(pool, change)));
  if (change.reservePercent != null && rule.funds === undefined)
    notes.push('the reserve has no effect until funds is "cash"');
  if (change.state !== undefined && change.state !== 'HALTED')
    notes.push(...(await noteMassCancels(pool, change)));
  return { ...rule, notes };
}

function applyMarginChange(
  pool: Pool,
  change: TradingRuleChange,
  changedBy: string,
): ReturnType<typeof applyRuleChange> {
  const whole = change.margin === null ? { ...change, closeOut: false, marginPrice: null, marginCheck: null } : change;
  return inTransaction(pool, (connection) =>
    withoutCloseOuts(connection, change, () => applyRuleChange(connection, whole, changedBy)),
  );
}

/** Changes a rule without any check. A restored database may have forgotten its names. */
export function applyRuleChange(
  database: Database,
  change: TradingRuleChange,
  changedBy: string,
): Promise<Omit<ChangedTradingRule, 'notes'>> {
  const members = (['state', ...ORDER_LIMITS] as const).filter((name) => name in change);
  return atomically(database, async (connection) => {
    await connection.query(`select ${exclusive(LOCKS.rules)}`);
    const { current, changed } = await storeRule(connection, change, members, changedBy);
    const { reason, ...input } = change;
    await recordAction(connection, {
      action: 'change trading rule',
      subject: `${subjectOfScope(change)} ${changed.state}`,
      by: changedBy,
      reason,
      before: current === undefined ? undefined : termsOf(current),
      after: termsOf(changed),
      input,
    });
    // Versions up to 0.3.0 show and publish halts from this table.
    await connection.query(
      `insert into trading_rule_changes (account_id, symbol, rule, reason, changed_by) values ($1, $2, $3, $4, $5)`,
      [change.accountId ?? '', change.symbol ?? '', JSON.stringify(changed), change.reason, changedBy],
    );
    const rules = await listTradingRules(connection);
    return { ...changed, otherRules: otherRulesOf(changed, members, rules) };
  });
}

function termsOf({ reason, changedBy, changedAt, ...terms }: TradingRule): object {
  return terms;
}

async function storeRule(
  connection: PoolClient,
  { accountId = '', symbol = '', exception = false, reason, ...changes }: TradingRuleChange,
  members: readonly RuleMember[],
  changedBy: string,
): Promise<{ readonly current: TradingRule | undefined; readonly changed: TradingRule }> {
  const current = await firstRow<RuleRow>(connection, {
    text: `select ${COLUMNS} from trading_rules where account_id = $1::text and symbol = $2::text`,
    values: [accountId, symbol],
  });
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
         min_margin_rate, changed_at)
      values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, nullif($22, false),
              $23, $24, $25, $26, clock_timestamp())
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
          margin_check = excluded.margin_check, min_margin_rate = excluded.min_margin_rate, changed_at = excluded.changed_at
      returning ${COLUMNS}`,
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
  return { current: current === undefined ? undefined : ruleOf(current), changed: ruleOf(changed) };
}

/** Lists what counts instead of the changed members, for all or some of the rule's orders. */
function otherRulesOf(
  { accountId, symbol }: TradingRule,
  members: readonly RuleMember[],
  rules: readonly TradingRule[],
): ChangedTradingRule['otherRules'] {
  const changed = rules.find((rule) => rule.accountId === accountId && rule.symbol === symbol);
  assert(changed !== undefined, 'the rule was stored before');
  const found = members.flatMap((name) =>
    findRivals(changed, name, rules).map((rule) => ({
      accountId: rule.accountId,
      symbol: rule.symbol,
      name,
      value: rule[name] === null ? null : String(rule[name]),
      reason: (name === 'state' ? rule.stateReason : null) ?? rule.reason,
    })),
  );
  return found.slice(0, MAX_OTHER_RULES);
}
