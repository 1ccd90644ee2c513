import type { ReactElement } from 'react';
import type { OrderKey } from '../../domain/order';
import { api, readAll, useLive, useRead } from '../api/api';
import { useInstruments } from '../api/books';
import { Chart } from '../quotes/chart';
import { SLOWLY } from '../api/client';
import {
  amountText,
  compareTexts,
  placesOf,
  quantityText,
  roundedPrice,
  type Instrument,
} from '../format/figures';
import { useAwaited } from '../frame/known';
import type { Order, Schemas } from '../api/schemas';
import { priceTerms, sideName, statusName } from '../format/words';
import { Letterhead, Print, Table } from './client-statement';

type Closing = Extract<Schemas['MarginHistoryEntry'], { type: 'CLOSING_ORDER' }>;

const MINUTE_MS = 60_000;
/** More would not fit on one page. */
const MAX_ROWS = 5;

const timeText = (at: string): string => `${at.slice(0, 19).replace('T', ' ')} UTC`;

/** The entry of a closing order in the margin history, and the changes of level around it. */
function useCause({ accountId, clientOrderId }: OrderKey) {
  const queryFn = () =>
    readAll(
      (page) => api.GET('/v1/operator/margin/history', { params: { query: { accountId, ...page } } }),
      (page) => page.entries,
    );
  const entries =
    useAwaited(useRead({ queryKey: ['cause', accountId, clientOrderId], queryFn, ...SLOWLY })) ?? [];
  const closing = entries
    .filter((each) => each.type === 'CLOSING_ORDER')
    .find(({ detail }) => detail.clientOrderId === clientOrderId);
  const before = entries
    .filter((each) => each.type === 'MARGIN_CHANGED')
    .filter(({ number }) => number < (closing?.number ?? 0));
  const next = entries.findLast(({ number }) => number > (closing?.number ?? Infinity));
  return {
    closing,
    call: before.find(({ detail }) => detail.previousLevel === 'OK'),
    due: before[0]?.detail.level === 'CLOSE_OUT' ? before[0] : undefined,
    after: next?.type === 'MARGIN_CHANGED' ? next : undefined,
  };
}

/** Why Tekil has placed a closing order, from the figures before it. It is printed for the client. */
export function CloseOut({ order }: { readonly order: Order }): ReactElement {
  const { closing, call, due, after } = useCause(order);
  const instrumentOf = useInstruments();
  if (closing === undefined)
    return <p className="card">The audit log lacks the figures of this close-out.</p>;
  const { accountId, clientOrderId, symbol, quantity } = order;
  const { currency, equity, maintenanceMargin, bestCase, cancelled = [], passedOver = [] } = closing.detail;
  const money = (amount: string | null): string =>
    amount === null ? 'unknown' : amountText(amount, currency);
  return (
    <section className="card paper close-out" aria-label="Close-out">
      <Print />
      <Letterhead accountId={accountId} title={`Close-out of ${quantityText(quantity)} ${symbol}`} />
      <p className="cause">
        At {timeText(closing.recordedAt)}, the equity of <strong>{money(equity)}</strong> was below the
        maintenance margin of <strong>{money(maintenanceMargin)}</strong>.
      </p>
      <div className="columns">
        <ol>
          <li>
            <h3>Margin call</h3>
            {call === undefined
              ? 'None is on record.'
              : `At ${timeText(call.recordedAt)}, the equity of ${money(call.detail.equity)} was below the initial margin of ${money(call.detail.initialMargin)}.`}
          </li>
          {due === undefined ? null : (
            <li>
              <h3>Close-out level reached</h3>
              At {timeText(due.recordedAt)}, with an equity of {money(due.detail.equity)}.
            </li>
          )}
          {bestCase === undefined ? null : (
            <li>
              <h3>Check at the best quotes</h3>
              At the recent quotes that were best for the account, the equity was {money(bestCase.equity)} and
              the maintenance margin {money(bestCase.maintenanceMargin)}.
            </li>
          )}
          <li>
            <h3>Why this position</h3>
            {choiceText(closing.detail)}
            <p className="quiet unprinted">{passedOver.map(({ obstacle }) => obstacle).join('; ')}</p>
          </li>
          <li hidden={cancelled.length === 0}>
            <h3>Orders cancelled for it</h3>
            {cancelled.slice(0, MAX_ROWS).map((id) => (
              <Cancelled key={id} accountId={accountId} clientOrderId={id} />
            ))}
            {cancelled.length > MAX_ROWS ? `and ${cancelled.length - MAX_ROWS} more` : null}
          </li>
          <li>
            <h3>Order {clientOrderId}</h3>
            {fillText(order, instrumentOf(symbol))}
            {after && ` At ${timeText(after.recordedAt)}, the equity was ${money(after.detail.equity)}.`}
          </li>
        </ol>
        <div>
          <Market order={order} closing={closing} calledAt={(call ?? closing).recordedAt} />
          <Quotes {...closing} />
        </div>
      </div>
    </section>
  );
}

