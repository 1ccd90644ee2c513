import { randomUUID } from 'node:crypto';
import { RefusalError, Tekil, type Schemas } from '../../src/client/tekil';
import { findBooksState } from '../../src/db/books';
import { listBalances } from '../../src/db/money/balances';
import { todayOf } from '../../src/db/nights/nights';
import { inTransaction } from '../../src/db/transaction';
import { decimal, decimalText } from '../../src/domain/decimal';
import { nextDay } from '../../src/domain/trading-day';
import { packageRoot } from '../../src/platform/package-root';
import { runTekilOf } from '../cluster/versions';
import { at, Broker, tradingDayEnd } from '../nights/broker';
import { backUp } from '../recovery/restores';
import { startSystem, type TestSystem } from '../support/system';
import { countLockWaits } from '../support/test-database';
import { aDeposit } from '../money/transfers';
import { waitFor } from '../support/wait-for';

/** Follows the stream as the manual says. It only adds amounts, so a gap or a repeat shows in its sums. */
class Reader {
  events: Schemas['MoneyEvent'][] = [];
  readonly discarded: Schemas['MoneyEvent'][] = [];

  async follow(tekil: Tekil, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const after = this.events.at(-1)?.number ?? 0;
        for await (const event of tekil.moneyEvents({ after, allAccounts: true, signal }))
          this.events.push(event);
      } catch (error) {
        const resumeAfter = error instanceof RefusalError ? error.problem.resumeAfter : undefined;
        if (resumeAfter === undefined) throw error;
        this.discarded.push(...this.events.filter(({ number }) => number > resumeAfter));
        this.events = this.events.filter(({ number }) => number <= resumeAfter);
      }
    }
  }

  sums(): Record<string, string> {
    const sums: Record<string, string> = {};
    for (const { accountId, currency, amount } of this.events) {
      const key = `${accountId} ${currency}`;
      sums[key] = decimalText(decimal(amount).plus(sums[key] ?? '0'));
    }
    return sums;
  }
}

const stop = new AbortController();
let system: TestSystem;
let backup: Awaited<ReturnType<typeof backUp>> | undefined;
afterAll(async () => {
  stop.abort();
  await system.stop();
  await backup?.drop();
});

test('a reader that adds up money events has each balance exactly, across kills, a night and a restore', async () => {
  system = await startSystem({ services: [], env: { ORDER_API_WORKER: 'off' } });
  const { pool } = system.database;
  const start = () => Promise.all([system.start('order-api'), system.start('order-worker')]);
  const books = (state: string) =>
    waitFor(`${state} books`, async () => (await findBooksState(pool)) === state);
  const killed = await start();
  await books('complete');
  const { apiKey } = await system.client('desk', 'operator', { mayMoveMoney: true });
  const tekil = new Tekil({ url: system.apiUrl, apiKey, timeoutMs: 90_000 });
  const reader = new Reader();
  const following = reader.follow(tekil, stop.signal);
  const agreed = () =>
    waitFor('the sums to equal the balances', async () => {
      const balances = await listBalances(pool, { limit: 100 });
      const sums = reader.sums();
      expect(sums).toEqual(
        Object.fromEntries(balances.map((each) => [`${each.accountId} ${each.currency}`, each.balance])),
      );
      return sums;
    });

  const day = nextDay(todayOf({ tradingDayEnd }), -1);
  const broker = new Broker(pool, day);
  await broker.setTerms();
  await broker.rates([{ symbol: 'UK100', long: '-7', short: '0', daysPerYear: 365 }]);
  const [trader, saver] = [await broker.client(), await broker.client()];
  await trader.trade('UK100', '12', '8100', at(day));
  await agreed();

  // The worker dies between numbering a fill's entry and its commit, so the backup has that entry without a number.
  await pool.query(`
    create function pause() returns trigger language plpgsql as 'begin perform pg_advisory_xact_lock(1); return null; end';
    create trigger pause after update of number on money_entries for each row execute function pause()`);
  await inTransaction(pool, async (connection) => {
    await connection.query('select pg_advisory_xact_lock(1)');
    await trader.trade('UK100', '-2', '8110', at(day, '13:00'));
    await waitFor('the numbering', async () => (await countLockWaits(pool)) > 0);
    await Promise.all(killed.map((service) => service.kill()));
  });
  backup = await backUp(system.database);
  await start();

  const night = () =>
    waitFor('the night', async () => {
      await broker.run();
      return (await trader.amounts()).includes('-15.34');
    });
  await broker.endDay(day, { UK100: '8000', GBPUSD: '1.25' });
  await night();
  await tekil.transfer(aDeposit({ transferId: randomUUID(), accountId: saver.accountId, amount: '50' }));
  const before = await agreed();
  const highest = reader.events.at(-1)!.number;

  await backup.restore();
  await runTekilOf(packageRoot(), { ...process.env, ...system.env }, 'recover');
  await books('complete');
  await night();
  await waitFor('the refusal', () => reader.discarded.length > 0);
  expect(await agreed()).toEqual(before);
  const repeated = reader.events.filter(({ number }) => number > highest);
  expect(repeated).toHaveLength(reader.discarded.length);
  expect(repeated.filter(({ accountId }) => accountId === saver.accountId)).toMatchObject([
    { amount: '50', balance: '10050' },
  ]);
  stop.abort();
  await following;
});
