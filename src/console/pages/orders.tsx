import { keepPreviousData } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { orderPath, useFilter, type Filter } from '../frame/address';
import { api, useLive, usePages, type Reading } from '../api/api';
import { useOrderColumns } from '../tables/columns';
import {
  AccountChoice,
  Check,
  Choice,
  FilterBar,
  SymbolChoice,
  TextFilter,
  TimeFilter,
} from '../tables/filters';
import { Card, Data, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { NewOrder } from '../orders/ticket';
import { REFUSAL_CODES, refusalText, statusName } from '../format/words';
import { CancelListed } from './cancel-listed';

const STATUSES = [
  ...['open', 'PENDING_NEW', 'NEW', 'UNACKNOWLEDGED', 'PARTIALLY_FILLED'],
  ...['FILLED', 'CANCELLED', 'REJECTED', 'EXPIRED', 'REFUSED'],
];
/** The filters that the API knows. The address has others, e.g. the order of the rows. */
const FILTERS = new Set([
  ...['accountId', 'symbol', 'status', 'attention', 'text', 'refusalCode'],
  ...['clientOrderId', 'executionId', 'requestId', 'from', 'to'],
]);

export function OrdersPage(): ReactElement {
  const [address] = useFilter();
  const filter = Object.fromEntries(
    Object.entries(address)
      .map(([name, value]) => [name, value.trim()] as const)
      .filter(([name, value]) => FILTERS.has(name) && value !== ''),
  );
  const count = useLive(
    ['order count', filter],
    () => api.GET('/v1/operator/order-count', { params: { query: filter } }),
    { placeholderData: keepPreviousData },
  );
  return (
    <>
      <Title>Orders</Title>
      <Card>
        <Filters />
      </Card>
      <Card
        title="Orders"
        more={
          <div className="actions">
            <NewOrder accountId={filter['accountId']} symbol={filter['symbol']} />
            <CancelListed key={JSON.stringify(filter)} filter={filter} count={count.data} />
          </div>
        }
      >
        <OrderList filter={filter} total={totalOf(count)} />
      </Card>
    </>
  );
}

/** The API counts no further. */
const MAX_COUNTED = 10_000;

/** The number of all orders that match, if it is known. */
function totalOf({ data, isOutdated = false }: Reading<Schemas['OrderCount']>): number | undefined {
  return data === undefined || isOutdated || data.orders >= MAX_COUNTED ? undefined : data.orders;
}

function OrderList({
  filter,
  total,
}: {
  readonly filter: Filter;
  readonly total: number | undefined;
}): ReactElement {
  const readPage = (page: { readonly limit: number; readonly cursor?: string }) =>
    api.GET('/v1/operator/orders', { params: { query: { ...filter, ...page } } });
  const { paging, ...orders } = usePages(['orders', filter], readPage, (page) => page.orders);
  const columns = useOrderColumns('page', orders.data);
  return (
    <Data of={orders}>
      {(rows) => (
        <DataTable
          name="Orders"
          noun="order"
          isBlotter
          rows={rows}
          columns={columns}
          keyOf={orderPath}
          versionOf={({ updatedAt }) => updatedAt}
          empty="No order matches."
          total={total}
          {...paging}
        />
      )}
    </Data>
  );
}

function Filters(): ReactElement {
  const [values, change] = useFilter();
  // These are only in links. They can be removed here.
  const others = ['clientOrderId', 'executionId', 'requestId'].filter((name) => values[name] !== undefined);
  return (
    <FilterBar>
      <TextFilter label="Search" name="text" hint="part of an id" />
      <AccountChoice />
      <SymbolChoice />
      <Choice label="Status" name="status" options={STATUSES} nameOf={statusName} />
      <Choice label="Refused because" name="refusalCode" options={REFUSAL_CODES} nameOf={refusalText} />
      <TimeFilter label="From (UTC)" name="from" />
      <TimeFilter label="To (UTC)" name="to" />
      <Check label="Needs attention" name="attention" />
      {others.map((name) => (
        <button
          key={name}
          type="button"
          className="button"
          onClick={() => {
            change({ [name]: '' });
          }}
        >
          {values[name]} ×
        </button>
      ))}
    </FilterBar>
  );
}
