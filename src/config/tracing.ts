import { z } from 'zod';
import { secretFile } from './fields';

/** OpenTelemetry's packages read these and its other standard settings themselves. No value of theirs stops a start. */
export const tracingSettings = {
  /** The address of an OpenTelemetry collector, e.g. http://127.0.0.1:4318; unset turns tracing off. */
  OTEL_EXPORTER_OTLP_ENDPOINT: z.string().optional(),
  /** `http/protobuf`, `http/json` or `grpc`; by default the first. */
  OTEL_EXPORTER_OTLP_PROTOCOL: z.string().optional(),
  /** Headers for the collector, e.g. authorization=Bearer%20abc, separated by commas. */
  OTEL_EXPORTER_OTLP_HEADERS: z.string().optional(),
  /** The file with OTEL_EXPORTER_OTLP_HEADERS, in its place; it is read at the start. */
  OTEL_EXPORTER_OTLP_HEADERS_FILE: secretFile,
  /** `always_on`, `always_off` or `traceidratio`, the same in all processes; by default the first. */
  OTEL_TRACES_SAMPLER: z.string().optional(),
  /** The share of orders that `traceidratio` traces, e.g. 0.1. */
  OTEL_TRACES_SAMPLER_ARG: z.string().optional(),
};
