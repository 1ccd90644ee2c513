import { THE_SCHEDULE, waitText } from '../../domain/closing-days';
import { accountPath, decisionPath, orderPath, positionPath } from '../frame/address';
import { api, dataOf } from '../api/api';
import type { Task } from './faults';
import { amountText, quantityText } from '../format/figures';
import { depositText } from '../positions/margin';
import type { Schemas } from '../api/schemas';
import {
  attentionText,
  countText,
  differenceText,
  namesText,
  plainWords,
  setAsideText,
} from '../format/words';

type Overview = Schemas['Overview'];

/** Shows the newest tasks of each kind, and how many others there are. */
const OF_EACH_KIND = 3;
const PAGE = { limit: OF_EACH_KIND };

interface Kind {
  readonly kinds: readonly Overview['tasks'][number]['kind'][];
  readonly noun: string;
  readonly path: string;
  readonly read: () => Promise<readonly Task[]>;
}

/** Orders without an acknowledgement need attention, so they are counted once. */
const KINDS: readonly Kind[] = [
  { kinds: ['attention'], noun: 'order', path: '/orders?attention=true', read: orderTasks },
  { kinds: ['quarantined', 'parked'], noun: 'report', path: '/decisions', read: executionTasks },
  { kinds: ['differences'], noun: 'break', path: '/reconciliation', read: differenceTasks },
];

/** Reads the tasks behind the counts of the overview. */
export async function readTasks(counts: Overview['tasks']): Promise<readonly Task[]> {
  const lists = await Promise.all(
    KINDS.map(async ({ kinds, noun, path, read }) => {
      const known = counts.filter(({ kind }) => kinds.includes(kind));
      const count = known.reduce((sum, each) => sum + each.count, 0);
      const tasks = count === 0 ? [] : await read();
      const others = count - tasks.length;
      if (others <= 0) return tasks;
      const since = known.flatMap(({ oldestAt }) => oldestAt ?? []).toSorted()[0];
      const rest = { path, title: countText(others, `more ${noun}`), about: 'the oldest of them' };
      return [...tasks, { ...rest, ...(since === undefined ? {} : { since }) }];
    }),
  );
  return withoutRepeats([...lists.flat(), ...(await adjustmentTasks())]);
}

type Risk = Schemas['Risk'];

export const RISKS: Readonly<Record<Risk['kind'], Omit<Task, 'about'>>> = {
  CLOSING: { title: 'Close-out is due', path: '/margin', isUrgent: true },
  UNCOVERED: { title: 'Equity is below the maintenance margin', path: '/margin', isUrgent: true },
  UNKNOWN: { title: 'The margin level is unknown', path: '/margin', isUrgent: true },
  MARGIN_CALL: { title: 'Margin call', path: '/margin' },
  DEBT: { title: 'Debt', path: '/firm', isUrgent: true },
  UNVALUED: { title: 'Not valued, so a debt would go unnoticed', path: '/firm' },
  NO_TERMS: { title: 'Accounts without terms, which can only reduce', path: '/plans' },
  NO_STOP: { title: 'Position without its stop', path: '/orders?attention=true', isUrgent: true },
  CLOSED_OUT: { title: 'Closed out', path: '/audit?action=close+out' },
};

/** The kinds whose accounts are in a margin call. */
export const CALLS: readonly Risk['kind'][] = ['MARGIN_CALL', 'CLOSING', 'UNCOVERED'];

export function riskTasks({ kind, count, first }: Risk): readonly Task[] {
  const tasks = first.map(({ accountId, clientOrderId, since, ...facts }) => ({
    ...RISKS[kind],
    path: clientOrderId === null ? accountPath({ accountId }) : orderPath({ accountId, clientOrderId }),
    about: [
      facts.displayName,
      accountId,
      clientOrderId === null && equityText(facts, kind),
      CALLS.includes(kind) && depositText(facts),
      facts.detail?.replace(/(?<=^(buy|sell) )\S+/, quantityText),
    ]
      .filter(Boolean)
      .join(' · '),
    ...(since === null ? {} : { since }),
  }));
  const others = {
    ...RISKS[kind],
    about:
      tasks.length === 0
        ? countText(count, 'account')
        : `and ${quantityText(String(count - tasks.length))} more`,
  };
  return count > tasks.length ? [...tasks, others] : tasks;
}

export function closedAccountTasks(holders: Schemas['ClosedHolders'] | undefined): readonly Task[] {
  if (holders === undefined) return [];
  const title = 'A closed account holds something';
  const tasks = holders.first.map(({ accountId, holds }) => ({
    title,
    path: accountPath({ accountId }),
    about: [accountId, ...holds].join(' · '),
  }));
  const others = holders.count - tasks.length;
  return others > 0 ? [...tasks, { title, path: '/accounts', about: `and ${others} more` }] : tasks;
}

