import { codeOf } from '../../client/tekil';
import { decimal, decimalText } from '../../domain/decimal';
import { commandText } from '../home';
import { findRunningSystem, type RunningSystem } from '../running-system';
import { showCloseOut } from './close-out';
import { DemoClient } from './demo-client';
import { awaitStatus, check, eventually, interruption, step } from './steps';

/** The simulated venue's normal behaviour. Every step that changes it restores it. */
const NORMAL = { default: {}, symbols: {} };
const SYMBOL = 'EURUSD';
/** The API takes longer to restart. */
const READ_TIMEOUT_MS = 500;
/** Long enough for the default interval between checks. */
const CHECK_TIMEOUT_MS = 120_000;

function newOrder(run: string, name: string, quantity = '1') {
  return {
    clientOrderId: `demo-${run}-${name}`,
    symbol: SYMBOL,
    side: 'buy',
    quantity,
    type: 'market',
    timeInForce: 'gtc',
  } as const;
}

async function sendOrderFiveTimes(client: DemoClient, run: string): Promise<void> {
  step(1, 'A client sends the same order five times at once.');
  const order = newOrder(run, 'five-times');
  const answers = await Promise.all(Array.from({ length: 5 }, () => client.tekil.submit(order)));
  const orders = answers.flatMap((answer) =>
    answer.order === undefined ? [] : [JSON.stringify(answer.order)],
  );
  check(
    'All five requests are answered with 201.',
    orders.length === 5,
    answers.find(({ refusal }) => refusal)?.refusal?.detail,
  );
  check('The five answers are identical.', new Set(orders).size === 1, answers);
  const replayed = answers.filter((answer) => answer.replayed).length;
  // The client repeats a request that got no answer in time, so the first one can be a replay, too.
  check('At least four of them are marked as replayed.', replayed >= 4, replayed);
  const rows = await client.countRows('orders', order.clientOrderId);
  check('PostgreSQL contains one order.', rows === 1, rows);
  // A later fill would move the position that step 3 measures.
  await awaitStatus(client.tekil, order.clientOrderId, 'FILLED');
  const commands = await client.countMessages('venueCommands', order.clientOrderId);
  check('The venue was sent one order.', commands === 1, commands);

  step(2, 'The client sends the same client order id again, but with quantity 10 instead of 1.');
  const { refusal } = await client.tekil.submit({ ...order, quantity: '10' });
  check('The request is refused with 422.', refusal?.status === 422, refusal);
  const names = JSON.stringify(refusal?.fields);
  check('The answer names the field that differs: quantity.', names === '["quantity"]', refusal);
  const stored = await client.tekil.order(order.clientOrderId);
  check('The order still has quantity 1.', stored?.quantity === '1', stored);
}

async function deliverFillThreeTimes(client: DemoClient, run: string): Promise<void> {
  step(3, 'The venue fills 4 of an order of 10, and Kafka delivers the fill three times.');
  await client.venue('PUT', '/v1/behaviour', { ...NORMAL, default: { order: 'rest' } });
  const order = newOrder(run, 'three-fills', '10');
  const { refusal } = await client.tekil.submit(order);
  check('The order is accepted.', refusal === undefined, refusal);
  await awaitStatus(client.tekil, order.clientOrderId, 'NEW');
  const positionBefore = await readPosition(client);
  const duplicatesBefore = await readDuplicates(client);
  const execution = {
    source: 'DEMO',
    type: 'FILL',
    executionId: `${order.clientOrderId}-fill`,
    accountId: client.system.accountId,
    clientOrderId: order.clientOrderId,
    symbol: SYMBOL,
    side: 'buy',
    quantity: '4',
    price: '1.0845',
    executedAt: new Date().toISOString(),
  };
  await client.venue('POST', '/v1/executions', { execution, times: 3 });
  // fill-bridge can count the copies before the fill is booked.
  await awaitStatus(client.tekil, order.clientOrderId, 'PARTIALLY_FILLED');
  const countDuplicates = async () => (await readDuplicates(client)) - duplicatesBefore;
  await eventually('the duplicates to be counted', async () => (await countDuplicates()) >= 2);
  const messages = await client.countMessages('executions', order.clientOrderId);
  check('Kafka contains four messages: the acknowledgement and three fills.', messages === 4, messages);
  const fills = await client.countRows('fills', order.clientOrderId);
  check('PostgreSQL contains one fill.', fills === 1, fills);
  const moved = decimalText(decimal(await readPosition(client)).minus(positionBefore));
  check('The position has grown by 4, not by 12.', moved === '4', moved);
  const duplicates = await countDuplicates();
  check('Two duplicates were counted in the metrics.', duplicates === 2, duplicates);
  // After a restart, the venue would fill the rest.
  await client.tekil.cancel(order.clientOrderId);
  await client.venue('PUT', '/v1/behaviour', NORMAL);
}

