import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { provide } from '../../src/dev/programs/program';
import { plainDecimal } from '../../src/domain/exact-json';
import { countMessages } from '../../src/kafka/topic-reader';
import { confluentKafka } from '../support/programs/librdkafka';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { createFirmTopic } from './firm-topic';
import { aTrade, tradeId } from './firm-trades';

type Fault = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP';
type Firm = Awaited<ReturnType<typeof createFirmTopic>>;

/** One transaction has the fills of one order. */
const FILLS_PER_ORDER = 50;
const ABORTED_IDS = 1_000_000;
/** A slow decoder lets each fault meet messages that are published and not committed. */
const SLOW = { DAWDLE_MS: '25' };

/** Places an order, and returns its trades. Every fifth comes twice, and the aborted ones have other ids. */
async function tradesOfOrder(client: ApiClient, index: number) {
  const body = aBody({ timeInForce: 'gtc' });
  expect((await client.submit(body)).status).toBe(201);
  const fields = { account: client.accountId, order: body.clientOrderId, ms: Date.now(), fault: 'dawdles' };
  const numbers = Array.from({ length: FILLS_PER_ORDER }, (_, fill) => index * FILLS_PER_ORDER + fill);
  const some = numbers.filter((number) => number % 5 === 0);
  return {
    committed: [...numbers, ...some].map((number) => aTrade(number, fields)),
    aborted: some.map((number) => aTrade(ABORTED_IDS + number, fields)),
  };
}

async function produce({ topics }: TestSystem, { topic }: Firm, steps: readonly object[]) {
  const running = promisify(execFile)(
    'python3',
    [join(__dirname, 'firm_producer.py'), topics.brokers.join(), topic],
    {
      env: { ...process.env, PYTHONPATH: await provide(confluentKafka) },
      timeout: 240_000,
    },
  );
  running.child.stdin?.end(JSON.stringify(steps));
  await running;
}

/** Strikes as soon as the relay publishes, and returns the relay that runs afterwards. */
async function strike(
  { topics }: TestSystem,
  firm: Firm,
  relay: ServiceProcess,
  fault: Fault,
  before: number,
) {
  await waitFor(
    'an execution',
    async () => (await countMessages(topics.admin, topics.names.executions)) > before,
  );
  if (fault === 'SIGSTOP') relay.freeze();
  else await (fault === 'SIGKILL' ? relay.kill() : relay.stop());
  if (fault === 'SIGTERM') expect(await relay.exited).toBe(0);
  const successor = await firm.startRelay(SLOW);
  if (fault !== 'SIGSTOP') return successor;
  // The frozen relay wakes up with work that its successor has done, and must then take over again.
  await firm.awaitEnd();
  relay.thaw();
  await successor.stop();
  await waitFor('its return', async () => (await fetch(`http://127.0.0.1:${relay.adminPort}/readyz`)).ok);
  return relay;
}

async function readBooks({ database: { pool }, topics }: TestSystem, client: ApiClient, fills: number) {
  const rows = async (text: string) => (await pool.query<object>(text)).rows;
  await waitFor('fill-bridge', async () => (await topics.lagOf(`${topics.prefix}bridge`)) === 0);
  await waitFor('the fills', async () => (await rows('select from fills')).length >= fills);
  return {
    fills: await rows(
      'select execution_id as id, trim_scale(quantity)::text as quantity, booked_at from fills order by 1',
    ),
    quarantined: await rows('select detail from quarantined_events order by id'),
    position: (await client.request('GET', `/v1/positions/${SYMBOL}`)).json['quantity'],
  };
}

/** librdkafka writes a wave of a firm's fills for each fault of the relay. */
export function relayThroughFaults(faults: readonly Fault[], ordersPerWave: number) {
  const fills = faults.length * ordersPerWave * FILLS_PER_ORDER;
  let system: TestSystem;
  let firm: Firm;
  beforeAll(async () => {
    system = await startSystem({
      services: ['quote-health', 'order-api', 'fill-bridge'],
      env: { VENUE_ANSWER_TIMEOUT_MS: '3600000' },
    });
    firm = await createFirmTopic(system.topics, 3);
  });
  afterAll(async () => {
    await firm.killRelays();
    await system.stop();
  });

  test(`${fills} fills are booked once despite ${faults.join(', ')}, and reading them again changes nothing`, async () => {
    const client = await system.client();
    const countRelayed = () => countMessages(system.topics.admin, system.topics.names.executions);
    let relay = await firm.startRelay(SLOW);
    for (const [wave, fault] of faults.entries()) {
      const steps = await Promise.all(
        Array.from({ length: ordersPerWave }, (_, order) =>
          tradesOfOrder(client, wave * ordersPerWave + order),
        ),
      );
      steps.at(-1)!.committed.push('not JSON');
      [relay] = await Promise.all([
        strike(system, firm, relay, fault, await countRelayed()),
        produce(system, firm, steps),
      ]);
      await firm.awaitEnd();
    }
    const books = await readBooks(system, client, fills);
    expect(books).toMatchObject({
      fills: Array.from({ length: fills }, (_, number) => ({ id: tradeId(number), quantity: '0.00000001' })),
      quarantined: faults.map(() => ({ detail: expect.stringContaining('not a trade') as string })),
      position: plainDecimal(`${fills}E-8`),
    });

    const relayed = await countRelayed();
    const again = `${firm.topic}.again`;
    await firm.startRelay({ FILL_GROUP_ID: again });
    await firm.awaitEnd(again);
    expect(await countRelayed()).toBeGreaterThan(relayed + fills);
    expect(await readBooks(system, client, fills)).toEqual(books);
  });
}
