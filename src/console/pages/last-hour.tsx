import { useMemo, type ReactElement } from 'react';
import { Link } from 'wouter';
import { Chart } from '../quotes/chart';
import { useNow } from '../api/clock';
import { quantityText } from '../format/figures';
import { Known } from '../frame/known';
import type { Schemas } from '../api/schemas';
import { countText, refusalText } from '../format/words';
import { GateBar } from './closures';

type Minute = Schemas['Overview']['minutes'][number];

const MINUTES = 60;
const MINUTE_MS = 60_000;

function sumOf(minutes: readonly Minute[], countOf: (minute: Minute) => number): number {
  return minutes.reduce((total, minute) => total + countOf(minute), 0);
}

/** All orders that were answered in a minute, accepted or not. */
function ordersOf({ accepted, refused }: Minute): number {
  return Object.values(refused).reduce((total, count) => total + count, accepted);
}

/** Adds up the refusals of all minutes by their code, the highest first. */
function totalsOf(minutes: readonly Minute[]) {
  const totals = new Map<string, number>();
  for (const minute of minutes) {
    for (const [name, count] of Object.entries(minute.refused)) {
      totals.set(name, (totals.get(name) ?? 0) + count);
    }
  }
  return [...totals].toSorted(([, a], [, b]) => b - a);
}

export function LastHour({ minutes }: { readonly minutes: readonly Minute[] }): ReactElement {
  const present = Math.floor(useNow() / MINUTE_MS);
  const lines = useMemo(() => {
    const known = new Map(minutes.map((each) => [Date.parse(each.minute) / MINUTE_MS, ordersOf(each)]));
    const shown = Array.from({ length: MINUTES }, (_, index) => present - MINUTES + 1 + index);
    return [
      {
        name: 'orders',
        points: shown.map((minute) => ({ at: minute * MINUTE_MS, value: known.get(minute) ?? 0 })),
      },
    ];
  }, [minutes, present]);
  return (
    <>
      <Chart
        hasBars
        caption={`${countText(sumOf(minutes, ordersOf), 'order')} in the last hour`}
        lines={lines}
      />
      <Known>
        <GateBar />
      </Known>
      <Totals minutes={minutes} />
    </>
  );
}

/** What was ordered, filled and refused. Each refusal leads to its orders. */
function Totals({ minutes }: { readonly minutes: readonly Minute[] }): ReactElement {
  return (
    <ul className="checks">
      <li>{countText(sumOf(minutes, ordersOf), 'order')}</li>
      <li>
        {countText(
          sumOf(minutes, ({ fills }) => fills),
          'fill',
        )}
      </li>
      {totalsOf(minutes).map(([code, count]) => (
        <li key={code}>
          <Link href={`/orders?refusalCode=${code}`}>{quantityText(String(count))} refused</Link>,{' '}
          {refusalText(code)}
        </li>
      ))}
    </ul>
  );
}
