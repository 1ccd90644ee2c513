import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { decisionPath, orderPath, useFilter } from '../frame/address';
import { api, useLive, usePages } from '../api/api';
import { usePeople, useSources } from '../api/books';
import { AccountChoice, Check, Choice } from '../tables/filters';
import { Age, Card, Data, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { ShortTable } from '../tables/rows';
import { DataTable } from '../tables/table';
import { deedText, orderOf, plainWords, SET_ASIDE_REASONS, setAsideText } from '../format/words';

type Execution = Schemas['SetAsideExecution'];

export function DecisionsPage(): ReactElement {
  const [{ decided, reason, accountId, source }] = useFilter();
  const filter = {
    ...(decided === undefined ? {} : { decided: 'true' as const }),
    ...(reason === undefined ? {} : { reason: reason as Execution['reason'] }),
    ...(accountId === undefined ? {} : { accountId }),
    ...(source === undefined ? {} : { source }),
  };
  const { paging, ...executions } = usePages(
    ['set aside', filter],
    (page) => api.GET('/v1/operator/executions', { params: { query: { ...filter, ...page } } }),
    (page) => page.executions,
  );
  const nameOf = usePeople();
  return (
    <>
      <Title>Decisions</Title>
      <Card title="Quarantined and unmatched reports">
        <div className="filters">
          <Choice label="Why" name="reason" options={SET_ASIDE_REASONS} nameOf={setAsideText} />
          <AccountChoice />
          <Choice label="From the source" name="source" options={useSources()} />
          <Check label="Include decided" name="decided" />
        </div>
        <Data of={executions}>
          {(rows) => (
            <DataTable
              name="Decisions"
              noun="report"
              rows={rows}
              keyOf={({ id }) => id}
              empty="Nothing waits for a decision."
              {...paging}
              columns={[
                {
                  name: 'Id',
                  text: ({ id }) => id,
                  cell: ({ id }) => <Link href={decisionPath(id)}>{id}</Link>,
                },
                {
                  name: 'Age',
                  text: ({ setAsideAt }) => setAsideAt,
                  cell: ({ setAsideAt }) => <Age at={setAsideAt} />,
                },
                {
                  name: 'Why',
                  text: ({ reason, detail }) => (reason === 'malformed' ? detail : setAsideText(reason)),
                },
                { name: 'Report', text: reportText },
                { name: 'Account', text: ({ accountId }) => accountId ?? '' },
                {
                  name: 'Order',
                  text: (execution) => orderOf(execution)?.clientOrderId ?? execution.clientOrderId ?? '',
                  cell: (execution) => <OrderLink execution={execution} />,
                },
                { name: 'Decision', text: (execution) => decisionText(execution, nameOf) },
              ]}
            />
          )}
        </Data>
      </Card>
      <DecidedLately />
    </>
  );
}

const SHOWN_DECISIONS = 10;

/** What colleagues have decided, and why. */
function DecidedLately(): ReactElement {
  const query = { decided: 'true', limit: 200 } as const;
  const executions = useLive(['set aside', 'decided'], () =>
    api.GET('/v1/operator/executions', { params: { query } }),
  );
  const nameOf = usePeople();
  return (
    <Card title="Recent decisions">
      <Data of={executions}>
        {(data) => (
          <ShortTable
            name="Recent decisions"
            rows={data.executions.filter(({ decision }) => decision !== null).slice(0, SHOWN_DECISIONS)}
            keyOf={({ id }) => id}
            empty="Nobody has decided anything yet."
            columns={[
              {
                name: 'Id',
                text: ({ id }) => id,
                cell: ({ id }) => <Link href={decisionPath(id)}>{id}</Link>,
              },
              { name: 'Report', text: reportText },
              { name: 'Account', text: ({ accountId }) => accountId ?? '' },
              { name: 'Decision', text: (execution) => decisionText(execution, nameOf) },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function OrderLink({ execution }: { readonly execution: Execution }): ReactElement {
  const order = orderOf(execution);
  if (order === undefined) return <>{execution.clientOrderId}</>;
  return <Link href={orderPath(order)}>{order.clientOrderId}</Link>;
}

function reportText({ source, type, executionId }: Execution): string {
  return [source, plainWords(type ?? 'unknown').toLowerCase(), executionId].join(' ');
}

function decisionText({ decision }: Execution, nameOf: (by: string) => string): string {
  if (decision === null) return 'open';
  const { decidedBy, decidedAt, outcome, reason } = decision;
  return `${plainWords(outcome).toLowerCase()} by ${deedText(nameOf(decidedBy), decidedAt, reason)}`;
}
