import {
  concernsMargin,
  type ChangedTradingRule,
  type TradingRule,
  type TradingRuleChange,
} from '../../contracts/trading';
import { assert } from '../../domain/assert';
import type { Values } from '../../domain/expected-values';
import { noteLiftedState } from '../../domain/lifted-states';
import { findLoosened, onlyTightens } from '../../domain/loosened-rule';
import { followsPlan, membershipOf, TERM_NAMES, termsIn } from '../../domain/plans';
import { findRivals, type RuleMember } from '../../domain/rule-precedence';
import { ORDER_LIMITS, TRADING_STATES } from '../../domain/trading-rules';
import { recordAction, subjectOfScope } from '../audit-log';
import { requireCheckedBooks } from '../books';
import { requireExpected } from '../expected-values';
import { noteOtherSpellings, type FindQuotedSymbols, type Names, type Noted } from '../known-names';
import { exclusive, LOCKS } from '../locks';
import { doubtNightsByHalt } from '../valuation/closing-doubts';
import { Once } from '../once';
import { draftOf, judgeRule } from '../valuation/change-checks';
import { noteHalt, noteRule } from '../valuation/change-notes';
import { judgeLiftedHalt } from '../valuation/lifted-halts';
import { asRequested, storeMembership, storeSources, withPlanTerms } from '../money/plan-terms';
import { allRows, firstRow, rfc3339, type Pool, type PoolClient, type Queryable } from '../pool';
import { atomically, type Database } from '../transaction';
import { judgeJoining } from './joining';
import { listPlanRules } from './plan-limits';
import { checkRuleChange, noteTerms, restricts } from './rule-checks';
import {
  columnOf,
  RULE_COLUMNS,
  ruleOf,
  STORED_MEMBERS,
  storedValue,
  upsertRules,
  type RuleRow,
} from './rule-members';

/** How many other rules the answer to a change lists. */
const MAX_OTHER_RULES = 100;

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
  filter: RuleFilter = {},
): Promise<TradingRule[]> {
  return (await listRuleRows(queryable, filter)).map(ruleOf);
}