export function nightTasks({
  waitingSince,
  obstacle,
  missingPrices,
}: Schemas['NightState']): readonly Task[] {
  if (waitingSince === null) return [];
  const task = { title: 'The night waits', path: '/night', since: waitingSince };
  const days = [...new Set(missingPrices.map(({ day }) => day))];
  if (obstacle !== null || days.length === 0)
    return [{ ...task, about: obstacle ?? 'It is not booked yet. Its schedule runs every five minutes.' }];
  return days.map((day) => ({
    ...task,
    path: `/night?day=${day}`,
    about: `${day} lacks the closing price of ${namesText(missingPrices.filter((each) => each.day === day).map(({ symbol }) => symbol))}`,
  }));
}

/** A day that only needs its turn is no task until this much later. */
const USUAL_TURN_MS = 3_600_000;

export function dayTasks({ autoClose }: Schemas['NightState'], nowMs: number): readonly Task[] {
  return (autoClose?.waits ?? [])
    .filter(({ reason, since }) => reason !== THE_SCHEDULE || nowMs - Date.parse(since) > USUAL_TURN_MS)
    .slice(0, OF_EACH_KIND)
    .map((wait) => ({
      title: wait.source === undefined ? 'A day stays open' : "A venue's statement has not come",
      about: waitText(wait),
      path: `/days?day=${wait.day}`,
      since: wait.since,
    }));
}

/** Shows the margin that the equity has fallen below. */
function equityText(
  {
    equity,
    initialMargin,
    maintenanceMargin,
    currency,
  }: Omit<Risk['first'][number], 'accountId' | 'clientOrderId' | 'since'>,
  kind: Risk['kind'],
): string {
  if (equity === null || currency === null) return '';
  const [name, margin] =
    kind === 'MARGIN_CALL' ? ['initial', initialMargin] : ['maintenance', maintenanceMargin];
  const floor = margin === null || margin === '0' ? '' : `, ${name} margin ${amountText(margin, currency)}`;
  return `equity ${amountText(equity, currency)}${floor}`;
}

/** The order of an execution that was set aside also needs attention, because of that execution. */
function withoutRepeats(tasks: readonly Task[]): readonly Task[] {
  const told = new Set(tasks.flatMap(({ executionId }) => executionId ?? []));
  return tasks.filter(
    ({ title }) => !told.has(/^Execution (.+) arrived again with different content$/.exec(title)?.[1] ?? ''),
  );
}

async function adjustmentTasks(): Promise<readonly Task[]> {
  const query = { ...PAGE, open: 'true' } as const;
  const { adjustments } = await dataOf(api.GET('/v1/operator/adjustments', { params: { query } }));
  return adjustments.map(({ accountId, symbol, kind, reason, proposedAt }) => ({
    path: positionPath({ accountId, symbol }),
    title: `${plainWords(kind)} awaits four-eyes approval`,
    about: `${accountId} · ${symbol} · ${reason}`,
    since: proposedAt,
  }));
}

async function orderTasks(): Promise<readonly Task[]> {
  const query = { ...PAGE, attention: 'true' } as const;
  const { orders } = await dataOf(api.GET('/v1/operator/orders', { params: { query } }));
  return orders.map((order) => ({
    path: orderPath(order),
    title: attentionText(order.attention ?? ''),
    about: `${order.accountId} · ${order.clientOrderId} · ${order.symbol}`,
    since: order.updatedAt,
  }));
}

async function executionTasks(): Promise<readonly Task[]> {
  const { executions } = await dataOf(api.GET('/v1/operator/executions', { params: { query: PAGE } }));
  return executions.map(({ id, reason, type, accountId, source, executionId, setAsideAt }) => ({
    path: decisionPath(id),
    title:
      type === 'SET_ASIDE'
        ? 'Report quarantined by the venue adapter'
        : `${plainWords(type ?? 'message')} quarantined: ${setAsideText(reason).toLowerCase()}`,
    about: [accountId, source, executionId].filter((part) => part !== null).join(' · '),
    since: setAsideAt,
    executionId,
  }));
}

async function differenceTasks(): Promise<readonly Task[]> {
  const { differences } = await dataOf(api.GET('/v1/operator/differences', { params: { query: PAGE } }));
  return differences.map(({ kind, source, symbol, theirs, ours, foundAt }) => {
    const { side = '', quantity = '' } = theirs ?? ours ?? {};
    return {
      path: '/reconciliation',
      title: differenceText(kind),
      about: `statement of ${source} · ${side} ${quantityText(quantity)} ${symbol}`,
      since: foundAt,
    };
  });
}
