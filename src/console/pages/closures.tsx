import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { useClosures, type Closure } from '../api/books';
import { useNow } from '../api/clock';
import { useAwaited } from '../frame/known';
import { Card, Clock, Data } from '../frame/parts';
import { DataTable } from '../tables/table';
import { durationText } from '../format/times';
import { countText, refusalText } from '../format/words';

const HOUR_MS = 3_600_000;

function lengthOf({ from, to }: Closure): number {
  return Date.parse(to) - Date.parse(from);
}

const MINUTE_MS = 60_000;

/** True if a closure may be longer than it seems: each minute is stored when it is over. */
function mayGoOn({ to }: Closure, nowMs: number): boolean {
  const toMs = Date.parse(to);
  return toMs % MINUTE_MS === 0 && nowMs - toMs < 2 * MINUTE_MS;
}

function lengthText(closure: Closure, nowMs: number): string {
  return `${mayGoOn(closure, nowMs) ? 'at least ' : ''}${durationText(lengthOf(closure))}`;
}

function Length({ closure }: { readonly closure: Closure }): ReactElement {
  return <>{lengthText(closure, useNow())}</>;
}

function End({ closure }: { readonly closure: Closure }): ReactElement {
  return mayGoOn(closure, useNow()) ? <>known in a minute</> : <Clock at={closure.to} />;
}

/** The last hour of the quote gate: red while it was closed for a symbol. */
export function GateBar(): ReactElement | null {
  const now = useNow();
  const closures = useAwaited(useClosures())?.closures ?? [];
  const [longest, ...others] = closures.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  // A short closure can escape the recording, so its absence says nothing.
  if (longest === undefined) return null;
  const percentOf = (ms: number): string => `${Math.min(100, Math.max(0, (100 * ms) / HOUR_MS))}%`;
  return (
    <>
      <div className="gate" aria-hidden="true">
        {closures.map((closure) => (
          <span
            key={`${closure.symbol} ${closure.from}`}
            style={{
              left: percentOf(Date.parse(closure.from) - now + HOUR_MS),
              width: percentOf(lengthOf(closure)),
            }}
          />
        ))}
      </div>
      <p className="quiet">
        Gate closed {lengthText(longest, now)}: {longest.symbol}, {refusalText(longest.code)}
        {others.length === 0 ? '' : `, and ${countText(others.length, 'more time')}`}
      </p>
    </>
  );
}

/** When orders were refused because of their quotes, and which ones. */
export function Closures(): ReactElement {
  const closures = useClosures('today');
  return (
    <Card title="Closed today">
      <Data of={closures}>
        {(data) => (
          <DataTable
            name="Closed today"
            noun="closure"
            sortKey="sort-closures"
            rows={data.closures}
            keyOf={({ symbol, from }) => `${symbol} ${from}`}
            empty="No closure of the gate was recorded, until this minute."
            columns={[
              { name: 'Since', text: ({ from }) => from, cell: ({ from }) => <Clock at={from} /> },
              { name: 'Until', text: ({ to }) => to, cell: (closure) => <End closure={closure} /> },
              {
                name: 'Length',
                text: (closure) => String(lengthOf(closure)),
                cell: (closure) => <Length closure={closure} />,
              },
              { name: 'Symbol', text: ({ symbol }) => symbol },
              { name: 'Why', text: ({ code }) => refusalText(code) },
              {
                name: 'Orders',
                text: () => '',
                cell: (closure) => <Link href={refusedPath(closure)}>those that were refused</Link>,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function refusedPath({ symbol, from, to }: Closure): string {
  return `/orders?${new URLSearchParams({ symbol, status: 'REFUSED', from, to }).toString()}`;
}
