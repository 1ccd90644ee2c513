import type { ReactElement } from 'react';
import { useLocation } from 'wouter';
import { Action, amountIn, filledIn, textIn } from './action';
import { groupPath, orderPath } from './address';
import { api, dataOf, useRead, type Answer } from './api';
import {
  useAccounts,
  useInstruments,
  useKnownQuotes,
  usePositions,
  useRuleList,
  useSymbols,
  useVenueChoice,
} from './books';
import { useNow } from './clock';
import { Amount, Options } from './fields';
import { GROUP_AMOUNTS, groupEffectText, partsOf, type Parts } from './groups';
import { useAwaited } from './known';
import { useOwnId } from './own-id';
import { stateFor } from './rules';
import type { Order, Schemas } from './schemas';
import { effectText, priceQuestion, type Market, type Terms } from './trades';
import { timeInForceText, TIMES_IN_FORCE } from './words';

/** Tekil answers within ten seconds, also while it is busy. */
const PATIENT = { timeoutMs: 20_000 };

/** Returns a function that collects what the preview of an order needs. The gate lists few symbols, so name one if it is known. */
export function useMarket(quoted = ''): (key: Pick<Terms, 'accountId' | 'symbol'>) => Market {
  const instrumentOf = useInstruments();
  const quotes = useKnownQuotes(quoted);
  const positions = useAwaited(usePositions()) ?? [];
  const rules = useRuleList();
  const nowMs = useNow();
  return ({ accountId, symbol }) => ({
    instrument: instrumentOf(symbol),
    quote: quotes.find((quote) => quote.symbol === symbol),
    nowMs,
    held: positions.find((each) => each.accountId === accountId && each.symbol === symbol)?.quantity ?? '0',
    state: stateFor(rules, accountId, symbol),
  });
}

/** The preview and the question of every dialog that sends or changes an order. */
export function previewOf(
  termsIn: (form: FormData) => Terms,
  marketOf: (terms: Terms) => Market,
): {
  readonly effect: (form: FormData) => string;
  readonly question: (form: FormData) => string | undefined;
} {
  return {
    effect: (form) => effectText(termsIn(form), marketOf(termsIn(form))),
    question: (form) => priceQuestion(termsIn(form), marketOf(termsIn(form))),
  };
}

/** Returns a function that sends an order, and then shows it. */
export function useSendOrder(): (terms: Terms, reason: string) => Promise<Answer<Order>> {
  const [, navigate] = useLocation();
  const withOwnId = useOwnId();
  return async (terms, reason) => {
    const answer = await withOwnId((clientOrderId) => {
      const type = terms.limitPrice === undefined ? 'market' : 'limit';
      const body = { ...terms, side: terms.side as Order['side'], type, clientOrderId, reason } as const;
      return api.POST('/v1/operator/orders', { body }, PATIENT);
    });
    if (answer.data !== undefined) navigate(orderPath(answer.data));
    return answer;
  };
}

/** Like `useSendOrder`, for an order with exits or slices. */
function useSendGroup(): (
  terms: Terms,
  parts: Parts,
  reason: string,
) => Promise<Answer<Schemas['OrderGroup']>> {
  const [, navigate] = useLocation();
  const withOwnId = useOwnId();
  return async ({ accountId, symbol, side, quantity, venue }, parts, reason) => {
    const order = {
      accountId,
      symbol,
      side: side as Order['side'],
      quantity,
      ...(venue === undefined ? {} : { venue }),
    };
    const answer = await withOwnId((groupId) =>
      api.POST('/v1/operator/order-groups', { body: { ...order, ...parts, groupId, reason } }, PATIENT),
    );
    if (answer.data !== undefined) navigate(groupPath(answer.data));
    return answer;
  };
}

const AMOUNTS = ['quantity', 'limitPrice', 'stopPrice'] as const;

function ticketIn(form: FormData): Terms {
  return {
    accountId: textIn(form, 'accountId'),
    symbol: textIn(form, 'symbol'),
    side: textIn(form, 'side'),
    quantity: '',
    ...filledIn(form, AMOUNTS, amountIn),
    ...filledIn(form, ['venue']),
    timeInForce: (textIn(form, 'timeInForce') || 'day') as Order['timeInForce'],
  };
}

function partsIn(form: FormData): ReturnType<typeof partsOf> {
  return partsOf(ticketIn(form), filledIn(form, GROUP_AMOUNTS, amountIn));
}

