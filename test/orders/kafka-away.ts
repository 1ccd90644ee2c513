import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startKafka, type KafkaServer } from '../../src/dev/kafka';
import { replayTaskQueue } from './replay-histories';
import { startServedVenue, type ServedVenue } from '../venues/served-venue';
import { aBody, startSystem, type ApiAnswer, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';

const PARALLEL_CLIENTS = 10;
const MAX_ATTEMPTS = 3;
/**
 * Every deadline is over before the longest outage ends: an order must be sent within 4 + 2 seconds, and a command
 * answered within 3.
 */
const DEADLINES = {
  KAFKA_PUBLISH_TIMEOUT_MS: '1000',
  ORDER_ACCEPT_WINDOW_MS: '4000',
  ORDER_SEND_WINDOW_MS: '2000',
  VENUE_ANSWER_TIMEOUT_MS: '3000',
};

type Wish = 'none' | 'cancel' | 'replace';

interface Sent {
  readonly id: string;
  readonly wish: Wish;
  readonly answer: ApiAnswer;
}

/** Tests that Tekil and the venue agree about every order after outages of Kafka, which are spread over the orders. */
export function testKafkaAway(orders: number, outagesSeconds: readonly number[]): void {
  describe('while Kafka does not answer', () => {
    let dataDir: string;
    let kafka: KafkaServer;
    let system: TestSystem;
    let venue: ServedVenue;
    let client: ApiClient;
    beforeAll(async () => {
      // A separate broker, because other tests need theirs.
      dataDir = mkdtempSync(join(tmpdir(), 'tekil-fault-'));
      kafka = await startKafka({ dataDir });
      process.env['KAFKA_BROKERS'] = kafka.brokers;
      system = await startSystem({ services: ['order-api', 'fill-bridge', 'quote-health'], env: DEADLINES });
      venue = await startServedVenue(system.topics);
      client = await system.client();
    });
    afterAll(async () => {
      if (kafka.pid !== undefined) process.kill(kafka.pid, 'SIGCONT');
      await venue.stop();
      await system.stop();
      await kafka.stop();
      rmSync(dataDir, { recursive: true, force: true });
    });

    /** Half of the orders are filled at once, the others rest. Then the client changes its mind about some of them. */
    const send = async (number: number): Promise<Sent> => {
      const resting = { type: 'limit', limitPrice: '0.5' };
      const body = aBody({
        timeInForce: number % 3 === 0 ? 'ioc' : 'gtc',
        ...(number % 2 === 0 ? resting : {}),
      });
      const answer = await client.submit(body);
      const id = body.clientOrderId;
      const wish = (['none', 'cancel', 'replace'] as const)[number % 3]!;
      if (answer.status === 201 && wish === 'cancel') await client.request('POST', `/v1/orders/${id}/cancel`);
      if (answer.status === 201 && wish === 'replace') {
        await client.request('POST', `/v1/orders/${id}/replace`, { replaceId: 'replace', quantity: '12' });
      }
      return { id, wish, answer };
    };

    const sendAll = async (onSent: (count: number) => void): Promise<Sent[]> => {
      const sent: Sent[] = [];
      let next = 0;
      const sendSome = async (): Promise<void> => {
        while (next < orders) {
          const number = next;
          next += 1;
          sent.push(await send(number));
          onSent(sent.length);
        }
      };
      await Promise.all(Array.from({ length: PARALLEL_CLIENTS }, sendSome));
      return sent;
    };

    /** Returns how Tekil and the venue differ about an order; undefined if they agree. */
    const differenceOf = async ({ id, answer }: Sent): Promise<string | undefined> => {
      const atVenue = venue.orderOf({ accountId: client.accountId, clientOrderId: id });
      const { json } = await client.request('GET', `/v1/orders/${id}`);
      const status = String(json['status']);
      const isLive = ['PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED'].includes(status);
      const isSettled = status !== 'PENDING_NEW' && status !== 'UNACKNOWLEDGED';
      const isSameQuantity = !isLive || json['quantity'] === atVenue?.quantity;
      const isKnown = answer.status !== 201 || isSettled;
      if (isKnown && isLive === (atVenue?.status === 'LIVE') && isSameQuantity) return undefined;
      return `${id} is ${status} with ${String(json['quantity'])}, at the venue ${JSON.stringify(atVenue)}`;
    };

    /** A stall can let a short deadline pass before the order is decided. Only after that refusal does the client try a new one. */
    const accept = async (terms: () => Record<string, unknown>) => {
      for (let attempt = 1; ; attempt += 1) {
        const body = aBody(terms());
        const answer = await client.submit(body);
        const wasLate = ['EXPIRED', 'EXPIRE_AT_PASSED'].includes(String(answer.json['code']));
        if (wasLate && attempt < MAX_ATTEMPTS) continue;
        expect([answer.status, answer.json['code']]).toEqual([201, undefined]);
        return body;
      }
    };

    /** Each partition has its own connection, which its first command opens. */
    const fillOnEachPartition = () =>
      waitFor('an order on each partition', async () => {
        const { clientOrderId } = await accept(() => ({ timeInForce: 'gtc' }));
        await waitFor('the order to end', async () => {
          const { json } = await client.request('GET', `/v1/orders/${clientOrderId}`);
          return ['FILLED', 'EXPIRED'].includes(String(json['status']));
        });
        const { admin, names } = system.topics;
        const partitions = await admin.fetchTopicOffsets(names.venueCommands);
        return partitions.every(({ high }) => high !== '0');
      });

    test('an order that is accepted meanwhile is not filled late, and a cancel stops it', async () => {
      // The connections are open, so nobody can know if the frozen broker has received an order.
      await fillOnEachPartition();
      process.kill(kafka.pid!, 'SIGSTOP');
      const late = await accept(() => ({ timeInForce: 'ioc' }));
      const cancelled = await accept(() => ({ timeInForce: 'gtc' }));
      const expiring = await accept(() => ({
        timeInForce: 'gtd',
        expireAt: new Date(Date.now() + 2_000).toISOString(),
      }));
      await client.request('POST', `/v1/orders/${cancelled.clientOrderId}/cancel`);
      const read = async ({ clientOrderId }: { clientOrderId: string }) =>
        (await client.request('GET', `/v1/orders/${clientOrderId}`)).json;
      await waitFor(
        'the order to be unacknowledged',
        async () => (await read(late))['status'] === 'UNACKNOWLEDGED',
      );
      process.kill(kafka.pid!, 'SIGCONT');
      const hasEnded = async (body: { clientOrderId: string }) => {
        const { status, cumulativeQuantity, attention } = await read(body);
        const ended = ['EXPIRED', 'CANCELLED', 'REJECTED'].includes(String(status));
        return ended && { cumulativeQuantity, attention };
      };
      for (const body of [late, cancelled, expiring]) {
        const ended = await waitFor('the order to end', () => hasEnded(body));
        expect(ended).toEqual({ cumulativeQuantity: '0', attention: null });
      }
    });

    /** Freezes Kafka for a while. */
    const pauseKafka = async (seconds: number): Promise<void> => {
      process.kill(kafka.pid!, 'SIGSTOP');
      await new Promise((resolve) => setTimeout(resolve, seconds * 1_000));
      process.kill(kafka.pid!, 'SIGCONT');
    };

    test(
      `for ${outagesSeconds.join(', ')} s, orders end up live exactly if they are live at the venue`,
      async () => {
        const outages = [...outagesSeconds];
        let outage = Promise.resolve();
        const sent = await sendAll((count) => {
          if (count % (orders / outagesSeconds.length) !== 0) return;
          const seconds = outages.shift();
          if (seconds !== undefined) outage = outage.then(() => pauseKafka(seconds));
        });
        await outage;
        expect(outages).toEqual([]);
        const accepted = sent.filter(({ answer }) => answer.status === 201);
        expect(accepted.length).toBeGreaterThan(orders / 2);

        let open = sent;
        let differences: string[] = [];
        await waitFor('Tekil and the venue to agree', async () => {
          const found = await Promise.all(open.map(differenceOf));
          open = open.filter((_, index) => found[index] !== undefined);
          differences = found.filter((each) => each !== undefined);
          return open.length === 0;
        }).catch((error: unknown) => {
          throw new Error(`${differences.length} orders differ:\n${differences.slice(0, 10).join('\n')}`, {
            cause: error,
          });
        });
      },
      Math.max(...outagesSeconds) * 1_000 + 180_000,
    );

    test('workflows keep histories that another worker can replay', async () => {
      const { count, errors } = await replayTaskQueue(system.taskQueue, 25);
      expect(errors).toEqual([]);
      expect(count).toBe(25);
    });
  });
}
