import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, useLive, useMayMoveMoney, useSession, type Answer } from '../api/api';
import { usePeople } from '../api/books';
import {
  causeText,
  decisionEffect,
  mayAdopt,
  type DecisionName,
  type DifferenceGroup,
} from '../format/differences';
import { doInBatches } from '../actions/do-each';
import { quantityText } from '../format/figures';
import { Age } from '../frame/parts';
import { ShortTable } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { capitalised } from '../format/words';
import type { Sender } from '../actions/sender';

/** The API decides this many differences in one request. */
const MAX_DECIDED = 100;
const PATIENT = { timeoutMs: 60_000 };

export interface DifferenceFilter {
  readonly source?: string;
  readonly accountId?: string;
  readonly kind?: Schemas['Difference']['kind'];
}

/** Differences with the same cause, which can be decided together. */
export function DifferenceGroups({ filter }: { readonly filter: DifferenceFilter }): ReactElement | null {
  const nameOf = usePeople();
  const found = useLive(['difference groups', filter], () =>
    api.GET('/v1/operator/difference-groups', { params: { query: filter } }),
  );
  const groups = found.data?.groups.filter(({ ids }) => ids.length > 1) ?? [];
  if (groups.length === 0) return null;
  return (
    <ShortTable
      name="Causes"
      rows={groups}
      // It stays the same when others are found, or somebody proposes something.
      keyOf={({ ids }) => ids.at(-1) ?? ''}
      empty=""
      columns={[
        { name: 'Cause', text: causeText, cell: (group) => <Cause group={group} /> },
        { name: 'Statement', text: ({ source }) => source },
        { name: 'Breaks', isNumber: true, text: ({ ids }) => quantityText(String(ids.length)) },
        { name: 'Oldest', text: ({ foundAt }) => foundAt, cell: ({ foundAt }) => <Age at={foundAt} /> },
        { name: 'Proposal', text: (group) => proposalText(group, nameOf) },
        { name: 'Decision', text: () => '', acts: () => true, cell: (group) => <Decision group={group} /> },
      ]}
    />
  );
}

function Cause({ group }: { readonly group: DifferenceGroup }): ReactElement {
  return (
    <>
      {causeText(group)}
      {group.bookedAs === null || group.proposal?.superseded === true ? null : (
        <span className="quiet"> · if the source of the statement is wrong, withdraw it below</span>
      )}
    </>
  );
}

function proposalText({ proposal }: DifferenceGroup, nameOf: (by: string) => string): string {
  return proposal === null ? 'none' : `${proposal.decision}, by ${nameOf(proposal.by)}`;
}

function Decision({ group }: { readonly group: DifferenceGroup }): ReactElement {
  const isOffered = mayAdopt(group.proposal, useMayMoveMoney());
  return (
    <>
      {group.isAdoptable && isOffered ? <DecideAll group={group} decision="adopt" /> : null}{' '}
      <DecideAll group={group} decision="accept" />
    </>
  );
}

function DecideAll({
  group: { ids, kind, proposal },
  decision,
}: {
  readonly group: DifferenceGroup;
  readonly decision: DecisionName;
}): ReactElement {
  const nameOf = usePeople();
  const own = `api-key:${useSession()?.keyId ?? ''}`;
  return (
    <Action
      name={`${capitalised(decision)} all ${quantityText(String(ids.length))}`}
      hasPublicReason={kind === 'POSITION' && decision === 'adopt'}
      effect={decisionEffect(decision, { count: ids.length, proposal }, own, nameOf)}
      run={(reason, _, sender) => decideAll(sender, decision, ids, reason)}
    />
  );
}

/** Decides exactly the differences that were listed, whatever has been found or settled since. */
function decideAll(
  sender: Sender,
  decision: DecisionName,
  ids: readonly string[],
  reason: string,
): Promise<Answer<number>> {
  return doInBatches(
    ids,
    MAX_DECIDED,
    (batch) =>
      sender.send(
        api.POST(`/v1/operator/differences/${decision}`, { body: { ids: batch, reason } }, PATIENT),
      ),
    sender.signal,
  );
}
