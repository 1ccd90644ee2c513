import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useOverview, useQuotes, useStates, useVenues } from '../api/books';
import { quantityText } from '../format/figures';
import { appliedTo, scopeName } from './rules';
import type { Schemas } from '../api/schemas';

type Check = Schemas['Overview']['checks'][number];

/** The state of trading, quotes, venues and executions, on top of every page. */
export function Lights(): ReactElement {
  return (
    <div className="states">
      <TradingStatus />
      <QuoteStatus />
      <SystemStatus />
    </div>
  );
}

function Status({
  href,
  isGood,
  isHalted = false,
  children,
}: {
  readonly href: string;
  readonly isGood: boolean;
  readonly isHalted?: boolean;
  readonly children: string;
}): ReactElement {
  return (
    <Link href={href} className={isGood ? 'dot' : isHalted ? 'dot warn bad' : 'dot warn'} title={children}>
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
  const { data, error } = useStates();
  const venues = useVenues().data?.venues;
  if (data === undefined || error !== null) return <Unknown name="Trading" />;
  const restricted = data.rules.filter(({ state }) => state !== 'ACTIVE');
  if (restricted.length === 0 && data.nextCursor == null) return <VenueStates venues={venues} />;
  return (
    <Status href="/controls" isGood={false} isHalted={appliedTo(data).state === 'HALTED'}>
      {tradingText(restricted, data.nextCursor != null)}
    </Status>
  );
}

/** Trading is only active if the venues are, too, and if the probe of PostgreSQL finds no fault. */
function VenueStates({ venues }: { readonly venues: readonly Schemas['Venue'][] | undefined }): ReactElement {
  const probe = useOverview().data?.checks.find(({ name }) => name === 'probe');
  if (probe?.isGood === false) {
    const cause = probe.detail.split(':', 1).join('').replaceAll('_', ' ');
    return <Status href="/system" isGood={false}>{`Trading at risk: ${cause}`}</Status>;
  }
  if (venues === undefined) return <Unknown name="Trading" />;
  const venue = venues.find(({ state }) => state !== 'ACTIVE');
  return (
    <Status href="/controls" isGood={venue === undefined}>
      {venue === undefined ? 'Trading active' : venueText(venue)}
    </Status>
  );
}

function venueText({ name, state }: Schemas['Venue']): string {
  return `Venue ${name} ${state === 'HALTED' ? 'halted' : 'only reduces'}`;
}

/** Says what is halted, so that nobody has to look for it. */
function tradingText(restricted: readonly Schemas['TradingRule'][], hasMore: boolean): string {
  const all = restricted.find(({ accountId, symbol }) => accountId === null && symbol === null);
  if (all?.state === 'HALTED') return 'Trading halted';
  if (all !== undefined) return 'Only reducing orders';
  if (hasMore) return 'Trading restricted in many places';
  const [first, ...others] = restricted;
  if (first === undefined || others.length > 0) return `Trading restricted in ${restricted.length} places`;
  return first.state === 'HALTED' ? `${scopeName(first)} halted` : `${scopeName(first)} may only reduce`;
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
  const { symbols, next } = quotes.data;
  const first = next === null ? '' : 'the first ';
  const open = symbols.filter(({ verdict }) => verdict === 'open').length;
  return (
    <Status href="/quotes" isGood={open === symbols.length && open > 0}>
      {`Quotes ${open} of ${first}${quantityText(String(symbols.length))}`}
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
      <BackpressureStatus check={named('new orders')} />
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

/** It is only there while new orders are refused because fills are booked late. */
function BackpressureStatus({ check }: CheckProps): ReactElement | null {
  const state = check?.detail.split(':', 1).join('');
  if (state?.startsWith('refused') !== true) return null;
  return <Status href="/system" isGood={false}>{`New orders ${state}`}</Status>;
}

function VenueStatus({ check }: CheckProps): ReactElement {
  const venues = useVenues().data?.venues;
  const down = venues?.find(({ health }) => health === 'down');
  if (down !== undefined) return <Status href="/controls" isGood={false}>{`Venue ${down.name} down`}</Status>;
  if (check === undefined || venues === undefined) return <Unknown name="Venues" />;
  const { isGood, detail } = check;
  return (
    <Status href="/orders?status=UNACKNOWLEDGED" isGood={isGood}>
      {isGood ? 'Venues: no answer overdue' : `Venues: ${detail}`}
    </Status>
  );
}

function ExecutionStatus({ check }: CheckProps): ReactElement {
  const behind = /^(\d+) messages? behind$/.exec(check?.detail ?? '')?.[1];
  if (check === undefined || behind === undefined) return <Unknown name="Executions" />;
  return (
    <Status href="/decisions" isGood={check.isGood}>
      {behind === '0' ? 'Executions up to date' : `Executions ${behind} behind`}
    </Status>
  );
}
