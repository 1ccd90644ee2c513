import { createContext, use } from 'react';
import type { Schemas } from '../api/schemas';

interface OpenDialog {
  /** The refusal of the dialog's latest request. */
  readonly refusal: Schemas['Problem'] | undefined;
  /** Reads the form again, after a program has changed its fields. That is no edit of the operator. */
  readonly reread: () => void;
}

export const DialogContext = createContext<OpenDialog>({ refusal: undefined, reread: () => undefined });

/** The dialog around a field. */
export function useDialog(): OpenDialog {
  return use(DialogContext);
}
