import type { ReactElement, ReactNode } from 'react';
import { useLocation } from 'wouter';
import { Action, textIn } from './action';
import { orderPath } from './address';
import { api } from './api';
import {
  useAccounts,
  useInstruments,
  useOpenCount,
  usePositions,
  useQuotes,
  useSymbols,
  useVenueChoice,
  type Position,
} from './books';
import { useNow } from './clock';
import { Options, Text } from './fields';
import { amountOf, isNegative, isZero } from './figures';
import { useOwnId } from './own-id';
import type { Order } from './schemas';
import { effectText, type Terms } from './trades';
import { timeInForceText, TIMES_IN_FORCE } from './words';

/** Tekil answers within ten seconds, also while it is busy. */
const PATIENT = { timeoutMs: 20_000 };

/** A button that sends an order, and then shows it. */
function TradeAction({
  name,
  isDangerous = false,
  termsIn,
  openOrders = 0,
  children,
}: {
  readonly name: string;
  readonly isDangerous?: boolean;
  readonly termsIn: (form: FormData) => Terms;
  readonly openOrders?: number;
  readonly children?: ReactNode;
}): ReactElement {
  const [, navigate] = useLocation();
  const instrumentOf = useInstruments();
  const quotes = useQuotes().data?.symbols ?? [];
  const positions = usePositions().data ?? [];
  const withOwnId = useOwnId();
  const now = useNow();
  const effect = (form: FormData): string => {
    const terms = termsIn(form);
    const { accountId, symbol } = terms;
    return effectText(terms, {
      instrument: instrumentOf(symbol),
      quote: quotes.find((quote) => quote.symbol === symbol),
      nowMs: now,
      held: positions.find((each) => each.accountId === accountId && each.symbol === symbol)?.quantity ?? '0',
      openOrders,
    });
  };
  return (
    <Action
      name={name}
      isDangerous={isDangerous}
      effect={effect}
      run={(reason, form) =>
        withOwnId((clientOrderId) => {
          const terms = termsIn(form);
          const type = terms.limitPrice === undefined ? 'market' : 'limit';
          const body = { ...terms, side: terms.side as Order['side'], type, clientOrderId, reason } as const;
          return api.POST('/v1/operator/orders', { body }, PATIENT);
        })
      }
      onDone={(order: Order) => {
        navigate(orderPath(order));
      }}
    >
      {children}
    </Action>
  );
}

const AMOUNTS = ['quantity', 'limitPrice', 'stopPrice'] as const;

/** The amounts that somebody has typed, without those that are as before. */
function amountsIn(form: FormData, before: Partial<Terms> = {}): Partial<Terms> {
  const typed = AMOUNTS.map((name) => [name, amountOf(textIn(form, name))] as const);
  return Object.fromEntries(typed.filter(([name, amount]) => amount !== '' && amount !== before[name]));
}

function atVenue(venue: string): Pick<Terms, 'venue'> {
  return venue === '' ? {} : { venue };
}

/** Sends an order for an account. The filters of the page are suggested. */
export function NewOrder({
  accountId = '',
  symbol = '',
}: {
  readonly accountId?: string | undefined;
  readonly symbol?: string | undefined;
}): ReactElement {
  const accounts = useAccounts().map((account) => account.accountId);
  const venues = useVenueChoice();
  const termsIn = (form: FormData): Terms => ({
    accountId: textIn(form, 'accountId'),
    symbol: textIn(form, 'symbol'),
    side: textIn(form, 'side'),
    quantity: '',
    ...amountsIn(form),
    ...atVenue(textIn(form, 'venue')),
    timeInForce: (textIn(form, 'timeInForce') || 'day') as Order['timeInForce'],
  });
  return (
    <TradeAction name="New order" termsIn={termsIn}>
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
        <Text label="Quantity" name="quantity" hint="10k" required />
        <Text label="Limit price" name="limitPrice" hint="at the market" />
        <Text label="Stop price" name="stopPrice" hint="none" />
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
    </TradeAction>
  );
}

/** Closes a position at the market, or a part of it. */
export function ClosePosition({
  position,
  venue = '',
}: {
  readonly position: Position;
  readonly venue?: string;
}): ReactElement | null {
  const { accountId, symbol, quantity } = position;
  // Closing it twice would open the opposite position.
  const { openOrders = 0 } = useOpenCount({ accountId, symbol }) ?? {};
  if (isZero(quantity)) return null;
  const side = isNegative(quantity) ? 'buy' : 'sell';
  const terms = { accountId, symbol, side, timeInForce: 'day', ...atVenue(venue) } as const;
  const whole = quantity.replace('-', '');
  return (
    <div className="actions">
      <TradeAction
        name="Reduce"
        openOrders={openOrders}
        termsIn={(form) => ({ ...terms, quantity: amountOf(textIn(form, 'quantity')) })}
      >
        <Text label="Quantity" name="quantity" hint={`up to ${whole}`} required />
      </TradeAction>
      <TradeAction
        name={venue === '' ? 'Close position' : `Close at ${venue}`}
        isDangerous
        openOrders={openOrders}
        termsIn={() => ({ ...terms, quantity: whole })}
      />
    </div>
  );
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
  const withOwnId = useOwnId();
  return (
    <Action
      name="Change"
      isOffered={isOffered}
      effect="Asks the venue to change the order. What you leave unchanged stays as it is, and the present terms count until the venue confirms."
      run={(reason, form) =>
        withOwnId((replaceId) => {
          const body = { ...amountsIn(form, order), replaceId, reason };
          const params = { path: { accountId, clientOrderId } };
          return api.POST(
            '/v1/operator/orders/{accountId}/{clientOrderId}/replace',
            { params, body },
            PATIENT,
          );
        })
      }
    >
      <div className="filters">
        <Text label="Total quantity" name="quantity" initial={quantity} required />
        {limitPrice === undefined ? null : (
          <Text label="Limit price" name="limitPrice" initial={limitPrice} required />
        )}
        {stopPrice === undefined ? null : (
          <Text label="Stop price" name="stopPrice" initial={stopPrice} required />
        )}
      </div>
    </Action>
  );
}
