import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, usePages } from '../api/api';
import { usePeople } from '../api/books';
import { Card, Clock, Data } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { countText, deedText } from '../format/words';

type Statement = Schemas['Statement'];

export type StatedDay = Readonly<Record<'accountId' | 'from' | 'to', string>>;

/** The statements that were compared. One that was imported by mistake can be withdrawn. */
export function Statements({ day }: { readonly day?: StatedDay }): ReactElement {
  const nameOf = usePeople();
  const { paging, ...statements } = usePages(
    ['statements', day],
    (page) => api.GET('/v1/operator/statements', { params: { query: { ...day, ...page } } }),
    (page) => page.statements,
  );
  return (
    <Card title={day === undefined ? 'Statements' : 'Statements of the broker'}>
      <Data of={statements}>
        {(rows) => (
          <DataTable
            name="Statements"
            noun="statement"
            sortKey="sort-statements"
            rows={rows}
            keyOf={({ id }) => id}
            empty="No statement was compared yet."
            {...paging}
            columns={[
              { name: 'Source', text: ({ source }) => source },
              { name: 'Name', text: ({ name }) => name },
              {
                name: 'Content',
                text: ({ trades, positions }) =>
                  `${countText(trades, 'trade')}, ${countText(positions, 'position')}`,
              },
              { name: 'Covers', text: periodText },
              {
                name: 'Imported',
                text: ({ importedAt }) => importedAt,
                cell: ({ importedAt }) => <Clock at={importedAt} />,
              },
              { name: 'By', text: ({ importedBy }) => nameOf(importedBy) },
              {
                name: 'Withdrawn',
                text: (statement) => withdrawalText(statement, nameOf),
                acts: ({ withdrawal }) => withdrawal === null,
                cell: (statement) =>
                  statement.withdrawal === null ? (
                    <Withdraw statement={statement} />
                  ) : (
                    withdrawalText(statement, nameOf)
                  ),
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function periodText({ coversFrom, coversTo }: Statement): string {
  return coversFrom === null || coversTo === null
    ? ''
    : `${minuteText(coversFrom)} to ${minuteText(coversTo)}`;
}

function withdrawalText({ withdrawal }: Statement, nameOf: (by: string) => string): string {
  return withdrawal === null ? '' : deedText(nameOf(withdrawal.by), withdrawal.at, withdrawal.reason);
}

function Withdraw({ statement: { id, name } }: { readonly statement: Statement }): ReactElement {
  return (
    <Action
      name="Withdraw"
      title="Withdraw this statement"
      effect={`${name} no longer applies, but what was adopted from it stays booked. Its open breaks stay until a second operator accepts them. Importing it again undoes this.`}
      run={(reason) =>
        api.POST('/v1/operator/statements/{statementId}/withdraw', {
          params: { path: { statementId: id } },
          body: { reason },
        })
      }
    />
  );
}
