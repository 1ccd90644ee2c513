import { useState, type ReactElement } from 'react';
import { Action, filledIn, textIn } from '../actions/action';
import { AccountField } from '../actions/fields';
import type { Change } from '../actions/sender';
import { api, useLive } from '../api/api';
import type { Schemas } from '../api/schemas';
import { quantityText } from '../format/figures';
import { countText } from '../format/words';

type Count = Schemas['OpenOrderCount'];

/** The cancel-all that the fields `accountId` and `keepReducing` of a dialog ask for. */
export function cancelAllIn(form: FormData, reason: string): Change<Count> {
  const spared = form.has('keepReducing') ? { keepReducing: true } : {};
  return api.POST('/v1/operator/cancel-all', {
    body: { ...filledIn(form, ['accountId']), ...spared, reason },
  });
}

/** Cancels the open orders and groups of one account or of all, whatever the trading state is. */
export function CancelAll({ accountId = '' }: { readonly accountId?: string | undefined }): ReactElement {
  const chosen = (form: FormData): string => textIn(form, 'accountId') || 'all accounts';
  return (
    <Action
      name="Cancel all orders"
      isDangerous
      effect={(form) =>
        `Asks the venues to cancel the open orders and groups of ${chosen(form)}. The trading state stays as it is.`
      }
      question={(form) => `This concerns all open orders of ${chosen(form)}. Cancel them?`}
      run={(reason, form) => cancelAllIn(form, reason)}
    >
      {(form) => (
        <>
          <AccountField label="Whose orders" hint="all accounts" initial={accountId} />
          <Concerned accountId={textIn(form, 'accountId')} />
        </>
      )}
    </Action>
  );
}

function Concerned({ accountId }: { readonly accountId: string }): ReactElement {
  const count = useCancelCount(accountId);
  return (
    <>
      <p>Open now: {count === undefined ? 'not known yet' : openText(count)}.</p>
      <SpareStops count={count} />
    </>
  );
}

/** What a cancel-all would reach. Undefined if that isn't known, because no dialog waits for it. */
export function useCancelCount(accountId: string): Count | undefined {
  const query = accountId === '' ? {} : { accountId };
  const { data, error } = useLive(['open orders', query], () =>
    api.GET('/v1/operator/cancel-all', { params: { query } }),
  );
  return error === null ? data : undefined;
}

export function openText({ openOrders, protectiveStops }: Count): string {
  return `${countText(openOrders, 'order')}, with ${stopsText(protectiveStops)}`;
}

/** The choice to keep the stops, and the warning without it. */
export function SpareStops({
  count,
  cancels = true,
}: {
  readonly count: Count | undefined;
  readonly cancels?: boolean;
}): ReactElement {
  const [spares, setSpares] = useState(false);
  return (
    <>
      <label className="check choice">
        <input
          type="checkbox"
          name="keepReducing"
          disabled={!cancels}
          onChange={({ target }) => {
            setSpares(target.checked);
          }}
        />
        <span>Spare the stops, and other orders that only reduce a position</span>
      </label>
      {cancels && !spares ? <StopsWarning stops={count?.protectiveStops} /> : null}
    </>
  );
}

/** The warning of every dialog that cancels orders. `stops` is undefined if their number isn't known. */
function StopsWarning({ stops }: { readonly stops: number | undefined }): ReactElement | null {
  if (stops === 0) return null;
  return (
    <p className="question">
      This removes {stops === undefined ? 'all stops that protect positions' : stopsText(stops)}. The
      positions stay open.
    </p>
  );
}

/** The same for the orders that a filter of the blotter selects. */
export function ListedStopsWarning({
  filter,
}: {
  readonly filter: Readonly<Record<string, string>>;
}): ReactElement {
  const { data, error } = useLive(['order count', filter], () =>
    api.GET('/v1/operator/order-count', { params: { query: filter } }),
  );
  return (
    <StopsWarning stops={data === undefined || error !== null ? undefined : (data.protectiveStops ?? 0)} />
  );
}

function stopsText(count: number): string {
  return count === 1
    ? '1 stop that protects a position'
    : `${quantityText(String(count))} stops that protect positions`;
}
