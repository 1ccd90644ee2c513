/** The only file that imports OpenTelemetry. For a program that embeds the adapter kit, it registers nothing globally. */
import { readFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { hostname } from 'node:os';
import * as api from '@opentelemetry/api';
import {
  diagLogLevelFromString,
  ExportResultCode,
  getNumberFromEnv,
  getStringFromEnv,
  parseKeyPairsIntoRecord,
  parseTraceParent,
} from '@opentelemetry/core';
import {
  defaultResource,
  detectResources,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
  type Resource,
} from '@opentelemetry/resources';
import {
  AlwaysOnSampler,
  BatchSpanProcessor,
  RandomIdGenerator,
  SamplingDecision,
  TraceIdRatioBasedSampler,
  TracerProvider,
  type Sampler,
  type SpanExporter,
} from '@opentelemetry/sdk-trace';
import type { Logger } from './logger';
import { rootIdsOf, type SpanIds } from './trace-ids';
import type { Attributes, Span, Tracer } from './tracing';
import { VERSION } from './version';

export interface TracerOptions {
  /** The default of OTEL_SERVICE_NAME. */
  readonly service: string;
  readonly namespace: string;
  readonly headers: string;
  readonly logger: Logger;
  /** True in Tekil's own processes, which have no other SDK. */
  readonly logsDiagnostics: boolean;
  readonly count: (stage: 'ended' | 'exported', spans: number) => void;
}

export interface RunningTracer extends Tracer {
  /** The share of orders that are traced. */
  readonly ratio: number;
  /** Exports the spans that wait. */
  readonly stop: () => Promise<void>;
}

/** Twice the spans of the reports that fill-bridge reads at once after a backlog. */
const MAX_QUEUED_SPANS = 32_768;
/** Well below the 4 MB that a collector takes over gRPC. */
const MAX_SPANS_PER_REQUEST = 2_048;
/** With the queue's last requests at a stop, these stay below the exporter's own limit of 30. */
const MAX_OPEN_REQUESTS = 12;
const EXPORT_INTERVAL_MS = 5_000;
const EXPORT_TIMEOUT_MS = 30_000;
const TAKEN = { code: ExportResultCode.SUCCESS };
const DIAGNOSTIC_PAUSE_MS = 60_000;

type Headers = Record<string, string>;

/** By OTEL_EXPORTER_OTLP_PROTOCOL. Each reads its address, certificates and time limit from the environment. */
const EXPORTERS: Readonly<Record<string, (headers: Headers) => Promise<SpanExporter>>> = {
  'http/protobuf': async (headers) =>
    new (await import('@opentelemetry/exporter-trace-otlp-proto')).OTLPTraceExporter(httpOptions(headers)),
  'http/json': async (headers) =>
    new (await import('@opentelemetry/exporter-trace-otlp-http')).OTLPTraceExporter(httpOptions(headers)),
  grpc: async (headers) => {
    const { Metadata } = await import('@grpc/grpc-js');
    const { OTLPTraceExporter } = await import('@opentelemetry/exporter-trace-otlp-grpc');
    return new OTLPTraceExporter({ metadata: Metadata.fromHttp2Headers(headers) });
  },
};

/** The SDK's own agent would send spans, which name accounts and orders, to the machine's HTTP_PROXY, even those for 127.0.0.1. */
function httpOptions(headers: Headers): {
  headers: Headers;
  httpAgentOptions: (protocol: string) => http.Agent;
} {
  const [ca, cert, key] = ['CERTIFICATE', 'CLIENT_CERTIFICATE', 'CLIENT_KEY'].map(readNamedFile);
  const httpAgentOptions = (protocol: string): http.Agent =>
    protocol === 'http:'
      ? new http.Agent({ keepAlive: true })
      : new https.Agent({ keepAlive: true, ca, cert, key });
  return { headers, httpAgentOptions };
}

function readNamedFile(setting: string): Buffer | undefined {
  const file = exporterSetting(setting);
  try {
    return file === undefined ? undefined : readFileSync(file);
  } catch {
    // The SDK reads it, too, and logs the failure.
    return undefined;
  }
}

/** @throws if one of OpenTelemetry's settings has a value that isn't supported */
export async function openTracer(options: TracerOptions): Promise<RunningTracer> {
  if (options.logsDiagnostics) logDiagnostics(options.logger);
  const ratio = sampledRatio();
  const ids = new ChosenIds();
  const service = { 'service.name': options.service, 'service.version': VERSION };
  const provider = new TracerProvider({
    resource: defaultResource()
      .merge(resourceFromAttributes({ ...service, 'host.name': hostname(), 'process.pid': process.pid }))
      .merge(resourceOfSettings(options.logger)),
    sampler: new AlwaysOnSampler(),
    idGenerator: ids,
    spanProcessors: [batched(watched(await createExporter(options.headers), options))],
  });
  const tracer = orderTracer(provider.getTracer('tekil'), new TraceIdRatioBasedSampler(ratio), ids, options);
  return { ...tracer, ratio, stop: () => provider.shutdown() };
}

function batched(exporter: SpanExporter): BatchSpanProcessor {
  const maxQueueSize = getNumberFromEnv('OTEL_BSP_MAX_QUEUE_SIZE') ?? MAX_QUEUED_SPANS;
  const maxExportBatchSize =
    getNumberFromEnv('OTEL_BSP_MAX_EXPORT_BATCH_SIZE') ?? Math.min(MAX_SPANS_PER_REQUEST, maxQueueSize);
  return new BatchSpanProcessor({
    exporter,
    maxQueueSize,
    maxExportBatchSize,
    scheduledDelayMillis: getNumberFromEnv('OTEL_BSP_SCHEDULE_DELAY') ?? EXPORT_INTERVAL_MS,
    exportTimeoutMillis: getNumberFromEnv('OTEL_BSP_EXPORT_TIMEOUT') ?? EXPORT_TIMEOUT_MS,
  });
}

/** Logs the SDK's own messages, such as that it has dropped spans. Those that differ only in numbers appear once a minute. */
function logDiagnostics(logger: Logger): void {
  const logged = new Set<string>();
  let sinceMs = performance.now();
  const writer =
    (level: 'error' | 'warn' | 'info' | 'debug' | 'trace'): api.DiagLogFunction =>
    (...parts) => {
      if (performance.now() - sinceMs > DIAGNOSTIC_PAUSE_MS) {
        logged.clear();
        sinceMs = performance.now();
      }
      // Its objects include the exporter's headers.
      const text = parts.filter((part) => typeof part === 'string').join(' ');
      const kind = text.replaceAll(/\d+/g, '');
      if (!logged.has(kind)) logger[level]({ part: 'opentelemetry' }, text);
      logged.add(kind);
    };
  const logLevel = diagLogLevelFromString(getStringFromEnv('OTEL_LOG_LEVEL')) ?? api.DiagLogLevel.WARN;
  api.diag.setLogger(
    {
      error: writer('error'),
      warn: writer('warn'),
      info: writer('info'),
      debug: writer('debug'),
      verbose: writer('trace'),
    },
    { logLevel, suppressOverrideMessage: true },
  );
}

/** The SDK drops all attributes without a warning if one is malformed. */
function resourceOfSettings(logger: Logger): Resource {
  const resource = detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] });
  const entries = (getStringFromEnv('OTEL_RESOURCE_ATTRIBUTES') ?? '').split(',');
  const names = entries.map((entry) => entry.replace(/=.*/s, '').trim()).filter((name) => name !== '');
  if (names.some((name) => !(name in resource.attributes)))
    logger.warn(
      'OTEL_RESOURCE_ATTRIBUTES is ignored; it must be pairs such as team=trading, separated by commas',
    );
  return resource;
}

