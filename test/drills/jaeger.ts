import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Lifecycle } from '../../src/platform/lifecycle';
import { JAEGER } from '../support/outside';
import { freeTestPort } from '../support/ports';
import { spansOf, type OtlpTraces, type ReceivedSpan } from '../monitoring/span-receiver';
import { startProgram } from '../torture/program';

export type Jaeger = Awaited<ReturnType<typeof startJaeger>>;

const anAddress = async (): Promise<string> => `127.0.0.1:${await freeTestPort()}`;

/** Starts Jaeger with its traces in memory. */
export async function startJaeger(lifecycle: Lifecycle) {
  const [http, grpc, query, queryGrpc] = await Promise.all([
    anAddress(),
    anAddress(),
    anAddress(),
    anAddress(),
  ]);
  const folder = mkdtempSync(join(tmpdir(), 'tekil-jaeger-'));
  const file = join(folder, 'jaeger.yaml');
  const settings = {
    service: {
      extensions: ['jaeger_storage', 'jaeger_query'],
      pipelines: { traces: { receivers: ['otlp'], exporters: ['jaeger_storage_exporter'] } },
      telemetry: { metrics: { level: 'none' } },
    },
    extensions: {
      jaeger_storage: { backends: { kept: { memory: { max_traces: 10_000 } } } },
      jaeger_query: { storage: { traces: 'kept' }, http: { endpoint: query }, grpc: { endpoint: queryGrpc } },
    },
    receivers: { otlp: { protocols: { http: { endpoint: http }, grpc: { endpoint: grpc } } } },
    exporters: { jaeger_storage_exporter: { trace_storage: 'kept' } },
  };
  writeFileSync(file, stringify(settings));
  const program = await startProgram({
    command: JAEGER,
    args: [`--config=${file}`],
    // Otherwise it traces its own queries.
    env: { OTEL_TRACES_SAMPLER: 'always_off' },
    isReady: (output) => output.includes('Everything is ready'),
  }).finally(() => {
    rmSync(folder, { recursive: true });
  });
  lifecycle.started('Jaeger', program.kill);
  return {
    program,
    urls: { 'http/protobuf': `http://${http}`, grpc: `http://${grpc}` },
    readTrace: async (traceId: string): Promise<ReceivedSpan[]> => {
      const response = await fetch(`http://${query}/api/v3/traces/${traceId}`, {
        signal: AbortSignal.timeout(10_000),
      });
      const { result } = (await response.json()) as { result?: OtlpTraces };
      return result === undefined ? [] : spansOf(result);
    },
  };
}
