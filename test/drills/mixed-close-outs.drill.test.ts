import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { packageRoot } from '../../src/platform/package-root';
import { buildRelease } from '../cluster/versions';
import { anInstrument, PROFIT } from '../money/funded-account';
import { TwoReleases } from '../releases/two-releases';
import { TESTER } from '../support/author';
import { aBody, SYMBOL, type ApiClient } from '../support/system';
import { aDeposit } from '../support/transfers';
import { waitFor } from '../support/wait-for';

/**
 * Close-outs that the real processes of one release begin, both releases see, and the other one ends. Each holding has a symbol of its
 * own, and two units. TEKIL_TEST_RELEASE can name a built checkout of 0.6.0.
 */

/** The holdings of each account. STOPPED has a stop. BOTH falls while both releases run, and AFTER when the first has stopped. */
const ACCOUNTS = [['SENT'], ['STOPPED'], ['FIRST', 'SECOND'], ['BOTH'], ['AFTER']];
const SYMBOLS = ACCOUNTS.flat();
const UNITS = 2;
const TERMS = { ...PROFIT, multiplier: '1000', marginRate: '0.1', stopOrders: 'stop' };
/** It covers two holdings at 1.08, and not the loss of one unit at `FALLEN`. */
const DEPOSIT = '500';
const FALLEN = 0.4;
/** More than a close-out waits for a step, also with two workers that sample. */
const SAMPLES = 14;
/** The pause after a refused cancel grows to a minute. */
const DEADLINE_MS = 180_000;

const checkouts = { today: packageRoot(), '0.6.0': '' };
let tekil: TwoReleases;

beforeAll(async () => {
  checkouts['0.6.0'] = process.env['TEKIL_TEST_RELEASE'] ?? (await buildRelease('0.6.0'));
}, 900_000);
beforeEach(async () => {
  tekil = await TwoReleases.start(Object.fromEntries([SYMBOL, ...SYMBOLS].map((symbol) => [symbol, 1.08])));
  // An upgrade from 0.6.0 leaves this index.
  await tekil.system.database.pool.query(
    'create unique index margin_prices_symbol on margin_prices (symbol)',
  );
  await importInstruments(
    tekil.system.database.pool,
    SYMBOLS.map((symbol) => anInstrument(symbol, TERMS)),
    TESTER,
  );
});
afterEach(() => tekil.stop());

const rowsOf = async (text: string): Promise<object[]> =>
  (await tekil.system.database.pool.query<object>(text)).rows;

async function post({ apiKey }: ApiClient, path: string, body: object): Promise<number> {
  const { status } = await waitFor(`an answer of ${path}`, async () => {
    const response = await fetch(`${tekil.apiUrls[0]}${path}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    const text = await response.text();
    if (response.status >= 500) throw new Error(text);
    return response;
  });
  return status;
}

/** Returns the order's id when the venue has it. An order is refused while its symbol has no price. */
async function place(client: ApiClient, terms: object): Promise<string> {
  const id = await waitFor('an accepted order', async () => {
    const body = aBody({ quantity: String(UNITS), timeInForce: 'gtc', ...terms });
    return (await post(client, '/v1/orders', body)) === 201 ? body.clientOrderId : undefined;
  });
  await waitFor('the venue to get it', () => tekil.venue.ledger.has(id));
  return id;
}

async function fill(id: string, units = UNITS): Promise<void> {
  while (tekil.venue.ledger.get(id)!.fills.length < units) await tekil.venue.trade(id);
}

async function openAccount(symbols: readonly string[]): Promise<ApiClient> {
  const client = await tekil.system.client();
  const bank = await tekil.system.client('bank', 'read', { mayMoveMoney: true });
  const { accountId } = client;
  await changeTradingRule(
    tekil.system.database.pool,
    { accountId, margin: 'USD', closeOut: true, reason: 'a test' },
    'ann',
  );
  expect(
    await post(
      bank,
      '/v1/operator/transfers',
      aDeposit({ transferId: accountId, accountId, amount: DEPOSIT }),
    ),
  ).toBe(201);
  for (const symbol of symbols) await fill(await place(client, { symbol }));
  return client;
}

async function awaitSamples(count: number): Promise<void> {
  const seen = new Set<string>();
  const hasEnough = async () =>
    seen.add(JSON.stringify(await rowsOf('select max(sampled_at) from margin_prices'))).size > count;
  await waitFor(`${count} samples`, hasEnough, DEADLINE_MS);
}

function drop(...symbols: string[]): void {
  for (const symbol of symbols) tekil.system.feed.setPrice(symbol, FALLEN);
}

const closingOrdersOf = (symbol: string) =>
  [...tekil.venue.ledger].filter(([id]) => id.startsWith(`close-out:${symbol}:`));
const awaitClosing = (symbol: string): Promise<string> =>
  waitFor(`a closing order in ${symbol}`, () => closingOrdersOf(symbol)[0]?.[0], DEADLINE_MS);
const awaitRows = (count: number, table: string) =>
  waitFor(
    `${count} ${table}`,
    async () => (await rowsOf(`select from ${table}`)).length === count,
    DEADLINE_MS,
  );

test.each([
  ['0.6.0', 'today'],
  ['today', '0.6.0'],
] as const)(
  'each holding is closed once if the code of %s begins, and that of %s joins it',
  async (first, second) => {
    const stopFirst = await tekil.run(checkouts[first]);
    await awaitSamples(3);
    const [, stopped] = await Promise.all(ACCOUNTS.map(openAccount));
    await awaitRows(SYMBOLS.length, `positions where quantity = ${UNITS}`);
    const stop = tekil.venue.ledger.get(
      await place(stopped!, { symbol: 'STOPPED', side: 'sell', stopPrice: '0.1' }),
    )!;
    drop('SENT', 'STOPPED', 'FIRST');
    await Promise.all(['SENT', 'FIRST'].map(awaitClosing));
    await waitFor('a cancel of the stop', () => stop.commands.includes('CANCEL'));

    await tekil.run(checkouts[second]);
    drop('SECOND', 'BOTH');
    await fill(await awaitClosing('BOTH'), 1);
    await awaitSamples(SAMPLES);
    expect(closingOrdersOf('STOPPED')).toEqual([]);
    await fill(await awaitClosing('SENT'));
    // The latest closing order of this account is then finished, and an earlier one is not.
    await fill(await awaitClosing('SECOND'));

    await stopFirst();
    stop.refusesCancels = false;
    drop('AFTER');
    for (const id of await Promise.all(SYMBOLS.map(awaitClosing))) await fill(id);
    await awaitRows(0, 'positions where quantity <> 0');
    await awaitRows(0, `margin_levels where level <> 'OK'`);

    // Only today's processes end a claim.
    if (first === 'today') await tekil.run(checkouts.today);
    await awaitRows(0, 'close_out_claims');
    const commands = SYMBOLS.map((symbol) => [
      symbol,
      ...closingOrdersOf(symbol).flatMap(([, order]) => order.commands),
    ]);
    expect(commands).toEqual(SYMBOLS.map((symbol) => [symbol, 'NEW_ORDER']));
    expect(await rowsOf('select status from orders where closes_out')).toEqual(
      SYMBOLS.map(() => ({ status: 'FILLED' })),
    );
  },
);