async function stopQuotes(client: DemoClient, run: string): Promise<void> {
  step(4, 'The quote feed stops, and the client sends an order.');
  await client.venue('POST', '/v1/feed/silence', {});
  await client.awaitGate(SYMBOL, 'closed');
  const order = newOrder(run, 'stale');
  const { refusal } = await client.tekil.submit(order);
  await client.venue('POST', '/v1/feed/resume', {});
  check(`The order is refused with 409: "${refusal?.detail}"`, refusal?.code === 'STALE_QUOTE', refusal);
  const commands = await client.countMessages('venueCommands', order.clientOrderId);
  check('The venue was sent nothing.', commands === 0, commands);
  await client.awaitGate(SYMBOL, 'open');
  const retry = await client.tekil.submit(order);
  const isSame = JSON.stringify(retry.refusal) === JSON.stringify(refusal);
  check('The feed is back, and a retry gets the same answer.', isSame, retry);
}

async function killProcesses(client: DemoClient, run: string): Promise<void> {
  step(
    5,
    'The API and the order worker are killed (SIGKILL) while an order is being filled and a TWAP runs.',
  );
  const pieces = 10;
  await client.venue('PUT', '/v1/behaviour', { ...NORMAL, default: { pieces, fillAfterMs: 200 } });
  const order = newOrder(run, 'killed', String(pieces));
  const positionBefore = await readPosition(client);
  const groupId = await startTwap(client, run);
  const first = await client.tekil.submit(order);
  check('The order is accepted.', first.refusal === undefined, first.refusal);
  const readStatus = async () =>
    (await client.tekil.order(order.clientOrderId, { timeoutMs: READ_TIMEOUT_MS }))?.status;
  await eventually('the first fill', async () => (await client.countRows('fills', order.clientOrderId)) > 0);
  const services = findSimulatedSystem()?.services ?? client.system.services;
  for (const name of ['order-worker', 'order-api'] as const) process.kill(services[name].pid, 'SIGKILL');
  const status = await readStatus().catch(() => undefined);
  check('The API is down.', status === undefined, status);
  await eventually('the order to be filled', async () => (await readStatus()) === 'FILLED', 60_000);
  const fills = await client.countRows('fills', order.clientOrderId);
  check(`Both are restarted, and the order has all of its ${pieces} fills.`, fills === pieces, fills);
  const sliced = await endTwap(client, groupId);
  const moved = decimalText(
    decimal(await readPosition(client))
      .minus(positionBefore)
      .minus(sliced),
  );
  check(
    `The position has grown by exactly these ${pieces} and the TWAP's ${sliced}.`,
    moved === String(pieces),
    moved,
  );
  const retry = await client.tekil.submit(order);
  const isFirst = JSON.stringify(retry.order) === JSON.stringify(first.order);
  check('A retry still gets the first answer.', retry.replayed && isFirst, retry);
  await client.venue('PUT', '/v1/behaviour', NORMAL);
}

/** Buys one unit a second. Returns the id of the group. */
async function startTwap({ tekil }: DemoClient, run: string): Promise<string> {
  const groupId = `demo-${run}-twap`;
  const twap = { slices: 600, intervalSeconds: 1 };
  const { refusal } = await tekil.submitGroup({
    groupId,
    symbol: SYMBOL,
    side: 'buy',
    quantity: String(twap.slices),
    twap,
  });
  check('The TWAP is accepted.', refusal === undefined, refusal);
  return groupId;
}

