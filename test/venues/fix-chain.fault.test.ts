import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REASONS } from '../../src/domain/attention';
import { STANDARD, startMarket } from './fix-market';
import { fixEngine, startStandIn } from './fix-venues';
import { startService } from '../support/service-process';
import { aBody, startSystem, SYMBOL } from '../support/system';
import { waitFor } from '../support/wait-for';

const TICK_INTERVAL_MS = 200;
const stops: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const stop of stops.splice(0).toReversed()) await stop();
});

/** Sends a price again and again to everybody who is logged on and has asked for it. */
async function startQuotes() {
  let isAsked = false;
  let isPaused = false;
  const venue = await startStandIn('restart', (message) => {
    isAsked ||= message.get(35) === 'V';
  });
  const ticks = setInterval(() => {
    if (isAsked && !isPaused) venue.send('W', `55=${SYMBOL}|268=2|269=0|270=1.0844|269=1|270=1.0846`);
  }, TICK_INTERVAL_MS);
  stops.push(() => {
    clearInterval(ticks);
    return venue.stop();
  });
  const cut = (): void => {
    isAsked = false;
    isPaused = true;
    venue.cut();
  };
  return { port: venue.port, cut, resume: () => (isPaused = false) };
}

test('orders over one FIX session, behind a gate that reads its quotes over FIX, with either line cut', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'tekil-fix-chain-'));
  stops.push(() => {
    rmSync(folder, { recursive: true });
    return Promise.resolve();
  });
  const [engine, quotes, market] = await Promise.all([fixEngine(), startQuotes(), startMarket(STANDARD)]);
  stops.push(market.stop);
  const fileFor = (name: string, port: number, more: object): string => {
    const session = { host: '127.0.0.1', port, tls: false, senderCompId: 'TEKIL', targetCompId: 'VENUE' };
    writeFileSync(join(folder, name), JSON.stringify({ ...session, reconnectSeconds: 1, ...more }));
    return join(folder, name);
  };
  const groupId = `fix-${randomUUID().slice(0, 8)}`;
  const system = await startSystem({
    services: ['order-api', 'order-worker', 'fill-bridge', 'quote-health'],
    env: {
      QUOTE_SOURCE: 'fix',
      QUOTE_FIX_SETTINGS_FILE: fileFor('quotes.json', quotes.port, { instruments: { [SYMBOL]: {} } }),
      FIX_SETTINGS_FILE: fileFor('fix.json', market.port, {}),
      FIX_ENGINE_FOLDER: engine.folder,
      FIX_GROUP_ID: groupId,
      FIX_JAVA: engine.java,
    },
  });
  stops.push(() => system.stop());
  const adapter = await startService('dist/src/services/fix-adapter.js', system.env);
  stops.push(() => adapter.stop());
  const client = await system.client();
  const fillOne = async (): Promise<void> => {
    const body = aBody();
    expect((await client.submit(body)).status).toBe(201);
    await waitFor('the fill', async () => {
      const { json } = await client.request('GET', `/v1/orders/${body.clientOrderId}`);
      return json['status'] === 'FILLED';
    });
  };
  const second = { ...system.env, FIX_GROUP_ID: `${groupId}-2`, FIX_SOURCE: 'SECOND' };
  const starting = startService('dist/src/services/fix-adapter.js', second);
  await expect(starting.then((rival) => rival.stop())).rejects.toThrow('every order would trade twice');
  await fillOne();

  const resting = aBody({ type: 'limit', limitPrice: '1.0844' });
  expect((await client.submit(resting)).status).toBe(201);
  const sent = await waitFor('the order', () => market.received.find((message) => message.get(40) === '2'));
  market.send('8', `11=${sent.get(11)}|17=X|150=F|39=2|32=10|31=1.08|14=10|54=2|55=GBPUSD`);
  const shown = await waitFor('attention', async () => {
    const { json } = await client.request('GET', `/v1/orders/${resting.clientOrderId}`);
    return json['attention'] === REASONS.set_aside && json;
  });
  expect(shown).toMatchObject({ cumulativeQuantity: '0' });

  market.cut();
  // An order that is written into the broken connection would wait for a person.
  await waitFor('the next logon', () => market.logons.length > 1);
  await fillOne();

  quotes.cut();
  await system.awaitGate('closed');
  expect((await client.submit(aBody())).status).toBe(409);
  quotes.resume();
  await system.awaitGate('open');
  await fillOne();
});
