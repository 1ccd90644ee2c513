import type { ReactElement } from 'react';
import { lengthText } from '../../domain/length-text';
import type { OrderKey } from '../../domain/order';
import { partiesText } from '../../domain/order-steps';
import { totalText } from '../../domain/order-time';
import { api, useLive } from '../api/api';
import { Card, Data } from '../frame/parts';
import type { Schemas } from '../api/schemas';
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
        {({ steps, total, traceId }) => (
          <>
            <StepChart steps={steps} />
            <Conclusion steps={steps} total={total} />
            <p className="quiet">
              Trace id <code>{traceId}</code>
            </p>
          </>
        )}
      </Data>
    </Card>
  );
}

function Conclusion({
  steps,
  total,
}: {
  readonly steps: readonly Step[];
  readonly total: Schemas['OrderStepList']['total'];
}): ReactElement {
  const longest = steps.find(({ isLongest }) => isLongest === true);
  const alike = steps.filter((step) => longest !== undefined && rowOf(step) === rowOf(longest)).length;
  return (
    <p>
      {total === undefined ? null : <strong>{capitalised(totalText(total))}. </strong>}
      {longest === undefined
        ? null
        : `Longest step: ${longest.name} (${partiesText(longest.parties)}), ${lengthText(longest.durationMs)}${longest.isOpen === true ? ' so far' : ''}.`}
      {alike > 1 ? ` Its row adds up ${alike} such steps.` : null}
    </p>
  );
}

/** Steps that recur, as with several fills, share a row. */
function rowOf({ name, parties }: Step): string {
  return [name, ...parties].join();
}

function StepChart({ steps }: { readonly steps: readonly Step[] }): ReactElement {
  const [first] = steps;
  if (first === undefined) return <p className="empty">No step has ended yet.</p>;
  const axis = { startMs: Date.parse(first.startedAt), lengthMs: sumOf(steps) };
  const rows = new Map<string, Step[]>();
  for (const step of steps) {
    const key = rowOf(step);
    rows.set(key, [...(rows.get(key) ?? []), step]);
  }
  return (
    <>
      <ol className="steps" aria-label="Steps">
        {[...rows].map(([key, same]) => (
          <StepRow key={key} steps={same} {...axis} />
        ))}
      </ol>
      <div className="steps-axis quiet" aria-hidden="true">
        <span>
          <span>0</span>
          <span>{lengthText(axis.lengthMs)}</span>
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
  readonly startMs: number;
  readonly lengthMs: number;
}

function StepRow({ steps, startMs, lengthMs }: RowProps): ReactElement {
  const [{ name, parties } = { name: '', parties: [] }] = steps;
  const isLongest = steps.some((step) => step.isLongest === true);
  const share = (ms: number): string => `${(100 * ms) / lengthMs}%`;
  return (
    <li className={isLongest ? 'longest' : undefined}>
      <span className="party">{capitalised(partiesText(parties))}</span>
      <span className="name">
        {name}
        {steps.length > 1 ? <span className="quiet"> × {steps.length}</span> : null}
        {steps.at(-1)?.isOpen === true ? <span className="quiet">, not ended</span> : null}
        {isLongest ? <span className="unseen"> (longest)</span> : null}
      </span>
      <span className={`bars by-${parties.length > 1 ? 'several' : parties.join()}`} aria-hidden="true">
        {steps.map(({ startedAt, durationMs }) => (
          <span
            key={startedAt}
            title={`${lengthText(durationMs)} from ${startedAt} (UTC)`}
            style={{ left: share(Date.parse(startedAt) - startMs), width: share(durationMs) }}
          />
        ))}
      </span>
      <span className="length">{lengthText(sumOf(steps))}</span>
    </li>
  );
}

function sumOf(steps: readonly Step[]): number {
  return steps.reduce((sum, { durationMs }) => sum + durationMs, 0);
}
