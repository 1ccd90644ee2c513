import { alertRules, readYaml } from './deployed-rules';
import { ADVISED_SILENCES, ALL_RULES, labelsOf, MONEY, ROUTED_AS_TICKETS } from './paging';

type Matchers = readonly string[];

const { route, inhibit_rules: inhibitions } = readYaml('../alertmanager/alertmanager.yml') as {
  route: { receiver: string; routes: { matchers: Matchers; receiver?: string }[] };
  inhibit_rules: { source_matchers: Matchers; target_matchers: Matchers; equal: string[] }[];
};

/** As in Alertmanager, a pattern must match the whole value, and a missing label is empty. */
function matches(matchers: Matchers, alert: string): boolean {
  return matchers.every((matcher) => {
    const [, label = '', operator, pattern = ''] = /^(\w+)(=|=~|!~)"(.*)"$/.exec(matcher)!;
    const value = labelsOf(alert)[label] ?? '';
    return operator === '='
      ? value === pattern
      : new RegExp(`^(${pattern})$`).test(value) === (operator === '=~');
  });
}

function namesIn(matchers: Matchers): string[] {
  return matchers.flatMap((matcher) => /^alertname=~?"(.*)"$/.exec(matcher)?.[1]?.split('|') ?? []);
}

function receiverOf(alert: string): string {
  return route.routes.find(({ matchers }) => matches(matchers, alert))?.receiver ?? route.receiver;
}

function inhibits(source: string, target: string): boolean {
  return inhibitions.some(
    (rule) =>
      matches(rule.source_matchers, source) &&
      matches(rule.target_matchers, target) &&
      rule.equal.every((label) => labelsOf(source)[label] === labelsOf(target)[label]),
  );
}

const STALLED_WORK = [
  'TaskStalled sample=repairs',
  'MeasurementOld sample=dedup',
  'ActivitiesRetried',
  'OrdersFail',
  'FillsWait',
  'FillBridgeStuck',
];

describe('alertmanager.yml', () => {
  const targets = inhibitions.flatMap((rule) => namesIn(rule.target_matchers));

  test('names only alerts that exist', () => {
    const named = [
      ...targets,
      ...inhibitions.flatMap((rule) => namesIn(rule.source_matchers)),
      ...route.routes.flatMap(({ matchers }) => namesIn(matchers)),
    ];
    expect(named.filter((name) => !ALL_RULES.some(({ alert }) => alert === name))).toEqual([]);
  });

  test('inhibits only by name, and within one installation', () => {
    for (const rule of inhibitions) {
      expect(namesIn(rule.target_matchers)).not.toEqual([]);
      expect(rule.equal).toContain('installation');
    }
  });

  test.each([...MONEY, 'Watchdog'])('never inhibits %s', (alert) => {
    expect(inhibitions.filter((rule) => matches(rule.target_matchers, alert))).toEqual([]);
  });

  test('sends each alert to its receiver', () => {
    expect(receiverOf('Watchdog')).toBe('watchdog');
    for (const alert of [...alertRules().map((rule) => rule.alert), ...MONEY]) {
      const usual = ROUTED_AS_TICKETS.includes(alert) ? 'ticket' : labelsOf(alert)['severity'];
      expect([alert, receiverOf(alert)]).toEqual([alert, MONEY.includes(alert) ? 'money' : usual]);
    }
  });

  test('lets neither a ticket nor an alert that the manual silences inhibit a page', () => {
    const isTicket = (alert: string): boolean => receiverOf(alert) === 'ticket';
    const tickets = ALL_RULES.map(({ alert }) => alert).filter(isTicket);
    const pagesOf = (rules: typeof inhibitions): string[] =>
      rules.flatMap((rule) => namesIn(rule.target_matchers)).filter((name) => !isTicket(name));
    const ofTickets = inhibitions.filter((rule) =>
      namesIn(rule.source_matchers).some((name) => tickets.includes(name)),
    );
    const ofSilenced = inhibitions.filter((rule) =>
      ADVISED_SILENCES.some((alert) => matches(rule.source_matchers, alert)),
    );
    expect([pagesOf(ofTickets), pagesOf(ofSilenced)]).toEqual([[], []]);
  });

  // An inhibited alert still inhibits others, so nobody would hear of a cycle.
  test.each([...new Set(targets)])('has no cycle through %s', (start) => {
    const targetsOf = (name: string) =>
      inhibitions
        .filter((rule) => namesIn(rule.source_matchers).includes(name))
        .flatMap((rule) => namesIn(rule.target_matchers));
    const reached = new Set(targetsOf(start));
    for (const name of reached) for (const target of targetsOf(name)) reached.add(target);
    expect(reached).not.toContain(start);
  });

  test.each([
    ['DatabaseUnusable', [...STALLED_WORK, 'ProcessCannotWork check=database', 'VenueDown']],
    ['DatabaseLocked', [...STALLED_WORK, 'TransactionLong']],
    ['KafkaUnreachable', [...STALLED_WORK, 'ProcessCannotWork check=kafka', 'FillBridgeLagUnknown']],
    ['TemporalUnreachable', [...STALLED_WORK, 'ProcessCannotWork check=temporal']],
    ['TemporalLimitsRequests', [...STALLED_WORK, 'TemporalUnreachable']],
    ['AnotherInstallation', STALLED_WORK],
    ['ClockWrong', ['OrdersExpireUnsent']],
    [
      'ProcessMissing job=order-worker',
      [...STALLED_WORK, 'ProcessDown job=order-worker', 'ProcessDown job=temporal-sdk'],
    ],
    [
      'ProcessMissing job=quote-health',
      ['GateUnreachable', 'OrdersFail', 'MeasurementOld sample=margin_prices'],
    ],
    ['VenueDown venue=b', ['OrdersUnchecked venue=b']],
    ['FillsWait', ['FillBridgeStuck', 'OrdersFail']],
    ['QuoteFeedSilent', ['GateClosed']],
  ])('%s inhibits its consequences', (cause, consequences) => {
    expect(consequences.filter((alert) => !inhibits(cause, alert))).toEqual([]);
  });

  test.each([
    ['ProcessMissing job=console', 'OrdersFail'],
    ['ProcessMissing job=console', 'ProcessDown job=order-api'],
    ['ProcessMissing job=quote-health', 'TaskStalled sample=repairs'],
    ['VenueDown venue=b', 'OrdersUnchecked venue=main'],
    ['FixLineDown', 'OrdersUnchecked venue=main'],
    ['DatabaseUnusable', 'KafkaUnreachable'],
    ['KafkaUnreachable', 'ProcessCannotWork check=database'],
    ['DatabaseUnusable installation=staging', 'OrdersFail installation=production'],
  ])('%s does not inhibit %s', (source, target) => {
    expect(inhibits(source, target)).toBe(false);
  });
});
