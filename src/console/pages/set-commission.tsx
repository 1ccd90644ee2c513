import type { ReactElement } from 'react';
import { ACCOUNT_ID } from '../../domain/order';
import { placesOf } from '../../domain/money-text';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { AccountField, Amount, Options, Text } from '../actions/fields';
import type { Change } from '../actions/sender';
import { Stored } from '../actions/stored';
import { startIn, type Texts } from '../actions/stored-values';
import { api, dataOf, useMayMoveMoney } from '../api/api';
import { readOwnRules, useSymbols } from '../api/books';
import { readPlan } from '../api/client';
import type { Schemas } from '../api/schemas';
import { isZero } from '../format/figures';

type Schedule = Schemas['CommissionSchedule'];

/** A scope's own schedule, if it has one, and the one that applies without it. */
type Present = Partial<Schedule> & { readonly inherited: Schedule | undefined };

interface Scope {
  readonly accountId?: string;
  readonly plan?: string;
  readonly symbol?: string;
}

const PRICES = ['perUnit', 'percent', 'minimum'] as const;

async function readPresent({ accountId, plan, symbol }: Scope): Promise<Present | undefined> {
  if (accountId !== undefined && !ACCOUNT_ID.test(accountId)) return undefined;
  // The general schedules come first.
  const query = accountId === undefined ? { limit: 200 } : { accountId };
  const { schedules } = await dataOf(api.GET('/v1/operator/commissions', { params: { query } }));
  const joined = accountId === undefined ? plan : (await dataOf(readOwnRules({ accountId }))).rules[0]?.plan;
  const ofPlan = joined === undefined ? [] : ((await readPlan(joined))?.commissions ?? []);
  const of = (id: string | null) => schedules.filter((each) => each.accountId === id);
  const applying = [accountId === undefined ? [] : of(accountId), ofPlan, of(null)].flatMap((level) =>
    [symbol, null].flatMap((name) => level.filter((each) => each.symbol === name)),
  );
  const own = applying.find(
    (each) =>
      each.accountId === (accountId ?? null) && each.plan === plan && each.symbol === (symbol ?? null),
  );
  return { ...own, inherited: applying.find((each) => each !== own) };
}

/** A new schedule replaces the inherited one as a whole, so it starts as its copy. */
function textsOfSchedule({ inherited, ...own }: Partial<Present>): Texts {
  const schedule = own.perUnit == null ? inherited : own;
  const charged = PRICES.filter((name) => !isZero(schedule?.[name] ?? '0'));
  const shown: readonly string[] = charged.length === 0 ? ['perUnit'] : charged;
  const prices = PRICES.map((name) => [name, shown.includes(name) ? (schedule?.[name] ?? '') : ''] as const);
  return { ...Object.fromEntries(prices), currency: schedule?.currency ?? '' };
}

const pricesIn = (form: FormData) => filledIn(form, PRICES, amountIn);
const isEmpty = (form: FormData): boolean => Object.keys(pricesIn(form)).length === 0;

function save(scope: Scope, reason: string, form: FormData): Change<unknown> {
  const { expected } = startIn(form);
  const head = { ...scope, expected, reason };
  if (isEmpty(form)) return api.POST('/v1/operator/commissions/remove', { body: head });
  const currency = textIn(form, 'currency').toUpperCase();
  const decimals = currency === expected['currency'] ? Number(expected['decimals']) : placesOf(currency).max;
  const unit = currency === '' ? {} : { currency, decimals };
  return api.POST('/v1/operator/commissions', { body: { ...head, ...pricesIn(form), ...unit } });
}

export function SetCommission(given: Omit<Scope, 'symbol'>): ReactElement {
  const symbols = useSymbols();
  const owner = given.accountId ?? given.plan;
  const ownerIn = (form: FormData): string => owner ?? textIn(form, 'accountId');
  const scopeIn = (form: FormData): Scope => ({ ...given, ...filledIn(form, ['accountId', 'symbol']) });
  return (
    <Action
      name="Set commission"
      verb="Save the schedule"
      isOffered={useMayMoveMoney()}
      effect={(form) =>
        `Replaces the schedule for new orders of ${ownerIn(form) || 'all accounts'}. 0 is free.`
      }
      question={(form) => {
        if (isEmpty(form)) return 'Without any price, the schedule is removed. Remove it?';
        return ownerIn(form) === '' ? 'This concerns all accounts. Change it?' : undefined;
      }}
      run={(reason, form) => save(scopeIn(form), reason, form)}
    >
      {(form) => (
        <Stored
          names={[...PRICES, 'currency', 'decimals']}
          subject={JSON.stringify(scopeIn(form))}
          read={() => readPresent(scopeIn(form))}
          texts={textsOfSchedule}
        >
          <div className="filters">
            {owner === undefined ? <AccountField hint="all" /> : null}
            <Options label="Symbol" name="symbol" none="all" options={symbols} />
            <Amount label="Per unit" name="perUnit" />
            <Amount label="Percent of notional" name="percent" />
            <Amount label="Minimum per order" name="minimum" />
            <Text label="Currency" name="currency" hint="quote currency" />
          </div>
        </Stored>
      )}
    </Action>
  );
}