/** The setting for traces replaces that for all signals. */
function exporterSetting(name: string): string | undefined {
  return (
    getStringFromEnv(`OTEL_EXPORTER_OTLP_TRACES_${name}`) ?? getStringFromEnv(`OTEL_EXPORTER_OTLP_${name}`)
  )?.trim();
}

function createExporter(headers: string): Promise<SpanExporter> {
  const protocol = exporterSetting('PROTOCOL')?.toLowerCase() ?? 'http/protobuf';
  const load = new Map(Object.entries(EXPORTERS)).get(protocol);
  if (load === undefined)
    throw new Error(`OTEL_EXPORTER_OTLP_PROTOCOL must be ${Object.keys(EXPORTERS).join(' or ')}`);
  const endpoint = exporterSetting('ENDPOINT') ?? '';
  // The exporter would use its default address instead. gRPC needs no scheme.
  if (protocol !== 'grpc' && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint)))
    throw new Error('OTEL_EXPORTER_OTLP_ENDPOINT must be an address such as http://127.0.0.1:4318');
  return load({
    ...parseHeaders(headers),
    ...parseHeaders(getStringFromEnv('OTEL_EXPORTER_OTLP_TRACES_HEADERS')),
  });
}

/** Checks them first, because the errors of Node.js and gRPC would quote a secret. The SDK would cut a value at `;`, and skip one with a stray `%`. */
function parseHeaders(text = ''): Headers {
  const headers = parseKeyPairsIntoRecord(text);
  const areValid =
    text.split(',').every((pair) => /^\s*([\w.-]+\s*=([^;%]|%[0-7][\da-f])*)?$/i.test(pair)) &&
    Object.values(headers).every((value) => /^[ -~]*$/.test(value));
  if (areValid) return headers;
  throw new Error(
    'OTEL_EXPORTER_OTLP_HEADERS must be pairs such as authorization=Bearer%20abc, separated by commas',
  );
}

