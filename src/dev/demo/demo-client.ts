import { readFileSync } from 'node:fs';
import type { Kafka } from 'kafkajs';
import { Tekil } from '../../client/tekil';
import type { ExecutionEvent } from '../../contracts/execution-event';
import { decideTransfer } from '../../db/money/transfers';
import { issueApiKey } from '../../db/operators/api-keys';
import { createPool, firstRow, type Pool } from '../../db/pool';
import { applyWithPlan } from '../../db/trading/trading-rules';
import { ZERO, type Decimal } from '../../domain/decimal';
import { createKafka } from '../../kafka/client';
import { readTail } from '../../kafka/topic-reader';
import { topicNames } from '../../kafka/topics';
import { silentLogger } from '../../platform/logger';
import type { RunningSystem } from '../running-system';
import { eventually } from './steps';

const REQUEST_TIMEOUT_MS = 10_000;
const KEY_LIFE_MS = 600_000;
const AUTHOR = { by: 'tekil demo', reason: 'the demo' };

/** The demo's access to the running system: the API, the simulated venue, PostgreSQL, Kafka and the metrics. */
export class DemoClient {
  readonly system: RunningSystem;
  readonly tekil: Tekil;
  readonly operator: Tekil;
  readonly #pool: Pool;
  readonly #kafka: Kafka;
  readonly #marginClients: Tekil[] = [];

