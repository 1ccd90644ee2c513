import type { ReactElement } from 'react';

let address: string | null = null;

/** A console that has a provider says in each answer where to sign on. */
export function recordSignOn({ headers }: Response): void {
  address = headers.get('tekil-sign-on') ?? address;
}

/** Leads to the firm's provider, if there is one. A second tab keeps what was typed in this one. */
export function SignOnLink({
  name = 'Use single sign-on',
  inSecondTab = false,
}: {
  readonly name?: string;
  readonly inSecondTab?: boolean;
}): ReactElement | null {
  if (address === null) return null;
  const to = inSecondTab ? '/sign-on/done' : window.location.pathname + window.location.search;
  return (
    <a
      className="button main sign-on"
      href={`${address}?to=${encodeURIComponent(to)}`}
      target={inSecondTab ? '_blank' : undefined}
      rel="noreferrer"
    >
      {name}
    </a>
  );
}

/** Tells a person why they can't move money. */
export function PersonFundsHint({
  task,
  isSuspended,
}: {
  readonly task: string;
  readonly isSuspended: boolean;
}): ReactElement {
  return (
    <p className="quiet">
      To {task},{' '}
      {isSuspended
        ? 'wait until the sign-on provider answers again'
        : 'you must be in a group that may move money'}
      .
    </p>
  );
}
