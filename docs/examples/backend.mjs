// A firm's backend, and one client's visit. See docs/backend.md.
import { randomUUID } from 'node:crypto';
import { Tekil } from 'tekil/client';

const tekil = new Tekil({ url: process.env.TEKIL_URL, apiKey: process.env.TEKIL_API_KEY });

// Take `accountId` from the user's session, never from the request.
// Each id comes from the caller, so a repeated call does nothing twice.

async function signUp(accountId) {
  return accepted(await tekil.openAccount({ accountId, plan: 'retail', reason: 'sign-up' })).account;
}

async function deposit(accountId, transferId, amount) {
  const request = { transferId, kind: 'DEPOSIT', accountId, currency: 'USD', amount, reason: 'card' };
  return accepted(await tekil.transfer(request)).transfer;
}

async function* livePrices(symbol, signal) {
  // Quotes with a `code` have no prices.
  for await (const quote of tekil.quotes([symbol], { signal })) if (!quote.code) yield quote;
}

async function buyWithStop(accountId, groupId, { symbol, quantity, stopPrice }) {
  const entry = { type: 'market', timeInForce: 'gtc' };
  const request = { groupId, symbol, side: 'buy', quantity, entry, stopLoss: { stopPrice } };
  return accepted(await tekil.forAccount(accountId).submitGroup(request)).group;
}

async function moveStop(accountId, changeId, groupId, stopLoss) {
  return accepted(await tekil.forAccount(accountId).changeExits(groupId, { changeId, stopLoss })).change;
}

async function closePosition(accountId, closeId, symbol, quantity) {
  return accepted(await tekil.forAccount(accountId).closePosition(symbol, { closeId, quantity })).close;
}

async function* moneyNotifications(accountId, signal) {
  for await (const entry of tekil.forAccount(accountId).moneyEvents({ after: 0, signal })) {
    if (entry.kind === 'DEPOSIT') yield `${entry.amount} ${entry.currency} have arrived`;
  }
}

async function* tradeNotifications(accountId, signal) {
  const events = tekil.forAccount(accountId).events({ after: 0, signal });
  for await (const { type, side, symbol, detail } of events) {
    if (type !== 'FILL') continue;
    const { cause, quantity, displayProfit: profit } = detail;
    const trade = `you have ${side === 'buy' ? 'bought' : 'sold'} ${quantity} ${symbol}`;
    const result = profit ? `, P&L ${profit.amount} ${profit.currency}` : '';
    yield `${cause === 'stopLoss' ? 'your stop was hit: ' : ''}${trade}${result}`;
  }
}

function accepted({ refusal, ...answer }) {
  if (refusal) throw new Error(`${refusal.code}: ${refusal.detail ?? refusal.title}`);
  return answer;
}

// The rest stands in for the app.

async function next(stream) {
  const { value, done } = await stream.next();
  if (done) throw new Error('timed out');
  return value;
}

async function visit(accountId, symbol, signal) {
  const notify = async (stream) => console.log(`notification: ${await next(stream)}`);
  console.log(`opened ${accountId} with the plan ${(await signUp(accountId)).plan}`);
  await deposit(accountId, randomUUID(), '1000');
  await notify(moneyNotifications(accountId, signal));

  const { bid, ask } = await next(livePrices(symbol, signal));
  console.log(`${symbol}: bid ${bid}, ask ${ask}`);

  const trades = tradeNotifications(accountId, signal);
  const order = { symbol, quantity: '10000', stopPrice: '0.9' };
  const { groupId } = await buyWithStop(accountId, randomUUID(), order);
  await notify(trades);

  const closeId = randomUUID();
  const tap = () => closePosition(accountId, closeId, symbol, '4000');
  const [close] = await Promise.all([tap(), tap()]);
  console.log(`two taps on Close: ${close.status}, ${close.orders.length} order`);
  await notify(trades);

  // A stop this close is soon hit.
  await moveStop(accountId, randomUUID(), groupId, { stopPrice: '0.95', trailingDistance: '0.0001' });
  await notify(trades);

  const { positions, margin } = await tekil.forAccount(accountId).account();
  console.log(`${positions.length} positions, equity ${margin.equity} ${margin.currency}`);
}

const streams = new AbortController();
setTimeout(() => streams.abort(), 90_000).unref();
await visit(randomUUID(), 'EURUSD.CFD', streams.signal).finally(() => streams.abort());