/** Cancels the TWAP once it has placed a further slice, and returns what it has filled. */
async function endTwap(client: DemoClient, groupId: string): Promise<string> {
  const { tekil } = client;
  const countSlices = async (): Promise<number> => (await tekil.group(groupId))?.orders.length ?? 0;
  const before = await countSlices();
  await eventually('the next slice', async () => (await countSlices()) > before, 60_000);
  await tekil.cancelGroup(groupId);
  await eventually('the cancel', async () => (await tekil.group(groupId))?.status === 'CANCELLED', 60_000);
  const { orders = [], filledQuantity = '0' } = { ...(await tekil.group(groupId)) };
  const traded = decimalText(await client.sumVenueFills(orders.map(({ clientOrderId }) => clientOrderId)));
  check(
    'The TWAP has gone on. The venue has filled what it shows, and no slice twice.',
    traded === filledQuantity,
    traded,
  );
  return filledQuantity;
}

async function sendDepositFiveTimes(client: DemoClient, run: string): Promise<void> {
  step(6, 'A payment system sends the same deposit of 10000 USD five times at once.');
  const payments = await client.connectPayments();
  const terms = { kind: 'DEPOSIT', currency: 'USD', amount: '10000', reason: 'the demo' } as const;
  const deposit = { ...terms, transferId: `demo-${run}`, accountId: client.system.accountId };
  const answers = await Promise.all(Array.from({ length: 5 }, () => payments.transfer(deposit)));
  const texts = new Set(answers.map(({ transfer }) => JSON.stringify(transfer)));
  check('All five get the same 201.', texts.size === 1 && answers[0]?.transfer !== undefined, answers);
  const { refusal } = await payments.transfer({ ...deposit, amount: '1000' });
  check('The same id with another amount is refused with 422.', refusal?.status === 422, refusal);
  // Late fees of the other steps can move the balance, too.
  const params = { path: { currency: terms.currency } };
  const { data } = await client.tekil.request('GET', '/v1/balances/{currency}/entries', { params });
  const entries = data?.entries.filter(({ reference }) => reference === deposit.transferId) ?? [];
  const moved = entries.map(({ amount }) => amount).join(' + ');
  check('The balance has grown by 10000, not by 50000.', moved === terms.amount, moved);
}

async function loseFillReport(client: DemoClient, run: string): Promise<void> {
  step(7, 'The venue fills an order of 10, and loses the report of that fill.');
  const { data } = await client.operator.request('GET', '/v1/operator/venues');
  if (data?.venues.find(({ name }) => name === 'main')?.checks === undefined) {
    console.log('   Skipped: this step needs the checks of open orders, which VENUE_CHECKS has turned off.');
    return;
  }
  await client.venue('PUT', '/v1/behaviour', { ...NORMAL, default: { pieces: 1, reportFills: false } });
  const order = newOrder(run, 'lost-fill', '10');
  const positionBefore = await readPosition(client);
  const { refusal } = await client.tekil.submit(order);
  check('The order is accepted.', refusal === undefined, refusal);
  await awaitStatus(client.tekil, order.clientOrderId, 'FILLED', CHECK_TIMEOUT_MS);
  const checks = await client.countChecks(order.clientOrderId);
  check('Tekil has checked the open order with the venue, and found the fill.', checks > 0, checks);
  const fills = await client.countRows('fills', order.clientOrderId);
  const moved = decimalText(decimal(await readPosition(client)).minus(positionBefore));
  check('It is booked once: the position has grown by 10.', fills === 1 && moved === '10', { fills, moved });
  await client.venue('PUT', '/v1/behaviour', NORMAL);
}

/** The first venue also sends the quotes, so the second one fails. */
async function failVenue(client: DemoClient, run: string, pid: number): Promise<void> {
  step(8, 'GBPUSD goes to the venue b, with main as its fallback. Then b freezes (SIGSTOP).');
  const { tekil, operator, system } = client;
  const symbol = 'GBPUSD';
  const body = { accountId: system.accountId, symbol, venues: ['b', 'main'], reason: 'the demo' };
  await operator.request('PATCH', '/v1/operator/trading-rules', { body });
  const orderOf = (name: string) => ({ ...newOrder(run, name), symbol });
  const awaitFill = (name: string) => awaitStatus(tekil, orderOf(name).clientOrderId, 'FILLED');
  const awaitHealth = (wanted: string) =>
    eventually(`b to be ${wanted}`, async () => {
      const { data } = await operator.request('GET', '/v1/operator/venues');
      return data?.venues.find(({ name }) => name === 'b')?.health === wanted;
    });
  await awaitHealth('up');
  const first = await tekil.submit(orderOf('at-b'));
  check('While b is up, an order goes there.', first.order?.venue === 'b', first);
  await awaitFill('at-b');
  await whileFrozen(pid, async () => {
    await awaitHealth('down');
    const next = await tekil.submit(orderOf('failover'));
    if (next.order !== undefined) await awaitFill('failover');
    check(
      'b is down. The next order fails over to main, and is filled.',
      next.order?.routedBy === 'failover',
      next,
    );
    const { refusal } = await tekil.submit({ ...orderOf('only-b'), venue: 'b' });
    check(
      `An order that asks for b is refused at once: "${refusal?.detail}"`,
      refusal !== undefined && codeOf(refusal) === 'VENUE_UNAVAILABLE',
      refusal,
    );
    const retry = await tekil.submit(orderOf('at-b'));
    const commands = await client.countMessages('venueCommands', orderOf('at-b').clientOrderId);
    check(
      'A retry of the first order still says b, and main was sent nothing of it.',
      retry.order?.venue === 'b' && commands === 0,
      retry,
    );
  });
  await awaitHealth('up');
  const last = await tekil.submit(orderOf('back'));
  check('b is back, and gets the next order.', last.order?.venue === 'b', last);
}

