import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { UNCHECKED } from '../../domain/plans';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, useMayMoveMoney } from '../api/api';
import { useCurrencies, useOwnRules } from '../api/books';
import { usePlans, type Client } from '../api/client';
import { AllowCloseOut, Amount, Options, Text } from '../actions/fields';
import { useAwaited } from '../frame/known';
import { Badge, Card, FundsHint, Title } from '../frame/parts';
import { Preview } from '../actions/preview';
import { limitsText, rateText } from '../trading/rules';
import type { Schemas } from '../api/schemas';
import { capitalised, countText, namesText } from '../format/words';
import { commissionFacts, SetCommission, useOwnSchedules } from './commissions';

type Plan = Schemas['Plan'];

/** The answer comes when the change has reached all accounts. */
const COPYING = { timeoutMs: 120_000 };
const NO_CHECK = 'Unlimited credit: orders are accepted without money.';

const consentIn = (form: FormData, reason: string) => ({ allowCloseOut: form.has('allowCloseOut'), reason });

export function planText(plan: Plan | undefined): string {
  if (plan === undefined) return 'Choose a plan. New ones are made under Plans.';
  return plan.plan === UNCHECKED ? NO_CHECK : `${capitalised(limitsText(plan))}.`;
}

function planFacts({ minMarginRates = [], convert }: Partial<Plan> = {}) {
  const floors = [...new Set(minMarginRates.map(({ minMarginRate }) => minMarginRate))].map((rate) => {
    const symbols = minMarginRates
      .filter((each) => each.minMarginRate === rate)
      .map(({ symbol }) => symbol ?? (minMarginRates.length > 1 ? 'other symbols' : 'all symbols'));
    return { name: `Margin at least ${rateText(rate)}`, value: namesText(symbols) };
  });
  return [
    ...floors,
    ...(convert === undefined ? [] : [{ name: 'Nightly conversion', value: `${convert} % fee` }]),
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
                <SetFloor {...plan} />
                <SetCommission plan={plan.plan} />
              </div>
            )}
          </div>
        </Card>
      ))}
    </>
  );
}

export function PlanField({ initial = '' }: { readonly initial: string | undefined }): ReactElement {
  const names = usePlans().map(({ plan }) => plan);
  return <Options label="Plan" name="plan" none="choose" options={names} initial={initial} required />;
}

function termsIn(form: FormData, plan: Plan | undefined): Partial<Schemas['PlanChange']> {
  const [margin, convert] = [plan?.margin ?? textIn(form, 'margin'), amountIn(form, 'convert')];
  if (margin === '') return { funds: 'cash', reservePercent: amountIn(form, 'reservePercent') || null };
  return {
    margin,
    closeOut: textIn(form, 'closeOut') === '',
    marginPrice: textIn(form, 'marginPrice') === '' ? null : 'higher',
    marginCheck: textIn(form, 'marginCheck') === '' ? null : 'strict',
    convert: convert === '' ? null : convert,
  };
}

function MarginFields({ closeOut = false, marginPrice, marginCheck, convert = '' }: Partial<Plan>) {
  return (
    <>
      <Options
        label="Close-out"
        name="closeOut"
        none="on"
        options={['off']}
        initial={closeOut ? '' : 'off'}
      />
      <Options
        label="Margin price"
        name="marginPrice"
        none="present"
        options={['higher']}
        initial={marginPrice ?? ''}
      />
      <Options
        label="Margin check"
        name="marginCheck"
        none="standard"
        options={['strict']}
        initial={marginCheck ?? ''}
      />
      <Amount label="Conversion fee, %" name="convert" hint="no conversion" initial={convert} />
    </>
  );
}

function EditPlan({ plan }: { readonly plan?: Plan }): ReactElement {
  const currencies = useCurrencies();
  const names = usePlans().map((each) => each.plan);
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
        names.includes(textIn(form, 'plan')) ? 'This plan exists. Replace its terms?' : undefined
      }
      run={(reason, form) => {
        const body = {
          plan: plan?.plan ?? textIn(form, 'plan'),
          ...termsIn(form, plan),
          ...consentIn(form, reason),
        };
        return api.POST('/v1/operator/plans', { body }, COPYING);
      }}
    >
      {(form) => (
        <>
          <div className="filters">
            {plan === undefined ? (
              <>
                <Text label="Name" name="plan" hint="such as retail" required />
                <Options label="Margin in" name="margin" none="none: cash" options={currencies} />
              </>
            ) : null}
            {'funds' in termsIn(form, plan) ? (
              <Amount label="Cash reserve, %" name="reservePercent" initial={plan?.reservePercent ?? ''} />
            ) : (
              <MarginFields {...(plan ?? { closeOut: true })} />
            )}
          </div>
          {plan?.margin === undefined ? null : <AllowCloseOut />}
        </>
      )}
    </Action>
  );
}

function SetFloor({ plan, margin }: Plan): ReactElement {
  return (
    <Action
      name="Set margin"
      verb="Save the rate"
      isOffered={useMayMoveMoney() && margin !== undefined}
      effect={`The accounts of ${plan} need at least this margin rate, also for open positions. “none” removes it.`}
      run={(reason, form) => {
        const [rate, symbols] = [textIn(form, 'rate'), textIn(form, 'symbols').match(/[^\s,]+/g)];
        const floor = {
          minMarginRate: rate === 'none' ? null : rate,
          ...(symbols === null ? {} : { symbols }),
        };
        return api.POST(
          '/v1/operator/plans',
          { body: { plan, ...floor, ...consentIn(form, reason) } },
          COPYING,
        );
      }}
    >
      <Text label="Rate floor" name="rate" hint="such as 3.33%" required />
      <Text label="Symbols" name="symbols" hint="all that have no rate of their own in this plan" />
      <AllowCloseOut />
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
          ...consentIn(form, reason),
        };
        return api.POST('/v1/operator/plans/default', { body }, COPYING);
      }}
    >
      <PlanField initial={initial} />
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
            const body = { accountId, plan: textIn(form, 'plan'), ...consentIn(form, reason) };
            return api.PATCH('/v1/operator/trading-rules', { body });
          }}
        >
          <PlanField initial={name} />
          <AllowCloseOut />
        </Action>
        {plan === undefined && commissions.length === 0 ? null : <SetCommission accountId={accountId} />}
      </div>
    </div>
  );
}
