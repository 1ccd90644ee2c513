import type { ReactElement } from 'react';
import { orderPath, useFilter } from '../frame/address';
import { api, useMayAct, usePages } from '../api/api';
import { usePeople, useSources } from '../api/books';
import {
  accountText,
  decisionText,
  kindText,
  referenceText,
  versionText,
  type Difference,
} from '../format/differences';
import { AccountChoice, Check, Choice } from '../tables/filters';
import { Age, Card, Data, Id, Title } from '../frame/parts';
import type { Column } from '../tables/rows';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { DIFFERENCE_KINDS, differenceText } from '../format/words';
import { DifferenceDecision } from './difference-decision';
import { DifferenceGroups, type DifferenceFilter } from './difference-groups';
import { StatementUpload } from './statement-upload';
import { Statements, type StatedDay } from './statements';

export function ReconciliationPage(): ReactElement {
  return (
    <>
      <Title>Reconciliation</Title>
      {useMayAct() ? <StatementUpload /> : null}
      <Differences />
      <Statements />
    </>
  );
}

function Differences(): ReactElement {
  const [{ closed, source, accountId, kind }] = useFilter();
  const filter: DifferenceFilter = {
    ...(source === undefined ? {} : { source }),
    ...(accountId === undefined ? {} : { accountId }),
    ...(kind === undefined ? {} : { kind: kind as Difference['kind'] }),
  };
  const query = { ...filter, ...(closed === undefined ? {} : { closed: 'true' as const }) };
  return (
    <Card title="Breaks">
      <div className="filters">
        <Choice label="From the source" name="source" options={useSources()} />
        <AccountChoice />
        <Choice label="Break" name="kind" options={DIFFERENCE_KINDS} nameOf={differenceText} />
        <Check label="Include closed" name="closed" />
      </div>
      <DifferenceGroups filter={filter} />
      <BreakTable query={query} />
    </Card>
  );
}

/** The broker's statements of an account's trading day, and their breaks with what was decided. */
export function DayReconciliation({ accountId, from, to }: StatedDay): ReactElement {
  return (
    <>
      <Statements day={{ accountId, from, to }} />
      <Card title="Breaks">
        <BreakTable query={{ accountId, from, to, closed: 'true' }} />
      </Card>
    </>
  );
}

function BreakTable({
  query,
}: {
  readonly query: DifferenceFilter & Partial<StatedDay> & { readonly closed?: 'true' };
}): ReactElement {
  const { paging, ...differences } = usePages(
    ['differences', query],
    (page) => api.GET('/v1/operator/differences', { params: { query: { ...query, ...page } } }),
    (page) => page.differences,
  );
  const nameOf = usePeople();
  return (
    <Data of={differences}>
      {(rows) => (
        <DataTable
          name="Breaks"
          noun="break"
          rows={rows}
          keyOf={({ id }) => id}
          empty="There are no breaks."
          {...paging}
          columns={columnsOf(nameOf)}
        />
      )}
    </Data>
  );
}

function columnsOf(nameOf: (by: string) => string): readonly Column<Difference>[] {
  return [
    { name: 'Break', isMinor: true, text: kindText },
    { name: 'Symbol', text: ({ symbol }) => symbol },
    { name: 'Statement', text: (difference) => versionText(difference, 'theirs') },
    { name: 'Tekil', text: (difference) => versionText(difference, 'ours') },
    {
      // Who has decided it and why can be long, so it follows the two versions.
      name: 'Decision',
      text: (difference) => decisionText(difference, nameOf),
      cell: (difference) => <DifferenceDecision difference={difference} />,
    },
    { name: 'Account', text: accountText },
    {
      name: 'Trade',
      text: referenceText,
      cell: (difference) => (
        <span className="elastic" title={referenceText(difference)}>
          {referenceText(difference)}
        </span>
      ),
    },
    {
      name: 'Executed',
      text: ({ theirs, ours }) => minuteText(theirs?.executedAt ?? ours?.executedAt ?? ''),
    },
    {
      name: 'Order',
      text: ({ clientOrderId }) => clientOrderId ?? '',
      cell: (difference) => <OrderLink difference={difference} />,
    },
    { name: 'Id', text: ({ id }) => id },
    { name: 'Found', text: ({ foundAt }) => foundAt, cell: ({ foundAt }) => <Age at={foundAt} /> },
  ];
}

function OrderLink({ difference }: { readonly difference: Difference }): ReactElement | null {
  const { accountId, clientOrderId } = difference;
  if (accountId === null || clientOrderId === null) return null;
  return <Id id={clientOrderId} href={orderPath({ accountId, clientOrderId })} />;
}
