import type { ReactElement } from 'react';
import { useInstruments } from '../api/books';
import type { Schemas } from '../api/schemas';
import { quantityText } from '../format/figures';
import { groupPath } from '../frame/address';
import { Card, Id } from '../frame/parts';
import { ShortTable, type Column } from '../tables/rows';
import { exitText, type GroupExits } from './exit-changes';

const MAX_SHOWN = 20;

/** The stop losses and take profits of a position, with their groups. */
export function Exits({ position }: { readonly position: Schemas['Position'] }): ReactElement | null {
  const { accountId, symbol, exits } = position;
  const instrument = useInstruments()(symbol);
  if (exits === undefined) return null;
  const columns: Column<GroupExits>[] = [
    {
      name: 'Group',
      text: ({ groupId }) => groupId,
      cell: ({ groupId }) => <Id id={groupId} href={groupPath({ accountId, groupId })} />,
    },
    {
      name: 'Quantity',
      under: 'Group',
      isNumber: true,
      text: ({ openQuantity }) => quantityText(openQuantity),
    },
    { name: 'Stop loss', text: (group) => exitText(group, 'stopLoss', instrument) },
    { name: 'Take profit', under: 'Stop loss', text: (group) => exitText(group, 'takeProfit', instrument) },
  ];
  return (
    <Card title="Exits">
      <ShortTable
        name="Exits"
        rows={exits.slice(0, MAX_SHOWN)}
        columns={columns}
        keyOf={({ groupId }) => groupId}
        empty=""
      />
      {exits.length <= MAX_SHOWN ? null : <p className="quiet">These are the oldest {MAX_SHOWN} groups.</p>}
    </Card>
  );
}
