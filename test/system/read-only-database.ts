import { setTimeout as pause } from 'node:timers/promises';
import { Client } from 'pg';
import type { Execution } from '../../src/domain/execution';
import { Tekil } from '../../src/client/tekil';
import { createApiKey } from '../../src/db/operators/api-keys';
import { venueBehaviour } from '../../src/venues/simulated/venue-behaviour';
import { startServedVenue, type ServedVenue } from '../venues/served-venue';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, type ServiceName, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

const ACCOUNT = 'read-only';
const PROCESSES: readonly ServiceName[] = ['order-api', 'order-worker', 'fill-bridge'];
/** All orders of the outage are sent again at its end, and a busy machine needs a while for them. */
const PATIENCE_MS = 180_000;

/**
 * Tests that clients, who send orders all the time and repeat what has failed, notice nothing but a delay while PostgreSQL is
 * read-only, as after a failover that leaves the processes connected to a standby.
 */
export function testReadOnlyDatabase({
  seconds,
  ordersPerSecond,
}: {
  readonly seconds: number;
  readonly ordersPerSecond: number;
}): void {
  describe(`while the database is read-only for ${seconds} s`, () => {
    let system: TestSystem;
    let processes: ServiceProcess[];
    let venue: ServedVenue;
    beforeAll(async () => {
      system = await startSystem({ services: ['quote-health'], env: { ORDER_ACCEPT_WINDOW_MS: '10000' } });
      processes = await Promise.all(PROCESSES.map((name) => system.start(name)));
      venue = await startServedVenue(system.topics);
      // Fills arrive during the outage, too.
      venue.venue.behaviours = { default: venueBehaviour.parse({ fillAfterMs: 5_000 }), symbols: {} };
    });
    afterAll(async () => {
      await venue.stop();
      await system.stop();
    });

    /** New connections get the setting. Those that stay must be closed by Tekil itself. */
    const setReadOnly = async (isReadOnly: boolean): Promise<void> => {
      const url = new URL(system.database.url);
      const name = url.pathname.slice(1);
      url.pathname = '/postgres';
      const server = new Client({ connectionString: url.href });
      await server.connect();
      await server.query(
        `alter database ${name} ${isReadOnly ? 'set default_transaction_read_only = on' : 'reset all'}`,
      );
      const connections = `select pg_terminate_backend(pid) from pg_stat_activity where datname = $1`;
      if (isReadOnly) await server.query(connections, [name]);
      await server.end();
    };
    const areReady = async (expected: boolean): Promise<boolean> => {
      const answers = await Promise.all(
        processes.map(({ adminPort }) => fetch(`http://127.0.0.1:${adminPort}/readyz`)),
      );
      return answers.every(({ ok }) => ok === expected);
    };

    test('no order is refused because of it, and every fill is booked afterwards', async () => {
      const { key } = await createApiKey(system.database.pool, ACCOUNT);
      const client = await system.client(ACCOUNT);
      const patient = new Tekil({
        url: system.apiUrl,
        apiKey: key,
        timeoutMs: seconds * 1_000 + PATIENCE_MS,
      });
      const listener = await system.topics.listen(system.topics.names.executions);
      const resting = aBody({ type: 'limit', limitPrice: '0.5' });
      await waitFor('an answer', async () => (await client.submit(resting)).status === 201);

      /** What became of each order: nothing if it was accepted, otherwise the latest answer. */
      const submitted: Promise<unknown>[] = [];
      const submit = async (): Promise<unknown> => {
        const body = aBody();
        const answer = await patient.submit(body as Parameters<Tekil['submit']>[0]).catch(() => undefined);
        return answer?.order === undefined ? (await client.submit(body)).body : undefined;
      };
      let isTrading = true;
      const trade = async (): Promise<void> => {
        while (isTrading) {
          submitted.push(submit());
          await pause(1_000 / ordersPerSecond);
        }
      };
      const trading = trade();
      await waitFor('some orders', () => submitted.length > 2 * ordersPerSecond);
      await setReadOnly(true);
      const endsAtMs = Date.now() + seconds * 1_000;
      await waitFor('all processes to be unready', () => areReady(false));
      const cancel = await client.request('POST', `/v1/orders/${resting.clientOrderId}/cancel`);
      expect(cancel).toMatchObject({ status: 503, json: { code: 'DATABASE_UNAVAILABLE' } });
      await pause(endsAtMs - Date.now());
      await setReadOnly(false);

      const fills = new Set(
        listener.messages
          .map(({ value }) => JSON.parse(String(value)) as Execution)
          .flatMap(({ type, executionId }) => (type === 'FILL' ? [executionId] : [])),
      );
      expect(fills.size).toBeGreaterThan(0);
      await waitFor('the fills of that time', async () => {
        const { rows } = await system.database.pool.query(
          'select count(*)::integer as count from fills where execution_id = any($1)',
          [[...fills]],
        );
        return (rows[0] as { count: number }).count === fills.size;
      });
      await waitFor('all processes to be ready', () => areReady(true));
      isTrading = false;
      await trading;
      const problems = (await Promise.all(submitted)).filter((answer) => answer !== undefined);
      expect(problems).toEqual([]);
      const { rows } = await system.database.pool.query(
        `select refusal_code, count(*) from orders where status = 'REFUSED' group by 1`,
      );
      expect(rows).toEqual([]);
      await listener.stop();
    });
  });
}