/** An order's trace has no parent, so `parentbased_` changes nothing. All processes decide by the trace id, and so agree. */
function sampledRatio(): number {
  const sampler = (getStringFromEnv('OTEL_TRACES_SAMPLER') ?? 'always_on').trim().toLowerCase();
  switch (sampler.replace(/^parentbased_/, '')) {
    case 'always_on':
      return 1;
    case 'always_off':
      return 0;
    case 'traceidratio': {
      const ratio = Number(getStringFromEnv('OTEL_TRACES_SAMPLER_ARG') ?? 1);
      if (ratio >= 0 && ratio <= 1) return ratio;
      throw new Error('OTEL_TRACES_SAMPLER_ARG must be a number from 0 to 1, such as 0.1');
    }
    default:
      throw new Error('OTEL_TRACES_SAMPLER must be always_on, always_off or traceidratio');
  }
}

/**
 * Counts the exported spans, and logs when the collector stops and starts taking them. The SDK would wait for each answer before
 * its next request, which is slower than fill-bridge reads a backlog.
 */
function watched(exporter: SpanExporter, { logger, count }: TracerOptions): SpanExporter {
  let isFailing = false;
  let openRequests = 0;
  return {
    export: (spans, done) => {
      openRequests += 1;
      const waits = openRequests >= MAX_OPEN_REQUESTS;
      exporter.export(spans, (result) => {
        openRequests -= 1;
        const hasFailed = result.code !== ExportResultCode.SUCCESS;
        if (!hasFailed) count('exported', spans.length);
        if (hasFailed && !isFailing)
          logger.warn({ cause: String(result.error) }, 'spans could not be exported, and are dropped');
        if (!hasFailed && isFailing) logger.info('spans are exported again');
        isFailing = hasFailed;
        if (waits) done(TAKEN);
      });
      if (!waits) done(TAKEN);
    },
    shutdown: () => exporter.shutdown(),
  };
}

