import { pino } from 'pino';
import { setSavepoint, inTransaction, whenCommitted } from '../../src/db/transaction';
import { recordTopicWait } from '../../src/kafka/topic-waits';
import { createMetrics } from '../../src/platform/metrics';
import { startTracing } from '../../src/platform/start-tracing';
import { rootIdsOf } from '../../src/platform/trace-ids';
import * as tracing from '../../src/platform/tracing';
import { spansOf, startSpanReceiver, type OtlpTraces } from './span-receiver';
import { createTestDatabase, type TestDatabase } from '../support/test-database';
import { waitFor } from '../support/wait-for';

const { batchStep, openSpans, recordRoot, recordWait, requestStep, step, substep, withCaller, withinSpans } =
  tracing;
const [A, B] = ['order:acme:a', 'order:acme:b'];
const WRONG_HEADERS =
  'OTEL_EXPORTER_OTLP_HEADERS must be pairs such as authorization=Bearer%20abc, separated by commas';
const nothing = (): Promise<void> => Promise.resolve();

let database: TestDatabase;
beforeAll(async () => {
  database = await createTestDatabase();
});
afterAll(() => database.drop());

const cleanups: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
});

async function setup(settings: Record<string, string> = {}) {
  const receiver = await startSpanReceiver();
  const env = { ...receiver.env, ...settings };
  const lines: { msg: string; trace_id?: string; err?: { message: string } }[] = [];
  const logger = pino(
    { mixin: tracing.traceLogFields },
    { write: (line) => void lines.push(JSON.parse(line) as (typeof lines)[number]) },
  );
  const metrics = createMetrics();
  Object.assign(process.env, env);
  const stop = await startTracing({
    service: 'test',
    namespace: 'live',
    logger,
    metrics,
    logsDiagnostics: true,
  });
  for (const name of Object.keys(env)) Reflect.deleteProperty(process.env, name);
  cleanups.push(receiver.close, stop);
  /** Stops the tracing, and returns each span as `order: parent > name`. */
  const outline = async (): Promise<string[]> => {
    await stop();
    const nameOf = (id?: string) => receiver.spans.find(({ spanId }) => spanId === id)?.name ?? 'root';
    const orderOf = (traceId: string) =>
      [A, B].find((id) => rootIdsOf('live', id).traceId === traceId)?.at(-1);
    return receiver.spans
      .map((span) => `${orderOf(span.traceId)}: ${nameOf(span.parentSpanId)} > ${span.name}`)
      .toSorted();
  };
  return { receiver, lines, logger, metrics, stop, outline };
}

test('the ids of a trace follow from the namespace and the order, as the manual says', () => {
  // printf 'default/order:demo:first' | sha256sum
  expect(rootIdsOf('default', 'order:demo:first')).toEqual({
    traceId: '493103e082fc9933e4036346800cb124',
    spanId: 'ac604c2b92b85c8a',
  });
});

test('the root has the id that the steps of other processes name as their parent', async () => {
  const { receiver, outline } = await setup();
  await step(A, 'first', nothing);
  recordRoot(A, Date.now() - 5, {});
  await step(A, 'second', nothing);

  expect(await outline()).toEqual(['a: order > first', 'a: order > second', 'a: root > order']);
  expect(receiver.spans.find(({ name }) => name === 'order')).not.toHaveProperty('parentSpanId');
});

test('a batch gives each of its orders the step and its statements', async () => {
  const { outline } = await setup();
  await batchStep([A, B, A], 'book', () =>
    inTransaction(database.pool, (connection) => connection.query({ name: 'one', text: 'select 1' })),
  );

  const each = ['book > begin', 'book > commit', 'book > one', 'root > book'];
  const spans = (await outline()).filter((line) => !line.endsWith('> set'));
  expect(spans).toEqual([...each.map((line) => `a: ${line}`), ...each.map((line) => `b: ${line}`)]);
});