  constructor(system: RunningSystem) {
    this.system = system;
    const apiKey = readFileSync(system.apiKeyFile, 'utf8').trim();
    this.tekil = new Tekil({ url: system.apiUrl, apiKey });
    this.operator = new Tekil({
      url: system.apiUrl,
      apiKey: readFileSync(system.operatorKeyFile, 'utf8').trim(),
    });
    const logger = silentLogger();
    this.#pool = createPool(
      {
        connectionString: system.databaseUrl,
        size: 2,
        statementTimeoutMs: REQUEST_TIMEOUT_MS,
        connectTimeoutMs: REQUEST_TIMEOUT_MS,
        applicationName: 'tekil demo',
      },
      logger,
    );
    const brokers = system.kafkaBrokers.split(',');
    this.#kafka = createKafka(
      { brokers, clientId: 'tekil-demo', requestTimeoutMs: REQUEST_TIMEOUT_MS },
      logger,
    );
  }

  /** Connects with a short-lived key that may move money. The operator's key has that right only in a new system. */
  connectPayments(): Promise<Tekil> {
    return this.#connect({ accountId: 'payments', scope: 'read', mayMoveMoney: true });
  }

  /** The account gets its terms before the key to trade with, so it joins no default plan. */
  async openMarginAccount(accountId: string, amount: string, marginRate: string): Promise<Tekil> {
    const { by, reason } = AUTHOR;
    await this.#connect({ accountId, scope: 'read' });
    await applyWithPlan(this.#pool, { accountId, margin: 'USD', marginRate, closeOut: true, reason }, by);
    const transferId = `${accountId}-margin`;
    await decideTransfer(
      this.#pool,
      { kind: 'DEPOSIT', transferId, accountId, currency: 'USD', amount, reason },
      by,
    );
    const tekil = await this.#connect({ accountId, scope: 'trade' });
    this.#marginClients.push(tekil);
    return tekil;
  }

  async #connect(wanted: Parameters<typeof issueApiKey>[1]): Promise<Tekil> {
    const expiresAt = new Date(Date.now() + KEY_LIFE_MS);
    const { key } = await issueApiKey(this.#pool, { ...wanted, expiresAt }, AUTHOR);
    return new Tekil({ url: this.system.apiUrl, apiKey: key });
  }

  /** Cancels the groups and orders whose ids have this prefix, and sells what is held on margin. @throws {Error} if it can't */
  async unwind(prefix: string): Promise<void> {
    const answers = [];
    for await (const { groupId } of this.tekil.groups({ status: 'open' }))
      if (groupId.startsWith(prefix)) answers.push(await this.tekil.cancelGroup(groupId));
    for (const tekil of [this.tekil, ...this.#marginClients])
      answers.push(...(await cancelOrders(tekil, prefix)));
    const sale = { side: 'sell', type: 'market', timeInForce: 'gtc', reduceOnly: true } as const;
    for (const tekil of this.#marginClients) {
      for await (const { symbol, quantity } of tekil.positions())
        if (quantity !== '0') answers.push(await tekil.submit({ ...sale, symbol, quantity }));
    }
    // An order may have ended meanwhile, or a close-out may have sold.
    const refused = answers.find(({ refusal }) => refusal !== undefined && refusal.status !== 409);
    if (refused !== undefined) throw new Error(refused.refusal?.title);
  }

  /** Calls the control API of the simulated venue. */
  async venue(method: 'POST' | 'PUT', path: string, body: unknown): Promise<void> {
    const response = await fetch(`${this.system.venueControlUrl}${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
    });
    if (!response.ok) {
      throw new Error(`the simulated venue returned ${response.status}: ${await response.text()}`);
    }
  }

  /** Waits until the quote gate is open or closed for a symbol. */
  async awaitGate(symbol: string, verdict: 'open' | 'closed'): Promise<void> {
    await eventually(`the quote gate to be ${verdict}`, async () => {
      const response = await fetch(`${this.system.gateUrl}/v1/gate/${symbol}`);
      return ((await response.json()) as { verdict: string }).verdict === verdict;
    });
  }

  /** Counts the rows of an order in a table. */
  async countRows(table: 'orders' | 'fills', clientOrderId: string): Promise<number> {
    const row = await firstRow<{ count: number }>(this.#pool, {
      text: `select count(*)::integer as "count" from ${table} where account_id = $1::text and client_order_id = $2::text`,
      values: [this.system.accountId, clientOrderId],
    });
    return row?.count ?? 0;
  }

  /** Counts the messages of an order in a topic, by reading the topic from its beginning. Checks and their answers don't count. */
  async countMessages(topic: 'executions' | 'venueCommands', clientOrderId: string): Promise<number> {
    return (await this.#readMessages(topic, [clientOrderId])).filter((text) => !isAboutCheck(text)).length;
  }

  async countChecks(clientOrderId: string): Promise<number> {
    return (await this.#readMessages('venueCommands', [clientOrderId])).filter(isAboutCheck).length;
  }

  /** Adds up the fills that the venue has published for these orders. A copy counts once. */
  async sumVenueFills(clientOrderIds: readonly string[]): Promise<Decimal> {
    const events = (await this.#readMessages('executions', clientOrderIds)).map(
      (text) => JSON.parse(text) as ExecutionEvent,
    );
    const fills = new Map(
      events.filter(({ type }) => type === 'FILL').map((fill) => [fill.executionId, fill]),
    );
    return [...fills.values()].reduce((sum, { quantity = '0' }) => sum.plus(quantity), ZERO);
  }

  async #readMessages(
    topic: 'executions' | 'venueCommands',
    clientOrderIds: readonly string[],
  ): Promise<string[]> {
    const found: string[] = [];
    const topics = topicNames(this.system.venueSettings?.['KAFKA_TOPIC_PREFIX'] ?? '');
    await readTail(this.#kafka, topics[topic], Infinity, (messages) => {
      for (const { key, value } of messages) {
        if (clientOrderIds.some((id) => String(key).endsWith(`:${id}`))) found.push(String(value));
      }
    });
    return found;
  }

  /** Reads a counter of one service, summed over its labels. */
  async readCounter(service: 'fill-bridge', name: string): Promise<number> {
    const response = await fetch(`${this.system.services[service].adminUrl}/metrics`);
    const lines = (await response.text()).split('\n').filter((line) => line.startsWith(`${name}{`));
    return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
  }

  async close(): Promise<void> {
    await this.#pool.end();
  }
}

function isAboutCheck(message: string): boolean {
  const { command, type } = JSON.parse(message) as { command?: string; type?: string };
  return command === 'CHECK' || type === 'CHECKED';
}

async function cancelOrders(tekil: Tekil, prefix: string) {
  const answers = [];
  for await (const { clientOrderId, groupId } of tekil.orders({ status: 'open' }))
    if (clientOrderId.startsWith(prefix) && groupId === undefined)
      answers.push(await tekil.cancel(clientOrderId));
  return answers;
}
