import { setTimeout as sleep } from 'node:timers/promises';
import { orderWorkflowId } from '../../src/domain/order';
import { longestStep, type OrderStep } from '../../src/domain/order-steps';
import { Lifecycle } from '../../src/platform/lifecycle';
import { silentLogger } from '../../src/platform/logger';
import { rootIdsOf } from '../../src/platform/trace-ids';
import { describeWith } from '../support/outside';
import { startOwnServer, type OwnServer } from '../support/own-server';
import { freeTestPort } from '../support/ports';
import { startService, type ServiceProcess } from '../support/service-process';
import type { ReceivedSpan } from '../monitoring/span-receiver';
import { aBody, startSystem, type ApiClient, type TestSystem } from '../support/system';
import { waitFor } from '../support/wait-for';
import { startJaeger, type Jaeger } from './jaeger';

/** Each part stands still in turn, and both the trace in a real Jaeger and the order's steps must name it. */

const STALL_MS = 4_000;
const LAST_SPANS = [
  'order',
  'submit order',
  'acceptOrder',
  'publish reports',
  'deliver reports',
  'applyExecutions',
];

interface Stretch {
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** The longest span without children, or the longest gap between those, which is named after the span that ends it. */
function longestOf(trace: readonly ReceivedSpan[]): string {
  const leaves = trace
    .filter(({ spanId }) => !trace.some(({ parentSpanId }) => parentSpanId === spanId))
    .toSorted((a, b) => a.startMs - b.startMs);
  const stretches: Stretch[] = [...leaves];
  let coveredMs = Infinity;
  for (const [index, { name, startMs, endMs }] of leaves.entries()) {
    if (startMs > coveredMs)
      stretches.push({ name: `gap before ${name}`, startMs: coveredMs, endMs: startMs });
    coveredMs = index === 0 ? endMs : Math.max(coveredMs, endMs);
  }
  return stretches.reduce((a, b) => (b.endMs - b.startMs > a.endMs - a.startMs ? b : a)).name;
}

describeWith('jaeger')('the trace of an order in Jaeger', () => {
  const lifecycle = new Lifecycle(silentLogger(), 60_000);
  const servers = {} as Record<'temporal' | 'kafka', OwnServer>;
  let jaeger: Jaeger;
  let system: TestSystem;
  let client: ApiClient;
  let observer: ApiClient;
  let api: ServiceProcess;
  let bridge: ServiceProcess;
  let adapter: ServiceProcess;
  let venueUrl: string;

  beforeAll(async () => {
    jaeger = await startJaeger(lifecycle);
    for (const name of ['temporal', 'kafka'] as const) {
      servers[name] = await startOwnServer(name);
      lifecycle.started(name, () => servers[name].stop());
    }
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.urls['http/protobuf'], OTEL_BSP_SCHEDULE_DELAY: '100' };
    system = await startSystem({ services: ['order-worker', 'quote-health'], env });
    lifecycle.started('system', () => system.stop());
    const overGrpc = { OTEL_EXPORTER_OTLP_ENDPOINT: jaeger.urls.grpc, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };
    [api, bridge] = await Promise.all([system.start('order-api'), system.start('fill-bridge', overGrpc)]);
    const controlPort = await freeTestPort();
    venueUrl = `http://127.0.0.1:${controlPort}`;
    adapter = await startService('dist/src/services/simulated-venue.js', {
      ...system.env,
      VENUE_GROUP_ID: system.taskQueue,
      VENUE_CONTROL_PORT: String(controlPort),
      QUOTE_FEED_PORT: String(await freeTestPort('udp')),
    });
    lifecycle.started('adapter', () => adapter.stop());
    client = await system.client();
    observer = await system.client('desk', 'observer');
    for (let warm = 0; warm < 3; warm += 1) await traceOf(await fillOrder());
  }, 300_000);
  afterEach(() => behave({}));
  afterAll(() => lifecycle.stop(), 300_000);

  async function behave(behaviour: object): Promise<void> {
    const body = JSON.stringify({ default: behaviour });
    const headers = { 'content-type': 'application/json' };
    expect((await fetch(`${venueUrl}/v1/behaviour`, { method: 'PUT', headers, body })).status).toBe(200);
  }

  async function fillOrder(times = 1): Promise<string> {
    const body = aBody();
    for (let sent = 0; sent < times; sent += 1) expect((await client.submit(body)).status).toBe(201);
    const path = `/v1/orders/${body.clientOrderId}`;
    await waitFor('the fill', async () => (await client.request('GET', path)).json['status'] === 'FILLED');
    return body.clientOrderId;
  }

  function traceOf(
    clientOrderId: string,
    isComplete?: (trace: ReceivedSpan[]) => boolean,
  ): Promise<ReceivedSpan[]> {
    const { traceId } = rootIdsOf('default', orderWorkflowId({ accountId: client.accountId, clientOrderId }));
    return waitFor('the trace', async () => {
      const trace = await jaeger.readTrace(traceId);
      return (
        LAST_SPANS.every((last) => trace.some(({ name }) => name === last)) &&
        isComplete?.(trace) !== false &&
        trace
      );
    });
  }

  async function whileFrozen(part: Pick<ServiceProcess, 'freeze' | 'thaw'>): Promise<string> {
    part.freeze();
    const [id] = await Promise.all([fillOrder(), sleep(STALL_MS).then(part.thaw)]);
    return id;
  }

  async function atSlowVenue(): Promise<string> {
    await behave({ acknowledgeAfterMs: STALL_MS });
    return fillOrder();
  }

  test.each([
    ['Temporal', () => whileFrozen(servers.temporal), /^call Temporal$/, 'tekil: Accepting the order'],
    [
      'Kafka',
      () => whileFrozen(servers.kafka),
      /^(publish NEW_ORDER|wait for Kafka)$/,
      'tekil: Publishing the order',
    ],
    ['the adapter', () => whileFrozen(adapter), /^wait in venue-commands$/, 'adapter: Reading the order'],
    ['the venue', atSlowVenue, /^gap before store reports$/, 'venue: Answering the order'],
    ['fill-bridge', () => whileFrozen(bridge), /^wait in executions$/, 'tekil: Booking the acknowledgement'],
  ])('%s takes four seconds', async (_, delayOrder, span, step) => {
    const id = await delayOrder();

    const trace = await traceOf(id);
    expect(longestOf(trace)).toMatch(span);
    const path = `/v1/operator/orders/${client.accountId}/${id}/steps`;
    const { steps, traceId } = await waitFor("the time of Kafka's answer", async () => {
      const answer = (await observer.request('GET', path)).json as { steps: OrderStep[]; traceId: string };
      return answer.steps.every(({ parties }) => parties.length === 1) && answer;
    });
    const longest = longestStep(steps);
    expect([`${longest?.parties.join()}: ${longest?.name}`, traceId]).toEqual([step, trace[0]?.traceId]);
  });

  test('an order that is sent five times and filled twice is one trace with one root', async () => {
    await behave({ copies: 2 });
    const count = (trace: ReceivedSpan[], wanted: string) =>
      trace.filter(({ name }) => name === wanted).length;
    const trace = await traceOf(
      await fillOrder(5),
      (spans) => count(spans, 'submit order') === 5 && count(spans, 'duplicate FILL') > 0,
    );

    expect(count(trace, 'duplicate request')).toBe(4);
    expect(trace.find(({ name }) => name === 'duplicate FILL')?.attributes['tekil.execution']).toMatch(
      /:FILL:1$/,
    );
    expect(trace.filter(({ parentSpanId }) => parentSpanId === undefined)).toMatchObject([{ name: 'order' }]);
  });

  test('orders fill while Jaeger is frozen, and after its death, which is logged', async () => {
    jaeger.program.freeze();
    for (let count = 0; count < 20; count += 1) await fillOrder();
    await jaeger.program.kill();
    for (let count = 0; count < 20; count += 1) await fillOrder();

    for (const process of [api, bridge, adapter])
      await waitFor('the warning', () => process.log().includes('spans could not be exported'));
    expect(
      await api.metric('tekil_order_step_seconds_count', { step: 'publish NEW_ORDER' }),
    ).toBeGreaterThanOrEqual(40);
  });
});