/** Sends an order or an order group for an account. The filters of the page are suggested. */
export function NewOrder({
  accountId = '',
  symbol = '',
}: {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
}): ReactElement {
  const accounts = useAccounts().map((account) => account.accountId);
  const send = useSendOrder();
  const venues = useVenueChoice();
  const sendGroup = useSendGroup();
  const { effect, question } = previewOf(
    (form) => ({ ...ticketIn(form), ...filledIn(form, ['stopLoss'], amountIn) }),
    useMarket(),
  );
  return (
    <Action
      name="New order"
      effect={(form) => groupEffectText(effect(form), partsIn(form))}
      question={question}
      run={(reason, form): Promise<Answer<unknown>> => {
        const parts = partsIn(form);
        if (typeof parts === 'string') return Promise.reject(new Error('nothing was sent; see above'));
        return parts === undefined ? send(ticketIn(form), reason) : sendGroup(ticketIn(form), parts, reason);
      }}
    >
      <div className="filters">
        <Options
          label="Account"
          name="accountId"
          none="choose"
          options={accounts}
          initial={accountId}
          required
        />
        <Options
          label="Symbol"
          name="symbol"
          none="choose"
          options={useSymbols()}
          initial={symbol}
          required
        />
        <Options label="Side" name="side" none="choose" options={['buy', 'sell']} required />
        <Amount label="Quantity" name="quantity" hint="10k" required />
        <Amount label="Limit price" name="limitPrice" hint="at the market" />
        <Amount label="Stop price" name="stopPrice" hint="none" />
        <Options
          label="Time in force"
          name="timeInForce"
          none="good for the day"
          options={TIMES_IN_FORCE}
          nameOf={(name) => timeInForceText({ timeInForce: name as Order['timeInForce'] })}
        />
        {venues.length === 0 ? null : (
          <Options label="Venue" name="venue" none="automatic" options={venues} />
        )}
      </div>
      <GroupFields />
    </Action>
  );
}

function GroupFields(): ReactElement {
  return (
    <details>
      <summary>Exits or slices</summary>
      <div className="filters">
        <Amount label="Stop loss" name="stopLoss" hint="none" />
        <Amount label="Trailing distance" name="trailingDistance" hint="none" />
        <Amount label="Take profit" name="takeProfit" hint="none" />
        <Amount label="Slices" name="slices" hint="all at once" />
        <Amount label="Seconds apart" name="intervalSeconds" hint="60" />
      </div>
    </details>
  );
}

/** The present price of the stop loss, if an order is the entry of a bracket that has one. */
function useStopLoss({ accountId, groupId = '', role }: Order): Pick<Terms, 'stopLoss'> {
  const path = { accountId, groupId };
  const { data } = useRead({
    queryKey: ['group', path],
    queryFn: () => dataOf(api.GET('/v1/operator/order-groups/{accountId}/{groupId}', { params: { path } })),
    enabled: role === 'entry',
  });
  const stopLoss = data?.currentPrices?.stopLoss ?? data?.stopLoss?.stopPrice;
  return role === 'entry' && stopLoss !== undefined ? { stopLoss } : {};
}

/** Asks the venue to change the quantity or the prices of an order. */
export function ChangeOrder({
  order,
  isOffered,
}: {
  readonly order: Order;
  readonly isOffered: boolean;
}): ReactElement {
  const { accountId, clientOrderId, quantity, limitPrice, stopPrice } = order;
  const market = { ...useMarket(order.symbol)(order), filled: order.cumulativeQuantity };
  const stopLoss = useStopLoss(order);
  const termsIn = (form: FormData): Terms => ({
    ...order,
    ...stopLoss,
    ...filledIn(form, AMOUNTS, amountIn),
  });
  const withOwnId = useOwnId();
  return (
    <Action
      name="Change"
      isOffered={isOffered}
      {...previewOf(termsIn, () => market)}
      run={(reason, form) =>
        withOwnId((replaceId) => {
          const changed = AMOUNTS.filter((name) => amountIn(form, name) !== order[name]);
          const body = { ...filledIn(form, changed, amountIn), replaceId, reason };
          const params = { path: { accountId, clientOrderId } };
          return api.POST(
            '/v1/operator/orders/{accountId}/{clientOrderId}/replace',
            { params, body },
            PATIENT,
          );
        })
      }
    >
      <p className="quiet">The present terms apply until the venue confirms the change.</p>
      <div className="filters">
        {order.groupId === undefined ? (
          <Amount label="Total quantity" name="quantity" initial={quantity} required />
        ) : null}
        {limitPrice === undefined ? null : (
          <Amount label="Limit price" name="limitPrice" initial={limitPrice} required />
        )}
        {stopPrice === undefined ? null : (
          <Amount label="Stop price" name="stopPrice" initial={stopPrice} required />
        )}
      </div>
    </Action>
  );
}
