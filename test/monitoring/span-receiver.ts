import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface ReceivedSpan {
  readonly service: string;
  readonly name: string;
  /** As OTLP counts: 1 is internal, 2 server, 3 client, 4 producer and 5 consumer. */
  readonly kind: number;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Readonly<Record<string, unknown>>;
  readonly links: readonly { readonly traceId: string; readonly spanId: string }[];
}

type Pairs = readonly { key: string; value: Record<string, unknown> }[];

/** The members of OTLP's `ExportTraceServiceRequest` that tests read. */
export interface OtlpTraces {
  readonly resourceSpans: readonly {
    resource: { attributes: Pairs };
    scopeSpans: readonly {
      spans: readonly (Omit<ReceivedSpan, 'attributes' | 'links'> &
        Record<'startTimeUnixNano' | 'endTimeUnixNano', string> & {
          attributes?: Pairs;
          links?: ReceivedSpan['links'];
        })[];
    }[];
  }[];
}

const valuesOf = (pairs: Pairs = []) =>
  Object.fromEntries(pairs.map(({ key, value }) => [key, Object.values(value)[0]]));

/** Reads OTLP's JSON, which is also what Jaeger's API returns. */
export function spansOf({ resourceSpans }: OtlpTraces): ReceivedSpan[] {
  return resourceSpans.flatMap(({ resource, scopeSpans }) =>
    scopeSpans
      .flatMap(({ spans }) => spans)
      .map(({ name, kind, traceId, spanId, parentSpanId, links = [], ...span }) => ({
        service: String(valuesOf(resource.attributes)['service.name']),
        ...{ name, kind, traceId, spanId, links },
        ...(parentSpanId !== undefined && parentSpanId !== '' && { parentSpanId }),
        startMs: Number(span.startTimeUnixNano) / 1e6,
        endMs: Number(span.endTimeUnixNano) / 1e6,
        attributes: valuesOf(span.attributes),
      })),
  );
}

export type SpanReceiver = Awaited<ReturnType<typeof startSpanReceiver>>;

/** A collector for OTLP over HTTP with JSON. While `hangs` is set, it takes requests and never answers. */
export async function startSpanReceiver() {
  const state = {
    spans: [] as ReceivedSpan[],
    requests: [] as { body: string; headers: Record<string, unknown> }[],
    hangs: false,
    answer: {},
  };
  const server = createServer((request, response) => {
    void text(request).then(
      (body) => {
        state.requests.push({ body, headers: request.headers });
        if (state.hangs) return;
        state.spans.push(...spansOf(JSON.parse(body) as OtlpTraces));
        response.setHeader('content-type', 'application/json').end(JSON.stringify(state.answer));
      },
      () => undefined,
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(state, {
    env: {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
      OTEL_BSP_SCHEDULE_DELAY: '50',
    },
    close: async (): Promise<void> => {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  });
}
