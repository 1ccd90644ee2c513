import { useState, type ReactElement } from 'react';
import type { Step } from '../orders/life';
import { Clock } from '../frame/parts';
import { dayOf } from '../format/times';

/** The beginning and the end of a long life, until somebody wants to see all of it. */
const SHOWN_FIRST = 40;
const SHOWN_LAST = 160;

/** What has happened to an order, each at the time when Tekil recorded it. */
export function LifeList({ steps }: { readonly steps: readonly Step[] }): ReactElement {
  const [showsAll, setShowsAll] = useState(false);
  const hidden = showsAll ? 0 : Math.max(0, steps.length - SHOWN_FIRST - SHOWN_LAST);
  const item = (step: Step, index: number): ReactElement => (
    <StepItem key={step.key} step={step} previous={steps[index - 1]} />
  );
  if (hidden === 0) return <ol className="life">{steps.map(item)}</ol>;
  return (
    <ol className="life">
      {steps.slice(0, SHOWN_FIRST).map(item)}
      <li>
        <span />
        <span />
        <button
          type="button"
          className="link"
          onClick={() => {
            setShowsAll(true);
          }}
        >
          {hidden} more steps
        </button>
      </li>
      {steps.slice(SHOWN_FIRST + hidden).map((step, index) => item(step, SHOWN_FIRST + hidden + index))}
    </ol>
  );
}

/** A change or a cancel that has failed, above everything else: whoever asked for it believes that the order is different. */
export function Refusals({ steps }: { readonly steps: readonly Step[] }): ReactElement[] {
  return steps.map(({ key, at, title, detail }) => (
    <p key={key} role="status" className="banner">
      <span>
        <strong>{title}</strong> at <Clock at={at} />
        {detail === undefined ? '' : `: ${detail}`}
      </span>
    </p>
  ));
}

function StepItem({
  step: { at, kind, strong, title, detail, origin },
  previous,
}: {
  readonly step: Step;
  readonly previous: Step | undefined;
}): ReactElement {
  const today = dayOf(Date.now());
  return (
    <li className={kind}>
      <time dateTime={at} title={`${at} (UTC)`} className="quiet">
        {timeText(at, previous?.at ?? today)}
      </time>
      <span />
      <span>
        {strong === undefined ? null : <strong>{strong} </strong>}
        {title}
        {detail === undefined ? null : <small>{detail}</small>}
        {origin === undefined ? null : <small>{origin}</small>}
      </span>
    </li>
  );
}

/** The whole time at first, then only what has changed: the date, the minute or the seconds. */
function timeText(at: string, previousAt: string): string {
  if (at.slice(0, 10) !== previousAt.slice(0, 10)) return `${at.slice(5, 10)} ${at.slice(11, 19)}`;
  return at.slice(0, 16) === previousAt.slice(0, 16) ? at.slice(17, 23) : at.slice(11, 23);
}
