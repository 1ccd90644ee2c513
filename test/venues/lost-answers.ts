import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { REASONS } from '../../src/domain/attention';
import { anEvent } from '../support/execution-events';
import { startOwnServer, type OwnServer, type Store } from '../support/own-server';
import { freeTestPort } from '../support/ports';
import { startService, type ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

/** A correction opens a filled order again, and something fails between Tekil's status request and the answer. */

/** A signal goes to the venue adapter, and a server crashes. */
type Fault = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | Store;

/** The table of the journal whose lock holds the adapter at each moment. */
const MOMENTS = { 'the adapter has read the request': 'commands', 'the venue has answered': 'reports' };

type Moment = keyof typeof MOMENTS;

export const ALL_MOMENTS = Object.keys(MOMENTS) as Moment[];
export const STORES: readonly Store[] = ['kafka', 'postgresql', 'temporal'];

const JOURNAL = 'simulated_venue';
/** Longer than the session of the adapter's consumer, and than the retries inside kafkajs. */
const OUTAGE_MS = 12_000;

class Stage {
  readonly #servers = new Map<Fault, OwnServer>();
  #system!: TestSystem;
  #client!: ApiClient;
  #venue!: ServiceProcess;
  #workers: readonly ServiceProcess[] = [];
  #controlPort = 0;

  async start(faults: readonly Fault[], env: Readonly<Record<string, string>> = {}): Promise<void> {
    for (const store of STORES.filter((each) => faults.includes(each)))
      this.#servers.set(store, await startOwnServer(store));
    this.#system = await startSystem({ services: ['fill-bridge', 'quote-health'], env });
    await this.#system.venue.close();
    this.#client = await this.#system.client();
    await Promise.all([this.replaceWorkers(), this.#startVenue()]);
  }

  async stop(): Promise<void> {
    try {
      await this.#venue.kill();
      await this.#system.stop();
    } finally {
      await Promise.all([...this.#servers.values()].map((server) => server.stop()));
    }
  }

  /** Kills the processes that run workflows, and starts new ones. */
  async replaceWorkers(): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.kill()));
    this.#workers = await Promise.all([this.#system.start('order-api'), this.#system.start('order-worker')]);
  }

  /** Afterwards the venue has to read the topics before it can answer. */
  async restartVenue(): Promise<void> {
    await this.#venue.stop();
    await this.#startVenue();
  }

  async #startVenue(): Promise<void> {
    this.#controlPort = await freeTestPort();
    this.#venue = await startService('dist/src/services/simulated-venue.js', {
      ...this.#system.env,
      VENUE_CONTROL_PORT: String(this.#controlPort),
      QUOTE_FEED_PORT: String(await freeTestPort('udp')),
    });
  }

  async control(method: string, path: string, body: object): Promise<void> {
    const response = await fetch(`http://127.0.0.1:${this.#controlPort}/v1/${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    });
    expect(response.ok).toBe(true);
  }

  /** Buys 10 with a limit order, about which Tekil has no other reason to ask. Returns the client order id. */
  async fillOrder(): Promise<string> {
    const body = aBody({ type: 'limit', limitPrice: '1.5', timeInForce: 'gtc' });
    await waitFor('the order to be accepted', async () => (await this.#client.submit(body)).status === 201);
    await this.awaitOrder(body.clientOrderId, { status: 'FILLED' });
    return body.clientOrderId;
  }

  /** Corrects the order's fill to 8. */
  async correct(clientOrderId: string): Promise<void> {
    const { rows } = await this.#system.database.pool.query<{ id: string }>(
      `select event ->> 'executionId' as id from ${JOURNAL}.reports
       where event ->> 'clientOrderId' = $1 and event ->> 'type' = 'FILL'`,
      [clientOrderId],
    );
    const execution = anEvent({
      type: 'CORRECT',
      accountId: this.#client.accountId,
      clientOrderId,
      executionId: `correction-${clientOrderId}`,
      refExecutionId: rows[0]!.id,
      quantity: '8',
      executedAt: new Date().toISOString(),
    });
    await waitFor('Kafka to take the correction', async () => {
      await this.control('POST', 'executions', { execution });
      return true;
    });
  }

  /** Runs `cause`, and waits until the adapter is held at a moment. Returns the function that lets it continue. */
  async holdAdapter(moment: Moment, cause: () => Promise<void>): Promise<() => Promise<void>> {
    const table = `${JOURNAL}.${MOMENTS[moment]}`;
    const holder = new Client(this.#system.database.url);
    // A crash of PostgreSQL ends this connection, too.
    holder.on('error', () => undefined);
    await holder.connect();
    await holder.query(`begin; lock table ${table} in share mode`);
    await cause();
    await waitFor(moment, async () => {
      const { rows } = await this.#system.database.pool.query(
        `select from pg_stat_activity
         where datname = current_database() and wait_event_type = 'Lock' and query like $1`,
        [`%insert into ${MOMENTS[moment]} %`],
      );
      return rows.length > 0;
    });
    return () => holder.end();
  }

  /** @param onBegun is called when the fault has begun */
  async inflict(fault: Fault, onBegun?: () => Promise<void>): Promise<void> {
    const outage = async (): Promise<void> => {
      await onBegun?.();
      await sleep(OUTAGE_MS);
    };
    const server = this.#servers.get(fault);
    if (server !== undefined) return server.crash(outage);
    process.kill(this.#venue.pid, fault);
    if (fault === 'SIGSTOP') {
      await outage();
      this.#venue.thaw();
      return;
    }
    await onBegun?.();
    await this.#venue.exited;
    await this.#startVenue();
  }

  async awaitOrder(clientOrderId: string, fields: object): Promise<void> {
    await waitFor(`the order to have ${JSON.stringify(fields)}`, async () => {
      expect((await this.#client.request('GET', `/v1/orders/${clientOrderId}`)).json).toMatchObject(fields);
      return true;
    });
  }

  async awaitEvent(clientOrderId: string, type: string): Promise<void> {
    await waitFor(`the event ${type}`, async () => {
      const { rows } = await this.#system.database.pool.query(
        'select from order_events where client_order_id = $1 and type = $2',
        [clientOrderId, type],
      );
      return rows.length > 0;
    });
  }

  /** Waits until the adapter has this many different status requests about an order. */
  async awaitRequests(clientOrderId: string, count: number): Promise<void> {
    await waitFor(`status request ${count}`, async () => {
      const { rows } = await this.#system.database.pool.query(
        `select from ${JOURNAL}.commands where command = 'STATUS_REQUEST' and content ->> 'clientOrderId' = $1`,
        [clientOrderId],
      );
      return rows.length >= count;
    });
  }
}

/** Tests that the answer to the first request arrives. */
export function testInterruptedAnswers(faults: readonly Fault[], moments: readonly Moment[]): void {
  describe('a status request that Tekil does not repeat', () => {
    const stage = new Stage();
    beforeAll(() => stage.start(faults, { VENUE_ANSWER_TIMEOUT_MS: '3600000' }));
    afterAll(() => stage.stop());

    const cases = faults.flatMap((fault) => moments.map((moment) => ({ fault, moment })));
    test.each(cases)('is answered after a fault ($fault) when $moment', async ({ fault, moment }) => {
      const id = await stage.fillOrder();
      await stage.restartVenue();
      const release = await stage.holdAdapter(moment, () => stage.correct(id));
      await stage.awaitOrder(id, { status: 'PARTIALLY_FILLED', attention: REASONS.reopened });

      await stage.inflict(fault, release);

      await stage.awaitEvent(id, 'STATUS');
      // After a restart, the venue works the quantity that the correction has freed.
      await stage.awaitOrder(id, { status: 'FILLED', cumulativeQuantity: '10', attention: null });
    });
  });
}

/** Tests that Tekil asks again if the answer is lost for good. */
export function testLostAnswers(stores: readonly Store[]): void {
  describe('a status request without an answer', () => {
    const stage = new Stage();
    beforeAll(() => stage.start(stores));
    afterAll(() => stage.stop());

    test.each(stores)('is repeated after a crash of %s and of all workers', async (store) => {
      const id = await stage.fillOrder();
      await stage.control('PUT', 'behaviour', { default: { statusRequest: 'ignore' } });
      await stage.correct(id);
      await stage.awaitRequests(id, 1);

      await stage.inflict(store);
      await stage.replaceWorkers();

      await stage.awaitEvent(id, 'STATUS_REQUEST_UNANSWERED');
      await stage.awaitRequests(id, 2);
      await stage.awaitOrder(id, { status: 'PARTIALLY_FILLED', attention: REASONS.reopened });
    });
  });
}
