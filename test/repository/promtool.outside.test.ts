import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  alertRules,
  grafanaDashboard,
  PROMETHEUS_FOLDER,
  readYaml,
  RULE_TESTS,
  ruleTestsIn,
  type RuleTest,
} from './deployed-rules';
import { describeWith } from '../support/outside';

const PROMTOOL_TIMEOUT_MS = 300_000;
const PASSED = { status: 0, stderr: '' };

function promtool(...args: string[]) {
  const { status, stderr } = spawnSync('promtool', args, {
    cwd: PROMETHEUS_FOLDER,
    encoding: 'utf8',
    timeout: PROMTOOL_TIMEOUT_MS,
  });
  return { status, stderr };
}

function labelled(series: string, installation: string): string {
  const label = `installation="${installation}"`;
  return series.includes('{') ? series.replace('{', `{${label}, `) : `${series}{${label}}`;
}

/** Moves each firing case of an alert to production, beside a staging with the series of a quiet one. */
function besideStaging(cases: readonly RuleTest[]): RuleTest[] {
  const plain = cases.filter((each) => !JSON.stringify(each).includes('installation='));
  const quiet = plain.find(({ name }) => name.includes(' is quiet '));
  const seriesIn = (installation: string, each?: RuleTest) =>
    (each?.input_series ?? []).map((input) => ({ ...input, series: labelled(input.series, installation) }));
  return plain
    .filter(({ name }) => name.includes(' fires '))
    .map((each) => ({
      ...each,
      input_series: [...seriesIn('production', each), ...seriesIn('staging', quiet)],
      alert_rule_test: [],
      promql_expr_test: each.promql_expr_test.map((check) => ({
        ...check,
        expr: labelled(check.expr, 'production'),
        exp_samples: check.exp_samples.map((sample) => ({
          ...sample,
          labels: labelled(sample.labels, 'production'),
        })),
      })),
    }));
}

describeWith('promtool')('promtool', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'tekil-rules-'));
  });
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  function write(name: string, content: object): string {
    writeFileSync(join(folder, name), JSON.stringify(content));
    return join(folder, name);
  }

  const writeRules = (name: string, rules: readonly object[]) => write(name, { groups: [{ name, rules }] });

  /** Runs each case with only its own rule, which is many times faster than with all of them. */
  function runCases(choose: (cases: readonly RuleTest[]) => readonly RuleTest[]) {
    const files = RULE_TESTS.flatMap((file) => {
      const settings = readYaml(file) as object;
      const cases = ruleTestsIn(file);
      return alertRules().flatMap((rule) => {
        const tests = choose(cases.filter(({ name }) => name.startsWith(`${rule.alert} `)));
        if (tests.length === 0) return [];
        return write(`${rule.alert}.${file}`, {
          ...settings,
          rule_files: [writeRules(rule.alert, [rule])],
          tests,
        });
      });
    });
    return promtool('test', 'rules', ...files);
  }

  test('accepts the configuration and the rules', () => {
    expect(promtool('check', 'config', 'prometheus.yml')).toEqual(PASSED);
    expect(promtool('check', 'rules', 'watchdog.yml')).toEqual(PASSED);
  });

  test('accepts the queries of the dashboard', () => {
    const rules = grafanaDashboard()
      .panels.flatMap(({ targets = [] }) => targets)
      .map(({ expr }, index) => ({
        record: `query_${index}`,
        expr: expr.replaceAll('$__rate_interval', '1m'),
      }));
    expect(promtool('check', 'rules', writeRules('dashboard', rules))).toEqual(PASSED);
  });

  test('passes the rule tests', () => {
    expect(runCases((cases) => cases)).toEqual(PASSED);
  });

  test('fires each alert for its installation, although another one is healthy', () => {
    expect(runCases(besideStaging)).toEqual(PASSED);
  });
});
