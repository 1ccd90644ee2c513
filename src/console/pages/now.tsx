import { keepPreviousData } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { orderPath } from '../address';
import { api, useLive, useRead } from '../api';
import {
  useInstruments,
  useKnownQuotes,
  useOpenCount,
  useOverview,
  usePositions,
  useProfits,
  type Position,
} from '../books';
import { useToday } from '../clock';
import { closingPrice, positionColumns, useOrderColumns, usePriceDoubts } from '../columns';
import { faultTasks, type Task } from '../faults';
import {
  currencyOf,
  isZero,
  moneyText,
  openProfit,
  quantityText,
  sumByCurrency,
  type Money,
} from '../figures';
import { useAwaited } from '../known';
import { marginTasks } from '../margin';
import { Age, Card, Data, Money as MoneyText, Title } from '../parts';
import type { Schemas } from '../schemas';
import { ShortTable } from '../rows';
import { readTasks } from '../tasks';
import { countText } from '../words';
import { LastHour, ordersOf, sumOf } from './last-hour';

type Overview = Schemas['Overview'];

const SHOWN_ROWS = 10;
const REFRESH_MS = 5_000;

export function NowPage(): ReactElement {
  const overview = useOverview();
  return (
    <>
      <Title>Now</Title>
      <Card title="Today's realised P&L" size={3}>
        <ProfitToday />
      </Card>
      <Card title="Open orders" size={3}>
        <OpenOrders />
      </Card>
      <Card title="Orders this hour" size={3}>
        <Data of={overview}>{(data) => <OrdersThisHour {...data} />}</Data>
      </Card>
      <Card title="Latency" size={3}>
        <Data of={overview}>{(data) => <Latency {...data} />}</Data>
      </Card>
      <Card title="Needs attention" size={4}>
        <Data of={overview}>{(data) => <Tasks overview={data} />}</Data>
      </Card>
      <Card title="Working orders" size={8} more={<AllWorking />}>
        <WorkingOrders />
      </Card>
      <Card title="Positions" size={7} more={<AllPositions />}>
        <OpenPositions />
      </Card>
      <Card
        title="The last hour"
        size={5}
        more={<span className="quiet">orders a minute; dashed: latency</span>}
      >
        <Data of={overview}>{({ minutes }) => <LastHour minutes={minutes} />}</Data>
      </Card>
    </>
  );
}

function Figure({
  about,
  children,
}: {
  readonly about: string;
  readonly children: ReactElement | string;
}): ReactElement {
  return (
    <>
      <div className="figure">{children}</div>
      <div className="quiet">{about}</div>
    </>
  );
}

/** Money of different currencies is never added. */
function ProfitToday(): ReactElement {
  const instrumentOf = useInstruments();
  const profits = useAwaited(useProfits(useToday()));
  const [first = { amount: '0', currency: '' }, ...others] = sumByCurrency(
    (profits ?? []).map(({ symbol, realisedProfit }) => ({
      amount: realisedProfit,
      currency: currencyOf(symbol, instrumentOf(symbol)),
    })),
  );
  const textOf = (sums: readonly Money[]): string =>
    sums.map(({ amount, currency }) => moneyText(amount, currency)).join(', ');
  const positions = useOpenPositions();
  const open = textOf(useOpenProfits(positions)) || 'unknown';
  const unrealised = [`unrealised ${open}`, usePriceDoubts(positions)].filter(Boolean).join(', ');
  const texts = [textOf(others), positions.length === 0 ? 'no open position' : unrealised];
  return (
    <Figure about={texts.filter(Boolean).join(' · ')}>
      <MoneyText {...first} />
    </Figure>
  );
}

function useOpenPositions(): readonly Position[] {
  return (useAwaited(usePositions(undefined)) ?? []).filter(({ quantity }) => !isZero(quantity));
}

function useOpenProfits(positions: readonly Position[]): readonly Money[] {
  const instrumentOf = useInstruments();
  const quotes = useKnownQuotes();
  return sumByCurrency(
    positions.flatMap((position) => {
      const quote = quotes.find(({ symbol }) => symbol === position.symbol);
      const amount = openProfit(position, closingPrice(position, quote));
      const currency = currencyOf(position.symbol, instrumentOf(position.symbol));
      return amount === undefined ? [] : [{ amount, currency }];
    }),
  );
}

function OpenOrders(): ReactElement {
  const { openOrders = 0, accounts = 0, cancelsRequested = 0 } = useOpenCount() ?? {};
  const cancels = cancelsRequested === 0 ? '' : ` · ${cancelsRequested} being cancelled`;
  return (
    <Figure about={`${countText(accounts, 'account')}${cancels}`}>{quantityText(String(openOrders))}</Figure>
  );
}

function OrdersThisHour({ minutes }: Overview): ReactElement {
  const orders = sumOf(minutes, ordersOf);
  const refused = orders - sumOf(minutes, ({ accepted }) => accepted);
  const retries = sumOf(minutes, ({ duplicates }) => duplicates['clients'] ?? 0);
  return (
    <Figure
      about={`${quantityText(String(refused))} refused · ${countText(retries, 'retry')} answered again`}
    >
      {quantityText(String(orders))}
    </Figure>
  );
}

function Latency({ minutes, slowAnswerMs: slowMs }: Overview): ReactElement {
  const times = minutes.flatMap(({ answerMs }) => answerMs ?? []).toSorted((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)];
  return (
    <Figure about={slowMs === null ? 'no order this hour' : `99th percentile ${slowMs} ms`}>
      {median === undefined ? 'none' : `${median} ms`}
    </Figure>
  );
}

function Tasks({
  overview: { tasks: counts, checks, margin = [] },
}: {
  readonly overview: Overview;
}): ReactElement {
  const quotes = useKnownQuotes();
  const read = useRead({
    queryKey: ['tasks', counts],
    queryFn: () => readTasks(counts),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  return (
    <Data of={read}>
      {(found) => <TaskList tasks={[...marginTasks(margin), ...found, ...faultTasks(checks, quotes)]} />}
    </Data>
  );
}

function TaskList({ tasks }: { readonly tasks: readonly Task[] }): ReactElement {
  if (tasks.length === 0) return <p className="empty">Nothing. Everything is in order.</p>;
  return (
    <div className="tasks">
      {tasks.map(({ path, title, about, since }) => (
        <Link key={path + title + about} href={path} className="task">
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

function AllPositions(): ReactElement {
  return <Link href="/positions">all {quantityText(String(useOpenPositions().length))}</Link>;
}

function OpenPositions(): ReactElement {
  const quotes = useKnownQuotes();
  return (
    <ShortTable
      name="Positions"
      rows={useOpenPositions().slice(0, SHOWN_ROWS)}
      columns={positionColumns(useInstruments(), (name) => quotes.find(({ symbol }) => symbol === name))}
      keyOf={({ accountId, symbol }) => `${accountId} ${symbol}`}
      versionOf={({ updatedAt }) => updatedAt}
      empty="No account holds anything."
    />
  );
}
