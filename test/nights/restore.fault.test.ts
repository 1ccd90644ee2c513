// runs: every-landing
import { findNight } from '../../src/db/nights/night-state';
import { recover } from '../../src/recovery/recovery';
import { findState, makeBackup, parts, pool, publish, waiting } from '../recovery/stores';
import { at, Broker, MON, RATES, TUE, WED } from './broker';

test('after each restore, nights are booked again with the prices and rates that were published', async () => {
  expect(await findState()).toBe('complete');
  const broker = new Broker(pool);
  await broker.setTerms();
  const client = await broker.client();
  await client.trade('EURUSD', '100000', '1.1', at(TUE));
  await client.trade('UK100', '10', '8100', at(TUE));
  await broker.endDay(MON);
  const restore = await makeBackup();

  await broker.endDay(TUE, { EURUSD: '1.09', UK100: '8050', GBPUSD: '1.25' });
  await broker.givePrices(TUE, { UK100: '8000' });
  await broker.rates([{ ...RATES[0]!, long: '-9' }]);
  await broker.endDay(WED);
  await publish();
  await broker.run();
  const read = async () => [await client.amounts(), await findNight(pool, TUE), await findNight(pool, WED)];
  const before = await read();
  expect(before[0]).toEqual(['-0.1', '15.34', '-19.18', '-7.2', '-15.34', '-27']);

  for (const sampled of ['7000', '9000']) {
    await restore();
    expect(await findState()).toBe('incomplete');
    await broker.endDay(TUE, { UK100: sampled });
    expect(await recover(parts)).toEqual([]);
    expect(await findState()).toBe('complete');
    expect(await broker.night(WED)).toMatchObject({ entries: 6 });
    expect([await read(), await waiting()]).toEqual([before, []]);
  }
});
