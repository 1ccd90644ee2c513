import { Fragment, type ReactElement } from 'react';
import { Link, useLocation } from 'wouter';
import { useFeatures, useOverview, useQuotes, useRisks } from '../api/books';
import { faultsIn } from '../trading/faults';
import { countText } from '../format/words';

/** The names of pages by their paths. The menu has the first one, and the others are its tabs. */
type Item = Readonly<Record<string, string>>;

const GROUPS: Readonly<Record<string, readonly Item[]>> = {
  '': [
    { '/': 'Now' },
    { '/accounts': 'Clients', '/margin': 'Margin', '/balances': 'Balances' },
    { '/firm': 'Firm' },
  ],
  Trading: [
    { '/orders': 'Orders', '/groups': 'Groups', '/fills': 'Fills' },
    { '/positions': 'Positions' },
    { '/instruments': 'Instruments', '/quotes': 'Quotes' },
  ],
  'Back office': [
    { '/plans': 'Plans', '/commissions': 'Commissions', '/swaps': 'Swap rates' },
    { '/decisions': 'Decisions' },
    { '/reconciliation': 'Reconciliation' },
    { '/days': 'End of day', '/night': 'Night' },
  ],
  Operations: [{ '/controls': 'Controls', '/audit': 'Audit log' }, { '/system': 'System' }],
};

/** How many things need a person, by the path of their page. */
function useCounts(): Readonly<Record<string, number>> {
  const { tasks = [], checks = [] } = useOverview().data ?? {};
  const { risks = [] } = useRisks({ only: 'levels' }).data ?? {};
  const countOf = (...kinds: string[]): number =>
    tasks.reduce((sum, { kind, count }) => sum + (kinds.includes(kind) ? count : 0), 0);
  return {
    '/margin': risks.reduce((sum, { count }) => sum + count, 0),
    '/decisions': countOf('quarantined', 'parked'),
    '/reconciliation': countOf('differences'),
    '/system': faultsIn(checks, useQuotes().data?.symbols ?? []).length,
  };
}

export function Menu(): ReactElement[] {
  return Object.entries(GROUPS).map(([title, items]) => (
    <Fragment key={title}>
      {title === '' ? null : <p>{title}</p>}
      {items.map((item) => (
        <PageLink key={Object.keys(item)[0]} item={item} />
      ))}
    </Fragment>
  ));
}

export function Tabs(): ReactElement | null {
  const [here] = useLocation();
  const { hasMargin } = useFeatures();
  const pages = Object.entries(
    Object.values(GROUPS)
      .flat()
      .find((item) => here in item) ?? {},
  );
  if (pages.length < 2) return null;
  return (
    <div className="tabs">
      {pages
        .filter(([path]) => path !== '/margin' || hasMargin)
        .map(([path, name]) => (
          <PageLink key={path} item={{ [path]: name }} />
        ))}
    </div>
  );
}

/** The link to the current page, or to the list that it belongs to, is marked. */
function PageLink({ item }: { readonly item: Item }): ReactElement {
  const [here] = useLocation();
  const counts = useCounts();
  const [path = '/', name] = Object.entries(item)[0] ?? [];
  const count = Object.keys(item).reduce((sum, each) => sum + (counts[each] ?? 0), 0);
  const isCurrent = `/${here.split('/')[1]}` in item;
  return (
    <Link href={path} className={isCurrent ? 'here' : ''} aria-current={isCurrent ? 'page' : undefined}>
      {name}
      {count === 0 ? null : <i title={countText(count, 'task')}>{count}</i>}
    </Link>
  );
}