test('a statement that has waited for a connection stays with its own order', async () => {
  const { outline } = await setup();
  const { pool } = database;
  const all = await Promise.all(Array.from({ length: pool.options.max }, () => pool.connect()));
  const waiting = step(B, 'wait', () => pool.query({ name: 'of-b', text: 'select 2' }));
  await step(A, 'release', async () => {
    for (const connection of all) connection.release();
    await waiting;
  });

  expect(await outline()).toEqual(['a: root > release', 'b: root > wait', 'b: wait > of-b']);
});

test('work that outlives a step, or runs outside one, has no span unless it is shared', async () => {
  const { outline } = await setup();
  await database.pool.query('select 1');
  let open = (): void => undefined;
  const gate = new Promise<void>((resolve) => (open = resolve));
  let later = nothing();
  await step(A, 'ended', () => {
    later = gate.then(() => substep('too late', nothing));
    return nothing();
  });
  open();
  await later;
  await step(A, 'leads', () => {
    const own = openSpans();
    return step(B, 'follows', () => withinSpans([...own, ...openSpans()], () => substep('shared', nothing)));
  });

  expect(await outline()).toEqual([
    'a: leads > shared',
    'a: root > ended',
    'a: root > leads',
    'b: follows > shared',
    'b: root > follows',
  ]);
});

test("a failure gives its type, but neither its message nor the statement's values", async () => {
  const { receiver, stop } = await setup();
  const failing = step(A, 'store', () => database.pool.query('select $1::int', ['hunter2']));

  await expect(failing).rejects.toThrow('hunter2');
  await stop();
  expect(receiver.spans.map(({ attributes }) => attributes['error.type'])).toEqual(['22P02', '22P02']);
  expect(JSON.stringify(receiver.requests)).not.toMatch(/hunter2|\$1/);
});

test.each([
  ['sampled', '01', 2],
  ['not sampled', '00', 1],
])("a request is linked with a caller's trace that is %s", async (_, flags, count) => {
  const { receiver, stop } = await setup();
  const caller = { traceId: 'ab'.repeat(16), spanId: 'cd'.repeat(8) };
  await withCaller(`00-${caller.traceId}-${caller.spanId}-${flags}`, () => requestStep(A, 'submit', nothing));
  await withCaller('nonsense', () => requestStep(B, 'submit', nothing));
  await stop();

  const [own, twin] = receiver.spans.filter(({ attributes }) => attributes['tekil.order'] === A);
  expect(receiver.spans).toHaveLength(count + 1);
  expect(own).toMatchObject({ traceId: rootIdsOf('live', A).traceId, links: [caller] });
  const linksBack = {
    traceId: caller.traceId,
    parentSpanId: caller.spanId,
    links: [{ spanId: own?.spanId }],
  };
  expect([twin].filter(Boolean)).toMatchObject([linksBack].slice(0, count - 1));
});

test('a wait has the times that it is given', async () => {
  const { receiver, stop } = await setup();
  const endMs = Date.now() - 1_000;
  recordWait(A, 'wait', { startMs: endMs - 4_000, endMs });
  await stop();

  const times = receiver.spans.map((span) => [span.startMs, span.endMs].map(Math.round));
  expect(times).toEqual([[endMs - 4_000, endMs]]);
});

test('a log line has the trace id only inside the step of one order', async () => {
  const { lines, logger } = await setup();
  const log = (): Promise<void> => {
    logger.info('inside');
    return nothing();
  };
  await step(A, 'one', log);
  await batchStep([A, B], 'two', log);
  logger.info('outside');

  expect(lines.slice(1).map((line) => line.trace_id)).toEqual([
    rootIdsOf('live', A).traceId,
    undefined,
    undefined,
  ]);
});

test('sampling keeps or leaves out whole orders, and the histogram has them all', async () => {
  const { receiver, metrics, stop } = await setup({
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.25',
  });
  for (let index = 0; index < 400; index += 1) {
    recordRoot(`order:acme:${index}`, Date.now(), {});
    await step(`order:acme:${index}`, 'accept', () => substep('part', nothing));
  }
  await stop();

  const traces = new Set(receiver.spans.map(({ traceId }) => traceId));
  expect(traces.size).toBeGreaterThan(70);
  expect(traces.size).toBeLessThan(130);
  expect(receiver.spans).toHaveLength(3 * traces.size);
  expect(await metrics.registry.metrics()).toContain('tekil_order_step_seconds_count{step="accept"} 400');
});

