import { useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { REASONS } from '../../domain/attention';
import { isCancellable } from '../../domain/old-reports';
import { Action } from '../actions/action';
import { accountPath, groupPath, useFilter } from '../frame/address';
import { api, ApiError, dataOf, useLive, useRead, useMayMoveMoney } from '../api/api';
import { useInstruments, useKnownQuotes } from '../api/books';
import { useNow } from '../api/clock';
import { OrderStatus } from '../tables/columns';
import { percentOf, quantityText, roundedPrice, type Instrument } from '../format/figures';
import { ROLE_NAMES } from '../orders/groups';
import { Known, useAwaited } from '../frame/known';
import { refusalsOf, stepsOf } from '../orders/life';
import { marketText } from '../quotes/market';
import { Badge, Card, Data, Title, FundsHint } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { durationText } from '../format/times';
import { ListedStopsWarning } from '../trading/cancel-all';
import { ChangeOrder } from '../orders/trade';
import {
  attentionText,
  capitalised,
  isLive,
  mayBeAtVenue,
  priceTerms,
  ROUTING_TEXTS,
  sideName,
  timeInForceText,
  waitingText,
} from '../format/words';
import { CloseOut } from './close-out';
import { FillTable, useFills } from './fills';
import { OrderDetails } from './order-details';
import { LifeList, Refusals } from './order-life';
import { OrderPrices } from './order-prices';
import { OrderRecords } from './order-records';
import { OrderSteps } from './order-steps';

type Life = Schemas['OrderLife'];
type OrderEvent = Life['events'][number];

export interface OrderKey {
  readonly accountId: string;
  readonly clientOrderId: string;
}

export function OrderPage(key: OrderKey): ReactElement {
  const life = useLive(['order', key], () =>
    api.GET('/v1/operator/orders/{accountId}/{clientOrderId}', { params: { path: key } }),
  );
  return (
    <>
      <Title>{`Order ${key.clientOrderId} of ${key.accountId}`}</Title>
      {life.error instanceof ApiError && life.error.problem.undecided === true ? (
        <Undecided order={key} problem={life.error.problem} />
      ) : (
        <Data of={life}>{(data) => <OrderView life={data} />}</Data>
      )}
    </>
  );
}

/** An order is only stored when it is accepted or refused. */
function Undecided({
  order,
  problem,
}: {
  readonly order: OrderKey;
  readonly problem: Schemas['Problem'];
}): ReactElement {
  return (
    <section className="card order" aria-label="Order">
      <div>
        <h2>
          {order.clientOrderId} <Badge text="Not decided yet" tone="open" />
        </h2>
        <p className="quiet">{order.accountId}</p>
        <p>{capitalised(problem.detail ?? problem.title)}. Do not send it again under another id.</p>
        <p className="quiet">{problem.lastFailure}</p>
      </div>
    </section>
  );
}

/** Long enough for the server to say that it is Temporal that doesn't answer. */
const PATIENT = { timeoutMs: 20_000 };

function OrderView({ life }: { readonly life: Life }): ReactElement {
  const key = { accountId: life.order.accountId, clientOrderId: life.order.clientOrderId };
  const path = { params: { path: key } };
  const runs = useLive(['runs', key], () =>
    api.GET('/v1/operator/orders/{accountId}/{clientOrderId}/runs', path, PATIENT),
  );
  const messages = useLive(['messages', key], () =>
    api.GET('/v1/operator/orders/{accountId}/{clientOrderId}/messages', path),
  );
  const fills = useFills(key);
  const [{ as }, change] = useFilter();
  const isRaw = as === 'records';
  const events = useAllEvents(life);
  const instrument = useInstruments()(life.order.symbol);
  const story = { ...life, events, instrument, messages: messages.data };
  const toggle = (
    <button
      type="button"
      className="link"
      onClick={() => {
        change({ as: isRaw ? '' : 'records' });
      }}
    >
      {isRaw ? 'timeline' : 'raw records'}
    </button>
  );
  return (
    <>
      <Summary life={life} instrument={instrument} />
      <Refusals steps={refusalsOf(story)} />
      {life.order.closeOut === true ? (
        <div>
          <Known>
            <CloseOut order={life.order} />
          </Known>
        </div>
      ) : null}
      <div className="w8 stack">
        {!events.some(({ type }) => type === 'FILL') ? null : (
          <Card title="Fills">
            <FillTable fills={fills} of="order" empty="There is no fill." />
          </Card>
        )}
        {isRaw ? null : <OrderSteps order={key} />}
        <Card title={isRaw ? 'Raw records' : 'Timeline'} more={toggle}>
          {isRaw ? (
            <OrderRecords life={{ ...life, events }} runs={runs} messages={messages} fills={fills} />
          ) : (
            <LifeList steps={stepsOf(story)} />
          )}
        </Card>
      </div>
      <div className="w4 stack">
        {life.order.closeOut === true ? null : <OrderPrices life={life} fills={fills} />}
        <OrderDetails life={life} runs={runs} />
      </div>
    </>
  );
}

const PAGE_EVENTS = 200;
const FIRST_EVENTS = 500;
const MAX_PAGES = 50;

/** The answer about an order has its first events only. The others are read once, and then only what is new. */
function useAllEvents({ order, events }: Life): OrderEvent[] {
  const client = useQueryClient();
  const { accountId, clientOrderId } = order;
  const queryKey = ['events', accountId, clientOrderId];
  const readFurther = async (): Promise<readonly OrderEvent[]> => {
    const found = [...(client.getQueryData<readonly OrderEvent[]>(queryKey) ?? [])];
    for (let page = 0; page < MAX_PAGES; page += 1) {
      const after = (found.at(-1) ?? events.at(-1))?.sequence ?? 0;
      const params = { path: { accountId, clientOrderId }, query: { after, limit: PAGE_EVENTS } };
      const next = await dataOf(
        api.GET('/v1/operator/orders/{accountId}/{clientOrderId}/events', { params }),
      );
      found.push(...next.events);
      if (next.events.length < PAGE_EVENTS) break;
    }
    return found;
  };
  const enabled = events.length >= FIRST_EVENTS;
  const further = useRead({ queryKey, queryFn: readFurther, enabled });
  return [...events, ...(useAwaited(enabled ? further : { data: [], error: null }) ?? [])];
}

/** The order in one sentence, how far it is, and what can be done about it. */
function Summary({
  life: { order, attention, unresolved },
  instrument,
}: {
  readonly life: Life;
  readonly instrument: Instrument | undefined;
}): ReactElement {
  const { accountId, clientOrderId, side, quantity, symbol, cumulativeQuantity, averagePrice } = order;
  const quote = useKnownQuotes(symbol).find((each) => each.symbol === symbol);
  const market = marketText(side, quote, useNow(), instrument);
  const average = averagePrice === null ? '' : ` at ${roundedPrice(averagePrice, instrument)}`;
  return (
    <section className="card order" aria-label="Order">
      <div>
        <h2>
          <span>
            <span className={side}>
              {sideName(side)} {quantityText(quantity)} {symbol}
            </span>{' '}
            {priceTerms(order, instrument)}
          </span>
          <OrderStatus order={order} />
        </h2>
        <p className="quiet">
          <Link href={accountPath({ accountId })}>{accountId}</Link> · {clientOrderId} ·{' '}
          {timeInForceText(order)}
          {order.routedBy === undefined ? null : ` · venue ${order.venue}, ${ROUTING_TEXTS[order.routedBy]}`}
          <GroupLink order={order} />
        </p>
        <p>
          <progress
            className="wide"
            value={Math.min(percentOf(cumulativeQuantity, quantity), 100)}
            max={100}
            aria-hidden="true"
          />
          {quantityText(cumulativeQuantity)} of {quantityText(quantity)} filled{average}
        </p>
        {isLive(order) ? <p className="quiet">{waitingText(order, market, instrument)}</p> : null}
        {attention.map((each) => (
          <Attention key={each} order={order} attention={each} />
        ))}
        <ReasonOfEnd order={order} />
      </div>
      <OrderActions order={order} unresolved={unresolved} />
    </section>
  );
}

function GroupLink({ order: { accountId, groupId, role } }: Pick<Life, 'order'>): ReactElement | null {
  if (groupId === undefined || role === undefined) return null;
  return (
    <>
      {' · '}
      <Link href={groupPath({ accountId, groupId })}>{`${ROLE_NAMES[role]} of the group ${groupId}`}</Link>
    </>
  );
}

function Attention({
  order,
  attention,
}: {
  readonly order: Life['order'];
  readonly attention: string;
}): ReactElement {
  const { accountId, clientOrderId } = order;
  return (
    <p className="late">
      {attentionText(attention)}{' '}
      <Action
        name="Seen"
        isOffered={useMayMoveMoney() || attention !== REASONS.impossible_price}
        title="Mark this reason as seen"
        effect="Takes this reason off “Needs attention”. The order itself stays as it is."
        run={(reason) =>
          api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/seen', {
            params: { path: { accountId, clientOrderId } },
            body: { reason, attention },
          })
        }
      />
    </p>
  );
}

