import type { ReactElement } from 'react';
import { exactMoney, multiply, priceText, quantityText } from '../format/figures';
import { ShortTable } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import type { FileTable } from '../format/statement-answers';
import { FIELDS } from './statement-columns';

type Preview = Schemas['StatementPreview'];
type Money = Preview['firstBalances'][number];

const timeText = (time = ''): string => time.slice(0, 19).replace('T', ' ');

function amountText({ amount, currency }: Money): string {
  return currency === undefined ? amount : `${exactMoney(amount, currency)} ${currency}`;
}

/** The first trades, positions and cash as they would be imported. */
export function FirstLines({ preview }: { readonly preview: Preview }): ReactElement {
  const { firstTrades, firstPositions, firstCash, firstBalances, format } = preview;
  const cash = [
    ...firstCash,
    ...firstBalances.map(({ at, ...money }) => ({ kind: 'BALANCE', occurredAt: at, ...money })),
  ];
  const feeColumn = {
    name: 'Fees',
    isNumber: true,
    text: ({ fees = [] }: Preview['firstTrades'][number]) => fees.map(amountText).join(', ') || 'none',
  } as const;
  return (
    <div className="first-lines">
      {firstTrades.length === 0 ? null : (
        <ShortTable
          name="First trades"
          rows={firstTrades}
          keyOf={(trade) => String(firstTrades.indexOf(trade))}
          empty=""
          columns={[
            { name: 'Trade', text: ({ executionId }) => executionId },
            { name: 'Executed (UTC)', text: ({ executedAt }) => timeText(executedAt) },
            { name: 'Account', text: ({ accountId }) => accountId ?? '' },
            { name: 'Side', text: ({ side, busted }) => (busted ? `${side} (busted)` : side) },
            { name: 'Quantity', isNumber: true, text: ({ quantity }) => quantityText(quantity) },
            { name: 'Symbol', text: ({ symbol }) => symbol },
            { name: 'Price', isNumber: true, text: ({ price }) => priceText(price) },
            {
              name: 'Quantity × price',
              isNumber: true,
              text: ({ quantity, price }) => quantityText(multiply(quantity, price)),
            },
            ...(format.compareMoney === true ? [feeColumn] : []),
          ]}
        />
      )}
      {firstPositions.length === 0 ? null : (
        <ShortTable
          name="First positions"
          rows={firstPositions}
          keyOf={({ accountId, symbol }) => `${accountId} ${symbol}`}
          empty=""
          columns={[
            { name: 'Account', text: ({ accountId }) => accountId },
            { name: 'Symbol', text: ({ symbol }) => symbol },
            { name: 'Position', isNumber: true, text: ({ position }) => quantityText(position) },
          ]}
        />
      )}
      {cash.length === 0 ? null : (
        <ShortTable
          name="First cash movements and balances"
          rows={cash}
          keyOf={(line) => String(cash.indexOf(line))}
          empty=""
          columns={[
            { name: 'Cash', text: ({ kind }) => kind.toLowerCase() },
            { name: 'Time (UTC)', text: ({ occurredAt }) => timeText(occurredAt) },
            { name: 'Amount', isNumber: true, text: amountText },
          ]}
        />
      )}
    </div>
  );
}

export const CONFIRM = 'confirm';

/** Shown before the first import of a layout. Its button submits the form around it. */
export function Confirmation({
  preview,
  isBusy,
}: {
  readonly preview: Preview;
  readonly isBusy: boolean;
}): ReactElement {
  return (
    <section className="confirmation" aria-label="Confirm the layout">
      <h3>Is this how the file should be read?</h3>
      <p>
        You confirm it once. To change a field, choose it above its column.
        {preview.format.compareMoney === true ? '' : ' Fees and cash are not read.'}
      </p>
      {preview.tables.map((table) => (
        <Samples key={table.place} table={table} />
      ))}
      <button type="submit" name={CONFIRM} className="button main" disabled={isBusy}>
        Confirm and compare
      </button>
    </section>
  );
}

function Samples({ table: { place, columns } }: { readonly table: FileTable }): ReactElement {
  const used = columns.flatMap((column) => column.fields.map(({ field }) => ({ ...column, field })));
  const unused = columns.filter(({ name, sample, fields }) => fields.length === 0 && name + sample !== '');
  return (
    <div className="samples">
      <ShortTable
        name={`Fields of ${place}`}
        rows={used}
        keyOf={({ field, reference }) => `${field} ${reference}`}
        empty="No column is used."
        columns={[
          { name: 'Field', text: ({ field }) => FIELDS[field] ?? field },
          { name: 'Column', text: ({ reference }) => reference },
          { name: 'Sample', text: ({ sample }) => sample },
        ]}
      />
      <ShortTable
        name={`Unused columns of ${place}`}
        rows={unused}
        keyOf={({ reference }) => reference}
        empty="All columns are used."
        columns={[
          { name: 'Not used', text: ({ reference }) => reference },
          { name: 'Sample', text: ({ sample }) => sample },
        ]}
      />
    </div>
  );
}
