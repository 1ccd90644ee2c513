import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { UNCHECKED } from '../../domain/plans';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, dataOf, useMayMoveMoney } from '../api/api';
import { readOwnRules, useCurrencies, useOwnRules } from '../api/books';
import { readPlan, usePlans, type Client } from '../api/client';
import { AllowCloseOut, Amount, Options, Text } from '../actions/fields';
import { Stored } from '../actions/stored';
import { changedIn, requireChange, startIn, textsOf, type Texts } from '../actions/stored-values';
import { useAwaited } from '../frame/known';
import { Badge, Card, FundsHint, Title } from '../frame/parts';
import { Preview } from '../actions/preview';
import { limitsText, rateText } from '../trading/rules';
import type { Schemas } from '../api/schemas';
import { capitalised, countText, namesText } from '../format/words';
import { commissionFacts, useOwnSchedules } from './commissions';
import { limitFacts, SetLimits } from './plan-limits';
import { SetCommission } from './set-commission';

type Plan = Schemas['Plan'];

/** The answer comes when the change has reached all accounts. */
const COPYING = { timeoutMs: 120_000 };
const NO_CHECK = 'Unlimited credit: orders are accepted without money.';

const consentIn = (form: FormData, reason: string) => ({ allowCloseOut: form.has('allowCloseOut'), reason });

export function planText(plan: Plan | undefined): string {
  if (plan === undefined) return 'Choose a plan. New ones are made under Plans.';
  return plan.plan === UNCHECKED ? NO_CHECK : `${capitalised(limitsText(plan))}.`;
}

function planFacts({ minMarginRates = [], convert, negativeBalance, limits }: Partial<Plan> = {}) {
  const floors = [...new Set(minMarginRates.map(({ minMarginRate }) => minMarginRate))].map((rate) => {
    const symbols = minMarginRates
      .filter((each) => each.minMarginRate === rate)
      .map(({ symbol }) => symbol ?? (minMarginRates.length > 1 ? 'other symbols' : 'all symbols'));
    return { name: `Margin at least ${rateText(rate)}`, value: namesText(symbols) };
  });
  return [
    ...floors,
    ...(convert === undefined ? [] : [{ name: 'Nightly conversion', value: `${convert} % fee` }]),
    ...(negativeBalance === undefined ? [] : [{ name: 'Negative balance', value: 'written off' }]),
    ...limitFacts(limits),
  ];
}

export function PlansPage(): ReactElement {
  const plans = usePlans();
  const chosen = plans.find(({ isDefault }) => isDefault)?.plan;
  const more = (
    <div className="actions">
      <ChooseDefault initial={chosen} />
      <EditPlan />
    </div>
  );
  return (
    <>
      <Title>Plans</Title>
      <Card title="Plans" more={more}>
        <p className={chosen === undefined ? 'late' : 'quiet'}>
          {chosen === undefined
            ? 'There is no default, so a new account can trade only after you have chosen its plan.'
            : `New accounts join ${chosen}.`}
        </p>
        <FundsHint task="change a plan" />
      </Card>
      {plans.map((plan) => (
        <Card
          key={plan.plan}
          title={plan.plan}
          size={4}
          more={<Badge text={countText(plan.accounts, 'account')} tone="end" />}
        >
          <div className="terms">
            <p>{planText(plan)}</p>
            {plan.isCopying ? (
              <p className="late">The last change has not reached all accounts yet.</p>
            ) : null}
            <Preview facts={[...planFacts(plan), ...commissionFacts(plan.commissions)]} />
            {plan.plan === UNCHECKED ? null : (
              <div className="actions">
                <EditPlan plan={plan} />
                <SetFloor plan={plan} />
                <SetLimits plan={plan} />
                <SetCommission plan={plan.plan} />
              </div>
            )}
          </div>
        </Card>
      ))}
    </>
  );
}

export function PlanField({ initial = '' }: { readonly initial?: string | undefined }): ReactElement {
  const names = usePlans().map(({ plan }) => plan);
  return <Options label="Plan" name="plan" none="choose" options={names} initial={initial} required />;
}

const TERMS = [
  'margin',
  'funds',
  'reservePercent',
  'closeOut',
  'marginPrice',
  'marginCheck',
  'convert',
  'negativeBalance',
];

