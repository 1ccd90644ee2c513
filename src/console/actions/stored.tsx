import {
  createContext,
  use,
  useId,
  useLayoutEffect,
  useState,
  type ReactElement,
  type ReactNode,
} from 'react';
import { messageOf, useRead } from '../api/api';
import type { Schemas } from '../api/schemas';
import { useDialog } from './dialog-context';
import {
  describeChanges,
  restarted,
  START_FIELD,
  textsOf,
  valuesOf,
  type Start,
  type Texts,
} from './stored-values';

const StartTexts = createContext<Texts>({});

interface StoredProps<T extends object> {
  /** The values that the request expects. */
  readonly names: readonly string[];
  /** What is edited, if the form chooses that. Another subject is read anew. */
  readonly subject?: string;
  /** The values on the page, which the form has until they are read. */
  readonly shown?: T | undefined;
  /** Reads the values; undefined if nothing is stored. Without it, `shown` is current. */
  readonly read?: (() => Promise<T | undefined>) | undefined;
  /** The texts of the fields. Default: each value in the field of its name. */
  readonly texts?: (values: Partial<T>) => Texts;
  readonly children?: ReactNode;
}

interface Basis {
  readonly subject: string;
  /** Undefined until something is known. */
  readonly values: object | undefined;
  readonly isRead: boolean;
  /** The last refusal that was taken into account. */
  readonly refusal: Schemas['Problem'] | undefined;
  readonly changes: readonly string[];
}

/** The values on which the operator's change is based. They only move together with a list of what has moved. */
function useBasis<T extends object>({ names, subject = '', shown, read }: StoredProps<T>) {
  const { refusal } = useDialog();
  const first: Basis = { subject, values: shown, isRead: read === undefined, refusal, changes: [] };
  const [basis, setBasis] = useState(first);
  const { data, error } = useRead({
    // No other dialog's answer is new enough.
    queryKey: ['stored', useId(), subject],
    queryFn: async () => (await read?.()) ?? {},
    enabled: !basis.isRead,
    gcTime: 0,
  });
  const moveTo = (values: object, before: object | undefined): void => {
    const changes = before === undefined ? [] : describeChanges(valuesOf(before, names), values);
    setBasis({ subject, values, isRead: true, refusal, changes });
  };
  if (basis.subject !== subject) {
    setBasis(first);
  } else if (refusal?.changes !== undefined && refusal !== basis.refusal) {
    const present = Object.fromEntries(refusal.changes.map((each) => [each.name, each.present] as const));
    moveTo({ ...basis.values, ...present }, basis.values ?? {});
  } else if (!basis.isRead && data !== undefined) {
    moveTo(data, basis.values);
  }
  return { ...basis, error: basis.isRead ? null : error };
}

/**
 * The fields of a form that edits stored values. They start with those values, and `startIn` gives them to the request as `expected`.
 * If the server refuses because they have changed, this shows the difference, and goes on from the new ones.
 */
export function Stored<T extends object>(props: StoredProps<T>): ReactElement {
  const { names, texts = (stored: Partial<T>) => textsOf(stored, names), children } = props;
  const { values = {}, isRead, changes, error } = useBasis(props);
  const start: Start = { expected: valuesOf(values, names), texts: texts(values) };
  const startText = JSON.stringify(start);
  const { reread } = useDialog();
  useLayoutEffect(reread, [reread, startText]);
  return (
    <StartTexts value={start.texts}>
      <input type="hidden" name={START_FIELD} value={startText} aria-busy={!isRead} />
      {error === null ? null : <p className="fault">The present values are unknown: {messageOf(error)}.</p>}
      {changes.length === 0 ? null : <Changes key={startText} changes={changes} />}
      {children}
    </StartTexts>
  );
}

const bringIntoView = (element: HTMLElement | null): void => {
  element?.scrollIntoView({ block: 'nearest' });
};

function Changes({ changes }: { readonly changes: readonly string[] }): ReactElement {
  return (
    <div role="status" aria-label="Changed meanwhile" className="question" ref={bringIntoView}>
      Changed meanwhile:
      <ul>
        {changes.map((change) => (
          <li key={change}>{change}</li>
        ))}
      </ul>
      <div>The form has the new values, except where you have typed.</div>
    </div>
  );
}

/** The text of a field that starts with a stored value. Undefined for any other field. */
export function useStoredText(
  name: string,
): readonly [text: string | undefined, type: (text: string) => void] {
  const start = use(StartTexts)[name];
  const [field, setField] = useState({ start: start ?? '', text: start ?? '' });
  if (start !== undefined && start !== field.start) setField(restarted(field, start));
  const isUntouched = field.text === start;
  useLayoutEffect(() => {
    // What the operator types next replaces a value that has just arrived, instead of adding digits to it.
    const focused = document.activeElement;
    if (isUntouched && focused instanceof HTMLInputElement && focused.name === name) focused.select();
    // eslint-disable-next-line react-hooks/exhaustive-deps -- typing the first value again must select nothing
  }, [field.start]);
  const type = (text: string): void => {
    if (start !== undefined) setField({ start, text });
  };
  return [start === undefined ? undefined : field.text, type];
}
