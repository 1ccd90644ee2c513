import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { parse } from 'yaml';
import { packageRoot } from '../../src/platform/package-root';
import { ALERTMANAGER, describeWith } from '../support/outside';
import { ADVISED_SILENCES, labelsOf, MONEY, ROUTED_AS_TICKETS, type Labels } from '../repository/paging';
import { freeTestPort } from '../support/ports';
import { waitFor } from '../support/wait-for';
import { startProgram, type Program } from '../torture/program';

/** The real Alertmanager with the shipped file. Each case is an installation of its own, so they can't inhibit each other. */

const SHIPPED = readFileSync(join(packageRoot(), 'deploy/alertmanager/alertmanager.yml'), 'utf8');
/** Its events go to the test's own pager. */
const PAGER_DUTY = `{ url: 'http://127.0.0.1:5001/pagerduty', routing_key: drill, description: '{{ .CommonLabels.installation }}' }`;
const HOUR_MS = 3_600_000;

const valuesOf = (label: string, matchers: readonly string[]): string[] =>
  matchers.flatMap((matcher) => new RegExp(`^${label}=~?"(.*)"$`).exec(matcher)?.[1]?.split('|') ?? []);

/** Each alert that inhibits others, with each job that its rule names. */
const SOURCES = (parse(SHIPPED) as { inhibit_rules: { source_matchers: string[] }[] }).inhibit_rules.flatMap(
  ({ source_matchers: matchers }) => {
    const jobs = valuesOf('job', matchers).map((job) => ` job=${job.replaceAll('.*', '')}`);
    return valuesOf('alertname', matchers).flatMap((name) =>
      jobs.length === 0 ? [name] : jobs.map((job) => name + job),
    );
  },
);

