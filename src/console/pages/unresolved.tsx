import type { ReactElement } from 'react';
import { unresolvedAccount, unresolvedOf, unresolvedText } from '../../domain/unresolved';
import { api, useLive } from '../api/api';
import { useAwaited } from '../frame/known';
import type { Schemas } from '../api/schemas';
import { namesText } from '../format/words';

type Unresolved = Schemas['Unresolved']['accounts'][number];

/** What is unresolved in all accounts, or in one. */
export function useUnresolved(only?: string): readonly Unresolved[] {
  const all = useAwaited(useLive(['unresolved'], () => api.GET('/v1/operator/unresolved')))?.accounts ?? [];
  return unresolvedOf(all, only);
}

/** The beginning of the question before a day is closed. Empty if nothing is unresolved. */
export function unresolvedWarning(accounts: readonly Unresolved[]): string {
  if (accounts.length === 0) return '';
  return `Something is unresolved for ${namesText(accounts.map(unresolvedAccount))}; what it changes will be in a later report. `;
}

export function UnresolvedList({ accounts }: { readonly accounts: readonly Unresolved[] }): ReactElement {
  if (accounts.length === 0) return <p className="quiet">Nothing is unresolved.</p>;
  return (
    <dl className="unresolved" aria-label="Unresolved">
      {accounts.map((account) => (
        <div key={unresolvedAccount(account)}>
          <dt>{unresolvedAccount(account)}</dt>
          <dd>{unresolvedText(account)}</dd>
        </div>
      ))}
    </dl>
  );
}
