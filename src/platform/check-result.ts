/** The result of a check. `pending` is an open step that trading doesn't need, and `UNSAFE` a risky setting of a server that works. */
export interface CheckResult {
  readonly state: 'ok' | 'pending' | 'UNSAFE' | 'FAILED';
  readonly detail: string;
  /** The finding in a few words, for a light of the console's header. */
  readonly headline?: string;
}

export type NamedResult = CheckResult & { readonly name: string };

export function okIf(isGood: boolean, detail: string, headline?: string): CheckResult {
  return { state: isGood ? 'ok' : 'FAILED', detail, ...(headline === undefined ? {} : { headline }) };
}
