import type { Browser, Page } from 'playwright-core';
import type { Instrument } from '../../src/contracts/instruments';
import { setAsideKey, setAsideReportOf } from '../../src/contracts/set-aside-report';
import { importInstruments } from '../../src/db/trading/instruments';
import { changeTradingRule } from '../../src/db/trading/trading-rules';
import { TESTER } from '../support/author';
import { testWithBrowser } from '../support/browser';
import { launchBrowser } from '../support/programs/chromium';
import { anAcknowledgement, anEvent } from '../support/execution-events';
import { freeTestPort } from '../support/ports';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { findViolations } from './axe';
import { confirmAction, type Steps } from './open-console';
import { aKeyOf, type Person } from './people';

const MARKUP = '<img src=x onerror=document.title="run">';

/** All tests share one system and one page, as an operator keeps it open. */
describe('the console', () => {
  let system: TestSystem;
  let client: ApiClient;
  let browser: Browser | undefined;
  let page: Page;
  let url: string;
  const hosts = new Set<string>();
  const faults: string[] = [];

  beforeAll(async () => {
    const port = await freeTestPort();
    url = `http://127.0.0.1:${port}`;
    system = await startSystem({ services: ['quote-health', 'order-api', 'fill-bridge', 'order-worker'] });
    const instrument: Instrument = {
      ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.00001' },
      ...{ minQuantity: '1', maxQuantity: '1000000', timeZone: 'UTC' },
      stopOrders: 'stop_limit',
    };
    await importInstruments(system.database.pool, [instrument], TESTER);
    await system.start('console', {
      CONSOLE_PORT: String(port),
      TEMPORAL_UI_URL: 'https://temporal.example',
    });
    client = await system.client();
  });
  afterAll(async () => {
    await browser?.close();
    await system.stop();
  });
  afterEach(() => {
    expect(faults.splice(0)).toEqual([]);
  });

  const enterKey = async (name: Person = 'ops'): Promise<void> => {
    await page.getByLabel('API key of an operator').fill(await aKeyOf(system.database.pool, name));
    await page.getByRole('button', { name: 'Sign in' }).click();
  };
  /** Opens a new browser as an operator with a key of their own. */
  const signIn = async (name?: Person): Promise<void> => {
    browser ??= await launchBrowser();
    page = await (
      await browser.newContext({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' })
    ).newPage();
    page.on('request', (request) => hosts.add(new URL(request.url()).origin));
    page.on('pageerror', (error) => faults.push(error.message));
    page.on('console', (message) => {
      // The browser also reports requests that are refused on purpose.
      if (message.type() === 'error' && !/40[139]/.test(message.text())) faults.push(message.text());
    });
    await page.goto(url);
    await enterKey(name);
    await page.getByRole('heading', { name: 'Now' }).waitFor();
  };
  /** Shows an address without loading the page again, as a link does. */
  const open = async (path: string): Promise<void> => {
    if (browser === undefined) await signIn();
    await page.evaluate(`history.pushState(null, '', ${JSON.stringify(path)})`);
  };
  const follow = async (link: string | RegExp): Promise<void> => {
    await page.getByRole('link', { name: link }).first().click();
  };
  const act = (name: string, reason: string, steps?: Steps) => confirmAction(page, name, reason, steps);
  const submitOrder = async (change = {}, by = client): Promise<string> => {
    const body = aBody({ quantity: '10', ...change });
    expect((await by.submit(body)).status).toBe(201);
    return body.clientOrderId;
  };

  testWithBrowser(
    'shows a conflict, from its task to the differing field, until it is discarded',
    async () => {
      await open('/');
      const clientOrderId = await submitOrder();
      const { accountId } = client;
      const fill = anEvent({ accountId, clientOrderId, executionId: `E-${clientOrderId}`, quantity: '4' });
      await system.venue.report(fill, { ...fill, quantity: '5' });
      await follow(/Fill quarantined: the same id, but different content/);
      await page.getByText('arrived again with different content').waitFor();
      const marked = page.locator('.marked').filter({ hasText: 'quantity' });
      expect(await marked.allInnerTexts()).toEqual([
        expect.stringContaining('5'),
        expect.stringContaining('4'),
      ]);
      await act('Discard', 'agreed by phone');
      await page.getByText('discarded').waitFor();
      await follow(`Order ${clientOrderId}`);
      await page.getByText(`position of ${accountId} 0 → 4`).waitFor();
      await page.getByText(`Decided: discard the fill E-${clientOrderId}`).waitFor();
      await page.getByText('4 of 10 filled at 1.08450').waitFor();
    },
  );

  testWithBrowser('shows a report that an adapter has set aside, and ends its order', async () => {
    await open('/');
    const order = { accountId: client.accountId, clientOrderId: await submitOrder() };
    const report = setAsideReportOf({ source: 'REST', fault: 'price is a number', raw: MARKUP, order });
    await system.topics.publish([{ key: setAsideKey(report), value: JSON.stringify(report) }]);
    await system.venue.report(
      anAcknowledgement({ ...order, type: 'STATUS', attempt: 1, orderStatus: 'FILLED' }),
    );
    await follow(/Report quarantined by the venue adapter/);
    await page.getByText('The venue adapter set it aside: price is a number').waitFor();
    await follow(`Order ${order.clientOrderId}`);
    await page.getByText('fills are missing').waitFor();
    await act('End without the venue', 'nothing was traded');
    await page.getByText('ended by an operator').waitFor();
    await page.getByText('A report of the venue about the order was set aside').waitFor();
    await page.goBack();
    await act('Discard', 'nothing was traded');
  });

  testWithBrowser('refuses to change a rule that somebody else has changed meanwhile', async () => {
    await open('/controls');
    await page.getByRole('button', { name: 'Change trading state or limits' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Account').fill(client.accountId);
    await dialog.locator('[name=start][aria-busy=false]').waitFor({ state: 'attached' });
    await dialog.getByLabel('State').selectOption('REDUCE_ONLY');
    await dialog.getByLabel('Max open orders').fill('1k');
    await dialog.getByLabel('Reason').fill('agreed');
    const rule = { accountId: client.accountId, state: 'HALTED', reason: 'suspected fraud' } as const;
    await changeTradingRule(system.database.pool, rule, 'api-key:another');
    await dialog.getByRole('button', { name: 'Save changes' }).click();
    await dialog.getByRole('status').getByText('State: Active → Halted').waitFor();
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    await act('Change trading state or limits', 'cleared', {
      fill: async (shown) => {
        await shown.getByLabel('Account').fill(client.accountId);
        await shown.getByText('suspected fraud').waitFor();
        await shown.getByLabel('State').selectOption('ACTIVE');
      },
    });
    await follow('Audit log');
    await page.getByRole('row', { name: 'cleared' }).getByRole('button', { name: '2 changes' }).click();
    await dialog.getByText('HALTED → ACTIVE').waitFor();
    await dialog.getByRole('button', { name: 'Close' }).click();
    await submitOrder();
  });

  testWithBrowser('finds an order, says why it is not filled and cancels it, by keyboard alone', async () => {
    await open('/');
    const clientOrderId = await submitOrder({ clientOrderId: `<b>${Date.now()}` });
    const { keyboard } = page;
    // A dialog takes the focus one frame after it opens.
    const focusedField = page.getByRole('dialog').locator('input:focus');
    await keyboard.press('/');
    await focusedField.waitFor();
    await keyboard.type(clientOrderId.slice(3));
    await page.getByRole('option', { name: clientOrderId }).waitFor();
    await keyboard.press('Enter');
    await page.getByText(/^10 left · market 1\./).waitFor();
    await waitFor('the button to be reached', async () => {
      await keyboard.press('Tab');
      return (await page.evaluate('document.activeElement.textContent')) === 'Cancel the order';
    });
    await keyboard.press('Enter');
    await focusedField.waitFor();
    await keyboard.type('asked by phone');
    await keyboard.press('Enter');
    await system.venue.awaitCommand(clientOrderId, 'CANCEL');
    await page.getByText('Cancel sent to the venue').waitFor();
    await page.getByText(/ops.*: asked by phone/).waitFor();
  });

  testWithBrowser('sends a stop order, changes it, and closes the position', async () => {
    const { accountId } = await system.client();
    await open(`/orders?accountId=${accountId}`);
    await act('New order', 'ordered by phone', {
      fill: async (dialog) => {
        await dialog.getByLabel('Symbol').selectOption(SYMBOL);
        await dialog.getByRole('radio', { name: 'Buy' }).check();
        await dialog.getByLabel('Quantity').fill('1k');
        await dialog.getByLabel('Limit price').fill('1.16');
        await dialog.getByLabel('Stop price').fill('1.15');
        await dialog.getByText('at 1.16000 or better, once the market rises to 1.15000').waitFor();
      },
    });
    await page.getByText(/^Sent by ops/).waitFor();
    const clientOrderId = page.url().split('/').at(-1)!;
    const order = { accountId, clientOrderId };
    await system.venue.report(anAcknowledgement({ ...order, executionId: `A-${clientOrderId}` }));
    await page.getByText('At the venue').first().waitFor();
    await act('Change', 'earlier', { fill: (dialog) => dialog.getByLabel('Stop price').fill('1.14') });
    const replace = await system.venue.awaitCommand(clientOrderId, 'REPLACE');
    expect(replace).toMatchObject({ quantity: '1000', limitPrice: '1.16', stopPrice: '1.14' });
    await system.venue.report(anEvent({ ...order, executionId: `F-${clientOrderId}`, quantity: '300' }));
    await page.getByText(`position of ${accountId} 0 → 300`).waitFor();
    await open(`/positions/${accountId}/${SYMBOL}`);
    await act('Close position', 'too large', {
      fill: async (dialog) => {
        await dialog.getByText('takes the position from 300 to 0').waitFor();
        await dialog.getByText(`can add to the position again: ${clientOrderId}`).waitFor();
      },
    });
    await page.getByRole('heading', { name: `Sell 300 ${SYMBOL} at the market` }).waitFor();
  });

  testWithBrowser('cancels exactly the orders that are listed', async () => {
    const trader = await system.client();
    const listed = await submitOrder({ clientOrderId: `listed-${trader.accountId}` }, trader);
    const other = await submitOrder({}, trader);
    await open(`/orders?text=${listed}`);
    await act('Cancel open orders', 'wrong price', {
      fill: (dialog) => dialog.getByText(`cancel 1 open order of ${trader.accountId}:`).waitFor(),
    });
    await system.venue.awaitCommand(listed, 'CANCEL');
    expect(system.venue.commands(other)).not.toContain('CANCEL');
    await page.getByText('0 of 1 have ended, 1 wait').waitFor();
  });

  testWithBrowser('shows what a client and the venue have sent again', async () => {
    const body = aBody({ quantity: '10' });
    for (let sent = 0; sent < 3; sent += 1) await client.submit(body);
    const { accountId } = client;
    const { clientOrderId } = body;
    const fill = anEvent({ accountId, clientOrderId, executionId: `R-${clientOrderId}`, quantity: '4' });
    await system.venue.report(fill, fill, fill, fill, fill);
    await open(`/orders/${accountId}/${clientOrderId}`);
    await page.getByText('the client sent it 3 times and got the same answer each time').waitFor();
    await page.getByText('The same fill again, 4 times').waitFor();
    await page.getByText(/^position of .* → /).waitFor();
    const workflow = page.getByRole('definition').getByRole('link', { name: 'running' });
    expect(await workflow.getAttribute('href')).toContain(
      `https://temporal.example/namespaces/default/workflows/order%3A${accountId}%3A${clientOrderId}/`,
    );
    await page.getByRole('button', { name: 'raw records' }).click();
    await page.getByText('"status":"PENDING_NEW"').waitFor();
  });

  testWithBrowser(
    'lists all orders, however many there are, and finds them by a part of the id',
    async () => {
      await system.database.pool.query(`
      insert into orders (account_id, client_order_id, request_hash, symbol, side, order_type, quantity,
                          time_in_force, status, accepted_at)
      select 'many', 'many-' || n, sha256(n::text::bytea), 'EURUSD', 'buy', 'market', 1, 'day', 'FILLED', now()
      from generate_series(1, 450) n`);
      await open('/orders?accountId=many');
      await page.getByText('200 of 450 orders').waitFor();
      const oldest = page.getByRole('link', { name: 'many-1', exact: true });
      await waitFor('the oldest order', async () => {
        await page.getByRole('region', { name: 'Orders' }).press('End');
        return oldest.isVisible();
      });
      await page.getByLabel('Search').fill(' MANY-44');
      await page.getByText('11 orders').waitFor();
    },
  );

  testWithBrowser('says that the session has ended, and continues where it was', async () => {
    await open('/orders?status=FILLED');
    await page.getByLabel('Search').fill('typed');
    await system.database.pool.query(`update api_keys set revoked_at = now() where scope = 'operator'`);
    await page.getByText('You were signed out').waitFor();
    await enterKey();
    await page.getByText('You were signed out').waitFor({ state: 'hidden' });
    expect(await page.getByLabel('Search').inputValue()).toBe('typed');
  });

  testWithBrowser('books a trade of a statement when two operators want it', async () => {
    const clientOrderId = await submitOrder();
    await open('/reconciliation');
    const line = `E-9,${client.accountId},${clientOrderId},EURUSD,buy,1,1.1,2026-03-14 09:26:53`;
    const buffer = Buffer.from(
      `executionId,accountId,clientOrderId,symbol,side,quantity,price,executedAt\n${line}`,
    );
    await page.getByLabel('Source', { exact: true }).fill('BROKER');
    await page.getByLabel('Statement (').setInputFiles({ name: 'a.csv', mimeType: 'text/csv', buffer });
    await page.getByRole('button', { name: 'Read' }).click();
    await page.getByText('No fill has come from “BROKER”').waitFor();
    const { rowCount } = await system.database.pool.query('select from statements');
    expect(rowCount).toBe(0);
    await page.getByRole('button', { name: 'Compare' }).click();
    await page.getByText('1 trade and 0 positions compared').waitFor();
    await act('Adopt', 'confirmed by the broker');
    await open(`/positions/${client.accountId}/${SYMBOL}`);
    await act('Adjust', 'custody', {
      fill: async (dialog) => {
        await dialog.getByLabel('Why').selectOption('FEE');
        await dialog.getByLabel('Quantity').fill('-1');
        await dialog.getByLabel('Source').fill('BROKER');
      },
    });
    await page.getByText('(source BROKER)').waitFor();
    await page.getByText('awaits four-eyes approval').waitFor();
    const first = page;
    await signIn('dealer');
    await follow(/Fee awaits four-eyes approval/);
    await page.getByText('awaits approval with --funds').waitFor();
    await follow('Now');
    await follow(/A trade is missing in Tekil/);
    await page.getByRole('button', { name: 'Accept', exact: true }).waitFor();
    expect(await page.getByRole('button', { name: /^Adopt/ }).count()).toBe(0);
    await page.context().close();
    await signIn('treasury');
    await follow(/A trade is missing in Tekil/);
    await act('Adopt', 'checked', {
      fill: (dialog) => dialog.getByText(/You confirm what ops.* has proposed/).waitFor(),
    });
    await follow('Now');
    await follow(/Fee awaits four-eyes approval/);
    await act('Book', 'checked');
    await page.getByText(/^booked by treasury.*: checked/).waitFor();
    await page.context().close();
    page = first;
    await waitFor('the fill to be booked', async () => {
      const fills = await system.database.pool.query(`select from fills where execution_id = 'E-9'`);
      return fills.rowCount === 1;
    });
  });

  testWithBrowser('is accessible on every page, and loads nothing from elsewhere', async () => {
    await open('/');
    const found: string[] = [];
    const examine = async (place: string, part = 'document'): Promise<void> => {
      found.push(...(await findViolations(page, part)).map((violation) => `${place}: ${violation}`));
    };
    const order = await submitOrder();
    const paths = [
      ...['/', '/orders', `/orders/${client.accountId}/${order}`, '/decisions', '/positions'],
      ...[`/positions/${client.accountId}/EURUSD`, '/reconciliation', '/controls', '/quotes', '/system'],
      ...['/accounts', `/accounts/${client.accountId}`, '/instruments', '/days', '/firm', '/audit'],
      ...['/fills', '/groups', `/accounts/${client.accountId}/statement`],
      `/days/${client.accountId}/${new Date().toISOString().slice(0, 10)}`,
    ];
    for (const path of paths) {
      const response = await page.request.get(url + path);
      expect(response.headers()['content-security-policy']).toMatch(/^default-src 'self';(?!.*unsafe)/);
      await open(path);
      await page.locator('main section').first().waitFor();
      await page.locator('[aria-busy=true]').first().waitFor({ state: 'hidden' });
      // The frame is the same on all pages.
      await examine(path, path === '/' ? undefined : `'main'`);
    }
    await page.emulateMedia({ colorScheme: 'dark' });
    for (const name of ['Halt trading', 'Search /']) {
      await page.getByRole('button', { name }).click();
      await page.getByRole('dialog').waitFor();
      await examine(name);
      await page.keyboard.press('Escape');
      await page.getByRole('dialog').waitFor({ state: 'hidden' });
    }
    expect(found).toEqual([]);
    expect([...hosts]).toEqual([url]);
  });

  testWithBrowser('shows no button that changes something to a key that may only read', async () => {
    await open('/');
    await submitOrder();
    const first = page;
    await signIn('observer');
    await page.getByText('Trading active').waitFor();
    await open(`/orders?accountId=${client.accountId}`);
    await page.getByRole('button', { name: 'Download CSV' }).waitFor();
    const buttons = await page.locator('header button, main .button').allInnerTexts();
    expect(buttons.map((text) => text.trim())).toEqual(['Skip to the page', 'Search /', 'Filters (1)']);
    await page.context().close();
    page = first;
  });

  testWithBrowser('does not let another site use the session, and ends it on request', async () => {
    await open('/');
    const statusWithout = () => page.evaluate(async () => (await fetch('/v1/operator/log')).status);
    expect(await statusWithout()).toBe(403);
    const [cookie] = await page.context().cookies();
    expect(cookie).toMatchObject({ httpOnly: true, sameSite: 'Strict' });
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByLabel('API key of an operator').waitFor();
    expect(await statusWithout()).toBe(401);
  });
});
