/**
 * What `tekil status` says about a safeguard. One that is missing is `UNSAFE`, with its remedy. One that an operator has
 * turned off in so many words is a `note`.
 */
export interface Finding {
  readonly state: 'UNSAFE' | 'note';
  readonly name: string;
  readonly detail: string;
}

const MAX_NAMED = 10;

export function unsafeIf(applies: boolean, name: string, detail: string): Finding[] {
  return applies ? [{ state: 'UNSAFE', name, detail }] : [];
}

export function noteIf(applies: boolean, name: string, detail: string): Finding[] {
  return applies ? [{ state: 'note', name, detail }] : [];
}

/** Names the first few, and counts the others. */
export function listOf(names: readonly string[]): string {
  const more = names.length - MAX_NAMED;
  return names.slice(0, MAX_NAMED).join(', ') + (more > 0 ? ` and ${more} more` : '');
}
