import { Dialog } from '@base-ui/react/dialog';
import {
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
  type ReactElement,
  type ReactNode,
  type RefObject,
  type SubmitEvent,
} from 'react';
import { flushSync } from 'react-dom';
import { useLocation } from 'wouter';
import { ApiError, messageOf, useMayAct } from '../api/api';
import { AllowCloseOut } from './fields';
import { amountOf, commaDoubt } from '../format/figures';
import { Known } from '../frame/known';
import { useNotes } from '../api/notes';
import type { Deal } from '../orders/trades';
import { DialogContext } from './dialog-context';
import { isUnsettled, type State } from './life-cycle';
import { PhaseText, SendButton } from './phase';
import type { Sender } from './sender';
import { SINGLE_PRESSES, useLifeCycle, type Work } from './use-life-cycle';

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
  /** Returns the change, or sends several with `sender`. It goes on after the dialog is closed, so it must not touch the page. */
  readonly run: (reason: string, form: FormData, sender: Sender) => Work<T>;
  /** Only called while the dialog is open. */
  readonly onDone?: (data: T) => void;
  /** What the operator has to know if it is done after the dialog was closed. */
  readonly ifDoneLate?: string;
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
  const [here] = useLocation();
  // A dialog belongs to the page on which it was opened, also if its button is on every page.
  const [openedAt, setOpenedAt] = useState<string>();
  const isDismissed = useRef(false);
  const isOpen = openedAt === here;
  if (!isOpen && openedAt !== undefined) setOpenedAt(undefined);
  if (!mayAct || !(isOpen || (props.isOffered ?? true))) return null;
  return (
    <Dialog.Root
      open={isOpen}
      onOpenChange={(opens, { event }) => {
        // The second click of a double click may hit the backdrop.
        if (event instanceof MouseEvent && event.detail > 1) return;
        isDismissed.current = !opens;
        setOpenedAt(opens ? here : undefined);
      }}
    >
      <Dialog.Trigger className={`button ${lookOf(props)}`}>{props.name}</Dialog.Trigger>
      <Dialog.Portal>
        <Dialog.Backdrop className="backdrop" />
        <Dialog.Popup className={props.preview === undefined ? 'dialog' : 'dialog ticket'}>
          <Dialog.Title>{props.title ?? props.name}</Dialog.Title>
          {isOpen ? (
            <ActionForm
              {...props}
              isDismissed={isDismissed}
              onClose={() => {
                setOpenedAt(undefined);
              }}
            />
          ) : null}
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  );
}

function lookOf<T>({ isDangerous = false, isMain = false }: ActionProps<T>): string {
  return isDangerous ? 'danger' : isMain ? 'main' : '';
}

type FormProps<T> = ActionProps<T> & {
  readonly isDismissed: RefObject<boolean>;
  readonly onClose: () => void;
};

/** True once the strict guard has refused a change whose form doesn't offer the consent. */
function useNeedsConsent(error: unknown, form: HTMLFormElement | null): boolean {
  const [needsConsent, setNeedsConsent] = useState(false);
  const isLacking =
    messageOf(error).includes('Allow close-outs') && form?.elements.namedItem('allowCloseOut') === null;
  if (isLacking && !needsConsent) setNeedsConsent(true);
  return needsConsent;
}

const fieldsOf = (form: FormData): string => JSON.stringify([...form]);

function effectOf<T>({ effect }: ActionProps<T>, form: FormData): string {
  return typeof effect === 'string' ? effect : effect(form);
}