export function listRuleRows(
  queryable: Queryable,
  { accountIds, symbol, only, after = [], limit }: RuleFilter,
): Promise<RuleRow[]> {
  const matching = (names?: readonly string[]) => (only === 'own' ? (names ?? ['']) : names?.concat(''));
  return allRows<RuleRow>(queryable, {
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
}

/** Finds the rule with exactly this scope. */
export async function findRule(queryable: Queryable, scope: Names): Promise<TradingRule | undefined> {
  const row = await findRuleRow(queryable, scope);
  return row && ruleOf(row);
}

export async function findRuleRow(
  queryable: Queryable,
  { accountId = '', symbol }: Names,
): Promise<RuleRow | undefined> {
  return (await listRuleRows(queryable, { accountIds: [accountId], symbol, only: 'own' }))[0];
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
 * @throws {FieldRefusedError | ChangedMeanwhileError}
 */
export async function changeTradingRule(
  pool: Pool,
  { expected, ...request }: TradingRuleChange,
  changedBy: string,
  findQuoted?: FindQuotedSymbols,
  once = new Once(),
  permit?: Permit,
): Promise<ChangedTradingRule> {
  // Whatever takes time happens before or after the lock that holds up orders.
  const { rule, change, notes } = await once.runSteps(pool, {
    isUrgent: request.state === 'HALTED',
    async prepare() {
      await requireExpectedRule(pool, request, expected);
      permit?.(await listNeedingFunds(pool, request));
      return judgeRequest(pool, request, findQuoted);
    },
    change: async (connection, judged) => {
      const ofNights = request.state === 'HALTED' ? await doubtNightsByHalt(connection, request) : [];
      await connection.query(`select ${exclusive(LOCKS.rules)}`);
      // Somebody may have made the rule stricter in the meantime.
      await requireExpectedRule(connection, request, expected);
      permit?.(await listNeedingFunds(connection, request));
      const applied = await applyWithPlan(connection, request, changedBy);
      return { ...judged, rule: applied, notes: [...judged.notes, ...ofNights] };
    },
  });
  if (restricts(change)) notes.push(...(await noteOtherSpellings(pool, change)));
  if (change.reservePercent != null && rule.funds === undefined)
    notes.push('the reserve has no effect until funds is "cash"');
  if (once.replayed !== undefined)
    notes.unshift(...noteLiftedState(change.state, (await findRule(pool, change))?.state));
  else if (change.state === 'HALTED') notes.push(...(await noteHalt(pool, change)));
  const otherRules: ChangedTradingRule['otherRules'] = [];
  for (const member of membersOf(change)) otherRules.push(...(await listRivals(pool, rule, member)));
  return { ...rule, otherRules: otherRules.slice(0, MAX_OTHER_RULES), notes };
}

/** A change that only tightens the rule never waits for a second look. @throws {ChangedMeanwhileError} */
async function requireExpectedRule(
  queryable: Queryable,
  change: TradingRuleChange,
  expected?: Values,
): Promise<void> {
  if (expected === undefined) return;
  const { accountId = '', symbol = '' } = change;
  if (onlyTightens(change, await listTradingRules(queryable, { accountIds: [accountId], symbol }))) return;
  await requireExpected(
    expected,
    async () => (await findRule(queryable, change)) ?? { state: 'ACTIVE', exceptions: [] },
  );
}

/** Gets the members of a change that need the right to move money, and throws if the operator lacks it. */
type Permit = (members: readonly string[]) => void;

async function listNeedingFunds(queryable: Queryable, change: TradingRuleChange): Promise<string[]> {
  const { accountId = '', symbol = '' } = change;
  const loosened = findLoosened(
    change,
    await listTradingRules(queryable, { accountIds: [accountId], symbol }),
  );
  // A stricter term only restricts as long as it closes nobody out.
  return change.allowCloseOut === true && concernsMargin(change) ? [...loosened, 'allowCloseOut'] : loosened;
}

async function judgeRequest(
  pool: Pool,
  request: TradingRuleChange,
  findQuoted?: FindQuotedSymbols,
): Promise<Noted<{ readonly change: TradingRuleChange }>> {
  if (request.plan !== undefined) await requireCheckedBooks(pool);
  const change = await withPlanTerms(pool, request, () => findRule(pool, request));
  const notes = await checkRuleChange(pool, change, findQuoted);
  notes.push(...(await judgeLiftedHalt(pool, wholeOf(change), () => findRule(pool, change))));
  if (change.plan != null && change.accountId !== undefined) {
    notes.push(
      ...(await judgeJoining(pool, [change.accountId], wholeOf(change), await findRule(pool, change))),
    );
    return { change, notes };
  }
  notes.push(...(await noteTerms(pool, change)));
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
    return applyRuleChange(connection, wholeOf(change), changedBy, asRequested(wholeOf(request)));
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
  decideSources = asRequested(change),
): Promise<TradingRule> {
  return atomically(database, async (connection) => {
    await connection.query(`select ${exclusive(LOCKS.rules)}`);
    const earlier = await findRuleRow(connection, change);
    const current = earlier && ruleOf(earlier);
    const row = await storeRule(connection, current, change, changedBy);
    const owned = setsPlanTerms(change, row)
      ? { sources: await storeSources(connection, row.accountId, membershipOf(earlier), decideSources) }
      : {};
    const changed = ruleOf({ ...row, ...owned });
    const joined = await storeMembership(connection, change, changed);
    // The copies become its own terms, which a recovery has to know.
    const kept = change.plan === null && current?.plan !== undefined ? termsIn(changed) : {};
    const { reason, ...input } = { ...kept, ...change, ...joined, ...owned };
    await recordAction(connection, {
      action: 'change trading rule',
      subject: `${subjectOfScope(change)} ${changed.state}`,
      by: changedBy,
      reason,
      before: current === undefined ? undefined : termsOfRule(current),
      after: termsOfRule(changed),
      input,
    });
    return changed;
  });
}

function setsPlanTerms(change: TradingRuleChange, row: RuleRow): row is RuleRow & { accountId: string } {
  return followsPlan(row) && ['plan', ...TERM_NAMES].some((name) => name in change);
}

export function termsOfRule({ reason, changedBy, changedAt, ...terms }: TradingRule): object {
  return terms;
}

/** Its parameters are the account, the symbol and the `STORED_MEMBERS`. */
const STORE_RULE = upsertRules({
  account_id: '$1::text',
  symbol: '$2::text',
  ...Object.fromEntries(
    STORED_MEMBERS.map((name, index) => [columnOf(name), storedValue(name, `$${index + 3}`)]),
  ),
});

async function storeRule(
  connection: PoolClient,
  current: TradingRule | undefined,
  change: TradingRuleChange,
  changedBy: string,
): Promise<RuleRow> {
  const { accountId = '', symbol = '', exception, state, reason } = change;
  const members = membersOf(change);
  const others = (current?.exceptions ?? []).filter((name) => !members.some((each) => each === name));
  const exceptions = exception === true ? [...others, ...members] : others;
  const ofNewState = state === undefined ? {} : { stateReason: reason, note: null };
  const rule = { state: 'ACTIVE', ...current, ...ofNewState, ...change, exceptions, changedBy };
  const row = await firstRow<RuleRow>(connection, {
    text: `${STORE_RULE} returning ${RULE_COLUMNS}`,
    values: [accountId, symbol, ...STORED_MEMBERS.map((name) => rule[name])],
  });
  assert(row !== undefined, 'the statement always returns one row');
  return row;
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
  const column = columnOf(name);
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
  const ofPlan = accountId === null ? [] : await listPlanRules(queryable, accountId);
  return findRivals(changed, name, [changed, ...ofPlan, ...rows.map(ruleOf)]).map((rule) => ({
    accountId: rule.accountId,
    symbol: rule.symbol,
    name,
    value: rule[name]?.toString() ?? null,
    reason: (name === 'state' ? rule.stateReason : null) ?? rule.reason,
  }));
}
