import { keepPreviousData } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { Action } from '../actions/action';
import { api, readAll, useLive, useMayMoveMoney, useRead, type Answer } from '../api/api';
import { usePeople } from '../api/books';
import {
  causeText,
  decisionEffect,
  mayAdopt,
  type DecisionName,
  type Difference,
  type DifferenceGroup,
} from '../format/differences';
import { doInBatches } from '../actions/do-each';
import { quantityText } from '../format/figures';
import { useAwaited } from '../frame/known';
import { Age } from '../frame/parts';
import { ShortTable } from '../tables/rows';
import type { Schemas } from '../api/schemas';
import { capitalised } from '../format/words';
import type { Sender } from '../actions/sender';
import { SeenBreaks, seenIn, useOwnName } from './seen-breaks';

/** The API decides this many differences in one request. */
const MAX_DECIDED = 100;
const SLOWLY_MS = 10_000;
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
  group,
  decision,
}: {
  readonly group: DifferenceGroup;
  readonly decision: DecisionName;
}): ReactElement {
  const [own, nameOf] = [useOwnName(), usePeople()];
  const effect = (form: FormData): string => {
    const seen = seenIn(form);
    if (seen === undefined)
      return decisionEffect(decision, { count: group.ids.length, proposal: group.proposal }, own, nameOf);
    const { first, proposedAt } = seen;
    // Each break has its own reason and terms.
    const proposal =
      first?.proposal == null ? null : { decision: first.proposal.decision, by: first.proposal.by };
    return decisionEffect(decision, { count: Object.keys(proposedAt).length, proposal }, own, nameOf);
  };
  return (
    <Action
      name={`${capitalised(decision)} all ${quantityText(String(group.ids.length))}`}
      hasPublicReason={group.kind === 'POSITION' && decision === 'adopt'}
      effect={effect}
      run={(reason, form, sender) => {
        // Before the breaks are shown, no proposal counts as seen.
        const proposedAt = seenIn(form)?.proposedAt ?? Object.fromEntries(group.ids.map((id) => [id, null]));
        return decideAll(sender, decision, { proposedAt, reason });
      }}
    >
      <GroupBreaks group={group} />
    </Action>
  );
}

/** Reads the breaks of a group, without those whose proposal is no longer the group's. */
function GroupBreaks({
  group: { source, kind, ids, proposal },
}: {
  readonly group: DifferenceGroup;
}): ReactElement | null {
  const members = new Set(ids);
  const belongs = ({ id, proposal: own }: Difference): boolean =>
    members.has(id) && own?.decision === proposal?.decision && own?.by === proposal?.by;
  const breaks = useAwaited(
    useRead({
      queryKey: ['differences', 'of group', ids[0], ids.at(-1), ids.length, proposal],
      queryFn: () =>
        readAll(
          (page) => api.GET('/v1/operator/differences', { params: { query: { source, kind, ...page } } }),
          ({ differences }) => differences.filter(belongs),
        ),
      placeholderData: keepPreviousData,
      gcTime: 0,
      refetchInterval: SLOWLY_MS,
    }),
  );
  return breaks === undefined ? null : <SeenBreaks present={breaks} />;
}

/** Decides exactly the differences that were listed, whatever has been found or settled since. */
function decideAll(
  sender: Sender,
  decision: DecisionName,
  {
    proposedAt,
    reason,
  }: { readonly proposedAt: Readonly<Record<string, string | null>>; readonly reason: string },
): Promise<Answer<number>> {
  const send = (batch: [string, string | null][]) => {
    const body = { ids: batch.map(([id]) => id), proposedAt: Object.fromEntries(batch), reason };
    return sender.send(api.POST(`/v1/operator/differences/${decision}`, { body }, PATIENT));
  };
  return doInBatches(Object.entries(proposedAt), MAX_DECIDED, send, sender.signal);
}
