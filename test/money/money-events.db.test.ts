import { Tekil } from '../../src/client/tekil';
import { moneyEvent } from '../../src/contracts/balances';
import { postEntries } from '../../src/db/money/entries';
import { MONEY_FEED, numberMoneyEntries } from '../../src/db/money/money-events';
import { inTransaction } from '../../src/db/transaction';
import type { MoneyEntry } from '../../src/domain/money';
import { listenForEvents } from '../orders/event-listener';
import { startHttpApi, type HttpApi } from '../support/http-api';
import { waitFor } from '../support/wait-for';
import { FundedAccount, openMarket } from './funded-account';

const ALL = '/v1/operator/money/events';

let api: HttpApi;
beforeAll(async () => {
  api = await startHttpApi();
  await openMarket(api.pool);
});
afterAll(() => api.stop());

const number = () => numberMoneyEntries(api.deps.pool);

async function setup() {
  const account = await FundedAccount.open(api.pool);
  const http = await api.client(account.accountId, 'read');
  const listen = (lastId?: string) => listenForEvents(api.port, http.key, lastId, '/v1/money/events');
  const entry: MoneyEntry = {
    accountId: account.accountId,
    currency: 'USD',
    amount: '1',
    kind: 'DEPOSIT',
    reference: 'r',
  };
  return { account, http, listen, entry };
}

test("a client gets each cause with its new balance, but no other account's entry and none from before the stream", async () => {
  const [{ account, listen }, other] = [await setup(), await setup()];
  await account.transfer('DEPOSIT', '1000');
  await api.pool.query('update money_entries set number = null');
  const { events } = await listen('0');
  await other.account.transfer('DEPOSIT', '5');
  await account.bust(await account.trade('ACME', '2', '100'));
  await account.report('-0.35');
  await account.transfer('WITHDRAWAL', '9');
  await number();
  await waitFor('the events', () => events.length >= 4);
  expect(events.map((event) => moneyEvent.parse(event))).toMatchObject([
    { sequence: 2, kind: 'FILL', amount: '-200', balance: '800', currency: 'USD' },
    { sequence: 3, kind: 'BUST', balance: '1000' },
    { sequence: 4, kind: 'FEE', balance: '999.65' },
    { sequence: 5, kind: 'WITHDRAWAL', balance: '990.65' },
  ]);
});

test('an entry that commits after a later one is not missed', async () => {
  const [slow, fast] = [await setup(), await setup()];
  const { key } = await api.client('desk', 'observer');
  const { events, cut } = await listenForEvents(api.port, key, undefined, ALL);
  await inTransaction(api.pool, async (connection) => {
    await postEntries(connection, [slow.entry]);
    await fast.account.transfer('DEPOSIT', '2');
    await number();
    await waitFor('the later entry', () => events.length === 1);
  });
  await number();
  await waitFor('the earlier entry', () => events.length === 2);
  cut();
  expect(events).toMatchObject([{ amount: '2' }, { amount: '1' }]);
});

test('several workers number more than a batch in the sequence of its balance', async () => {
  const { entry, listen } = await setup();
  const entries = Array.from({ length: 5_100 }, () => entry);
  await inTransaction(api.pool, (connection) => postEntries(connection, entries));
  await Promise.all([number(), number(), number()]);
  const { events } = await listen('0');
  await waitFor('all events', () => events.length >= entries.length);
  expect(events.findIndex(({ sequence }, index) => sequence !== index + 1)).toBe(-1);
});

test('a stream whose last event is lost ends, even if it has stayed connected, and is told where to resume', async () => {
  const { account, http, listen } = await setup();
  await account.transfer('DEPOSIT', '100');
  await account.transfer('DEPOSIT', '50');
  await number();
  const { events, closed } = await listen('0');
  await waitFor('both deposits', () => events.length === 2);
  const [kept, lost] = [events[0]!.number, events[1]!.number];
  // As in a backup that was taken before the entry had its number.
  await api.pool.query('update money_entries set number = 0 where number = $1', [lost]);
  const resume = () => http.call('GET', '/v1/money/events', { headers: { 'last-event-id': String(lost) } });
  expect((await resume()).json).toMatchObject({ status: 400, resumeAfter: kept });
  await number();
  await closed;
  expect(events).toHaveLength(2);
  const tekil = new Tekil({ url: `http://127.0.0.1:${api.port}`, apiKey: http.key });
  const stream = tekil.moneyEvents({ after: lost })[Symbol.asyncIterator]();
  await expect(stream.next()).rejects.toMatchObject({ problem: { resumeAfter: kept } });
  const resumed = await listen(String(kept));
  await waitFor('the second deposit', () => resumed.events.length > 0);
  expect(resumed.events).toMatchObject([{ amount: '50', balance: '150' }]);
});

test('looking for news reads no earlier events, even if the statistics are older than the stream', async () => {
  const { entry } = await setup();
  const pages = await inTransaction(api.pool, async (connection) => {
    await connection.query(`
      create temporary table money_entries (like money_entries including all) on commit drop`);
    const insert = (numberOfRow: string, currency: string) =>
      connection.query(
        `insert into money_entries (account_id, currency, sequence, amount, balance, kind, reference, occurred_at, recorded_at, number)
         select $1::text || n, $2, 1, 1, 1, 'DEPOSIT', 'r', now(), now(), ${numberOfRow} from generate_series(1, 4000) n`,
        [entry.accountId, currency],
      );
    const countPages = async () => {
      const { rows } = await connection.query<{ count: number }>(`
        select sum(pg_stat_get_xact_blocks_fetched(oid))::integer as count from pg_class where relnamespace = pg_my_temp_schema()`);
      return rows[0]!.count;
    };
    await insert('null', 'EUR');
    await connection.query('analyze money_entries');
    await insert('n', 'USD');
    expect(await MONEY_FEED.listNews(connection, 3_999)).toMatchObject([{ number: 4_000 }]);
    const before = await countPages();
    await MONEY_FEED.listNews(connection, 4_000);
    return (await countPages()) - before;
  });
  expect(pages).toBeLessThan(10);
});

test('the processes may change nothing of an entry but its number', async () => {
  await expect(api.deps.pool.query('update money_entries set amount = 1')).rejects.toThrow(
    'permission denied',
  );
});
