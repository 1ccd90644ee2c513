import { useEffect, useRef, useState, type KeyboardEvent, type MouseEvent, type RefObject } from 'react';
import { newId } from '../../client/connection';
import { CONNECTION, dataOf, messageOf, useRefresh, type Answer } from '../api/api';
import { serverTimeMs } from '../api/clock';
import { recordNotes } from '../api/notes';
import { isUnsettled, next, START, type Event, type Fate, type State } from './life-cycle';
import { noteText } from './phase-texts';
import { Sender, UnsettledError, type Change } from './sender';

/** Longer than the pause within a double click, which is half a second by default. */
const ARMING_MS = 600;

/** One change, or the result of several that were sent with the `Sender`. */
export type Work<T> = Change<T> | Promise<Answer<T>>;

/** A press of an action's last button. */
export interface Press<T> {
  /** The form's fields, to be compared with those of `edit`. */
  readonly fields: string;
  readonly question: string;
  /** Names the request in a note, after its dialog has gone. */
  readonly subject: string;
  /** What that note adds if the request is done. */
  readonly ifDoneLate?: string | undefined;
  /** After an unknown outcome it is called again with the same sender, so it must not read the form anew. */
  readonly run: (sender: Sender) => Work<T>;
  /** Only called while the dialog is open. */
  readonly onDone: (data: T) => void;
}

type Submission<T> = Press<T> & { readonly sender: Sender; readonly note: string; readonly at: string };

interface Shown {
  readonly state: State;
  /** Why the latest request has failed. */
  readonly error?: unknown;
}

/** Takes one opened dialog through the table of `life-cycle.ts`, and does what each step calls for. */
class LifeCycle<T> {
  readonly #closing = new AbortController();
  readonly #show: (shown: Shown) => void;
  readonly #refresh: () => Promise<void>;
  readonly #holdPage = (event: Pick<BeforeUnloadEvent, 'preventDefault'>): void => {
    event.preventDefault();
  };
  #state = START;
  #error: unknown;
  #submission: Submission<T> | undefined;
  #arming: ReturnType<typeof setTimeout> | undefined;

  constructor(show: (shown: Shown) => void, refresh: () => Promise<void>) {
    this.#show = show;
    this.#refresh = refresh;
  }

  take(event: Event): State {
    const state = next(this.#state, event);
    if (state === this.#state) return state;
    this.#state = state;
    if (state.phase === 'closed') this.#closing.abort();
    else this.#show({ state, error: this.#error });
    if (state.fate !== undefined) this.#note(state.fate, state.text);
    // No note outlives the page, so the browser asks before it leaves.
    if (isUnsettled(state)) window.addEventListener('beforeunload', this.#holdPage);
    else window.removeEventListener('beforeunload', this.#holdPage);
    clearTimeout(this.#arming);
    if (state.isArmed === false) this.#arming = setTimeout(() => this.take({ type: 'arm' }), ARMING_MS);
    return state;
  }

  press(press: Press<T>): void {
    const before = this.#state;
    const state = this.take({ type: 'press', fields: press.fields, question: press.question });
    if (state === before || state.phase !== 'sending') return;
    if (this.#submission === undefined || state.doubt === undefined) {
      // The dialog turns to another request, so the page keeps the doubt about the earlier one.
      if (before.doubt !== undefined) this.#note('unknown', before.doubt.text);
      const sender = new Sender(CONNECTION, this.#closing.signal, (text) =>
        this.take({ type: 'retry', text }),
      );
      const at = new Date(serverTimeMs()).toISOString().slice(11, 19);
      this.#submission = { ...press, sender, note: newId(), at };
    }
    void this.#send(this.#submission);
  }

  async #send({ run, onDone, sender }: Submission<T>): Promise<void> {
    this.#error = undefined;
    try {
      // After a click, the browser draws the page first.
      await new Promise((resolve) => setTimeout(resolve));
      const work = run(sender);
      const data = await dataOf<T>('message' in work ? sender.send(work) : work);
      if (this.take({ type: 'succeed' }).phase === 'done') onDone(data);
    } catch (error) {
      this.#error = error;
      const isUnknown = sender.isInDoubt || error instanceof UnsettledError;
      this.take({ type: isUnknown ? 'lose' : 'fail', text: messageOf(error) });
    }
    // Also after a failure, because a part of it may have happened.
    await this.#refresh();
  }

  #note(fate: Fate, text: string): void {
    if (this.#submission === undefined) return;
    const { subject, at, note, ifDoneLate = '' } = this.#submission;
    const texts = [noteText(`${at} ${subject}`, fate, fate === 'done' ? ifDoneLate : text)];
    recordNotes(texts, { request: note, page: undefined, isLeftOpen: true });
  }
}

/** The life cycle of a form. It ends with its component, which `isDismissed` says the operator has wanted. */
export function useLifeCycle<T>(isDismissed?: RefObject<boolean>): Shown & {
  readonly edit: (fields: string) => void;
  readonly press: (press: Press<T>) => void;
} {
  const refresh = useRef(useRefresh());
  const [shown, setShown] = useState<Shown>({ state: START });
  const cycle = useRef<LifeCycle<T>>(undefined);
  useEffect(() => {
    const opened = new LifeCycle<T>(setShown, refresh.current);
    cycle.current = opened;
    return () => {
      opened.take({ type: isDismissed?.current === false ? 'vanish' : 'close' });
    };
  }, [isDismissed]);
  return {
    ...shown,
    edit: (fields) => cycle.current?.take({ type: 'edit', fields }),
    press: (press) => cycle.current?.press(press),
  };
}

/** Props for a form, on which neither the second click of a double click nor a held Enter key presses a button. */
export const SINGLE_PRESSES = {
  onClickCapture(event: MouseEvent): void {
    if (event.detail < 2 || (event.target as Element).closest('button') === null) return;
    event.preventDefault();
    event.stopPropagation();
  },
  onKeyDownCapture(event: KeyboardEvent): void {
    if (event.repeat && event.key === 'Enter') event.preventDefault();
  },
};