test.each([
  [{ OTEL_EXPORTER_OTLP_ENDPOINT: '' }, undefined],
  [{ OTEL_SDK_DISABLED: 'TRUE' }, undefined],
  [{ OTEL_TRACES_EXPORTER: 'none' }, undefined],
  [
    { OTEL_EXPORTER_OTLP_PROTOCOL: 'thrift' },
    'OTEL_EXPORTER_OTLP_PROTOCOL must be http/protobuf or http/json or grpc',
  ],
  [
    { OTEL_EXPORTER_OTLP_ENDPOINT: '127.0.0.1:4318' },
    'OTEL_EXPORTER_OTLP_ENDPOINT must be an address such as http://127.0.0.1:4318',
  ],
  [{ OTEL_EXPORTER_OTLP_HEADERS: 'Authorization: Basic U0VDUkVU==' }, WRONG_HEADERS],
  [{ OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'authorization=SECRET%0A' }, WRONG_HEADERS],
  [{ OTEL_EXPORTER_OTLP_HEADERS: 'authorization=a;b' }, WRONG_HEADERS],
  [{ OTEL_EXPORTER_OTLP_HEADERS: 'authorization=100%' }, WRONG_HEADERS],
  [{ OTEL_TRACES_SAMPLER: 'xray' }, 'OTEL_TRACES_SAMPLER must be always_on, always_off or traceidratio'],
  [
    { OTEL_TRACES_SAMPLER: 'traceidratio', OTEL_TRACES_SAMPLER_ARG: '10%' },
    'OTEL_TRACES_SAMPLER_ARG must be a number from 0 to 1, such as 0.1',
  ],
])('with %j, steps are measured but not traced', async (settings, complaint) => {
  const { lines, metrics, outline } = await setup(settings);
  await step(A, 'accept', nothing);

  expect(await outline()).toEqual([]);
  expect(lines.map(({ err }) => err?.message)).toEqual(complaint === undefined ? [] : [complaint]);
  expect(await metrics.registry.metrics()).toContain('tekil_order_step_seconds_count{step="accept"} 1');
});

test('while the collector hangs, steps go on and only a bounded number of spans is kept', async () => {
  const limits = { OTEL_BSP_MAX_QUEUE_SIZE: '100', OTEL_BSP_MAX_EXPORT_BATCH_SIZE: '10' };
  const { receiver, lines, metrics, stop } = await setup({ ...limits, OTEL_EXPORTER_OTLP_TIMEOUT: '2000' });
  receiver.hangs = true;
  for (let index = 0; index < 5_000; index += 1) await step(A, 'accept', nothing);
  await waitFor('the failure', () => lines.some(({ msg }) => msg.includes('could not be exported')));
  receiver.hangs = false;
  await step(A, 'accept', nothing);
  await waitFor('the recovery', () => lines.some(({ msg }) => msg === 'spans are exported again'));
  await stop();

  const sent = receiver.requests.flatMap(({ body }) => spansOf(JSON.parse(body) as OtlpTraces));
  // The queue, twelve open requests, and the last step.
  expect(sent.length).toBeLessThanOrEqual(100 + 12 * 10 + 1);
  expect(await metrics.registry.metrics()).toContain('tekil_trace_spans_total{stage="ended"} 5001');
});

test("a healthy collector gets every span of a backlog, and those of a large batch's statements aren't made", async () => {
  const { receiver, stop } = await setup();
  const read = async (partition: number): Promise<void> => {
    for (let slice = 0; slice < 6; slice += 1) {
      const orders = Array.from({ length: 1_000 }, (_, index) => `order:acme:${partition}-${slice}-${index}`);
      await batchStep(orders, 'process reports', async () => {
        await database.pool.query('select 1');
        await database.pool.query('select 2');
      });
      for (const order of orders) recordWait(order, 'wait', { startMs: Date.now() - 5, endMs: Date.now() });
    }
  };
  await Promise.all([0, 1, 2, 3].map(read));
  await waitFor('all spans', () => receiver.spans.length >= 48_000, 30_000);
  await stop();

  expect(receiver.spans.length).toBe(48_000);
  expect(new Set(receiver.spans.map(({ name }) => name))).toEqual(new Set(['process reports', 'wait']));
});

