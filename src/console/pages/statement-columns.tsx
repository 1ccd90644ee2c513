import type { ReactElement } from 'react';
import type { Schemas } from '../api/schemas';
import { assignmentOf, type Answers, type FileColumn, type FileTable } from '../format/statement-answers';
import { countText } from '../format/words';

const TRADE_FIELDS = {
  executionId: 'Execution id',
  accountId: 'Account',
  clientOrderId: 'Order id',
  symbol: 'Symbol',
  side: 'Side',
  quantity: 'Quantity',
  price: 'Price',
  executedAt: 'Date or time',
  timeOfDay: 'Time of day',
  kind: 'Row type',
  busted: 'Status',
  codes: 'Codes',
  cancels: 'Cancelled id',
  closedAt: 'Closing time',
  closePrice: 'Closing price',
  position: 'Position',
};

export const FIELDS: Readonly<Record<string, string>> = {
  ...TRADE_FIELDS,
  fee: 'Fee',
  feeCurrency: 'Fee currency',
  financing: 'Financing',
  amount: 'Cash amount',
  currency: 'Currency',
  balance: 'Balance',
};

const PROOFS = {
  answer: 'answered',
  name: 'by its name',
  arithmetic: 'quantity × price fits',
  values: 'by its values',
  elimination: 'no other fits',
  earlier: 'as in earlier files',
};

interface Props {
  readonly table: FileTable;
  readonly hasMoney: boolean;
  readonly answer: (answers: Answers) => void;
}

/** The first rows of a table as the file has them. Above each column, the user says what it is. */
export function FileColumns(props: Props): ReactElement {
  const { place, columns, firstRows } = props.table;
  return (
    <div className="scrolls file-columns" role="region" aria-label={`Columns of ${place}`} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <ColumnChoice key={column.reference} {...props} column={column} />
            ))}
          </tr>
        </thead>
        <tbody>
          {firstRows.map((cells, row) => (
            <tr key={row}>
              {columns.map(({ reference, fields }, index) => (
                <td key={reference} className={fields.length === 0 ? 'quiet' : ''}>
                  {cells[index]}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function ColumnChoice({
  table,
  column,
  hasMoney,
  answer,
}: Props & { readonly column: FileColumn }): ReactElement {
  const [first] = column.fields;
  const assign = (field: string): void => {
    const needsMoney = !hasMoney && field !== '' && !(field in TRADE_FIELDS);
    answer({ ...assignmentOf(table, column, field), ...(needsMoney && { compareMoney: 'true' }) });
  };
  const all = column.fields.map(({ field }) => FIELDS[field]).join(', ');
  return (
    <th scope="col">
      {column.name || column.reference}
      <select
        aria-label={`Column ${column.reference}`}
        value={first?.field ?? ''}
        onChange={({ target }) => {
          assign(target.value);
        }}
      >
        <option value="">Not used</option>
        {Object.entries(FIELDS).map(([field, name]) => (
          <option key={field} value={field}>
            {field === first?.field ? all : name}
          </option>
        ))}
      </select>
      {first?.proof === 'suggestion' ? (
        <button
          type="button"
          aria-label={`Confirm ${column.reference}`}
          onClick={() => {
            assign(first.field);
          }}
        >
          Suggested: confirm
        </button>
      ) : (
        first && <small>{PROOFS[first.proof]}</small>
      )}
    </th>
  );
}

/** What became of each row and each column of a file. */
export function Usage({ usage }: { readonly usage: Schemas['StatementUsage'] }): ReactElement {
  const { rows, unusedRows, unusedColumns } = usage;
  const counts = Object.entries({
    ...{ trade: rows.trades, cancellation: rows.cancellations, position: rows.positions },
    ...{ 'cash movement': rows.cash, header: rows.headers },
  }).flatMap(([name, count]) => (count === 0 ? [] : countText(count, name)));
  return (
    <div className="usage">
      <p>Rows: {[...counts, `${rows.unused} not used`].join(', ')}</p>
      {unusedRows.map(({ reason, count, first }) => (
        <p key={reason} className="quiet">
          {count} not used ({reason}), first {first}
        </p>
      ))}
      {unusedColumns.length === 0 ? null : <p>Columns not used: {unusedColumns.join(', ')}</p>}
    </div>
  );
}
