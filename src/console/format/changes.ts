import { fieldName } from './words';

export interface Change {
  readonly name: string;
  readonly before: string;
  readonly after: string;
}

/** Lists what differs between the old and the new values of an audit entry. */
export function changesOf(before: unknown, after: unknown, path: readonly string[] = []): Change[] {
  const [old, changed] = [membersOf(before), membersOf(after)];
  const keys = [...new Set([...old.keys(), ...changed.keys()])];
  if (keys.length > 0)
    return keys.flatMap((key) => changesOf(old.get(key), changed.get(key), [...path, key]));
  // Only the last key can be a field. The others are names, and so is a symbol.
  const name = [
    ...path.slice(0, -1),
    ...path.slice(-1).map((key) => (/^[a-z]/.test(key) ? fieldName(key) : key)),
  ].join(' · ');
  const change = { name, before: textOf(before), after: textOf(after) };
  return change.before === change.after ? [] : [change];
}

export function changeText({ name, before, after }: Change): string {
  return `${name}: ${before} → ${after}`;
}

function membersOf(value: unknown): ReadonlyMap<string, unknown> {
  const isRecord = typeof value === 'object' && value !== null && !Array.isArray(value);
  return new Map(isRecord ? Object.entries(value) : []);
}

function textOf(value: unknown): string {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean')
    return String(value);
  const parts = Object.values(value ?? {}).map(textOf);
  return parts.length === 0 ? 'none' : parts.join(Array.isArray(value) ? ', ' : ' ');
}
