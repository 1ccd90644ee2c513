import { counter, histogram } from './metric-kinds';

/** The metrics of the steps of orders. */
export const TRACE_METRICS = {
  orderStepSeconds: histogram('tekil_order_step_seconds', 'Duration of the steps of orders', 'step'),
  traceSpans: counter('tekil_trace_spans_total', 'Spans that have ended, and that were exported', 'stage'),
} as const;