function ReasonOfEnd({ order }: { readonly order: Life['order'] }): ReactElement | null {
  const reason = order.rejectionReason ?? order.expiryReason;
  return reason === undefined ? null : <p className="quiet">{reason}</p>;
}

function OrderActions({ order, unresolved }: Pick<Life, 'order' | 'unresolved'>): ReactElement {
  const now = useNow();
  const mayMoveMoney = useMayMoveMoney();
  const { accountId, clientOrderId, status, cancelRequestedAt } = order;
  const path = { params: { path: { accountId, clientOrderId } } };
  const sent =
    cancelRequestedAt === undefined
      ? ''
      : ` A cancel was sent ${durationText(now - Date.parse(cancelRequestedAt))} ago and is not answered yet.`;
  const isCloseOut = order.closeOut === true;
  const next = isCloseOut ? ' Tekil then places another, unless you turn the account’s close-out off.' : '';
  return (
    <div className="actions">
      <Action
        name="Request status"
        isOffered={mayBeAtVenue(order)}
        effect="The venue reports everything about the order again. Tekil books what it has missed."
        run={(reason) =>
          api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/ask', { ...path, body: { reason } })
        }
      />
      <Known isQuiet>
        <ChangeOrder order={order} isOffered={isLive(order) && !isCloseOut} />
      </Known>
      <Action
        name={status === 'PARTIALLY_FILLED' ? 'Cancel the rest' : 'Cancel the order'}
        isDangerous
        isOffered={isCancellable(order)}
        effect={`Asks the venue to cancel the order. It can still be filled until the venue confirms.${sent}${next}`}
        run={(reason) =>
          api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/cancel', { ...path, body: { reason } })
        }
      >
        {order.stopPrice === undefined ? null : <ListedStopsWarning filter={{ accountId, clientOrderId }} />}
      </Action>
      <Action
        name="End without the venue"
        isDangerous
        isOffered={mayMoveMoney && unresolved}
        effect="Marks the order as cancelled in Tekil only. Nothing is sent to the venue, so confirm with the venue first that the order is not live. Fills that arrive later are still booked."
        run={(reason) =>
          api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/end', { ...path, body: { reason } })
        }
      />
      {unresolved ? <FundsHint task="end it without the venue" /> : null}
    </div>
  );
}
