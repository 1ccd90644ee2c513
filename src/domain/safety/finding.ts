/**
 * What `tekil status` says about a safeguard. One that is missing is `UNSAFE`, with its remedy. One that an operator has
 * turned off in so many words is a `note`.
 */
export interface Finding {
  readonly state: 'UNSAFE' | 'note';
  readonly name: string;
  readonly detail: string;
}

export function unsafeIf(applies: boolean, name: string, detail: string): Finding[] {
  return applies ? [{ state: 'UNSAFE', name, detail }] : [];
}

export function noteIf(applies: boolean, name: string, detail: string): Finding[] {
  return applies ? [{ state: 'note', name, detail }] : [];
}
