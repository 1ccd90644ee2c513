import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { DATED_HEADER } from '../../contracts/movement-event';
import { setAsideKey } from '../../contracts/set-aside-report';
import { orderWorkflowId } from '../../domain/order';
import { MessageTooLargeError, type AcknowledgedProducer } from '../../kafka/producers';
import type { Logger } from '../../platform/logger';
import { deleteOutgoing, readOutgoing, type Outgoing, type Queue } from './journal';

const MAX_BATCH_MESSAGES = 500;
const FIRST_RETRY_MS = 100;
/** A broker may refuse movements for as long as nobody has set up their topic. */
const MAX_RETRY_MS = { executions: 5_000, movements: 15_000 } as const;
/** Only a safety net: the publisher is woken up whenever something was stored. */
const IDLE_POLL_INTERVAL_MS = 5_000;

/** Publishes the messages of a queue in their sequence, until Kafka has them, however long that takes. */
export class Publisher {
  readonly #pool: Pool;
  readonly #producer: AcknowledgedProducer;
  readonly #topic: string;
  readonly #queue: Queue;
  readonly #logger: Logger;
  readonly #stopping = new AbortController();
  /** Ends the present pause. */
  #wakeUp = new AbortController();
  #retryMs = FIRST_RETRY_MS;
  #hasNews = true;
  #batchSize = MAX_BATCH_MESSAGES;
  readonly #running: Promise<void>;

  constructor(pool: Pool, producer: AcknowledgedProducer, queue: Queue, topic: string, logger: Logger) {
    this.#pool = pool;
    this.#producer = producer;
    this.#topic = topic;
    this.#queue = queue;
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
        this.#retryMs = Math.min(pauseMs * 2, MAX_RETRY_MS[this.#queue]);
        this.#logger.warn({ err: error, pauseMs }, `${this.#queue} could not be published yet`);
        await sleep(pauseMs, undefined, { signal: this.#stopping.signal }).catch(() => undefined);
      }
    }
  }

  /** Returns true if the batch was full, so that more may be waiting. */
  async #publishBatch(): Promise<boolean> {
    const outgoing = await readOutgoing(this.#pool, this.#queue, this.#batchSize);
    if (outgoing.length === 0) return false;
    const messages = outgoing.map(({ event, isDated }) => ({
      key: keyOf(event),
      value: JSON.stringify(event),
      ...(isDated === null ? {} : { headers: { [DATED_HEADER]: String(isDated) } }),
    }));
    await this.#producer.send(this.#topic, messages);
    await deleteOutgoing(
      this.#pool,
      this.#queue,
      outgoing.map(({ number }) => number),
    );
    const isFull = outgoing.length === this.#batchSize;
    this.#batchSize = MAX_BATCH_MESSAGES;
    return isFull;
  }

  async #pause(ms: number): Promise<void> {
    this.#wakeUp = new AbortController();
    if (this.#stopping.signal.aborted) return;
    await sleep(ms, undefined, { signal: this.#wakeUp.signal }).catch(() => undefined);
  }
}

function keyOf(event: Outgoing['event']): string {
  if ('movementId' in event) return event.accountId;
  return event.type === 'SET_ASIDE' ? setAsideKey(event) : orderWorkflowId(event);
}
