import type { ReactElement } from 'react';
import { groupPath, useFilter } from '../frame/address';
import { api, usePages } from '../api/api';
import { AccountChoice, Choice, FilterBar, SymbolChoice } from '../tables/filters';
import { GROUP_COLUMNS } from '../orders/group-columns';
import { GROUP_STATUSES, groupStatusName } from '../orders/groups';
import { Card, Data, Title } from '../frame/parts';
import { DataTable } from '../tables/table';
import { NewOrder } from '../orders/ticket';

const FILTERS = new Set(['accountId', 'symbol', 'status']);

/** The brackets and TWAPs of all accounts, newest first. */
export function GroupsPage(): ReactElement {
  const [address] = useFilter();
  const filter = Object.fromEntries(Object.entries(address).filter(([name]) => FILTERS.has(name)));
  const { paging, ...groups } = usePages(
    ['groups', filter],
    (page) => api.GET('/v1/operator/order-groups', { params: { query: { ...filter, ...page } } }),
    (page) => page.groups,
  );
  return (
    <>
      <Title>Order groups</Title>
      <Card>
        <Filters />
      </Card>
      <Card
        title="Order groups"
        more={<NewOrder kind="bracket" accountId={filter['accountId']} symbol={filter['symbol']} />}
      >
        <Data of={groups}>
          {(rows) => (
            <DataTable
              name="Order groups"
              noun="group"
              rows={rows}
              columns={GROUP_COLUMNS}
              keyOf={groupPath}
              versionOf={({ updatedAt }) => updatedAt}
              empty="No group matches. “New order” places a bracket or a TWAP."
              {...paging}
            />
          )}
        </Data>
      </Card>
    </>
  );
}

function Filters(): ReactElement {
  return (
    <FilterBar>
      <AccountChoice />
      <SymbolChoice />
      <Choice label="Status" name="status" options={['open', ...GROUP_STATUSES]} nameOf={groupStatusName} />
    </FilterBar>
  );
}
