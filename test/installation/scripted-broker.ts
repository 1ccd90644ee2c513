import { MARKET_PRICE, STANDARD, startMarket } from '../venues/fix-market';
import { startStandIn } from '../venues/fix-venues';

const TICK_INTERVAL_MS = 200;

/** An order in the venue's ledger. Type and side are FIX values. */
interface Entry {
  readonly type: string | undefined;
  readonly side: string | undefined;
  readonly quantity: string | undefined;
  readonly stopPrice: string | undefined;
  readonly filled: string;
  readonly isLive: boolean;
}

export interface ScriptedBroker {
  readonly orderPort: number;
  readonly quotePort: number;
  /** Every order that the venue has taken, oldest first. */
  readonly ledger: () => Entry[];
  readonly stop: () => Promise<void>;
}

/** Starts a FIX venue that fills market orders and quotes EURUSD. Both sessions want this password. */
export async function startBroker(password: string): Promise<ScriptedBroker> {
  let askedAtLogon: number | undefined;
  const [market, quotes] = await Promise.all([
    startMarket({ ...STANDARD, password }),
    startStandIn(
      'restart',
      (message) => {
        if (message.get(35) === 'V') askedAtLogon = quotes.logons.length;
      },
      'FIX.4.4',
      password,
    ),
  ]);
  const ticks = setInterval(() => {
    if (askedAtLogon === quotes.logons.length)
      quotes.send('W', `55=EURUSD|268=2|269=0|270=1.0673|269=1|270=${MARKET_PRICE}`);
  }, TICK_INTERVAL_MS);
  return {
    orderPort: market.port,
    quotePort: quotes.port,
    ledger: () =>
      market.received
        .filter((message) => message.get(35) === 'D')
        .map((order) => ({
          type: order.get(40),
          side: order.get(54),
          quantity: order.get(38),
          stopPrice: order.get(99),
          ...market.stateOf(order.get(11) ?? ''),
        })),
    stop: async () => {
      clearInterval(ticks);
      await Promise.all([market.stop(), quotes.stop()]);
    },
  };
}

/** The ledger after the order of docs/production.md. */
export const FILL_AND_STOP: readonly Entry[] = [
  { type: '1', side: '1', quantity: '1000', stopPrice: undefined, filled: '1000', isLive: false },
  { type: '3', side: '2', quantity: '1000', stopPrice: '0.9', filled: '0', isLive: true },
];