/** A new plan has the close-out. */
function textsOfPlan(plan: Partial<Plan>): Texts {
  return { ...textsOf(plan, TERMS), closeOut: plan.margin == null || plan.closeOut === true ? '' : 'off' };
}

function allTermsIn(form: FormData, plan: Plan | undefined): Partial<Schemas['PlanChange']> {
  const [margin, convert] = [plan?.margin ?? textIn(form, 'margin'), amountIn(form, 'convert')];
  if (margin === '') return { funds: 'cash', reservePercent: amountIn(form, 'reservePercent') || null };
  return {
    margin,
    closeOut: textIn(form, 'closeOut') === '',
    marginPrice: textIn(form, 'marginPrice') === '' ? null : 'higher',
    marginCheck: textIn(form, 'marginCheck') === '' ? null : 'strict',
    negativeBalance: textIn(form, 'negativeBalance') === '' ? null : 'write-off',
    convert: convert === '' ? null : convert,
  };
}

/** All terms of a new plan, and the changed ones of any other. */
function termsIn(form: FormData, plan: Plan | undefined): Partial<Schemas['PlanChange']> {
  const [{ expected }, all] = [startIn(form), allTermsIn(form, plan)];
  if ((expected['margin'] ?? expected['funds']) === null) return all;
  const changed = Object.entries(all).filter(([name]) => changedIn(form).includes(name));
  return requireChange(Object.fromEntries(changed));
}

function MarginFields(): ReactElement {
  return (
    <>
      <Options label="Close-out" name="closeOut" none="on" options={['off']} />
      <Options label="Margin price" name="marginPrice" none="present" options={['higher']} />
      <Options label="Margin check" name="marginCheck" none="standard" options={['strict']} />
      <Amount label="Conversion fee, %" name="convert" hint="no conversion" />
      <Options
        label="Negative balance"
        name="negativeBalance"
        none="stays owed"
        options={['write-off']}
        nameOf={() => 'is written off'}
      />
    </>
  );
}

function EditPlan({ plan }: { readonly plan?: Plan }): ReactElement {
  const [currencies, plans] = [useCurrencies(), usePlans()];
  const nameIn = (form: FormData): string => plan?.plan ?? textIn(form, 'plan');
  const shownIn = (form: FormData) => plans.find((each) => each.plan === nameIn(form));
  return (
    <Action
      name={plan === undefined ? 'New plan' : 'Change terms'}
      verb="Save the plan"
      isMain={plan === undefined}
      isOffered={useMayMoveMoney()}
      effect={
        plan === undefined
          ? 'A plan is for cash, or for margin in one currency. That cannot be changed later.'
          : `Changes ${plan.plan} and its ${countText(plan.accounts, 'account')}. An account’s own values stay.`
      }
      question={(form) =>
        plan === undefined && shownIn(form) !== undefined ? 'This plan exists. Change its terms?' : undefined
      }
      run={(reason, form) => {
        const { expected } = startIn(form);
        const body = { plan: nameIn(form), ...termsIn(form, plan), expected, ...consentIn(form, reason) };
        return api.POST('/v1/operator/plans', { body }, COPYING);
      }}
    >
      {(form) => (
        <Stored
          names={TERMS}
          subject={nameIn(form)}
          shown={shownIn(form)}
          read={shownIn(form) && (() => readPlan(nameIn(form)))}
          texts={textsOfPlan}
        >
          <div className="filters">
            {plan === undefined ? (
              <>
                <Text label="Name" name="plan" hint="such as retail" required />
                <Options label="Margin in" name="margin" none="none: cash" options={currencies} />
              </>
            ) : null}
            {'funds' in allTermsIn(form, plan) ? (
              <Amount label="Cash reserve, %" name="reservePercent" />
            ) : (
              <MarginFields />
            )}
          </div>
          {plan?.margin === undefined ? null : <AllowCloseOut />}
        </Stored>
      )}
    </Action>
  );
}

const symbolsIn = (form: FormData) => textIn(form, 'symbols').match(/[^\s,]+/g);

/** The floor of the chosen symbols, if they have the same. */
function floorText({ minMarginRates }: Partial<Plan>, form: FormData): string {
  const [rate, ...others] = new Set(
    (symbolsIn(form) ?? [null]).map(
      (name) => minMarginRates?.find(({ symbol }) => symbol === name)?.minMarginRate,
    ),
  );
  return rate === undefined || others.length > 0 ? '' : rateText(rate);
}

