import { useMemo, type ReactElement } from 'react';
import { groupWorkflowId } from '../../domain/order-groups/group';
import { Action } from '../actions/action';
import { orderPath } from '../frame/address';
import { api, useLive, useSession } from '../api/api';
import { useOrderColumns } from '../tables/columns';
import { percentOf, quantityText } from '../format/figures';
import { GroupStatus } from '../orders/group-columns';
import { isLiveGroup, partsText, progressText, ROLE_NAMES } from '../orders/groups';
import { Card, Data, Title } from '../frame/parts';
import { PriceChart, type PriceLevel } from '../quotes/price-chart';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { attentionText, inWords, sideName } from '../format/words';
import { useFills } from './fills';
import { RunLink } from './order-records';

type Group = Schemas['OrderGroup'];

/** The summary has these, and the orders of a group come without their fees. */
const LEFT_OUT = new Set(['Account', 'Symbol', 'Time in force', 'Fees']);

export function GroupPage(path: Pick<Group, 'accountId' | 'groupId'>): ReactElement {
  const reading = useLive(['group', path], () =>
    api.GET('/v1/operator/order-groups/{accountId}/{groupId}', { params: { path } }),
  );
  return (
    <>
      <Title>{`Order group ${path.groupId} of ${path.accountId}`}</Title>
      <Data of={reading}>
        {(group) => (
          <>
            <Summary group={group} />
            <Card title="Orders">
              <Orders group={group} />
            </Card>
            <Card title="Price since then">
              <Prices group={group} />
            </Card>
          </>
        )}
      </Data>
    </>
  );
}

function Summary({ group }: { readonly group: Group }): ReactElement {
  const { accountId, groupId, side, quantity, symbol, attention, nextStep, twap, entry } = group;
  const [first] = group.orders;
  const isHeld = twap === undefined && entry === undefined;
  const position = side === 'buy' ? 'Long' : 'Short';
  return (
    <section className="card order" aria-label="Order group">
      <div>
        <h2>
          <span>
            <span className={side}>
              {isHeld ? position : sideName(side)} {quantityText(quantity)} {symbol}
            </span>
            , {partsText(group)}
          </span>
          <GroupStatus group={group} />
        </h2>
        <p className="quiet">
          {accountId} · {groupId}
          <GroupWorkflow group={group} />
        </p>
        <p>
          {isHeld ? null : (
            <progress
              className="wide"
              value={Math.min(percentOf(group.filledQuantity, quantity), 100)}
              max={100}
              aria-hidden="true"
            />
          )}
          {progressText(group)}
        </p>
        {group.status === 'REFUSED' && first !== undefined ? <Refusal order={first} /> : null}
        {nextStep === undefined ? null : <p className="quiet">Next step: {nextStep}.</p>}
        {attention === null ? null : <p className="late">{attentionText(attention)}</p>}
      </div>
      <div className="actions">
        <Action
          name="Cancel the group"
          isDangerous
          isOffered={isLiveGroup(group)}
          effect={`Cancels the open orders of the group, which places no further one. The position stays${twap === undefined ? ', without its exits' : ''}.`}
          run={(reason) =>
            api.POST('/v1/operator/order-groups/{accountId}/{groupId}/cancel', {
              params: { path: { accountId, groupId } },
              body: { reason },
            })
          }
        />
      </div>
    </section>
  );
}

function GroupWorkflow({ group }: { readonly group: Group }): ReactElement | null {
  if (useSession()?.temporalUiUrl === undefined || group.status === 'REFUSED') return null;
  return (
    <>
      {' · '}
      <RunLink run={{ workflowId: groupWorkflowId(group) }}>its workflow in Temporal</RunLink>
    </>
  );
}

/** A group is refused with its first order, whose timeline says why. */
function Refusal({
  order: { accountId, clientOrderId },
}: {
  readonly order: Schemas['Order'];
}): ReactElement {
  const path = { accountId, clientOrderId };
  const life = useLive(['order', path], () =>
    api.GET('/v1/operator/orders/{accountId}/{clientOrderId}', { params: { path } }),
  );
  return (
    <Data of={life}>
      {({ events }) => {
        const detail = events.find(({ type }) => type === 'REFUSED')?.detail['detail'];
        return typeof detail === 'string' ? <p className="late">Refused: {inWords(detail)}.</p> : null;
      }}
    </Data>
  );
}

function Orders({ group }: { readonly group: Group }): ReactElement {
  const all = useOrderColumns('page');
  const columns = useMemo(
    () => [
      {
        name: 'Role',
        text: ({ role }: Schemas['Order']) => (role === undefined ? '' : ROLE_NAMES[role]),
      },
      ...all.filter(({ name }) => !LEFT_OUT.has(name)),
    ],
    [all],
  );
  return (
    <DataTable
      name="Orders"
      noun="order"
      rows={group.orders}
      columns={columns}
      keyOf={orderPath}
      versionOf={({ updatedAt }) => updatedAt}
      empty="The group has no order."
    />
  );
}

function Prices({ group }: { readonly group: Group }): ReactElement {
  const { accountId, symbol, acceptedAt, orders } = group;
  const fills = useFills({ accountId, symbol, from: acceptedAt });
  const own = new Set(orders.map(({ clientOrderId }) => clientOrderId));
  return (
    <Data of={fills}>
      {(rows) => (
        <PriceChart
          symbol={symbol}
          sinceMs={Date.parse(acceptedAt)}
          fills={rows.filter(({ clientOrderId }) => own.has(clientOrderId))}
          levels={levelsOf(group)}
        />
      )}
    </Data>
  );
}

/** The present price of each role: that of its last order, or the requested one until it has an order. */
function levelsOf({ orders, entry, stopLoss, takeProfit, twap }: Group): PriceLevel[] {
  const requested = { entry, stopLoss, takeProfit, slice: twap };
  return Object.entries(ROLE_NAMES).flatMap(([role, name]) => {
    const prices: { readonly stopPrice?: string; readonly limitPrice?: string } | undefined =
      orders.findLast((order) => order.role === role) ?? requested[role as keyof typeof requested];
    const price = prices?.stopPrice ?? prices?.limitPrice;
    return price === undefined ? [] : [{ name, price, isSubject: true }];
  });
}
