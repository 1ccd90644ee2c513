import type { Tekil } from '../../client/tekil';
import { decimal, type Decimal } from '../../domain/decimal';
import { MARGIN_SYMBOL as SYMBOL } from '../first-data';
import type { DemoClient } from './demo-client';
import { awaitStatus, check, eventually, happens, step } from './steps';

const DEPOSIT = '10000';
const NOTIONAL = '420000';
/** With so low a rate, the gap is too small for accounts that have the sample's rate and no margin call. */
const MARGIN_RATE = '0.02';
const AFTER_GAP = '0.98';
const BAD_TICK = '0.9';
/** A busy machine can take no reading while the bad tick lasts. */
const MAX_BAD_TICKS = 10;
const READING_TIMEOUT_MS = 5_000;
/** An earlier step has killed the process that takes the readings. */
const PRICE_TIMEOUT_MS = 30_000;
const FILL_TIMEOUT_MS = 30_000;
const CLOSING_ORDER = `close-out:${SYMBOL}:1`;

interface Holder {
  readonly accountId: string;
  readonly tekil: Tekil;
  readonly quantity: string;
  readonly price: Decimal;
}

/** The last two steps. Returns the console's path of the close-out, or undefined if the system lacks their symbol. */
export async function showCloseOut(
  client: DemoClient,
  run: string,
  number: number,
): Promise<string | undefined> {
  const hasPrice = () => readPrice(client).then(({ isGood, isDoubtful }) => isGood && !isDoubtful);
  if (
    (await client.tekil.instrument(SYMBOL))?.settlement !== 'profit' ||
    !(await happens(hasPrice, PRICE_TIMEOUT_MS))
  ) {
    console.log(
      `\nThe close-out is left out: it needs quotes and an instrument for ${SYMBOL}, as in docs/margin.md.`,
    );
    return undefined;
  }
  step(
    number,
    `A client with ${DEPOSIT} USD buys gold for ${NOTIONAL} on margin. One bad tick is 10 % too low.`,
  );
  const holder = await buy(client, `demo-${run}`, decimal((await readPrice(client)).price));
  await sendBadTick(client, holder);
  step(number + 1, 'Then the price really gaps down by 2 %.');
  try {
    await movePrice(client, 'price', holder.price.times(AFTER_GAP));
    await awaitCloseOut(client, holder);
  } finally {
    await movePrice(client, 'price', holder.price);
  }
  return `/orders/${holder.accountId}/${CLOSING_ORDER}`;
}

function movePrice(client: DemoClient, action: 'price' | 'bad-tick', price: Decimal): Promise<void> {
  return client.venue('POST', `/v1/feed/${action}`, { symbol: SYMBOL, price: price.toFixed(2) });
}

async function readPrice({ operator }: DemoClient) {
  const { data } = await operator.request('GET', '/v1/operator/prices', {
    params: { query: { symbol: SYMBOL } },
  });
  const [price] = data?.prices ?? [];
  if (price?.price == null || price.low === null) throw new Error(`${SYMBOL} has no price`);
  return { ...price, price: price.price, low: price.low };
}

async function buy(client: DemoClient, accountId: string, price: Decimal): Promise<Holder> {
  const tekil = await client.openMarginAccount(accountId, DEPOSIT, MARGIN_RATE);

  const [clientOrderId, quantity] = [`${accountId}-gold`, decimal(NOTIONAL).div(price).toFixed(0)];
  const terms = { symbol: SYMBOL, side: 'buy', type: 'market', timeInForce: 'gtc' } as const;
  const { refusal } = await tekil.submit({ ...terms, clientOrderId, quantity });
  check('The order passes the margin check.', refusal === undefined, refusal);
  await awaitStatus(tekil, clientOrderId, 'FILLED', FILL_TIMEOUT_MS);
  return { accountId, tekil, quantity, price };
}

async function sendBadTick(client: DemoClient, { tekil, price }: Holder): Promise<void> {
  const isInBand = async (): Promise<boolean> => price.times(AFTER_GAP).gt((await readPrice(client)).low);
  let wasRead = false;
  for (let sent = 0; sent < MAX_BAD_TICKS && !wasRead; sent += 1) {
    await movePrice(client, 'bad-tick', price.times(BAD_TICK));
    wasRead = await happens(isInBand, READING_TIMEOUT_MS);
  }
  check('Tekil has read the tick. At that price, the client would be deep in debt.', wasRead, wasRead);
  await eventually('two further readings', async () => !(await isInBand()));
  const closing = await tekil.order(CLOSING_ORDER);
  check('Nothing is closed.', closing === undefined, closing);
}

async function awaitCloseOut(client: DemoClient, { accountId, tekil, quantity }: Holder): Promise<void> {
  await awaitStatus(tekil, CLOSING_ORDER, 'FILLED');
  await eventually('the level OK', async () => (await tekil.margin()).level === 'OK');
  const closing: string[] = [];
  for await (const { closeOut, clientOrderId } of tekil.orders())
    if (closeOut === true) closing.push(`${accountId}:${clientOrderId}`);
  check('Tekil has sent one closing order.', closing.length === 1, closing);
  const sold = await client.sumVenueFills(closing);
  check(`The venue has sold exactly the client's ${quantity} ounces.`, sold.eq(quantity), sold);
}
