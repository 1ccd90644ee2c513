import { keepPreviousData } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { orderPath } from '../frame/address';
import { api, useLive, useRead } from '../api/api';
import {
  useFeatures,
  useKnownQuotes,
  useNightState,
  useOpenCount,
  useOverview,
  useRisks,
} from '../api/books';
import { serverTimeMs } from '../api/clock';
import { useOrderColumns } from '../tables/columns';
import { causeTasks, faultTasks } from '../trading/faults';
import { quantityText } from '../format/figures';
import { useAwaited } from '../frame/known';
import { Age, Card, Data, Figure, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { ShortTable } from '../tables/rows';
import {
  CALLS,
  closedAccountTasks,
  dayTasks,
  nightTasks,
  readTasks,
  RISKS,
  riskTasks,
} from '../trading/tasks';
import { LastHour } from './last-hour';

type RiskKind = Schemas['Risk']['kind'];

const SHOWN_ROWS = 10;
const REFRESH_MS = 5_000;

const MARGIN_TILES = {
  'Margin calls': CALLS,
  'Close-outs today': ['CLOSED_OUT'],
} as const;
const TILES = { Debts: ['DEBT'], 'Without terms': ['NO_TERMS'], 'Failed stop losses': ['NO_STOP'] } as const;

export function NowPage(): ReactElement {
  const overview = useOverview();
  const { hasMargin } = useFeatures();
  return (
    <>
      <Title>Now</Title>
      <div className="tiles">
        {Object.entries(hasMargin ? { ...MARGIN_TILES, ...TILES } : TILES).map(([name, kinds]) => (
          <Figure key={name} name={name}>
            <RiskCount kinds={kinds} />
          </Figure>
        ))}
      </div>
      <Card title="Needs attention" size={7}>
        <Tasks />
      </Card>
      <Card title="The last hour" size={5} more={<span className="quiet">orders a minute</span>}>
        <Data of={overview}>{({ minutes }) => <LastHour minutes={minutes} />}</Data>
      </Card>
      <Card title="Working orders" more={<AllWorking />}>
        <WorkingOrders />
      </Card>
    </>
  );
}

function RiskCount({ kinds }: { readonly kinds: readonly RiskKind[] }): ReactElement {
  const risks = useAwaited(useRisks())?.risks.filter(({ kind }) => kinds.includes(kind)) ?? [];
  if (risks[0] === undefined) return <>0</>;
  const { path, isUrgent = false } = RISKS[risks[0].kind];
  return (
    <Link href={path} className={isUrgent ? 'fault' : 'late'}>
      {quantityText(String(risks.reduce((sum, { count }) => sum + count, 0)))}
    </Link>
  );
}

/** What is known is listed at once. That nothing is wrong takes a current answer to every question. */
function Tasks(): ReactElement {
  const [overview, risks, night] = [useOverview(), useRisks(), useNightState()];
  const { tasks: counts, checks } = overview.data ?? { tasks: [], checks: [] };
  const { risks: found, closedAccounts } = risks.data ?? { risks: [] };
  const others = useRead({
    queryKey: ['tasks', counts],
    queryFn: () => readTasks(counts),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  const stops = found.filter(({ kind }) => kind === 'NO_STOP').flatMap(riskTasks);
  const tasks = [
    ...causeTasks(checks),
    ...found.flatMap(riskTasks),
    ...closedAccountTasks(closedAccounts),
    ...(night.data === undefined ? [] : [...nightTasks(night.data), ...dayTasks(night.data, serverTimeMs())]),
    ...(others.data?.filter(({ path }) => !stops.some((stop) => stop.path === path)) ?? []),
    ...faultTasks(checks, useKnownQuotes()),
  ];
  const gap = [overview, risks, night, others].find(
    ({ data, error, isOutdated }) => data === undefined || error !== null || isOutdated === true,
  );
  return (
    <div className="tasks">
      {gap === undefined ? null : <Data<unknown> of={gap}>{() => null}</Data>}
      {gap === undefined && tasks.length === 0 ? (
        <p className="dot">Nothing. Everything is in order.</p>
      ) : null}
      {tasks.map(({ path, title, about, since, isUrgent = false }) => (
        <Link
          key={path + title + (path.startsWith('/accounts/') ? '' : about)}
          href={path}
          className={isUrgent ? 'task urgent' : 'task'}
        >
          <strong>{title}</strong>
          {since === undefined ? null : <Age at={since} />}
          <span>{about}</span>
        </Link>
      ))}
    </div>
  );
}

function AllWorking(): ReactElement {
  return <Link href="/orders?status=open">all {quantityText(String(useOpenCount()?.openOrders ?? 0))}</Link>;
}

function WorkingOrders(): ReactElement {
  const query = { status: 'open', limit: SHOWN_ROWS } as const;
  const page = useLive(['orders', 'working'], () => api.GET('/v1/operator/orders', { params: { query } }));
  return (
    <ShortTable
      name="Working orders"
      rows={useAwaited(page)?.orders ?? []}
      columns={useOrderColumns('card')}
      keyOf={orderPath}
      versionOf={({ updatedAt }) => updatedAt}
      empty="No order is open."
    />
  );
}
