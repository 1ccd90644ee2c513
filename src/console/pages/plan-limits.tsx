import type { ReactElement } from 'react';
import { PLAN_LIMITS } from '../../domain/trading-rules';
import { Action, textIn } from '../actions/action';
import { Options } from '../actions/fields';
import { Stored } from '../actions/stored';
import { changedIn, requireChange, startIn, textsOf } from '../actions/stored-values';
import { api, useMayMoveMoney } from '../api/api';
import { useSymbols } from '../api/books';
import { readPlan } from '../api/client';
import type { Schemas } from '../api/schemas';
import { limitOf, limitsText } from '../trading/rules';
import { LimitFields } from './change-rule';

type Plan = Schemas['Plan'];

export function limitFacts(limits: Plan['limits'] = []): { name: string; value: string }[] {
  return limits.map((each) => ({
    name: `Limits for ${each.symbol ?? 'all symbols'}`,
    value: limitsText(each),
  }));
}

function limitsIn(form: FormData): object {
  const changed = PLAN_LIMITS.filter((name) => changedIn(form).includes(name));
  const valueOf = (name: string) =>
    name === 'valueCurrency' ? textIn(form, name) || null : limitOf(name, textIn(form, name) || 'none');
  return requireChange(Object.fromEntries(changed.map((name) => [name, valueOf(name)])));
}

export function SetLimits({ plan: shown }: { readonly plan: Plan }): ReactElement {
  const { plan } = shown;
  const symbols = useSymbols();
  return (
    <Action
      name="Set limits"
      verb="Save the limits"
      isOffered={useMayMoveMoney()}
      effect={`They apply to each account of ${plan}, unless another rule is stricter. Clear a field to remove its limit.`}
      run={(reason, form) => {
        const symbol = textIn(form, 'symbol');
        const scope = symbol === '' ? { plan } : { plan, symbols: [symbol] };
        const body = { ...scope, ...limitsIn(form), expected: startIn(form).expected, reason };
        return api.POST('/v1/operator/plans', { body });
      }}
    >
      {(form) => (
        <Stored
          names={['limits']}
          subject={textIn(form, 'symbol')}
          shown={shown}
          read={() => readPlan(plan)}
          texts={({ limits }: Partial<Plan>) =>
            textsOf(
              limits?.find(({ symbol }) => (symbol ?? '') === textIn(form, 'symbol')) ?? {},
              PLAN_LIMITS,
            )
          }
        >
          <div className="filters">
            <Options label="Symbol" name="symbol" none="all" options={symbols} />
            <LimitFields />
          </div>
        </Stored>
      )}
    </Action>
  );
}
