import type { ReactElement } from 'react';
import { api, usePages } from '../api/api';
import { usePeople, useStates } from '../api/books';
import { CancelAll } from '../trading/cancel-all';
import { useAwaited } from '../frame/known';
import { Age, Badge, Card, Data, Title } from '../frame/parts';
import { appliedTo, limitsText, reasonText, restricts } from '../trading/rules';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { tradingStateLabel, tradingStateText } from '../format/words';
import { ApiKeys } from './api-keys';
import { ChangeRule } from './change-rule';
import { Venues } from './venues';

type Rule = Schemas['TradingRule'];
type Row = Rule & { readonly applied: ReturnType<typeof appliedTo> };

export function ControlsPage(): ReactElement {
  return (
    <>
      <Title>Controls</Title>
      <Rules />
      <Venues />
      <ApiKeys />
    </>
  );
}

export function scopeOf({ accountId, symbol }: Pick<Rule, 'accountId' | 'symbol'>): string {
  return `${accountId ?? 'all accounts'}, ${symbol ?? 'all symbols'}`;
}

function withoutRepeats(rules: readonly Row[]): Row[] {
  return [...new Map(rules.map((rule) => [scopeOf(rule), rule])).values()];
}

function rowsOf(answer: Schemas['TradingRules'] = { rules: [] }): Row[] {
  return answer.rules.map((rule) => ({ ...rule, applied: appliedTo(answer, rule.accountId, rule.symbol) }));
}

interface Scope {
  /** Only this account. */
  readonly accountId?: string | undefined;
}

function useRulePages({ accountId }: Scope) {
  return usePages(
    ['rules', 'pages', accountId],
    (page) => {
      const query = { ...page, ...(accountId === undefined ? {} : { accountId }), applied: 'true' } as const;
      return api.GET('/v1/operator/trading-rules', { params: { query } });
    },
    // If full pages were thinned out, the end of the table would stay in view, and all would be read.
    (page) => rowsOf(page).filter((rule) => page.nextCursor !== null || restricts(rule)),
  );
}

export function Rules({ accountId }: Scope): ReactElement {
  const rules = useRulePages({ accountId });
  const deciding = rowsOf(useAwaited(useStates(accountId)));
  // A halt must not hide on a page that nobody scrolls to. The rule for everything also keeps such a list from looking empty.
  const first = rules.paging.hasMore ? deciding : [];
  const nameOf = usePeople();
  const hasRuleRates =
    rules.data?.some((rule) => (rule.marginRate ?? rule.minMarginRate) !== undefined) === true;
  return (
    <Card
      title="Trading state and limits"
      more={
        <div className="actions">
          <ChangeRule accountId={accountId} hasRuleRates={hasRuleRates} />
          <CancelAll accountId={accountId} />
        </div>
      }
    >
      <p className="quiet">
        Every rule that matches an order applies to it, so the strictest limit wins.
        {hasRuleRates ? ' Of margin rates, the most specific one counts.' : null}
      </p>
      <Data of={rules}>
        {(data) => (
          <DataTable
            name="Trading state and limits"
            noun="rule"
            sortKey="sort-rules"
            rows={withoutRepeats([...first, ...data])}
            {...rules.paging}
            keyOf={scopeOf}
            versionOf={({ changedAt }) => changedAt}
            empty="Trading is active, without limits."
            columns={[
              { name: 'For', text: scopeOf },
              {
                name: 'State',
                under: 'For',
                text: ({ applied }) => tradingStateText(applied.state),
                cell: (rule) => <State rule={rule} />,
              },
              { name: 'Limits', text: limitsText },
              { name: 'Reason', under: 'Limits', text: reasonText },
              { name: 'Internal note', under: 'Limits', text: ({ note }) => note ?? '' },
              { name: 'By', text: ({ changedBy }) => nameOf(changedBy) },
              {
                name: 'Since',
                under: 'By',
                text: ({ changedAt }) => changedAt,
                cell: ({ changedAt }) => <Age at={changedAt} />,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

/** The state that applies, which a more general rule may have made stricter than the rule's own. */
function State({ rule }: { readonly rule: Row }): ReactElement {
  const { state, lacksTerms } = rule.applied;
  const cause = lacksTerms ? 'until it has a plan' : 'by a more general rule';
  return (
    <>
      <Badge {...tradingStateLabel(state)} />
      {state === rule.state ? null : <span className="quiet"> {cause}</span>}
    </>
  );
}
