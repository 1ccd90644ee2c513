import type { ReactElement } from 'react';
import { capitalised } from '../format/words';
import type { State } from './life-cycle';
import { sendingText, unknownText } from './phase-texts';

/** Says which phase an action is in. */
export function PhaseText({ state }: { readonly state: State }): ReactElement {
  const { phase, text } = state;
  const warning = phase === 'asking' ? text : phase === 'unknown' ? unknownText(state) : '';
  return (
    <>
      {phase === 'sending' ? (
        <p role="status" className={text === '' ? 'quiet' : 'question'}>
          {sendingText(state)}
        </p>
      ) : null}
      {warning === '' ? null : (
        <p role="alert" className="question">
          {warning}
        </p>
      )}
      <p role="alert" className="fault">
        {phase === 'editing' ? capitalised(text) : ''}
      </p>
    </>
  );
}

/** The button that sends a form. It keeps the focus while it can't be pressed. */
export function SendButton({
  state: { phase, isArmed, isChanged },
  text,
  look,
}: {
  readonly state: State;
  readonly text: string;
  readonly look: string;
}): ReactElement {
  const isRepeat = phase === 'unknown' && !isChanged;
  const answer = `Yes, ${text.charAt(0).toLowerCase()}${text.slice(1)}`;
  return (
    <button
      type="submit"
      className={`button ${look}`}
      aria-busy={phase === 'sending'}
      aria-disabled={phase === 'sending' || isArmed === false}
      // The fields may no longer be valid, precisely because the request has arrived.
      formNoValidate={isRepeat}
    >
      {phase === 'asking' ? answer : isRepeat ? 'Send it again' : text}
    </button>
  );
}
