import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, useLive } from '../api/api';
import { quantityText } from '../format/figures';
import type { Schemas } from '../api/schemas';
import { clockText } from '../format/times';

type MassCancel = Schemas['MassCancel'];

/** Shows on every page how far each cancel-all has come, until a minute after its end. */
export function CancelProgress(): ReactElement {
  const { data, error } = useLive(['mass cancels'], () => api.GET('/v1/operator/mass-cancels'));
  return (
    <>
      {data?.massCancels.map((request) => (
        <div key={request.requestedAt} className="banner acting">
          <p>
            {headingOf(request)}: <span>{error === null ? progressOf(request) : 'progress unknown'}</span>
          </p>
          <Withdraw request={request} />
        </div>
      ))}
    </>
  );
}

function Withdraw({
  request: { massCancelId = '', endedAt },
}: {
  readonly request: MassCancel;
}): ReactElement {
  return (
    <Action
      name="Withdraw cancel-all"
      isOffered={endedAt === undefined}
      effect="It requests no further cancel, so an order whose cancel the venue refuses stays open. The cancels that it has requested stay."
      run={(reason) =>
        api.POST('/v1/operator/mass-cancels/{massCancelId}/withdraw', {
          params: { path: { massCancelId } },
          body: { reason },
        })
      }
    />
  );
}

function headingOf({ accountId, symbol, venue, keepReducing, endedAt, withdrawnBy }: MassCancel): string {
  const scope = [
    `of ${accountId ?? 'all accounts'}`,
    ...(symbol === undefined ? [] : [`in ${symbol}`]),
    ...(venue === undefined ? [] : [`at ${venue}`]),
    ...(keepReducing === true ? ['(reducing orders stay)'] : []),
  ].join(' ');
  return endedAt === undefined
    ? `Cancelling the orders ${scope}`
    : `Cancel-all ${scope} ${withdrawnBy === undefined ? 'ended' : 'was withdrawn'} at ${clockText(endedAt, Date.now())}`;
}

function progressOf({ requested, confirmed, stillOpen }: MassCancel): string {
  const text = (count: number): string => quantityText(String(count));
  return `${text(requested)} requested, ${text(confirmed)} confirmed, ${text(stillOpen)} still open`;
}
