import type { Config } from '../../config/config';
import type { Lifecycle } from '../../platform/lifecycle';
import type { Logger } from '../../platform/logger';
import type { Metrics } from '../../platform/metrics';
import { startTracing } from '../../platform/start-tracing';

interface Parts {
  readonly config: Pick<Config, 'TEMPORAL_NAMESPACE' | 'OTEL_EXPORTER_OTLP_HEADERS'>;
  readonly logger: Logger;
  readonly metrics: Metrics;
}

/** Measures and traces the steps of orders in this process. Start it first, so that it stops after the last step. */
export async function traceOrders(
  lifecycle: Lifecycle,
  { config, logger, metrics }: Parts,
  program: string,
): Promise<void> {
  const { TEMPORAL_NAMESPACE: namespace, OTEL_EXPORTER_OTLP_HEADERS: headers } = config;
  const options = { service: `tekil-${program}`, namespace, headers, logger, metrics, logsDiagnostics: true };
  lifecycle.started('tracing', await startTracing(options));
}
