import type { ReactElement } from 'react';
import { Link } from 'wouter';
import { findUncorrectable } from '../../domain/trade-differences';
import { decisionPath } from '../frame/address';
import { Action, textIn } from '../actions/action';
import { api, useLive, useMayMoveMoney } from '../api/api';
import { usePeople } from '../api/books';
import {
  canAdopt,
  decisionEffect,
  decisionText,
  isLate,
  isOpen,
  lacksOrder,
  mayAdopt,
  type DecisionName,
  type Difference,
} from '../format/differences';
import { AccountField, Amount, Options, Text } from '../actions/fields';
import { amountOf } from '../format/figures';
import type { Schemas } from '../api/schemas';
import { plainWords, setAsideText } from '../format/words';
import { SeenBreaks, seenIn, useOwnName } from './seen-breaks';

type Body = Schemas['DifferenceDecision'];

const POSITION_CAUSES = ['OPENING_BALANCE', 'TRANSFER', 'FEE', 'OTHER'];

/** What was decided about a difference, or the buttons that do it. */
export function DifferenceDecision({ difference }: { readonly difference: Difference }): ReactElement {
  const text = decisionText(difference, usePeople());
  if (!isOpen(difference)) {
    return (
      <>
        {text} {isLate(difference) ? <Unbooked difference={difference} /> : null}
      </>
    );
  }
  return (
    <>
      {canAdopt(difference) ? <Adopt difference={difference} /> : null} <Accept difference={difference} />{' '}
      {difference.proposal === null ? null : <span title={text}>{text}</span>}
    </>
  );
}

/** Releases up to 0.10.0 let operators adopt what no correction can book. */
function Unbooked({ difference }: { readonly difference: Difference }): ReactElement {
  return findUncorrectable(difference) === undefined ? (
    <Outcome difference={difference} />
  ) : (
    <Accept difference={difference} />
  );
}

function pathOf({ id }: Difference) {
  return { params: { path: { differenceId: id } } };
}

/** The break as the dialog shows it. */
function shownIn(form: FormData, present: Difference): Difference {
  return seenIn(form)?.first ?? present;
}

function useEffectOf(decision: DecisionName, present: Difference): (form: FormData) => string {
  const [own, nameOf] = [useOwnName(), usePeople()];
  return (form) => {
    const { kind, proposal, accountId, clientOrderId, theirs } = shownIn(form, present);
    const typed = textIn(form, 'clientOrderId');
    const isOtherOrder = typed !== '' && (typed !== clientOrderId || accountId === null);
    const named = typed === '' ? clientOrderId : typed;
    const order =
      kind === 'MISSING_HERE' && named !== null && named !== theirs?.clientOrderId ? named : undefined;
    return decisionEffect(decision, { count: 1, proposal, order, isOtherOrder }, own, nameOf);
  };
}

function bodyOf(reason: string, form: FormData, present: Difference): Body {
  return { reason, proposedAt: shownIn(form, present).proposal?.at ?? null };
}

function Accept({ difference }: { readonly difference: Difference }): ReactElement {
  return (
    <Action
      name="Accept"
      effect={useEffectOf('accept', difference)}
      run={(reason, form) =>
        api.POST('/v1/operator/differences/{differenceId}/accept', {
          ...pathOf(difference),
          body: bodyOf(reason, form, difference),
        })
      }
    >
      <SeenBreaks present={[difference]} />
    </Action>
  );
}

function Adopt({ difference }: { readonly difference: Difference }): ReactElement {
  const { kind, ours, proposal } = difference;
  const bookedAs = ours?.source;
  return (
    <Action
      name="Adopt"
      isOffered={mayAdopt(proposal, useMayMoveMoney())}
      hasPublicReason={kind === 'POSITION'}
      effect={useEffectOf('adopt', difference)}
      question={() =>
        bookedAs === undefined
          ? undefined
          : `Tekil has this trade already, from the source ${bookedAs}. Is it really another one?`
      }
      run={(reason, form) =>
        api.POST('/v1/operator/differences/{differenceId}/adopt', {
          ...pathOf(difference),
          body: {
            ...bodyOf(reason, form, difference),
            ...(bookedAs === undefined ? {} : { alsoBookedAs: bookedAs }),
            ...detailsIn(form),
          },
        })
      }
    >
      <SeenBreaks present={[difference]}>
        {(shown) => (
          <>
            {lacksOrder(shown) ? <OrderFields /> : <OtherOrder {...shown} />}
            {kind === 'POSITION' && shown.proposal?.decision !== 'adopt' ? <PositionFields /> : null}
          </>
        )}
      </SeenBreaks>
    </Action>
  );
}

function OrderFields(): ReactElement {
  return (
    <div className="filters">
      <AccountField required />
      <Text label="Client order id" name="clientOrderId" required />
    </div>
  );
}

/** A statement may have cut the id of a missing trade's order. */
function OtherOrder({ kind, executionId, accountId, clientOrderId }: Difference): ReactElement | null {
  if (kind !== 'MISSING_HERE' || executionId === null) return null;
  return (
    <>
      <input type="hidden" name="accountId" value={accountId ?? ''} />
      <Text
        label="Client order id, to propose another order"
        name="clientOrderId"
        hint={clientOrderId ?? ''}
      />
    </>
  );
}

function PositionFields(): ReactElement {
  return (
    <div className="filters">
      <Options
        label="Why it differs"
        name="kind"
        none="choose"
        options={POSITION_CAUSES}
        nameOf={plainWords}
        required
      />
      <Amount label="Price" name="price" hint="the average" />
    </div>
  );
}

/** The details that the dialog has asked for. */
function detailsIn(form: FormData): Partial<Body> {
  const [accountId, clientOrderId, kind, price] = ['accountId', 'clientOrderId', 'kind', 'price'].map(
    (name) => textIn(form, name),
  ) as [string, string, string, string];
  return {
    ...(clientOrderId === '' ? {} : { order: { accountId, clientOrderId } }),
    ...(kind === '' ? {} : { kind: kind as NonNullable<Body['kind']> }),
    ...(price === '' ? {} : { price: amountOf(price) }),
  };
}

/** An adopted trade that doesn't fit its order was set aside. */
function Outcome({ difference }: { readonly difference: Difference }): ReactElement | null {
  const { id, source, executionId, clientOrderId } = difference;
  const query = { source, ...(clientOrderId === null ? {} : { clientOrderId }) };
  const executions = useLive(['set aside', 'of', query], () =>
    api.GET('/v1/operator/executions', { params: { query } }),
  );
  const found = executions.data?.executions.find((each) =>
    [executionId, `statement-${id}`].includes(each.executionId),
  );
  if (found === undefined) return null;
  return (
    <Link href={decisionPath(found.id)}>It was quarantined: {setAsideText(found.reason).toLowerCase()}</Link>
  );
}
