import type { ReactElement } from 'react';
import { TRIPLE_DAYS } from '../../domain/nights/swap';
import { Action, amountIn, filledIn, textIn } from '../actions/action';
import { api, dataOf, useLive, useMayMoveMoney } from '../api/api';
import { useSymbols } from '../api/books';
import { useToday } from '../api/clock';
import { Amount, closeOutConsent, Consent, Options, Text } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn } from '../actions/stored-values';
import { quantityText } from '../format/figures';
import { Card, Data, FundsHint, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { fieldName } from '../format/words';

type Rate = Schemas['SwapRate'];

const COLUMNS: readonly Column<Rate>[] = [
  { name: 'Symbol', text: ({ symbol }) => symbol ?? 'all symbols' },
  { name: 'Plan', under: 'Symbol', text: ({ plan }) => plan ?? 'all plans' },
  { name: 'Long', isNumber: true, text: ({ long }) => long, cell: ({ long }) => quantityText(long) },
  {
    name: 'Short',
    under: 'Long',
    isNumber: true,
    text: ({ short }) => short,
    cell: ({ short }) => quantityText(short),
  },
  {
    name: 'Unit',
    text: ({ pointSize, daysPerYear }) =>
      pointSize === undefined
        ? daysPerYear === undefined
          ? ''
          : `% a year of ${daysPerYear} days`
        : `points of ${pointSize}`,
  },
  { name: 'Triple day', under: 'Symbol', text: ({ tripleDay }) => tripleDay ?? 'none' },
  { name: 'From', under: 'Unit', text: ({ from }) => from },
  { name: 'Action', isNumber: true, text: () => '', cell: (rate) => <SetRate present={rate} /> },
];

const useRates = () => useLive(['swaps'], () => api.GET('/v1/operator/swaps'));

export function SwapsPage(): ReactElement {
  return (
    <Card title="Swap rates" more={<SetRate />}>
      <Title>Swap rates</Title>
      <FundsHint task="set a swap rate" />
      <Data of={useRates()}>
        {({ rates }) => (
          <DataTable
            name="Swap rates"
            noun="rate"
            rows={rates}
            columns={COLUMNS}
            keyOf={({ plan, symbol, from }) => [plan, symbol, from].join()}
            empty="No swap is charged."
          />
        )}
      </Data>
    </Card>
  );
}

const TERMS = ['long', 'short', 'tripleDay', 'pointSize', 'daysPerYear'];

/** The rate that the form replaces: the one in force on its first day. The page's list has none that has ended before today. */
function replacedIn(form: FormData, rates: readonly Rate[], today: string) {
  const { symbol, plan, from = '' } = filledIn(form, ['symbol', 'plan', 'from']);
  const day = /^\d{4}-\d\d-\d\d$/.test(from) ? from : today;
  const among = (all: readonly Rate[]): Rate | undefined =>
    all.findLast((each) => each.symbol === symbol && each.plan === plan && each.from <= day);
  const read = async () =>
    among((await dataOf(api.GET('/v1/operator/swaps', { params: { query: { from: day } } }))).rates);
  return {
    subject: JSON.stringify([symbol, plan, day]),
    shown: among(rates),
    read: day < today ? read : undefined,
  };
}

const field = (name: keyof Rate) => ({ name, label: fieldName(name) });

function SetRate({ present }: { readonly present?: Rate }): ReactElement {
  const [rates, today, symbols] = [useRates().data?.rates ?? [], useToday(), useSymbols()];
  const save = (reason: string, form: FormData) => {
    const rate = {
      ...filledIn(form, ['symbol', 'tripleDay']),
      ...filledIn(form, ['long', 'short', 'pointSize'], amountIn),
      ...(textIn(form, 'daysPerYear') === '' ? {} : { daysPerYear: Number(amountIn(form, 'daysPerYear')) }),
    } as Schemas['SwapTerms'];
    const body = {
      ...filledIn(form, ['plan', 'from']),
      rates: [rate],
      allowHigh: form.has('allowHigh'),
      ...closeOutConsent(form),
      expected: startIn(form).expected,
      reason,
    };
    return api.POST('/v1/operator/swaps', { body });
  };
  return (
    <Action
      name={present === undefined ? 'New rate' : 'Change'}
      title="Swap rate"
      verb="Save rate"
      isMain={present === undefined}
      isOffered={useMayMoveMoney()}
      effect="Clients pay a negative rate each night, and earn a positive one. A first day in the past revises the nights since then."
      run={save}
    >
      {(form) => (
        <Stored names={TERMS} {...replacedIn(form, rates, today)}>
          <div className="filters">
            <Options
              {...field('symbol')}
              initial={present?.symbol ?? ''}
              none="all, swap-free"
              options={symbols}
            />
            <Text {...field('plan')} initial={present?.plan ?? ''} hint="all plans" />
            <Text
              name="from"
              label="First day"
              initial={present !== undefined && present.from > today ? present.from : ''}
              hint="today"
            />
            <Amount {...field('long')} required />
            <Amount {...field('short')} required />
            <Options {...field('tripleDay')} none="none" options={TRIPLE_DAYS} />
            <Amount {...field('pointSize')} hint="if in points" />
            <Amount {...field('daysPerYear')} hint="if in % a year" />
          </div>
          <Consent name="allowHigh">Allow a high rate, which seems to be in another unit</Consent>
        </Stored>
      )}
    </Action>
  );
}
