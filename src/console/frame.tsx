import { useEffect, useRef, type ReactElement, type ReactNode } from 'react';
import { Link, useRoute } from 'wouter';
import { afterPaint } from './after-paint';
import { callSession, useRefresh, type Session } from './api';
import { useOverview, useQuotes, useRules, useVenues } from './books';
import { useNow, useSilence } from './clock';
import { faultsIn } from './faults';
import { HaltButton } from './halt';
import { useLiveUpdates } from './live';
import { dismissNote, useNotes } from './notes';
import { scopeName } from './rules';
import { Search } from './search';
import type { Schemas } from './schemas';
import { durationText } from './times';
import { capitalised, countText } from './words';

type Check = Schemas['Overview']['checks'][number];
type TaskKind = Schemas['Overview']['tasks'][number]['kind'];

const PAGES: readonly (readonly [path: string, name: string, tasks: readonly TaskKind[]])[] = [
  ['/', 'Now', []],
  ['/orders', 'Orders', []],
  ['/positions', 'Positions', []],
  ['/balances', 'Balances', []],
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
  children,
}: {
  readonly session: Session;
  readonly children: ReactNode;
}): ReactElement {
  useLiveUpdates();
  const isSilent = useSilence() > MAX_SILENCE_MS;
  return (
    <>
      <header className={isSilent ? 'status old' : 'status'}>
        <b>Tekil</b>
        <div className="states">
          <TradingStatus />
          <QuoteStatus />
          <SystemStatus />
        </div>
        <Search />
        <UtcClock />
        <HaltButton />
      </header>
      <Navigation session={session} />
      <main className={isSilent ? 'old' : ''}>
        <Silence />
        <SessionEnd session={session} />
        <Notes />
        {children}
      </main>
    </>
  );
}

function Status({
  href,
  isGood,
  children,
}: {
  readonly href: string;
  readonly isGood: boolean;
  readonly children: string;
}): ReactElement {
  return (
    <Link href={href} className={isGood ? 'dot' : 'dot warn'} title={children}>
      {children}
    </Link>
  );
}

/** A grey light: neither good nor bad is known. */
function Unknown({ name }: { readonly name: string }): ReactElement {
  return (
    <Link href="/system" className="dot unknown">
      {name}: unknown
    </Link>
  );
}

function TradingStatus(): ReactElement {
  const { data, error } = useRules();
  const venue = useVenues().data?.venues.find(({ state }) => state !== 'ACTIVE');
  if (data === undefined || error !== null) return <Unknown name="Trading" />;
  const restricted = data.rules.filter(({ state }) => state !== 'ACTIVE');
  return (
    <Status href="/controls" isGood={restricted.length === 0 && venue === undefined}>
      {restricted.length > 0 || venue === undefined ? tradingText(restricted) : venueText(venue)}
    </Status>
  );
}

function venueText({ name, state }: Schemas['Venue']): string {
  return `Venue ${name} ${state === 'HALTED' ? 'halted' : 'only reduces'}`;
}

/** Says what is halted, so that nobody has to look for it. */
function tradingText(restricted: readonly Schemas['TradingRule'][]): string {
  const all = restricted.find(({ accountId, symbol }) => accountId === null && symbol === null);
  if (all?.state === 'HALTED') return 'Trading halted';
  if (all !== undefined) return 'Only reducing orders';
  const [first] = restricted;
  if (first === undefined) return 'Trading active';
  const scope = scopeName(first);
  if (restricted.length > 1) return `Trading restricted in ${restricted.length} places`;
  return first.state === 'HALTED' ? `${scope} halted` : `${scope} may only reduce`;
}

function QuoteStatus(): ReactElement {
  const quotes = useQuotes();
  if (quotes.error !== null)
    return (
      <Status href="/quotes" isGood={false}>
        Quotes: no answer
      </Status>
    );
  if (quotes.data === undefined) return <Unknown name="Quotes" />;
  const { symbols } = quotes.data;
  const open = symbols.filter(({ verdict }) => verdict === 'open').length;
  return (
    <Status href="/quotes" isGood={open === symbols.length && open > 0}>
      {`Quotes ${open} of ${symbols.length}`}
    </Status>
  );
}

