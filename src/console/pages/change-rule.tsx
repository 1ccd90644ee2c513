import type { ReactElement } from 'react';
import { ACCOUNT_ID } from '../../domain/order';
import { ORDER_LIMITS } from '../../domain/trading-rules';
import { Action, filledIn, textIn } from '../actions/action';
import { AccountField, AllowCloseOut, Amount, Options, Text } from '../actions/fields';
import { Stored } from '../actions/stored';
import { changedIn, requireChange, textsOf, type Texts } from '../actions/stored-values';
import { dataOf } from '../api/api';
import {
  readOwnRules,
  useCurrencies,
  useFeatures,
  useHasRates,
  useOwnRules,
  useSymbols,
  useVenueChoice,
  type RuleScope,
} from '../api/books';
import type { Schemas } from '../api/schemas';
import { fieldName, TRADING_STATES, tradingStateText } from '../format/words';
import { FundsHint } from '../frame/parts';
import { changeRule, CloseOuts, STATE_VALUES } from '../trading/halt';
import { limitOf, ruleText, venuesOf } from '../trading/rules';

type Rule = Schemas['TradingRule'];

const AMOUNTS: readonly string[] = [...ORDER_LIMITS, 'reservePercent'];
const MARGIN_TERMS = ['margin', 'closeOut', 'marginPrice', 'marginRate', 'minMarginRate', 'marginCheck'];
const FIELDS = [...AMOUNTS, 'valueCurrency', 'funds', 'stopWithdrawals', ...MARGIN_TERMS, 'venues'];

const scopeIn = (form: FormData) => filledIn(form, ['accountId', 'symbol']);

async function readRule(scope: RuleScope): Promise<Rule | undefined> {
  if (scope.accountId !== undefined && !ACCOUNT_ID.test(scope.accountId)) return undefined;
  return (await dataOf(readOwnRules(scope))).rules[0];
}

function textsOfRule(rule: Partial<Rule>): Texts {
  const closeOut = rule.closeOut === true ? 'on' : 'off';
  return { ...textsOf(rule, FIELDS), closeOut: rule.margin == null ? '' : closeOut };
}

/** An empty field removes its value, and so does "none". */
function memberOf(name: string, text: string): unknown {
  if (name === 'closeOut') return text !== 'off';
  if (text === '' || text === 'none') return null;
  if (name === 'venues') return venuesOf(text);
  return AMOUNTS.includes(name) ? limitOf(name, text) : text;
}

function changeIn(form: FormData, reason: string): Schemas['TradingRuleChange'] {
  const [changed, state] = [changedIn(form), filledIn(form, ['state'])];
  const exception = form.has('exception') ? { exception: true } : {};
  // An exception concerns the members of its request. If it is all that changes, it concerns the limits that the form shows.
  const isOnlyException = form.has('exception') && changed.length === 0 && state.state === undefined;
  const names = isOnlyException ? Object.keys(filledIn(form, ORDER_LIMITS)) : changed;
  const members = Object.fromEntries(names.map((name) => [name, memberOf(name, textIn(form, name))]));
  const change: object = requireChange({ ...state, ...members, ...filledIn(form, ['note']) });
  return { ...scopeIn(form), ...change, ...exception, reason };
}

export function ChangeRule({
  accountId: initial = '',
  hasRuleRates,
}: {
  readonly accountId?: string | undefined;
  readonly hasRuleRates: boolean;
}): ReactElement {
  const symbols = useSymbols();
  const hasVenues = useVenueChoice().length > 0;
  const { hasMargin } = useFeatures();
  const hasRates = useHasRates() || hasMargin || hasRuleRates;
  return (
    <Action
      name="Change trading state or limits"
      verb="Save changes"
      hasPublicReason
      hasNote
      effect="What you change applies to the next order. Clear a field to remove its limit."
      question={(form) =>
        textIn(form, 'accountId') === '' ? 'This concerns all accounts. Change it?' : undefined
      }
      run={(reason, form) => changeRule(form, changeIn(form, reason))}
    >
      {(form) => (
        <Stored
          names={[...STATE_VALUES, ...FIELDS]}
          subject={JSON.stringify(scopeIn(form))}
          read={() => readRule(scopeIn(form))}
          texts={textsOfRule}
        >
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
            <CashFields />
            {hasRates ? <MarginFields /> : null}
            {hasVenues ? <Text label="Venues, in order" name="venues" hint="none" /> : null}
          </div>
          {textIn(form, 'state') === '' ? null : (
            <CloseOuts {...scopeIn(form)} halts={textIn(form, 'state') === 'HALTED'} />
          )}
          <label className="check">
            <input type="checkbox" name="exception" />
            Exception: overrides more general rules
          </label>
          {hasRates ? <AllowCloseOut /> : null}
          <FundsHint task="loosen a limit or a term" />
        </Stored>
      )}
    </Action>
  );
}

function PresentRule({ form }: { readonly form: FormData }): ReactElement {
  const { data, error } = useOwnRules(scopeIn(form));
  if (data === undefined || error !== null) return <p>Now: {error === null ? '…' : 'unknown.'}</p>;
  const [rule] = data.rules;
  return <p>{rule === undefined ? 'No rule is set for this yet.' : `Now: ${ruleText(rule)}.`}</p>;
}

const field = (name: string) => ({ name, label: fieldName(name) });

const fieldOf = (limit: string): ReactElement => (
  <Amount key={limit} {...field(limit)} hint="none" word="none" />
);

export function LimitFields(): ReactElement {
  const afterValue = ORDER_LIMITS.indexOf('maxOrderValue') + 1;
  return (
    <>
      {ORDER_LIMITS.slice(0, afterValue).map(fieldOf)}
      <Options {...field('valueCurrency')} none="quote currency" options={useCurrencies()} />
      {ORDER_LIMITS.slice(afterValue).map(fieldOf)}
    </>
  );
}

function CashFields(): ReactElement {
  return (
    <>
      <Options label="Cash check" name="funds" none="off" options={['cash']} nameOf={() => 'on'} />
      {fieldOf('reservePercent')}
      <Options {...field('stopWithdrawals')} none="never" options={['always']} />
    </>
  );
}

function MarginFields(): ReactElement {
  return (
    <>
      <Options label="Margin in" name="margin" none="none" options={useCurrencies()} />
      <Options {...field('closeOut')} none="on with margin" options={['on', 'off']} />
      <Options
        {...field('marginPrice')}
        none="present"
        options={['higher']}
        nameOf={() => 'higher of present and average'}
      />
      <Text {...field('marginRate')} hint="none" />
      <Text {...field('minMarginRate')} hint="none" />
      <Options {...field('marginCheck')} none="standard" options={['strict']} />
    </>
  );
}
