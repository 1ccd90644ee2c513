import type { Route } from 'playwright-core';
import { openNights } from '../../src/db/nights/nights';
import { runNight } from '../../src/db/nights/run-night';
import { importSwaps, listSwapRates } from '../../src/db/nights/swap-rates';
import { changeTradingRule, findRule } from '../../src/db/trading/trading-rules';
import { nextDay, startOfTradingDay, tradingDayOf } from '../../src/domain/trading-day';
import { rootIdsOf } from '../../src/platform/trace-ids';
import { Market, SAMPLING } from '../margin/market';
import { testWithBrowser } from '../support/browser';
import { freeTestPort } from '../support/ports';
import { startSystem, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { publishAtOnce } from '../money/transfers';
import { openConsole, type OpenConsole } from './open-console';

let system: TestSystem;
let market: Market;
let opened: OpenConsole | undefined;
beforeAll(async () => {
  const env = { CONSOLE_PORT: String(await freeTestPort()) };
  system = await startSystem({ services: ['quote-health', 'console'], env });
  market = await Market.open(system.database.pool);
  await publishAtOnce(market.pool);
});
afterEach(() => opened?.page.unrouteAll());
afterAll(() => Promise.all([opened?.close(), system.stop()]));

const desk = async (): Promise<OpenConsole> => (opened ??= await openConsole(system));

testWithBrowser.each(['risks', 'nights'])(
  'Now is no longer in order when %s cannot be read',
  async (path) => {
    const { page, open, see } = await desk();
    // The system lacks its workers, which would need attention.
    await page.route('**/overview', (route) =>
      route.fulfill({ json: { tasks: [], checks: [], minutes: [] } }),
    );
    await page.route('**/operator/instruments', (route) => route.fulfill({ json: { instruments: [] } }));
    await open('/');
    await see('Everything is in order');
    await page.route(new RegExp(`/${path}\\??$`), (route) =>
      route.fulfill({
        status: 503,
        json: { code: 'DATABASE_UNAVAILABLE', type: '/docs/errors#database_unavailable' },
      }),
    );
    await page.locator('.tasks').getByRole('alert').waitFor();
    expect(await page.getByText('Everything is in order').count()).toBe(0);
  },
);

testWithBrowser('the header shows the lights that the server states, and no others', async () => {
  const { page, open, see } = await desk();
  const lights = [{ name: 'risk', state: 'warn', text: 'Trading at risk: read only' }];
  await page.route('**/lights', (route) => route.fulfill({ json: { lights } }));
  await open('/');
  await see('Trading at risk: read only');
  expect(await page.getByText('Trading active').count()).toBe(0);
  await page.unrouteAll();
});

testWithBrowser(
  'the ticket names the size that fits, and a halt and its end name whom they affect',
  async () => {
    const { page, open, see, begin, submit, finish, dialog } = await desk();
    const account = await market.accountA();
    const { accountId } = account;
    await open(`/orders?accountId=${accountId}&symbol=EURUSD`);
    await begin('New order', { Side: 'Buy', Quantity: '100k' });
    await see('This would be refused: insufficient funds. Up to 27,000 fits now.');
    await dialog.getByRole('button', { name: 'Reducing risk' }).click();
    expect(await dialog.getByLabel('Reason').inputValue()).toBe('Reducing risk');
    await dialog.getByLabel('Quantity').fill('27k');
    await dialog.getByRole('status').waitFor({ state: 'hidden' });
    await dialog.getByLabel('Account').fill(accountId.slice(0, -1));
    await dialog.locator('[name=accountId]:invalid').waitFor();

    await market.hold({ EURUSD: '1.08' });
    await open('/');
    await page
      .getByRole('link', { name: /^Margin call.*equity 6,000.00 USD, initial margin 8,640.00 USD/ })
      .waitFor();
    await begin('Halt trading');
    await see('Close-outs wait, too');
    await see(`In a margin call: ${accountId}.`);
    await finish('Halt?');
    await market.hold({ EURUSD: '1.04' });
    const warning = page.getByText('This halt also stops the close-out');
    await warning.waitFor();
    await begin('Resume trading');
    await see(`Closed out at once: ${accountId}.`);
    await see('holds 200,000 EURUSD.');
    await submit();
    await see(`this would close out ${accountId}`);
    await dialog.getByLabel('Allow close-outs').check();
    await finish();
    await warning.waitFor({ state: 'detached' });
    await market.closeOut();
    await page.getByRole('link', { name: /^Closed out.*sell 200,000 EURUSD/ }).waitFor();
    await open('/instruments');
    await begin('Change', { Settlement: 'spot' });
    await see('This change also concerns past trades');
    await page.route(/operator\/(overview|risks)/, (route) => route.abort());
    await open('/');
    await begin('Halt trading');
    await see('Whom that affects is not known yet');
    // Otherwise the end of a later test's halt would close it out again.
    await account.transfer('DEPOSIT', '1000000');
  },
);

testWithBrowser('a swap rate and a missing closing price are set, and the firm sees its income', async () => {
  const { page, open, see, begin, finish, dialog } = await desk();
  const calendar = { ...SAMPLING, nowMs: Date.now() };
  const day = nextDay(tradingDayOf(calendar.nowMs, calendar.tradingDayEnd), -1);
  const account = await market.account('50000');
  const { request } = await account.accepted({ symbol: 'ES', quantity: '1' });
  const executedAt = new Date(startOfTradingDay(day, calendar.tradingDayEnd)).toISOString();
  await account.report(request.clientOrderId, 'FILL', { quantity: '1', price: '5000', executedAt });
  await open('/swaps');
  await begin('New rate', { Symbol: 'ES', First: day, Long: '-7.2', Short: '1', Days: '360' });
  await finish();
  await see('% a year of 360 days');
  await openNights(market.pool, calendar);
  await runNight(market.pool, {}, calendar);
  await open('/');
  await page.getByRole('link', { name: `${day} lacks the closing price of ES` }).click();
  await page.getByRole('row', { name: 'ES no price' }).getByRole('button').click();
  await dialog.getByLabel(/^Price/).fill('5000');
  await dialog.getByLabel('Reason').fill('the exchange');
  await finish();
  await runNight(market.pool, {}, calendar);
  await see(`All nights up to ${day} are booked.`);
  await open('/positions?by=symbol');
  await page.locator('.sums > div', { hasText: 'Swaps50.00 USD' }).waitFor();
  await page.getByRole('row', { name: 'ES main 1 0 1 250,000.00 USD' }).waitFor();
});

/** Each request arrives, and its answer is lost, until the dialog has given up. */
async function withoutAnswers(url: string, press: () => Promise<void>): Promise<void> {
  const { page, see } = await desk();
  await page.route(url, (route) =>
    route.request().method() === 'GET' ? route.continue() : route.fetch().then(() => route.abort()),
  );
  await press();
  await see('It may be done all the same');
  await page.unrouteAll({ behavior: 'wait' });
}

testWithBrowser('a form that is sent again undoes no correction', async () => {
  const { open, see, begin, submit, finish } = await desk();
  await open('/swaps');
  await begin('New rate', { Symbol: 'EURUSD', Long: '-7', Short: '1', Days: '360' });
  await withoutAnswers('**/operator/swaps', submit);
  const rates = [{ symbol: 'EURUSD', long: '-2.5', short: '1', daysPerYear: 360 as const }];
  await importSwaps(market.pool, { rates, reason: 'corrected' }, 'bob', SAMPLING);
  await finish();
  await see('and not again now');
  expect(await listSwapRates(market.pool, { from: '2999-01-01', symbols: ['EURUSD'] })).toMatchObject(rates);
});

testWithBrowser("a backdated swap rate starts with that day's, and undoes no correction of it", async () => {
  const { open, see, begin, submit, finish, dialog } = await desk();
  const from = nextDay(tradingDayOf(Date.now(), SAMPLING.tradingDayEnd), -2);
  const set = (short: string, day?: string) => {
    const rates = [{ symbol: 'EURUSD', long: '-2', short, daysPerYear: 360 as const }];
    return importSwaps(market.pool, { from: day, rates, reason: 'set' }, 'bob', SAMPLING);
  };
  await set('1.5');
  await set('1.1', from);
  await open('/swaps');
  await begin('New rate', { Symbol: 'EURUSD', 'First day': from, Long: '-3' });
  await waitFor(
    'the rate',
    async () => (await dialog.getByLabel('Short').inputValue()) === '1.1' || undefined,
  );
  await set('1.2', from);
  await submit();
  await see('Short: 1.1 → 1.2');
  await finish();
  expect(await listSwapRates(market.pool, { from, symbols: ['EURUSD'] })).toMatchObject([
    { from, long: '-3', short: '1.2' },
    { long: '-2', short: '1.5' },
  ]);
});

testWithBrowser("an order's page draws who took its time, on one axis", async () => {
  const { page, open, see } = await desk();
  const account = await market.account('50000');
  await account.accepted({ clientOrderId: 'slow', symbol: 'ES', quantity: '1' });
  await account.report('slow', 'NEW');
  await market.pool.query(`
    update idempotency_keys set received_at = '2026-03-14T09:26:00Z' where client_order_id = 'slow';
    update order_events set recorded_at = '2026-03-14T09:26:01Z'::timestamptz + (sequence - 1) * interval '7 s',
                            detail = detail || '{"executedAt": "2026-03-14T09:26:08Z"}' where client_order_id = 'slow';
    insert into publications select id, '2026-03-14T09:26:05Z', 1, 'NEW_ORDER' from orders where client_order_id = 'slow'`);
  await open(`/orders/${account.accountId}/slow`);
  await see(/^Longest step: Working the order \(venue\), .* so far/);
  await market.pool.query(`update orders set status = 'CANCELLED' where client_order_id = 'slow'`);
  await open(`/orders/${account.accountId}/slow`);
  await see('the stored times cannot tell them apart');
  await see(`Trace id ${rootIdsOf('default', `order:${account.accountId}:slow`).traceId}`);
  const rows = page.getByRole('list', { name: 'Steps' }).getByRole('listitem');
  expect((await rows.allInnerTexts()).map((text) => text.replaceAll(/\s+/g, ' '))).toEqual([
    'Tekil Accepting the order 1.0 s',
    'Tekil Publishing the order (longest) 4.0 s',
    'Adapter or venue Delivering and answering the order 3.0 s',
  ]);
  const axis = (await rows.nth(1).locator('.bars').boundingBox())!;
  const bar = (await rows.nth(1).locator('.bars > span').boundingBox())!;
  expect([bar.x - axis.x, bar.width].map((pixels) => Math.round((8 * pixels) / axis.width))).toEqual([1, 4]);
  await page.route('**/steps', async (route) => {
    const json = (await (await route.fetch()).json()) as { steps: object[] };
    const again = {
      ...json.steps[1],
      startedAt: '2026-03-14T09:26:08Z',
      durationMs: 1000,
      isLongest: undefined,
    };
    await route.fulfill({ json: { ...json, steps: [...json.steps, again] } });
  });
  await see('Publishing the order (Tekil), 4.0 s. Its row adds up 2 such steps.');
});

testWithBrowser('the kill switch works while the trading state cannot be read', async () => {
  const { page, open, begin, finish } = await desk();
  const unanswered: Route[] = [];
  await page.route(/trading-rules\?/, (route) => void unanswered.push(route));
  await open('/');
  // It comes with the frame, and doesn't wait until the reading has failed.
  await page.getByRole('navigation').waitFor();
  expect(await page.getByRole('button', { name: 'Halt trading' }).count()).toBe(1);
  await begin('Halt trading');
  await page.route(/trading-rules\?/, (route) => route.abort());
  await Promise.allSettled(unanswered.map((route) => route.abort()));
  await finish('Halt?');
  expect((await findRule(market.pool, {}))?.state).toBe('HALTED');
  await page.unrouteAll();
  await begin('Resume trading');
  await finish();
});

testWithBrowser('a second press of Halt halts, although the first one has no answer', async () => {
  const { open, see, begin, submit, finish } = await desk();
  const state = async () => (await findRule(market.pool, {}))?.state;
  await open('/');
  await begin('Halt trading');
  await submit();
  await see('Halt?');
  await withoutAnswers('**/trading-rules', submit);
  expect(await state()).toBe('HALTED');
  await changeTradingRule(market.pool, { state: 'ACTIVE', allowCloseOut: true, reason: 'resumed' }, 'bob');
  await finish();
  expect(await state()).toBe('HALTED');
});
