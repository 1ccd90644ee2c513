import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { decisionPath } from '../frame/address';
import { useSession, type Reading } from '../api/api';
import { Age, Clock, Data, Facts, textOf } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { ShortTable } from '../tables/rows';
import { setAsideText } from '../format/words';

type Life = Schemas['OrderLife'];
type Run = Schemas['WorkflowRun'];

/** Everything about an order as it is stored: the request, the answer, the evidence, each event, and its workflows. */
export function OrderRecords({
  life: { order, answer, quote, events, duplicates, setAside },
  runs,
  messages,
  fills,
}: {
  readonly life: Life;
  readonly runs: Reading<Schemas['WorkflowRunList']>;
  readonly messages: Reading<Schemas['VenueMessages']>;
  readonly fills: Reading<readonly Schemas['AccountFill'][]>;
}): ReactElement {
  return (
    <>
      <h3>Order</h3>
      <Facts of={order} />
      <h3>The answer that every retry gets</h3>
      {answer === null ? <p>It was deleted after the dedup window.</p> : <StoredAnswer answer={answer} />}
      <h3>Verdict of the quote gate</h3>
      {quote === null ? <p>The quote gate was not asked.</p> : <Facts of={quote} />}
      <h3>Events</h3>
      <ol className="records">
        {events.map(({ sequence, type, detail, recordedAt }) => (
          <li key={sequence}>
            <details>
              <summary>
                <Clock at={recordedAt} /> {type}
              </summary>
              <Facts of={detail} />
            </details>
          </li>
        ))}
      </ol>
      <h3>Fills, with their fees</h3>
      <Data of={fills}>{(rows) => <FillRecords fills={rows} />}</Data>
      <Data of={messages}>{(data) => <Messages {...data} />}</Data>
      <h3>Duplicates</h3>
      {duplicates.length === 0 ? <p>Nothing.</p> : null}
      {duplicates.map((duplicate) => (
        <p key={JSON.stringify(duplicate)}>{textOf(duplicate)}</p>
      ))}
      <h3>Executions that were not applied</h3>
      <SetAside executions={setAside} />
      <h3>Workflows</h3>
      <Data of={runs}>{(data) => <Runs runs={data.runs} />}</Data>
    </>
  );
}

function FillRecords({ fills }: { readonly fills: readonly Schemas['AccountFill'][] }): ReactElement {
  if (fills.length === 0) return <p>There are none.</p>;
  return (
    <>
      {fills.toReversed().map((fill) => (
        <details key={`${fill.source} ${fill.executionId}`}>
          <summary>
            <Clock at={fill.executedAt} /> {fill.executionId}
          </summary>
          <Facts
            of={{
              ...fill,
              fees: fill.fees?.map(({ amount, currency }) => `${amount} ${currency}`).join(', '),
            }}
          />
        </details>
      ))}
    </>
  );
}

function Messages({ commands, sent = [], reports, duplicates = [] }: Schemas['VenueMessages']): ReactElement {
  return (
    <>
      <h3>Sent to the venue</h3>
      {commands.length === 0 ? <p>No venue adapter has stored anything.</p> : null}
      {commands.map(({ sentAt, content }) => (
        <details key={JSON.stringify(content)}>
          <summary>
            <Clock at={sentAt} /> {textOf(content['command'])}
          </summary>
          <Facts of={content} />
        </details>
      ))}
      {sent.map(({ sentAt, raw }) => (
        <div key={`${sentAt} ${raw}`}>
          <Clock at={sentAt} />
          <pre>{raw}</pre>
        </div>
      ))}
      <h3>Messages of the venue</h3>
      {reports.length === 0 ? <p>None was stored.</p> : null}
      {reports.map(({ receivedAt, raw, fault }, index) => (
        // Two messages may be the same, and none ever changes its place.
        <div key={index}>
          <Clock at={receivedAt} /> {fault === null ? '' : <span className="late">quarantined: {fault}</span>}
          <pre>{raw}</pre>
        </div>
      ))}
      {duplicates.map((duplicate) => (
        <p key={JSON.stringify(duplicate)}>The adapter got it again: {textOf(duplicate)}</p>
      ))}
    </>
  );
}

function StoredAnswer({
  answer: { statusCode, body, ...times },
}: {
  readonly answer: NonNullable<Life['answer']>;
}): ReactElement {
  return (
    <>
      <pre>
        {statusCode} {body}
      </pre>
      <Facts of={times} />
    </>
  );
}

function SetAside({ executions }: { readonly executions: Life['setAside'] }): ReactElement {
  return (
    <ShortTable
      name="Executions that were not applied"
      rows={executions}
      keyOf={({ id }) => id}
      empty="There are none."
      columns={[
        { name: 'Id', text: ({ id }) => id, cell: ({ id }) => <Link href={decisionPath(id)}>{id}</Link> },
        { name: 'Execution', text: ({ type, executionId }) => `${type ?? ''} ${executionId ?? ''}` },
        { name: 'Why', text: ({ reason }) => setAsideText(reason) },
        { name: 'Decision', text: ({ decision }) => decision?.decision ?? 'open' },
      ]}
    />
  );
}

/** Leads to the run in the Temporal UI, if its address is known. Without a run id, it leads to the latest run. */
export function RunLink({
  run: { workflowId, runId },
  children,
}: {
  readonly run: { readonly workflowId: string; readonly runId?: string };
  readonly children: string;
}): ReactElement {
  const { temporalUiUrl, temporalNamespace = '' } = useSession() ?? {};
  if (temporalUiUrl === undefined) return <>{children}</>;
  const path = [
    'namespaces',
    temporalNamespace,
    'workflows',
    workflowId,
    ...(runId === undefined ? [] : [runId, 'history']),
  ];
  return <a href={[temporalUiUrl, ...path.map(encodeURIComponent)].join('/')}>{children}</a>;
}

function Runs({ runs }: { readonly runs: readonly Run[] }): ReactElement {
  return (
    <ShortTable
      name="Workflows"
      rows={runs}
      keyOf={({ runId }) => runId}
      empty="Temporal no longer knows any."
      columns={[
        {
          name: 'Workflow',
          text: ({ workflowId }) => workflowId,
          cell: (run) => <RunLink run={run}>{run.workflowId}</RunLink>,
        },
        { name: 'Status', text: ({ status }) => status.toLowerCase() },
        {
          name: 'Started',
          text: ({ startedAt }) => startedAt,
          cell: ({ startedAt }) => <Age at={startedAt} />,
        },
        { name: 'Waits for', text: waitsFor },
      ]}
    />
  );
}

function waitsFor({ activities }: Run): string {
  return activities
    .map(({ name, attempt, lastFailure }) => `${name}, attempt ${attempt}: ${lastFailure ?? 'running'}`)
    .join('; ');
}
