import { readFileSync } from 'node:fs';
import type { Locator, Page } from 'playwright-core';
import { createApiKey } from '../../src/db/operators/api-keys';
import { launchBrowser } from '../support/programs/chromium';
import type { TestSystem } from '../support/system';

export const WIDE = { width: 1440, height: 900 };

/** A browser in which an operator with all rights is signed in. */
export interface OpenConsole {
  readonly page: Page;
  readonly dialog: Locator;
  readonly open: (path: string) => Promise<unknown>;
  /** Opens the dialog of a button, and fills in fields by the beginnings of their labels. */
  readonly begin: (name: string, fields?: Readonly<Record<string, string>>) => Promise<void>;
  readonly submit: () => Promise<void>;
  /** Submits the dialog, answers the question if one is expected, and waits until it is done. */
  readonly finish: (question?: string) => Promise<void>;
  readonly see: (text: string | RegExp) => Promise<void>;
  /** Downloads a card's table, and returns its lines. */
  readonly download: (card: string) => Promise<string[]>;
  readonly close: () => Promise<void>;
}

export async function openConsole({
  env,
  database,
}: Pick<TestSystem, 'env' | 'database'>): Promise<OpenConsole> {
  const { key } = await createApiKey(database.pool, 'ops', 'operator', { mayMoveMoney: true });
  const browser = await launchBrowser();
  const page = await browser.newPage({
    viewport: WIDE,
    reducedMotion: 'reduce',
    baseURL: `http://127.0.0.1:${env['CONSOLE_PORT']}`,
  });
  const dialog = page.getByRole('dialog');
  const button = dialog.locator('[type=submit]');
  await page.goto('/accounts');
  await page.getByLabel('API key of an operator').fill(key);
  await page.getByRole('button', { name: 'Sign in' }).click();
  await page.getByRole('navigation').waitFor();
  return {
    page,
    dialog,
    open: (path) => page.goto(path),
    async begin(name, fields) {
      await page.getByRole('button', { name, exact: true }).first().click();
      for (const [label, value] of Object.entries({ Reason: 'agreed', ...fields })) {
        if (label === 'Kind' || label === 'Side') {
          await dialog.getByRole('radiogroup', { name: label }).getByRole('radio', { name: value }).check();
          continue;
        }
        const field = dialog.getByLabel(new RegExp(`^${label}`));
        await field.waitFor();
        await ((await field.locator('option').count()) > 0 ? field.selectOption(value) : field.fill(value));
      }
    },
    submit: () => button.click(),
    async finish(question) {
      await button.click();
      if (question !== undefined) {
        await dialog.getByRole('alert').getByText(question).waitFor();
        await button.click();
      }
      await button.waitFor({ state: 'hidden' }).catch(async (cause: unknown) => {
        throw new Error(`the dialog stays open: ${await dialog.innerText()}`, { cause });
      });
    },
    see: (text) => page.getByText(text).filter({ visible: true }).first().waitFor(),
    async download(name) {
      const file = page.waitForEvent('download');
      const card = page.locator('section', { has: page.getByRole('heading', { name, exact: true }) });
      await card.getByRole('button', { name: 'Download CSV' }).click();
      return readFileSync(await (await file).path(), 'utf8').split('\r\n');
    },
    close: () => browser.close(),
  };
}

export interface Steps {
  readonly fill?: (dialog: Locator) => Promise<unknown>;
  readonly asksAgain?: boolean;
}

/** Clicks a button and confirms its dialog with a reason. What concerns many is asked about once more. */
export async function confirmAction(page: Page, name: string, reason: string, steps: Steps = {}) {
  await page.getByRole('button', { name, exact: true }).first().click();
  const dialog = page.getByRole('dialog');
  await steps.fill?.(dialog);
  await dialog.getByLabel('Reason').fill(reason);
  await dialog.locator('[type=submit]').click();
  if (steps.asksAgain === true) await dialog.getByRole('button', { name: /^Yes, / }).click();
  await dialog.waitFor({ state: 'hidden' });
}
