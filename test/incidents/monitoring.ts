import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { parse, stringify } from 'yaml';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { packageRoot } from '../../src/platform/package-root';
import { pollUntil } from '../../src/platform/repeat';
import { PROCESSES, type ProcessName } from '../cluster/installation';
import { ALERTMANAGER } from '../support/outside';
import { startProgram, type Program } from '../torture/program';
import { forecastPages, type Labels, type Series } from './forecast';
import { aPort, type Installation } from './installation';
import type { Notification } from './verdict';

interface Alert {
  readonly labels: Labels;
  readonly annotations: Labels;
}

interface Webhook {
  readonly receiver: string;
  readonly alerts: readonly (Alert & { status: string; fingerprint: string; startsAt: string })[];
}

interface RoutedAlert extends Alert {
  readonly receivers: readonly { name: string }[];
  readonly status: Readonly<Record<'inhibitedBy' | 'silencedBy', readonly string[]>>;
}

interface Rule {
  readonly alert?: string;
  readonly expr: string;
  readonly labels?: Labels;
}

/** Nothing listens at `stranger`. It is another job of the firm, which is down. */
type Addresses = Readonly<Record<'prometheus' | 'alertmanager' | 'pager' | 'stranger', string>>;

const shipped = (...path: readonly string[]): string => join(packageRoot(), 'deploy', ...path);
const read = (file: string): string => readFileSync(file, 'utf8');
const CONFIG = parse(read(shipped('prometheus/prometheus.yml'))) as { rule_files: string[] };
const RULE_FILES = [...CONFIG.rule_files, 'watchdog.yml'].map((file) => shipped('prometheus', file));
const RULES = RULE_FILES.flatMap((file) =>
  (parse(read(file)) as { groups: { rules: Rule[] }[] }).groups.flatMap(({ rules }) => rules),
);
const METRICS = new Set(
  RULES.flatMap(({ expr }) => expr.match(/\b(up|(tekil|temporal|process)_\w+)\b/g) ?? []),
);
const SHIPPED_PAGER = '127.0.0.1:5001';
const MONEY_RECEIVER = 'money';
/** It also gets some alerts with the severity `page`. */
const TICKET_RECEIVER = 'ticket';
/** Longer than any incident. */
const MUTE_MS = 3_600_000;

const REQUEST_TIMEOUT_MS = 20_000;
const SCRAPE_LIMITS = { timeoutMs: 60_000, intervalMs: 500 };
/** Each takes a scrape interval, so together they give a cause about two minutes to vanish from the metrics. */
const MAX_FRESH_STARTS = 7;
/** Longer than the window of any paging rule. */
const LAST_PAGE_LIMITS = { timeoutMs: 1_000_000, intervalMs: 5_000 };

async function call(url: string, body?: unknown): Promise<string> {
  const post = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  };
  const signal = AbortSignal.timeout(REQUEST_TIMEOUT_MS);
  const response = await fetch(`http://${url}`, { ...(body === undefined ? {} : post), signal });
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return response.text();
}

const isPage = ({ labels }: Pick<Rule, 'labels'>): boolean => labels?.['severity'] === 'page';
/** The paging rules that one scrape can decide. After it, nothing has changed yet. */
const INSTANT_PAGES = RULES.filter((rule) => isPage(rule) && !rule.expr.includes('changes('));
const pageOf = ({ labels, annotations }: Alert) => ({
  name: labels['alertname']!,
  summary: annotations['summary'] ?? '',
});

/**
 * Prometheus and Alertmanager on the shipped files, with the drill's targets and pager. Both start without data for each incident, so
 * that none has to wait for the windows of the one before.
 */
export class Monitoring {
  readonly notifications: Notification[] = [];
  readonly #installation: Installation;
  readonly #addresses: Addresses;
  readonly #running: Promise<Program>[] = [];
  readonly #notified = new Set<string>();
  #hasHeardWatchdog = false;

  private constructor(installation: Installation, addresses: Addresses) {
    this.#installation = installation;
    this.#addresses = addresses;
  }

