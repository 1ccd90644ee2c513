import { Dialog } from '@base-ui/react/dialog';
import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { orderPath, useFilter } from '../frame/address';
import { api, usePages } from '../api/api';
import { usePeople } from '../api/books';
import { changesOf, changeText, type Change } from '../format/changes';
import { AccountChoice, FilterBar, TextFilter } from '../tables/filters';
import { Badge, Card, Clock, Data, Title } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { capitalised, countText, TRADING_STATES, tradingStateText } from '../format/words';

type Entry = Schemas['LogEntry'];

const SAME_ACCOUNT = 'same account as the proposal';
const SUMMED_CHANGES = 3;
const MAX_SHOWN_CHANGES = 500;

/** The server explains a bare id. The subject of a changed rule ends with the code of a trading state. */
function subjectText({ action, subject, detail }: Entry): string {
  if (detail !== undefined) return `${action.endsWith(' difference') ? 'break ' : ''}${subject} (${detail})`;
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
    .map((change) => (change.before === 'none' ? `${change.name}: ${change.after}` : changeText(change)))
    .join('; ');
}

export function AuditLogPage(): ReactElement {
  const nameOf = usePeople();
  const [address] = useFilter();
  const filter = Object.fromEntries(
    Object.entries(address).filter(
      ([name, text]) => ['accountId', 'by', 'action'].includes(name) && text.trim() !== '',
    ),
  );
  const { paging, ...log } = usePages(
    ['log', filter],
    (page) => api.GET('/v1/operator/log', { params: { query: { ...filter, ...page } } }),
    ({ entries }) => entries,
  );
  return (
    <Card>
      <Title>Audit log</Title>
      <FilterBar>
        <AccountChoice />
        <TextFilter label="Person" name="by" hint="anybody" />
        <TextFilter label="Action" name="action" hint="any" />
      </FilterBar>
      <Data of={log}>
        {(entries) => (
          <DataTable
            name="Audit log"
            noun="action"
            sortKey="sort-log"
            rows={entries}
            keyOf={({ at, id, action, subject }) => id ?? `${at} ${action} ${subject}`}
            empty="No action matches."
            wraps
            {...paging}
            columns={[
              { name: 'Time', text: ({ at }) => at, cell: ({ at }) => <Clock at={at} /> },
              {
                name: 'Who',
                under: 'Time',
                text: ({ by, sameAccount }) => (sameAccount ? `${nameOf(by)} (${SAME_ACCOUNT})` : nameOf(by)),
                cell: ({ by, sameAccount }) => (
                  <>
                    {nameOf(by)} {sameAccount ? <Badge text={SAME_ACCOUNT} tone="warn" /> : null}
                  </>
                ),
              },
              { name: 'Action', text: ({ action }) => action },
              { name: 'Subject', under: 'Action', text: subjectText },
              {
                name: 'Changes',
                text: ({ before, after }) => changesOf(before, after).map(changeText).join('; '),
                cell: (entry) => <Changes entry={entry} />,
              },
              { name: 'Reason', under: 'Action', text: ({ reason }) => reason },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function Changes({ entry }: { readonly entry: Entry }): ReactElement | null {
  if (entry.action === 'close out') {
    const [accountId = '', clientOrderId = ''] = entry.subject.split(' ');
    return <Link href={orderPath({ accountId, clientOrderId })}>Why it was closed out</Link>;
  }
  const changes = changesOf(entry.before, entry.after);
  if (changes.length === 0) return null;
  return (
    <Dialog.Root>
      <Dialog.Trigger className="button">{countText(changes.length, 'change')}</Dialog.Trigger>{' '}
      <span className="quiet minor">{summaryOf(changes, entry)}</span>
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