describeWith('alertmanager')('Alertmanager', () => {
  const received: { receiver: string; labels: Labels }[] = [];
  const incidents: { key: string; summary: string }[] = [];
  const pager = createServer((request, response) => {
    void json(request).then((body) => {
      if (request.url === '/pagerduty') {
        const { dedup_key: key, payload } = body as { dedup_key: string; payload: { summary: string } };
        incidents.push({ key, summary: payload.summary });
        response.end();
        return;
      }
      const { receiver, alerts } = body as { receiver: string; alerts: { labels: Labels }[] };
      received.push(...alerts.map(({ labels }) => ({ receiver, labels })));
      response.end();
    });
  });
  let folder: string;
  let url: string;
  let alertmanager: Program | undefined;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'tekil-alertmanager-'));
    await once(pager.listen(0, '127.0.0.1'), 'listening');
    const file = join(folder, 'alertmanager.yml');
    const withPagerDuty = SHIPPED.replaceAll(
      /^ {2}- name: (page|money)$/gm,
      (line) => `${line}\n    pagerduty_configs: [${PAGER_DUTY}]`,
    );
    const routes = withPagerDuty.replaceAll(
      '127.0.0.1:5001',
      `127.0.0.1:${(pager.address() as AddressInfo).port}`,
    );
    // Otherwise each case would wait for a minute for the second alert of a group.
    writeFileSync(file, routes.replace('group_interval: 1m', 'group_interval: 1s'));
    const address = `127.0.0.1:${await freeTestPort()}`;
    url = `http://${address}`;
    alertmanager = await startProgram({
      command: ALERTMANAGER,
      args: [
        `--config.file=${file}`,
        `--storage.path=${folder}`,
        `--web.listen-address=${address}`,
        '--cluster.listen-address=',
      ],
      isReady: async () => (await fetch(`${url}/-/ready`)).ok,
    });
  });
  afterAll(async () => {
    await alertmanager?.stop();
    pager.close();
    rmSync(folder, { recursive: true });
  });

  async function post(path: string, body: unknown): Promise<void> {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${url}/api/v2/${path}`, {
      method: 'POST',
      headers,
      body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(await response.text());
  }

  function setup() {
    const installation = expect.getState().currentTestName!;
    // An alert that began before its group's `group_wait` is sent at once.
    const times = { startsAt: new Date(Date.now() - HOUR_MS), endsAt: new Date(Date.now() + HOUR_MS) };
    const labelled = (alert: string): Labels => ({ ...labelsOf(alert), installation });
    const own = async () => {
      const response = await fetch(`${url}/api/v2/alerts`);
      const all = (await response.json()) as { labels: Labels; status: { state: string } }[];
      return all.filter(({ labels }) => labels['installation'] === installation);
    };
    const is = (alert: string, labels: Labels): boolean =>
      Object.entries(labelled(alert)).every(([name, value]) => labels[name] === value);
    const receiversOf = (alert: string): string[] => [
      ...new Set(received.filter(({ labels }) => is(alert, labels)).map(({ receiver }) => receiver)),
    ];
    const fire = (alerts: readonly string[]) =>
      post(
        'alerts',
        alerts.map((alert) => ({ labels: labelled(alert), ...times })),
      );
    const findHeldBack = async (alerts: readonly string[]): Promise<string[]> => {
      const held = (await own()).filter(({ status }) => status.state === 'suppressed');
      return alerts.filter((alert) => held.some(({ labels }) => is(alert, labels)));
    };
    return {
      fire,
      findHeldBack,
      /** The keys of the events that PagerDuty has got. */
      keys: () => incidents.filter(({ summary }) => summary === installation).map(({ key }) => key),
      mute: (alert: string) => {
        const matchers = Object.entries(labelled(alert)).map(([name, value]) => ({
          name,
          value,
          isRegex: false,
        }));
        return post('silences', { matchers, ...times, createdBy: 'drill', comment: 'a drill' });
      },
      /** Fires alerts, and expects each at this receiver alone. */
      expectAt: async (receiver: string, alerts: readonly string[]) => {
        await fire(alerts);
        expect(await findHeldBack(alerts)).toEqual([]);
        await waitFor('the notifications', () => alerts.every((alert) => receiversOf(alert).length > 0));
        expect(alerts.map((alert) => [alert, receiversOf(alert)])).toEqual(
          alerts.map((alert) => [alert, [receiver]]),
        );
      },
    };
  }

  describe.each(['firing', 'muted'])('while the source is %s', (state) => {
    test.each([...new Set([...SOURCES, ...ADVISED_SILENCES])])(
      '%s hides no page about live orders or money',
      async (source) => {
        const { fire, mute, expectAt } = setup();
        if (state === 'muted') await mute(source);
        await fire([source]);
        await expectAt(
          'money',
          MONEY.filter((alert) => alert !== source),
        );
      },
    );
  });

  test.each(ADVISED_SILENCES)('orders that fail or expire page while %s is muted', async (source) => {
    const { fire, mute, expectAt } = setup();
    await mute(source);
    await fire([source]);
    await expectAt('page', ['OrdersFail', 'OrdersExpireUnsent']);
  });

  test('eight pages arrive as tickets, and what they would explain still pages', async () => {
    const { expectAt } = setup();
    await expectAt('ticket', ROUTED_AS_TICKETS);
    await expectAt('page', ['OrdersFail']);
    await expectAt('money', MONEY);
  });

  test.each([
    ['VenueDown venue=b', 'DatabaseUnusable', 2],
    ['VenueDown venue=b', 'VenueDown venue=main', 2],
    ['FixLineDown source=A', 'FixLineDown source=B', 2],
    ['FixNumbersLost source=A', 'FixNumbersLost source=B', 2],
    ['QuoteFeedSilent feed=a', 'QuoteFeedSilent feed=b', 2],
    ['ProcessMissing job=console', 'ProcessMissing job=order-api', 2],
    ['ClockWrong process=order-api', 'ClockWrong process=fill-bridge', 1],
    ['GateUnreachable job=order-api', 'GateUnreachable job=order-worker', 1],
  ])('%s and then %s reach PagerDuty with %i keys', async (first, second, count) => {
    const { fire, keys } = setup();
    await fire([first]);
    await waitFor('the first event', () => keys().length === 1);
    await fire([second]);
    await waitFor('the second event', () => keys().length > 1);
    expect(new Set(keys()).size).toBe(count);
  });

  test('a cause still inhibits its other consequences', async () => {
    const { fire, findHeldBack, expectAt } = setup();
    const consequences = ['OrdersFail', 'FillsWait', 'TaskStalled sample=repairs'];
    await expectAt('page', ['DatabaseUnusable']);
    await fire(consequences);
    expect(await findHeldBack(consequences)).toEqual(consequences);
  });
});