  static async create(installation: Installation, lifecycle: Lifecycle): Promise<Monitoring> {
    const pagerPort = await aPort();
    const monitoring = new Monitoring(installation, {
      prometheus: `127.0.0.1:${await aPort()}`,
      alertmanager: `127.0.0.1:${await aPort()}`,
      stranger: `127.0.0.1:${await aPort()}`,
      pager: `127.0.0.1:${pagerPort}`,
    });
    const pager = createServer((request, response) => {
      json(request).then(
        (body) => {
          monitoring.#receive(body as Webhook);
          response.end();
        },
        () => response.destroy(),
      );
    });
    await once(pager.listen(Number(pagerPort), '127.0.0.1'), 'listening');
    lifecycle.started('monitoring', async () => {
      await monitoring.stop();
      pager.close();
    });
    return monitoring;
  }

  /** Sets the processes that Prometheus discovers. */
  discover(names: readonly ProcessName[]): void {
    const targets = this.#targetsOf(names);
    const stranger = { targets: [this.#addresses.stranger], labels: { job: 'node' } };
    writeFileSync(this.#file('targets.json'), JSON.stringify([...targets, stranger]));
  }

  async start(): Promise<void> {
    const routes = read(shipped('alertmanager/alertmanager.yml')).replaceAll(
      SHIPPED_PAGER,
      this.#addresses.pager,
    );
    await this.#launch('alertmanager', routes, (data) => [
      `--storage.path=${data}`,
      '--cluster.listen-address=',
    ]);
    this.discover(PROCESSES);
    const config = {
      ...CONFIG,
      rule_files: RULE_FILES,
      alerting: { alertmanagers: [{ static_configs: [{ targets: [this.#addresses.alertmanager] }] }] },
      scrape_configs: [{ job_name: 'all', file_sd_configs: [{ files: [this.#file('targets.json')] }] }],
    };
    await this.#launch('prometheus', stringify(config), (data) => [`--storage.tsdb.path=${data}`]);
  }

  /** Fires an alert that an operator has muted, until Alertmanager's next start. */
  async fireMuted(labels: Labels): Promise<void> {
    const api = `${this.#addresses.alertmanager}/api/v2`;
    const times = { startsAt: new Date(), endsAt: new Date(Date.now() + MUTE_MS) };
    const matchers = Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false }));
    await call(`${api}/silences`, { matchers, ...times, createdBy: 'operator', comment: 'expected' });
    await call(`${api}/alerts`, [{ labels, ...times }]);
  }

  /** Waits until all processes were scraped, and the condition of no page holds. */
  async awaitCalm(): Promise<void> {
    for (let starts = 1; ; starts += 1) {
      const all = `count(up == 1) == ${this.#targetsOf(PROCESSES).length}`;
      await pollUntil(async () => (await this.#query(all))[0], SCRAPE_LIMITS);
      const left = [];
      for (const { alert, expr } of INSTANT_PAGES) if ((await this.#query(expr)).length > 0) left.push(alert);
      if (left.length === 0) return;
      appendFileSync(this.#file('pager.jsonl'), `${JSON.stringify({ at: new Date(), left })}\n`);
      if (starts === MAX_FRESH_STARTS) throw new Error(`${left.join(', ')} holds before the incident`);
      await this.stop();
      await this.start();
    }
  }

  /** Silence counts only if the alert that always fires reaches the pager. */
  async awaitWatchdog(): Promise<void> {
    const isHeard = await pollUntil(() => this.#hasHeardWatchdog || undefined, SCRAPE_LIMITS);
    if (isHeard === undefined) throw new Error('Watchdog does not reach its receiver');
  }

  /** Shows Alertmanager the pages that would follow, for a moment. Each name that it doesn't inhibit counts as a notification. */
  async lookAhead(): Promise<{ groups: Notification[]; inhibited: string[] }> {
    const selector = `{__name__=~"${[...METRICS].join('|')}"}`;
    const present = new Set((await this.#query(selector)).map(({ metric }) => JSON.stringify(metric)));
    const recent = (await this.#query(`${selector}[45s]`)).filter(({ metric }) =>
      present.has(JSON.stringify(metric)),
    );
    const pages = await forecastPages(recent, RULE_FILES, this.#file('forecast.json'));
    // The label keeps them apart from real alerts.
    const alerts = pages.map((labels) => ({ labels: { ...labels, forecast: 'true' } }));
    const url = `${this.#addresses.alertmanager}/api/v2/alerts`;
    await call(url, alerts);
    const routed = (JSON.parse(await call(url)) as RoutedAlert[]).filter(
      (alert) =>
        isPage(alert) && alert.receivers[0]?.name !== TICKET_RECEIVER && alert.status.silencedBy.length === 0,
    );
    await call(
      url,
      alerts.map((alert) => ({ ...alert, endsAt: new Date() })),
    );
    const groups = new Map<string, Notification>();
    const inhibited = [];
    for (const alert of routed) {
      const [page, isAboutMoney] = [pageOf(alert), alert.receivers[0]?.name === MONEY_RECEIVER];
      if (alert.status.inhibitedBy.length > 0) inhibited.push(page.name);
      else groups.set(`${page.name} ${isAboutMoney}`, { atMs: Infinity, isAboutMoney, pages: [page] });
    }
    return { groups: [...groups.values()], inhibited: [...new Set(inhibited)] };
  }

  async awaitLastPage(): Promise<void> {
    const ended = await pollUntil(
      async () => (await this.#query('absent(ALERTS{severity="page"})'))[0],
      LAST_PAGE_LIMITS,
    );
    if (ended === undefined) throw new Error('a page outlasts its cause');
  }

  /** Stops both, and returns the notifications. */
  async stop(): Promise<Notification[]> {
    await Promise.allSettled(this.#running.splice(0).map(async (program) => (await program).kill()));
    this.#hasHeardWatchdog = false;
    return this.notifications.splice(0);
  }

  /** A call counts if it has a page that is new. */
  #receive({ receiver, alerts }: Webhook): void {
    if (receiver === 'watchdog') {
      this.#hasHeardWatchdog = true;
      return;
    }
    appendFileSync(this.#file('pager.jsonl'), `${JSON.stringify({ at: new Date(), receiver, alerts })}\n`);
    if (receiver === TICKET_RECEIVER) return;
    const fresh = alerts
      .filter((alert) => isPage(alert) && alert.status === 'firing' && !('forecast' in alert.labels))
      .filter(({ fingerprint, startsAt }) => !this.#notified.has(fingerprint + startsAt));
    for (const { fingerprint, startsAt } of fresh) this.#notified.add(fingerprint + startsAt);
    if (fresh.length > 0)
      this.notifications.push({
        atMs: Date.now(),
        isAboutMoney: receiver === MONEY_RECEIVER,
        pages: fresh.map(pageOf),
      });
  }

  /** The example adapter has no metrics. */
  #targetsOf(names: readonly ProcessName[]) {
    const target = (job: string, port: string | undefined) =>
      port === undefined ? [] : [{ targets: [`127.0.0.1:${port}`], labels: { job } }];
    return names
      .filter((name) => name !== 'adapter')
      .flatMap((name) => {
        const { ADMIN_PORT, TEMPORAL_METRICS_PORT } = this.#installation.processes[name].env;
        return [...target(name, ADMIN_PORT), ...target('temporal-sdk', TEMPORAL_METRICS_PORT)];
      });
  }

  async #launch(name: 'prometheus' | 'alertmanager', config: string, optionsFor: (data: string) => string[]) {
    const [file, address] = [this.#file(`${name}.yml`), this.#addresses[name]];
    writeFileSync(file, config);
    const data = mkdtempSync(this.#file(`data/${name}-`));
    const starting = startProgram({
      command: name === 'prometheus' ? name : ALERTMANAGER,
      args: [`--config.file=${file}`, `--web.listen-address=${address}`, ...optionsFor(data)],
      isReady: () => call(`${address}/-/ready`).then(() => true),
      logFile: this.#file(`${name}.log`),
    });
    this.#running.push(starting);
    await starting;
  }

  async #query(expr: string): Promise<Series[]> {
    const answer = await call(`${this.#addresses.prometheus}/api/v1/query?query=${encodeURIComponent(expr)}`);
    return (JSON.parse(answer) as { data: { result: Series[] } }).data.result;
  }

  #file(name: string): string {
    return join(this.#installation.folder, name);
  }
}
