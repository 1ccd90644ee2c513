/**
 * The steps of orders. Each is measured in `tekil_order_step_seconds`, and is a span of its order's trace while tracing is on. `order` is
 * always the order's workflow id. Attributes must contain no secret and no term of an order, and an error gives only its type.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

/** Spread into a step's attributes, these give its span a kind. Any other span is internal. */
export const KIND = {
  client: { 'span.kind': 'CLIENT' },
  server: { 'span.kind': 'SERVER' },
  producer: { 'span.kind': 'PRODUCER' },
  consumer: { 'span.kind': 'CONSUMER' },
} as const;

export interface Span {
  readonly order: string;
  readonly isOpen: () => boolean;
  readonly child: (name: string, attributes?: Attributes) => Span;
  readonly describe: (attributes: Attributes) => void;
  readonly end: (errorType?: string, endMs?: number) => void;
  /** The members that link a log line to this span. */
  readonly logFields: () => object;
}

/** Makes the spans of orders. Each function does nothing for an order that isn't sampled. */
export interface Tracer {
  /** Begins a child of the order's root span. */
  readonly begin: (
    order: string,
    name: string,
    attributes?: Attributes,
    startMs?: number,
  ) => Span | undefined;
  /** The same for a request, which is linked with its caller's trace. */
  readonly serve: (order: string, name: string, traceparent: string | undefined) => Span | undefined;
  readonly recordRoot: (order: string, attributes: Attributes, startMs: number) => void;
}

export interface StepSinks {
  readonly observe: (step: string, seconds: number) => void;
  /** Absent while tracing is off. */
  readonly tracer?: Tracer | undefined;
}

interface Scope {
  readonly spans: readonly Span[];
  readonly traceparent?: string | undefined;
}

const NO_SINKS: StepSinks = { observe: () => undefined };
const NO_SPANS: readonly Span[] = [];
/** A larger batch is a backlog, and a copy of each statement for each order would slow it down. */
const MAX_ORDERS_WITH_SUBSTEPS = 100;

const scopes = new AsyncLocalStorage<Scope>();
let sinks = NO_SINKS;

/** Says where the steps of this process go. Returns a function that undoes it. */
export function sendStepsTo(chosen: StepSinks): () => void {
  sinks = chosen;
  return () => {
    sinks = NO_SINKS;
  };
}

export function hasStepSinks(): boolean {
  return sinks !== NO_SINKS;
}

/** The spans in which the caller runs. A loop or timer that a step has started outlives it, and then belongs to no order. */
export function openSpans(): readonly Span[] {
  return scopes.getStore()?.spans.filter(({ isOpen }) => isOpen()) ?? NO_SPANS;
}

/** Runs work that several callers share inside all of their steps, instead of that of the one who has begun it. */
export function withinSpans<T>(spans: readonly Span[], work: () => T): T {
  return sinks.tracer === undefined ? work() : scopes.run({ spans }, work);
}

/** Runs the handler of a request, whose `requestStep`s are linked with the trace that its header `traceparent` names. */
export function withCaller<T>(traceparent: string | undefined, work: () => T): T {
  return sinks.tracer === undefined ? work() : scopes.run({ spans: NO_SPANS, traceparent }, work);
}

/** Runs a step of one order. */
export function step<T>(
  order: string,
  name: string,
  work: () => Promise<T>,
  attributes?: Attributes,
): Promise<T> {
  return batchStep([order], name, work, attributes);
}

/** Runs a step that several orders take together. Each gets a span with the same times. */
export function batchStep<T>(
  orders: readonly string[],
  name: string,
  work: () => Promise<T>,
  attributes?: Attributes,
): Promise<T> {
  const distinct = [...new Set(orders)];
  const spans = distinct.flatMap((order) => beginSpan(order, name, attributes) ?? []);
  return measured(name, distinct.length, () => inSpans(spans, work));
}

/** Runs the step that answers a request about an order. */
export function requestStep<T>(order: string, name: string, work: () => Promise<T>): Promise<T> {
  const span = sinks.tracer?.serve(order, name, scopes.getStore()?.traceparent);
  return measured(name, 1, () => inSpans(span === undefined ? NO_SPANS : [span], work));
}

/**
 * Runs a part of the present steps, such as a statement. It has no metric, and no span outside a step or in a large batch.
 * @param isExpected true for an error that is an answer rather than a failure
 */
export function substep<T>(
  name: string,
  work: () => Promise<T>,
  attributes?: Attributes,
  isExpected?: (error: unknown) => boolean,
): Promise<T> {
  const parents = openSpans();
  if (parents.length === 0 || parents.length > MAX_ORDERS_WITH_SUBSTEPS) return work();
  const spans = parents.map((parent) => parent.child(name, attributes));
  return inSpans(spans, work, isExpected);
}

/** Adds attributes to the present steps. */
export function describeStep(attributes: Attributes): void {
  for (const span of openSpans()) span.describe(attributes);
}

/** Records a step that is over. */
export function recordWait(
  order: string,
  name: string,
  { startMs, endMs }: { readonly startMs: number; readonly endMs: number },
  attributes?: Attributes,
): void {
  sinks.observe(name, (endMs - startMs) / 1_000);
  sinks.tracer?.begin(order, name, attributes, startMs)?.end(undefined, endMs);
}

/** Shows something that took no time, as a span, because trace viewers fold events away. */
export function recordMark(order: string, name: string, attributes: Attributes): void {
  beginSpan(order, name, attributes)?.end();
}

/** Records the root span of an order that was just stored. It ends now, because an order can rest for days. */
export function recordRoot(order: string, receivedMs: number, attributes: Attributes): void {
  sinks.tracer?.recordRoot(order, attributes, Math.min(receivedMs, Date.now()));
}

/** The members of a log line that name its span. A line about a batch has none. */
export function traceLogFields(): object {
  const [span, other] = openSpans();
  return span === undefined || other !== undefined ? {} : span.logFields();
}

function beginSpan(order: string, name: string, attributes?: Attributes): Span | undefined {
  const parent = scopes.getStore()?.spans.find((span) => span.order === order && span.isOpen());
  return parent?.child(name, attributes) ?? sinks.tracer?.begin(order, name, attributes);
}

async function measured<T>(name: string, orders: number, work: () => Promise<T>): Promise<T> {
  const startMs = performance.now();
  try {
    return await work();
  } finally {
    const seconds = (performance.now() - startMs) / 1_000;
    for (let count = 0; count < orders; count += 1) sinks.observe(name, seconds);
  }
}

async function inSpans<T>(
  spans: readonly Span[],
  work: () => Promise<T>,
  isExpected?: (error: unknown) => boolean,
): Promise<T> {
  let errorType: string | undefined;
  try {
    return await withinSpans(spans, work);
  } catch (error) {
    if (isExpected?.(error) !== true) errorType = errorTypeOf(error);
    throw error;
  } finally {
    for (const span of spans) span.end(errorType);
  }
}

/** A message can quote a statement's values or a venue's answer. A code, or the type of a Temporal failure, can't. */
function errorTypeOf(error: unknown): string {
  if (!(error instanceof Error)) return 'UnknownError';
  const { code, type } = error as { readonly code?: unknown; readonly type?: unknown };
  return [code, type].find((each) => typeof each === 'string') ?? error.name;
}
