import { useEffect, useState, type ReactElement, type ReactNode } from 'react';
import { textIn } from '../actions/action';
import { useDialog } from '../actions/dialog-context';
import { useSession } from '../api/api';
import { usePeople } from '../api/books';
import { factsOf, type Difference } from '../format/differences';

/** What a dialog shows of the breaks that it decides. That stays as it was read, and the server refuses the decision if it is outdated. */

interface Seen {
  /** The first break. All have the same proposer and decision. */
  readonly first: Difference | undefined;
  /** By id: the time of the proposal, or null without one. */
  readonly proposedAt: Readonly<Record<string, string | null>>;
}

function seenOf(breaks: readonly Difference[]): Seen {
  const times = breaks.map(({ id, proposal }) => [id, proposal?.at ?? null] as const);
  return { first: breaks[0], proposedAt: Object.fromEntries(times) };
}

/** Undefined until the dialog shows its breaks. */
export function seenIn(form: FormData): Seen | undefined {
  const text = textIn(form, 'seen');
  return text === '' ? undefined : (JSON.parse(text) as Seen);
}

/** The name under which the server records this operator's actions. */
export function useOwnName(): string {
  return `api-key:${useSession()?.keyId ?? ''}`;
}

export function SeenBreaks({
  present,
  children,
}: {
  readonly present: readonly Difference[];
  /** Fields that depend on what is shown. */
  readonly children?: (shown: Difference) => ReactNode;
}): ReactElement {
  const [shown, setShown] = useState(present);
  const { reread } = useDialog();
  useEffect(reread, [reread, shown]);
  const [own, nameOf] = [useOwnName(), usePeople()];
  const seen = seenOf(shown);
  const isOutdated = present.some(
    ({ id, proposal }) => proposal !== null && proposal.by !== own && proposal.at !== seen.proposedAt[id],
  );
  return (
    <>
      <input type="hidden" name="seen" value={JSON.stringify(seen)} />
      {isOutdated ? (
        <p className="late" role="status">
          Somebody has made a new proposal meanwhile.{' '}
          <button
            type="button"
            className="button"
            onClick={() => {
              setShown(present);
            }}
          >
            Show it
          </button>
        </p>
      ) : null}
      <div className="proposals" role="region" aria-label="What is decided" tabIndex={0}>
        {shown.map((each) => (
          <Facts key={each.id} facts={factsOf(each, nameOf)} />
        ))}
      </div>
      {seen.first === undefined ? null : children?.(seen.first)}
    </>
  );
}

function Facts({ facts }: { readonly facts: ReturnType<typeof factsOf> }): ReactElement {
  return (
    <dl>
      {facts.map(([name, text]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{text}</dd>
        </div>
      ))}
    </dl>
  );
}
