import type { ReactElement } from 'react';
import { accountColumn } from '../tables/account-column';
import { groupPath } from '../frame/address';
import { quantityText } from '../format/figures';
import { groupStatusName, groupStatusOf, partsText, shortfallOf, type GroupOutline } from './groups';
import { Badge, Clock, Id, Side } from '../frame/parts';
import type { Column } from '../tables/rows';

const quantityColumn = (name: string, text: (group: GroupOutline) => string): Column<GroupOutline> => ({
  name,
  isNumber: true,
  text,
  cell: (group) => (text(group) === '' ? '' : quantityText(text(group))),
});

export const GROUP_COLUMNS: readonly Column<GroupOutline>[] = [
  {
    name: 'Accepted',
    under: 'Symbol',
    isMinor: true,
    text: ({ acceptedAt }) => acceptedAt,
    cell: ({ acceptedAt }) => <Clock at={acceptedAt} />,
  },
  { ...accountColumn(), under: 'Group' },
  {
    name: 'Group',
    text: ({ groupId }) => groupId,
    cell: (group) => <Id id={group.groupId} href={groupPath(group)} />,
  },
  { name: 'Symbol', text: ({ symbol }) => symbol },
  { name: 'Side', text: ({ side }) => side, cell: ({ side }) => <Side side={side} /> },
  { ...quantityColumn('Quantity', ({ quantity }) => quantity), under: 'Side' },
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
    cell: (group) => <GroupStatus group={group} />,
  },
];

/** The status of a group, and what it doesn't protect or has left undone. */
export function GroupStatus({ group }: { readonly group: GroupOutline }): ReactElement {
  const { text, tone } = groupStatusOf(group);
  const shortfall = shortfallOf(group);
  return (
    <span className="group-status">
      <Badge text={text} tone={tone} />
      {shortfall === undefined ? null : (
        <span className={tone === 'bad' ? 'fault' : 'late'}> {shortfall}</span>
      )}
    </span>
  );
}