test('spans that are dropped or rejected are logged, once for each cause', async () => {
  const { receiver, lines, stop } = await setup({ OTEL_BSP_MAX_QUEUE_SIZE: '10' });
  receiver.answer = { partialSuccess: { rejectedSpans: 10, errorMessage: 'over the quota' } };
  for (let round = 1; round <= 3; round += 1) {
    for (let index = 0; index < 50; index += 1) recordRoot(A, Date.now(), {});
    await waitFor('two exports', () => receiver.requests.length >= 2 * round);
  }
  await stop();

  const countOf = (pattern: RegExp): number => lines.filter(({ msg }) => pattern.test(msg)).length;
  expect([countOf(/^Dropped \d+ spans/), countOf(/over the quota/)]).toEqual([1, 1]);
});

test.each([
  [{ OTEL_RESOURCE_ATTRIBUTES: 'team=trading,live' }, [/^OTEL_RESOURCE_ATTRIBUTES is ignored/]],
  [{ OTEL_RESOURCE_ATTRIBUTES: 'team=trading, stage=live,' }, []],
  [{ OTEL_TRACES_EXPORTER: 'zipkin' }, [/^OTEL_TRACES_EXPORTER must be/]],
  [{ OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: 'missing.pem' }, [/client certificate/]],
  [{ OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: 'missing.pem', OTEL_LOG_LEVEL: 'none' }, []],
])('the settings %j give the warnings %p', async (settings, patterns) => {
  const { lines } = await setup(settings);
  const warnings = lines.map(({ msg }) => msg).filter((msg) => msg !== 'orders are traced');
  expect(warnings).toEqual(patterns.map((pattern) => expect.stringMatching(pattern) as unknown));
});

test("spans go to the collector, and not to the machine's proxy", async () => {
  const proxy = await startSpanReceiver();
  cleanups.push(proxy.close);
  const { receiver, stop } = await setup();
  process.env['HTTP_PROXY'] = proxy.env.OTEL_EXPORTER_OTLP_ENDPOINT;
  try {
    await step(A, 'store', nothing);
    await stop();
  } finally {
    delete process.env['HTTP_PROXY'];
  }
  expect([receiver.spans.length, proxy.requests]).toEqual([1, []]);
});

test('a statement is a call, and a wait in a topic a delivery', async () => {
  const { receiver, stop } = await setup();
  await step(A, 'store', () => database.pool.query('select 1'));
  recordTopicWait(A, 'executions', { stampMs: Date.now() - 5, readMs: Date.now() }, {});
  await stop();

  const kinds = Object.fromEntries(receiver.spans.map(({ name, kind }) => [name, kind]));
  expect(kinds).toMatchObject({ store: 1, select: 3, 'wait in executions': 5 });
  expect(JSON.stringify(receiver.requests)).not.toContain('span.kind');
});

test('only what is committed is announced', async () => {
  const announced: string[] = [];
  const { pool } = database;
  whenCommitted(pool, () => announced.push('alone'));
  await inTransaction(pool, async (connection) => {
    whenCommitted(connection, () => announced.push('kept'));
    const undo = await setSavepoint(connection, 'part');
    whenCommitted(connection, () => announced.push('undone'));
    await undo();
    announced.push('before the commit');
  });
  const failing = inTransaction(pool, async (connection) => {
    whenCommitted(connection, () => announced.push('rolled back'));
    await connection.query('select 1 / 0');
  });

  await expect(failing).rejects.toThrow('division by zero');
  await inTransaction(pool, nothing);
  expect(announced).toEqual(['alone', 'before the commit', 'kept']);
});
