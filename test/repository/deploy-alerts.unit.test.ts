import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { loadConfig } from '../../src/config/config';
import { SERVICE_NAMES } from '../../src/dev/running-system';
import { packageRoot } from '../../src/platform/package-root';
import { releasedAlertCases } from '../releases/released-alerts';
import { anchorsOf } from '../support/documentation';
import { alertRules, readYaml, RULE_TESTS, ruleTestsIn } from './deployed-rules';

const rules = alertRules();

const ruleTests = RULE_TESTS.flatMap((file) => ruleTestsIn(file));

describe('the alert rules', () => {
  test('have unique names', () => {
    expect(new Set(rules.map(({ alert }) => alert)).size).toBe(rules.length);
  });

  test.each(rules)('$alert has a severity, a summary, an action and a runbook', ({ labels, annotations }) => {
    expect(Object.keys(labels)).toEqual(['severity']);
    expect(['page', 'ticket']).toContain(labels['severity']);
    expect(Object.keys(annotations)).toEqual(['summary', 'action', 'runbook']);
    expect(annotations['summary']).not.toMatch(/\.$/);
    expect(annotations['action']).toMatch(/^[A-Z][^.]+\.$/);
  });

  test.each(rules)('$alert links to an existing section of the runbook', ({ annotations }) => {
    const [file = '', anchor = ''] = annotations['runbook']!.split('#');
    expect(existsSync(join(packageRoot(), file))).toBe(true);
    expect(anchorsOf(file)).toContain(anchor);
  });

  test.each(rules)('$alert has a test in which it fires and one in which it is quiet', ({ alert }) => {
    const own = ruleTests.filter(({ name }) => name.startsWith(`${alert} `));
    const fires = own.filter(({ name }) => name.startsWith(`${alert} fires `));
    const quiet = own.filter(({ name }) => name.startsWith(`${alert} is quiet `));
    expect([fires.length > 0, quiet.length > 0]).toEqual([true, true]);
    for (const { name, promql_expr_test: checks } of own) {
      expect(checks.map(({ expr }) => expr)).toEqual([`ALERTS{alertname="${alert}", alertstate="firing"}`]);
      expect([name, checks[0]!.exp_samples.length > 0]).toEqual([name, name.includes(' fires ')]);
    }
  });

  test('still have the cases in which released alerts fire', () => {
    for (const released of releasedAlertCases())
      expect(ruleTests.find(({ name }) => name === released.name)).toEqual(released);
  });

  test('exist for each alert in the rule tests', () => {
    const known = new Set(rules.map(({ alert }) => alert));
    expect(ruleTests.map(({ name }) => name).filter((name) => !known.has(name.split(' ')[0]!))).toEqual([]);
  });
});

describe('prometheus.yml', () => {
  const config = readYaml('prometheus.yml') as {
    readonly rule_files: readonly string[];
    readonly scrape_configs: readonly {
      readonly job_name: string;
      readonly static_configs?: readonly { readonly targets: readonly string[] }[];
    }[];
  };
  const targets = Object.fromEntries(
    config.scrape_configs.map(({ job_name, static_configs = [] }) => [
      job_name,
      static_configs.flatMap((each) => each.targets),
    ]),
  );
  const compose = parse(readFileSync(join(packageRoot(), 'docker-compose.yml'), 'utf8'), { merge: true }) as {
    services: Record<string, { environment: Record<string, string> }>;
  };
  const configOf = (name: string) => loadConfig(compose.services[name]!.environment);

  test('loads all rules but the one that always fires', () => {
    expect(config.rule_files).toEqual(['alerts.yml', 'causes.yml', 'recordings.yml']);
  });

  test.each(SERVICE_NAMES)('scrapes %s on its admin port', (name) => {
    expect(targets[name]).toEqual([`${name}:${configOf(name).ADMIN_PORT}`]);
  });

  test('scrapes the Temporal SDK metrics of each process that serves them, and nothing else', () => {
    const serving = SERVICE_NAMES.filter((name) => configOf(name).TEMPORAL_METRICS_PORT !== undefined);
    expect(serving.toSorted()).toEqual(['order-api', 'order-worker']);
    expect(targets['temporal-sdk']?.toSorted()).toEqual(
      serving.map((name) => `${name}:${configOf(name).TEMPORAL_METRICS_PORT!}`).toSorted(),
    );
    expect(Object.keys(targets).toSorted()).toEqual(
      [...SERVICE_NAMES, 'fix-adapter', 'temporal-sdk'].toSorted(),
    );
  });
});
