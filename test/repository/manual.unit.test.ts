import { tekilProgram } from '../../src/cli/program';
import { CONFIG_VARIABLES } from '../../src/config/config';
import { HELP } from '../../src/console/frame/help';
import { buildManual } from '../../src/console/manual/build';
import { addressOf, CONTRIBUTOR_PAGES, MENU } from '../../src/console/manual/contents';
import { renderPage } from '../../src/console/manual/render';
import { KEYWORDS } from '../../src/console/manual/keywords';
import { createSearch, excerptOf, summaryOf, type Entry } from '../../src/console/manual/search';
import { SYNONYMS } from '../../src/console/manual/synonyms';
import { ERROR_CODES } from '../../src/contracts/error-codes';
import { packageRoot } from '../../src/platform/package-root';
import { commandsOf } from '../support/commands';
import { alertRules } from './deployed-rules';
import { anchorsOf, documentationPages, readPage } from '../support/documentation';

const { files, sources } = buildManual(packageRoot());
const entries = JSON.parse(String(files.get('search.json'))) as Entry[];
const search = createSearch(entries);
const alerts = alertRules(['alerts.yml', 'causes.yml', 'watchdog.yml']);

/** The browser test loads these. */
const ELSEWHERE = /^(https?:|mailto:|data:|\/$|\/docs\/api\/$|\/docs\/assets\/)/;

function exists(address: string, from = ''): boolean {
  const [path = '', anchor] = address.split('#');
  const name = path === '' ? from : path.replace('/docs/', '') || 'index';
  const content = files.get(name) ?? files.get(`${name}.html`);
  return content !== undefined && (anchor === undefined || content.includes(` id="${anchor}"`));
}