/** Joins a form to its life cycle. */
function useActionForm<T>(props: FormProps<T>) {
  const { name, title = name, question, run, onDone, onClose, ifDoneLate } = props;
  const { state, error, edit, press } = useLifeCycle<T>(props.isDismissed);
  const element = useRef<HTMLFormElement>(null);
  const [form, setForm] = useState(() => new FormData());
  const reread = useCallback(() => {
    if (element.current !== null) setForm(new FormData(element.current));
  }, []);
  // The fields may begin with values.
  useEffect(reread, [reread]);
  const refusal = error instanceof ApiError ? error.problem : undefined;
  const dialog = useMemo(() => ({ refusal, reread }), [refusal, reread]);
  const onEdit = (): void => {
    const edited = new FormData(element.current ?? undefined);
    setForm(edited);
    edit(fieldsOf(edited));
  };
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    // The fields are locked while they are sent, and would lose the focus.
    event.nativeEvent.submitter?.focus();
    const given = new FormData(event.currentTarget);
    const doubts = amountFields(event.currentTarget).map(({ value }) => commaDoubt(value));
    press({
      fields: fieldsOf(given),
      question: [...doubts, question?.(given)].filter(Boolean).join(' '),
      subject: `${title}: ${effectOf(props, given)}`,
      ifDoneLate,
      run: (sender) => run(textIn(given, 'reason'), given, sender),
      onDone: (data) => {
        onDone?.(data);
        onClose();
      },
    });
  };
  return { state, error, dialog, element, form, onEdit, submit };
}

/** It exists only while the dialog is open, so nothing of an earlier action is left in its fields. */
function ActionForm<T>(props: FormProps<T>): ReactElement {
  const { preview, children } = props;
  const { state, error, dialog, element, form, onEdit, submit } = useActionForm(props);
  const needsConsent = useNeedsConsent(error, element.current);
  const unreadable = amountFields(element.current).find(({ validity }) => validity.customError);
  const description = (
    <Dialog.Description className={unreadable === undefined ? '' : 'fault'}>
      {unreadable?.validationMessage ?? effectOf(props, form)}
    </Dialog.Description>
  );
  return (
    <form ref={element} data-phase={state.phase} onSubmit={submit} onChange={onEdit} {...SINGLE_PRESSES}>
      <div className="fields" inert={state.phase === 'sending'}>
        {preview === undefined ? description : null}
        <DialogContext value={dialog}>
          <Known>{typeof children === 'function' ? children(form) : children}</Known>
        </DialogContext>
        {preview === undefined ? null : (
          <div className="preview">
            {description}
            {preview(form)}
          </div>
        )}
        {needsConsent ? <AllowCloseOut /> : null}
        <Reason {...props} onEdit={onEdit} />
      </div>
      <div className="decision">
        <LeftOpen title={props.title ?? props.name} />
        <PhaseText state={state} />
        <Buttons {...lastButtonOf(props, form)} state={state} />
      </div>
    </form>
  );
}

/** The dialog covers the page's notes, so it repeats the latest one about its own action. */
function LeftOpen({ title }: { readonly title: string }): ReactElement | null {
  const note = useNotes().findLast(({ isLeftOpen, text }) => isLeftOpen && text.includes(` ${title}: `));
  return note === undefined ? null : <p className="quiet">Earlier, at {note.text}</p>;
}

export const ORDER_REASONS = ['Client’s instruction', 'Reducing risk', 'Correcting an error'];

function Reason<T>({
  hasPublicReason = false,
  hasNote = false,
  deal,
  reasons = deal === undefined ? [] : ORDER_REASONS,
  onEdit,
}: ActionProps<T> & { readonly onEdit: () => void }): ReactElement {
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
              flushSync(() => {
                setReason(each);
              });
              onEdit();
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

function Buttons({ text, look, state }: LastButton & { readonly state: State }): ReactElement {
  // Closing takes nothing back that was sent. Beside "Cancel the order", "Cancel" would mean its opposite.
  const leave = isUnsettled(state) ? 'Stop and close' : /cancel/i.test(text) ? 'Keep' : 'Cancel';
  return (
    <footer>
      <Dialog.Close className="button">{leave}</Dialog.Close>
      <SendButton state={state} text={text} look={look} />
    </footer>
  );
}
