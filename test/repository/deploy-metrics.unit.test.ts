import { createMetrics } from '../../src/platform/metrics';
import { alertRules, grafanaDashboard } from './deployed-rules';
import { namesUsedBy } from './promql';

/** The labels that Prometheus adds to every series. */
const TARGET_LABELS = ['job', 'instance', 'installation'];

/** Metrics that src/platform/metrics.ts doesn't declare, and their labels. */
const FOREIGN: Readonly<Record<string, readonly string[]>> = {
  // Created by Prometheus for each target.
  up: [],
  ALERTS: ['alertname', 'alertstate', 'severity'],
  // From the Temporal SDK. test/temporal/worker-metrics.workflow.test.ts reads them from a real worker.
  temporal_workflow_task_execution_failed_total: ['workflow_type', 'failure_reason'],
  temporal_workflow_task_schedule_to_start_latency_seconds_bucket: ['le'],
  temporal_worker_task_slots_available: ['worker_type'],
};

interface Declared {
  readonly type: string;
  readonly labels: readonly string[];
}

/** Returns the series names of all metrics. A histogram has three. */
async function seriesNames(): Promise<ReadonlyMap<string, Declared>> {
  const { registry } = createMetrics({ processMetrics: true });
  await registry.metrics();
  const names = new Map<string, Declared>();
  for (const { name, type } of registry.getMetricsAsArray()) {
    const { labelNames } = registry.getSingleMetric(name) as unknown as { labelNames: readonly string[] };
    const kind = String(type);
    if (kind === 'histogram') {
      names.set(`${name}_bucket`, { type: kind, labels: [...labelNames, 'le'] });
      names.set(`${name}_sum`, { type: kind, labels: labelNames });
      names.set(`${name}_count`, { type: kind, labels: labelNames });
    } else {
      names.set(name, { type: kind, labels: labelNames });
    }
  }
  registry.clear();
  return names;
}

let declared: ReadonlyMap<string, Declared>;
beforeAll(async () => {
  declared = await seriesNames();
});

function labelsOf(metric: string): readonly string[] | undefined {
  return declared.get(metric)?.labels ?? FOREIGN[metric];
}

/** Describes each metric and label in the expression that doesn't exist. */
function faultsOf(expression: string): string[] {
  const { selectors, groupings } = namesUsedBy(expression);
  const known = selectors.flatMap(({ metric }) => labelsOf(metric) ?? []);
  return [
    ...selectors
      .filter(({ metric }) => labelsOf(metric) === undefined)
      .map(({ metric }) => `no metric ${metric}`),
    ...selectors.flatMap(({ metric, labels }) =>
      labels
        .filter((label) => ![...(labelsOf(metric) ?? []), ...TARGET_LABELS].includes(label))
        .map((label) => `${metric} has no label ${label}`),
    ),
    ...groupings
      .filter((label) => ![...known, ...TARGET_LABELS].includes(label))
      .map((label) => `no metric here has a label ${label}`),
  ];
}

/** Returns the gauges in `rate` or `increase`, where only counters make sense. */
function gaugesInRates(expression: string): string[] {
  const overTime = /\b(?:rate|increase|irate)\(\s*([\w:]+)/g;
  return [...expression.matchAll(overTime)]
    .map(([, metric = '']) => metric)
    .filter((metric) => declared.get(metric)?.type === 'gauge');
}

const alerts = alertRules().map(({ alert, expr }) => ({ name: `alert ${alert}`, expr }));
const panels = grafanaDashboard().panels.flatMap(({ title, targets = [] }) =>
  targets.map(({ expr }) => ({ name: `panel ${title}`, expr })),
);

describe('the alert rules and the dashboard', () => {
  test('have enough rules and panels for these checks', () => {
    expect(alerts.length).toBeGreaterThan(15);
    expect(panels.length).toBeGreaterThan(20);
  });

  test.each([...alerts, ...panels])('$name uses only existing metrics and labels', ({ expr }) => {
    expect(faultsOf(expr)).toEqual([]);
    expect(gaugesInRates(expr)).toEqual([]);
  });

  test('use every metric from other sources that is listed here', () => {
    const read = new Set(
      [...alerts, ...panels].flatMap(({ expr }) => namesUsedBy(expr).selectors.map(({ metric }) => metric)),
    );
    expect(Object.keys(FOREIGN).filter((metric) => !read.has(metric))).toEqual([]);
  });
});

describe('the check', () => {
  test.each([
    ['tekil_orders_answerd_total', 'no metric tekil_orders_answerd_total'],
    ['tekil_orders_answered_total{reason="x"}', 'tekil_orders_answered_total has no label reason'],
    ['sum by (source) (tekil_orders_answered_total)', 'no metric here has a label source'],
    ['tekil_order_answer_seconds', 'no metric tekil_order_answer_seconds'],
  ])('finds the mistake in %s', (expression, fault) => {
    expect(faultsOf(expression)).toEqual([fault]);
  });
});
