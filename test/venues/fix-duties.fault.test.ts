import { decideDifference, listDifferences } from '../../src/db/reconciliation/differences';
import { recheckDifferences } from '../../src/db/reconciliation/compare-statements';
import { importStatementFile } from '../../src/db/reconciliation/import-statement-file';
import { tradeFileOf } from './executor-file';
import { startFixHarness, type FixHarness } from './fix-harness';
import { CTRADER, LMAX, MARKET_PRICE, STANDARD, startMarket, TIME, type Market } from './fix-market';
import { fixEngine, startExecutor } from './fix-venues';
import { aCommand } from './venue-commands';
import { anAcceptedOrder, applyTo, dateBack, keyOf } from '../support/orders';
import { createTestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const stops: (() => Promise<unknown>)[] = [];
// The first run in a checkout downloads the engine.
beforeAll(fixEngine, 300_000);
afterEach(async () => {
  for (const stop of stops.splice(0).toReversed()) await stop();
});

async function connect(market: Market, session: object): Promise<FixHarness> {
  stops.push(market.stop);
  const tekil = await startFixHarness(market.port, session);
  stops.push(tekil.stop);
  return tekil;
}

test('the example executor of QuickFIX/J: every duty, and a fill after the engine was killed', async () => {
  const executor = await startExecutor();
  stops.push(executor.stop);
  // The executor ignores the time in force, so an ioc order would rest there.
  const timesInForce = { day: '0', gtc: '1' };
  const tekil = await startFixHarness(executor.port, { ...executor.session, timesInForce });
  stops.push(tekil.stop);
  expect(await tekil.brokenDuties()).toEqual([]);

  process.kill(tekil.adapter.line.enginePid!, 'SIGKILL');
  await waitFor('the end of the line', () => !tekil.adapter.line.state.isUp);
  const order = aCommand({ type: 'market' });
  await tekil.send(order);
  await tekil.waitForType(order, 'FILL');
  expect(tekil.adapter.line.state.logons).toBe(2);
});

test("a file from the executor's own log shows only the lost fill, which is adopted without its order", async () => {
  const database = await createTestDatabase();
  stops.push(() => database.drop());
  const { pool } = database;
  const clients = ['ann', 'bob', 'cem'];
  /** Each day has a new executor, whose ids begin at 1. It has no clock to set, so the times of its reports and log are moved back. */
  const tradeDay = async (earlierMs: number, losingClient?: string) => {
    const executor = await startExecutor();
    stops.push(executor.stop);
    const tekil = await startFixHarness(executor.port, executor.session);
    stops.push(tekil.stop);
    const trades = [];
    for (const accountId of [...clients, 'ann']) {
      const order = await anAcceptedOrder(pool, { accountId, side: accountId === 'cem' ? 'sell' : 'buy' });
      await dateBack(pool, order, new Date(Date.now() - earlierMs).toISOString());
      const command = aCommand({ ...order.request, limitPrice: undefined });
      await tekil.send(command);
      const fill = await tekil.waitForType(command, 'FILL');
      const executedAt = new Date(Date.parse(fill.executedAt) - earlierMs).toISOString();
      const arrive = () => applyTo(pool, order, { ...fill, executedAt });
      if (accountId !== losingClient) await arrive();
      trades.push({ key: keyOf(order), arrive });
    }
    const file = () => [Buffer.from(tradeFileOf(executor.logFile, earlierMs))];
    const statement = { source: 'FIX', name: 'log.csv', file, importedBy: 'test' };
    expect(await importStatementFile(pool, { ...statement, answers: { omnibus: 'FIRM1' } })).toMatchObject({
      trades: 4,
    });
    return trades;
  };
  const breaks = async () => {
    await recheckDifferences(pool);
    return listDifferences(pool, { closed: false, limit: 10 });
  };
  const held = async () =>
    (
      await pool.query<{ n: string }>('select trim_scale(quantity) as n from positions order by account_id')
    ).rows.map(({ n }) => n);

  await tradeDay(86_400_000);
  expect(await breaks()).toEqual([]);
  const [, lost] = await tradeDay(0, 'bob');
  const found = await breaks();
  expect(found).toMatchObject([{ kind: 'MISSING_HERE', ...lost!.key }]);
  for (const by of ['olga', 'omar'])
    await decideDifference(pool, { id: found[0]!.id, decision: 'adopt', reason: 'in the log', by });
  expect([await breaks(), await held()]).toEqual([[], ['40', '20', '-20']]);
  await lost!.arrive();
  expect([await breaks(), await held()]).toEqual([[], ['40', '20', '-20']]);
});

test('a cTrader account: every duty, and a fill whose report was lost with the line', async () => {
  const market = await startMarket(CTRADER);
  const instruments = { EURUSD: { name: '1' } };
  const tekil = await connect(market, { profile: 'ctrader', instruments, maxMessagesPerSecond: 50 });
  const logon = [141, 553, 554, 57].map((tag) => market.logons[0]?.get(tag));
  expect(logon).toEqual(['Y', 'user', 'a secret', 'TRADE']);
  expect(await tekil.brokenDuties()).toEqual([]);

  market.isMute = true;
  const order = aCommand({ type: 'market', timeInForce: 'gtc', clientOrderId: 'lost' });
  await tekil.send(order);
  await waitFor('the order at the venue', () => market.received.at(-1)?.get(35) === 'D');
  market.isMute = false;
  market.cut();
  await tekil.waitForType(order, 'FILL');
  const fills = tekil.executionsOf(order).filter(({ type }) => type === 'FILL');
  expect(fills).toMatchObject([{ quantity: '10', price: MARKET_PRICE }]);
  const sent = market.received.filter((message) => message.get(35) === 'D').map((message) => message.get(11));
  expect(new Set(sent).size).toBe(sent.length);
});

test('a venue that refuses repeated ids gets an order again that the line has lost', async () => {
  const market = await startMarket({ ...CTRADER, refusesRepeatedIds: true });
  market.losses = 3;
  const tekil = await connect(market, {
    ...{ profile: 'ctrader', refusesRepeatedIds: true, instruments: { EURUSD: { name: '1' } } },
  });
  const order = aCommand({ type: 'market', timeInForce: 'gtc' });
  await tekil.send(order);
  await tekil.waitForType(order, 'FILL');
  expect(market.received.filter((message) => message.get(35) === 'D')).toHaveLength(4);
});

test('an LMAX account: every duty, in contracts of 10,000', async () => {
  const market = await startMarket(LMAX);
  const instruments = { EURUSD: { name: '4001', unit: '10000' } };
  const tekil = await connect(market, {
    profile: 'lmax',
    schedule: {},
    instruments,
    maxMessagesPerSecond: 50,
  });
  const timesInForce = { market: 'ioc', limit: 'day' } as const;
  expect(await tekil.brokenDuties({ quantity: '20000', timesInForce })).toEqual([]);
});

test('a venue with partial fills, chains of replacements, busts, corrections and second thoughts', async () => {
  const market = await startMarket(STANDARD);
  market.pieces = 4;
  const tekil = await connect(market, {});
  expect(await tekil.brokenDuties({ quantity: '8' })).toEqual([]);

  const order = aCommand();
  const replace = (attempt: number, quantity: string) =>
    aCommand({ command: 'REPLACE', attempt, quantity, limitPrice: '1.05' });
  await tekil.send(order, replace(1, '12'));
  await tekil.waitForType(order, 'REPLACED');
  await tekil.send(replace(2, '15'));
  await waitFor('the last terms', () => market.received.at(-1)?.get(38) === '15');
  const [id, second, third] = market.received.slice(-3).map((message) => message.get(11) ?? '');
  expect(market.received.slice(-2).map((message) => message.get(41))).toEqual([id, second]);
  market.fill(third!, '4');
  const fill = await tekil.waitForType(order, 'FILL');
  const traded = `11=${third}|37=V1|39=0|54=1|${TIME}|19=${fill.executionId.split(':')[1]}`;
  market.send('8', `${traded}|17=C1|150=G|31=1.06|32=3|14=3`);
  market.send('8', `${traded}|17=B1|150=H|14=0`);
  // The venue claims to know the order already, which says nothing about the order. So it is asked.
  market.send('8', `11=${third}|17=D1|150=8|39=8|103=6|${TIME}`);
  await waitFor('the question', () => market.received.at(-1)?.get(35) === 'H');
  // Somebody else trades on the same session.
  market.send('8', `11=stranger|17=S1|150=F|39=2|31=1.06|32=5|14=5|${TIME}`);
  // Last look: the venue has accepted the order, and then refuses it.
  market.send('8', `11=${third}|17=L1|150=8|39=8|58=last look|${TIME}`);
  await waitFor('the notice', () => tekil.executionsOf(order).length === 8);
  const { executionId } = fill;
  expect(tekil.executionsOf(order)).toMatchObject([
    { type: 'NEW' },
    { type: 'REPLACED', attempt: 1 },
    { type: 'REPLACED', attempt: 2 },
    { type: 'FILL', quantity: '4', price: MARKET_PRICE },
    { type: 'CORRECT', refExecutionId: executionId, quantity: '3', price: '1.06' },
    { type: 'BUST', refExecutionId: executionId },
    { type: 'REJECTED', reason: 'last look' },
    // The venue's answers still count the busted trade.
    { type: 'SET_ASIDE', fault: expect.stringContaining('has filled 4 more') as string },
  ]);
  await waitFor('an empty queue', async () => (await tekil.adapter.backlog()).outgoing === 0);
  expect(await tekil.adapter.backlog()).toMatchObject({ setAside: 2 });
});
