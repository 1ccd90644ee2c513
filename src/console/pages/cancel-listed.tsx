import { useState, type ReactElement } from 'react';
import { Action } from '../actions/action';
import type { Filter } from '../frame/address';
import { api, readAll, type Answer } from '../api/api';
import { doEach } from '../actions/do-each';
import type { Order, Schemas } from '../api/schemas';
import { ListedStopsWarning } from '../trading/cancel-all';
import { countText, namesText } from '../format/words';
import type { Sender } from '../actions/sender';

type Count = Schemas['OrderCount'];

/** Cancels the open orders that the filters of the page show, and nothing else. */
export function CancelListed({
  filter,
  count,
}: {
  readonly filter: Filter;
  readonly count: Count | undefined;
}): ReactElement | null {
  const [asked, setAsked] = useState(0);
  if (count === undefined) return null;
  const { openOrders, accounts, accountIds } = count;
  const what = `${countText(openOrders, 'open order')} of ${namesText(accountIds, accounts)}`;
  return (
    <>
      {asked === 0 ? null : <Progress asked={asked} count={count} />}
      <Action
        name="Cancel open orders"
        isDangerous
        isOffered={openOrders > 0}
        effect={
          openOrders === 0
            ? 'No open order is left.'
            : `Asks the venue to cancel ${what}: those that the filters of this page show, and none that comes later.`
        }
        // Without a number, which would change while somebody answers.
        question={() => (accounts > 1 ? 'This concerns several accounts. Cancel them all?' : undefined)}
        run={(reason, _, sender) => cancelListed(sender, filter, reason)}
        onDone={() => {
          setAsked(openOrders);
        }}
      >
        <ListedStopsWarning filter={filter} />
      </Action>
    </>
  );
}

/** Cancels each order by itself, because `cancel-all` lacks most filters of the page. */
async function cancelListed(sender: Sender, filter: Filter, reason: string): Promise<Answer<unknown>> {
  const listed: Filter = { status: 'open', ...filter };
  const orders = await readAll(
    (page) => api.GET('/v1/operator/orders', { params: { query: { ...listed, ...page } } }),
    (page) => page.orders,
    Infinity,
  );
  const cancel = async ({ accountId, clientOrderId }: Order): Promise<Answer<unknown>> => {
    const params = { path: { accountId, clientOrderId } };
    const answer = await sender.send(
      api.POST('/v1/operator/orders/{accountId}/{clientOrderId}/cancel', {
        params,
        body: { reason },
      }),
    );
    // An order that has ended in the meantime needs no cancel.
    return answer.refusal?.code === 'ORDER_NOT_CANCELLABLE' ? { data: undefined } : answer;
  };
  return doEach(orders, cancel, {
    nameOf: (order) => `${order.clientOrderId} of ${order.accountId}`,
    accountOf: (order) => order.accountId,
    signal: sender.signal,
  });
}

function Progress({ asked, count }: { readonly asked: number; readonly count: Count }): ReactElement {
  const ended = Math.max(0, asked - count.openOrders);
  return (
    <output className="quiet">
      {ended} of {asked} have ended, {count.cancelsRequested} wait for an answer of the venue
    </output>
  );
}
