import { chromium, type Browser, type Page } from 'playwright-core';
import { findChromium } from '../outside';

/** Starts a headless browser that makes no background requests. */
export function launchBrowser(): Promise<Browser> {
  const program = findChromium();
  if (program === undefined) throw new Error('no Chromium was found');
  return chromium.launch({
    executablePath: program,
    args: [
      '--no-sandbox',
      '--disable-background-networking',
      '--disable-gpu',
      '--disable-software-rasterizer',
    ],
  });
}

/** Collects a page's requests and errors. The errors include what the content security policy has blocked. */
export function watchPage(page: Page): { requests: string[]; errors: string[] } {
  const requests: string[] = [];
  const errors: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()));
  page.on('pageerror', (error) => errors.push(error.message));
  return { requests, errors };
}
