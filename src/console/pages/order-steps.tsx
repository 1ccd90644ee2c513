import type { ReactElement } from 'react';
import type { OrderKey } from '../../domain/order';
import { longestStep, partiesText } from '../../domain/order-steps';
import { api, useLive } from '../api/api';
import { Card, Data } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { stepText } from '../format/times';
import { capitalised } from '../format/words';

type Step = Schemas['OrderStep'];

/** Who took the time of an order. */
export function OrderSteps({ order }: { readonly order: OrderKey }): ReactElement {
  const answer = useLive(['steps', order], () =>
    api.GET('/v1/operator/orders/{accountId}/{clientOrderId}/steps', { params: { path: order } }),
  );
  return (
    <Card title="Where the time went">
      <Data of={answer}>
        {({ steps, traceId }) => (
          <>
            <StepChart steps={steps} />
            <p className="quiet">
              Trace id <code>{traceId}</code>
            </p>
          </>
        )}
      </Data>
    </Card>
  );
}

/** Steps that recur, as with several fills, share a row. */
function StepChart({ steps }: { readonly steps: readonly Step[] }): ReactElement {
  const [first] = steps;
  if (first === undefined) return <p className="empty">No step has ended yet.</p>;
  const axis = { startMs: Date.parse(first.startedAt), lengthMs: sumOf(steps) };
  const rows = new Map<string, Step[]>();
  for (const step of steps) {
    const key = [step.name, ...step.parties].join();
    rows.set(key, [...(rows.get(key) ?? []), step]);
  }
  const longest = longestStep([...rows].map(([key, same]) => ({ key, durationMs: sumOf(same) })));
  return (
    <>
      <ol className="steps" aria-label="Steps">
        {[...rows].map(([key, same]) => (
          <StepRow key={key} steps={same} isLongest={key === longest?.key} {...axis} />
        ))}
      </ol>
      <div className="steps-axis quiet" aria-hidden="true">
        <span>
          <span>0</span>
          <span>{stepText(axis.lengthMs)}</span>
        </span>
      </div>
      {steps.some(({ parties }) => parties.length > 1) ? (
        <p className="quiet">
          A striped step names several parties, because the stored times cannot tell them apart.
        </p>
      ) : null}
    </>
  );
}

interface RowProps {
  /** With the same name and parties. */
  readonly steps: readonly Step[];
  readonly isLongest: boolean;
  readonly startMs: number;
  readonly lengthMs: number;
}

function StepRow({ steps, isLongest, startMs, lengthMs }: RowProps): ReactElement {
  const [{ name, parties } = { name: '', parties: [] }] = steps;
  const share = (ms: number): string => `${(100 * ms) / lengthMs}%`;
  return (
    <li className={isLongest ? 'longest' : undefined}>
      <span className="party">{capitalised(partiesText(parties))}</span>
      <span className="name">
        {name}
        {steps.length > 1 ? <span className="quiet"> × {steps.length}</span> : null}
        {isLongest ? <span className="unseen"> (longest)</span> : null}
      </span>
      <span className={`bars by-${parties.length > 1 ? 'several' : parties.join()}`} aria-hidden="true">
        {steps.map(({ startedAt, durationMs }) => (
          <span
            key={startedAt}
            title={`${stepText(durationMs)} from ${startedAt} (UTC)`}
            style={{ left: share(Date.parse(startedAt) - startMs), width: share(durationMs) }}
          />
        ))}
      </span>
      <span className="length">{stepText(sumOf(steps))}</span>
    </li>
  );
}

function sumOf(steps: readonly Step[]): number {
  return steps.reduce((sum, { durationMs }) => sum + durationMs, 0);
}
