import type { OrderKey } from './order';

/** The console's pages that have ids in their paths. An id is percent-encoded once, as one segment. */
export const ID_PAGES = {
  order: '/orders/:accountId/:clientOrderId',
  group: '/groups/:accountId/:groupId',
  decision: '/decisions/:executionRef',
  position: '/positions/:accountId/:symbol',
  account: '/accounts/:accountId',
  statement: '/accounts/:accountId/statement',
  day: '/days/:accountId/:day',
  entries: '/balances/:accountId/:currency',
} as const;

export type IdPage = (typeof ID_PAGES)[keyof typeof ID_PAGES];

type NamesIn<P extends string> = P extends `${string}:${infer Name}/${infer Rest}`
  ? Name | NamesIn<Rest>
  : P extends `${string}:${infer Name}`
    ? Name
    : never;

export type IdsOf<P extends IdPage> = Readonly<Record<NamesIn<P>, string>>;

export function pagePath<P extends IdPage>(page: P, ids: IdsOf<P>): string {
  return page.replaceAll(/:(\w+)/g, (_, name: NamesIn<P>) => encodeURIComponent(ids[name]));
}

/**
 * The inverse of `pagePath`. Returns undefined for the path of another page, and for a malformed one.
 * @param path as in `location.pathname`, not decoded
 */
export function idsInPath<P extends IdPage>(page: P, path: string): IdsOf<P> | undefined {
  const segments = new RegExp(`^${page.replaceAll(/:(\w+)/g, '(?<$1>[^/]+)')}/?$`, 'i').exec(path)?.groups;
  if (segments === undefined) return undefined;
  try {
    const ids = Object.entries(segments).map(([name, segment]) => [name, decodeURIComponent(segment)]);
    return Object.fromEntries(ids) as IdsOf<P>;
  } catch {
    return undefined;
  }
}

export function orderPath(order: OrderKey): string {
  return pagePath(ID_PAGES.order, order);
}

export function groupPath(group: IdsOf<typeof ID_PAGES.group>): string {
  return pagePath(ID_PAGES.group, group);
}

export function positionPath(position: IdsOf<typeof ID_PAGES.position>): string {
  return pagePath(ID_PAGES.position, position);
}

export function accountPath(account: IdsOf<typeof ID_PAGES.account>): string {
  return pagePath(ID_PAGES.account, account);
}

export function statementPath(account: IdsOf<typeof ID_PAGES.statement>): string {
  return pagePath(ID_PAGES.statement, account);
}

export function dayPath(day: IdsOf<typeof ID_PAGES.day>): string {
  return pagePath(ID_PAGES.day, day);
}

export function entriesPath(balance: IdsOf<typeof ID_PAGES.entries>): string {
  return pagePath(ID_PAGES.entries, balance);
}

export function decisionPath(executionRef: string): string {
  return pagePath(ID_PAGES.decision, { executionRef });
}
