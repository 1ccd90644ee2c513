import { decimal, isDecimalText } from './decimal';

/** Compares the values on which somebody has based a change with those that are stored. */

/** Stored values by their names, as the API shows them. */
export type Values = Readonly<Record<string, unknown>>;

export interface ChangedValue {
  readonly name: string;
  readonly expected: unknown;
  readonly present: unknown;
}

/** Lists the expected values that are no longer stored. Other values don't count. */
export function findChangedValues(expected: Values = {}, present: object = {}): ChangedValue[] {
  return Object.entries(expected)
    .map(([name, value]) => ({ name, expected: value, present: (present as Values)[name] ?? null }))
    .filter((each) => each.expected !== undefined && !isSameValue(each.expected, each.present));
}

/** `1.50` is the same as `1.5`. An answer leaves out a switch that is off, so false is the same as null. */
export function isSameValue(one: unknown, other: unknown): boolean {
  if (isCompound(one) && isCompound(other))
    return Object.keys({ ...one, ...other }).every((name) => isSameValue(one[name], other[name]));
  if (isNumber(one) && isNumber(other)) return decimal(String(one)).eq(String(other));
  return (one ?? false) === (other ?? false);
}

function isCompound(value: unknown): value is Values {
  return typeof value === 'object' && value !== null;
}

function isNumber(value: unknown): value is string | number {
  return (typeof value === 'string' || typeof value === 'number') && isDecimalText(String(value));
}