function SystemStatus(): ReactElement {
  const { data, error } = useOverview();
  const checks = error === null ? (data?.checks ?? []) : [];
  const named = (name: string): Check | undefined => checks.find((check) => check.name === name);
  return (
    <>
      <RecoveryStatus check={named('recovery')} />
      <VenueStatus check={named('venues')} />
      <ExecutionStatus check={named('fill-bridge')} />
    </>
  );
}

interface CheckProps {
  readonly check: Check | undefined;
}

/** It is only there while somebody has to know about it, because no order is accepted then. */
function RecoveryStatus({ check }: CheckProps): ReactElement | null {
  if (check === undefined || check.isGood) return null;
  return <Status href="/system" isGood={false}>{`Recovery ${check.detail.split(':', 1).join('')}`}</Status>;
}

function VenueStatus({ check }: CheckProps): ReactElement {
  const down = useVenues().data?.venues.find(({ health }) => health === 'down');
  if (down !== undefined) return <Status href="/controls" isGood={false}>{`Venue ${down.name} down`}</Status>;
  if (check === undefined) return <Unknown name="Venues" />;
  const { isGood, detail } = check;
  return (
    <Status href="/orders?status=UNACKNOWLEDGED" isGood={isGood}>
      {isGood ? 'Venues answer' : `Venues: ${detail}`}
    </Status>
  );
}

function ExecutionStatus({ check }: CheckProps): ReactElement {
  if (check === undefined) return <Unknown name="Executions" />;
  return (
    <Status href="/decisions" isGood={check.isGood}>
      {executionText(check)}
    </Status>
  );
}

function executionText(check: Check): string {
  const behind = /^(\d+) messages? behind$/.exec(check.detail)?.[1];
  if (behind === undefined) return 'Executions: unknown';
  return behind === '0' ? 'Executions up to date' : `Executions ${behind} behind`;
}

function UtcClock(): ReactElement {
  return <span className="clock">{new Date(useNow()).toISOString().slice(11, 19)} UTC</span>;
}

function Navigation({ session }: { readonly session: Session }): ReactElement {
  const { tasks = [], checks = [] } = useOverview().data ?? {};
  const faults = faultsIn(checks, useQuotes().data?.symbols ?? []).length;
  const countOf = ([path, , kinds]: (typeof PAGES)[number]): number =>
    path === '/system'
      ? faults
      : tasks.reduce((sum, { kind, count }) => sum + (kinds.includes(kind) ? count : 0), 0);
  const badges = PAGES.filter((page) => countOf(page) > 0).length;
  const signOut = (): void => {
    // Loading the page again forgets everything that it has read.
    const reload = (): void => {
      window.location.assign('/');
    };
    callSession('DELETE').then(reload, reload);
  };
  return (
    <nav aria-label="Pages">
      {PAGES.map((page) => (
        <PageLink key={page[0]} path={page[0]} name={page[1]} count={countOf(page)} badges={badges} />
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
  badges,
}: {
  readonly path: string;
  readonly name: string;
  readonly count: number;
  /** The number of links that show a count. A new one shifts the links after it. */
  readonly badges: number;
}): ReactElement {
  const [isCurrent] = useRoute(path === '/' ? '/' : `${path}/*?`);
  const link = useRef<HTMLAnchorElement>(null);
  useEffect(() => {
    // On a phone, not all links fit beside each other.
    const show = (): void => link.current?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    return isCurrent ? afterPaint(show) : undefined;
  }, [isCurrent, badges]);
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
function Silence(): ReactElement | null {
  const silence = useSilence();
  if (silence <= MAX_SILENCE_MS) return null;
  return (
    <p role="alert" className="banner">
      No update for {durationText(silence)}: the console does not answer. The figures below are old.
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