describe('the manual in the browser', () => {
  test("has every page in the menu, or among the contributors' pages, in src/console/manual/contents.ts", () => {
    const listed = [...Object.values(MENU).flatMap((names) => Object.keys(names)), ...CONTRIBUTOR_PAGES];
    expect(documentationPages().filter((page) => !listed.includes(page))).toEqual([]);
  });

  test('has the anchors that the pages have on GitHub', () => {
    const addresses = documentationPages().flatMap((page) =>
      anchorsOf(page).map((anchor) => `${addressOf(page)}#${anchor}`),
    );
    expect(addresses.filter((address) => !exists(address))).toEqual([]);
    const { sections } = renderPage('a.md', "## Added\n## Added\n## P&L of `a_b`, _it's_ [here](b.md)?");
    expect(sections.map(({ anchor }) => anchor)).toEqual(['added', 'added-1', 'pl-of-a_b-its-here']);
  });

  test('contains the target of every link, and every picture', () => {
    const links = [...files]
      .filter(([name]) => name.endsWith('.html'))
      .flatMap(([from, html]) =>
        [...String(html).matchAll(/ (?:href|src)="([^"]*)"/g)].map(([, to = '']) => ({ from, to })),
      );
    expect(links.length).toBeGreaterThan(1_000);
    expect(links.filter(({ from, to }) => !ELSEWHERE.test(to) && !exists(to, from))).toEqual([]);
  });

  test("has the place of each of the console's help links", () => {
    expect([...HELP.values()].filter((address) => !exists(address))).toEqual([]);
  });

  test("leads from each alert's address to its runbook", () => {
    for (const { alert, annotations } of alerts)
      expect(files.get(`alerts/${alert}.html`)).toContain(`url=/${annotations['runbook']}"`);
  });

  test("shows only files that .dockerignore lets into the image's build", () => {
    const allowed = readPage('.dockerignore')
      .match(/(?<=^!).+/gm)!
      .map((pattern) => new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '[^/]*')}(/|$)`));
    expect(sources.filter((file) => !allowed.some((pattern) => pattern.test(file)))).toEqual([]);
  });

  test('shows nothing of a configuration, into which a firm puts its keys', () => {
    const page = String(files.get('files/deploy/alertmanager/alertmanager.yml.html'));
    expect(page).toContain('node_modules/tekil');
    expect(page).not.toContain('webhook_configs');
    expect(files.get('settings.html')).not.toContain('postgres:postgres@');
  });

  test('shows markup in code as text', () => {
    expect(renderPage('a.md', '`<b>`\n```csv\n<b>\n```\n```js\n"<b>"\n```').html).not.toContain('<b>');
  });
});

describe('the search', () => {
  const commands = commandsOf(tekilProgram()).map(([words]) => ({
    words,
    address: `/docs/commands.md#tekil-${words.replaceAll(' ', '-')}`,
  }));
  const placeOf = (query: string, expected: string) =>
    search(query).findIndex(({ address }) => address === expected);

  test.each([
    ['alert', alerts.map(({ alert, annotations }) => [alert, `/${annotations['runbook']}`])],
    ['error code', Object.keys(ERROR_CODES).map((code) => [code, `/docs/errors.md#${code.toLowerCase()}`])],
    ['setting', CONFIG_VARIABLES.map((name) => [name, `/docs/settings#${name.toLowerCase()}`])],
    ['command', commands.map(({ words, address }) => [`tekil ${words}`, address])],
  ])('finds the section of each %s first, and among the first three in lower case', (_kind, cases) => {
    expect(cases.length).toBeGreaterThan(30);
    expect(cases.filter(([name, address]) => placeOf(name!, address!) !== 0)).toEqual([]);
    expect(
      cases.filter(([name, address]) => ![0, 1, 2].includes(placeOf(name!.toLowerCase(), address!))),
    ).toEqual([]);
    const questions = cases.flatMap(([name, address]) =>
      [`how to answer the alert ${name}`, `What does "${name}" mean for our desk?`].map((question) => [
        question,
        address,
      ]),
    );
    expect(questions.filter(([question, address]) => placeOf(question!, address!) !== 0)).toEqual([]);
  });

  test.each([
    'how to answer the alert FillsWait',
    'upgrading from an older release',
    'migration',
    'fixed',
    'What has changed in the last release?',
  ])('lists the changelog last for "%s"', (query) => {
    const isChange = search(query).map(({ address }) => address.includes('CHANGELOG'));
    expect(isChange.slice(0, 1)).toEqual([false]);
    expect(isChange).toEqual(isChange.toSorted());
  });

  test('words that only the changelog has together hide neither it nor the manual', () => {
    const entry = { place: '', heading: 'Section', alerts: [] };
    const pages = Array.from({ length: 30 }, (_, n) => ({
      ...entry,
      address: `/docs/${n}`,
      text: 'late fills',
    }));
    const change = { ...entry, address: addressOf('CHANGELOG.md'), text: 'late fills answer' };
    const found = createSearch([change, ...pages])('answer late fills');
    expect([found[0]?.text, found.at(-1)?.text]).toEqual(['late fills', change.text]);
  });

  test.each([
    ['DatabaseLo', '/docs/operations.md#a-session-holds-a-lock'],
    ['DatabseLocked', '/docs/operations.md#a-session-holds-a-lock'],
    ['database locked', '/docs/operations.md#a-session-holds-a-lock'],
    ['trading set', '/docs/commands.md#tekil-trading-set'],
    ['npx tekil status', '/docs/commands.md#tekil-status'],
    ['How do I rotate the password?', '/docs/secrets.md#rotate-the-databases-password'],
  ])('finds "%s" among the first three', (query, expected) => {
    expect(
      search(query)
        .slice(0, 3)
        .map(({ address }) => address),
    ).toContain(expected);
  });

  test.each([
    ['helm', '/docs/production.md#what-does-your-platform-expect'],
    ['worker versioning', '/docs/production.md#what-does-your-platform-expect'],
    ['rolling upgrade', '/docs/upgrading.md#upgrading'],
    ['rds iam', '/docs/secrets.md#how-to-change-a-databases-password-without-a-restart'],
    ['log format', '/docs/processes.md#log-format'],
  ])('answers a platform team\'s "%s" first', (query, expected) => {
    expect(search(query)[0]?.address).toBe(expected);
  });

  test.each([
    [
      "What latency should I expect from a client's order to the venue?",
      'order-steps.md#latency-of-each-step',
    ],
    ['Does the FIX connection to a venue support mTLS?', 'fix-reference.md#settings'],
    ['How do I upgrade to a new version without downtime?', 'upgrading.md#upgrading'],
    ['How does a client get a monthly statement?', 'console.md#send-a-client-its-statement'],
    ['How many orders per second can it handle?', 'scaling.md#how-large-must-an-installation-be'],
    ['What happens if Kafka goes down?', 'operations.md#kafka-is-down'],
    [
      'What happens to open orders when the database fails over?',
      'reliability.md#how-long-does-a-failover-pause-trading',
    ],
    ['How do I stop all trading in an emergency?', 'limits.md#halt-trading'],
    ['How do I avoid a duplicate order when a request times out?', 'retries.md#retries-and-idempotency-keys'],
    ['latency', 'order-steps.md#order-latency-and-timeline'],
    ['mTLS', 'security.md#checklist-for-production'],
    ['PnL', 'positions.md#positions-and-pl'],
  ])('has the answer to "%s" among the first three', (query, expected) => {
    expect([0, 1, 2]).toContain(placeOf(query, `/docs/${expected}`));
  });

  test.each([
    ['Which positions get liquidated first?', 'margin.md#the-close-out'],
    [
      'What happens to open orders when the LP connection drops?',
      'fix-reference.md#what-happens-after-a-disconnect',
    ],
    ['How do I change the price of a working order?', 'orders.md#replace-an-order'],
    ['Can I give support staff read-only access?', 'security.md#scopes-and-permissions'],
    ["How do I erase a client's personal data under GDPR?", 'database.md#keep-peoples-names-out'],
    ['What do I need to back up?', 'backup.md#what-must-be-copied'],
    ['How does my app get notified of fills: webhooks, a stream, or do I have to poll?', 'events.md#events'],
    [
      'What happens when a customer gets a margin call, and are positions liquidated automatically?',
      'margin.md#margin-and-close-out',
    ],
    ['Can I cap how large a single order from one customer may be?', 'limits.md#set-limits'],
    ['fat finger', 'limits.md#set-limits'],
  ])('answers "%s" first, although the manual has other words for it', (query, expected) => {
    expect(search(query)[0]?.address).toBe(`/docs/${expected}`);
  });

  test('has keywords only for sections that exist', () => {
    const addresses = Object.entries(KEYWORDS).flatMap(([file, anchors]) =>
      Object.keys(anchors).map((anchor) => `${addressOf(file)}#${anchor}`),
    );
    expect(addresses.filter((address) => !entries.some((entry) => entry.address === address))).toEqual([]);
  });

  test("prefers a question's rare word in a text to its common words in a heading", () => {
    const texts = ['The copyright is ours.', 'It is under load.', 'Look under Orders.', 'It stays under 5.'];
    const headed = { address: '/headed', place: '', heading: 'Under load', alerts: [], text: 'It refuses.' };
    const plain = texts.map((text, n) => ({ ...headed, address: `/${n}`, heading: 'Notes', text }));
    expect(createSearch([headed, ...plain])('What copyright is it under?')[0]?.text).toBe(texts[0]);
  });

  const sections = (...texts: string[]) =>
    createSearch(texts.map((text, n) => ({ address: `/${n}`, place: '', heading: '', alerts: [], text })));

  test('finds each synonym by every other one of its row', () => {
    const pairs = SYNONYMS.flatMap((row) =>
      row.flatMap((typed) => row.map((text) => [typed, text] as const)),
    );
    expect(pairs.filter(([typed, text]) => summaryOf(typed, sections(text)(typed)) !== '1 result')).toEqual(
      [],
    );
  });

  test('marks the synonym that it has found, and prefers the word that was typed', () => {
    const found = sections('use client certificates', 'use mTLS here', 'a client has no certificate')('mTLS');
    expect(found.map(({ terms }) => terms)).toEqual([['mtls'], ['client', 'certificates']]);
  });

  test('takes no row of synonyms for a typing error of another', () => {
    expect(sections(...SYNONYMS.slice(1).flat())(SYNONYMS[0]![0]!)).toEqual([]);
  });

  test.each([
    ['cancelled', 'cancels'],
    ['retries', 'retry'],
    ['closing', 'close'],
    ['monthly', 'month'],
    ['tradin', 'trading'],
    ['LİMİT', 'limit'],
  ])('finds for "%s" the form "%s"', (typed, text) => {
    expect(sections(text)(typed)).toMatchObject([{ match: 'all', terms: [text] }]);
  });

  test('answers a question with a section that lacks some of its words, without calling that a miss', () => {
    const question = 'Can I see the swaps of yesterday?';
    const found = sections('swaps', 'Can I have the rest of it?')(question);
    expect([found.map(({ text }) => text), summaryOf(question, found)]).toEqual([['swaps'], '1 result']);
  });

  test.each([
    ['trad', '1 result'],
    [
      'halt tracing',
      'Nothing was found for “halt tracing”. Showing 1 result for similar words, such as “trading”.',
    ],
    ['halt zebras', 'Nothing was found for “halt zebras”. Showing 1 result with some of these words.'],
  ])('says what the results for "%s" have matched', (query, summary) => {
    const entry = { address: '/', place: '', heading: 'Halt trading', alerts: [], text: '' };
    expect(summaryOf(query, createSearch([entry])(query))).toBe(summary);
  });

  test.each(['', ' ', '(*\\', 'qqqqzzzz'])('finds nothing for "%s"', (query) => {
    expect(search(query)).toEqual([]);
  });

  test("shows a setting's meaning and default", () => {
    expect(search('DATABASE_CONNECT_TIMEOUT_MS')[0]?.text).toBe(
      'Time limit for getting a connection, free or new; a login that the server has begun to answer goes on for up to five times as long. Default: 2000',
    );
  });

  test('shows the part of a long section that has the words', () => {
    const text = `${'hay '.repeat(200)}needle ${'hay '.repeat(200)}`;
    const [result] = createSearch([{ address: '/', place: '', heading: 'Barn', alerts: [], text }])('nedle');
    expect(excerptOf(result!, 'nedle')).toMatch(/^… (hay )+needle hay.*…$/);
  });
});
