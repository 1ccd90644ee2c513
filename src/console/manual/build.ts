import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OUTAGE_HELP } from '../frame/help';
import { addressOf, API_REFERENCE, MENU, SETTINGS } from './contents';
import { KEYWORDS } from './keywords';
import { documentOf, redirectTo } from './layout';
import { renderPage, type Highlight, type Page } from './render';
import type { Entry } from './search';
import { isShown, readAlerts, readAsMarkdown, type Alert } from './sources';

const PICTURE = /\.(png|svg|jpe?g|gif|webp)$/;

/** The pages that src/http/console-pages.ts sends with a 404 and a 503. */
const NOTICES = {
  missing: '# This page does not exist\n\nUse the search, or begin at the [overview](/docs/).',
  starting: `# The console is starting

Load this page again in a moment. If nothing changes, the console is waiting for a server. Its log and \`tekil status\` say which one.

The manual works meanwhile. Read [what to do in an outage](${OUTAGE_HELP}).`,
};

export interface Manual {
  /** The content of each file below `/docs/`. A page's file is its address with `.html`. */
  readonly files: ReadonlyMap<string, string | Buffer>;
  /** The files and folders of the repository that it shows. */
  readonly sources: readonly string[];
}

/** Renders the pages of the menu and all that they link to, so that the manual needs nothing outside its own folder. */
export function buildManual(root: string, highlight?: Highlight): Manual {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  const alerts = readAlerts(root);
  const sources = new Set(Object.values(MENU).flatMap((names) => Object.keys(names)));
  const files = new Map<string, string | Buffer>();
  const entries: Entry[] = [];
  for (const file of sources) {
    // A broken link fails a test, and not the build.
    if (file === API_REFERENCE || (isShown(file) && !existsSync(join(root, file)))) continue;
    if (PICTURE.test(file)) {
      files.set(nameOf(file), readFileSync(join(root, file)));
      continue;
    }
    const page = renderPage(file, readAsMarkdown(root, file), highlight);
    files.set(`${nameOf(file)}.html`, documentOf(page, version));
    entries.push(...entriesOf(page, alerts));
    for (const linked of page.linked) sources.add(linked);
  }
  for (const { name, runbook } of alerts) files.set(`alerts/${name}.html`, redirectTo(`/${runbook}`));
  for (const [name, text] of Object.entries(NOTICES))
    files.set(`${name}.html`, documentOf(renderPage(name, text), version));
  files.set('search.json', JSON.stringify(entries));
  return { files, sources: [...sources].filter(isShown) };
}

function nameOf(file: string): string {
  return addressOf(file).slice('/docs/'.length) || 'index';
}

/** A source file is found only by its name. */
function entriesOf({ file, title, sections }: Page, alerts: readonly Alert[]): Entry[] {
  const isProse = file.endsWith('.md') || file === SETTINGS;
  let chapter = '';
  return sections.map(({ anchor, depth, heading, text }) => {
    if (depth === 2) chapter = ` › ${heading}`;
    return {
      address: `${addressOf(file)}#${anchor}`,
      place: depth > 2 ? title + chapter : title,
      heading,
      alerts: alerts.filter(({ runbook }) => runbook === `${file}#${anchor}`).map(({ name }) => name),
      keywords: KEYWORDS[file]?.[anchor]?.split(', ') ?? [],
      text: isProse ? text : '',
    };
  });
}
