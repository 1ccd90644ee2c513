import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { groupPath, useFilter } from '../address';
import { api, usePages } from '../api';
import { quantityText } from '../figures';
import { AccountChoice, Choice, FilterBar, SymbolChoice } from '../filters';
import { GROUP_STATUSES, groupStatusName, groupStatusOf, partsText, type GroupOutline } from '../groups';
import { Badge, Card, Clock, Data, Side, Title } from '../parts';
import type { Column } from '../rows';
import { DataTable } from '../table';
import { NewOrder } from '../trade';

const quantityColumn = (name: string, text: (group: GroupOutline) => string): Column<GroupOutline> => ({
  name,
  isNumber: true,
  text,
  cell: (group) => (text(group) === '' ? '' : quantityText(text(group))),
});

const COLUMNS: readonly Column<GroupOutline>[] = [
  {
    name: 'Accepted',
    isMinor: true,
    text: ({ acceptedAt }) => acceptedAt,
    cell: ({ acceptedAt }) => <Clock at={acceptedAt} />,
  },
  { name: 'Account', text: ({ accountId }) => accountId },
  {
    name: 'Group',
    text: ({ groupId }) => groupId,
    cell: (group) => (
      <Link href={groupPath(group)} className="id" title={group.groupId}>
        {group.groupId}
      </Link>
    ),
  },
  { name: 'Symbol', text: ({ symbol }) => symbol },
  { name: 'Side', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
  quantityColumn('Quantity', ({ quantity }) => quantity),
  { name: 'Terms', isMinor: true, text: partsText },
  { ...quantityColumn('Filled', ({ filledQuantity }) => filledQuantity), isMinor: true },
  { ...quantityColumn('Open', ({ openQuantity }) => openQuantity), isMinor: true },
  {
    ...quantityColumn('Protected', (group) => (group.stopLoss === undefined ? '' : group.protectedQuantity)),
    isMinor: true,
  },
  {
    name: 'Status',
    text: ({ status }) => groupStatusName(status),
    cell: (group) => <Badge {...groupStatusOf(group)} />,
  },
];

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
        more={<NewOrder accountId={filter['accountId']} symbol={filter['symbol']} />}
      >
        <Data of={groups}>
          {(rows) => (
            <DataTable
              name="Order groups"
              noun="group"
              rows={rows}
              columns={COLUMNS}
              keyOf={groupPath}
              versionOf={({ updatedAt }) => updatedAt}
              empty="No group matches. A new order with exits or slices becomes one."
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
