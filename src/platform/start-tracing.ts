import { settleWithin } from './deadline';
import type { Logger } from './logger';
import type { Metrics } from './metrics';
import type { RunningTracer } from './open-telemetry';
import { hasStepSinks, sendStepsTo } from './tracing';

export interface TracingOptions {
  /** The name of the process in traces, unless OTEL_SERVICE_NAME gives another. */
  readonly service: string;
  /** Default: TEMPORAL_NAMESPACE, like the setting. The adapter kit has no settings. */
  readonly namespace?: string;
  /** Default: OTEL_EXPORTER_OTLP_HEADERS. Tekil's own processes may have it from a file. */
  readonly headers?: string | undefined;
  readonly logger: Logger;
  /** Sends the warnings of OpenTelemetry's SDK to the logger. That is global, so the adapter kit leaves it to its program. */
  readonly logsDiagnostics?: boolean;
  readonly metrics?: Pick<Metrics, 'orderStepSeconds' | 'traceSpans'>;
}

/** The time that a stopping process gives the collector for its last spans. */
const FLUSH_MS = 2_000;

/** OpenTelemetry's packages read their settings from the environment, so these few come from there, too. */
const setting = (name: string): string => process.env[name]?.trim() ?? '';

/**
 * Makes this process measure the steps of orders, and trace them if it has a collector's address. Only the first call has an effect.
 * A wrong setting is logged and turns tracing off: a platform may set them for every program, and no order depends on them.
 * @returns a function that stops it
 */
export async function startTracing(options: TracingOptions): Promise<() => Promise<void>> {
  if (hasStepSinks()) return () => Promise.resolve();
  const tracer = hasCollector(options.logger) ? await loadTracer(options) : undefined;
  const undo = sendStepsTo({
    observe: (step, seconds) => options.metrics?.orderStepSeconds.observe({ step }, seconds),
    tracer,
  });
  return async () => {
    undo();
    // The exporter has logged its failure.
    if (tracer !== undefined)
      await settleWithin(tracer.stop(), FLUSH_MS, () => undefined).catch(() => undefined);
  };
}

function hasCollector(logger: Logger): boolean {
  const exporters = (setting('OTEL_TRACES_EXPORTER') || 'otlp').toLowerCase().split(/\s*,\s*/);
  if (setting('OTEL_SDK_DISABLED').toLowerCase() === 'true') return false;
  const unknown = exporters.filter((name) => name !== 'otlp' && name !== 'none');
  if (unknown.length > 0) logger.warn({ ignored: unknown }, 'OTEL_TRACES_EXPORTER must be otlp or none');
  if (!exporters.includes('otlp')) return false;
  return (
    setting('OTEL_EXPORTER_OTLP_TRACES_ENDPOINT') !== '' || setting('OTEL_EXPORTER_OTLP_ENDPOINT') !== ''
  );
}

async function loadTracer(options: TracingOptions): Promise<RunningTracer | undefined> {
  const { service, namespace = setting('TEMPORAL_NAMESPACE') || 'default', logger, metrics } = options;
  const { headers = setting('OTEL_EXPORTER_OTLP_HEADERS'), logsDiagnostics = false } = options;
  const count = (stage: string, spans: number): void => metrics?.traceSpans.inc({ stage }, spans);
  try {
    const { openTracer } = await import('./open-telemetry.js');
    const tracer = await openTracer({ service, namespace, headers, logger, logsDiagnostics, count });
    logger.info({ namespace, ratio: tracer.ratio }, 'orders are traced');
    return tracer;
  } catch (error) {
    logger.error({ err: error }, 'orders are not traced');
    return undefined;
  }
}
