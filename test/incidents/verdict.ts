import { MONEY } from '../repository/paging';
import type { Incident } from './incident';

export interface Page {
  readonly name: string;
  readonly summary: string;
}

/** One call of the pager. Alertmanager puts a group of alerts into it. */
export interface Notification {
  readonly atMs: number;
  readonly isAboutMoney: boolean;
  readonly pages: readonly Page[];
}

export interface Paging {
  readonly causedAtMs: number;
  readonly notifications: readonly Notification[];
  /** The notifications that would follow if the incident lasted. */
  readonly later: readonly Notification[];
  /** The names of the pages that Alertmanager holds back. */
  readonly inhibited: readonly string[];
}

export const MAX_PAGE_DELAY_MS = 180_000;
const MAX_NOTIFICATIONS = 3;

export const findPage = (notifications: readonly Notification[], pattern: RegExp): Notification | undefined =>
  notifications.find(({ pages }) => pages.some(({ name, summary }) => pattern.test(`${name}: ${summary}`)));

export const namesOf = (notifications: readonly Notification[]): string =>
  notifications.map(({ pages }) => [...new Set(pages.map(({ name }) => name))].join('+')).join(', ');

/** Compares the notifications of an incident with what it must page. */
export function judgePaging(
  expected: Incident['pages'],
  { causedAtMs, notifications, later, inhibited }: Paging,
) {
  const all = [...notifications, ...later];
  const counted = all.filter(({ isAboutMoney }) => !isAboutMoney);
  const counts = { counted: counted.length, aboutMoney: all.length - counted.length };
  if (expected === 'nobody')
    return { ...counts, delayMs: Infinity, faults: all.length === 0 ? [] : [`it pages: ${namesOf(all)}`] };
  const delayMs = (findPage(notifications, expected)?.atMs ?? Infinity) - causedAtMs;
  const faults = inhibited.filter((name) => MONEY.includes(name)).map((name) => `${name} is silenced`);
  if (delayMs > MAX_PAGE_DELAY_MS) faults.push(`no page matches ${expected} within three minutes`);
  if (counted.length > MAX_NOTIFICATIONS) faults.push(`too many notifications: ${namesOf(counted)}`);
  return { ...counts, delayMs, faults };
}
