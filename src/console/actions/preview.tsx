import type { ReactElement } from 'react';
import type { Fact } from '../orders/tickets';

/** The figures of what a dialog is about to trade. */
export function Preview({ facts }: { readonly facts: readonly Fact[] }): ReactElement | null {
  if (facts.length === 0) return null;
  return (
    <dl>
      {facts.map(({ name, value }) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