function SetFloor({ plan: shown }: { readonly plan: Plan }): ReactElement {
  const { plan, margin } = shown;
  return (
    <Action
      name="Set margin"
      verb="Save the rate"
      isOffered={useMayMoveMoney() && margin !== undefined}
      effect={`The accounts of ${plan} need at least this margin rate, also for open positions. “none” removes it.`}
      run={(reason, form) => {
        const [rate, symbols, { expected }] = [textIn(form, 'rate'), symbolsIn(form), startIn(form)];
        const floor = {
          minMarginRate: rate === 'none' ? null : rate,
          ...(symbols === null ? {} : { symbols }),
        };
        const body = { plan, ...floor, expected, ...consentIn(form, reason) };
        return api.POST('/v1/operator/plans', { body }, COPYING);
      }}
    >
      {(form) => (
        <Stored
          names={['minMarginRates']}
          shown={shown}
          read={() => readPlan(plan)}
          texts={(stored) => ({ rate: floorText(stored, form) })}
        >
          <Text label="Rate floor" name="rate" hint="such as 3.33%" required />
          <Text label="Symbols" name="symbols" hint="all that have no rate of their own in this plan" />
          <AllowCloseOut />
        </Stored>
      )}
    </Action>
  );
}

function ChooseDefault({ initial }: { readonly initial: string | undefined }): ReactElement {
  const names = usePlans().map(({ plan }) => plan);
  return (
    <Action
      name="Choose the default"
      verb="Make it the default"
      isOffered={useMayMoveMoney()}
      effect="An account joins this plan with its first key, unless it is given another one."
      run={(reason, form) => {
        const body = {
          plan: textIn(form, 'plan'),
          ...filledIn(form, ['existing']),
          expected: startIn(form).expected,
          ...consentIn(form, reason),
        };
        return api.POST('/v1/operator/plans/default', { body }, COPYING);
      }}
    >
      <Stored<Pick<Schemas['Plans'], 'defaultPlan'>>
        names={['defaultPlan']}
        shown={{ defaultPlan: initial ?? null }}
        read={() => dataOf(api.GET('/v1/operator/plans'))}
        texts={({ defaultPlan }) => ({ plan: defaultPlan ?? '' })}
      >
        <PlanField />
      </Stored>
      <Options
        label="Existing accounts without terms join"
        name="existing"
        none="choose, if there are any"
        options={names}
      />
      <AllowCloseOut />
    </Action>
  );
}

/** The plan of an account, and what it pays. */
export function Terms({ accountId }: Client): ReactElement {
  const { plan: name, margin, funds } = useAwaited(useOwnRules({ accountId }))?.rules[0] ?? {};
  const plans = usePlans();
  const plan = plans.find((each) => each.plan === name);
  const commissions = commissionFacts(useOwnSchedules(accountId, plan));
  return (
    <div className="terms">
      <p>{plan === undefined ? 'No plan' : <Link href="/plans">Plan {plan.plan}</Link>}</p>
      {(margin ?? funds) === undefined ? (
        <p className="late">{name === UNCHECKED ? NO_CHECK : 'It can only reduce its positions.'}</p>
      ) : null}
      <Preview facts={[...planFacts(plan), ...commissions]} />
      <div className="actions">
        <Action
          name="Change plan"
          verb="Join this plan"
          isOffered={useMayMoveMoney()}
          effect={(form) => planText(plans.find((each) => each.plan === textIn(form, 'plan')))}
          run={(reason, form) => {
            const { expected } = startIn(form);
            const body = { accountId, plan: textIn(form, 'plan'), expected, ...consentIn(form, reason) };
            return api.PATCH('/v1/operator/trading-rules', { body });
          }}
        >
          <Stored<object>
            names={['plan']}
            shown={{ plan: name }}
            read={async () => (await dataOf(readOwnRules({ accountId }))).rules[0]}
          >
            <PlanField />
          </Stored>
          <AllowCloseOut />
        </Action>
        {plan === undefined && commissions.length === 0 ? null : <SetCommission accountId={accountId} />}
      </div>
    </div>
  );
}
