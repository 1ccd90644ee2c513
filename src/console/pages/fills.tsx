import type { ReactElement } from 'react';
import { useFilter } from '../frame/address';
import { api, usePages } from '../api/api';
import { boundsOf, useToday } from '../api/clock';
import { useFillColumns } from '../orders/fill-columns';
import { AccountChoice, DayFilter, FilterBar, SymbolChoice, useDay } from '../tables/filters';
import { Card, Data, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';

type Fill = Schemas['AccountFill'];
type FillFilter = Partial<Record<'accountId' | 'symbol' | 'clientOrderId' | 'from' | 'to', string>>;

export type Fills = ReturnType<typeof usePages<Schemas['AllFillsPage'], Fill>>;

export function useFills(filter: FillFilter): Fills {
  return usePages(
    ['fills', filter],
    (page) => api.GET('/v1/operator/fills', { params: { query: { ...filter, ...page } } }),
    (page) => page.fills,
  );
}

/** The fills of all accounts, the latest execution first. */
export function FillsPage(): ReactElement {
  const [{ accountId, symbol }] = useFilter();
  const day = useDay('day');
  const fills = useFills({
    ...(accountId === undefined ? {} : { accountId }),
    ...(symbol === undefined ? {} : { symbol }),
    ...(day === '' ? {} : boundsOf(day)),
  });
  return (
    <>
      <Title>Fills</Title>
      <Card>
        <Filters />
      </Card>
      <Card title="Fills">
        <FillTable fills={fills} of="accounts" empty="No fill matches." />
      </Card>
    </>
  );
}

function Filters(): ReactElement {
  return (
    <FilterBar>
      <AccountChoice />
      <SymbolChoice />
      <DayFilter label="Trading day" name="day" last={useToday()} />
    </FilterBar>
  );
}

export function FillTable({
  fills,
  of,
  empty,
}: {
  readonly fills: Fills;
  readonly of: 'accounts' | 'order';
  readonly empty: string;
}): ReactElement {
  const columns = useFillColumns(of, fills.data ?? []);
  return (
    <Data of={fills}>
      {(rows) => (
        <DataTable
          name="Fills"
          noun="fill"
          isBlotter={of === 'accounts'}
          rows={rows}
          columns={columns}
          keyOf={({ source, executionId }) => `${source} ${executionId}`}
          versionOf={({ amendedBy, fees, realisedProfit }) =>
            JSON.stringify([amendedBy, fees, realisedProfit])
          }
          empty={empty}
          {...fills.paging}
        />
      )}
    </Data>
  );
}
