import { useEffect, type ReactElement, type ReactNode } from 'react';
import { Link } from 'wouter';
import { roundedMoney } from '../../domain/money-text';
import { useMayAct, useMayMoveMoney, useSession, type Reading } from '../api/api';
import { useNow } from '../api/clock';
import { isNegative, isZero, moneyText, quantityText } from '../format/figures';
import { Known, useAwaited } from './known';
import { PersonFundsHint } from './sign-on';
import { clockText, durationText } from '../format/times';
import { fieldName, sideName, type Label } from '../format/words';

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
          {more === undefined ? null : (
            <div className="more">
              <Known isQuiet>{more}</Known>
            </div>
          )}
        </header>
      )}
      <Known>{children}</Known>
    </section>
  );
}

/** One of the `tiles` at the top of a page. */
export function Figure({
  name,
  about,
  children,
}: {
  readonly name: string;
  readonly about?: ReactNode;
  readonly children: ReactNode;
}): ReactElement {
  return (
    <section className="card">
      <h2>{name}</h2>
      <Known>
        <div className="figure">{children}</div>
        <div className="quiet">{about}</div>
      </Known>
    </section>
  );
}

interface DataProps<T> {
  readonly of: Reading<T>;
  readonly children: (data: T) => ReactNode;
}

/** Shows data, or why there is none yet. Old data stays visible if it can't be refreshed. */
export function Data<T>(props: DataProps<T>): ReactElement {
  return (
    <Known>
      <Awaited {...props} />
    </Known>
  );
}

function Awaited<T>({ of: reading, children }: DataProps<T>): ReactNode {
  const data = useAwaited(reading);
  return data === undefined ? null : children(data);
}

/** Tells an operator why a button is missing. */
export function FundsHint({ task }: { readonly task: string }): ReactElement | null {
  const [mayAct, mayMoveMoney] = [useMayAct(), useMayMoveMoney()];
  const person = useSession()?.person;
  if (!mayAct || mayMoveMoney) return null;
  if (person !== undefined) return <PersonFundsHint task={task} isSuspended={person.areFundsSuspended} />;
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
  return (
    <span className={`badge ${tone}`} title={text}>
      {text}
    </span>
  );
}

/** Enough for a part of a random id with the role and number of a group's order. */
const ID_END_LENGTH = 12;
/** Enough for the ids that Tekil and the console make. */
const WHOLE_ID_LENGTH = 26;

/** An id in a table. A long one loses its middle, because ids mostly differ at their ends. */
export function Id({ id, href }: { readonly id: string; readonly href?: string }): ReactElement {
  const text =
    id.length <= WHOLE_ID_LENGTH ? (
      id
    ) : (
      <>
        <span>{id.slice(0, -ID_END_LENGTH)}</span>
        {id.slice(-ID_END_LENGTH)}
      </>
    );
  return href === undefined ? (
    <span className="id" title={id}>
      {text}
    </span>
  ) : (
    <Link href={href} className="id" title={id} aria-label={id}>
      {text}
    </Link>
  );
}

export function Side({ side }: { readonly side: string }): ReactElement {
  return <span className={side}>{sideName(side).toLowerCase()}</span>;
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
  return <span className={toneOf(roundedMoney(amount, currency))}>{moneyText(amount, currency)}</span>;
}

function toneOf(amount: string): string {
  if (isZero(amount)) return '';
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
