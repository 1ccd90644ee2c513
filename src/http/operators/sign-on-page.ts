import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { escapeHtml } from '../../platform/html';

/** Returns a page with one message, in the console's style. @param pages the folder with the built pages */
export async function signOnPage(pages: string, message: string, retryUrl?: string): Promise<string> {
  const styles =
    (await readFile(join(pages, 'index.html'), 'utf8')).match(/<link rel="stylesheet"[^>]*>/g) ?? [];
  const links =
    retryUrl === undefined
      ? ''
      : `<a class="button main sign-on" href="${escapeHtml(retryUrl)}">Try again</a><a class="button sign-on" href="/">Use a key</a>`;
  return `<!doctype html>
<html lang="en"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<title>Tekil</title>${styles.join('')}
<div id="root"><main class="sign-in"><div class="card"><h1>Tekil</h1><p role="alert">${escapeHtml(message)}</p>${links}</div></main></div>`;
}
