import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useFilter } from '../address';
import { api, usePages } from '../api';
import { usePeople, useSchedules } from '../books';
import { useToday } from '../clock';
import { difference, exactMoney, isZero, quantityText, sumByCurrency } from '../figures';
import { AccountChoice, DayFilter, useDay } from '../filters';
import { Age, Card, Data, Title } from '../parts';
import type { Schemas } from '../schemas';
import { DataTable } from '../table';
import { scopeOf } from './controls';

type Schedule = Schemas['CommissionSchedule'];

export function CommissionsPage(): ReactElement {
  return (
    <>
      <Title>Commissions</Title>
      <Card title="Schedules">
        <p className="quiet">The most specific schedule applies. An order keeps that of its acceptance.</p>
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

function Schedules(): ReactElement {
  const nameOf = usePeople();
  return (
    <Data of={useSchedules()}>
      {({ schedules }) => (
        <DataTable
          name="Commission schedules"
          noun="schedule"
          sortKey="sort-schedules"
          rows={schedules}
          keyOf={scopeOf}
          empty="No schedule is set, so new orders are free."
          columns={[
            { name: 'For', text: scopeOf },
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
                { name: 'Account', text: (row) => row.accountId },
                {
                  name: 'Day',
                  text: ({ day }) => day,
                  cell: (row) => <Link href={`/days/${row.accountId}/${row.day}`}>{row.day}</Link>,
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
