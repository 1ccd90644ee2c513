import { useLocation, useSearch } from 'wouter';

export type Filter = Readonly<Record<string, string>>;

/**
 * The filters of a page are in its address, so they survive a reload and a link to them can be shared. An empty value
 * removes a filter.
 */
export function useFilter(): readonly [filter: Filter, change: (changes: Filter) => void] {
  const [path, navigate] = useLocation();
  const filter = Object.fromEntries(new URLSearchParams(useSearch()));
  const change = (changes: Filter): void => {
    const given = Object.entries({ ...filter, ...changes }).filter(([, value]) => value !== '');
    const search = new URLSearchParams(given).toString();
    // Otherwise "back" would undo one letter after the other.
    navigate(search === '' ? path : `${path}?${search}`, { replace: true });
  };
  return [filter, change];
}

export { orderPath } from '../../domain/order';

export function groupPath({
  accountId,
  groupId,
}: {
  readonly accountId: string;
  readonly groupId: string;
}): string {
  return `/groups/${accountId}/${encodeURIComponent(groupId)}`;
}

export function positionPath({
  accountId,
  symbol,
}: {
  readonly accountId: string;
  readonly symbol: string;
}): string {
  return `/positions/${accountId}/${encodeURIComponent(symbol)}`;
}
