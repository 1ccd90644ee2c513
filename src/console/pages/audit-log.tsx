import { Dialog } from '@base-ui/react/dialog';
import type { ReactElement } from 'react';
import { api, usePages } from '../api';
import { usePeople } from '../books';
import { changesOf, changeText, type Change } from '../changes';
import { Badge, Card, Clock, Data } from '../parts';
import type { Schemas } from '../schemas';
import { DataTable } from '../table';
import { capitalised, countText, TRADING_STATES, tradingStateText } from '../words';

type Entry = Schemas['LogEntry'];

const SAME_ACCOUNT = 'same account as the proposal';
const SUMMED_CHANGES = 3;
const MAX_SHOWN_CHANGES = 500;

/** The subject of a changed rule ends with the code of a trading state. */
function subjectText({ subject }: Entry): string {
  const state = TRADING_STATES.find((each) => subject.endsWith(` ${each}`));
  if (state === undefined) return subject;
  return `${subject.slice(0, -state.length - 1)}: ${tradingStateText(state).toLowerCase()}`;
}

/** The changes in one line, without what the subject says already. */
function summaryOf(changes: readonly Change[], { subject }: Entry): string {
  const named = subject.split(/,? /);
  return changes
    .filter(({ before, after }) => before !== 'none' || !named.includes(after))
    .slice(0, SUMMED_CHANGES)
    .map(changeText)
    .join('; ');
}

export function AuditLogPage(): ReactElement {
  const nameOf = usePeople();
  const { paging, ...log } = usePages(
    ['log'],
    (page) => api.GET('/v1/operator/log', { params: { query: page } }),
    ({ entries }) => entries,
  );
  return (
    <Card title="Audit log">
      <Data of={log}>
        {(entries) => (
          <DataTable
            name="Audit log"
            noun="action"
            sortKey="sort-log"
            rows={entries}
            keyOf={({ at, action, subject }) => `${at} ${action} ${subject}`}
            empty="Nobody has done anything yet."
            {...paging}
            columns={[
              { name: 'Time', text: ({ at }) => at, cell: ({ at }) => <Clock at={at} /> },
              {
                name: 'Who',
                text: ({ by, sameAccount }) => (sameAccount ? `${nameOf(by)} (${SAME_ACCOUNT})` : nameOf(by)),
                cell: ({ by, sameAccount }) => (
                  <>
                    {nameOf(by)} {sameAccount ? <Badge text={SAME_ACCOUNT} tone="warn" /> : null}
                  </>
                ),
              },
              { name: 'Action', text: ({ action }) => action },
              { name: 'Subject', text: subjectText },
              {
                name: 'Changes',
                text: ({ before, after }) => changesOf(before, after).map(changeText).join('; '),
                cell: (entry) => <Changes entry={entry} />,
              },
              { name: 'Reason', text: ({ reason }) => reason },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function Changes({ entry }: { readonly entry: Entry }): ReactElement | null {
  const changes = changesOf(entry.before, entry.after);
  if (changes.length === 0) return null;
  return (
    <Dialog.Root>
      <Dialog.Trigger className="button">{countText(changes.length, 'change')}</Dialog.Trigger>{' '}
      <span className="brief">{summaryOf(changes, entry)}</span>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className="dialog">
          <Dialog.Title>{capitalised(entry.action)}</Dialog.Title>
          <Dialog.Description>{subjectText(entry)}</Dialog.Description>
          <ul>
            {changes.slice(0, MAX_SHOWN_CHANGES).map((change) => (
              <li key={change.name}>{changeText(change)}</li>
            ))}
          </ul>
          {changes.length > MAX_SHOWN_CHANGES ? <p>Download the log as CSV to see all changes.</p> : null}
          <footer>
            <Dialog.Close className="button">Close</Dialog.Close>
          </footer>
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}
