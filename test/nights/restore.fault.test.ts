// runs: every-landing
import { findNight } from '../../src/db/nights/night-state';
import { listWaitingActions } from '../../src/db/recovery/lost-actions';
import { recover } from '../../src/recovery/recovery';
import {
  confirmAll,
  decideOn,
  findState,
  makeBackup,
  parts,
  pool,
  publish,
  waiting,
} from '../recovery/stores';
import { Closer } from './auto-close';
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

describe('days that have closed by themselves', () => {
  /** Two accounts, whose Monday and Tuesday have ended before the backup. */
  async function setup() {
    expect(await findState()).toBe('complete');
    const broker = new Broker(pool);
    await broker.setTerms();
    const closer = new Closer(broker);
    const acme = await closer.holder('acme', at(MON));
    await closer.holder('birch', at(MON), 'US500');
    const backUp = await makeBackup();
    await closer.choose();
    for (const day of [MON, TUE]) await broker.endDay(day, { EURUSD: '1.1', US500: '1.1' });
    await publish();
    await broker.run();
    const restore = async (): Promise<void> => {
      await backUp();
      expect([await findState(), await closer.run()]).toEqual(['incomplete', 0]);
      await recover(parts);
      await broker.run();
    };
    return { broker, closer, acme, restore };
  }

  test('close again after each restore, with the same ids unless a figure has changed', async () => {
    const { broker, closer, restore } = await setup();
    expect(await closer.run()).toBe(4);
    const first = await closer.events();
    await broker.givePrices(TUE, { US500: '1.2' });
    const rounds = [];
    for (let round = 0; round < 2; round += 1) {
      await restore();
      expect([await waiting(), await closer.run()]).toEqual([[], 4]);
      const events = await closer.events(first.at(-1)!.number);
      rounds.push(events.map(({ number: _number, ...event }) => event));
      const news = events.filter(({ statementId }) => !first.some((old) => old.statementId === statementId));
      expect(news).toMatchObject([{ accountId: 'birch', day: TUE }]);
      expect(events.filter(({ reissued }) => reissued)).toEqual(news);
    }
    expect(rounds[1]).toEqual(rounds[0]);
  });

  test('take turns with the lost closings of operators, and wait for other lost actions', async () => {
    const { closer, acme, restore } = await setup();
    await closer.choose({ afterMinutes: 60 });
    await closer.run();
    await acme.close(TUE);
    await closer.choose();
    await closer.run();
    const first = await closer.events();
    await acme.adjust({ symbol: 'EURUSD', kind: 'TRANSFER', quantity: '1', price: '1' });
    await restore();
    expect([await closer.run(), await closer.waits()]).toEqual([
      0,
      [expect.stringContaining('lost actions')],
    ]);
    const [closing, adjustment] = await listWaitingActions(pool);
    await decideOn(adjustment!.number);
    await expect(decideOn(closing!.number)).rejects.toThrow(`the schedule has to close ${MON} again first`);
    expect([await closer.run(), await closer.waits()]).toEqual([
      3,
      [expect.stringContaining(`${TUE} of acme waits for a decision on its lost closing`)],
    ]);
    await confirmAll();
    const idsOf = (events: typeof first) => events.map(({ statementId }) => statementId).toSorted();
    expect([idsOf(await closer.events()), await closer.waits()]).toEqual([idsOf(first), []]);
  });

  test('are left to the operators if it was turned off before the loss', async () => {
    const { closer, restore } = await setup();
    await closer.run();
    await closer.choose('off');
    await restore();
    expect([await closer.run(), (await waiting()).length]).toEqual([0, 4]);
    await confirmAll();
    expect(await closer.closed()).toHaveLength(4);
  });
});
