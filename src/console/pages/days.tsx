import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { choiceText, waitText } from '../../domain/closing-days';
import { nextDay } from '../../domain/trading-day';
import { accountColumn } from '../tables/account-column';
import { dayPath } from '../frame/address';
import { Action } from '../actions/action';
import { api, readAll, useLive, usePages } from '../api/api';
import { useNightState, usePeople } from '../api/books';
import { boundsOf, useToday } from '../api/clock';
import { DayFilter, useDay } from '../tables/filters';
import { useAwaited } from '../frame/known';
import { Card, Data, Title } from '../frame/parts';
import { ShortTable } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { deedText, namesText } from '../format/words';
import { useClosing } from './close-days';
import { UnresolvedList, unresolvedWarning, useUnresolved } from './unresolved';

type AccountDay = Schemas['DayList']['accounts'][number];

const SLOWLY = { refetchInterval: 30_000 };

const readDay = (day: string) => (page: { readonly limit: number }) =>
  api.GET('/v1/operator/days', { params: { query: { day, ...page } } });
const isOpen = ({ closed, coveredBy }: AccountDay): boolean => closed === null && coveredBy === undefined;

function useOpenDays() {
  return useLive(['open days'], () => api.GET('/v1/operator/open-days'), SLOWLY);
}

export function DaysPage(): ReactElement {
  return (
    <>
      <Title>End of day</Title>
      <AutoClose />
      <Card title="Open days" size={4}>
        <Data of={useOpenDays()}>
          {({ days }) => (
            <ShortTable
              name="Open days"
              rows={days}
              keyOf={({ day }) => day}
              empty="No ended day with trades is open (last 30 days). Today can be closed once it has ended."
              columns={[
                {
                  name: 'Day',
                  text: ({ day }) => day,
                  cell: ({ day }) => <Link href={`/days?day=${day}`}>{day}</Link>,
                },
                { name: 'Accounts with trades', isNumber: true, text: ({ accounts }) => String(accounts) },
              ]}
            />
          )}
        </Data>
      </Card>
      <Reports />
    </>
  );
}

function AutoClose(): ReactElement {
  return (
    <Card title="Auto-close">
      <Data of={useNightState()}>
        {({ autoClose }) =>
          autoClose === undefined ? (
            <p className="quiet">
              Off: no day closes by itself. <code>tekil statement auto-close</code> turns it on.
            </p>
          ) : (
            <>
              <p className={autoClose.waits.length === 0 ? 'dot' : 'quiet'}>On: {choiceText(autoClose)}.</p>
              {autoClose.waits.map((wait) => (
                <p key={waitText(wait)} className="late">
                  {waitText(wait)}.
                </p>
              ))}
            </>
          )
        }
      </Data>
    </Card>
  );
}

function Reports(): ReactElement {
  const today = useToday();
  const yesterday = nextDay(today, -1);
  const day = useDay('day', yesterday);
  const { from, to } = boundsOf(day);
  const nameOf = usePeople();
  const { paging, ...accounts } = usePages(['days', day], readDay(day), (page) => page.accounts);
  const stateOf = ({ closed, coveredBy }: AccountDay): string => {
    if (closed !== null) return `closed by ${deedText(nameOf(closed.by), closed.at, closed.reason)}`;
    return coveredBy === undefined ? 'open' : `closed with ${coveredBy}`;
  };
  return (
    <Card
      title="Reports"
      size={8}
      more={
        day < today ? (
          <CloseAll day={day} areMany={paging.hasMore} hasOpen={accounts.data?.some(isOpen) === true} />
        ) : null
      }
    >
      <div className="filters">
        <DayFilter label="Trading day" name="day" initial={yesterday} last={today} />
        <p className="quiet">
          {minuteText(from)} to {minuteText(to)} UTC
        </p>
      </div>
      <Data of={accounts}>
        {(rows) => (
          <DataTable
            name="Reports"
            noun="account"
            rows={rows}
            {...paging}
            keyOf={({ accountId }) => accountId}
            empty="No account has traded yet."
            columns={[
              accountColumn(({ accountId }) => dayPath({ accountId, day })),
              { name: 'State', text: stateOf },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function CloseAll({
  day,
  areMany,
  hasOpen,
}: {
  readonly day: string;
  readonly areMany: boolean;
  readonly hasOpen: boolean;
}): ReactElement {
  const earlier =
    useAwaited(useOpenDays())
      ?.days.map((each) => each.day)
      .filter((each) => each < day) ?? [];
  const unresolved = useUnresolved();
  const { run, progress } = useClosing(day, () =>
    readAll(readDay(day), (page) => page.accounts.filter(isOpen).map(({ accountId }) => accountId), Infinity),
  );
  const skipped =
    earlier.length === 0 ? '' : `Earlier open days get no report of their own: ${namesText(earlier)}. `;
  return (
    <Action
      name="Close for all accounts"
      isOffered={areMany || hasOpen}
      effect={`Stores the reports of ${day} that are still open. What belongs to the day and arrives later is in the next report.`}
      question={() =>
        `${unresolvedWarning(unresolved)}${skipped}A closed day cannot be opened again. Close it?`
      }
      run={run}
    >
      {areMany ? (
        <p className="late">
          This dialog closes one account after another. If you leave it, it stops, and you can run it again.
          For thousands, use <code>tekil statement close-day --all-accounts</code>.
        </p>
      ) : null}
      {progress}
      <UnresolvedList accounts={unresolved} />
    </Action>
  );
}