function fillText({ side, cumulativeQuantity, averagePrice }: Order, instrument?: Instrument): string {
  if (averagePrice === null) return 'Nothing is filled.';
  return `${side === 'buy' ? 'Bought' : 'Sold'} ${quantityText(cumulativeQuantity)} at ${roundedPrice(averagePrice, instrument)}.`;
}

function choiceText({ symbol, profits = {}, passedOver = [] }: Closing['detail']): string {
  if (Object.keys(profits).length === 1) return `${symbol} was the only position on margin.`;
  const passed = [...new Set(passedOver.map((each) => each.symbol))].filter((each) => each !== symbol);
  const isOvertaken = Object.entries(profits).some(
    ([other, profit]) => !passed.includes(other) && compareTexts(profit, profits[symbol] ?? '0') < 0,
  );
  const others = passed.length === 0 ? '' : ` ${passed.join(', ')} could not be closed at that time.`;
  return `${symbol} had the lowest P&L${isOvertaken ? ' when its close-out began' : ''} of the positions that could be closed.${others}`;
}

function Cancelled(key: OrderKey): ReactElement | null {
  const read = () => api.GET('/v1/operator/orders/{accountId}/{clientOrderId}', { params: { path: key } });
  const order = useAwaited(useLive(['order', key], read, SLOWLY))?.order;
  const instrumentOf = useInstruments();
  if (order === undefined) return null;
  const terms = `${quantityText(order.quantity)} ${order.symbol} ${priceTerms(order, instrumentOf(order.symbol))}`;
  return (
    <p>
      {sideName(order.side)} {terms}: {statusName(order.status).toLowerCase()}
    </p>
  );
}

function Quotes({ detail: { symbol: closed, prices, bands, profits, currency } }: Closing): ReactElement {
  const instrumentOf = useInstruments();
  const byProfit = (a: string, b: string): number => compareTexts(profits?.[a] ?? '0', profits?.[b] ?? '0');
  const rows = [...new Set([closed, ...Object.keys(bands ?? prices).toSorted(byProfit)])].map((symbol) => [
    symbol,
    ...[prices[symbol], bands?.[symbol]?.low, bands?.[symbol]?.high].map((price) =>
      price == null ? '' : roundedPrice(price, instrumentOf(symbol)),
    ),
    profits?.[symbol] === undefined ? '' : amountText(profits[symbol], currency),
  ]);
  const names = ['Symbol', 'Price', 'Low bid', 'High ask', 'P&L at best'];
  const columns = names.map((name, index) => ({ name, isNumber: index > 0, mayWrap: false }));
  const title = `Quotes at the close-out${rows.length > MAX_ROWS ? `, ${MAX_ROWS} of ${rows.length}` : ''}`;
  return <Table title={title} columns={columns} rows={rows.slice(0, MAX_ROWS)} />;
}

/** From before the margin call, but for at most half a day, so that each minute has a point. */
function Market(props: { readonly order: Order; readonly closing: Closing; readonly calledAt: string }) {
  const { symbol, side, averagePrice } = props.order;
  const at = Date.parse(props.closing.recordedAt);
  const fromMs = Math.max(Date.parse(props.calledAt) - 30 * MINUTE_MS, at - 700 * MINUTE_MS);
  const query = {
    symbol,
    from: new Date(fromMs).toISOString(),
    to: new Date(at + 10 * MINUTE_MS).toISOString(),
  };
  const read = () => api.GET('/v1/operator/quotes/minutes', { params: { query } });
  const points = (useAwaited(useLive(['prices', query], read, SLOWLY))?.minutes ?? [])
    .filter(({ bid, ask }) => bid !== null && ask !== null)
    .map(({ minute, bid, ask }) => ({
      at: Date.parse(minute) + MINUTE_MS,
      value: (Number(bid) + Number(ask)) / 2,
    }));
  const price = props.closing.detail.prices[symbol];
  const instrument = useInstruments()(symbol);
  if (points.length === 0 || price == null) return null;
  return (
    <>
      <Chart
        caption={`${symbol} from ${timeText(query.from)} until after the close-out`}
        lines={[{ name: symbol, points: [...points, { at, value: Number(price) }] }]}
        trades={averagePrice === null ? [] : [{ at, value: Number(averagePrice), side, text: '' }]}
        places={placesOf(price, instrument)}
      />
      <small className="quiet">The line has the last price of each minute. An arrow marks the trade.</small>
    </>
  );
}
