import { useEffect, useRef, type ReactElement, type ReactNode } from 'react';
import { Link, useRoute } from 'wouter';
import { afterPaint } from './after-paint';
import { callSession, useRefresh, type Session } from './api';
import { useFeatures, useOverview, useQuotes } from './books';
import { CancelProgress } from './cancel-progress';
import { useNow, useSilence } from './clock';
import { faultsIn } from './faults';
import { HaltButton } from './halt';
import { HaltBanner } from './halt-banner';
import { Known, NamedFault } from './known';
import { Lights } from './lights';
import { useLiveUpdates } from './live';
import { dismissNote, useNotes } from './notes';
import { Search } from './search';
import type { Schemas } from './schemas';
import { durationText } from './times';
import { capitalised, countText } from './words';

type TaskKind = Schemas['Overview']['tasks'][number]['kind'];

const PAGES: readonly (readonly [path: string, name: string, tasks: readonly TaskKind[]])[] = [
  ['/', 'Now', []],
  ['/orders', 'Orders', []],
  ['/groups', 'Groups', []],
  ['/fills', 'Fills', []],
  ['/positions', 'Positions', []],
  ['/balances', 'Balances', []],
  ['/margin', 'Margin', []],
  ['/commissions', 'Commissions', []],
  ['/accounts', 'Accounts', []],
  ['/decisions', 'Decisions', ['quarantined', 'parked']],
  ['/reconciliation', 'Reconciliation', ['differences']],
  ['/days', 'End of day', []],
  ['/instruments', 'Instruments', []],
  ['/quotes', 'Quotes', []],
  ['/controls', 'Controls', []],
  ['/system', 'System', []],
];

/** Above a few seconds without news, a figure may no longer be true. */
const MAX_SILENCE_MS = 10_000;
const END_WARNING_MS = 10 * 60_000;

/** What surrounds every page: the state of the system, the pages, and the button that stops trading. */
export function Frame({
  session,
  outage,
  children,
}: {
  readonly session: Session;
  /** Names the server that doesn't answer. Empty if none is known. */
  readonly outage: string;
  readonly children: ReactNode;
}): ReactElement {
  useLiveUpdates();
  const isSilent = useSilence() > MAX_SILENCE_MS || outage !== '';
  const main = useRef<HTMLElement>(null);
  return (
    <>
      <header className={isSilent ? 'status old' : 'status'}>
        <button type="button" className="button skip" onClick={() => main.current?.focus()}>
          Skip to the page
        </button>
        <b>Tekil</b>
        <Lights />
        <Search />
        <UtcClock />
        <HaltButton />
      </header>
      <Navigation session={session} />
      <main ref={main} tabIndex={-1} className={isSilent ? 'old' : ''}>
        {isSilent ? <Silence outage={outage} /> : null}
        <HaltBanner />
        <CancelProgress />
        <SessionEnd session={session} />
        <Notes />
        <NamedFault value={outage}>
          <Known>{children}</Known>
        </NamedFault>
      </main>
    </>
  );
}

function UtcClock(): ReactElement {
  return <span className="clock">{new Date(useNow()).toISOString().slice(11, 19)} UTC</span>;
}

function Navigation({ session }: { readonly session: Session }): ReactElement {
  const { tasks = [], checks = [], margin = [] } = useOverview().data ?? {};
  const faults = faultsIn(checks, useQuotes().data?.symbols ?? []).length;
  const counts: Readonly<Record<string, number>> = {
    '/system': faults,
    '/margin': margin.reduce((sum, { count }) => sum + count, 0),
  };
  const countOf = ([path, , kinds]: (typeof PAGES)[number]): number =>
    counts[path] ?? tasks.reduce((sum, { kind, count }) => sum + (kinds.includes(kind) ? count : 0), 0);
  const { hasMargin, hasCommissions } = useFeatures();
  const isUsed: Readonly<Record<string, boolean>> = { '/margin': hasMargin, '/commissions': hasCommissions };
  const pages = PAGES.filter(([path]) => isUsed[path] ?? true);
  const parts = pages.length + pages.filter((page) => countOf(page) > 0).length;
  const signOut = (): void => {
    // Loading the page again forgets everything that it has read.
    const reload = (): void => {
      window.location.assign('/');
    };
    callSession('DELETE').then(reload, reload);
  };
  return (
    <nav aria-label="Pages">
      {pages.map((page) => (
        <PageLink key={page[0]} path={page[0]} name={page[1]} count={countOf(page)} parts={parts} />
      ))}
      <span className="grow" />
      <button
        type="button"
        className="link"
        title={`signed in with the key ${session.keyId}`}
        onClick={signOut}
      >
        Sign out
      </button>
      <small>
        All times are in UTC. Charts by <a href="https://www.tradingview.com/">TradingView</a>
      </small>
    </nav>
  );
}

/** The link to the current page, or to the list that it belongs to, is marked. */
function PageLink({
  path,
  name,
  count,
  parts,
}: {
  readonly path: string;
  readonly name: string;
  readonly count: number;
  /** The number of links and counts. A new one shifts the links after it. */
  readonly parts: number;
}): ReactElement {
  const [isCurrent] = useRoute(path === '/' ? '/' : `${path}/*?`);
  const link = useRef<HTMLAnchorElement>(null);
  useEffect(() => {
    // On a phone, not all links fit beside each other.
    const show = (): void => link.current?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    return isCurrent ? afterPaint(show) : undefined;
  }, [isCurrent, parts]);
  return (
    <Link
      ref={link}
      href={path}
      className={isCurrent ? 'here' : ''}
      {...(isCurrent ? { 'aria-current': 'page' } : {})}
    >
      {name}
      {count === 0 ? null : <i title={countText(count, 'task')}>{count}</i>}
    </Link>
  );
}

/** Old figures must not look like new ones. */
function Silence({ outage }: { readonly outage: string }): ReactElement {
  return (
    <p role="alert" className="banner">
      {outage === '' ? '' : `${outage}. `}No update for {durationText(useSilence())}: the figures below are
      old.
    </p>
  );
}

function Notes(): ReactElement[] {
  return useNotes().map(({ text, page }) => (
    <p key={text} role="status" className="banner note">
      {capitalised(text)}{' '}
      {page === undefined ? (
        <button
          type="button"
          className="button"
          onClick={() => {
            dismissNote(text);
          }}
        >
          OK
        </button>
      ) : null}
    </p>
  ));
}

function SessionEnd({ session: { endsAt } }: { readonly session: Session }): ReactElement | null {
  const now = useNow();
  const refresh = useRefresh();
  const leftMs = endsAt === undefined ? Infinity : Date.parse(endsAt) - now;
  if (leftMs > END_WARNING_MS || leftMs < 0) return null;
  return (
    <p role="status" className="banner">
      You will be signed out in {durationText(leftMs)}.{' '}
      <button
        type="button"
        className="button"
        onClick={() => {
          void callSession('POST').then(refresh, refresh);
        }}
      >
        Stay signed in
      </button>
    </p>
  );
}
