import { escapeHtml } from '../../platform/html';
import { addressOf, API_REFERENCE, MENU } from './contents';
import type { Page } from './render';

/** A page with more headings lists only those of the second level. */
const MAX_OUTLINE_LENGTH = 90;

const SEARCH = `<dialog aria-label="Search">
<form method="dialog">
<input role="combobox" aria-label="Search the manual" aria-controls="Results" aria-expanded="false" placeholder="Search the manual"
 maxlength="200" autocomplete="off" autocapitalize="off" spellcheck="false" enterkeyhint="go">
<button>Close</button>
</form>
<p role="status"></p>
<div id="Results" role="listbox" aria-label="Results"></div>
</dialog>`;

/** Returns the whole document. Its own ids have a capital letter, which the anchor of a heading never has. */
export function documentOf(page: Page, version: string): string {
  const group = Object.entries(MENU).find(([, names]) => page.file in names)?.[0];
  const outline = outlineOf(page);
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${escapeHtml(page.title)} · Tekil manual</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/docs/assets/manual.css">
<script type="module" src="/docs/assets/manual.js"></script>
</head>
<body>
<header>
<a class="skip" href="#Content">Skip to the page</a>
<button class="open-menu" popovertarget="Menu" aria-label="Menu"></button>
<a class="brand" href="/docs/"><b>Tekil</b> <span>Manual</span> <small>${escapeHtml(version)}</small></a>
<button class="open-search">Search <kbd aria-hidden="true">/</kbd></button>
<a class="console" href="/">Console</a>
</header>
<nav id="Menu" class="menu" aria-label="Manual" popover>${menuOf(page)}</nav>
<main id="Content">
${outline && `<details class="outline"><summary>On this page</summary>${outline}</details>`}
${group === undefined ? '' : `<p class="group">${group}</p>`}
<article>${page.html}</article>
<footer>${neighboursOf(page)}</footer>
</main>
${outline && `<nav class="outline" aria-label="On this page"><p>On this page</p>${outline}</nav>`}
${SEARCH}
</body>
</html>
`;
}

export function redirectTo(address: string): string {
  const target = escapeHtml(address);
  return `<!doctype html>
<html lang="en">
<title>Tekil manual</title>
<link rel="icon" href="data:,">
<meta http-equiv="refresh" content="0; url=${target}">
<a href="${target}">${target}</a>
</html>
`;
}

function menuOf(page: Page): string {
  const link = ([file, name]: [string, string]): string =>
    `<a href="${addressOf(file)}"${file === page.file ? ' aria-current="page"' : ''}>${name}</a>`;
  return Object.entries(MENU)
    .map(([group, names]) => `<p>${group}</p>${Object.entries(names).map(link).join('')}`)
    .join('\n');
}

function outlineOf({ sections }: Page): string {
  const maxDepth = sections.length > MAX_OUTLINE_LENGTH ? 2 : 3;
  return sections
    .filter(({ depth }) => depth > 1 && depth <= maxDepth)
    .map(
      ({ anchor, depth, heading }) =>
        `<a class="depth-${depth}" href="#${anchor}">${escapeHtml(heading)}</a>`,
    )
    .join('');
}

function neighboursOf(page: Page): string {
  const pages = Object.values(MENU)
    .flatMap((names) => Object.entries(names))
    .filter(([file]) => file !== API_REFERENCE);
  const place = pages.findIndex(([file]) => file === page.file);
  if (place === -1) return '';
  const link = (rel: string, label: string, [file, name = '']: readonly string[] = []): string =>
    file === undefined ? '' : `<a rel="${rel}" href="${addressOf(file)}"><small>${label}</small> ${name}</a>`;
  return link('prev', 'Previous', pages[place - 1]) + link('next', 'Next', pages[place + 1]);
}
