import type { DayReport } from '../../contracts/day-report';
import { orderResource } from '../../contracts/order-api';
import type { TradingDays } from '../../domain/trading-day';
import { lookupOf, rowsOfEach, type Lookup } from '../for-each-item';
import { isOpen } from '../order-status';
import { listOrdersById } from '../orders/orders';
import { rfc3339, type PoolClient, type Queryable } from '../pool';
import { followsTrades } from '../positions/day-money';
import { findDayBalances } from './day-balances';
import { findDayPositions, type ClosedDay, type Place, type Span } from './day-entries';
import { listDayOrders } from './day-orders';
import { listDayChanges, listDayTrades } from './day-trades';
import { findValuations, itemised } from './day-valuation';
import { listDifferences } from './differences';

/** Makes the reports of a page of accounts, with as many statements as for one. */

const SHOWN_OPEN = 200;

/** SQL that begins the snapshot of reports. The estimates for a page are high enough to start the compiler, which never pays. */
export const REPORT_SNAPSHOT = `set transaction isolation level repeatable read; set local enable_seqscan = off; set local jit = off`;

export interface MadeReport {
  readonly report: DayReport;
  readonly places: Readonly<Record<string, Place>>;
}

type Reported = Pick<Span, 'accountId' | 'previous' | 'knownBy'>;
type Period = Readonly<Record<'firstDay' | 'day', string>>;

/** Finds the last closed day of each account before a day. */
export async function findAllLastClosed(
  queryable: Queryable,
  accountIds: readonly string[],
  before = 'infinity',
): Promise<Lookup<string, ClosedDay | undefined>> {
  const rowsOf = await rowsOfEach<string, ClosedDay>(queryable, accountIds, {
    columns: { 'account_id text': (id) => id, 'before text': () => before },
    text: `
      select day::text as "day", report ->> 'to' as "to", ${rfc3339('closed_at')} as "closedAt", places as "places",
             ${followsTrades('r')} as "followsTrades",
             (select coalesce(jsonb_object_agg(b ->> 'currency', b -> 'lastSequence'), '{}')
              from jsonb_array_elements(report -> 'balances') b) as "entries"
      from (select * from day_reports where account_id = s.account_id and day < s.before::date order by day desc limit 1) r`,
  });
  return (accountId) => rowsOf(accountId)[0];
}

/** Makes the report of one account, see `makeReports`. */
export async function makeReport(
  connection: PoolClient,
  request: Reported & Period,
  days: TradingDays,
): Promise<MadeReport> {
  return (await makeReports(connection, [request], request, days))(request);
}

/**
 * Makes reports that end with `day`. Each begins where the previous one has ended or, without one, with `firstDay`. Call it in
 * `REPORT_SNAPSHOT`.
 */
export async function makeReports(
  connection: PoolClient,
  accounts: readonly Reported[],
  { firstDay, day }: Period,
  days: TradingDays,
): Promise<Lookup<Reported, MadeReport>> {
  const [startMs, toMs] = [days.startOf(firstDay), days.endOf(day)];
  const spans = accounts.map((account) => {
    const { accountId, previous, knownBy } = account;
    const fromMs = previous === undefined ? startMs : Date.parse(previous.to);
    return { account, accountId, fromMs, toMs, previous, knownBy };
  });
  const heldOf = await findDayPositions(connection, spans);
  const tradesOf = await listDayTrades(connection, spans, days);
  const changesOf = await listDayChanges(connection, spans, days);
  const balancesOf = await findDayBalances(connection, spans, heldOf);
  const ordersOf = await listDayOrders(connection, spans);
  const openOf = await findOpen(connection, spans);
  const drafts = spans.map((span) => {
    const { positions, places, realisedProfits } = heldOf(span);
    const [trades, changes, balances] = [tradesOf(span), changesOf(span), balancesOf(span)];
    const active = new Set([...trades, ...changes].map(({ symbol }) => symbol));
    const report: DayReport = {
      accountId: span.accountId,
      day,
      from: new Date(span.fromMs).toISOString(),
      to: new Date(toMs).toISOString(),
      closed: null,
      realisedProfits,
      ...(balances.length === 0 ? {} : { balances }),
      positions: positions.filter((position) => active.has(position.symbol) || isHeld(position)),
      trades,
      changes,
      openOrders: ordersOf(span),
      open: openOf(span),
    };
    return { account: span.account, report, places };
  });
  const valued = await findValuations(
    connection,
    day,
    drafts.map(({ report }) => report),
  );
  return lookupOf(
    drafts.map(({ account, report, places }) => [account, { report: itemised(valued(report)), places }]),
  );
}

function isHeld({ opening, closing, realisedProfit }: DayReport['positions'][number]): boolean {
  return [opening.quantity, closing.quantity, realisedProfit].some((amount) => amount !== '0');
}

interface OpenRow {
  /** Newest first. */
  readonly orderIds: string[];
  readonly adjustments: number;
  readonly mayHaveDifferences: boolean;
}

async function findOpen(
  queryable: Queryable,
  spans: readonly Span[],
): Promise<Lookup<Span, DayReport['open']>> {
  const rowsOf = await rowsOfEach<Span, OpenRow>(queryable, spans, {
    columns: { 'account_id text': ({ accountId }) => accountId },
    text: `
      select array(select id::text from orders o where account_id = s.account_id and ${isOpen('o')}
                   order by o.id + 0 desc limit ${SHOWN_OPEN}) as "orderIds",
             (select least(count(*) filter (where decision is null), ${SHOWN_OPEN})::integer from adjustments
              where account_id = s.account_id) as "adjustments",
             exists (select from statement_differences where account_id = s.account_id and settled_at is null
                     offset 0) as "mayHaveDifferences"`,
  });
  const ids = spans.flatMap(rowsOf).flatMap(({ orderIds }) => orderIds);
  const orders = ids.length === 0 ? [] : await listOrdersById(queryable, ids);
  const orderOf = lookupOf(orders.map((order) => [order.id, orderResource(order)]));
  const pairs: [Span, DayReport['open']][] = [];
  for (const span of spans) {
    for (const { orderIds, adjustments, mayHaveDifferences } of rowsOf(span)) {
      const filter = { accountId: span.accountId, closed: false, limit: SHOWN_OPEN };
      const differences = mayHaveDifferences ? await listDifferences(queryable, filter) : [];
      pairs.push([span, { orders: orderIds.map(orderOf), differences, adjustments }]);
    }
  }
  return lookupOf(pairs);
}
