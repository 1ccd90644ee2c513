import type { ReactElement } from 'react';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { Action, filledIn, textIn } from '../actions/action';
import { api, usePages } from '../api/api';
import {
  useCurrencies,
  useFeatures,
  useHasRates,
  useOwnRules,
  usePeople,
  useStates,
  useSymbols,
  useVenueChoice,
} from '../api/books';
import { AccountField, AllowCloseOut, Amount, Options, Text } from '../actions/fields';
import { CancelAll } from '../trading/cancel-all';
import { changeRule, CloseOuts, Seen } from '../trading/halt';
import { useAwaited } from '../frame/known';
import { Age, Badge, Card, Data, Title, FundsHint } from '../frame/parts';
import { appliedTo, limitOf, limitsText, reasonText, restricts, ruleText, venuesOf } from '../trading/rules';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { fieldName, TRADING_STATES, tradingStateLabel, tradingStateText } from '../format/words';
import { ApiKeys } from './api-keys';
import { Venues } from './venues';

type Rule = Schemas['TradingRule'];
type Row = Rule & { readonly applied: ReturnType<typeof appliedTo> };
type Change = Schemas['TradingRuleChange'];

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

const MARGIN_TERMS = ['margin', 'marginPrice', 'marginRate', 'minMarginRate', 'marginCheck'] as const;

/** What the fields of the dialog change. Those that stay empty change nothing. */
function changeIn(form: FormData, reason: string): Change {
  const typed = <N extends string>(names: readonly N[]) =>
    names.map((name) => [name, textIn(form, name)] as const).filter(([, text]) => text !== '');
  return {
    ...Object.fromEntries(typed(['accountId', 'symbol', 'state'])),
    ...Object.fromEntries(
      typed(['valueCurrency', 'funds', 'stopWithdrawals', ...MARGIN_TERMS]).map(([name, text]) => [
        name,
        text === 'none' ? null : text,
      ]),
    ),
    ...Object.fromEntries(
      typed([...ORDER_LIMITS, 'reservePercent']).map(([name, text]) => [name, limitOf(name, text)]),
    ),
    ...Object.fromEntries(typed(['venues']).map(([name, text]) => [name, venuesOf(text)])),
    ...Object.fromEntries(typed(['closeOut']).map(([name, text]) => [name, text === 'on'])),
    ...(form.get('allowCloseOut') === null ? {} : { allowCloseOut: true }),
    ...(form.get('exception') === null ? {} : { exception: true }),
    reason,
  };
}

function ChangeRule({
  accountId: initial = '',
  hasRuleRates,
}: Scope & { readonly hasRuleRates: boolean }): ReactElement {
  const symbols = useSymbols();
  const hasVenues = useVenueChoice().length > 0;
  const { hasMargin } = useFeatures();
  const hasRates = useHasRates() || hasMargin || hasRuleRates;
  const question = (form: FormData): string | undefined => {
    const isForAll = textIn(form, 'accountId') === '';
    return isForAll ? 'This concerns all accounts. Change it?' : undefined;
  };
  return (
    <Action
      name="Change trading state or limits"
      verb="Save changes"
      hasPublicReason
      hasNote
      effect='The change applies to the next order. Fields that you leave empty stay as they are; "none" removes a limit.'
      question={question}
      run={(reason, form, sender) => changeRule(sender, form, changeIn(form, reason))}
    >
      {(form) => (
        <>
          <Seen />
          <PresentRule form={form} />
          <div className="filters">
            <AccountField hint="all" initial={initial} />
            <Options label="Symbol" name="symbol" none="all" options={symbols} />
            <Options
              label="State"
              name="state"
              none="unchanged"
              options={TRADING_STATES}
              nameOf={tradingStateText}
            />
            <LimitFields />
            {hasRates ? <MarginFields /> : null}
            {hasVenues ? <Text label="Venues, in order" name="venues" hint="unchanged" /> : null}
          </div>
          {textIn(form, 'state') === '' ? null : (
            <CloseOuts
              {...filledIn(form, ['accountId', 'symbol'])}
              halts={textIn(form, 'state') === 'HALTED'}
            />
          )}
          <label className="check">
            <input type="checkbox" name="exception" />
            Exception: overrides more general rules
          </label>
          {hasRates ? <AllowCloseOut /> : null}
          <FundsHint task="loosen a limit or a term" />
        </>
      )}
    </Action>
  );
}

function PresentRule({ form }: { readonly form: FormData }): ReactElement {
  const { data, error } = useOwnRules(filledIn(form, ['accountId', 'symbol']));
  if (data === undefined || error !== null) return <p>Now: {error === null ? '…' : 'unknown.'}</p>;
  const [rule] = data.rules;
  return <p>{rule === undefined ? 'No rule is set for this yet.' : `Now: ${ruleText(rule)}.`}</p>;
}

function LimitFields(): ReactElement {
  const fieldOf = (limit: string): ReactElement => (
    <Amount key={limit} label={fieldName(limit)} name={limit} hint="unchanged" word="none" />
  );
  const afterValue = ORDER_LIMITS.indexOf('maxOrderValue') + 1;
  return (
    <>
      {ORDER_LIMITS.slice(0, afterValue).map(fieldOf)}
      <Options
        label={fieldName('valueCurrency')}
        name="valueCurrency"
        none="unchanged"
        options={['none', ...useCurrencies()]}
        nameOf={(currency) => (currency === 'none' ? 'quote currency' : currency)}
      />
      {ORDER_LIMITS.slice(afterValue).map(fieldOf)}
      <Options
        label="Cash check"
        name="funds"
        none="unchanged"
        options={['cash', 'none']}
        nameOf={(funds) => (funds === 'cash' ? 'on' : 'off')}
      />
      {fieldOf('reservePercent')}
      <Options
        label={fieldName('stopWithdrawals')}
        name="stopWithdrawals"
        none="unchanged"
        options={['always', 'none']}
        nameOf={(stop) => (stop === 'none' ? 'never' : stop)}
      />
    </>
  );
}

function MarginFields(): ReactElement {
  return (
    <>
      <Options label="Margin in" name="margin" none="unchanged" options={[...useCurrencies(), 'none']} />
      <Options label={fieldName('closeOut')} name="closeOut" none="unchanged" options={['on', 'off']} />
      <Options
        label={fieldName('marginPrice')}
        name="marginPrice"
        none="unchanged"
        options={['higher', 'none']}
        nameOf={(price) => (price === 'none' ? 'present' : 'higher of present and average')}
      />
      <Text label={fieldName('marginRate')} name="marginRate" hint="unchanged" />
      <Text label={fieldName('minMarginRate')} name="minMarginRate" hint="unchanged" />
      <Options
        label={fieldName('marginCheck')}
        name="marginCheck"
        none="unchanged"
        options={['strict', 'none']}
        nameOf={(check) => (check === 'none' ? 'standard' : check)}
      />
    </>
  );
}
