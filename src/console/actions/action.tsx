import { Dialog } from '@base-ui/react/dialog';
import { useEffect, useRef, useState, type ReactElement, type ReactNode, type SubmitEvent } from 'react';
import { dataOf, isUnanswered, messageOf, useMayAct, useRefresh, type Answer } from '../api/api';
import { AllowCloseOut } from './fields';
import { amountOf, commaDoubt } from '../format/figures';
import { Known } from '../frame/known';
import { recordNotes } from '../api/notes';
import { forgetKeys } from './retries';
import type { Deal } from '../orders/trades';
import { capitalised } from '../format/words';

/** The text of a form's field. */
export function textIn(form: FormData, name: string): string {
  const value = form.get(name);
  return typeof value === 'string' ? value.trim() : '';
}

/** The number in an `Amount` field, as decimal text. */
export function amountIn(form: FormData, name: string): string {
  return amountOf(textIn(form, name));
}

/** The fields that aren't empty, as members of a request. */
export function filledIn<N extends string>(
  form: FormData,
  names: readonly N[],
  read = textIn,
): Partial<Record<N, string>> {
  const members = names.map((name) => [name, read(form, name)]).filter(([, text]) => text !== '');
  return Object.fromEntries(members) as Partial<Record<N, string>>;
}

function amountFields(form: HTMLFormElement | null): HTMLInputElement[] {
  return [...(form?.querySelectorAll<HTMLInputElement>('[data-amount]') ?? [])];
}

interface ActionProps<T> {
  readonly name: string;
  /** The title of the dialog, if the name alone doesn't say what it concerns. */
  readonly title?: string;
  /** The text of the last button, if the name doesn't say what it does. */
  readonly verb?: string;
  /** Reasons to choose from. Any other can be typed. */
  readonly reasons?: readonly string[];
  /** True for the action that a page is mostly opened for. */
  readonly isMain?: boolean;
  /** What will happen, in one sentence. It may depend on the fields. */
  readonly effect: string | ((form: FormData) => string);
  /** A question that has to be answered before something that is hard to undo. It names what it concerns. */
  readonly question?: ((form: FormData) => string | undefined) | undefined;
  readonly run: (reason: string, form: FormData) => Promise<Answer<T>>;
  readonly onDone?: (data: T) => void;
  readonly isDangerous?: boolean;
  /** False if there is nothing to do now. A dialog that is open stays, with everything that was typed. */
  readonly isOffered?: boolean;
  /** True if clients can see the reason. */
  readonly hasPublicReason?: boolean;
  /** Adds the field `note`, which only operators see. */
  readonly hasNote?: boolean;
  /** Figures that belong to the effect. Both then stand below the fields, which stay in place while the text changes. */
  readonly preview?: (form: FormData) => ReactNode;
  /** What the last button trades, such as `Buy 500 ACME`. */
  readonly deal?: (form: FormData) => Deal | undefined;
  /** Further fields. They may depend on each other. */
  readonly children?: ReactNode | ((form: FormData) => ReactNode);
}

