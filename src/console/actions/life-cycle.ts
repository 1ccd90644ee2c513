/** The life cycle of every action of the console, as one table of (phase, event) → state. */

export type Phase = 'editing' | 'asking' | 'sending' | 'unknown' | 'done' | 'closed';

/** What is known of a request. */
export type Fate = 'awaited' | 'done' | 'failed' | 'unknown';

export interface State {
  readonly phase: Phase;
  /** The question, why the request is repeated, or why it has failed. */
  readonly text: string;
  /** A request that may have arrived: the form's fields as they were sent, and why its outcome is unknown. */
  readonly doubt?: { readonly fields: string; readonly text: string } | undefined;
  /** True if the operator has changed the form since that request. */
  readonly isChanged: boolean;
  /** Asking: true once the question has been shown long enough to be answered. */
  readonly isArmed?: boolean;
  /** Sending: the form's fields, and the number of the attempt. */
  readonly sent?: { readonly fields: string; readonly attempt: number };
  /** Closed: what has become of a request that was open then. */
  readonly fate?: Fate;
}

interface Events {
  readonly edit: { readonly fields: string };
  /** The last button. The question is empty if the form needs none. */
  readonly press: { readonly fields: string; readonly question: string };
  readonly arm: object;
  readonly retry: { readonly text: string };
  readonly succeed: object;
  /** Every request was answered, and one was refused. */
  readonly fail: { readonly text: string };
  /** A request may have arrived. */
  readonly lose: { readonly text: string };
  /** The operator closes the dialog. */
  readonly close: object;
  /** The page takes the dialog away, because its row has gone or another page is opened. */
  readonly vanish: object;
}

export type Event = { [Type in keyof Events]: { readonly type: Type } & Events[Type] }[keyof Events];

type Row = { readonly [Type in keyof Events]?: (state: State, event: Events[Type]) => State };

export const START: State = { phase: 'editing', text: '', isChanged: false };

export const AS_WELL = 'The earlier request may have been carried out. Send this one as well?';

function edit({ doubt, phase, text }: State, { fields }: Events['edit']): State {
  // A refusal stays in sight while the operator corrects the form.
  if (doubt === undefined) return { ...START, text: phase === 'editing' ? text : '' };
  return { phase: 'unknown', text: doubt.text, doubt, isChanged: fields !== doubt.fields };
}

function press(state: State, { fields, question }: Events['press']): State {
  const { doubt, isChanged, phase } = state;
  const text = [doubt === undefined ? '' : AS_WELL, question].join(' ').trim();
  const isAnswered = text === '' || (phase === 'asking' && text === state.text);
  if (isAnswered) return { ...START, phase: 'sending', sent: { fields, attempt: 1 } };
  return { phase: 'asking', text, doubt, isChanged, isArmed: false };
}

/** The same request again does nothing twice, and its question has been answered. */
function repeat({ doubt }: State): State {
  return { ...START, phase: 'sending', doubt, sent: { fields: doubt?.fields ?? '', attempt: 1 } };
}

function close({ doubt }: State): State {
  return { ...START, phase: 'closed', ...(doubt && { fate: 'unknown', text: doubt.text }) };
}

/** A dialog that vanishes with its refusal would seem to have succeeded. */
function keepRefusal({ text }: State): State {
  return { ...START, phase: 'closed', ...(text !== '' && { fate: 'failed', text }) };
}

function leaveOpen(): State {
  return { ...START, phase: 'closed', fate: 'awaited' };
}

function settle(fate: Fate): (state: State, event: { readonly text?: string }) => State {
  return (state, { text = '' }) => (state.fate === 'awaited' ? { ...state, fate, text } : state);
}

/** An event that a row lacks changes nothing. */
const TABLE: Readonly<Record<Phase, Row>> = {
  editing: { edit, press, close, vanish: keepRefusal },
  asking: {
    edit,
    arm: (state) => ({ ...state, isArmed: true }),
    press: (state, event) => (state.isArmed === true ? press(state, event) : state),
    close,
    vanish: close,
  },
  sending: {
    retry: ({ sent, ...state }, { text }) => ({
      ...state,
      text,
      sent: { fields: sent?.fields ?? '', attempt: (sent?.attempt ?? 1) + 1 },
    }),
    succeed: () => ({ ...START, phase: 'done' }),
    fail: (_, { text }) => ({ ...START, text }),
    lose: ({ sent }, { text }) => ({
      ...START,
      phase: 'unknown',
      text,
      doubt: { fields: sent?.fields ?? '', text },
    }),
    close: leaveOpen,
    vanish: leaveOpen,
  },
  unknown: {
    edit,
    press: (state, event) => (state.isChanged ? press(state, event) : repeat(state)),
    close,
    vanish: close,
  },
  // A dialog closes now. A form that is a part of its page begins again.
  done: { edit, close, vanish: close },
  closed: { succeed: settle('done'), fail: settle('failed'), lose: settle('unknown') },
};

export function next(state: State, event: Event): State {
  const step = TABLE[state.phase][event.type] as ((state: State, event: Event) => State) | undefined;
  return step?.(state, event) ?? state;
}

/** True while a dialog has sent something whose outcome it doesn't know. */
export function isUnsettled({ phase, doubt }: State): boolean {
  return phase === 'sending' || doubt !== undefined;
}
