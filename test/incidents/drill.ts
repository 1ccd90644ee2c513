import { setTimeout as sleep } from 'node:timers/promises';
import { topicNames } from '../../src/kafka/topics';
import { pollUntil } from '../../src/platform/repeat';
import { verdictOf } from '../cluster/verdict';
import { collectEvidence } from '../torture/checker/evidence';
import type { Clients } from './clients';
import type { Incident, Stage } from './incident';
import type { Installation } from './installation';
import type { Monitoring } from './monitoring';
import { askAdmin } from './service';
import { findPage, judgePaging, MAX_PAGE_DELAY_MS, type Paging } from './verdict';

/** The forecast needs three scrapes after the cause. */
const MIN_DURATION_MS = 46_000;
/** Long enough for Tekil to ask the venue about an order whose outcome it doesn't know. */
const REST_LIMITS = { timeoutMs: 150_000, intervalMs: 3_000 };
const SHOWN_CHARACTERS = 600;

export type Result = ReturnType<typeof judgePaging> & Paging;

/** Takes one installation through one incident after the other. */
export class Drill {
  readonly #parts: Installation & Pick<Stage, 'clients' | 'monitoring'>;
  readonly #holdMs: number;
  readonly #faults: string[] = [];
  readonly #removal: (() => unknown)[] = [];
  /** Wrong books fail only the incident that has caused them. */
  readonly #reported = new Set<string>();

  /** @param holdMs how long each cause stays at least. Above 0, notifications are also counted until the last page has ended */
  constructor(installation: Installation, clients: Clients, monitoring: Monitoring, holdMs: number) {
    this.#parts = { ...installation, clients, monitoring };
    this.#holdMs = holdMs;
  }

  async run(incident: Incident): Promise<Result> {
    const { clients, monitoring, processes } = this.#parts;
    const brackets = await this.#step(() => this.#prepare(incident));
    const causedAtMs = Date.now();
    const outlook = brackets && (await this.#step(() => this.#endure(incident, brackets.moveMarket)));
    clients.pause();
    for (const step of this.#removal.splice(0).toReversed()) await this.#step(step);
    await this.#step(async () => {
      brackets?.moveMarket();
      await clients.awaitTrading();
      await brackets?.close();
    });
    await this.#step(() => this.#checkBooks());
    await this.#checkProcesses();
    if (this.#holdMs > 0) await this.#step(() => monitoring.awaitLastPage());
    const notifications = await monitoring.stop();
    await this.#step(() => Promise.all(Object.values(processes).map((each) => each.restoreSettings())));
    const arrived = new Set(notifications.flatMap(({ pages }) => pages.map(({ name }) => name)));
    const { groups = [], inhibited = [] } = outlook ?? {};
    const later = groups.filter(({ pages }) => pages.some(({ name }) => !arrived.has(name)));
    const paging = { causedAtMs, notifications, later, inhibited };
    const verdict = judgePaging(incident.pages, paging);
    return { ...paging, ...verdict, faults: [...verdict.faults, ...this.#faults.splice(0)] };
  }

  async #prepare({ prepare }: Incident) {
    const { clients, monitoring } = this.#parts;
    await prepare?.({ ...this.#parts, undo: this.#undo });
    await monitoring.start();
    await clients.awaitTrading();
    const brackets = await clients.openBrackets();
    await this.#step(() => monitoring.awaitCalm());
    return brackets;
  }

  /** Causes the incident, and waits for its page. Returns what Alertmanager would do if it lasted. */
  async #endure({ cause, pages, status }: Incident, moveMarket: () => void) {
    const { clients, monitoring } = this.#parts;
    clients.resume();
    await cause({ ...this.#parts, moveMarket, undo: this.#undo, expectText: this.#expectText });
    moveMarket();
    const limits = { timeoutMs: MAX_PAGE_DELAY_MS, intervalMs: 500 };
    await Promise.all([
      sleep(Math.max(MIN_DURATION_MS, this.#holdMs)),
      pages === 'nobody' ? undefined : pollUntil(() => findPage(monitoring.notifications, pages), limits),
    ]);
    if (pages === 'nobody') await Promise.all([clients.awaitTrading(), monitoring.awaitWatchdog()]);
    if (status !== undefined) await this.#checkStatus(status);
    return monitoring.lookAhead();
  }

  async #checkStatus(pattern: RegExp): Promise<void> {
    const { output } = await this.#parts.tekil('status');
    this.#expectText('tekil status', output.match(/^FAILED.*/gm)?.join('\n') ?? '', pattern);
  }

  /** Compares the books with the venue's ledger and the clients' answers, until they agree or the time is over. */
  async #checkBooks(): Promise<void> {
    const { postgres, env, venue, clients } = this.#parts;
    let faults: string[] = [];
    await pollUntil(async () => {
      const evidence = await collectEvidence({
        ...topicNames(''),
        database: { connectionString: postgres.url },
        temporal: env.TEMPORAL_ADDRESS,
        taskQueue: 'tekil-orders',
        brokers: [env.KAFKA_BROKERS],
      });
      faults = verdictOf(evidence, venue.exchange.ledger, clients.requests, [])
        .violations.map(({ rule, order = '', detail }) => `${rule}: ${order} ${detail}`)
        .filter((fault) => !this.#reported.has(fault));
      return faults.length === 0 ? true : undefined;
    }, REST_LIMITS);
    for (const fault of faults) this.#reported.add(fault);
    this.#faults.push(...faults);
  }

  async #checkProcesses(): Promise<void> {
    const { clients, processes } = this.#parts;
    const errors = clients.internalErrors.splice(0);
    if (errors.length > 0) this.#faults.push(`${errors.length} requests got a 500, such as ${errors[0]}`);
    for (const [name, { supervised, env }] of Object.entries(processes)) {
      const deaths = supervised.deaths.splice(0);
      if (deaths.length > 0) this.#faults.push(`${name} has ended by itself (${deaths.length} times)`);
      const findReady = () =>
        askAdmin(env, '/readyz').then(
          ({ ok }) => ok || undefined,
          () => undefined,
        );
      if (await pollUntil(findReady, REST_LIMITS)) continue;
      this.#faults.push(`${name} needs a restart`);
      await supervised.kill();
      await this.#step(() => supervised.start());
    }
  }

  /** Runs a step. Its failure fails the incident, but doesn't end the drill. */
  async #step<T>(step: () => T | Promise<T>): Promise<T | undefined> {
    try {
      return await step();
    } catch (error) {
      this.#faults.push(String(error).slice(0, SHOWN_CHARACTERS));
      return undefined;
    }
  }

  readonly #undo: Stage['undo'] = (step) => {
    this.#removal.push(step);
  };

  readonly #expectText: Stage['expectText'] = (what, text, pattern) => {
    if (!pattern.test(text))
      this.#faults.push(`${what} doesn't say ${pattern}: ${text.slice(-SHOWN_CHARACTERS)}`);
  };
}
