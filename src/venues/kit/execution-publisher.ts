import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { setAsideKey } from '../../contracts/set-aside-report';
import { orderWorkflowId } from '../../domain/order';
import { MessageTooLargeError, type AcknowledgedProducer } from '../../kafka/producers';
import type { Logger } from '../../platform/logger';
import { deleteOutgoing, readOutgoing } from './journal';

const MAX_BATCH_EXECUTIONS = 500;
const FIRST_RETRY_MS = 100;
const MAX_RETRY_MS = 5_000;
/** Only a safety net: the publisher is woken up whenever something was stored. */
const IDLE_POLL_INTERVAL_MS = 5_000;

/** Publishes the stored executions in their sequence, until Kafka has them, however long that takes. */
export class ExecutionPublisher {
  readonly #pool: Pool;
  readonly #producer: AcknowledgedProducer;
  readonly #topic: string;
  readonly #logger: Logger;
  readonly #stopping = new AbortController();
  /** Ends the present pause. */
  #wakeUp = new AbortController();
  #retryMs = FIRST_RETRY_MS;
  #hasNews = true;
  #batchSize = MAX_BATCH_EXECUTIONS;
  readonly #running: Promise<void>;

  constructor(pool: Pool, producer: AcknowledgedProducer, topic: string, logger: Logger) {
    this.#pool = pool;
    this.#producer = producer;
    this.#topic = topic;
    this.#logger = logger;
    this.#running = this.#run();
  }

  /** There may be something to publish. */
  wake(): void {
    this.#hasNews = true;
    this.#wakeUp.abort();
  }

  /** Waits for the batch in progress. The rest is published after the next start. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#wakeUp.abort();
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#stopping.signal.aborted) {
      try {
        if (!this.#hasNews) await this.#pause(IDLE_POLL_INTERVAL_MS);
        this.#hasNews = false;
        this.#hasNews = (await this.#publishBatch()) || this.#hasNews;
        this.#retryMs = FIRST_RETRY_MS;
      } catch (error) {
        this.#hasNews = true;
        if (error instanceof MessageTooLargeError && this.#batchSize > 1) {
          this.#batchSize = Math.ceil(this.#batchSize / 2);
          continue;
        }
        const pauseMs = this.#retryMs;
        this.#retryMs = Math.min(pauseMs * 2, MAX_RETRY_MS);
        this.#logger.warn({ err: error, pauseMs }, 'executions could not be published yet');
        await sleep(pauseMs, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
      }
    }
  }

  /** Returns false if there was nothing to publish. */
  async #publishBatch(): Promise<boolean> {
    const executions = await readOutgoing(this.#pool, this.#batchSize);
    if (executions.length === 0) return false;
    const messages = executions.map(({ event }) => ({
      key: event.type === 'SET_ASIDE' ? setAsideKey(event) : orderWorkflowId(event),
      value: JSON.stringify(event),
    }));
    await this.#producer.send(this.#topic, messages);
    await deleteOutgoing(
      this.#pool,
      executions.map(({ number }) => number),
    );
    this.#batchSize = MAX_BATCH_EXECUTIONS;
    return true;
  }

  async #pause(ms: number): Promise<void> {
    this.#wakeUp = new AbortController();
    if (this.#stopping.signal.aborted) return;
    await sleep(ms, undefined, { signal: this.#wakeUp.signal }).catch(() => undefined);
  }
}
