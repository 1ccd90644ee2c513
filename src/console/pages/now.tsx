import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { orderPath } from '../address';
import { api, useLive } from '../api';
import {
  useInstruments,
  useOpenCount,
  useOverview,
  usePositions,
  useProfits,
  useQuotes,
  type Position,
} from '../books';
import { useToday } from '../clock';
import { closingPrice, positionColumns, useOldPrices, useOrderColumns } from '../columns';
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
      <ProfitToday />
      <OpenOrders />
      <LastFigures />
      <Card title="Needs attention" size={4}>
        <Data of={overview}>{(data) => <Tasks overview={data} />}</Data>
      </Card>
      <WorkingOrders />
      <OpenPositions />
      <Card title="The last hour" size={5} more={<span className="quiet">orders a minute, dashed: ms</span>}>
        <Data of={overview}>{({ minutes }) => <LastHour minutes={minutes} />}</Data>
      </Card>
    </>
  );
}

function Figure({
  title,
  about,
  children,
}: {
  readonly title: string;
  readonly about: string;
  readonly children: ReactElement | string;
}): ReactElement {
  return (
    <Card title={title} size={3}>
      <div className="figure">{children}</div>
      <div className="quiet">{about}</div>
    </Card>
  );
}

/** Money of different currencies is never added. */
function ProfitToday(): ReactElement {
  const instrumentOf = useInstruments();
  const profits = useProfits(useToday()).data;
  const [first = { amount: '0', currency: '' }, ...others] = sumByCurrency(
    (profits ?? []).map(({ symbol, realisedProfit }) => ({
      amount: realisedProfit,
      currency: currencyOf(symbol, instrumentOf(symbol)),
    })),
  );
  const textOf = (sums: readonly Money[]): string =>
    sums.map(({ amount, currency }) => moneyText(amount, currency)).join(', ');
  const open = textOf(useOpenProfits());
  const oldPrices = useOldPrices(usePositions().data ?? []);
  const texts = [
    ...(others.length === 0 ? [] : [textOf(others)]),
    ...(open === '' ? [] : [`unrealised ${open} ${oldPrices}`.trimEnd()]),
  ];
  return (
    <Figure title="Today's realised P&L" about={texts.join(' · ') || 'no open position'}>
      {profits === undefined ? '…' : <MoneyText {...first} />}
    </Figure>
  );
}

function useOpenProfits(): readonly Money[] {
  const instrumentOf = useInstruments();
  const quotes = useQuotes().data?.symbols ?? [];
  const positions = usePositions().data ?? [];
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
  const count = useOpenCount();
  const { accounts = 0, cancelsRequested = 0 } = count ?? {};
  const cancels = cancelsRequested === 0 ? '' : ` · ${cancelsRequested} being cancelled`;
  return (
    <Figure title="Open orders" about={`${countText(accounts, 'account')}${cancels}`}>
      {count === undefined ? '…' : quantityText(String(count.openOrders))}
    </Figure>
  );
}

function LastFigures(): ReactElement {
  const { data, error } = useOverview();
  if (data === undefined || error !== null) {
    const about = error === null ? 'loading' : 'no answer';
    return (
      <>
        <Figure title="Orders this hour" about={about}>
          …
        </Figure>
        <Figure title="Latency" about={about}>
          …
        </Figure>
      </>
    );
  }
  const { minutes, slowAnswerMs: slowMs } = data;
  const orders = sumOf(minutes, ordersOf);
  const refused = orders - sumOf(minutes, ({ accepted }) => accepted);
  const retries = sumOf(minutes, ({ duplicates }) => duplicates['clients'] ?? 0);
  const times = minutes.flatMap(({ answerMs }) => answerMs ?? []).toSorted((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)];
  return (
    <>
      <Figure
        title="Orders this hour"
        about={`${quantityText(String(refused))} refused · ${countText(retries, 'retry')} answered again`}
      >
        {quantityText(String(orders))}
      </Figure>
      <Figure title="Latency" about={slowMs === null ? 'no order this hour' : `99th percentile ${slowMs} ms`}>
        {median === undefined ? 'none' : `${median} ms`}
      </Figure>
    </>
  );
}

function Tasks({ overview: { tasks: counts, checks } }: { readonly overview: Overview }): ReactElement {
  const quotes = useQuotes().data?.symbols ?? [];
  const read = useQuery({
    queryKey: ['tasks', counts],
    queryFn: () => readTasks(counts),
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  return <Data of={read}>{(found) => <TaskList tasks={[...found, ...faultTasks(checks, quotes)]} />}</Data>;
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

function WorkingOrders(): ReactElement {
  const query = { status: 'open', limit: SHOWN_ROWS } as const;
  const orders = useLive(['orders', 'working'], () => api.GET('/v1/operator/orders', { params: { query } }));
  const count = useOpenCount()?.openOrders ?? 0;
  const columns = useOrderColumns();
  return (
    <Card
      title="Working orders"
      size={8}
      more={<Link href="/orders?status=open">all {quantityText(String(count))}</Link>}
    >
      <Data of={orders}>
        {(page) => (
          <ShortTable
            name="Working orders"
            rows={page.orders}
            columns={columns}
            keyOf={orderPath}
            versionOf={({ updatedAt }) => updatedAt}
            empty="No order is open."
          />
        )}
      </Data>
    </Card>
  );
}

function OpenPositions(): ReactElement {
  const instrumentOf = useInstruments();
  const positions = usePositions();
  const quotes = useQuotes().data?.symbols ?? [];
  const columns = positionColumns(instrumentOf, (name) => quotes.find(({ symbol }) => symbol === name));
  const isOpen = ({ quantity }: Position): boolean => !isZero(quantity);
  return (
    <Card
      title="Positions"
      size={7}
      more={<Link href="/positions">all {positions.data?.filter(isOpen).length}</Link>}
    >
      <Data of={positions}>
        {(all) => (
          <ShortTable
            name="Positions"
            rows={all.filter(isOpen).slice(0, SHOWN_ROWS)}
            columns={columns}
            keyOf={({ accountId, symbol }) => `${accountId} ${symbol}`}
            versionOf={({ updatedAt }) => updatedAt}
            empty="No account holds anything."
          />
        )}
      </Data>
    </Card>
  );
}
