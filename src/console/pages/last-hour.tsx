import { useMemo, type ReactElement } from 'react';
import { Link } from 'wouter';
import { Chart } from '../chart';
import { useNow } from '../clock';
import { quantityText } from '../figures';
import { Known } from '../known';
import type { Schemas } from '../schemas';
import { countText, refusalText } from '../words';
import { GateBar } from './closures';

type Minute = Schemas['Overview']['minutes'][number];
type Counts = Readonly<Record<string, number>>;

const MINUTES = 60;
const MINUTE_MS = 60_000;

export function sumOf(minutes: readonly Minute[], countOf: (minute: Minute) => number): number {
  return minutes.reduce((total, minute) => total + countOf(minute), 0);
}

/** All orders that were answered in a minute, accepted or not. */
export function ordersOf({ accepted, refused }: Minute): number {
  return Object.values(refused).reduce((total, count) => total + count, accepted);
}

/** Adds up the counts of all minutes by their name, the highest first. */
function totalsOf(minutes: readonly Minute[], countsOf: (minute: Minute) => Counts) {
  const totals = new Map<string, number>();
  for (const minute of minutes) {
    for (const [name, count] of Object.entries(countsOf(minute))) {
      totals.set(name, (totals.get(name) ?? 0) + count);
    }
  }
  return [...totals].toSorted(([, a], [, b]) => b - a);
}

export function LastHour({ minutes }: { readonly minutes: readonly Minute[] }): ReactElement {
  const present = Math.floor(useNow() / MINUTE_MS);
  const lines = useMemo(() => {
    const known = new Map(minutes.map((each) => [Date.parse(each.minute) / MINUTE_MS, each]));
    const shown = Array.from({ length: MINUTES }, (_, index) => present - MINUTES + 1 + index);
    const pointsOf = (valueOf: (minute: Minute | undefined) => number | null) =>
      shown.flatMap((minute) => {
        const value = valueOf(known.get(minute));
        return value === null ? [] : [{ at: minute * MINUTE_MS, value }];
      });
    return [
      { name: 'orders', points: pointsOf((minute) => (minute === undefined ? 0 : ordersOf(minute))) },
      { name: 'latency', points: pointsOf((minute) => minute?.answerMs ?? null), isSecond: true },
    ];
  }, [minutes, present]);
  return (
    <>
      <Chart caption={`${countText(sumOf(minutes, ordersOf), 'order')} in the last hour`} lines={lines} />
      <Known>
        <GateBar />
      </Known>
      <Totals minutes={minutes} />
    </>
  );
}

/** What was refused, filled and sent again. Each refusal leads to its orders. */
function Totals({ minutes }: { readonly minutes: readonly Minute[] }): ReactElement {
  const repeats = totalsOf(minutes, ({ duplicates }) => duplicates);
  return (
    <ul className="checks">
      <li>
        {countText(
          sumOf(minutes, ({ fills }) => fills),
          'fill',
        )}
      </li>
      {totalsOf(minutes, ({ refused }) => refused).map(([code, count]) => (
        <li key={code}>
          <Link href={`/orders?refusalCode=${code}`}>{quantityText(String(count))} refused</Link>,{' '}
          {refusalText(code)}
        </li>
      ))}
      {repeats.map(([source, count]) => (
        <li key={source}>
          {quantityText(String(count))} sent again by {source}
        </li>
      ))}
    </ul>
  );
}
