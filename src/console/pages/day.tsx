import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { statementPath } from '../frame/address';
import { Action } from '../actions/action';
import { api, useLive } from '../api/api';
import { useInstruments, usePeople } from '../api/books';
import { boundsOf, useToday } from '../api/clock';
import { amountText, moneyText, quantityText, roundedPrice } from '../format/figures';
import { fillColumns } from '../orders/fill-columns';
import { Known } from '../frame/known';
import { Card, Clock, Data, Money, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { countText, deedText, plainWords } from '../format/words';
import { DayBalances } from './balances';
import { DayReconciliation } from './reconciliation';
import { UnresolvedList, unresolvedWarning, useUnresolved } from './unresolved';

type Report = Schemas['DayReport'];

interface DayKey {
  readonly accountId: string;
  readonly day: string;
}

/** The end of a trading day of an account. Once it is closed, its report never changes. */
export function DayPage(key: DayKey): ReactElement {
  const report = useLive(['day', key], () =>
    api.GET('/v1/operator/days/{accountId}/{day}', { params: { path: key, query: {} } }),
  );
  return (
    <>
      <Title>{`${key.accountId} on ${key.day}`}</Title>
      <Data of={report}>
        {(data) => (
          <>
            <Summary report={data} />
            <Coverage report={data} />
            <Positions report={data} />
            {data.balances === undefined ? null : <DayBalances balances={data.balances} />}
            <Trades report={data} />
            <Changes report={data} />
            <DayReconciliation {...data} />
          </>
        )}
      </Data>
    </>
  );
}

function Summary({
  report: { accountId, day, from, to, closed, coveredBy, replaces, realisedProfits, open, valuation },
}: {
  readonly report: Report;
}): ReactElement {
  const nameOf = usePeople();
  const profits = realisedProfits.map(({ currency, realisedProfit }) => moneyText(realisedProfit, currency));
  return (
    <section className="card order" aria-label="Day">
      <div>
        <h2>
          {accountId} on {day}
        </h2>
        <p className="quiet">
          {minuteText(from)} to {minuteText(to)} UTC
        </p>
        {valuation === undefined ? null : (
          <p>
            Equity at the closing prices:{' '}
            {valuation.equity === null
              ? `unknown without ${valuation.missing}`
              : amountText(valuation.equity, valuation.currency)}
          </p>
        )}
        <p>Realised P&L: {profits.join(', ') || 'nothing'}</p>
        <p className="quiet">
          {closed === null ? 'Still open' : 'Open when it was closed'}:{' '}
          {openText(open.orders.length, 'order')}, {openText(open.differences.length, 'break')},{' '}
          {openText(open.adjustments, 'adjustment')}
        </p>
        {closed === null ? null : <p>Closed by {deedText(nameOf(closed.by), closed.at, closed.reason)}</p>}
        {coveredBy === undefined ? null : <p>Closed with {coveredBy}</p>}
        {replaces === undefined ? null : (
          <p className="late">It replaces a report that a restore has lost. Send it to the client again.</p>
        )}
      </div>
      <div className="actions">
        <Link href={`${statementPath({ accountId })}?day=${day}`} className="button">
          Statement to print
        </Link>
        <Known isQuiet>
          {(closed ?? coveredBy) === undefined ? <CloseDay accountId={accountId} day={day} /> : null}
        </Known>
      </div>
    </section>
  );
}

/** A report lists no more of each kind. */
const MAX_LISTED = 200;

function openText(count: number, noun: string): string {
  return `${count < MAX_LISTED ? '' : 'at least '}${countText(count, noun)}`;
}

function CloseDay(key: DayKey): ReactElement {
  const unresolved = useUnresolved(key.accountId);
  const today = useToday();
  if (key.day >= today) return <span className="quiet">It can be closed once it has ended.</span>;
  return (
    <Action
      name="Close the day"
      effect="Stores this report for good. What belongs to the day and arrives later is in the next report."
      question={() => (unresolved.length === 0 ? undefined : `${unresolvedWarning(unresolved)}Close it?`)}
      run={(reason) =>
        api.POST('/v1/operator/days/{accountId}/{day}/close', { params: { path: key }, body: { reason } })
      }
    >
      <UnresolvedList accounts={unresolved} />
    </Action>
  );
}

/** Says why the P&L of a report can differ from that of its trading day on the other pages. */
function Coverage({
  report: { day, from, closed, trades, changes },
}: {
  readonly report: Report;
}): ReactElement | null {
  const hasEarlier = from < boundsOf(day).from || [...trades, ...changes].some((entry) => entry.day < day);
  if (!hasEarlier && closed === null) return null;
  return (
    <Card>
      {hasEarlier ? (
        <p>
          This report and its P&L also include what no earlier report has: skipped days, and late trades of
          closed days.
        </p>
      ) : null}
      {closed === null ? null : (
        <p>
          This report is final. A late trade is in the next report; Positions counts it on its trading day.
        </p>
      )}
    </Card>
  );
}

function Positions({ report: { positions } }: { readonly report: Report }): ReactElement {
  const instrumentOf = useInstruments();
  const heldText = (symbol: string, { quantity, averagePrice }: Report['positions'][number]['opening']) =>
    averagePrice === null
      ? quantityText(quantity)
      : `${quantityText(quantity)} at ${roundedPrice(averagePrice, instrumentOf(symbol))}`;
  return (
    <Card title="Positions">
      <DataTable
        name="Positions"
        noun="position"
        rows={positions}
        keyOf={({ symbol }) => symbol}
        empty="The account held nothing on that day."
        columns={[
          { name: 'Symbol', text: ({ symbol }) => symbol },
          { name: 'Opening', isNumber: true, text: ({ symbol, opening }) => heldText(symbol, opening) },
          { name: 'Closing', isNumber: true, text: ({ symbol, closing }) => heldText(symbol, closing) },
          {
            name: 'Realised P&L',
            isNumber: true,
            text: ({ realisedProfit }) => realisedProfit,
            cell: ({ realisedProfit, currency }) => (
              <Money amount={realisedProfit} currency={currency ?? ''} />
            ),
          },
          { name: 'Currency', isOnlyInFiles: true, text: ({ currency }) => currency ?? '' },
          {
            name: 'Broker position',
            text: ({ broker }) =>
              broker.map(({ source, quantity }) => `${source} ${quantityText(quantity)}`).join(', '),
          },
        ]}
      />
    </Card>
  );
}

function Trades({ report: { accountId, trades } }: { readonly report: Report }): ReactElement {
  return (
    <Card title="Trades">
      <DataTable
        name="Trades"
        noun="trade"
        sortKey="sort-trades"
        rows={trades}
        keyOf={({ source, executionId }) => `${source} ${executionId}`}
        empty="There was no trade on that day."
        columns={[...fillColumns(accountId, useInstruments()), { name: 'Day', text: ({ day }) => day }]}
      />
    </Card>
  );
}

function Changes({ report: { changes } }: { readonly report: Report }): ReactElement {
  return (
    <Card title="Corrections and adjustments">
      <DataTable
        name="Corrections"
        noun="change"
        sortKey="sort-corrections"
        rows={changes}
        keyOf={({ id, type, at }) => `${id} ${type} ${at}`}
        empty="There was none on that day."
        columns={[
          { name: 'Time', text: ({ at }) => at, cell: ({ at }) => <Clock at={at} /> },
          { name: 'Day', text: ({ day }) => day },
          { name: 'Symbol', text: ({ symbol }) => symbol },
          { name: 'What', text: ({ type }) => plainWords(type) },
          { name: 'Quantity', isNumber: true, text: ({ quantity }) => quantityText(quantity ?? '') },
          { name: 'Price', isNumber: true, text: ({ price }) => price ?? '' },
          { name: 'Reason', text: ({ reason }) => reason ?? '' },
        ]}
      />
    </Card>
  );
}
