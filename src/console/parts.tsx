import type { UseQueryResult } from '@tanstack/react-query';
import { useEffect, type ReactElement, type ReactNode } from 'react';
import { isSignedOut, messageOf, useMayAct, useMayMoveMoney } from './api';
import { useNow } from './clock';
import { isNegative, moneyText, percentOf, quantityText } from './figures';
import { clockText, durationText } from './times';
import { capitalised, fieldName, sideName, type Label } from './words';

/** Names the browser's tab and, for screen readers, the page. */
export function Title({ children }: { readonly children: string }): ReactElement {
  useEffect(() => {
    document.title = `${children} · Tekil`;
  }, [children]);
  return <h1 className="unseen">{children}</h1>;
}

/** A part of a page. `size` is its width in twelfths. */
export function Card({
  title,
  size = 12,
  more,
  children,
}: {
  readonly title?: string;
  readonly size?: 3 | 4 | 5 | 7 | 8 | 12;
  /** Shown at the right of the title, e.g. a link to all of it. */
  readonly more?: ReactNode;
  readonly children: ReactNode;
}): ReactElement {
  return (
    <section className={`card w${size}`}>
      {title === undefined ? null : (
        <header>
          <h2>{title}</h2>
          {more === undefined ? null : <div className="more">{more}</div>}
        </header>
      )}
      {children}
    </section>
  );
}

/** Shows data, or why there is none yet. Old data stays visible if it can't be refreshed. */
export function Data<T>({
  of: { data, error },
  children,
}: {
  readonly of: Pick<UseQueryResult<T>, 'data' | 'error'>;
  readonly children: (data: T) => ReactNode;
}): ReactElement {
  // The form to sign in again says it better.
  const fault = error === null || isSignedOut(error) ? undefined : capitalised(messageOf(error));
  return (
    <>
      {fault === undefined ? null : (
        <p role="alert" className="fault">
          {fault}
        </p>
      )}
      {data === undefined ? fault === undefined ? <p aria-busy="true">Loading</p> : null : children(data)}
    </>
  );
}

/** Tells an operator why a button is missing. */
export function FundsHint({ task }: { readonly task: string }): ReactElement | null {
  const [mayAct, mayMoveMoney] = [useMayAct(), useMayMoveMoney()];
  if (!mayAct || mayMoveMoney) return null;
  return (
    <p className="quiet">
      To {task}, sign in with a key that was created with <code>--operator --funds</code>.
    </p>
  );
}

/** How long ago something happened. The exact time is shown on hover. */
export function Age({ at }: { readonly at: string }): ReactElement {
  const now = useNow();
  return (
    <time dateTime={at} title={`${at.slice(0, 19).replace('T', ' ')} UTC`}>
      {durationText(now - Date.parse(at))}
    </time>
  );
}

/** A time in UTC, with its date if it isn't of today. */
export function Clock({ at }: { readonly at: string }): ReactElement {
  const now = useNow();
  return (
    <time dateTime={at} title={`${at} (UTC)`} className="quiet">
      {clockText(at, now)}
    </time>
  );
}

export function Badge({ text, tone }: Label): ReactElement {
  return <span className={`badge ${tone}`}>{text}</span>;
}

export function Side({ side }: { readonly side: string }): ReactElement {
  return <span className={side}>{sideName(side).toLowerCase()}</span>;
}

/** How much of an order is filled. */
export function Filled({ part, whole }: { readonly part: string; readonly whole: string }): ReactElement {
  const percent = percentOf(part, whole);
  return (
    <span className="filled">
      <progress value={Math.min(percent, 100)} max={100} aria-hidden="true" />
      {percent} %
    </span>
  );
}

/** A quantity whose sign shows as a colour: long or short. */
export function SignedQuantity({ quantity }: { readonly quantity: string }): ReactElement {
  return <span className={toneOf(quantity)}>{quantityText(quantity)}</span>;
}

export function Money({
  amount,
  currency,
}: {
  readonly amount: string;
  readonly currency: string;
}): ReactElement {
  return <span className={toneOf(amount)}>{moneyText(amount, currency)}</span>;
}

function toneOf(amount: string): string {
  if (amount === '0') return '';
  return isNegative(amount) ? 'sell' : 'buy';
}

/** The members of an object as the systems tell them, nested ones included. */
export function Facts({
  of: facts,
  marked = [],
}: {
  readonly of: Readonly<Record<string, unknown>>;
  /** The names of the members that are to be noticed. */
  readonly marked?: readonly string[];
}): ReactElement {
  return (
    <dl className="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name} className={marked.includes(name) ? 'marked' : ''}>
          <dt>{fieldName(name)}</dt>
          <dd>{textOf(value)}</dd>
        </div>
      ))}
    </dl>
  );
}

export function textOf(value: unknown): string {
  if (value === null || value === undefined) return 'none';
  if (typeof value === 'string') return value;
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (typeof value !== 'object') return JSON.stringify(value);
  return Object.entries(value)
    .map(([name, member]) => `${fieldName(name)} ${textOf(member)}`)
    .join(', ');
}