/** A button that says what it will do and asks for a reason, before it does anything. Who may only read doesn't see it. */
export function Action<T>(props: ActionProps<T>): ReactElement | null {
  const mayAct = useMayAct();
  const [isOpen, setIsOpen] = useState(false);
  if (!mayAct || !(isOpen || (props.isOffered ?? true))) return null;
  return (
    <Dialog.Root open={isOpen} onOpenChange={setIsOpen}>
      <Dialog.Trigger className={`button ${lookOf(props)}`}>{props.name}</Dialog.Trigger>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className={props.preview === undefined ? 'dialog' : 'dialog ticket'}>
          <Dialog.Title>{props.title ?? props.name}</Dialog.Title>
          <ActionForm
            {...props}
            onClose={() => {
              setIsOpen(false);
            }}
          />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function lookOf<T>({ isDangerous = false, isMain = false }: ActionProps<T>): string {
  return isDangerous ? 'danger' : isMain ? 'main' : '';
}

type FormProps<T> = ActionProps<T> & { readonly onClose: () => void };

/** True if the strict guard has refused a change whose form doesn't offer the consent yet. */
function lacksConsent(error: unknown, form: HTMLFormElement): boolean {
  return messageOf(error).includes('Allow close-outs') && form.elements.namedItem('allowCloseOut') === null;
}

/** Asks the question if there is one, runs the action, and says what went wrong. */
function useRun<T>({ name, question, run, onDone, onClose }: FormProps<T>) {
  const refresh = useRefresh();
  const [asked, setAsked] = useState('');
  const [fault, setFault] = useState('');
  const [isRunning, setIsRunning] = useState(false);
  const [needsConsent, setNeedsConsent] = useState(false);
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = event.currentTarget;
    const given = new FormData(form);
    const doubts = amountFields(form).map(({ value }) => commaDoubt(value));
    const toAsk = [...doubts, question?.(given)].filter(Boolean).join(' ');
    if (toAsk !== asked) {
      setAsked(toAsk);
      return;
    }
    setIsRunning(true);
    setFault('');
    dataOf(run(textIn(given, 'reason'), given))
      .then((data) => {
        onDone?.(data);
        onClose();
        return refresh();
      })
      .catch((error: unknown) => {
        const doubt = isUnanswered(error)
          ? '. It may be done all the same, so look before you repeat it'
          : '';
        setFault(capitalised(messageOf(error)) + doubt);
        if (lacksConsent(error, form)) setNeedsConsent(true);
        // The dialog was closed in the meantime.
        if (!form.isConnected)
          recordNotes([`${name}: ${messageOf(error)}${doubt}`], { request: name, page: undefined });
        setIsRunning(false);
        // A part of it may have happened.
        return refresh();
      });
  };
  return { asked, setAsked, fault, needsConsent, isRunning, submit };
}

/** It exists only while the dialog is open, so nothing of an earlier action is left in its fields. */
function ActionForm<T>(props: FormProps<T>): ReactElement {
  const { effect, preview, children } = props;
  const { asked, setAsked, fault, needsConsent, isRunning, submit } = useRun(props);
  const element = useRef<HTMLFormElement>(null);
  const [form, setForm] = useState(() => new FormData());
  useEffect(() => {
    forgetKeys();
    // The fields may begin with values.
    if (element.current !== null) setForm(new FormData(element.current));
  }, []);
  const unreadable = amountFields(element.current).find(({ validity }) => validity.customError);
  const description = (
    <Dialog.Description className={unreadable === undefined ? '' : 'fault'}>
      {unreadable?.validationMessage ?? (typeof effect === 'string' ? effect : effect(form))}
    </Dialog.Description>
  );
  return (
    <form
      ref={element}
      onSubmit={submit}
      onChange={({ currentTarget }) => {
        setForm(new FormData(currentTarget));
        setAsked('');
        forgetKeys();
      }}
    >
      {preview === undefined ? description : null}
      <Known>{typeof children === 'function' ? children(form) : children}</Known>
      {preview === undefined ? null : (
        <div className="preview">
          {description}
          {preview(form)}
        </div>
      )}
      {needsConsent ? <AllowCloseOut /> : null}
      <Reason {...props} />
      <div className="decision">
        {asked === '' ? null : (
          <p role="alert" className="question">
            {asked}
          </p>
        )}
        <p role="alert" className="fault">
          {fault}
        </p>
        <Buttons {...lastButtonOf(props, form)} isAsked={asked !== ''} isRunning={isRunning} />
      </div>
    </form>
  );
}

export const ORDER_REASONS = ['Client’s instruction', 'Reducing risk', 'Correcting an error'];

function Reason<T>({
  hasPublicReason = false,
  hasNote = false,
  deal,
  reasons = deal === undefined ? [] : ORDER_REASONS,
}: ActionProps<T>): ReactElement {
  const [reason, setReason] = useState('');
  return (
    <>
      <label>
        {hasPublicReason ? 'Reason (clients see it)' : 'Reason'}
        <input
          name="reason"
          value={reason}
          onChange={({ target }) => {
            setReason(target.value);
          }}
          required
          maxLength={1_000}
          autoComplete="off"
        />
      </label>
      <div className="chips">
        {reasons.map((each) => (
          <button
            key={each}
            type="button"
            aria-pressed={each === reason}
            onClick={() => {
              setReason(each);
            }}
          >
            {each}
          </button>
        ))}
      </div>
      {hasNote ? (
        <label>
          Internal note (only the desk sees it)
          <input name="note" maxLength={1_000} autoComplete="off" />
        </label>
      ) : null}
    </>
  );
}

interface LastButton {
  readonly text: string;
  readonly look: string;
}

function lastButtonOf<T>(
  { name, verb = name, deal, isDangerous = false }: ActionProps<T>,
  form: FormData,
): LastButton {
  const traded = deal?.(form);
  if (traded !== undefined) return { text: traded.text, look: `deal ${traded.side}` };
  return { text: verb, look: isDangerous ? 'main danger' : 'main' };
}

function Buttons({
  text,
  look,
  isAsked,
  isRunning,
}: LastButton & { readonly isAsked: boolean; readonly isRunning: boolean }): ReactElement {
  return (
    <footer>
      {/* Beside "Cancel the order", "Cancel" would mean its opposite. */}
      <Dialog.Close className="button">{/cancel/i.test(text) ? 'Keep' : 'Cancel'}</Dialog.Close>
      <button type="submit" className={`button ${look}`} aria-busy={isRunning} disabled={isRunning}>
        {isAsked ? `Yes, ${text.charAt(0).toLowerCase()}${text.slice(1)}` : text}
      </button>
    </footer>
  );
}