async function whileFrozen(pid: number, work: () => Promise<void>): Promise<void> {
  process.kill(pid, 'SIGSTOP');
  try {
    await work();
  } finally {
    process.kill(pid, 'SIGCONT');
  }
}

function findSimulatedSystem(): RunningSystem | undefined {
  return findRunningSystem(['simulated', 'two']);
}

async function readPosition(client: DemoClient): Promise<string> {
  const path = { symbol: SYMBOL };
  const { data } = await client.tekil.request('GET', '/v1/positions/{symbol}', { params: { path } });
  return data?.quantity ?? '0';
}

function readDuplicates(client: DemoClient): Promise<number> {
  return client.readCounter('fill-bridge', 'tekil_duplicate_executions_total');
}

async function showProblems(client: DemoClient, run: string): Promise<void> {
  const { services, consoleUrl } = client.system;
  console.log('This demo causes problems that an order system has to survive, and checks the results');
  console.log(
    `in the API, PostgreSQL, Kafka and the metrics of the system that "${commandText('start')}" is running.`,
  );
  await client.venue('PUT', '/v1/behaviour', NORMAL);
  await sendOrderFiveTimes(client, run);
  await deliverFillThreeTimes(client, run);
  await stopQuotes(client, run);
  await killProcesses(client, run);
  await sendDepositFiveTimes(client, run);
  await loseFillReport(client, run);
  const second = services['simulated-venue-b'];
  if (second !== undefined) await failVenue(client, run, second.pid);
  const closeOut = await showCloseOut(client, run, second === undefined ? 8 : 9);
  console.log(`\nDone. The console shows how each order went: ${consoleUrl}/orders`);
  if (closeOut !== undefined) console.log(`It also explains the close-out: ${consoleUrl}${closeOut}`);
  console.log(`Sign in with the key that "${commandText('start')}" has printed.`);
}

/** Ends what a failed run has started, and returns what to do next. */
async function cleanUp(client: DemoClient, run: string): Promise<string> {
  await client.venue('PUT', '/v1/behaviour', NORMAL).catch(() => undefined);
  await client.venue('POST', '/v1/feed/resume', {}).catch(() => undefined);
  const outcome = await client.unwind(`demo-${run}-`).then(
    () => 'The demo has cancelled its open orders.',
    () =>
      `The demo's orders may still trade. Cancel those that begin with demo-${run} at ${client.system.consoleUrl}/groups and /orders.`,
  );
  return `${outcome}
If a step took too long, the machine may be busy: run "${commandText('demo')}" again.
If an order was refused, your instruments or limits don't allow it. Set TEKIL_DATA to a new folder in both terminals, and start again.`;
}

/** Shows how the local system survives problems. @throws {Error} if it isn't running, or if a claim isn't true */
export async function runDemo(): Promise<void> {
  const system = findSimulatedSystem();
  if (system === undefined) {
    throw new Error(`Tekil is not running here. Run "${commandText('start')}" in another terminal first.`);
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(signal, () => {
      interruption.abort(new Error('Interrupted.'));
    });
  }
  const client = new DemoClient(system);
  const run = Date.now().toString(36);
  try {
    await showProblems(client, run);
  } catch (error) {
    throw new Error(`${(error as Error).message}\n${await cleanUp(client, run)}`, { cause: error });
  } finally {
    await client.close();
  }
}
