import { z } from 'zod';
import type { PublishedAction } from '../../contracts/published';
import { OTHER_TERMS, tradingRuleBody, tradingRuleChangeBody } from '../../contracts/trading';
import { FOLLOWED_TERMS, followsPlan, membershipOf, OWN, sourcesAfter } from '../../domain/plans';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { subjectOfScope } from '../audit-log';
import { exclusive, LOCKS } from '../locks';
import { ruleOf } from '../trading/rule-members';
import { applyRuleChange, findRuleRow } from '../trading/trading-rules';
import { merge, present, type Setting, type Values } from './setting';
import { stricterTerm, type RuleTerm } from './stricter';

const RULE_MEMBERS = ['state', ...ORDER_LIMITS, ...OTHER_TERMS] as const;
const publishedRule = z
  .object({ ...tradingRuleBody.shape, stopWithdrawals: tradingRuleChangeBody.shape.stopWithdrawals })
  .partial()
  .required({ state: true });
const publishedSources = z.record(z.string(), z.union([z.string(), z.boolean(), z.null()]));

function termsOf(
  rule: z.output<typeof publishedRule> = { state: 'ACTIVE' },
  sources: z.output<typeof publishedSources> = {},
): [string, RuleTerm][] {
  return RULE_MEMBERS.map((member) => [
    member,
    {
      value: rule[member] ?? null,
      isException: rule.exceptions?.includes(member) === true,
      currency: member === 'maxOrderValue' ? (rule.valueCurrency ?? null) : null,
      source: FOLLOWED_TERMS.some((name) => name === member) ? sources[member] : undefined,
    },
  ]);
}

/** Version 0.3.0 has only published the whole rule, in the subject. Neither an account nor a symbol has a brace. */
export function tradingRule({ subject, after, input }: PublishedAction): Setting<RuleTerm> {
  const rule = publishedRule.parse(after ?? JSON.parse(subject.slice(subject.indexOf('{'))));
  const { accountId = null, symbol = null } = rule;
  const scope = { ...(accountId === null ? {} : { accountId }), ...(symbol === null ? {} : { symbol }) };
  const sources = publishedSources.optional().parse(input?.['sources']);
  const isSet = (member: string): boolean =>
    input === undefined || member in input || (member === 'maxOrderValue' && 'valueCurrency' in input);
  return {
    name: `trading rule ${subjectOfScope(scope)}`,
    values: new Map(termsOf(rule, sources).filter(([member]) => isSet(member))),
    read: async (connection) => {
      await connection.query(`select ${exclusive(LOCKS.rules)}`);
      const row = await findRuleRow(connection, scope);
      if (row === undefined) return new Map(termsOf());
      return new Map(termsOf(ruleOf(row), followsPlan(row) ? membershipOf(row).sources : {}));
    },
    write: async (connection, changes, author) => {
      // Clients see the reason of a state.
      const reason = (changes.has('state') ? rule.stateReason : null) ?? author.reason;
      const note = changes.has('state') && rule.note !== undefined ? { note: rule.note } : {};
      for (const exception of new Set(present(changes).map(({ isException }) => isException))) {
        const terms = new Map([...changes].filter(([, term]) => term?.isException === exception));
        await applyRuleChange(
          connection,
          { ...scope, ...membersOf(terms), ...note, exception, reason },
          author.by,
          (before, plan) => ({ ...sourcesAfter(before, membersOf(terms), plan), ...sourcesIn(terms) }),
        );
      }
    },
    restrict: (current, lost) =>
      merge(current, lost, (before, after, member) => {
        // A difference that stayed would switch off the percentage that has replaced it.
        const isReplaced =
          member === 'maxPriceDifference' && after.value === null && rule.maxPriceDistance != null;
        const hasJoined = current.get('plan')?.value !== rule.plan;
        return isReplaced ? after : withSource(stricterTerm(member, before, after), after, hasJoined);
      }),
  };
}

function membersOf(terms: Values<RuleTerm>): object {
  const valueCurrency = terms.get('maxOrderValue')?.currency;
  const members = Object.fromEntries([...terms].map(([member, term]) => [member, term?.value]));
  return valueCurrency === undefined ? members : { ...members, valueCurrency };
}

function sourcesIn(terms: Values<RuleTerm>): object {
  return Object.fromEntries(
    [...terms].flatMap(([member, term]) =>
      term?.source === undefined ? [] : [[member, term.source] as const],
    ),
  );
}

/** A source comes back with its value. While that waits for an operator, a plan that the account has joined must not bring it. */
function withSource(kept: RuleTerm, lost: RuleTerm, hasJoined: boolean): RuleTerm {
  if (kept.value === lost.value || lost.source === undefined) return { ...kept, source: lost.source };
  return hasJoined ? { ...kept, source: OWN } : kept;
}
