import type { ReactElement } from 'react';
import { api, useLive } from '../api';
import { useAwaited } from '../known';
import type { Schemas } from '../schemas';
import { countText, namesText } from '../words';

type Unresolved = Schemas['Unresolved']['accounts'][number];

const NOUNS = {
  breaks: ['open break', ''],
  reports: ['report', ' in quarantine or without an order'],
  adjustments: ['adjustment', ' awaiting approval'],
  orders: ['order', ' needing attention'],
} as const;

/** What is unresolved in all accounts, or in one. What names no account may belong to any. */
export function useUnresolved(only?: string): readonly Unresolved[] {
  const all = useAwaited(useLive(['unresolved'], () => api.GET('/v1/operator/unresolved')))?.accounts ?? [];
  return all.filter(({ accountId }) => only === undefined || [null, only].includes(accountId));
}

/** The beginning of the question before a day is closed. Empty if nothing is unresolved. */
export function unresolvedWarning(accounts: readonly Unresolved[]): string {
  if (accounts.length === 0) return '';
  return `Something is unresolved for ${namesText(accounts.map(nameOf))}; what it changes will be in a later report. `;
}

export function UnresolvedList({ accounts }: { readonly accounts: readonly Unresolved[] }): ReactElement {
  if (accounts.length === 0) return <p className="quiet">Nothing is unresolved.</p>;
  return (
    <dl className="unresolved" aria-label="Unresolved">
      {accounts.map((account) => (
        <div key={nameOf(account)}>
          <dt>{nameOf(account)}</dt>
          <dd>{countsText(account)}</dd>
        </div>
      ))}
    </dl>
  );
}

function nameOf({ accountId }: Unresolved): string {
  return accountId ?? 'an unknown account';
}

function countsText(account: Unresolved): string {
  return (Object.keys(NOUNS) as (keyof typeof NOUNS)[])
    .filter((kind) => account[kind] > 0)
    .map((kind) => countText(account[kind], NOUNS[kind][0]) + NOUNS[kind][1])
    .join(', ');
}
