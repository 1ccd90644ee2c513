import { chromium, type Browser } from 'playwright-core';
import { findChromium } from './outside';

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
