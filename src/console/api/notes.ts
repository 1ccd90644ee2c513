import { useSyncExternalStore } from 'react';

/** The warnings that come with the API's answers, and failures that no dialog shows. */

export interface Halt {
  readonly scope: Readonly<Partial<Record<'accountId' | 'symbol', string>>>;
  /** Tells it from earlier halts of this scope. */
  readonly atMs: number;
}

interface Note {
  readonly text: string;
  /** The request that it came with. The next answer to it replaces the note. */
  readonly request: string;
  /** The address of the page that has read something. The warning about a change is shown on every page. */
  readonly page: string | undefined;
  /** True for a request whose dialog was closed before its outcome was known. */
  readonly isLeftOpen?: boolean;
  /** The halt that it is about, and ends with. */
  readonly halt?: Halt;
}

const MAX_NOTES = 20;

let notes: readonly Note[] = [];
const listeners = new Set<() => void>();

function store(next: readonly Note[]): void {
  notes = next.slice(-MAX_NOTES);
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
  };
}

/** @param body that of the request, which names the scope of a halt */
export function recordNotes(texts: readonly string[], origin: Omit<Note, 'text'>, body: unknown = {}): void {
  const halt = { scope: body as Halt['scope'], atMs: performance.now() };
  const noteOf = (text: string): Note => ({
    text,
    ...origin,
    ...(text.startsWith('this halt ') && { halt }),
  });
  const others = notes.filter(({ request }) => request !== origin.request);
  if (texts.length > 0 || others.length < notes.length) store([...others, ...texts.map(noteOf)]);
}

export function dismissNote(text: string): void {
  store(notes.filter((note) => note.text !== text));
}

/** The warnings for the present page, each once. */
export function useNotes(): readonly Note[] {
  const shown = useSyncExternalStore(subscribe, () => notes).filter(({ page }) =>
    [undefined, window.location.href].includes(page),
  );
  return [...new Map(shown.map((note) => [note.text, note])).values()].toSorted((a, b) =>
    a.text.localeCompare(b.text),
  );
}
