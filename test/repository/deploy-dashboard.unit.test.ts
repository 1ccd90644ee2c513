import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';
import { alertRules, grafanaDashboard, readYaml, type Panel } from './deployed-rules';
import { namesUsedBy } from './promql';

const { panels, uid, title } = grafanaDashboard();
const drawn = panels.filter(({ type }) => type !== 'row');
const shown = drawn.flatMap(({ targets = [] }) => targets.flatMap(({ expr }) => namesUsedBy(expr).selectors));

function provisioned(file: string): unknown {
  return parse(readFileSync(join(packageRoot(), 'deploy', 'grafana', 'provisioning', file), 'utf8'));
}

const sources = (
  provisioned('datasources/prometheus.yml') as {
    datasources: readonly { uid: string; type: string; jsonData: { timeInterval: string } }[];
  }
).datasources;

function overlap(a: Panel['gridPos'], b: Panel['gridPos']): boolean {
  return a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h;
}

describe('the Grafana dashboard', () => {
  test('has unique panel ids and titles', () => {
    expect([uid, title]).toEqual(['tekil', 'Tekil']);
    expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length);
    expect(new Set(panels.map((panel) => panel.title)).size).toBe(panels.length);
  });

  test('has no overlapping panels, and none beyond the edge', () => {
    for (const [index, { gridPos, title: one }] of panels.entries()) {
      expect([one, gridPos.x + gridPos.w <= 24]).toEqual([one, true]);
      const overlapping = panels.slice(index + 1).filter((other) => overlap(gridPos, other.gridPos));
      expect([one, overlapping.map((other) => other.title)]).toEqual([one, []]);
    }
  });

  test('begins with whether clients can trade, by alerts that exist', () => {
    expect(panels[0]).toMatchObject({ type: 'row', title: 'Can clients trade?', gridPos: { y: 0 } });
    const named = /alertname=~"(.*?)"/.exec(panels[1]!.targets![0]!.expr)![1]!.split('|');
    expect(alertRules().map(({ alert }) => alert)).toEqual(expect.arrayContaining(named));
  });

  test.each(alertRules().filter(({ labels }) => labels['severity'] === 'page'))(
    'shows each metric of the page $alert',
    ({ expr }) => {
      const used = namesUsedBy(expr).selectors.map(({ metric }) => metric);
      expect(used.filter((name) => !shown.some(({ metric }) => metric === name))).toEqual([]);
    },
  );

  test('shows only the chosen installation', () => {
    expect(shown.filter(({ labels }) => !labels.includes('installation'))).toEqual([]);
  });

  test('uses the provisioned data source', () => {
    const provided = sources.map((source) => ({ type: source.type, uid: source.uid }));
    for (const { datasource } of drawn) expect(provided).toContainEqual(datasource);
  });

  test.each(drawn)('uses only labels of the query in the legend: $title', ({ targets = [] }) => {
    expect(targets.length).toBeGreaterThan(0);
    for (const { expr, legendFormat = '' } of targets) {
      const used = [...legendFormat.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label!);
      const { groupings } = namesUsedBy(expr);
      expect([expr, used.filter((label) => !groupings.includes(label))]).toEqual([expr, []]);
    }
  });
});

describe('the Grafana data source', () => {
  test('has the scrape interval of Prometheus, which determines the window of rates', () => {
    const { global } = readYaml('prometheus.yml') as { global: { scrape_interval: string } };
    expect(sources.map(({ jsonData }) => jsonData.timeInterval)).toEqual([global.scrape_interval]);
  });

  test('is the default', () => {
    expect(sources).toMatchObject([{ isDefault: true }]);
  });
});
