// The jobs of a firm's backend, and one client's visit. See docs/backend.md.
import { randomUUID } from 'node:crypto';
import { Tekil } from 'tekil/client';

const tekil = new Tekil({ url: process.env.TEKIL_URL, apiKey: process.env.TEKIL_API_KEY });

// Your routes call these functions. They take `accountId` from the user's session, never from the request.
// Each id comes from the caller, so a call that is repeated after an OutcomeUnknownError does nothing twice.

async function signUp(accountId, displayName) {
  const request = { accountId, displayName, plan: 'retail', reason: 'sign-up' };
  return accepted(await tekil.openAccount(request)).account;
}

async function deposit(accountId, transferId, amount) {
  const request = { transferId, kind: 'DEPOSIT', accountId, currency: 'USD', amount, reason: 'card payment' };
  return accepted(await tekil.transfer(request)).transfer;
}

async function* livePrices(symbol, signal) {
  for await (const quote of tekil.quotes([symbol], { signal })) {
    // A quote with a `code` has no prices. An app disables its buttons meanwhile.
    if (!quote.code) yield quote;
  }
}

async function buyWithStop(accountId, groupId, { symbol, quantity, stopPrice }) {
  const entry = { type: 'market', timeInForce: 'gtc' };
  const request = { groupId, symbol, side: 'buy', quantity, entry, stopLoss: { stopPrice } };
  return accepted(await tekil.forAccount(accountId).submitGroup(request)).group;
}

async function closePosition(accountId, closeId, symbol) {
  return accepted(await tekil.forAccount(accountId).closePosition(symbol, { closeId })).close;
}

async function* moneyNotifications(accountId, signal) {
  for await (const entry of tekil.forAccount(accountId).moneyEvents({ after: 0, signal })) {
    if (entry.kind === 'DEPOSIT') yield `${entry.amount} ${entry.currency} have arrived`;
  }
}

async function* tradeNotifications(accountId, signal) {
  const events = tekil.forAccount(accountId).events({ after: 0, signal });
  for await (const { type, side, symbol, detail } of events) {
    if (type === 'FILL' && detail.order.status === 'FILLED')
      yield `you have ${side === 'buy' ? 'bought' : 'sold'} ${detail.order.cumulativeQuantity} ${symbol}`;
  }
}

function accepted(answer) {
  const { refusal } = answer;
  if (refusal) throw new Error(`${refusal.code}: ${refusal.detail ?? refusal.title}`);
  return answer;
}

// The rest stands in for the app.

const SYMBOL = 'EURUSD.CFD';
const VISIT_TIMEOUT_MS = 90_000;

async function next(stream) {
  const { value, done } = await stream.next();
  if (done) throw new Error('nothing has arrived in time');
  return value;
}

async function visit(accountId, signal) {
  const { plan } = await signUp(accountId, 'Ada Example');
  console.log(`opened ${accountId} with the plan ${plan}`);

  await deposit(accountId, randomUUID(), '1000');
  console.log(`notification: ${await next(moneyNotifications(accountId, signal))}`);

  const { bid, ask } = await next(livePrices(SYMBOL, signal));
  console.log(`${SYMBOL}: bid ${bid}, ask ${ask}`);

  const trades = tradeNotifications(accountId, signal);
  const order = { symbol: SYMBOL, quantity: '10000', stopPrice: '0.9' };
  const { stopLoss } = await buyWithStop(accountId, randomUUID(), order);
  console.log(`buying with a stop at ${stopLoss.stopPrice}`);
  console.log(`notification: ${await next(trades)}`);

  const closeId = randomUUID();
  const tap = () => closePosition(accountId, closeId, SYMBOL);
  const [close] = await Promise.all([tap(), tap()]);
  if (close.status !== 'DONE')
    throw new Error(`the close is ${close.status}: ${close.reason ?? 'ask again'}`);
  console.log(`two taps on Close: ${close.orders.length} order`);
  console.log(`notification: ${await next(trades)}`);

  const { positions, margin } = await tekil.forAccount(accountId).account();
  console.log(`${positions.length} positions, equity ${margin.equity} ${margin.currency}`);
}

const streams = new AbortController();
setTimeout(() => streams.abort(), VISIT_TIMEOUT_MS).unref();
try {
  await visit(randomUUID(), streams.signal);
} finally {
  streams.abort();
}
