import { priceTimeOf } from '../quotes/market';
import type { Schemas } from '../api/schemas';
import { capitalised, namesText, refusalText } from '../format/words';

type Check = Schemas['Overview']['checks'][number];
type Quote = Schemas['GateVerdict'];

/** Something that needs a person: what, who, and since when. */
export interface Task {
  readonly path: string;
  readonly title: string;
  readonly about: string;
  /** RFC 3339; undefined if nobody knows. */
  readonly since?: string;
  /** True if the firm may be losing money. */
  readonly isUrgent?: boolean;
  /** The execution that was set aside. */
  readonly executionId?: string | null;
}

function closedIn(quotes: readonly Quote[]): readonly Quote[] {
  return quotes.filter(({ verdict }) => verdict === 'closed');
}

/** The server that a check asks. `stores` asks both. */
const SERVERS: Readonly<Record<string, string>> = {
  workers: 'Temporal',
  schedules: 'Temporal',
  positions: 'Temporal',
  'fill-bridge': 'Kafka',
  stores: 'Kafka or Temporal',
};

/** The finding of a check. A server that is frozen gives no error that would name it. */
export function findingOf({ name, detail }: Check): string {
  const server = SERVERS[name];
  return server !== undefined && detail.startsWith('no answer within') ? `${server} does not answer` : detail;
}

/** The checks that need a person, without those about which a task says more. */
export function faultsIn(checks: readonly Check[], quotes: readonly Quote[]): readonly Check[] {
  const isTold = ({ name, detail }: Check): boolean =>
    (name === 'quote gate' && closedIn(quotes).length > 0) ||
    name === 'venues' ||
    // The first verification comes by itself.
    detail.startsWith('not verified yet');
  return checks.filter((check) => !check.isGood && !isTold(check));
}

/** The probe's findings, each as `cause: text`. They are listed first, because other tasks may only be their consequences. */
export function causeTasks(checks: readonly Check[]): readonly Task[] {
  const probe = checks.find(({ name, isGood }) => name === 'probe' && !isGood);
  return (probe?.detail.split(/; (?=\w+: )/) ?? []).map((finding) => {
    const [cause, ...text] = finding.split(': ');
    const [title = '', ...evidence] = cause === 'clock' ? ['a clock is wrong', ...text] : text;
    const about = evidence.join(': ') || 'Orders, fills and halts may not be stored';
    return { path: '/system', title: capitalised(title), about, isUrgent: true };
  });
}

/** Closed quotes and faults of the system need a person as well. */
export function faultTasks(checks: readonly Check[], quotes: readonly Quote[]): readonly Task[] {
  const closed = closedIn(quotes);
  const codes = [...new Set(closed.map(({ code }) => code))];
  return [
    ...codes.map((code) => closedTask(closed.filter((quote) => quote.code === code))),
    ...checkTasks(faultsIn(checks, quotes).filter(({ name }) => name !== 'probe')),
  ];
}

/** A server that doesn't answer is one task, however many checks need it. */
function checkTasks(faults: readonly Check[]): readonly Task[] {
  const unanswered = faults.filter((check) => findingOf(check) !== check.detail);
  const named = unanswered.filter(({ name }) => name !== 'stores' || unanswered.length === 1);
  const namesOf = (finding: string): string[] =>
    named.filter((check) => findingOf(check) === finding).map(({ name }) => name);
  return [
    ...[...new Set(named.map(findingOf))].map((title) => ({
      title,
      about: `${capitalised(namesText(namesOf(title)))} can't be checked`,
    })),
    ...faults
      .filter((check) => !unanswered.includes(check))
      .map(({ name, detail }) => ({ title: capitalised(name), about: detail })),
  ].map((task) => ({ ...task, path: '/system' }));
}

/** A feed that stops closes the quotes of all its symbols. */
function closedTask(quotes: readonly Quote[]): Task {
  const [oldest] = quotes.flatMap((quote) => priceTimeOf(quote) ?? []).toSorted((a, b) => a - b);
  return {
    path: '/quotes',
    title: `No orders are accepted in ${namesText(quotes.map(({ symbol }) => symbol))}`,
    about: capitalised(refusalText(quotes[0]?.code ?? '')),
    ...(oldest === undefined ? {} : { since: new Date(oldest).toISOString() }),
  };
}
