// The hooks of `wouter` itself decode the address, and a second decoding would change an id such as `a%41b`.
import { navigate, usePathname, useSearch } from 'wouter/use-browser-location';

export type Filter = Readonly<Record<string, string>>;

/**
 * The filters of a page are in its address, so they survive a reload and a link to them can be shared. An empty value
 * removes a filter.
 */
export function useFilter(): readonly [filter: Filter, change: (changes: Filter) => void] {
  const path = usePathname();
  const filter = Object.fromEntries(new URLSearchParams(useSearch()));
  const change = (changes: Filter): void => {
    const given = Object.entries({ ...filter, ...changes }).filter(([, value]) => value !== '');
    const search = new URLSearchParams(given).toString();
    // Otherwise "back" would undo one letter after the other.
    navigate(search === '' ? path : `${path}?${search}`, { replace: true });
  };
  return [filter, change];
}

export {
  accountPath,
  dayPath,
  decisionPath,
  entriesPath,
  groupPath,
  orderPath,
  positionPath,
  statementPath,
} from '../../domain/console-paths';
