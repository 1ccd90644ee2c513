import type { ReactElement } from 'react';
import { api, useLive } from './api';
import { quantityText } from './figures';
import type { Schemas } from './schemas';
import { clockText } from './times';

type MassCancel = Schemas['MassCancel'];

/** Shows on every page how far each cancel-all has come, until a minute after its end. */
export function CancelProgress(): ReactElement {
  const { data, error } = useLive(['mass cancels'], () => api.GET('/v1/operator/mass-cancels'));
  return (
    <>
      {data?.massCancels.map((request) => (
        <p key={request.requestedAt} className="banner">
          {headingOf(request)}: <span>{error === null ? progressOf(request) : 'progress unknown'}</span>
        </p>
      ))}
    </>
  );
}

function headingOf({ accountId, symbol, venue, keepReducing, endedAt }: MassCancel): string {
  const scope = [
    `of ${accountId ?? 'all accounts'}`,
    ...(symbol === undefined ? [] : [`in ${symbol}`]),
    ...(venue === undefined ? [] : [`at ${venue}`]),
    ...(keepReducing === true ? ['(reducing orders stay)'] : []),
  ].join(' ');
  return endedAt === undefined
    ? `Cancelling the orders ${scope}`
    : `Cancel-all ${scope} ended at ${clockText(endedAt, Date.now())}`;
}

function progressOf({ requested, confirmed, stillOpen }: MassCancel): string {
  const text = (count: number): string => quantityText(String(count));
  return `${text(requested)} requested, ${text(confirmed)} confirmed, ${text(stillOpen)} still open`;
}
