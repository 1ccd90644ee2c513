import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';

export const PROMETHEUS_FOLDER = join(packageRoot(), 'deploy', 'prometheus');

export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Reads a file of deploy/prometheus. */
export function readYaml(file: string): unknown {
  return parse(readFileSync(join(PROMETHEUS_FOLDER, file), 'utf8'));
}

/** Returns the rules of these files in order. */
export function alertRules(files = ['alerts.yml', 'causes.yml']): readonly AlertRule[] {
  return files.flatMap((file) => {
    const { groups } = readYaml(file) as { groups: readonly { rules: readonly AlertRule[] }[] };
    return groups.flatMap(({ rules }) => rules);
  });
}

export interface Panel {
  readonly id: number;
  readonly title: string;
  readonly type: string;
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly datasource?: { readonly type: string; readonly uid: string };
  readonly targets?: readonly { readonly expr: string; readonly legendFormat?: string }[];
}

export interface Dashboard {
  readonly uid: string;
  readonly title: string;
  readonly panels: readonly Panel[];
}

export function grafanaDashboard(): Dashboard {
  const file = join(packageRoot(), 'deploy', 'grafana', 'tekil.json');
  return JSON.parse(readFileSync(file, 'utf8')) as Dashboard;
}

/** The files in which promtool finds the tests of the rules. */
export const RULE_TESTS = [
  'alerts.test.yml',
  'alerts.days.test.yml',
  'alerts.seconds.test.yml',
  'causes.test.yml',
];

export interface RuleTest {
  /** Begins with the name of the alert, and "fires" or "is quiet". */
  readonly name: string;
  readonly input_series: readonly { readonly series: string }[];
  readonly promql_expr_test: readonly {
    readonly expr: string;
    readonly exp_samples: readonly { readonly labels: string }[];
  }[];
}

export function ruleTestsIn(file: string): readonly RuleTest[] {
  return (readYaml(file) as { tests: readonly RuleTest[] }).tests;
}
