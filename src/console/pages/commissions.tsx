import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { accountColumn } from '../tables/account-column';
import { dayPath, useFilter } from '../frame/address';
import { api, usePages } from '../api/api';
import { usePeople, useSchedules } from '../api/books';
import { usePlans } from '../api/client';
import { useToday } from '../api/clock';
import { difference, exactMoney, isZero, quantityText, sumByCurrency } from '../format/figures';
import { AccountChoice, DayFilter, useDay } from '../tables/filters';
import { useAwaited } from '../frame/known';
import { Age, Card, Data, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import type { Fact } from '../orders/tickets';
import { scopeOf } from './controls';
import { SetCommission } from './set-commission';

type Schedule = Schemas['CommissionSchedule'];

export function CommissionsPage(): ReactElement {
  return (
    <>
      <Title>Commissions</Title>
      <Card title="Schedules" more={<SetCommission />}>
        <p className="quiet">
          An account’s schedule comes first, then its plan’s, then a general one. An order keeps that of its
          acceptance.
        </p>
        <Schedules />
      </Card>
      <Card title="Earned by trading day">
        <Report />
      </Card>
    </>
  );
}

/** Such as `0.005 a unit + 0.01 %, at least 1, in USD`. */
function pricesText({ perUnit, percent, minimum, currency }: Schedule): string {
  const part = (amount: string, text: string): string[] =>
    isZero(amount) ? [] : [text.replace('#', quantityText(amount))];
  const rate = [...part(perUnit, '# a unit'), ...part(percent, '# %')].join(' + ');
  const prices = [rate, ...part(minimum, 'at least #')].filter((text) => text !== '');
  return prices.length === 0 ? 'free' : [...prices, `in ${currency ?? 'the quote currency'}`].join(', ');
}

export function commissionFacts(schedules: readonly Schedule[]): Fact[] {
  return schedules.map((each) => ({ name: `Commission ${each.symbol ?? ''}`, value: pricesText(each) }));
}

/** The schedules that apply to an account. One for all symbols hides the more general ones. */
export function useOwnSchedules(accountId: string, plan: Schemas['Plan'] | undefined): Schedule[] {
  const all = useAwaited(useSchedules({ accountId }))?.schedules ?? [];
  const of = (id: string | null) => all.filter((each) => each.accountId === id);
  return [of(accountId), plan?.commissions ?? [], of(null)].reduce((found, others) => [
    ...found,
    ...others.filter((other) => !found.some(({ symbol }) => symbol === null || symbol === other.symbol)),
  ]);
}

function ownerText({ plan, accountId, symbol }: Schedule): string {
  return scopeOf({ accountId: plan === undefined ? accountId : `plan ${plan}`, symbol });
}

function Schedules(): ReactElement {
  const ofPlans = usePlans().flatMap(({ commissions }) => commissions);
  const nameOf = usePeople();
  const { paging, ...list } = usePages(
    ['schedules', 'all'],
    (query) => api.GET('/v1/operator/commissions', { params: { query } }),
    (page) => page.schedules,
  );
  return (
    <Data of={list}>
      {(schedules) => (
        <DataTable
          name="Commission schedules"
          noun="schedule"
          sortKey="sort-schedules"
          rows={[...ofPlans, ...schedules]}
          {...paging}
          keyOf={ownerText}
          empty="No schedule is set, so no commission is charged."
          columns={[
            { name: 'For', text: ownerText },
            { name: 'Commission', text: pricesText },
            { name: 'Reason', isMinor: true, text: ({ reason }) => reason },
            { name: 'By', isMinor: true, text: ({ changedBy }) => nameOf(changedBy) },
            {
              name: 'Since',
              isMinor: true,
              text: ({ changedAt }) => changedAt,
              cell: ({ changedAt }) => <Age at={changedAt} />,
            },
          ]}
        />
      )}
    </Data>
  );
}

function Report(): ReactElement {
  const [{ accountId }] = useFilter();
  const today = useToday();
  const month = `${today.slice(0, 8)}01`;
  const period = {
    from: useDay('from', month),
    to: useDay('to', today),
    ...(accountId === undefined ? {} : { accountId }),
  };
  const { paging, ...days } = usePages(
    ['commissions', period],
    (page) => api.GET('/v1/operator/commissions/report', { params: { query: { ...period, ...page } } }),
    // The ledger has what the accounts have paid, as negative amounts.
    (page) => page.days.map(({ commissions, ...day }) => ({ ...day, amount: difference('0', commissions) })),
  );
  return (
    <>
      <div className="filters">
        <AccountChoice />
        <DayFilter label="First day" name="from" initial={month} last={today} />
        <DayFilter label="Last day" name="to" initial={today} last={today} />
      </div>
      <Data of={days}>
        {(rows) => (
          <>
            {paging.hasMore || rows.length === 0 ? null : (
              <p className="sum">
                Total:{' '}
                {sumByCurrency(rows)
                  .map(({ amount, currency }) => `${exactMoney(amount, currency)} ${currency}`)
                  .join(', ')}
              </p>
            )}
            <DataTable
              name="Commissions"
              noun="row"
              rows={rows}
              keyOf={(row) => `${row.accountId} ${row.currency} ${row.day}`}
              empty="No commission was charged in this period."
              {...paging}
              columns={[
                accountColumn(),
                {
                  name: 'Day',
                  text: ({ day }) => day,
                  cell: (row) => <Link href={dayPath(row)}>{row.day}</Link>,
                },
                { name: 'Currency', text: ({ currency }) => currency },
                {
                  name: 'Earned',
                  isNumber: true,
                  text: ({ amount }) => amount,
                  cell: ({ amount, currency }) => exactMoney(amount, currency),
                },
              ]}
            />
          </>
        )}
      </Data>
    </>
  );
}
