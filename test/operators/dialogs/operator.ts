import { randomUUID } from 'node:crypto';
import type { Locator, Page, Request, Route } from 'playwright-core';
import { instrumentLine } from '../../../src/contracts/instruments';
import { firstRow } from '../../../src/db/pool';
import { importInstruments } from '../../../src/db/trading/instruments';
import { anInstrument, FULL } from '../../money/funded-account';
import { TESTER } from '../../support/author';
import { freeTestPort } from '../../support/ports';
import { startSystem, SYMBOL, type TestSystem } from '../../support/system';
import { waitFor } from '../../support/wait-for';
import { openConsole, type OpenConsole } from '../open-console';
import { aKeyOf } from '../people';
import { aScene, type DialogCase, type Fields, type Scene, type Stage } from './scene';

/** A broken dialog fails four tests, which should not take the whole time of the drill. */
const WAIT_MS = 30_000;

/** The test decides when an answer is late or lost, so the page's own time limits must not run out on a busy machine. */
const WITHOUT_TIME_LIMITS = `{
  AbortSignal.timeout = () => new AbortController().signal;
  const now = performance.now.bind(performance);
  performance.now = () => now() / 100;
}`;

/** How an action has ended, from its form or else from the page's note. Empty while it is under way. */
const OUTCOME = `(() => {
  const form = document.querySelector('.dialog [data-phase]') ?? document.querySelector('main [data-phase]');
  const texts = (part, selector) => [...part.querySelectorAll(selector)].map((each) => each.textContent).join(' ');
  const phase = form?.dataset.phase ?? 'done';
  const alert = form ? texts(form.closest('.dialog, .card'), '[role=alert]').trim() : '';
  const note = texts(document, '.banner.note');
  if (['sending', 'asking'].includes(phase) || note.includes('on its way')) return '';
  if (phase === 'unknown' || note.includes('look before')) return 'unknown: ' + alert + note;
  if (alert !== '' || note.includes('not completed')) return 'refused: ' + alert + note;
  return form?.closest('.dialog') ? '' : 'done';
})()`;

const isChange = (request: Request): boolean =>
  request.method() !== 'GET' && !/\/(preview|dry-run|session)$/.test(request.url());

export type Prepared = Stage & Scene & Required<Pick<Stage, 'path' | 'entries'>>;

/** One system and one browser, in which an operator fills in dialogs while the test stands between the page and the console. */
export class Operator {
  readonly system: TestSystem;
  readonly console: OpenConsole;
  readonly page: Page;
  /** The changes that the page has sent since `prepare`. */
  readonly sent: Request[] = [];
  /** Marks the entries of the present action in the audit log. */
  reason = '';
  readonly #colleaguesKey: string;
  #holds = 0;
  readonly #held: Route[] = [];
  #reads: Route[] | undefined;

  private constructor(system: TestSystem, opened: OpenConsole, colleaguesKey: string) {
    this.system = system;
    this.console = opened;
    this.page = opened.page;
    this.#colleaguesKey = colleaguesKey;
  }

