import { useEffect, useRef, type ReactElement, type ReactNode } from 'react';
import { useLocation } from 'wouter';
import { callSession, useLive, useRefresh, type Session } from '../api/api';
import { readOwnRules } from '../api/books';
import { CancelProgress } from '../trading/cancel-progress';
import { useNow, useSilence } from '../api/clock';
import { HaltButton } from '../trading/halt';
import { HaltBanner } from '../trading/halt-banner';
import { Contained } from './contained';
import { helpFor } from './help';
import { Known, NamedFault } from './known';
import { Lights } from '../trading/lights';
import { useLiveUpdates } from '../api/live';
import { Menu, Tabs } from './menu';
import { dismissNote, useNotes, type Halt } from '../api/notes';
import { Search } from './search';
import { SignOnLink } from './sign-on';
import { SignOut } from './sign-out';
import { durationText } from '../format/times';
import { capitalised } from '../format/words';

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
        <Contained name="The state of trading">
          <Lights isSilent={isSilent} />
        </Contained>
        <Contained name="The search">
          <Search />
        </Contained>
        <UtcClock />
        <Contained name="The kill switch">
          <HaltButton />
        </Contained>
      </header>
      <Navigation session={session} />
      <main ref={main} tabIndex={-1} className={isSilent ? 'old' : ''}>
        {isSilent ? <Silence outage={outage} /> : null}
        <div className="pinned">
          <div role="region" aria-label="Halts and notes" tabIndex={0}>
            <Contained name="The state of trading">
              <HaltBanner />
            </Contained>
            <Contained>
              <Notes />
            </Contained>
          </div>
        </div>
        <Contained name="The progress of cancels">
          <CancelProgress />
        </Contained>
        <Contained>
          <SessionEnd session={session} />
          <Tabs />
        </Contained>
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
  const [here] = useLocation();
  return (
    <nav aria-label="Pages">
      <Contained name="The menu">
        <Menu />
      </Contained>
      <span className="grow" />
      <a href={helpFor(here)} target="_blank">
        Help
      </a>
      <SignOut session={session} />
      <small>
        All times are in UTC. Charts by <a href="https://www.tradingview.com/">TradingView</a>
      </small>
    </nav>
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
  return useNotes().map(({ text, page, halt }) => (
    <p key={text} role="status" className="banner note">
      {halt === undefined ? null : <EndWithHalt text={text} halt={halt} />}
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

/** Dismisses a note once anybody has lifted its halt. The key is its own, so no reading from before the halt counts. */
function EndWithHalt({ text, halt }: { readonly text: string; readonly halt: Halt }): null {
  const { data } = useLive(['rules', 'halt', halt], () => readOwnRules(halt.scope));
  const isLifted = data !== undefined && data.rules[0]?.state !== 'HALTED';
  useEffect(() => {
    if (isLifted) dismissNote(text);
  }, [isLifted, text]);
  return null;
}

function SessionEnd({ session: { endsAt, person } }: { readonly session: Session }): ReactElement | null {
  const now = useNow();
  const refresh = useRefresh();
  const leftMs = endsAt === undefined ? Infinity : Date.parse(endsAt) - now;
  if (leftMs > END_WARNING_MS || leftMs < 0) return null;
  return (
    <p role="status" className="banner">
      You will be signed out in {durationText(leftMs)}.{' '}
      {person === undefined ? (
        <button
          type="button"
          className="button"
          onClick={() => {
            void callSession('POST').then(refresh, refresh);
          }}
        >
          Stay signed in
        </button>
      ) : (
        <SignOnLink name="Stay signed in" inSecondTab />
      )}
    </p>
  );
}
