import type { GateVerdict } from '../../src/domain/quote-gate';
import { createGateClient, type Failover } from '../../src/quotes/client/gate-client';
import { SimulatedFeed } from '../../src/venues/simulated/simulated-feed';
import { freeTestPort } from '../support/ports';
import type { ServiceProcess } from '../support/service-process';
import { aBody, startSystem, SYMBOL, type ApiClient, type TestSystem } from '../support/system';
import { startUdpRelay, type UdpRelay } from './udp-relay';
import { waitFor } from '../support/wait-for';

const HOST = '127.0.0.1';
const INDEXES = [0, 1] as const;
const TIMEOUT_MS = 4_000;

describe('two instances of quote-health', () => {
  let system: TestSystem;
  let client: ApiClient;
  let relay: UdpRelay;
  let feed: SimulatedFeed;
  let ports: { readonly gate: number; readonly feed: number }[];
  /** Undefined before the start, and after a test has killed the instance. */
  const instances: (ServiceProcess | undefined)[] = [];
  let gates: string[];
  beforeAll(async () => {
    ports = await Promise.all(
      [0, 1].map(async () => ({ gate: await freeTestPort(), feed: await freeTestPort('udp') })),
    );
    gates = ports.map(({ gate }) => `http://${HOST}:${gate}`);
    relay = await startUdpRelay(ports.map(({ feed: port }) => port));
    feed = new SimulatedFeed({
      host: HOST,
      port: relay.port,
      symbols: { [SYMBOL]: 1.08 },
      tickIntervalMs: 20,
    });
    feed.start();
    system = await startSystem({
      services: ['order-api'],
      env: {
        QUOTE_GATE_URL: gates.join(','),
        QUOTE_FEED_KIND: 'delta',
        QUOTE_MAX_SILENCE_MS: '3000',
        QUOTE_GATE_TIMEOUT_MS: '1000',
        API_ANSWER_DEADLINE_MS: '4000',
      },
    });
    client = await system.client();
  });
  afterAll(async () => {
    await feed.close();
    await relay.close();
    await system.stop();
  });
  beforeEach(async () => {
    await Promise.all(INDEXES.map(async (index) => (instances[index] ??= await startInstance(index))));
    feed.snapshot();
    await Promise.all(INDEXES.map((index) => instanceIs(index, 'open')));
  });
  afterEach(() => {
    for (const index of INDEXES) {
      relay.cut(index, false);
      instances[index]?.thaw();
    }
  });

  const kill = async (index: 0 | 1): Promise<void> => {
    await instances[index]?.kill();
    instances[index] = undefined;
  };
  const startInstance = (index: number): Promise<ServiceProcess> =>
    system.start('quote-health', {
      GATE_PORT: String(ports[index]!.gate),
      QUOTE_FEED_PORT: String(ports[index]!.feed),
    });
  const look = async (index: number): Promise<GateVerdict> => {
    const response = await fetch(`${gates[index]}/v1/gate?symbol=${SYMBOL}`);
    return ((await response.json()) as { verdicts: [GateVerdict] }).verdicts[0];
  };
  const instanceIs = (index: number, expected: 'open' | 'closed') =>
    waitFor(`instance ${index} to be ${expected}`, async () => (await look(index)).verdict === expected);
  /** gate-client.unit tests, with a clock of its own, how long each instance is waited for. */
  const aClient = () => {
    const failovers: Failover[] = [];
    const onFailover = (failover: Failover) => failovers.push(failover);
    const { askGate } = createGateClient({ url: gates.join(','), timeoutMs: TIMEOUT_MS, onFailover });
    return { failovers, ask: () => askGate(SYMBOL).catch((error: unknown) => (error as Error).message) };
  };
  const toSecond = (...failures: RegExp[]) => ({
    from: gates[0],
    to: gates[1],
    failures: failures.map((failure): unknown => expect.stringMatching(failure)),
  });
  const expectAccepted = async (): Promise<void> => {
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 201 });
    await system.venue.awaitCommand(body.clientOrderId, 'NEW_ORDER');
  };

  test('give the same verdict for the same message', async () => {
    const seen = [new Map<string, string>(), new Map<string, string>()];
    await waitFor('fifty messages seen on both', async () => {
      const verdicts = await Promise.all([look(0), look(1)]);
      for (const [index, { lastSequence, bid, ask, verdict }] of verdicts.entries()) {
        seen[index]!.set(String(lastSequence), `${verdict} ${bid} ${ask}`);
      }
      return [...seen[0]!.keys()].filter((sequence) => seen[1]!.has(sequence)).length >= 50;
    });
    for (const [sequence, verdict] of seen[0]!) {
      if (seen[1]!.has(sequence)) expect(seen[1]!.get(sequence)).toBe(verdict);
    }
  });

  test('differ only if one has lost messages and is closed', async () => {
    relay.cut(1, true);
    const { lastSequence } = await look(1);
    await waitFor('lost messages', async () => {
      const now = BigInt((await look(0)).lastSequence ?? 0);
      return now > BigInt(lastSequence ?? 0) + 3n;
    });
    relay.cut(1, false);
    await waitFor('the loss to be detected', async () => (await look(1)).code === 'SUSPECT_QUOTE');
    for (let time = 0; time < 20; time += 1) {
      expect(await look(1)).toMatchObject({ verdict: 'closed', suspect: true });
      expect(await look(0)).toMatchObject({ verdict: 'open', suspect: false, lost: '0' });
    }
    // The client asks only the first instance.
    expect(await aClient().ask()).toMatchObject({ verdict: 'open' });
    feed.snapshot();
    await instanceIs(1, 'open');
  });

  test('refuse orders if the one asked first is closed, even if the other is open', async () => {
    relay.cut(0, true);
    await instanceIs(0, 'closed');
    const outcome = await aClient().ask();
    expect(outcome).toMatchObject({ verdict: 'closed', code: 'STALE_QUOTE' });
    await instanceIs(1, 'open');
  });

  test('accept every order without delay after one was killed', async () => {
    const gate = aClient();
    expect(await gate.ask()).toMatchObject({ verdict: 'open' });
    await expectAccepted();
    await kill(0);
    for (let time = 0; time < 5; time += 1) {
      const outcome = await gate.ask();
      expect(outcome).toMatchObject({ verdict: 'open' });
      await expectAccepted();
    }
    expect(gate.failovers).toEqual([toSecond(/refused the connection|could not be reached/)]);
    expect(await instances[1]!.metric('tekil_gate_verdicts_total', { code: 'OPEN' })).toBeGreaterThan(9);
  });

  test('answer while one is frozen, and the client changes to the other one once', async () => {
    const gate = aClient();
    await gate.ask();
    instances[0]!.freeze();
    expect(await gate.ask()).toMatchObject({ verdict: 'open' });
    expect(await gate.ask()).toMatchObject({ verdict: 'open' });
    // The second has answered before the time of the first was over.
    expect(gate.failovers).toEqual([toSecond()]);
    await expectAccepted();
    // The first instance is used again when the second one is down.
    await kill(1);
    instances[0]!.thaw();
    await waitFor('an answer from the first instance', async () => typeof (await gate.ask()) !== 'string');
  });

  test('let orders wait while one is killed and the other frozen', async () => {
    const gate = aClient();
    await gate.ask();
    await kill(0);
    instances[1]!.freeze();
    const outcome = await gate.ask();
    expect(outcome).toMatch(
      new RegExp(
        `^no quote gate gave a verdict: the one at ${gates[0]} (refused the connection|could not be reached: .+); ` +
          `the one at ${gates[1]} did not answer within \\d+ ms$`,
      ),
    );
    const body = aBody();
    expect(await client.submit(body)).toMatchObject({ status: 202 });
    expect(system.venue.commands(body.clientOrderId)).toEqual([]);
    instances[0] = await startInstance(0);
    feed.snapshot();
    const answer = await waitFor('an answer', async () => {
      const given = await client.submit(body);
      return given.status !== 202 && given;
    });
    // A restarted gate is closed until its first snapshot, so the order may also be refused.
    expect([201, 409]).toContain(answer.status);
    await expectAccepted();
  });
});
