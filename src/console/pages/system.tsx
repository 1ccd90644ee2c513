import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, useLive, useMayMoveMoney } from '../api/api';
import { useOverview, usePeople } from '../api/books';
import { doEach } from '../actions/do-each';
import { findingOf } from '../trading/faults';
import { quantityText } from '../format/figures';
import { Age, Badge, Card, Data, Title, FundsHint } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { ShortTable, type Column } from '../tables/rows';
import { DataTable } from '../tables/table';
import { minuteText } from '../format/times';
import { capitalised, inWords, type Label } from '../format/words';

type Recovery = Schemas['Recovery'];
type Session = Schemas['FixSession'];

/** What Tekil consists of, and what of it doesn't work. */
export function SystemPage(): ReactElement {
  return (
    <>
      <Title>System</Title>
      <Checks />
      <RecoveryCard />
      <FixSessions />
    </>
  );
}

function Checks(): ReactElement {
  const overview = useOverview();
  return (
    <Card title="Components" size={7}>
      <Data of={overview}>
        {({ checks }) => (
          <ShortTable
            name="Components"
            rows={checks}
            keyOf={({ name }) => name}
            empty="No component was checked."
            columns={[
              { name: 'Component', text: ({ name }) => capitalised(name) },
              {
                name: 'State',
                text: ({ isGood }) => (isGood ? 'good' : 'needs attention'),
                cell: ({ isGood }) => (
                  <Badge text={isGood ? 'Good' : 'Needs attention'} tone={isGood ? 'done' : 'warn'} />
                ),
              },
              { name: 'Detail', text: findingOf },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function RecoveryCard(): ReactElement {
  const recovery = useLive(['recovery'], () => api.GET('/v1/operator/recovery'));
  return (
    <Card title="Recovery of lost data" size={5}>
      <Data of={recovery}>
        {(data) => (
          <>
            <p>{stateText(data)}</p>
            {data.latest === null ? null : <LatestRecovery {...data} latest={data.latest} />}
          </>
        )}
      </Data>
    </Card>
  );
}

function stateText({ isNeeded, isRunning, latest, lostActions }: Recovery): string {
  if (isRunning) return '“tekil recover” is running. No new order is accepted until it is done.';
  if (!isNeeded && lostActions.length > 0)
    return 'New orders are accepted. Lost actions wait for a decision.';
  if (!isNeeded) return 'PostgreSQL has all orders and events.';
  const isInterrupted = latest?.endedAt === null;
  return isInterrupted
    ? '“tekil recover” was interrupted. Run it again: no new order is accepted until it is done.'
    : 'PostgreSQL lacks data that it had before. Run “tekil recover”: no new order is accepted until it is done.';
}

/** A line as `tekil recover` prints it, with times that people can read. */
function lineText(line: string): string {
  return capitalised(line.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, minuteText));
}

/** What the latest run has done, and what it has left for a person. */
function LatestRecovery({
  latest: { startedAt, progress, left, isSeen },
  isRunning,
  lostActions,
}: Recovery & { readonly latest: NonNullable<Recovery['latest']> }): ReactElement {
  return (
    <>
      <h3>
        {isRunning ? 'Since' : 'The last run,'} <Age at={startedAt} />
        {isRunning ? '' : ' ago'}
      </h3>
      <ul className="lines">
        {progress.map((line) => (
          <li key={line}>{lineText(line)}</li>
        ))}
      </ul>
      {lostActions.length === 0 ? null : <LostActions lostActions={lostActions} />}
      {left.length === lostActions.length ? null : (
        <>
          <h3>{isSeen ? 'Manual steps, done' : 'Manual steps'}</h3>
          <ul className={isSeen ? 'lines quiet' : 'lines late'}>
            {left.slice(lostActions.length).map((line) => (
              <li key={line}>{lineText(line)}</li>
            ))}
          </ul>
        </>
      )}
      {left.length === 0 || isSeen ? null : (
        <Action
          name="All of it is done"
          effect="Takes these lines off “Needs attention”. Lost actions that still wait are dismissed."
          run={(reason) => api.POST('/v1/operator/recovery/seen', { body: { reason } })}
        />
      )}
    </>
  );
}

/** What operators did after the backup, and what comes back only if one of them confirms it. */
function LostActions({ lostActions }: Pick<Recovery, 'lostActions'>): ReactElement {
  const decide = (number: number, decision: 'apply' | 'dismiss', reason: string) =>
    api.POST('/v1/operator/recovery/decisions', { body: { number, decision, reason } });
  const nameOf = usePeople();
  const told = (text: string): string => lineText(inWords(text).replaceAll(/api-key:[0-9a-f]{16}/g, nameOf));
  const mayMoveMoney = useMayMoveMoney();
  const applicable = lostActions.filter(({ canBeApplied }) => canBeApplied);
  return (
    <>
      <h3>Lost actions of operators</h3>
      {applicable.length === 0 ? null : <FundsHint task="apply them again" />}
      <ul className="lines">
        {lostActions.map(({ number, text, canBeApplied }) => (
          <li key={number}>
            <p>{`${number}. ${told(text)}${canBeApplied ? '' : '. Do it again by hand, then dismiss it.'}`}</p>
            <Action
              name="Apply again"
              effect={`Repeats this action: ${told(text)}.`}
              isOffered={mayMoveMoney && canBeApplied}
              run={(reason) => decide(number, 'apply', reason)}
            />{' '}
            <Action
              name="Dismiss"
              effect={`Takes this action from the list without applying it: ${told(text)}.`}
              run={(reason) => decide(number, 'dismiss', reason)}
            />
          </li>
        ))}
      </ul>
      <Action
        name="Apply all again"
        effect={`Repeats ${applicable.length} actions in their order.`}
        isOffered={mayMoveMoney && applicable.length > 1}
        run={(reason, _, sender) =>
          doEach(applicable, ({ number }) => sender.send(decide(number, 'apply', reason)), {
            signal: sender.signal,
            nameOf: ({ number }) => `number ${number}`,
            isOrdered: true,
          })
        }
      />{' '}
    </>
  );
}

const STATES: Readonly<Record<Session['state'], Label>> = {
  up: { text: 'Up', tone: 'done' },
  down: { text: 'Down', tone: 'warn' },
  numbers_lost: { text: 'Sequence numbers lost', tone: 'warn' },
  no_answer: { text: 'Its adapter does not answer', tone: 'warn' },
};

function labelOf({ state, isOutsideSchedule }: Session): Label {
  return state === 'down' && isOutsideSchedule
    ? { text: 'Closed by its schedule', tone: 'done' }
    : STATES[state];
}

function FixSessions(): ReactElement {
  const sessions = useLive(['fix sessions'], () => api.GET('/v1/operator/fix-sessions'));
  const count = (name: string, valueOf: (session: Session) => number | null): Column<Session> => ({
    name,
    isNumber: true,
    text: (session) => String(valueOf(session) ?? ''),
    cell: (session) => quantityText(String(valueOf(session) ?? '')),
  });
  return (
    <Card title="FIX sessions">
      <Data of={sessions}>
        {(data) => (
          <DataTable
            name="FIX sessions"
            noun="session"
            rows={data.sessions}
            keyOf={({ adapter }) => adapter}
            empty="FIX_ADAPTER_URLS names the adapters whose sessions are shown here."
            columns={[
              { name: 'Venue', text: ({ source, adapter }) => source ?? adapter },
              {
                name: 'Session',
                text: (session) => labelOf(session).text,
                cell: (session) => <Badge {...labelOf(session)} />,
              },
              {
                name: 'Last message',
                text: ({ lastMessageAt }) => lastMessageAt ?? '',
                cell: ({ lastMessageAt }) => (lastMessageAt === null ? '' : <Age at={lastMessageAt} />),
              },
              count('Next incoming sequence number', (session) => session.nextNumberToReceive),
              count('Next outgoing sequence number', (session) => session.nextNumberToSend),
              count('Logons since its start', (session) => session.logons),
              count('Waiting for Kafka', (session) => session.executionsWaiting),
              count('Quarantined reports', (session) => session.reportsSetAside),
            ]}
          />
        )}
      </Data>
    </Card>
  );
}