/** The SDK takes a span's ids only from its generator. */
class ChosenIds {
  readonly #random = new RandomIdGenerator();
  /** The ids of the span that is being started. */
  chosen: SpanIds | undefined;

  generateTraceId(): string {
    return this.chosen?.traceId ?? this.#random.generateTraceId();
  }

  generateSpanId(): string {
    return this.chosen?.spanId ?? this.#random.generateSpanId();
  }
}

const below = (parent: api.SpanContext): api.Context => api.trace.setSpanContext(api.ROOT_CONTEXT, parent);

function orderTracer(tracer: api.Tracer, sampler: Sampler, ids: ChosenIds, options: TracerOptions): Tracer {
  const sampledRoot = (order: string): api.SpanContext | undefined => {
    const root = rootIdsOf(options.namespace, order);
    const { decision } = sampler.shouldSample(
      api.ROOT_CONTEXT,
      root.traceId,
      '',
      api.SpanKind.INTERNAL,
      {},
      [],
    );
    return decision === SamplingDecision.NOT_RECORD
      ? undefined
      : { ...root, traceFlags: api.TraceFlags.SAMPLED };
  };
  const spanOf = (order: string, span: api.Span, twins: readonly api.Span[] = []): Span => ({
    order,
    isOpen: () => span.isRecording(),
    child: (name, attributes = {}) =>
      spanOf(order, tracer.startSpan(name, withKind(attributes), below(span.spanContext()))),
    describe: (attributes) => {
      for (const each of [span, ...twins]) each.setAttributes(attributes);
    },
    end: (errorType, endMs) => {
      for (const each of [span, ...twins]) endSpan(each, errorType, endMs);
      options.count('ended', 1 + twins.length);
    },
    logFields: () => ({ trace_id: span.spanContext().traceId, span_id: span.spanContext().spanId }),
  });
  return {
    begin: (order, name, attributes, startMs) => {
      const root = sampledRoot(order);
      return (
        root && spanOf(order, tracer.startSpan(name, optionsOf(order, attributes, startMs), below(root)))
      );
    },
    serve: (order, name, traceparent = '') => {
      const root = sampledRoot(order);
      if (root === undefined) return undefined;
      const served = { ...optionsOf(order), kind: api.SpanKind.SERVER };
      const caller = parseTraceParent(traceparent);
      const span = tracer.startSpan(
        name,
        { ...served, links: caller ? [{ context: caller }] : [] },
        below(root),
      );
      if (caller === null || caller.traceFlags % 2 === 0) return spanOf(order, span);
      const links = [{ context: span.spanContext() }];
      return spanOf(order, span, [tracer.startSpan(name, { ...served, links }, below(caller))]);
    },
    recordRoot: (order, attributes, startMs) => {
      ids.chosen = sampledRoot(order);
      if (ids.chosen === undefined) return;
      const span = tracer.startSpan('order', optionsOf(order, attributes, startMs), api.ROOT_CONTEXT);
      ids.chosen = undefined;
      spanOf(order, span).end(undefined, Date.now());
    },
  };
}

function withKind({ 'span.kind': kind = 'INTERNAL', ...attributes }: Attributes): api.SpanOptions {
  return { attributes, kind: api.SpanKind[kind as keyof typeof api.SpanKind] };
}

function optionsOf(order: string, attributes?: Attributes, startMs?: number): api.SpanOptions {
  return {
    ...withKind({ 'tekil.order': order, ...attributes }),
    ...(startMs !== undefined && { startTime: new Date(startMs) }),
  };
}

function endSpan(span: api.Span, errorType: string | undefined, endMs: number | undefined): void {
  if (errorType !== undefined) {
    span.setAttribute('error.type', errorType);
    span.setStatus({ code: api.SpanStatusCode.ERROR, message: errorType });
  }
  span.end(endMs === undefined ? undefined : new Date(endMs));
}
