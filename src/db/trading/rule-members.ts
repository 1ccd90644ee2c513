import { tradingRuleBody, type TradingRule } from '../../contracts/trading';
import { followsPlan, membershipOf, ownTermsOf } from '../../domain/plans';
import { rfc3339 } from '../pool';

/** How a trading rule is stored. The statements that read and write rules are derived from one table. */

export type StoredMember = Exclude<keyof TradingRule, 'accountId' | 'symbol' | 'changedAt' | 'ownTerms'>;

type Column = readonly [name: string, type: 'text' | 'text[]' | 'numeric' | 'integer' | 'boolean'];

/** In the order of the API's answers. */
const COLUMNS: Readonly<Record<StoredMember, Column>> = {
  state: ['state', 'text'],
  stateReason: ['state_reason', 'text'],
  maxOrderQuantity: ['max_order_quantity', 'numeric'],
  maxOrderValue: ['max_order_value', 'numeric'],
  valueCurrency: ['value_currency', 'text'],
  maxPriceDistance: ['max_price_distance', 'numeric'],
  maxPriceDifference: ['max_price_difference', 'numeric'],
  maxOpenQuantity: ['max_open_quantity', 'numeric'],
  maxPosition: ['max_position', 'numeric'],
  maxOpenOrders: ['max_open_orders', 'integer'],
  venues: ['venues', 'text[]'],
  exceptions: ['exceptions', 'text[]'],
  funds: ['funds', 'text'],
  reservePercent: ['reserve_percent', 'numeric'],
  stopWithdrawals: ['stop_withdrawals', 'text'],
  margin: ['margin_currency', 'text'],
  closeOut: ['close_out', 'boolean'],
  marginPrice: ['margin_price', 'text'],
  marginRate: ['margin_rate', 'numeric'],
  marginCheck: ['margin_check', 'text'],
  minMarginRate: ['min_margin_rate', 'numeric'],
  plan: ['plan', 'text'],
  reason: ['reason', 'text'],
  note: ['note', 'text'],
  changedBy: ['changed_by', 'text'],
};

export const STORED_MEMBERS = Object.keys(COLUMNS) as readonly StoredMember[];

export function columnOf(member: StoredMember): string {
  return COLUMNS[member][0];
}

/** Selects a `RuleRow`. */
export const RULE_COLUMNS = [
  `nullif(account_id, '') as "accountId"`,
  `nullif(symbol, '') as "symbol"`,
  ...Object.entries(COLUMNS).map(
    ([member, [column, type]]) =>
      `${type === 'numeric' ? `trim_scale(${column})::text` : column} as "${member}"`,
  ),
  `${rfc3339('changed_at')} as "changedAt"`,
  'plan_terms as "sources"',
].join(', ');

/** Casts an SQL expression for a member's column. A switch that is off is stored as null. */
export function storedValue(member: StoredMember, expression: string): string {
  const [, type] = COLUMNS[member];
  return type === 'boolean' ? `nullif((${expression})::boolean, false)` : `(${expression})::${type}`;
}

/**
 * A statement that creates rules, or changes some of their columns.
 * @param values an SQL expression for each column, with those of the key
 * @param from the clause that these read, if any
 */
export function upsertRules(values: Readonly<Record<string, string>>, from = ''): string {
  const all = { ...values, changed_at: 'clock_timestamp()' };
  const changed = Object.keys(all).filter((column) => column !== 'account_id' && column !== 'symbol');
  return `
    insert into trading_rules (${Object.keys(all).join(', ')})
    select ${Object.values(all).join(', ')} ${from}
    on conflict on constraint trading_rules_pkey do update
    set ${changed.map((column) => `${column} = excluded.${column}`).join(', ')}`;
}

/** An answer has these only if they are set. */
const OPTIONAL_MEMBERS = STORED_MEMBERS.filter((name) => tradingRuleBody.shape[name].def.type === 'optional');

type OptionalMember = {
  [Name in StoredMember]: undefined extends TradingRule[Name] ? Name : never;
}[StoredMember];

export type RuleRow = Omit<TradingRule, OptionalMember | 'ownTerms'> & {
  readonly [Name in OptionalMember]: TradingRule[Name] | null;
} & { readonly sources: object | null };

export function ruleOf(row: RuleRow): TradingRule {
  const isOptional = (name: string): boolean => OPTIONAL_MEMBERS.some((each) => each === name);
  const members = Object.entries(row).filter(([name]) => name !== 'sources');
  const ownTerms = followsPlan(row) ? ownTermsOf(membershipOf(row)) : [];
  return Object.fromEntries([
    ...members.filter(([name]) => !isOptional(name)),
    ...members.filter(([name, value]) => isOptional(name) && value !== null),
    ...(ownTerms.length === 0 ? [] : [['ownTerms', ownTerms]]),
  ]) as TradingRule;
}