  static async start(): Promise<Operator> {
    const system = await startSystem({
      services: ['order-worker', 'quote-health', 'console'],
      env: { CONSOLE_PORT: String(await freeTestPort()) },
    });
    const pair = instrumentLine.parse({
      ...{ symbol: SYMBOL, baseCurrency: 'EUR', quoteCurrency: 'USD', lotSize: '1', tickSize: '0.00001' },
      ...{ minQuantity: '1', maxQuantity: '10000000', stopOrders: 'stop' },
    });
    await importInstruments(system.database.pool, [pair, anInstrument('ACME', FULL)], TESTER);
    const opened = await openConsole(system);
    const operator = new Operator(system, opened, await aKeyOf(system.database.pool, 'treasury'));
    opened.page.setDefaultTimeout(WAIT_MS);
    await opened.page.addInitScript(WITHOUT_TIME_LIMITS);
    await opened.page.reload();
    await opened.page.getByRole('navigation').waitFor();
    await opened.page.route('**/v1/operator/**', (route) => operator.#pass(route));
    return operator;
  }

  async stop(): Promise<void> {
    await this.console.close();
    await this.system.stop();
  }

  async #pass(route: Route): Promise<void> {
    const changes = isChange(route.request());
    if (changes) this.sent.push(route.request());
    if (changes && this.#holds > 0) {
      this.#holds -= 1;
      this.#held.push(route);
    } else if (!changes && this.#reads !== undefined) this.#reads.push(route);
    else await route.continue();
  }

  /** Keeps the next changes from the console, for `takeHeld`. */
  hold(count = 1): void {
    this.#holds = count;
  }

  takeHeld(): Promise<Route> {
    return waitFor('the request of the dialog', () => this.#held.shift(), WAIT_MS);
  }

  /** The page learns nothing new meanwhile, as if the network were down. */
  async withoutReads(work: () => Promise<void>): Promise<void> {
    const reads: Route[] = [];
    this.#reads = reads;
    await work();
    this.#reads = undefined;
    await Promise.all(reads.map((route) => route.continue()));
  }

  /** Sends a request with the key of the colleague. */
  async asColleague(method: string, url: string, body?: string): Promise<unknown> {
    const response = await fetch(url, {
      method,
      headers: {
        authorization: `Bearer ${this.#colleaguesKey}`,
        'content-type': 'application/json',
        ...(/\/orders$/.test(url) ? {} : { 'idempotency-key': randomUUID() }),
      },
      body: body ?? null,
    });
    if (!response.ok) throw new Error(`the colleague's ${url} was refused: ${await response.text()}`);
    return response.json();
  }

  /** Builds a new scene for a case, and loads its page. */
  async prepare({ given }: Pick<DialogCase, 'given'>): Promise<Prepared> {
    const base = `http://127.0.0.1:${this.system.env['CONSOLE_PORT']}/v1/operator/`;
    const scene = await aScene(this.system.database.pool, <T>(route: string, body?: object) => {
      const [method = '', path = ''] = route.split(' ');
      const text = body && JSON.stringify({ reason: 'before', ...body });
      return this.asColleague(method, base + path, text) as Promise<T>;
    });
    const stage = await given(scene);
    [this.reason, this.#holds, this.#reads] = [`why-${randomUUID()}`, 0, undefined];
    this.#held.length = 0;
    this.sent.length = 0;
    const { path = `/accounts/${scene.accountId}` } = stage;
    // Loading the console takes longer than a trial, but a page that all scenes share would first show the previous one.
    const isOwn = path.includes(scene.accountId) && stage.reloads !== true;
    await (isOwn ? this.follow(path) : this.page.goto(path));
    return { entries: 1, path, ...stage, ...scene };
  }

  /** Opens a page as a link does, without the notes and the state of the present one. */
  async follow(path: string): Promise<void> {
    await this.page.evaluate(`(async () => {
      const drawn = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
      history.pushState(null, '', '/nowhere');
      await drawn();
      for (const button of document.querySelectorAll('.note button')) button.click();
      history.pushState(null, '', ${JSON.stringify(path)});
      await drawn();
    })()`);
  }

  /** The statement's form is a part of its page. */
  get form(): Locator {
    return this.page.locator('[data-phase]').last();
  }

  get button(): Locator {
    return this.form.locator('[type=submit]').last();
  }

  /** Opens a dialog, and fills it in. */
  async open(name: string, { within, fields, accountId }: Stage & Pick<Scene, 'accountId'>): Promise<void> {
    if (name === 'Compare') return this.#readStatement(accountId);
    const opener = this.page.getByRole('button', { name, exact: true });
    const place = this.page.locator('tr, section, .banner', { hasText: within ?? '', has: opener }).last();
    await (within === undefined ? opener.first() : place.locator(opener)).click();
    await this.page.locator('.dialog [data-phase]').waitFor();
    await this.fill({ Reason: this.reason, ...fields });
    // A form reads its present values, and what it is to decide, when it opens.
    await this.form.locator('[aria-busy=true]').first().waitFor({ state: 'detached' });
  }

  async #readStatement(accountId: string): Promise<void> {
    const buffer = Buffer.from(`accountId,symbol,position\n${accountId},EURUSD,14`);
    await this.form.getByLabel('Source').fill(accountId);
    await this.form
      .getByLabel('Statement (')
      .setInputFiles({ name: `${this.reason}.csv`, mimeType: 'text/csv', buffer });
    await this.button.click();
    await this.form.getByRole('button', { name: /compare/i }).waitFor();
  }

  async fill(fields: Fields): Promise<void> {
    for (const [label, value] of Object.entries(fields)) {
      if (label === 'Side') {
        await this.form.getByRole('radio', { name: value }).check();
        continue;
      }
      const field = this.form.getByLabel(new RegExp(`^${label}`));
      const kind = await field.evaluate((element: { type: string }) => element.type);
      if (kind === 'checkbox') await field.check();
      else await (kind === 'select-one' ? field.selectOption(value) : field.fill(value));
    }
  }

  /** Presses the last button, and again if that asks a question. */
  async send(): Promise<void> {
    await this.button.click();
    if ((await this.page.locator('[data-phase=asking]').count()) > 0) await this.button.click();
  }

  /** Leaves a dialog with Escape, and a form of a page by a link. */
  async leave(): Promise<void> {
    if ((await this.console.dialog.count()) > 0) await this.page.keyboard.press('Escape');
    else await this.page.getByRole('link', { name: 'Plans' }).click();
    await this.page.locator('.dialog').waitFor({ state: 'detached' });
  }

  outcome(): Promise<string> {
    return waitFor(
      'the action to end',
      async () => (await this.page.evaluate<string>(OUTCOME)) || undefined,
      WAIT_MS,
    );
  }

  /** Counts what the present action has left in the audit log. */
  async entries(): Promise<number> {
    const row = await firstRow<{ count: number }>(this.system.database.pool, {
      text: `
        select count(*)::int from audit_log
        where reason like $1 or (action = 'import statement' and audit_log::text like $1)`,
      values: [`%${this.reason}%`],
    });
    return row!.count;
  }
}
